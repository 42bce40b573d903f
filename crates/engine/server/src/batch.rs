//! Validates the commands of a request and encodes them as a batch.
//!
//! Every command passes [`BatchBuilder::admit`], whether it arrives alone, in a batch or in a session.

use std::sync::Arc;

use bytes::Bytes;

use crate::auth::access_commands::{check_principal_name, check_session, limit_session, state_credential};
use crate::auth::authenticate::{Caller, Permission};
use crate::auth::charge::Charge;
use crate::auth::command_ids::SharedIds;
use crate::errors::ApiError;
use crate::limits::{LEG_AMOUNTS_MAX, UTC_OFFSETS_MAX};
use crate::old_retries::{OldRetries, disarm};
use crate::safe_defaults::{Completion, complete};
use crate::sequencer::Batch;
use counterfoil_core::Command;
use counterfoil_core::access::ApprovalsSummary;
use counterfoil_core::command::{Body, OrderRef, OrderTerm, Scope, SetAccess};
use counterfoil_core::event::Right;
use counterfoil_core::history::Original;
use counterfoil_core::types::{AccountId, LeaseId, Over, OwnerId, PrincipalId, Role, Timestamp};
use counterfoil_proto::convert::command::command;
use counterfoil_proto::convert::{Invalid, Reason, lifetime};
use counterfoil_proto::keys::store_id_as_key;
use counterfoil_proto::v1 as pb;

/// The data from a request that its response needs and that the commands' journal records do not contain.
#[derive(Debug, Default)]
pub struct RequestMeta {
    /// The commands, in order.
    pub commands: Vec<CommandMeta>,
    /// The orders that the commands replace, amend or cancel, in request order.
    pub orders: Vec<NamedOrder>,
    /// The principal that sent the request.
    pub by: PrincipalId,
    /// The fingerprint of each command. Empty if the caller has no principal id.
    pub fingerprints: Vec<u64>,
    /// What the caller's rate limit was charged before the commands ran.
    pub charge: Charge,
    /// The commands that may be retries from before an upgrade.
    pub old_retries: OldRetries,
}

/// The data about one command that its result needs.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CommandMeta {
    /// The command's binary id or text key, as given.
    pub id: Bytes,
    /// The tag of the command's kind.
    pub kind: u8,
}

/// An order that a command refers to.
#[derive(Debug, Clone, Copy)]
pub struct NamedOrder {
    /// The command's index in its request.
    pub command_index: usize,
    /// The account that owns the order.
    pub account: AccountId,
    /// The order's id or client order id.
    pub order: OrderRef,
}

impl RequestMeta {
    /// Records a command and adds it to `batch`.
    fn push(&mut self, id: Bytes, command: &Command, batch: &mut Batch, caller: &Caller) {
        let start = batch.bytes().len();
        batch.push(command);
        if let Some(original) = Original::of(&command.body).filter(|_| may_reverse(&command.body, caller)) {
            batch.request_records(original);
        }
        if self.by != PrincipalId::default() {
            self.fingerprints.push(command.fingerprint_of(&batch.bytes()[start..]));
        }
        let named = match &command.body {
            Body::AmendOrder(amend) => Some((amend.account, amend.order)),
            Body::CancelOrder(cancel) => Some((cancel.account, cancel.order)),
            Body::NewOrder(_) | Body::Transfer(_) => None,
            Body::EnterOrder(enter) => {
                batch.has_deadline |= enter.terms.iter().any(|term| matches!(term, OrderTerm::Deadline(_)));
                None
            }
            Body::MassQuote(quotes) => {
                batch.has_deadline |= quotes.deadline.is_some();
                None
            }
            Body::DecideRequest(decide) => {
                if let Some(original) = caller.principals().approvals().originals.get(&decide.request) {
                    batch.request_records(*original);
                }
                None
            }
            _ => {
                if command.key().scope == Scope::Production {
                    batch.note_production(command);
                }
                None
            }
        };
        let command_index = self.commands.len();
        self.orders.extend(named.map(|(account, order)| NamedOrder { command_index, account, order }));
        self.commands.push(CommandMeta { id, kind: command.body.tag() });
    }
}

