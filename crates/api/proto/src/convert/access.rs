//! Conversion of access control commands, events and state.

use super::shape::{account, command_id, line, market, required_enum, time};
use super::{Invalid, Reason, accounting, id_bytes, production, wire_number};
use crate::v1 as pb;
use counterfoil_core::access::PrincipalEntry;
use counterfoil_core::command::{AddAuditEntry, AddToken, RemoveToken, SetAccess, SetRole, SuspendPrincipal};
use counterfoil_core::event::{PrincipalSuspended, Right, RoleSet, TokenAdded, TokenRemoved};
use counterfoil_core::types::{AuditAct, Over, PrefixId, PrincipalId, PrincipalName, Role};

/// The prefix of a token's text form. The token's id and secret follow, both in hexadecimal.
pub const TOKEN_PREFIX: &str = "cf_";

type Validated<T> = Result<T, Invalid>;

fn principal(text: &str) -> Validated<PrincipalName> {
    if text.is_empty() {
        return Err(Invalid::missing("principal"));
    }
    let wrong = || {
        let message =
            format!("must be 1 to {} bytes, with no control characters or surrounding spaces", PrincipalName::LEN_MAX);
        Invalid::new("principal", Reason::Malformed, message)
    };
    PrincipalName::new(text).ok_or_else(wrong)
}

fn right(wire: Option<&pb::Right>) -> Validated<Right> {
    use pb::right::Over as Wire;
    let wire = wire.ok_or_else(|| Invalid::missing("right"))?;
    let role = required_enum(wire.role, Role::from_number, "right.role")?;
    let over = match wire.over.as_ref().ok_or_else(|| Invalid::missing("right.over"))? {
        Wire::Everything(true) => Over::Everything,
        Wire::Everything(false) => {
            return Err(Invalid::new("right.everything", Reason::OutOfRange, "must be true when it is set"));
        }
        Wire::AccountId(id) => Over::Account(account(*id, "right.account_id")?),
        Wire::MarketId(id) => Over::Market(market(*id, "right.market_id")?),
        Wire::PlantId(id) => Over::Plant(production::plant(*id)?),
        Wire::SameAsPrincipalId(0) => return Err(Invalid::missing("right.same_as_principal_id")),
        Wire::SameAsPrincipalId(id) => Over::SameAs(PrincipalId(*id)),
        Wire::PrefixId(0) => return Err(Invalid::missing("right.prefix_id")),
        Wire::PrefixId(id) => Over::Prefix(PrefixId(*id)),
    };
    Ok(Right { role, over })
}

pub(super) fn set_role(wire: &pb::SetRole) -> Validated<Box<SetRole>> {
    let Right { role, over } = right(wire.right.as_ref())?;
    if wire.granted && role == Role::Administrator && !matches!(over, Over::Everything | Over::SameAs(_)) {
        let message = "must be everything or same_as_principal_id for the administrator role";
        return Err(Invalid::not_allowed("right.over", message));
    }
    Ok(Box::new(SetRole { principal: principal(&wire.principal)?, role, over, granted: wire.granted, prefix: None }))
}

pub(super) fn set_prefix_role(wire: &pb::SetPrefixRole) -> Validated<Box<SetRole>> {
    let role = required_enum(wire.role, Role::from_number, "role")?;
    if role == Role::Administrator {
        return Err(Invalid::not_allowed("role", "cannot be administrator for a name prefix"));
    }
    let prefix = accounting::name_prefix(&wire.name_prefix, "name_prefix")?;
    accounting::check_visible(prefix.as_ref().ok_or_else(|| Invalid::missing("name_prefix"))?, "name_prefix")?;
    let (principal, over) = (principal(&wire.principal)?, Over::Prefix(PrefixId(0)));
    Ok(Box::new(SetRole { principal, role, over, granted: wire.granted, prefix }))
}

pub(super) fn suspend_principal(wire: &pb::SuspendPrincipal) -> Validated<Box<SuspendPrincipal>> {
    Ok(Box::new(SuspendPrincipal { principal: principal(&wire.principal)?, suspended: wire.suspended }))
}

pub(super) fn add_token(wire: &pb::AddToken) -> Validated<Box<AddToken>> {
    let length = wire.secret_hash.len();
    let wrong = |_| Invalid::new("secret_hash", Reason::WrongLength, format!("must be 32 bytes, not {length}"));
    let hash = <[u8; 32]>::try_from(&wire.secret_hash[..]).map_err(wrong)?;
    Ok(Box::new(AddToken { principal: principal(&wire.principal)?, hash, expires_at: time(wire.expires_at) }))
}

