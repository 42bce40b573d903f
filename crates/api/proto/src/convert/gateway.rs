//! The mappings of gateway sessions.

use bytes::Bytes;

use super::prelude::*;

two_way! {
    |wire, it|
    UpdateGatewaySession { name = non_empty_line, action, owner, replaces, principal }
    incoming { data: data(&wire.data)? }
    outgoing { data: Bytes::copy_from_slice(&it.data) }
    check fits_action;
}

one_way! {
    |it|
    GatewaySessionUpdated { principal_id: principal, owner }
    outgoing { update: Some(pb::UpdateGatewaySession { data: Bytes::new(), ..it.update.to_wire() }) };
}

fn data(bytes: &[u8]) -> Validated<Vec<u8>> {
    let max = UpdateGatewaySession::DATA_BYTES_MAX;
    ensure(bytes.len() <= max, "data", Reason::WrongLength, format_args!("must be at most {max} bytes"))?;
    Ok(bytes.to_vec())
}

fn fits_action(it: &UpdateGatewaySession) -> Validated<()> {
    let forgets = it.action == GatewayAction::Forget;
    ensure(forgets || it.owner.is_some(), "owner", Reason::Missing, "is required")?;
    forbid(forgets && it.owner.is_some(), "owner", "is not allowed with FORGET")?;
    forbid(!forgets && it.principal.is_some(), "principal", "is allowed only with FORGET")?;
    forbid(it.action != GatewayAction::Claim && it.replaces.is_some(), "replaces", "is allowed only with CLAIM")?;
    forbid(it.action != GatewayAction::Save && !it.data.is_empty(), "data", "is allowed only with SAVE")
}