/// Returns `false` if the ledger is certain to deny this reversal or mark, so that its original need not be read.
/// A transaction's accounts are known only from those records, so the reversal of a transaction passes if the caller is
/// a trader of any account.
fn may_reverse(body: &Body, caller: &Caller) -> bool {
    if let Body::ReverseTransfer(it) = body {
        let right = Right { role: Role::Trader, over: Over::Account(it.transfer.debit) };
        return caller.check(Permission::Right(right)).is_ok();
    }
    if let Body::MarkClosingEntry(_) = body {
        return caller.check(Permission::Right(Right { role: Role::Operator, over: Over::Everything })).is_ok();
    }
    !caller.access_policy().enforced
        || caller.name().is_some_and(|name| caller.principals().has_role_in_any_account(name, Role::Trader))
}

/// Validates the commands of a request. Returns the encoded batch and the data needed to build the response.
///
/// # Errors
/// Returns an error for the first command that is invalid or not allowed, or if the caller is over its rate limit. No
/// command is executed in that case. The result must still pass [`OldRetries::check_refused`].
pub fn batch(
    wire: Vec<pb::Command>,
    commands_max: usize,
    caller: &Caller,
    now: impl Fn() -> Option<Timestamp>,
) -> Result<(Batch, RequestMeta), ApiError> {
    session_batch(wire, SessionTerms::default(), commands_max, caller, now)
}

/// The conditions that a session puts on the commands of a request.
#[derive(Debug, Clone, Copy, Default)]
pub struct SessionTerms<'a> {
    /// The lease of the command with the same index, if any.
    pub leases: &'a [Option<LeaseId>],
    /// Whether the leader holds the leases that the commands renew.
    pub holds_leases: bool,
    /// The owner of a gateway session, on whom every command is conditional.
    pub owner: Option<OwnerId>,
}

/// Like [`batch`], for the commands of a session.
///
/// # Errors
/// Same as [`batch`].
pub fn session_batch(
    wire: Vec<pb::Command>,
    terms: SessionTerms<'_>,
    commands_max: usize,
    caller: &Caller,
    now: impl Fn() -> Option<Timestamp>,
) -> Result<(Batch, RequestMeta), ApiError> {
    if wire.is_empty() {
        return Err(Invalid::missing("commands").into());
    }
    if wire.len() > commands_max {
        let message = format!("has {} items, at most {commands_max} are allowed", wire.len());
        return Err(Invalid::new("commands", Reason::TooMany, message).into());
    }
    let amounts: usize = wire.iter().map(leg_amounts).sum();
    if amounts > LEG_AMOUNTS_MAX {
        let message = format!("has {amounts} leg amounts in total, at most {LEG_AMOUNTS_MAX} are allowed");
        return Err(Invalid::new("commands", Reason::TooMany, message).into());
    }
    let charge = Charge::of(&wire, caller);
    charge.take(caller)?;
    let count = wire.len();
    let mut builder = BatchBuilder::new(caller, now, count);
    for (index, command) in wire.into_iter().enumerate() {
        let lease = terms.leases.get(index).copied().flatten();
        let additions =
            Additions { owner: terms.owner, lease, holds_lease: terms.holds_leases, ..Additions::default() };
        builder.admit(command, Position::InList { index, is_last: index + 1 == count }, additions)?;
    }
    Ok(builder.finish(charge))
}

/// The conditions that an operation puts on a command.
#[derive(Debug, Clone, Copy, Default)]
pub struct OperationTerms<'a> {
    /// The hash of the operation's request.
    pub request_hash: Option<u64>,
    /// The error of a request that is valid only as a [retry](crate::old_retries).
    pub refusal: Option<&'a Invalid>,
}

/// Validates the single command of an `Execute` request, or of an operation.
///
/// # Errors
/// Same as [`batch`].
pub fn single(
    wire: Option<pb::Command>,
    operation: OperationTerms<'_>,
    caller: &Caller,
    now: impl Fn() -> Option<Timestamp>,
) -> Result<(Batch, RequestMeta), ApiError> {
    only_command(wire, Additions { operation, ..Additions::default() }, caller, now)
}

/// Validates the command of a `Preview` request.
///
/// # Errors
/// Same as [`batch`].
pub fn preview(
    wire: Option<pb::Command>,
    caller: &Caller,
    now: impl Fn() -> Option<Timestamp>,
) -> Result<(Batch, RequestMeta), ApiError> {
    only_command(wire, Additions { is_preview: true, ..Additions::default() }, caller, now)
}

