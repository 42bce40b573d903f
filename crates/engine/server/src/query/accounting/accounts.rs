//! Lists of accounts by name prefix, type and metadata.
//!
//! Every page has the balances as of the first page's sequence, so that the pages add up.
//!
//! Lists in name order come from the state. A search by metadata uses the index, which gets an entry for each metadata
//! value whenever an account's description is set. Only the description that was current at the first page counts.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::metadata::MetadataFilter;
use super::reports::unknown_value;
use crate::auth::authenticate::Caller;
use crate::auth::redact::Viewer;
use crate::convert::state;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::limits::{LISTED_BALANCES_MAX, PAGE_SIZE_MAX, SCAN_ITEMS_MAX, SEARCH_ACCOUNTS_MAX};
use crate::paging::{Cursor, PageQuery, pin, unpin};
use crate::query::Queries;
use crate::query::balances::{CurrentBalance, balances_at};
use crate::query::readable::{NamedAccounts, ReadableAccounts};
use crate::query::walk::walk;
use counterfoil_core::Ledger;
use counterfoil_core::command::AccountDescription;
use counterfoil_core::digest::hash64;
use counterfoil_core::event::EventBody;
use counterfoil_core::ledger::records::Account;
use counterfoil_core::types::{AccountId, AccountName, AccountType, Sequence};
use counterfoil_proto::convert::accounting::name_prefix;
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

/// An account, with the cursor of an event that described it.
type Description = (Cursor, AccountId);

/// The accounts for a page of a search by metadata.
struct SearchResult {
    found: Vec<Description>,
    /// Where the search stopped, if it reached the scan limit.
    scan_end: Option<Cursor>,
    pinned: Sequence,
}

/// A validated request.
#[derive(Debug)]
struct AccountQuery {
    prefix: Option<AccountName>,
    kind: Option<AccountType>,
    metadata: Option<MetadataFilter>,
    page: PageQuery,
    /// The ledger's sequence when the first page was read. `None` for the first page.
    pinned: Option<Sequence>,
    caller: Caller,
}

/// A page with current balances.
struct AccountPage {
    accounts: Vec<pb::AccountBalances>,
    token: String,
    /// The balances that have changed since the first page, with the index of their account.
    changed: Vec<(usize, Vec<CurrentBalance>)>,
}

