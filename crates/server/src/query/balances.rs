//! Current and historical balances.

use super::Queries;
use super::paging::PageQuery;
use super::reference::no_account;
use super::trail::PostingChain;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use counterfoil_core::Ledger;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{Sequence, Timestamp};
use counterfoil_proto::convert::{Invalid, request, state};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(super) async fn list_balances(
        &self,
        requested: pb::ListBalancesRequest,
    ) -> Result<pb::ListBalancesResponse, ApiError> {
        let consistency = request::consistency(requested.consistency.as_ref())?;
        let account = request::account_id(requested.account_id, "account_id")?;
        if requested.at_time != 0 && requested.at_sequence != 0 {
            return Err(Invalid::not_allowed("at_time", "cannot be combined with at_sequence").into());
        }
        let filters = [requested.account_id, requested.at_sequence, requested.at_time];
        // Clients of earlier releases send no `page` field, and receive all balances.
        let page = requested.page.as_ref().map(|page| PageQuery::of(Some(page), "balances", &filters)).transpose()?;
        let find = move |ledger: &Ledger| {
            ledger.account(account)?;
            let all: Vec<&Balance> = ledger.balances(account).collect();
            let (listed, token) =
                page.map_or_else(|| (all.clone(), String::new()), |page| page.slice(all.iter().copied()));
            Some((listed.into_iter().copied().collect::<Vec<Balance>>(), token))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let (balances, next_page_token) = state_read.value.ok_or_else(|| no_account(account))?;
        let at = Sequence(requested.at_sequence);
        if at > state_read.sequence {
            return Err(ApiError::SequenceOutOfRange {
                field: "at_sequence",
                requested: at,
                last: state_read.sequence,
            });
        }
        if at == Sequence(0) && requested.at_time == 0 {
            let balances = balances.iter().map(state::balance).collect();
            return Ok(pb::ListBalancesResponse { balances, next_page_token, position: Some(state_read.position) });
        }
        let read = move |reading: &HistoryReader| {
            let at = match requested.at_time {
                0 => at,
                time => reading.last_before(Timestamp(time), state_read.sequence)?,
            };
            let past = if at == Sequence(0) { Vec::new() } else { balances_at(reading, &balances, at)? };
            Ok((past, at))
        };
        let (balances, at) = self.history.read(read).await?;
        let position = pb::Position { sequence: at.0, ..state_read.position };
        Ok(pb::ListBalancesResponse { balances, next_page_token, position: Some(position) })
    }
}

/// Returns the balances as of event `at`. Each is taken from its last posting at or before that event.
fn balances_at(reading: &HistoryReader, today: &[Balance], at: Sequence) -> Result<Vec<pb::Balance>, ReadFault> {
    let mut events = EventReader::new(reading);
    let mut past = Vec::new();
    for balance in today {
        reading.check()?;
        if balance.last_posting <= at {
            // The balance has not changed since `at`. Omit it if it has no postings.
            past.extend((balance.postings > 0).then(|| state::balance(balance)));
            continue;
        }
        let mut trail = PostingChain::begin(balance, at, true, &mut events)?;
        let Some(last) = trail.next(&mut events)? else { continue };
        let (_, _, postings) = events.event(last)?;
        if let Some(posting) = postings.iter().rev().find(|posting| trail.contains_posting(posting)) {
            let then = Balance { posted: posting.posted, reserved: posting.reserved, ..*balance };
            past.push(state::balance(&then));
        }
    }
    Ok(past)
}
