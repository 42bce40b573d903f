//! The keys of the values that are stored in pieces. All parts share one table, so they share this key space.

use super::plant_keys::{BlockKey, OriginKey, ReceiverKey, ValueKey};
use super::venue_keys::{CaptureKey, ControlKey, TermsKey};
use crate::codec::{record, tagged};
use crate::command::{OrderLine, PolicyKey, WorkCentreKey};
use crate::types::{AccountId, AssetId, CommandId, PrefixId, PrincipalId, PurchaseId, Sequence, WorkOrderId};

tagged! {
    /// The key of a value that is stored in pieces.
    #[derive(Copy, PartialOrd, Ord)]
    pub enum PieceKey {
        /// The [`ItemDetails`](crate::plants::records::ItemDetails) of an item.
        1 => Details(AssetId),
        /// A [`StockPolicy`](crate::command::StockPolicy).
        2 => Policy(PolicyKey),
        /// The [`Capacity`](crate::command::Capacity) of a work centre.
        3 => Capacity(WorkCentreKey),
        /// The [`Deviation`](crate::plants::records::Deviation)s of a work order.
        4 => Deviations(WorkOrderId),
        /// The [`Profile`](crate::books::Profile) of an account.
        5 => Profile(AccountId),
        /// The text of a name prefix over which a role was granted.
        6 => Prefix(PrefixId),
        /// A market's auction rules, calendar, suspension or reference prices.
        7 => Control(ControlKey),
        /// Fee tiers, session timers and other terms of markets and orders.
        8 => Terms(TermsKey),
        /// An open trade report, a trade's cancellation or an overdraft.
        9 => Capture(CaptureKey),
        /// The value of stock, of work in progress, and of goods that may return.
        10 => Value(ValueKey),
        /// A fact about the origin of goods, such as the components that a product contains. See
        /// `plants/origins.rs`.
        11 => Origin(OriginKey),
        /// The exact price of an ordered purchase.
        12 => PurchasePrice(PurchaseId),
        /// The [`Volume`](crate::archive::Volume) that starts at this event.
        13 => Volume(Sequence),
        /// The horizons and the key window.
        14 => Retention(RetentionKey),
        /// The accepted loss of the volume that starts at this event.
        15 => LostVolume(Sequence),
        /// The [`Fork`](crate::archive::Fork) with this index.
        16 => Fork(u32),
        /// The [`TokenSession`](crate::access::records::TokenSession) of a token.
        17 => TokenSession(CommandId),
        /// The [`GatewaySession`](crate::gateway::GatewaySession) with this id.
        18 => GatewaySession(Sequence),
        /// The number of accounts when a period was last closed. The key's number is zero.
        19 => AccountsAtClose(u8),
        /// A block of expired lots. See `plants/expired_lots.rs`.
        24 => ExpiredLots(BlockKey),
        /// The [`AssetTerms`](crate::books::AssetTerms) of a balance.
        30 => AssetTerms(BalanceKey),
        /// What was refunded of a hold while it was open.
        31 => EarlyRefund(CommandId),
        /// The event from which early refunds are kept. The key's number is zero.
        32 => EarlyRefundsSince(u8),
        /// The name prefixes to which an account is local. See `books/tenants.rs`.
        33 => LocalAccount(AccountId),
        /// The last event that changed the type of a named account. The key's number is zero.
        34 => LastTypeChange(u8),
        /// The demand lines of a receiver's deliveries. See `plants/allocations.rs`.
        35 => Allocations(ReceiverKey),
        /// The event that added a line to a firmed plan. See `plants/filled_lines.rs`.
        36 => LineStart(OrderLine),
        /// Marks an offset account. See `books/goods.rs`.
        40 => OffsetAccount(AccountId),
        /// The [`RateLimits`](crate::command::RateLimits) of a principal.
        41 => RateLimits(PrincipalId),
        /// The [`ApprovalPolicy`](crate::command::ApprovalPolicy). The key's number is zero.
        42 => ApprovalPolicy(u8),
        /// The [`WaitingRequest`](crate::access::records::WaitingRequest) with this id.
        43 => ApprovalRequest(Sequence),
        /// The [`Holders`](crate::access::records::Holders) of a token that was created with approval.
        44 => TokenHolders(CommandId),
        /// What the identity provider states about a principal, as a [`SignIn`](crate::command::SignIn).
        45 => Person(PrincipalId),
        /// The last event before feature level 6, in a ledger that was upgraded to it. The key's number is zero.
        46 => Level6After(u8),
    }
}

record! {
    /// The key of a balance.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct BalanceKey {
        /// The account.
        pub account: AccountId,
        /// The asset.
        pub asset: AssetId,
    }
}

record! {
    /// The key of the single `Retention` value.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct RetentionKey {}
}