impl Queries {
    pub(in crate::query) async fn list_named_accounts(
        &self,
        req: pb::ListNamedAccountsRequest,
        caller: Caller,
    ) -> Result<pb::ListNamedAccountsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let query = Arc::new(AccountQuery::of(&req, caller)?);
        let mut pinned = query.pinned;
        if let Some(pinned) = pinned {
            self.reads.reach(pinned).await?;
        }
        let state_read = match &query.metadata {
            None => {
                let list = move |ledger: &Ledger| {
                    query.in_name_order(ledger).map(|page| AccountPage::new(ledger, page, pinned))
                };
                self.reads.inspect(consistency, list).await?
            }
            Some(metadata) => {
                let key = HistoryKey::AccountMetadata(metadata.value.as_str().into());
                let SearchResult { found, scan_end, pinned: searched } =
                    self.find_described(&query, key, consistency).await?;
                pinned = Some(searched);
                let list = move |ledger: &Ledger| {
                    if found.iter().take(query.page.size).any(|(_, id)| query.matching_since(ledger, *id).is_none()) {
                        return Err(list_changed());
                    }
                    let accounts = found.into_iter().filter_map(|(at, id)| Some((at, ledger.account(id)?)));
                    let accounts = accounts.map(|(at, account)| (at, with_balances(ledger, account)));
                    Ok(AccountPage::new(ledger, query.page.fill(accounts, scan_end), pinned))
                };
                self.reads.inspect(Consistency::Stale, list).await?
            }
        };
        let (mut page, pinned) = (state_read.value?, pinned.unwrap_or(state_read.sequence));
        if !page.changed.is_empty() {
            page = self.history.read(move |reading| page.roll_back(reading, pinned)).await?;
        }
        let AccountPage { accounts, token, .. } = page;
        let next_page_token = pin(token, pinned);
        let position = Some(pb::Position { sequence: pinned.0, ..state_read.position });
        Ok(pb::ListNamedAccountsResponse { accounts, next_page_token, position })
    }

    /// Finds the accounts for a page of a search by metadata.
    async fn find_described(
        &self,
        query: &Arc<AccountQuery>,
        key: HistoryKey,
        consistency: Consistency,
    ) -> Result<SearchResult, ApiError> {
        let shared = query.clone();
        let state_read = self.reads.inspect(consistency, move |ledger| shared.search_state(ledger)).await?;
        let pinned = query.pinned.unwrap_or(state_read.sequence);
        if let Some(found) = state_read.value? {
            return Ok(SearchResult { found, scan_end: None, pinned });
        }
        let size = query.page.size;
        let (mut rest, mut found, mut scanned) = (query.page, Vec::new(), 0);
        while found.len() <= size {
            // Most searches end with their first step, which therefore reads only one page.
            let step = rest.sized(if scanned == 0 { size + 1 } else { PAGE_SIZE_MAX });
            let shared = query.clone();
            let read = move |reading: &HistoryReader| {
                Ok((shared.descriptions(reading, key, &step, pinned)?, reading.is_partial()))
            };
            let ((candidates, end), is_partial) = self.history.read_available(read).await?;
            scanned += step.size;
            found.extend(self.current_at(candidates, query.caller.clone(), pinned).await?);
            // A caller who may not read every account never gets a page that ends early, because its page token would
            // reveal a hidden account.
            if end.is_none() || ((scanned >= SCAN_ITEMS_MAX || is_partial) && !query.caller.needs_redaction()) {
                return Ok(SearchResult { found, scan_end: end, pinned });
            }
            rest.after = end;
        }
        Ok(SearchResult { found, scan_end: None, pinned })
    }

    /// Keeps the descriptions that were current at event `pinned`, and whose accounts the caller may read.
    async fn current_at(
        &self,
        candidates: Vec<Description>,
        caller: Caller,
        pinned: Sequence,
    ) -> Result<Vec<Description>, ApiError> {
        let select = move |ledger: &Ledger| -> Result<_, ApiError> {
            let viewer = Viewer::of(&caller)?;
            let mut selected = Vec::new();
            for (at, id) in candidates.into_iter().filter(|(_, id)| viewer.reads_account(id.0)) {
                let newest = ledger.profile(id).ok_or(ApiError::Faulty)?.described_at;
                let has_changed = newest > pinned;
                if has_changed && at.key < ledger.level_4_after().0 {
                    return Err(list_changed().into());
                }
                selected.extend((has_changed || newest.0 == at.key).then_some((at, id, has_changed)));
            }
            Ok(selected)
        };
        let selected = self.reads.inspect(Consistency::Stale, select).await?.value?;
        let confirm = move |reading: &HistoryReader| {
            let mut current = Vec::new();
            for (at, id, has_changed) in selected {
                if !has_changed
                    || reading.last_in(HistoryKey::DescriptionsOf(id), Sequence(at.key + 1)..=pinned)?.is_none()
                {
                    current.push((at, id));
                }
            }
            Ok(current)
        };
        self.history.read(confirm).await
    }
}

fn list_changed() -> Invalid {
    let message =
        "belongs to a list whose accounts have changed their type or metadata; start again from the first page";
    Invalid::new("page.token", Reason::Malformed, message)
}

