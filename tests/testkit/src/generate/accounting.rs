//! Generates accounting commands, and annotations for commands of any kind.
//!
//! A command that the API accepts survives conversion to protobuf and back: its id is derived from its text key, and it
//! has only the annotations that its message has fields for.

use counterfoil_core::command::{
    AccountDescription, AccountRef, Annotations, BalanceCondition, Body, ClosePeriod, Command, CreateAccount,
    DescribeAccount, IncreaseTransaction, Leg, LegTerms, MarkClosingEntry, PostTransaction, ReverseTransaction,
    SetAccountAsset, SetAccountState, Setting, Transaction, TransferMode, VoidTransaction,
};
use counterfoil_core::types::{
    AccountId, AccountName, AccountState, AccountType, Amount, CommandId, Day, Line, Metadata, MetadataEntry, TextKey,
};
use counterfoil_rng::Rng;

use super::{DAY, Generator};
use crate::fold::{Fold, FoldLeg};
use crate::swarm::{AccountingKind, BANK};

/// The feature level of accounting commands and annotations.
const ACCOUNTING_SINCE: u32 = 3;

/// The feature level of ordered sources, fees from proceeds, deficits, lifted freezes and closing marks.
const SOURCES_SINCE: u32 = 5;
/// The feature level of conditions, forced postings and the controls of an account.
const CONTROLS_SINCE: u32 = 4;

/// Account names. Some are parents of others (`members` and `members:ann`), and some only start with the same letters
/// (`members:ann` and `members:anna`).
pub(super) const NAMES: [&str; 10] = [
    "members:ann",
    "members:bob",
    "members:ann:savings",
    "outlet:sales",
    "members",
    "members_old",
    "members:anna",
    "outlet:fees",
    "outlet:café:till 2",
    "treasury",
];

pub(super) fn account_name(text: &str) -> AccountName {
    AccountName::new(text).expect("a valid name")
}

impl Generator {
    /// Returns whether the sequence has accounting commands and the ledger supports them.
    pub(super) fn uses_accounting(&self, fold: &Fold) -> bool {
        self.swarm.has_accounting() && fold.level >= ACCOUNTING_SINCE
    }

    /// Returns an accounting command, or a transfer if the ledger does not support accounting yet.
    pub(super) fn accounting(&mut self, kind: AccountingKind, rng: &mut Rng, fold: &Fold) -> Body {
        if !self.uses_accounting(fold) {
            return self.transfer(rng, TransferMode::Immediate);
        }
        match kind {
            AccountingKind::Open => self.open_account(rng, fold),
            AccountingKind::Control if fold.level >= CONTROLS_SINCE => self.control(rng, fold),
            AccountingKind::Describe => self.describe_account(rng, fold),
            AccountingKind::Transaction | AccountingKind::Control => self.transaction(rng, fold, false),
            AccountingKind::Hold => self.transaction(rng, fold, true),
            AccountingKind::Refund => self.refund(rng, fold),
            AccountingKind::Period if fold.level >= SOURCES_SINCE && rng.chance(25) => {
                let entry = self.transaction_id(rng, fold.accounting.transactions.keys());
                Body::MarkClosingEntry(MarkClosingEntry { entry, ordinary: rng.chance(30) })
            }
            AccountingKind::Period => {
                // Let holds expire and days end.
                self.now.0 += *rng.pick(&[0, 1_000_000_000, DAY]);
                let through = rng.chance(90).then(|| self.date(rng));
                Body::ClosePeriod(ClosePeriod { through, reopen: rng.chance(30) })
            }
            AccountingKind::ChangeHold if fold.accounting.pending.is_empty() && rng.chance(80) => {
                self.transaction(rng, fold, true)
            }
            AccountingKind::ChangeHold => self.change_hold(rng, fold),
        }
    }

