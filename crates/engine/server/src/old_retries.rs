//! Recognises the retries of commands that an earlier release executed. Their ids are stored data.
//!
//! Before version 0.5.0, a command could enter the log without its [safe defaults](crate::safe_defaults), and with any
//! id. The ledger therefore does not recognise two kinds of retry by itself:
//!
//! | The command today | First attempt | Retry |
//! | --- | --- | --- |
//! | gains fields | It has another fingerprint | The ledger reports a reused id. That becomes a duplicate if the record has the fingerprint of the command as it was sent |
//! | is refused | It was accepted | It is refused unless its id is in use. It then goes to the ledger [disarmed](disarm), which reports a duplicate or a reused id |
//!
//! The history is read only for a request that would otherwise fail, and neither case can execute an old meaning.

use std::collections::BTreeMap;

use crate::auth::authenticate::Caller;
use crate::errors::ApiError;
use crate::history::{EventReader, History, HistoryReader, ReadFault};
use crate::limits::ARCHIVE_RESULT_TIMEOUT;
use crate::reads::Reads;
use counterfoil_core::command::CommandKey;
use counterfoil_core::event::Origin;
use counterfoil_core::types::{OwnerId, PrincipalId, Sequence, Timestamp};
use counterfoil_core::{Command, Ledger};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::convert::settings::clear_field;
use counterfoil_proto::convert::{self, Invalid};
use counterfoil_proto::v1 as pb;

/// No connection can have this id, because the API limits owner ids to 63 bits.
const NO_OWNER: OwnerId = OwnerId(u64::MAX);

/// The commands of a request that may be retries which the ledger does not recognise.
#[derive(Debug, Default)]
pub struct OldRetries {
    /// The commands that have gained fields, as they were sent, each with its index in the request.
    completed: Vec<(usize, Box<pb::Command>)>,
    refused: Vec<RefusedCommand>,
}

/// A command that is valid only as a retry.
#[derive(Debug, Clone)]
struct RefusedCommand {
    key: CommandKey,
    /// The command's fingerprint today, and in its old form if it has one.
    fingerprints: [Option<u64>; 2],
    /// The error if the command is new.
    refusal: Invalid,
}

/// The id of each request that waits for approval, by the key and the fingerprint of its command.
type Waiting = BTreeMap<(CommandKey, u64), Sequence>;

/// Replaces a refusal, whose advice would lead to a second payment.
fn already_waiting(refusal: &Invalid, request: Sequence) -> Invalid {
    let message = format!(
        "belongs to a command that another principal has already sent, and that waits for approval as request {request}: \
         do not send it with another id. Retry it unchanged after the decision"
    );
    Invalid::not_allowed(&refusal.field, &message)
}

/// Makes the ledger reject a command unless it is a retry, without changing its fingerprint. The command is safe even if
/// its id leaves the key window between [`OldRetries::check_refused`] and its turn in the log.
#[cold]
pub fn disarm(command: &mut Command) {
    command.fence(NO_OWNER);
}

impl OldRetries {
    /// Notes a command that has gained fields. Indexes must ascend.
    pub fn note_completed(&mut self, index: usize, sent: Box<pb::Command>) {
        self.completed.push((index, sent));
    }

    /// Notes the [disarmed](disarm) command with this index.
    #[cold]
    pub fn note_refused(&mut self, index: usize, command: &Command, refusal: Invalid) {
        let fingerprints = [Some(command.fingerprint()), self.old_form(index).map(|form| form.fingerprint)];
        self.refused.push(RefusedCommand { key: command.key(), fingerprints, refusal });
    }

    /// Returns whether the request must pass [`Self::check_refused`] before it is queued.
    pub const fn has_refused(&self) -> bool {
        !self.refused.is_empty()
    }