impl AccountPage {
    fn new(ledger: &Ledger, (accounts, token): (Vec<pb::AccountBalances>, String), pinned: Option<Sequence>) -> Self {
        let mut changed = Vec::new();
        for (index, listed) in accounts.iter().enumerate() {
            let id = AccountId(listed.account.as_ref().expect("a row has an account").account_id);
            let balances = ledger.balances(id).take(LISTED_BALANCES_MAX);
            let newer = balances.filter(|balance| pinned.is_some_and(|pinned| balance.last_posting > pinned));
            let newer: Vec<_> = newer.map(|balance| CurrentBalance::of(ledger, balance, true)).collect();
            changed.extend((!newer.is_empty()).then_some((index, newer)));
        }
        Self { accounts, token, changed }
    }

    /// Replaces the changed balances with those as of `pinned`, and removes those that had no postings then.
    fn roll_back(mut self, reading: &HistoryReader, pinned: Sequence) -> Result<Self, ReadFault> {
        for (index, changed) in std::mem::take(&mut self.changed) {
            let assets: BTreeSet<u32> = changed.iter().map(|it| it.balance.asset.0).collect();
            let past = balances_at(reading, changed, pinned)?;
            let as_pinned = |now: pb::Balance| match assets.contains(&now.asset_id) {
                true => past.iter().find(|then| then.asset_id == now.asset_id).cloned(),
                false => Some(now),
            };
            let balances = &mut self.accounts[index].balances;
            *balances = std::mem::take(balances).into_iter().filter_map(as_pinned).collect();
        }
        Ok(self)
    }
}

