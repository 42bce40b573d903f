//! Conversion between protobuf messages and the vocabulary's types. The server converts the ledger's state, and builds
//! some query responses itself, such as planning results.
//!
//! Incoming messages ([`command`], [`request`]) are validated here, once. An error identifies the field path and a
//! reason ([`Invalid`]). A command that passes is well-formed, although the ledger may still reject it. Outgoing
//! conversions ([`event`], [`result`]) cannot fail. `mapping.rs` explains how to declare a mapping.

pub mod access;
pub mod accounting;
mod approval;
pub mod command;
pub mod event;
mod fields;
mod figures;
mod gateway;
mod hours;
mod inventory;
mod ledger;
pub mod lifetime;
pub mod lots;
mod mapping;
mod market;
mod master_data;
mod orders;
pub mod planning;
mod prelude;
mod quotes;
pub mod request;
pub mod result;
pub mod settings;
mod supply;
#[cfg(test)]
mod tests;
pub mod trades;
mod work_orders;

pub use fields::{list, list_with, unsigned};
pub use hours::trading_date_start;
pub use mapping::{FromWire, ToWire};
pub use market::unless_default;
pub use orders::order_with_terms;

pub use crate::invalid::{Invalid, Reason};
pub use crate::keys::{self, id_bytes};

#[cfg(test)]
mod enum_tests {
    use crate::v1 as pb;
    use counterfoil_vocabulary::command::{MissingIssues, UnusedMaterials};
    use counterfoil_vocabulary::types::{
        AccountState, AccountType, AssetKind, AuctionKind, CancelReason, OrderStatus, OverIssue, Phase, PhaseSetter,
        PlanState, Role, SelfTradePrevention, Side, Source, StockMoveKind, TimeInForce, WorkOrderChange,
        WorkOrderState,
    };
    use counterfoil_vocabulary::{Rejection, command::Scope, event::LegChange, event::ReportState};

    /// Asserts that a core enum and a protobuf enum have exactly the same variant numbers and names.
    macro_rules! same {
        ($core:ty, $wire:ty, $prefix:literal) => {
            for number in 0..=255_u8 {
                let wire = <$wire>::try_from(i32::from(number)).ok().map(|wire| wire.as_str_name().to_owned());
                let core = <$core>::from_number(number).map(|core| snake(&format!("{core:?}"), $prefix));
                let core = if number == 0 { Some(format!("{}_UNSPECIFIED", $prefix)) } else { core };
                assert_eq!(wire, core, "{} {number}", stringify!($core));
            }
        };
    }

    fn snake(name: &str, prefix: &str) -> String {
        let mut out = prefix.to_owned();
        for letter in name.chars() {
            if letter.is_ascii_uppercase() {
                out.push('_');
            }
            out.push(letter.to_ascii_uppercase());
        }
        out
    }

    #[test]
    fn core_and_protobuf_enums_match() {
        same!(AssetKind, pb::AssetKind, "ASSET_KIND");
        same!(AccountState, pb::AccountState, "ACCOUNT_STATE");
        same!(Side, pb::Side, "SIDE");
        same!(TimeInForce, pb::TimeInForce, "TIME_IN_FORCE");
        same!(SelfTradePrevention, pb::SelfTradePrevention, "SELF_TRADE_PREVENTION");
        same!(Phase, pb::Phase, "PHASE");
        same!(OrderStatus, pb::OrderStatus, "ORDER_STATUS");
        same!(CancelReason, pb::CancelReason, "CANCEL_REASON");
        same!(Rejection, pb::Rejection, "REJECTION");
        same!(Scope, pb::CommandScope, "COMMAND_SCOPE");
        same!(Source, pb::Source, "SOURCE");
        same!(StockMoveKind, pb::StockMoveKind, "STOCK_MOVE_KIND");
        same!(OverIssue, pb::OverIssue, "OVER_ISSUE");
        same!(PlanState, pb::PlanState, "PLAN_STATE");
        same!(WorkOrderState, pb::WorkOrderState, "WORK_ORDER_STATE");
        same!(WorkOrderChange, pb::WorkOrderChange, "WORK_ORDER_CHANGE");
        same!(MissingIssues, pb::MissingIssues, "MISSING_ISSUES");
        same!(UnusedMaterials, pb::UnusedMaterials, "UNUSED_MATERIALS");
        same!(Role, pb::Role, "ROLE");
        same!(AccountType, pb::AccountType, "ACCOUNT_TYPE");
        same!(counterfoil_vocabulary::types::ValueAccount, pb::ValueAccount, "VALUE_ACCOUNT");
        same!(LegChange, pb::LegChange, "LEG_CHANGE");
        same!(AuctionKind, pb::AuctionKind, "AUCTION_KIND");
        same!(PhaseSetter, pb::PhaseSetter, "PHASE_SETTER");
        same!(ReportState, pb::ReportState, "REPORT_STATE");
    }
}
