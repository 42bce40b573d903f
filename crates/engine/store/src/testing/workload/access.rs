//! Access control workload: one command of each type, and one that its caller has no permission for.

use super::{ISSUER, MONEY, plain, transfer};
use counterfoil_core::command::{
    AddAuditEntry, AddToken, Body, Command, RateLimits, RemoveToken, SetAccess, SetKeyWindow, SetRateLimits, SetRole,
    SuspendPrincipal, TransferMode,
};
use counterfoil_core::types::{AccountId, AuditAct, CommandId, Over, PrincipalName, Role, Text};

/// The first command id of this workload.
const FIRST_ID: u128 = 1 << 122;

/// Returns commands that enable access control. They must come last, because anonymous commands are then denied.
#[must_use]
pub fn access() -> Vec<Command> {
    let name = |text| PrincipalName::new(text).expect("a name");
    let (administrator, clerk) = (name("administrator"), name("clerk"));
    let role =
        |principal, role, over| Body::SetRole(Box::new(SetRole { principal, role, over, granted: true, prefix: None }));
    let text = |text| Text::new(text).expect("a line");
    let entry = AddAuditEntry {
        act: AuditAct::Refused,
        principal: text("clerk"),
        address: text("10.0.0.7"),
        what: text("ListPrincipals"),
        why: text("clerk lacks the role administrator over everything"),
        count: 3,
        node: 1,
    };
    let limits = RateLimits { commands_per_second: Some(100), reads_per_second: None };
    let bodies = [
        role(administrator, Role::Administrator, Over::Everything),
        role(clerk, Role::Trader, Over::Account(ISSUER)),
        Body::SuspendPrincipal(Box::new(SuspendPrincipal { principal: clerk, suspended: true })),
        Body::AddToken(Box::new(AddToken { principal: clerk, hash: [7; 32], expires_at: None, parent: None })),
        Body::RemoveToken(RemoveToken { token: CommandId(FIRST_ID + 3) }),
        Body::AddToken(Box::new(AddToken { principal: administrator, hash: [8; 32], expires_at: None, parent: None })),
        Body::SetKeyWindow(SetKeyWindow { seconds: Some(365 * 86_400) }),
        Body::SetRateLimits(Box::new(SetRateLimits { principal: clerk, limits })),
        Body::SetAccess(SetAccess { enabled: true }),
        Body::AddAuditEntry(Box::new(entry)),
        Body::Transfer(transfer(ISSUER, AccountId(1), MONEY, 1, TransferMode::Immediate)),
    ];
    (FIRST_ID..).zip(bodies).map(|(id, body)| plain(id, body)).collect()
}
