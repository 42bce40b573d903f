//! Current and historical balances.

mod blocked;

use self::blocked::{Holdings, blocked_at};
use super::Queries;
use super::reference::no_account;
use super::trail::PostingChain;
use crate::convert::state;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::paging::{PageQuery, pin, unpin};
use counterfoil_core::Ledger;
use counterfoil_core::accounting::AssetTerms;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{AccountId, Sequence, Timestamp};
use counterfoil_proto::convert::{Invalid, request};
use counterfoil_proto::v1 as pb;

/// A balance as it is in the state.
pub(super) struct CurrentBalance {
    pub balance: Balance,
    blocked: u64,
    terms: AssetTerms,
    normal: pb::NormalBalance,
    /// The balance's current lots. Set only if a past balance is requested and lots can be blocked in this account.
    lots: Option<Holdings>,
}

impl CurrentBalance {
    fn to_wire(&self) -> pb::Balance {
        let balance = state::balance_with_blocked(&self.balance, self.terms, Some(self.blocked));
        pb::Balance { normal: Some(self.normal), ..balance }
    }

    /// Copies a balance. `with_lots` adds what its past blocked quantity is derived from.
    pub(super) fn of(ledger: &Ledger, balance: &Balance, with_lots: bool) -> Self {
        let Balance { account, asset, .. } = *balance;
        let is_blockable =
            || ledger.item(asset).is_some_and(|item| item.lot_tracked) && ledger.plant_at(account).is_some();
        let lots = || ledger.lots(account, asset).map(|lot| (lot.number, lot.quantity.0)).collect();
        Self {
            balance: *balance,
            terms: ledger.asset_terms(account, asset),
            normal: state::normal_balance(ledger, account, asset),
            blocked: ledger.blocked_stock(account, asset),
            lots: (with_lots && is_blockable()).then(lots),
        }
    }
}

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
        // Later pages have the first page's sequence, or they could show one side of a currency exchange.
        let (page, pinned) = unpin(requested.page.as_ref())?;
        if let Some(pinned) = pinned {
            self.reads.reach(pinned).await?;
        }
        // Clients of earlier releases send no `page` field, and receive all balances.
        let page = requested.page.as_ref().map(|_| PageQuery::of(Some(&page), "balances", &filters)).transpose()?;
        let is_past = requested.at_time != 0 || requested.at_sequence != 0;
        let find = move |ledger: &Ledger| {
            ledger.account(account)?;

            let (listed, token) = match page {
                Some(page) => page_of(ledger, account, &page),
                None => (ledger.balances(account).collect(), String::new()),
            };
            let current = |balance| CurrentBalance::of(ledger, balance, is_past || pinned.is_some());
            Some((listed.into_iter().map(current).collect::<Vec<_>>(), token))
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
        if !is_past {
            let pinned = pinned.unwrap_or(state_read.sequence);
            let balances = if balances.iter().any(|it| it.balance.last_posting > pinned) {
                self.history.read(move |reading| pinned_balances(reading, balances, pinned)).await?
            } else {
                balances.iter().map(CurrentBalance::to_wire).collect()
            };
            let position = Some(pb::Position { sequence: pinned.0, ..state_read.position });
            return Ok(pb::ListBalancesResponse { balances, next_page_token: pin(next_page_token, pinned), position });
        }
        let read = move |reading: &HistoryReader| {
            let at = match requested.at_time {
                0 => reading.end_of_transaction(at)?,
                time => reading.last_before(Timestamp(time), state_read.sequence)?,
            };
            let past = if at == Sequence(0) { Vec::new() } else { balances_at(reading, balances, at)? };
            Ok((past, at))
        };
        let (balances, at) = self.history.read(read).await?;
        let position = pb::Position { sequence: at.0, ..state_read.position };
        Ok(pb::ListBalancesResponse { balances, next_page_token, position: Some(position) })
    }
}

fn page_of<'a>(ledger: &'a Ledger, account: AccountId, page: &PageQuery) -> (Vec<&'a Balance>, String) {
    let (indexes, token) = page.slice(0..ledger.account_balance_count(account));
    let first = indexes.iter().copied().min().unwrap_or(0);
    let balances = ledger.balances_between(account, first..first + indexes.len());
    (indexes.into_iter().map(|index| balances[index - first]).collect(), token)
}

/// Returns the balances as of a list's first page. Unlike [`balances_at`], keeps those that never had a posting.
fn pinned_balances(
    reading: &HistoryReader,
    today: Vec<CurrentBalance>,
    pinned: Sequence,
) -> Result<Vec<pb::Balance>, ReadFault> {
    let mut balances = Vec::new();
    for current in today {
        if current.balance.last_posting > pinned {
            balances.extend(balances_at(reading, vec![current], pinned)?);
        } else {
            balances.push(current.to_wire());
        }
    }
    Ok(balances)
}

/// Returns the balances as of event `at`, without those that had no postings yet.
pub(super) fn balances_at(
    reading: &HistoryReader,
    today: Vec<CurrentBalance>,
    at: Sequence,
) -> Result<Vec<pb::Balance>, ReadFault> {
    let (mut events, mut lot_events) = (EventReader::new(reading), EventReader::new(reading));
    let mut past = Vec::new();
    for CurrentBalance { balance, terms, lots, .. } in today {
        reading.check()?;
        let Some(then) = PostingChain::balance_at(&balance, at, &mut events)? else { continue };
        let blocked = match lots.filter(|_| then.posted.0 > 0) {
            Some(lots) => blocked_at(&mut lot_events, &balance, lots, at)?,
            None => Some(0),
        };
        past.push(state::balance_with_blocked(&then, terms, blocked));
    }
    Ok(past)
}
