//! Current and historical balances.

use super::Queries;
use super::paging::PageQuery;
use super::reference::no_account;
use super::trail::Trail;
use crate::errors::Refusal;
use crate::history::{EventReader, ReadFault, Reading};
use counterfoil_core::Ledger;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{Sequence, Timestamp};
use counterfoil_proto::convert::{Invalid, request, state};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(super) async fn list_balances(
        &self,
        asked: pb::ListBalancesRequest,
    ) -> Result<pb::ListBalancesResponse, Refusal> {
        let consistency = request::consistency(asked.consistency.as_ref())?;
        let account = request::account_id(asked.account_id, "account_id")?;
        if asked.at_time != 0 && asked.at_sequence != 0 {
            return Err(Invalid::not_allowed("at_time", "cannot be combined with at_sequence").into());
        }
        let filters = [asked.account_id, asked.at_sequence, asked.at_time];
        // Released clients do not send a page, and receive all balances.
        let page = asked.page.as_ref().map(|page| PageQuery::of(Some(page), "balances", &filters)).transpose()?;
        let find = move |ledger: &Ledger| {
            ledger.account(account)?;
            let all: Vec<&Balance> = ledger.balances(account).collect();
            let (shown, token) =
                page.map_or_else(|| (all.clone(), String::new()), |page| page.slice(all.iter().copied()));
            Some((shown.into_iter().copied().collect::<Vec<Balance>>(), token))
        };
        let seen = self.reads.look(consistency, find).await?;
        let (balances, next_page_token) = seen.value.ok_or_else(|| no_account(account))?;
        let at = Sequence(asked.at_sequence);
        if at > seen.sequence {
            return Err(Refusal::SequenceOutOfRange { field: "at_sequence", asked: at, last: seen.sequence });
        }
        if at == Sequence(0) && asked.at_time == 0 {
            let balances = balances.iter().map(state::balance).collect();
            return Ok(pb::ListBalancesResponse { balances, next_page_token, position: Some(seen.position) });
        }
        let read = move |reading: &Reading| {
            let at = match asked.at_time {
                0 => at,
                time => reading.last_before(Timestamp(time), seen.sequence)?,
            };
            let past = if at == Sequence(0) { Vec::new() } else { balances_at(reading, &balances, at)? };
            Ok((past, at))
        };
        let (balances, at) = self.history.read(read).await?;
        let position = pb::Position { sequence: at.0, ..seen.position };
        Ok(pb::ListBalancesResponse { balances, next_page_token, position: Some(position) })
    }
}

/// Returns the balances as of event `at`. Each is taken from its last posting at or before that event.
fn balances_at(reading: &Reading, today: &[Balance], at: Sequence) -> Result<Vec<pb::Balance>, ReadFault> {
    let mut events = EventReader::new(reading);
    let mut past = Vec::new();
    for balance in today {
        reading.check()?;
        if balance.last_posting <= at {
            // The balance has not changed since `at`. Omit it if it has no postings.
            past.extend((balance.postings > 0).then(|| state::balance(balance)));
            continue;
        }
        let mut trail = Trail::begin(balance, at, true, &mut events)?;
        let Some(last) = trail.next(&mut events)? else { continue };
        let (_, _, postings) = events.event(last)?;
        if let Some(posting) = postings.iter().rev().find(|posting| trail.is_of(posting)) {
            let then = Balance { posted: posting.posted, reserved: posting.reserved, ..*balance };
            past.push(state::balance(&then));
        }
    }
    Ok(past)
}
