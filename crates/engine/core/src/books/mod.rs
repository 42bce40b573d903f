//! Accounting: named accounts, transactions with several legs, holds with several captures, and closed periods.
//!
//! The state holds only account descriptions and terms, holds and the closing date. Posted transactions, memos and
//! effective dates are in the journal, so memory use does not grow with history. An effective date therefore affects
//! only reports: funds are always checked against current balances.

mod conditions;
mod early_refunds;
mod funds;
mod goods;
mod holds;
mod names;
mod periods;
mod refund_dates;
mod reversals;
mod tenants;
mod totals;
mod transactions;

pub(crate) use early_refunds::EarlyRefunds;
pub use funds::AssetTerms;
pub use names::Profile;
pub(crate) use names::{Names, ProfileEntry};
pub(crate) use reversals::amount_to_reverse;
pub(crate) use tenants::LocalAccounts;
pub use totals::{LegTotals, TransactionTotals};
