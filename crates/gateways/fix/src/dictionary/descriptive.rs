//! The tags that only describe a request. The gateway ignores them on any message.
//!
//! Any other tag that a message's definition does not have is rejected, because the client may rely on its effect.

use std::ops::RangeInclusive;

/// The first tag that FIX leaves to bilateral agreement.
const USER_DEFINED_MIN: u32 = 5_000;
/// The user-defined range ends here. Later versions of FIX have standard tags above it.
const USER_DEFINED_MAX: u32 = 39_999;

/// SettlType(63). Every trade settles at once, so the values for a future or when-issued settlement are not ignored.
const SETTL_TYPE: u32 = 63;
const DEFERRED_SETTLEMENTS: [&[u8]; 3] = [b"6", b"7", b"8"];

/// QuoteType(537). Every quote is tradeable.
const TRADEABLE_QUOTE: (u32, &[u8]) = (537, b"1");

const DESCRIPTIVE: &[RangeInclusive<u32>] = &[
    // Text, EncodedText.
    58..=58,
    354..=355,
    // The order's origin: HandlInst, Rule80A, TransactTime, TradeDate, ExecBroker, OpenClose, ExDestination, ClientID,
    // CoveredOrUncovered, CustomerOrFirm, TradeOriginationDate, ComplianceID, SolicitedFlag, ClearingFirm and Account,
    // Designation, SecondaryClOrdID, OrderCapacity, OrderRestrictions, CashMargin, AccountType, CustOrderCapacity,
    // ClOrdLinkID, OrigOrdModTime, ClearingFeeIndicator, AcctIDSource.
    21..=21,
    47..=47,
    60..=60,
    75..=77,
    100..=100,
    109..=109,
    203..=204,
    229..=229,
    376..=377,
    439..=440,
    494..=494,
    526..=526,
    528..=529,
    544..=544,
    581..=583,
    586..=586,
    635..=635,
    660..=660,
    // References: IOIID, LocateReqd, PrevClosePx.
    23..=23,
    114..=114,
    140..=140,
    // The messages that a Logon announces: NoMsgTypes, RefMsgType, MsgDirection.
    372..=372,
    384..=385,
    // TrdRegTimestamps.
    768..=771,
    // Parties.
    447..=448,
    452..=453,
    523..=523,
    802..=803,
    // The instrument, which Symbol identifies: its other ids, issuer, description, class, locale, events and
    // attributes. A suffix, a maturity or a strike would name another instrument than Symbol alone, so those tags are
    // rejected.
    22..=22,
    48..=48,
    106..=107,
    167..=167,
    207..=207,
    348..=351,
    454..=456,
    460..=461,
    470..=472,
    762..=762,
    864..=868,
    870..=872,
    // Its underlyings: their security ids, issuer, description, exchange, type, symbol, class and number.
    305..=311,
    362..=365,
    457..=459,
    462..=463,
    711..=711,
    // Regulatory tags of later versions: ManualOrderIndicator, CustDirectedOrder, ReceivedDeptID,
    // CustOrderHandlingInst, OrderHandlingInstSource, OrderOrigination, PartyRoleQualifier, OrderAttributes.
    1028..=1032,
    1724..=1724,
    2376..=2376,
    2593..=2595,
    USER_DEFINED_MIN..=USER_DEFINED_MAX,
];

pub fn is_descriptive(tag: u32, value: &[u8]) -> bool {
    DESCRIPTIVE.iter().any(|tags| tags.contains(&tag))
        || (tag == SETTL_TYPE && !DEFERRED_SETTLEMENTS.contains(&value))
        || (tag, value) == TRADEABLE_QUOTE
}

/// Returns whether a tag of an OrderCancelRequest only repeats the order's Currency, OrdType, Price, TimeInForce or
/// StopPx. A cancel must not fail because of them.
pub fn repeats_order(msg_type: &str, tag: u32) -> bool {
    msg_type == "F" && matches!(tag, 15 | 40 | 44 | 59 | 99)
}