    /// Like [`Self::command`], but often adds annotations if the sequence uses accounting.
    pub(super) fn annotated_command(&mut self, rng: &mut Rng, fold: &Fold, body: Body) -> Command {
        let mut command = self.command(body);
        if !self.uses_accounting(fold) {
            return command;
        }
        let mut annotations = self.annotations(rng, &command.body);
        let zeros = command.body.zero_settings();
        let is_limit =
            matches!(command.body, Body::SetAccountAsset(_) | Body::SetTradingLimits(_) | Body::SetPriceBands(_));
        if is_limit && zeros != 0 && fold.level >= Setting::KEPT_SINCE && rng.chance(60) {
            annotations.kept = zeros & (rng.next() | rng.next());
        }
        if rng.chance(30) {
            // A key of exactly 16 bytes is its own id and is not stored, so these keys are longer.
            let key = format!("generated key № {}", command.id.0);
            let hash = blake3::hash(key.as_bytes());
            command.id = CommandId(u128::from_be_bytes(std::array::from_fn(|index| hash.as_bytes()[index])));
            annotations.key = TextKey::new(&key);
        }
        command.annotations = (annotations != Annotations::default()).then(|| Box::new(annotations));
        *self.sent.last_mut().expect("the command was just added") = command.clone();
        command
    }

    /// Adds a request hash for one id in eight. A later command with that id usually gets the same hash.
    pub(super) fn with_request_hash(&self, mut command: Command, fold: &Fold) -> Command {
        if self.acts_as_leader && fold.level >= Command::REQUEST_HASH_SINCE && command.id.0.is_multiple_of(8) {
            let variant = u64::from(self.sent.len().is_multiple_of(5));
            command.annotations.get_or_insert_default().request_hash = Some(command.id.0 as u64 + variant);
        }
        self.sometimes_fenced(command, fold)
    }

    fn annotations(&self, rng: &mut Rng, body: &Body) -> Annotations {
        let memo = Line::cut(rng.pick::<&str>(&["", "Coffee", "Loyer d'août, <b>=1+1</b>"]));
        let reference = Line::cut(rng.pick::<&str>(&["", "INV-1", "INV-2"]));
        let metadata = Metadata::default().updated(&metadata(rng)).expect("few entries");
        let effective_date = rng.chance(30).then(|| self.date(rng));
        let all = Annotations { key: None, memo, reference, metadata, effective_date, ..Annotations::default() };
        match body {
            _ if rng.chance(40) => Annotations::default(),
            Body::Transaction(new) if new.pending => Annotations { effective_date: None, ..all },
            Body::Transaction(_) | Body::PostTransaction(_) | Body::ReverseTransaction(_) => all,
            Body::VoidTransaction(_) | Body::IncreaseTransaction(_) => {
                Annotations { memo: all.memo, ..Annotations::default() }
            }
            _ => Annotations::default(),
        }
    }

    /// Returns a day from four days ago to tomorrow.
    fn date(&self, rng: &mut Rng) -> Day {
        Day(Day::of(self.now).0 + 1 - rng.below(6) as i32)
    }

    fn control(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let account = self.party(rng, fold);
        if rng.chance(40) {
            let state = *rng.pick(&[AccountState::DebitsFrozen, AccountState::CreditsFrozen, AccountState::Active]);
            let lift = fold.level >= SOURCES_SINCE && state != AccountState::Active && rng.chance(40);
            return Body::SetAccountState(SetAccountState { account, state, lift });
        }
        let asset = self.asset(rng);
        let posted = fold.balances.get(&(account, asset)).map_or(0, |balance| balance.posted);
        let may_issue = *rng.pick(&[None, Some(false), Some(true)]);
        let credit_limit = Amount(if may_issue == Some(true) { 0 } else { *rng.pick(&[0, 20]) });
        let balance_max = rng.chance(50).then(|| Amount(*rng.pick(&[0, posted.saturating_add(20)])));
        Body::SetAccountAsset(SetAccountAsset {
            account,
            asset,
            allowed: true,
            credit_limit,
            may_issue,
            balance_max,
            reset_omitted: credit_limit == Amount(0),
        })
    }