impl AccountQuery {
    fn of(req: &pb::ListNamedAccountsRequest, caller: Caller) -> Result<Self, Invalid> {
        let kind = u8::try_from(req.r#type).ok().and_then(AccountType::from_number);
        if kind.is_none() && req.r#type != 0 {
            return Err(unknown_value("type", req.r#type));
        }
        let texts = [&req.name_prefix, &req.metadata_key, &req.metadata_value].map(|text| hash64(text.as_bytes()));
        let filters = [texts[0], texts[1], texts[2], req.r#type as u64];
        let (page, pinned) = unpin(req.page.as_ref())?;
        Ok(Self {
            prefix: name_prefix(&req.name_prefix, "name_prefix")?,
            kind,
            metadata: MetadataFilter::of(&req.metadata_key, &req.metadata_value)?,
            page: PageQuery::of(Some(&page), "named accounts", &filters)?,
            pinned,
            caller,
        })
    }

    /// Returns the sequence at which an account was last described, if the account passes every filter.
    fn matching_since(&self, ledger: &Ledger, id: AccountId) -> Option<Sequence> {
        ledger.profile(id).filter(|profile| self.matches(&profile.description)).map(|profile| profile.described_at)
    }

    fn matches(&self, description: &AccountDescription) -> bool {
        self.kind.is_none_or(|kind| description.kind == Some(kind))
            && self
                .prefix
                .as_ref()
                .is_none_or(|prefix| description.name.as_ref().is_some_and(|it| it.is_within(prefix)))
            && self.metadata.as_ref().is_none_or(|filter| filter.matches(&description.metadata))
    }

    /// Returns the matching accounts, if there are few enough of the requested type to sort them for each page, and the
    /// names do not select fewer.
    fn few_of_type<'a>(
        &self,
        ledger: &'a Ledger,
        named: &NamedAccounts<'a>,
    ) -> Option<impl Iterator<Item = &'a Account> + use<'a, '_>> {
        let kind = self.kind?;
        let fewest = ledger.accounts_of_type(kind).zip(named.accounts()).take(SEARCH_ACCOUNTS_MAX).count();
        let is_short = ledger.accounts_of_type(kind).nth(fewest).is_none();
        let accounts = ledger.accounts_of_type(kind);
        is_short.then(|| accounts.filter(|account| self.matching_since(ledger, account.id).is_some()))
    }

    /// Returns a page in name order. One read scans a bounded number of accounts, so the page may be short.
    fn in_name_order(&self, ledger: &Ledger) -> Result<(Vec<pb::AccountBalances>, String), Invalid> {
        if self.kind.is_some() && self.pinned.is_some_and(|pinned| ledger.has_type_change_after(pinned)) {
            return Err(list_changed());
        }
        let after = self.page.after.map(|after| AccountId(after.key));
        let selection =
            ReadableAccounts::of(ledger, &self.caller).named(self.prefix.as_ref(), after, self.page.descending)?;
        let mut named = match self.few_of_type(ledger, &selection) {
            None => selection.accounts(),
            Some(accounts) => Box::new(selection.among(accounts).into_iter()),
        };
        let mut scanned = None;
        let candidates = named.by_ref().take(SCAN_ITEMS_MAX).inspect(|account| scanned = Some(account.id));
        let matching = candidates.filter(|account| self.matching_since(ledger, account.id).is_some());
        let (accounts, token) =
            self.page.fill(matching.map(|it| (Cursor::at(it.id.0), with_balances(ledger, it))), None);
        match scanned {
            Some(id) if token.is_empty() && named.next().is_some() => Ok((accounts, self.page.token(Cursor::at(id.0)))),
            _ => Ok((accounts, token)),
        }
    }

    /// Searches the state instead of the index, if the caller's roles and the prefix leave few accounts. The cost then
    /// does not depend on how many other accounts have the value.
    fn search_state(&self, ledger: &Ledger) -> Result<Option<Vec<Description>>, Invalid> {
        let readable = ReadableAccounts::of(ledger, &self.caller);
        if readable.is_everything() && self.prefix.is_none() {
            return Ok(None);
        }
        let named = readable.named(self.prefix.as_ref(), None, false)?;
        let unnamed = readable.granted().iter().copied().filter(|account| ledger.account_name(account.id).is_none());
        let candidates: Vec<_> = named.accounts().chain(unnamed).take(SEARCH_ACCOUNTS_MAX + 1).collect();
        // Only the index has the descriptions that were replaced after the first page.
        let has_changed =
            |it: &&Account| ledger.profile(it.id).zip(self.pinned).is_some_and(|(it, pinned)| it.described_at > pinned);
        if candidates.len() > SEARCH_ACCOUNTS_MAX || candidates.iter().any(has_changed) {
            return Ok(None);
        }
        let matching =
            candidates.into_iter().filter_map(|it| Some((Cursor::at(self.matching_since(ledger, it.id)?.0), it.id)));
        let sorted: BTreeSet<Description> = matching.collect();
        Ok(Some(self.page.sized(self.page.size + 1).pick(sorted.into_iter().map(|it| (it.0, it))).0))
    }

    /// Reads a page of the descriptions that are indexed under `key`. Returns those that match, and the position after which
    /// they continue.
    fn descriptions(
        &self,
        reading: &HistoryReader,
        key: HistoryKey,
        page: &PageQuery,
        last: Sequence,
    ) -> Result<(Vec<Description>, Option<Cursor>), ReadFault> {
        let (mut events, mut found, mut scanned) = (EventReader::new(reading), Vec::new(), 0);
        let end = walk(reading, key, page, Sequence(1)..=last, |sequence| {
            let EventBody::AccountDescribed(it) = events.event(sequence)?.1 else {
                return Err(ApiError::Faulty.into());
            };
            found.extend(self.matches(&it.description).then_some((Cursor::at(sequence.0), it.account)));
            scanned += 1;
            Ok(scanned < page.size)
        })?;
        Ok((found, end))
    }
}

fn with_balances(ledger: &Ledger, account: &Account) -> pb::AccountBalances {
    let mut all = ledger.balances(account.id);
    let balances = all.by_ref().take(LISTED_BALANCES_MAX).map(|balance| state::balance(ledger, balance)).collect();
    pb::AccountBalances {
        account: Some(state::account(ledger, account)),
        balances,
        balances_truncated: all.next().is_some(),
    }
}