#[inline]
fn only_command(
    wire: Option<pb::Command>,
    additions: Additions<'_>,
    caller: &Caller,
    now: impl Fn() -> Option<Timestamp>,
) -> Result<(Batch, RequestMeta), ApiError> {
    let wire = wire.ok_or_else(|| Invalid::missing("command"))?;
    let charge = Charge::of(std::slice::from_ref(&wire), caller);
    let mut builder = BatchBuilder::new(caller, now, 1);
    builder.admit(wire, Position::Only, additions)?;
    // A batch is charged before its commands are validated, but a single command only if it is valid.
    charge.take(caller)?;
    Ok(builder.finish(charge))
}

/// A command's position in its request.
#[derive(Debug, Clone, Copy)]
enum Position {
    /// The field `command`.
    Only,
    /// An item of the list `commands`.
    InList { index: usize, is_last: bool },
}

impl Position {
    /// Adds the command's path to an error.
    fn locate(self, invalid: Invalid) -> Invalid {
        match self {
            Self::Only => invalid.within("command"),
            Self::InList { index, .. } => invalid.within_item("commands", index),
        }
    }
}

/// The values that the server adds to a client's command.
#[derive(Debug, Clone, Copy, Default)]
struct Additions<'a> {
    /// The terms of the operation that sends the command.
    operation: OperationTerms<'a>,
    /// See [`SessionTerms::owner`].
    owner: Option<OwnerId>,
    /// The lease that the command joins.
    lease: Option<LeaseId>,
    /// See [`SessionTerms::holds_leases`].
    holds_lease: bool,
    /// Whether the command is only previewed.
    is_preview: bool,
}

/// Collects the commands of one request.
struct BatchBuilder<'a, N> {
    caller: &'a Caller,
    /// Returns cluster time.
    now: N,
    /// The cluster's feature level.
    level: u32,
    shared_ids: SharedIds,
    /// Set if an approval policy is enabled.
    approvals: Option<Arc<ApprovalsSummary>>,
    /// The number of time zone offsets in the commands so far.
    offsets: usize,
    /// Whether the previous command is linked to the next.
    is_in_chain: bool,
    batch: Batch,
    meta: RequestMeta,
}

impl<'a, N: Fn() -> Option<Timestamp>> BatchBuilder<'a, N> {
    fn new(caller: &'a Caller, now: N, count: usize) -> Self {
        let (by, policy) = (caller.id(), caller.access_policy());
        Self {
            caller,
            now,
            level: policy.level,
            approvals: policy.has_approvals.then(|| caller.principals().approvals()),
            shared_ids: SharedIds::of(caller),
            offsets: 0,
            is_in_chain: false,
            batch: Batch::of(by, count),
            meta: RequestMeta { commands: Vec::with_capacity(count), by, ..RequestMeta::default() },
        }
    }

    /// Converts a command, checks it and adds it to the batch. The order of the checks decides which error a client gets.
    #[inline]
    fn admit(&mut self, mut wire: pb::Command, position: Position, additions: Additions<'_>) -> Result<(), ApiError> {
        let caller = self.caller;
        let locate = |invalid| position.locate(invalid);
        let mut refusal = None;
        match complete(&mut wire).map_err(locate)? {
            Completion::Unchanged => {}
            Completion::Completed(sent) => self.meta.old_retries.note_completed(self.meta.commands.len(), sent),
            Completion::Refused(invalid) => refusal = Some(locate(invalid)),
        }
        let mut command = convert(&wire, &self.now, |invalid| refusal.clone().unwrap_or_else(|| locate(invalid)))?;
        if let Some(hash) = additions.operation.request_hash {
            command.annotations.get_or_insert_default().request_hash = Some(hash);
        }
        count_offsets(&mut command, &mut self.offsets)?;
        check_principal_name(&command, caller).map_err(locate)?;
        let refusal = refusal
            .or_else(|| additions.operation.refusal.cloned())
            .or_else(|| check_id(&wire.id, &command, self.shared_ids, caller).err().map(locate));
        check_link(&command, position, self.is_in_chain).map_err(locate)?;
        self.is_in_chain = command.linked;
        if let Some(owner) = additions.owner {
            command.fence(owner);
        }
        store_id_as_key(&mut command, &wire.id);
        if additions.is_preview {
            check_previewable(&command).map_err(locate)?;
            command.make_preview();
        }
        check(&command, self.level, caller)?;
        limit_session(&mut command, caller);
        state_credential(&mut command, self.approvals.as_deref(), caller);
        if let Some(lease) = additions.lease {
            command.join_lease(lease);
            if let Body::CancelSessionAfter(set) = &mut command.body {
                set.held = additions.holds_lease && set.seconds > 0;
            }
        }
        if let Some(refusal) = refusal {
            disarm(&mut command);
            self.meta.old_retries.note_refused(self.meta.commands.len(), &command, refusal);
        }
        self.meta.push(wire.id, &command, &mut self.batch, caller);
        Ok(())
    }

