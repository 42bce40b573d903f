//! Gateway sessions.

use super::Queries;
use crate::auth::authenticate::Caller;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader};
use counterfoil_core::Ledger;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{PrincipalName, Sequence, Text};
use counterfoil_proto::convert::{FromWire, ToWire as _, request};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(super) async fn get_gateway_session(
        &self,
        req: pb::GetGatewaySessionRequest,
        caller: Caller,
    ) -> Result<pb::GetGatewaySessionResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let name = Text::from_wire(&req.name, "name")?;
        let other: Option<PrincipalName> = FromWire::from_wire(&req.principal, "principal")?;
        let find = move |ledger: &Ledger| {
            let principal = match other {
                Some(other) => ledger.access().by_name(other)?.principal.id,
                None => caller.id(),
            };
            Some((ledger.gateway_session(principal, name.as_str())?.clone(), ledger.time()))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let (session, time) = state_read.value.ok_or(ApiError::NotFound { what: "gateway session", key: req.name })?;
        let saved_at = if req.saved_at == 0 { session.saved_at } else { Some(Sequence(req.saved_at)) };
        let response = pb::GetGatewaySessionResponse {
            owner: session.owner.to_wire(),
            contested_at: session.contested_at.to_wire(),
            saved_at: saved_at.to_wire(),
            time: time.0,
            position: Some(state_read.position),
            ..Default::default()
        };
        let Some(saved_at) = saved_at.filter(|_| !req.omit_data) else { return Ok(response) };
        let last = state_read.sequence;
        let read = move |reading: &HistoryReader| {
            if saved_at > last {
                return Ok(None);
            }
            let mut events = EventReader::new(reading);
            let record = events.record(saved_at)?;
            Ok(record.events.iter().find_map(|event| match &event.body {
                EventBody::GatewaySessionUpdated(it) if it.principal == session.principal => {
                    (it.update.name == session.name).then(|| (it.update.data.clone(), record.stamp.time))
                }
                _ => None,
            }))
        };
        let not_found = || ApiError::NotFound { what: "saved data", key: saved_at.0.to_string() };
        let (data, saved_time) = self.history.read(read).await?.ok_or_else(not_found)?;
        Ok(pb::GetGatewaySessionResponse { data: data.into(), saved_time: saved_time.0, ..response })
    }
}
