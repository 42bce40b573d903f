//! Refuses a request with a field that the cluster does not support. An older node would skip the field, and execute
//! the rest of the request.

use std::sync::atomic::Ordering;

use counterfoil_core::rules::{LEVEL_FIRST, LEVEL_NEWEST};
use counterfoil_proto::rpc::Rpc;
use counterfoil_proto::shape::UnsupportedField;
use tonic::Code;

use crate::api;
use crate::calls::Client;
use crate::error::{ClientError, Refusal};

impl Client {
    /// Checks an encoded request. A cluster's level only rises, so it is fetched only if the cached level is too low.
    pub(crate) async fn check_level(&self, rpc: Rpc, request: &[u8]) -> Result<(), ClientError> {
        let cached = self.nodes.level.load(Ordering::Relaxed);
        if unsupported(rpc, request, cached).is_none() {
            return Ok(());
        }
        if unsupported(rpc, request, self.supported_level(rpc).await?).is_none() {
            return Ok(());
        }
        if rpc.has_commands {
            self.wait_for_leader().await?;
        }
        // The status is the node's local view. A linearizable read makes the node apply a recent upgrade.
        self.next_sequence().await?;
        let level = self.supported_level(rpc).await?;
        unsupported(rpc, request, level).map_or(Ok(()), |field| Err(ClientError::Refused(refusal(field, level))))
    }

    /// Waits until a leader accepts commands, which it shows by refusing an empty batch. Until then, a new cluster has
    /// not chosen its level.
    async fn wait_for_leader(&self) -> Result<(), ClientError> {
        match self.call(&api::SubmitRequest::default()).await {
            Err(ClientError::Refused(refusal)) if refusal.code == Code::InvalidArgument => Ok(()),
            other => other.map(drop),
        }
    }

    /// Returns the cluster's level for commands, which any node may execute, and otherwise the responding node's.
    async fn supported_level(&self, rpc: Rpc) -> Result<u32, ClientError> {
        let status = self.get_status(api::GetStatusRequest::default()).await?;
        self.nodes.level.fetch_max(status.feature_level, Ordering::Relaxed);
        let level = if rpc.has_commands { status.feature_level } else { status.feature_level_known };
        // The first release reports no level.
        Ok(level.max(LEVEL_FIRST))
    }
}

fn unsupported(rpc: Rpc, request: &[u8], level: u32) -> Option<UnsupportedField> {
    if level >= LEVEL_NEWEST { None } else { rpc.request.first_unsupported(request, level) }
}

fn refusal(UnsupportedField { path, since }: UnsupportedField, level: u32) -> Refusal {
    let needed = since.expect("the client knows the fields that it encodes");
    let advice = "upgrade every node, and run `ctl cluster upgrade`";
    Refusal {
        code: Code::FailedPrecondition,
        reason: "LEVEL_TOO_LOW".to_owned(),
        message: format!("{path} requires feature level {needed}, but the cluster is at level {level}: {advice}"),
        field: path,
        leader: None,
    }
}