    /// Checks that each refused command has an id that is in use. Another principal's use of the id counts only if it was the
    /// same command, or if the caller may read everything, so that the response does not reveal other keys.
    ///
    /// # Errors
    /// Returns the refusal of the first new command, or an error if the history cannot be read.
    pub async fn check_refused(&self, reads: &Reads, history: &History, caller: &Caller) -> Result<(), ApiError> {
        let now = caller.principals().now();
        let inspect = move |ledger: &Ledger| {
            let requests = ledger.waiting_requests(now).map(|it| &it.request);
            let waiting: Waiting = requests.map(|it| ((it.command.key(), it.command.fingerprint()), it.id)).collect();
            (ledger.horizons().keys, waiting)
        };
        let state = reads.inspect(Consistency::Linearizable, inspect).await?;
        let last = state.sequence;
        let (horizon, waiting) = state.value;
        let (refused, by, reads_all) = (self.refused.clone(), caller.id(), !caller.needs_redaction());
        let first_new = move |reader: &HistoryReader| {
            let mut events = EventReader::new(reader);
            for RefusedCommand { key, fingerprints, refusal } in refused {
                // A command that waits for approval has not used its id yet, but its request has a key of its own.
                let first = match reader.command(&key, horizon, last)? {
                    None => reader.command(&key.of_request(by), horizon, last)?,
                    first => first,
                };
                let Some(first) = first else {
                    // The ledger would take another principal's copy for a new command, and its rejection would use up the id.
                    let request = fingerprints.into_iter().flatten().find_map(|it| waiting.get(&(key, it)).copied());
                    return Ok(Some(request.map_or(refusal.clone(), |id| already_waiting(&refusal, id))));
                };
                let is_visible = |origin: Origin| {
                    reads_all
                        || [by, PrincipalId(0)].contains(&origin.by)
                        || fingerprints.contains(&Some(origin.fingerprint))
                };
                if !events.record(first)?.view().origin.is_some_and(is_visible) {
                    return Ok(Some(refusal));
                }
            }
            Ok(None)
        };
        history.read_within(ARCHIVE_RESULT_TIMEOUT, first_new).await?.map_or(Ok(()), |refusal| Err(refusal.into()))
    }

    /// Returns whether any command has gained fields.
    pub const fn has_completed(&self) -> bool {
        !self.completed.is_empty()
    }

    /// Returns the form in which an earlier release logged the command with this index, if that form differs from today's.
    pub fn old_form(&self, index: usize) -> Option<OldForm> {
        let found = self.completed.binary_search_by_key(&index, |(index, _)| *index).ok()?;
        let mut sent = pb::Command::clone(&self.completed[found].1);
        // The gateways and the clients add this field for each explicit zero.
        if let Some((clear, _)) = sent.body.as_mut().and_then(clear_field) {
            *clear = None;
        }
        let command = convert::command::command(&sent).ok()?;
        Some(OldForm { key: command.key(), fingerprint: command.fingerprint() })
    }
}

/// A command as an earlier release logged it.
#[derive(Debug, Clone, Copy)]
pub struct OldForm {
    key: CommandKey,
    fingerprint: u64,
}

/// What the state knows about the record that has used an id.
#[derive(Debug, Clone, Copy)]
pub struct FirstUse {
    first: Sequence,
    /// The last event of a command in an old form. Since then, a command has that form only if it resets its settings on
    /// purpose, and it is then a different command.
    last_old: Sequence,
    horizon: Sequence,
    /// Whether the record is that of a request that waits for approval.
    is_waiting: bool,
}

impl FirstUse {
    /// Describes the record that starts at `first`.
    pub fn at(first: Sequence, ledger: &Ledger, now: Timestamp) -> Self {
        let is_waiting = ledger.is_request_waiting(first, now);
        Self { first, last_old: ledger.level_6_after(), horizon: ledger.horizons().keys, is_waiting }
    }
}

impl OldForm {
    /// Returns whether this command made the record with this origin.
    ///
    /// # Errors
    /// Returns an error if the history cannot be read.
    pub fn made(self, origin: Origin, used: FirstUse, reader: &HistoryReader) -> Result<bool, ReadFault> {
        // The record of a request for approval is the command's result only while the request waits.
        if origin.fingerprint != self.fingerprint || (origin.key != self.key && !used.is_waiting) {
            return Ok(false);
        }
        // A command that was requested before the upgrade may have been approved after it.
        Ok(used.first <= used.last_old
            || reader.command(&self.key.of_request(origin.by), used.horizon, used.last_old)?.is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_core::command::Proposal;
    use counterfoil_core::reply::Summary;
    use counterfoil_core::rules::LEVEL_NEWEST;
    use counterfoil_core::types::{LogIndex, Stamp, Term};
    use counterfoil_core::{Effects, MemoryHistory, Rejection};

    #[test]
    fn the_ledger_rejects_a_disarmed_command_whose_id_has_expired() {
        let kind = pb::AssetKind::Currency.into();
        let body = pb::command::Body::CreateAsset(pb::CreateAsset { asset_id: 1, code: "CHF".into(), scale: 0, kind });
        let wire = pb::Command { id: "expired".into(), linked: false, body: Some(body) };
        let mut command = convert::command::command(&wire).expect("a valid command");
        let fingerprint = command.fingerprint();
        disarm(&mut command);
        assert_eq!(command.fingerprint(), fingerprint);

        let stamp = Stamp { term: Term(1), index: LogIndex(1), time: Timestamp(1) };
        let proposal = Proposal { level: Some(LEVEL_NEWEST), ..Proposal::new(stamp.time, vec![command]) };
        let mut effects = Effects::default();
        Ledger::default().apply(stamp, &proposal, &mut MemoryHistory::default(), &mut effects);
        assert_eq!(Summary::of(effects.record(effects.record_count() - 1)).rejection, Some(Rejection::Fenced));
    }
}