    /// Returns the batch and the data for its response.
    fn finish(self, charge: Charge) -> (Batch, RequestMeta) {
        (self.batch, RequestMeta { charge, ..self.meta })
    }
}

/// Refuses a command that cannot continue the open chain, and a link to a command that does not exist.
#[inline]
fn check_link(command: &Command, position: Position, is_in_chain: bool) -> Result<(), Invalid> {
    if is_in_chain && !command.body.is_linkable() {
        let message = "cannot be part of a linked chain: only transfers and their posts, voids and reversals can";
        return Err(Invalid::not_allowed("body", message));
    }
    if !command.linked {
        return Ok(());
    }
    let message = match position {
        Position::InList { is_last: false, .. } => return Ok(()),
        Position::InList { .. } => "must not be set on the last command: there is no next command to link to",
        Position::Only => "must not be set: there is no next command",
    };
    Err(Invalid::not_allowed("linked", message))
}

fn check_previewable(command: &Command) -> Result<(), Invalid> {
    if command.body.is_payment() {
        return Ok(());
    }
    Err(Invalid::not_allowed("body", "cannot be previewed: only commands on transfers and transactions can"))
}

/// Converts a command. `now` returns cluster time, and `locate` adds the command's path to an error.
#[inline]
fn convert(
    wire: &pb::Command,
    now: impl Fn() -> Option<Timestamp>,
    locate: impl Fn(Invalid) -> Invalid,
) -> Result<Command, ApiError> {
    let converted = if lifetime::has_lifetime(wire) {
        // Cluster time is unknown only briefly. After this error, a session keeps its requests in order.
        lifetime::command_at(wire, now().ok_or(ApiError::Overloaded("commands waiting for cluster time"))?)
    } else {
        command(wire)
    };
    converted.map_err(|invalid| locate(invalid).into())
}

/// Limits the total of the time zone offsets that the conversion adds to the commands of a request.
#[inline]
fn count_offsets(command: &mut Command, total: &mut usize) -> Result<(), Invalid> {
    let Some(offsets) = command.body.utc_offsets_mut() else { return Ok(()) };
    *total += offsets.len();
    if *total > UTC_OFFSETS_MAX {
        return Err(Invalid::new(
            "commands",
            Reason::TooMany,
            "has too many trading calendars: send at most 500 at once",
        ));
    }
    Ok(())
}

/// Returns the number of per-leg amounts in a command.
fn leg_amounts(wire: &pb::Command) -> usize {
    match &wire.body {
        Some(pb::command::Body::PostTransaction(post)) => post.amounts.len(),
        Some(pb::command::Body::IncreaseTransaction(increase)) => increase.amounts.len(),
        Some(pb::command::Body::ReverseTransaction(reverse)) => reverse.amounts.len(),
        _ => 0,
    }
}

/// Refuses an id that could use up another principal's.
#[inline]
fn check_id(id: &[u8], command: &Command, shared_ids: SharedIds, caller: &Caller) -> Result<(), Invalid> {
    if matches!(shared_ids, SharedIds::All) || command.key().scope == Scope::Trading {
        return Ok(());
    }
    // A recall derives this command's id on any node. The command requires a role over everything, so the ledger denies it
    // to this caller, and a denial uses up no id.
    if matches!(command.body, Body::SetLot(_)) {
        return Ok(());
    }
    shared_ids.check(id, caller)
}