    /// Returns a condition with a low version, or with a bound near the current balance.
    fn condition(&self, rng: &mut Rng, fold: &Fold) -> BalanceCondition {
        let account = self.party(rng, fold);
        let asset = self.asset(rng);
        let posted = fold.balances.get(&(account, asset)).map_or(0, |balance| balance.posted);
        let bound = Amount(posted.saturating_add(*rng.pick(&[-10, 0, 0, 10])));
        let kind = rng.below(5);
        let [available_min, available_max, posted_min, posted_max] =
            [1, 2, 3, 4].map(|it| (it == kind).then_some(bound));
        let version = (kind == 0).then(|| rng.below(4));
        BalanceCondition { account, asset, version, available_min, available_max, posted_min, posted_max }
    }

    fn open_account(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let description = AccountDescription { name: Some(any_name(rng)), ..description(rng) };
        Body::CreateAccount(CreateAccount {
            account: AccountId(if rng.chance(75) { 0 } else { rng.between(1, 12) }),
            issuer: description.is_debit_normal() && fold.level < CONTROLS_SINCE || rng.chance(self.swarm.typos),
            restricted: rng.chance(5),
            user_data: 0,
            description: Some(Box::new(description)),
        })
    }

    fn describe_account(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let account = self.party(rng, fold);
        let mut description = description(rng);
        if let Some(name) = fold.accounting.name(account).filter(|_| rng.chance(80)) {
            description.name = rng.chance(50).then(|| name.clone());
        }
        if rng.chance(10) {
            let entry = |number| MetadataEntry { key: Line::cut(&format!("k{number}")), value: Line::cut("v") };
            description.metadata = Metadata::new((0..Metadata::ENTRIES_MAX).map(entry).collect()).expect("valid");
        }
        Body::DescribeAccount(Box::new(DescribeAccount { account, description }))
    }

    /// Returns a trader or, less often, an account that has one of [`NAMES`].
    fn party(&self, rng: &mut Rng, fold: &Fold) -> AccountId {
        let name = rng.chance(15).then(|| any_name(rng));
        let named = fold.accounting.descriptions.iter().find(|(_, it)| name.is_some() && it.name == name);
        named.map_or_else(|| self.account(rng), |(account, _)| *account)
    }

    fn reference(&self, rng: &mut Rng, fold: &Fold, account: AccountId) -> AccountRef {
        match fold.accounting.name(account) {
            _ if rng.chance(self.swarm.typos) => AccountRef::Name(any_name(rng)),
            Some(name) if rng.chance(70) => AccountRef::Name(name.clone()),
            _ => AccountRef::Id(account),
        }
    }

    /// Returns a transaction whose legs often have the same payer, or pass on what the previous leg received.
    fn transaction(&self, rng: &mut Rng, fold: &Fold, pending: bool) -> Body {
        let (mut debit, mut asset, mut legs) = (self.party(rng, fold), self.asset(rng), Vec::<Leg>::new());
        let mut is_passed_on = false;
        for _ in 0..*rng.pick(&[1, 1, 2, 2, 3, 5]) {
            let credit = (0..4).map(|_| self.party(rng, fold)).find(|credit| *credit != debit).unwrap_or(debit);
            let amount = match rng.below(10) {
                0 => Amount(0),
                1..4 => self.amount(rng),
                _ => Amount(rng.between(1, 30) as i64),
            };
            let [payer, payee] = [debit, credit].map(|account| self.reference(rng, fold, account));
            let mut terms = LegTerms { up_to: rng.chance(25), ..LegTerms::default() };
            if let Some(previous) = legs.last().filter(|leg| fold.level >= SOURCES_SINCE && leg.asset == asset) {
                terms.takes_rest = previous.terms.up_to && rng.chance(50);
                terms.from_proceeds =
                    !terms.up_to && !terms.takes_rest && rng.chance(if is_passed_on { 60 } else { 5 });
            }
            let amount = if terms.takes_rest { Amount(0) } else { amount };
            legs.push(Leg { debit: payer, credit: payee, asset, amount, terms });
            match rng.below(6) {
                0 | 1 => debit = credit,
                2 => (debit, asset) = (self.party(rng, fold), self.asset(rng)),
                3 => debit = BANK,
                _ => {}
            }
            is_passed_on = debit == credit;
        }
        let expires_after = if pending { *rng.pick(&[0, 1, 1, 2]) } else { 0 };
        let has_controls = fold.level >= CONTROLS_SINCE;
        let conditions = (has_controls && rng.chance(15)).then(|| self.condition(rng, fold)).into_iter().collect();
        let force = has_controls && !pending && rng.chance(10);
        let allow_deficit = fold.level >= SOURCES_SINCE && !pending && rng.chance(30);
        Body::Transaction(Transaction { legs, pending, expires_after, conditions, force, allow_deficit })
    }