pub(super) fn remove_token(wire: &pb::RemoveToken) -> Validated<RemoveToken> {
    Ok(RemoveToken { token: command_id(&wire.token_id, "token_id")? })
}

#[allow(clippy::unnecessary_wraps, reason = "has the same signature as the other validators")]
pub(super) fn set_access(wire: &pb::SetAccess) -> Validated<SetAccess> {
    Ok(SetAccess { enabled: wire.enabled })
}

pub(super) fn add_audit_entry(wire: &pb::AddAuditEntry) -> Validated<Box<AddAuditEntry>> {
    Ok(Box::new(AddAuditEntry {
        act: required_enum(wire.act, AuditAct::from_number, "act")?,
        principal: line(&wire.principal, "principal")?,
        address: line(&wire.address, "address")?,
        what: line(&wire.what, "what")?,
        why: line(&wire.why, "why")?,
        count: wire.count,
        node: wire.node_id,
    }))
}

/// Converts an audit entry to protobuf.
#[must_use]
pub fn to_audit_entry(it: &AddAuditEntry) -> pb::AddAuditEntry {
    pb::AddAuditEntry {
        act: wire_number!(it.act),
        principal: it.principal.to_string(),
        address: it.address.to_string(),
        what: it.what.to_string(),
        why: it.why.to_string(),
        count: it.count,
        node_id: it.node,
    }
}

/// Converts a permission to protobuf.
#[must_use]
pub fn to_right(right: Right) -> pb::Right {
    use pb::right::Over as Wire;
    let over = match right.over {
        Over::Everything => Wire::Everything(true),
        Over::Account(id) => Wire::AccountId(id.0),
        Over::Market(id) => Wire::MarketId(id.0),
        Over::Plant(id) => Wire::PlantId(id.0),
        Over::SameAs(id) => Wire::SameAsPrincipalId(id.0),
        Over::Prefix(id) => Wire::PrefixId(id.0),
    };
    pb::Right { role: wire_number!(right.role), over: Some(over) }
}

/// Converts a principal, with its roles and tokens, to protobuf.
#[must_use]
pub fn to_principal(entry: &PrincipalEntry) -> pb::Principal {
    let token = |token: &counterfoil_core::access::records::Token| pb::Token {
        token_id: id_bytes(token.id),
        expires_at: token.expires_at.map_or(0, |at| at.0),
    };
    pb::Principal {
        principal_id: entry.principal.id.0,
        name: entry.principal.name.as_str().to_owned(),
        suspended: entry.principal.suspended,
        rights: entry.roles().map(to_right).collect(),
        tokens: entry.tokens().map(token).collect(),
        prefixes: to_prefixes(entry).collect(),
    }
}

/// Converts the name prefixes over which a principal was directly granted a role.
pub fn to_prefixes(entry: &PrincipalEntry) -> impl Iterator<Item = pb::NamePrefix> {
    entry.prefixes().map(|(id, prefix)| pb::NamePrefix { prefix_id: id.0, name_prefix: prefix.to_string() })
}

pub(super) fn role_set(it: &RoleSet) -> pb::RoleSet {
    pb::RoleSet {
        principal_id: it.principal.0,
        principal: it.name.as_str().to_owned(),
        right: Some(to_right(Right { role: it.role, over: it.over })),
        granted: it.granted,
        name_prefix: it.prefix.as_ref().map(ToString::to_string).unwrap_or_default(),
    }
}

pub(super) fn suspended(it: &PrincipalSuspended) -> pb::PrincipalSuspended {
    pb::PrincipalSuspended {
        principal_id: it.principal.0,
        suspended: it.suspended,
        cancelled: it.cancelled,
        left: it.left,
        principal: it.name.as_str().to_owned(),
    }
}

pub(super) fn token_added(it: &TokenAdded) -> pb::TokenAdded {
    let expires_at = it.expires_at.map_or(0, |at| at.0);
    let principal = it.name.as_str().to_owned();
    pb::TokenAdded { token_id: id_bytes(it.token), principal_id: it.principal.0, expires_at, principal }
}

pub(super) fn token_removed(it: &TokenRemoved) -> pb::TokenRemoved {
    pb::TokenRemoved { token_id: id_bytes(it.token), principal_id: it.principal.0 }
}