/// Refuses commands that must not enter the log. The ledger checks all other permissions when it applies the command.
fn check(command: &Command, level: u32, caller: &Caller) -> Result<(), ApiError> {
    let needed = command.since();
    if needed > level {
        return Err(ApiError::LevelTooLow { needed, level });
    }
    if matches!(command.body, Body::SetAccess(SetAccess { enabled: true })) && !caller.administers() {
        return Err(ApiError::NotAllowed(
            "enable access control, because nobody might be able to disable it: authenticate with a certificate or \
             token of a principal that has the role administrator over everything",
        ));
    }
    if matches!(command.body, Body::AddAuditEntry(_)) && !caller.is_node() {
        return Err(ApiError::NotAllowed("write audit entries: only nodes can"));
    }
    if matches!(command.body, Body::CarryOverValue(_)) && !caller.is_node() {
        return Err(ApiError::NotAllowed("carry over the value of stock: only nodes can"));
    }
    if matches!(command.body, Body::SignIn(_)) && !caller.is_node() {
        return Err(ApiError::NotAllowed("record a sign-in: only nodes can"));
    }
    check_session(command, caller)
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_proto::v1::command::Body;

    #[test]
    fn the_offsets_of_a_request_are_limited() {
        let periods = vec![pb::TradingPeriod { open_minute: 0, close_minute: 60 }];
        let calendar = pb::TradingCalendar {
            zone: "America/Chicago".to_owned(),
            weekdays: vec![1],
            periods,
            ..Default::default()
        };
        let set = pb::SetTradingHours { market_id: 1, changes: Vec::new(), calendar: Some(calendar), clear: None };
        let wire = pb::Command { id: "hours".into(), linked: false, body: Some(Body::SetTradingHours(Box::new(set))) };
        let mut command = command(&wire).expect("a valid command");
        let mut total = 0;
        let admitted = (0..1_000).take_while(|_| count_offsets(&mut command, &mut total).is_ok()).count();
        assert!((500..700).contains(&admitted), "{admitted}");
    }

    #[test]
    fn batch_errors_name_the_offending_field() {
        let refused = |commands: Vec<pb::Command>, max| match batch(commands, max, &Caller::anonymous(), || None) {
            Err(ApiError::Invalid(invalid)) => (invalid.field, invalid.reason),
            other => panic!("{other:?}"),
        };
        let id = |number: u8| Bytes::copy_from_slice(&[number; 16]);
        let of = |body| pb::Command { id: id(7), linked: false, body: Some(body) };
        let transfer =
            pb::Transfer { debit_account_id: 1, credit_account_id: 2, asset_id: 3, amount: 4, ..Default::default() };
        let good = || of(Body::Transfer(transfer.clone()));
        let bad = of(Body::Transfer(pb::Transfer { asset_id: 0, ..transfer.clone() }));
        assert_eq!(refused(Vec::new(), 5), ("commands".to_owned(), Reason::Missing));
        assert_eq!(refused(vec![good(); 6], 5), ("commands".to_owned(), Reason::TooMany));
        let field = "commands[2].transfer.asset_id".to_owned();
        assert_eq!(refused(vec![good(), good(), bad], 5), (field, Reason::Missing));
        let both = pb::Transfer { pending: true, expires_at: 1, expires_after_seconds: 1, ..transfer.clone() };
        let invalid = command(&of(Body::Transfer(both))).expect_err("two expiries");
        assert_eq!(invalid.field, "transfer.expires_after_seconds");
        let reversal = pb::ReverseTransaction { original_id: id(8), amounts: vec![1; 1_000], ..Default::default() };
        let reversals = vec![of(Body::ReverseTransaction(Box::new(reversal))); LEG_AMOUNTS_MAX / 1_000 + 1];
        assert_eq!(refused(reversals, 500), ("commands".to_owned(), Reason::TooMany));
        let dangling = pb::Command { linked: true, ..good() };
        assert_eq!(refused(vec![good(), dangling.clone()], 5), ("commands[1].linked".to_owned(), Reason::NotAllowed));

        let Err(ApiError::Invalid(invalid)) =
            single(Some(dangling), OperationTerms::default(), &Caller::anonymous(), || None)
        else {
            panic!("not refused")
        };
        assert_eq!(invalid.field, "command.linked");
        let Err(ApiError::Invalid(invalid)) = single(None, OperationTerms::default(), &Caller::anonymous(), || None)
        else {
            panic!("not refused")
        };
        assert_eq!((invalid.field.as_str(), invalid.reason), ("command", Reason::Missing));

        let (batch, meta) = batch(vec![good(), good()], 5, &Caller::anonymous(), || None).expect("valid batch");
        let transfer = CommandMeta { id: id(7), kind: 10 };
        assert_eq!((batch.len(), meta.commands), (2, vec![transfer.clone(), transfer]));
    }
}