    fn change_hold(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let transaction = self.transaction_id(rng, fold.accounting.pending.iter());
        let amounts = amounts(rng, fold, transaction, |leg| leg.latest.held.0);
        match rng.below(10) {
            0 => Body::VoidTransaction(VoidTransaction { transaction }),
            1..4 => {
                let expires_after = rng.between(amounts.is_empty().into(), 2) as u32;
                Body::IncreaseTransaction(IncreaseTransaction { transaction, amounts, expires_after })
            }
            _ => Body::PostTransaction(PostTransaction { transaction, amounts, keep_pending: rng.chance(60) }),
        }
    }

    fn refund(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let original = self.transaction_id(rng, fold.accounting.transactions.keys());
        let amounts = amounts(rng, fold, original, |leg| leg.latest.posted.0 - leg.reversed);
        Body::ReverseTransaction(ReverseTransaction {
            original,
            amounts,
            force: fold.level >= CONTROLS_SINCE && rng.chance(10),
        })
    }

    /// Returns one of the candidates, or sometimes the id of a recent command, which may be in the same proposal.
    fn transaction_id<'a>(&self, rng: &mut Rng, candidates: impl Iterator<Item = &'a CommandId>) -> CommandId {
        let candidates: Vec<CommandId> = candidates.copied().collect();
        if candidates.is_empty() || rng.chance(15) {
            return rng.pick(&self.sent[self.sent.len().saturating_sub(3)..]).id;
        }
        *rng.pick(&candidates)
    }
}

/// Returns an empty list, or an amount for each leg that is usually within the leg's `limit`. Rarely, the list has one
/// more amount than there are legs.
fn amounts(rng: &mut Rng, fold: &Fold, transaction: CommandId, limit: impl Fn(&FoldLeg) -> i64) -> Vec<Amount> {
    let Some(legs) = fold.accounting.transactions.get(&transaction).filter(|_| rng.chance(70)) else {
        return Vec::new();
    };
    let amount = |limit: i64| match rng.below(20) {
        0 => Amount(limit.saturating_add(1)),
        1..5 => Amount(0),
        5..9 => Amount(limit),
        _ => Amount(limit / 3),
    };
    let mut amounts: Vec<Amount> = legs.values().map(limit).map(amount).collect();
    amounts.extend(rng.chance(4).then_some(Amount(0)));
    amounts
}

fn any_name(rng: &mut Rng) -> AccountName {
    account_name(rng.pick::<&str>(&NAMES))
}

fn description(rng: &mut Rng) -> AccountDescription {
    let name = rng.chance(80).then(|| any_name(rng));
    AccountDescription { name, kind: rng.chance(40).then(|| *rng.pick(AccountType::ALL)), metadata: metadata(rng) }
}

/// Returns a few entries. A value can be empty, or so long that it spans several stored pieces.
fn metadata(rng: &mut Rng) -> Metadata {
    let mut entries = Vec::new();
    for key in ["region", "tier", "étiquette"] {
        if rng.chance(30) {
            let value = "gold ".repeat(*rng.pick(&[0, 1, 1, 40]));
            entries.push(MetadataEntry { key: Line::cut(key), value: Line::cut(value.trim_end()) });
        }
    }
    Metadata::new(entries).expect("the keys are distinct")
}
