//! Command results. They are derived only from the command's record, so a retry gets the same result as the original,
//! apart from the `duplicate` flag.

use std::marker::PhantomData;

use bytes::BufMut;
use prost::Message;
use prost::encoding::{self, WireType, message, uint64};

use super::event::{position, unsigned};
use super::figures::figures;
use super::{ToWire, id_bytes, keys};
use crate::{Encoded, v1 as pb};
use counterfoil_vocabulary::Rejection;
use counterfoil_vocabulary::event::LotSet;
use counterfoil_vocabulary::reply::{BalanceLeft, CaptureSummary, NewId, OrderSummary, Summary};
use counterfoil_vocabulary::types::Sequence;

/// Builds the result of the command with this binary id or text key.
#[must_use]
pub fn result(given: &[u8], summary: &Summary, duplicate: bool) -> pb::CommandResult {
    pb::CommandResult {
        id: id_bytes(keys::id_of(given)),
        rejection: summary.rejection.to_wire(),
        duplicate: duplicate && is_final(summary),
        position: Some(position(summary.stamp, summary.sequence)),
        time: summary.stamp.time.0,
        order: summary.order.as_ref().map(order),
        cancelled_count: summary.cancelled_count.unwrap_or_default(),
        balances: summary.balances.iter().map(balance).collect(),
        conflicting_sequence: 0,
        work_order: summary.work_order.to_wire(),
        lacking: summary.lacking.to_wire(),
        right_missing: summary.right_missing.to_wire(),
        key: keys::as_text(given).unwrap_or_default().to_owned(),
        account_id: if let Some(NewId::Account(id)) = summary.created { id.0 } else { 0 },
        asset_id: if let Some(NewId::Asset(id)) = summary.created { id.0 } else { 0 },
        market_id: if let Some(NewId::Market(id)) = summary.created { id.0 } else { 0 },
        plant_id: if let Some(NewId::Plant(id)) = summary.created { id.0 } else { 0 },
        leg_amounts: summary.leg_amounts.to_wire(),
        rejected_leg: summary.rejected_leg.unwrap_or_default().into(),
        report: summary.capture.as_deref().and_then(report).map(Box::new),
        trade_id: summary.capture.as_deref().map_or(0, trade_id),
        quarantined: summary.quarantined.to_wire(),
        past_dates: summary.past_dates.iter().map(ToWire::<String>::to_wire).collect(),
        figures: figures(&summary.figures),
        quotes: summary.quotes.to_wire(),
    }
}

/// Returns false for a command that waits for approval. Its retry is not marked as a duplicate, because a client would
/// then resubmit the command under a new id.
fn is_final(summary: &Summary) -> bool {
    summary.rejection != Some(Rejection::ApprovalPending)
}

fn report(capture: &CaptureSummary) -> Option<pb::TradeReport> {
    Some(pb::TradeReport { trade_id: trade_id(capture), ..capture.report.as_ref()?.to_wire() })
}

fn trade_id(capture: &CaptureSummary) -> u64 {
    capture.trade.unwrap_or_default().0
}

/// Builds the result of a command whose id was already used by the command whose record starts at `sequence`. The
/// rejected command has no record, so the result has no position or time.
#[must_use]
pub fn id_reused(given: &[u8], sequence: Sequence) -> pb::CommandResult {
    pb::CommandResult {
        id: id_bytes(keys::id_of(given)),
        key: keys::as_text(given).unwrap_or_default().to_owned(),
        rejection: Rejection::IdReused.to_wire(),
        conflicting_sequence: sequence.0,
        ..Default::default()
    }
}

#[inline]
fn order(order: &OrderSummary) -> pb::OrderResult {
    pb::OrderResult {
        order_id: order.order.0,
        status: order.status.to_wire(),
        filled: order.filled.0,
        filled_notional: unsigned(order.notional),
        fees: order.fee.0,
        open: order.open.0,
        trade_count: order.trades,
        cancelled: order.cancelled.0,
        end_reason: order.reason.to_wire(),
    }
}

#[inline]
fn balance(left: &BalanceLeft) -> pb::BalanceLeft {
    let blocked = i64::try_from(left.blocked.0).unwrap_or(i64::MAX);
    pb::BalanceLeft {
        account_id: left.account.0,
        asset_id: left.asset.0,
        posted: left.posted.0,
        reserved: left.reserved.0,
        available: left.posted.0.saturating_sub(left.reserved.0).saturating_sub(blocked),
        blocked,
    }
}

/// A response that contains command results.
pub trait WithResults: Message {
    /// The field number of the results.
    const RESULTS_TAG: u32;
}

impl WithResults for pb::ExecuteResponse {
    const RESULTS_TAG: u32 = 1;
}

impl WithResults for pb::PreviewResponse {
    const RESULTS_TAG: u32 = 1;
}

impl WithResults for pb::SubmitResponse {
    const RESULTS_TAG: u32 = 1;
}

impl WithResults for pb::SessionResponse {
    const RESULTS_TAG: u32 = 2;
}

/// Encodes command results directly into a response, producing the same bytes as encoding [`result`] and [`id_reused`].
/// A batch has thousands of results. As messages, each would need its own allocations, and all would have to be in
/// memory before the first is encoded.
#[derive(Debug)]
pub struct ResultWriter<M> {
    response: Vec<u8>,
    /// A scratch buffer sized for the largest result so far. prost writes integers byte by byte, and a `Vec` would
    /// check its capacity for every byte.
    scratch: Vec<u8>,
    message: PhantomData<fn() -> M>,
}

/// The typical encoded size of a transfer's result, with some margin.
const RESULT_BYTES: usize = 96;

/// An upper bound on a result's size without its key and lists: about 60 integers of 10 bytes each.
const RESULT_BYTES_MAX: usize = 1_024;

/// An upper bound on the encoded size of one list element: a balance (six integers), a shortage (three integers) or a
/// leg's amount.
const PART_BYTES_MAX: usize = 64;

/// An upper bound on the size of a quarantined lot: three codes and five integers.
const LOT_BYTES_MAX: usize = 128;

impl<M: WithResults> ResultWriter<M> {
    /// Starts a response with the fields of `head` and capacity for `count` results.
    #[must_use]
    pub fn new(head: &M, count: usize) -> Self {
        let mut response = Vec::with_capacity(head.encoded_len() + count * RESULT_BYTES);
        head.encode_raw(&mut response);
        Self { response, scratch: Vec::new(), message: PhantomData }
    }

    /// Appends the result of the command with this binary id or text key.
    pub fn result(&mut self, given: &[u8], summary: &Summary, duplicate: bool) {
        if !summary.figures.is_empty() || !summary.past_dates.is_empty() || !summary.quotes.is_empty() {
            return self.message(&result(given, summary, duplicate));
        }
        let parts = summary.balances.len() + summary.lacking.len() + summary.leg_amounts.len();
        let enough =
            RESULT_BYTES_MAX + given.len() + parts * PART_BYTES_MAX + summary.quarantined.len() * LOT_BYTES_MAX;
        if self.scratch.len() < enough {
            self.scratch.resize(enough, 0);
        }
        let mut rest = &mut self.scratch[..enough];
        write_result(given, summary, duplicate, &mut rest);
        let len = enough - rest.len();
        encoding::encode_key(M::RESULTS_TAG, WireType::LengthDelimited, &mut self.response);
        encoding::encode_varint(len as u64, &mut self.response);
        self.response.extend_from_slice(&self.scratch[..len]);
    }

    /// Appends the result of a command whose id was already used by the command whose record starts at `sequence`.
    pub fn id_reused(&mut self, given: &[u8], sequence: Sequence) {
        self.message(&id_reused(given, sequence));
    }

    /// Appends a result that was built as a message.
    pub fn message(&mut self, result: &pb::CommandResult) {
        message::encode(M::RESULTS_TAG, result, &mut self.response);
    }

    /// Returns the encoded response.
    #[must_use]
    pub fn finish(self) -> Encoded<M> {
        Encoded::new(self.response)
    }
}

/// Writes the encoding of a [`result`] without details, in field number order.
fn write_result(given: &[u8], summary: &Summary, duplicate: bool, out: &mut impl BufMut) {
    write_bytes(1, &keys::id_of(given).0.to_be_bytes(), out);
    write_number(2, summary.rejection.map_or(0, |rejection| u64::from(rejection.number())), out);
    write_number(3, u64::from(duplicate && is_final(summary)), out);
    message::encode(4, &position(summary.stamp, summary.sequence), out);
    write_number(5, summary.stamp.time.0, out);
    if let Some(it) = &summary.order {
        message::encode(6, &order(it), out);
    }
    write_number(7, u64::from(summary.cancelled_count.unwrap_or_default()), out);
    for left in &summary.balances {
        message::encode(8, &balance(left), out);
    }
    if let Some(it) = &summary.work_order {
        message::encode::<pb::WorkOrder>(10, &it.to_wire(), out);
    }
    for &shortage in &summary.lacking {
        message::encode::<pb::MaterialShortage>(11, &shortage.to_wire(), out);
    }
    if let Some(right) = summary.right_missing {
        message::encode::<pb::Right>(12, &right.to_wire(), out);
    }
    if let Some(key) = keys::as_text(given).filter(|key| !key.is_empty()) {
        write_bytes(13, key.as_bytes(), out);
    }
    if let Some(NewId::Account(id)) = summary.created {
        write_number(14, id.0, out);
    }
    if !summary.leg_amounts.is_empty() {
        uint64::encode_packed(15, &ToWire::<Vec<u64>>::to_wire(&summary.leg_amounts), out);
    }
    write_number(16, summary.rejected_leg.unwrap_or_default().into(), out);
    if let Some(capture) = &summary.capture {
        write_capture(capture, out);
    }
    if !summary.quarantined.is_empty() {
        write_quarantined(&summary.quarantined, out);
    }
    match summary.created {
        Some(NewId::Asset(id)) => write_number(20, id.0.into(), out),
        Some(NewId::Market(id)) => write_number(21, id.0.into(), out),
        Some(NewId::Plant(id)) => write_number(22, id.0.into(), out),
        Some(NewId::Account(_)) | None => {}
    }
}

#[cold]
fn write_quarantined(quarantined: &[LotSet], out: &mut impl BufMut) {
    for set in quarantined {
        message::encode::<pb::LotSet>(19, &set.to_wire(), out);
    }
}

#[cold]
fn write_capture(capture: &CaptureSummary, out: &mut impl BufMut) {
    if let Some(report) = report(capture) {
        message::encode(17, &report, out);
    }
    write_number(18, trade_id(capture), out);
}

#[inline]
fn write_bytes(tag: u32, bytes: &[u8], out: &mut impl BufMut) {
    encoding::encode_key(tag, WireType::LengthDelimited, out);
    encoding::encode_varint(bytes.len() as u64, out);
    out.put_slice(bytes);
}

/// Writes a non-negative integer field of any type. Zero is omitted.
#[inline]
fn write_number(tag: u32, number: u64, out: &mut impl BufMut) {
    if number != 0 {
        uint64::encode(tag, &number, out);
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;
    use counterfoil_vocabulary::command::{LotChange, TradeFees};
    use counterfoil_vocabulary::event::{ReportState, Right, TradeReport, TradeTerms};
    use counterfoil_vocabulary::production::Shortage;
    use counterfoil_vocabulary::production::records::{LotTerms, WorkOrder};
    use counterfoil_vocabulary::types::{
        AccountId, Amount, AssetId, BomVersion, CancelReason, Code, CommandId, Day, LogIndex, MarketId, OrderId,
        OrderStatus, Over, OverIssue, PlanId, PlantId, Price, Quantity, Role, Stamp, Term, Timestamp, WorkOrderId,
        WorkOrderState,
    };

    /// Generates the numbers for one summary, with varints of every length.
    fn numbers() -> impl Strategy<Value = Vec<u64>> {
        vec((any::<u64>(), 0_u32..64).prop_map(|(number, shift)| number >> shift), 100)
    }

    /// Builds a quarantined lot with the longest codes.
    fn quarantined(number: u32) -> LotSet {
        let code = Code::new(&"X".repeat(24)).expect("a valid code");
        let (asset, expires) = (AssetId(number), Some(Day(number.cast_signed())));
        let terms = LotTerms { asset, number: code, expires, expired: true, quarantined: true };
        LotSet { terms, change: LotChange::Quarantine(code) }
    }

    /// Builds an arbitrary summary, including many that no record could produce. Half of the signed values are
    /// negative.
    fn summary(numbers: &[u64]) -> Summary {
        let mut numbers = numbers.iter().copied();
        let mut next = || numbers.next().unwrap_or_default();
        let signed = |number: u64| (number >> 1).cast_signed() ^ -(number & 1).cast_signed();
        let mut summary = Summary {
            sequence: Sequence(next()),
            stamp: Stamp { term: Term(next()), index: LogIndex(next()), time: Timestamp(next()) },
            rejection: Rejection::from_number(next() as u8),
            figures: Box::default(),
            past_dates: Box::default(),
            quotes: Box::default(),
            order: None,
            cancelled_count: (next() % 2 == 0).then(|| next() as u32),
            work_order: None,
            lacking: Vec::new(),
            right_missing: None,
            balances: Vec::new(),
            created: match next() % 5 {
                0 => None,
                1 => Some(NewId::Asset(AssetId(next() as u32))),
                2 => Some(NewId::Market(MarketId(next() as u32))),
                3 => Some(NewId::Plant(PlantId(next() as u32))),
                _ => Some(NewId::Account(AccountId(next()))),
            },
            leg_amounts: (0..next() % 3).map(|_| Amount((next() >> 1).cast_signed())).collect(),
            rejected_leg: (next() % 2 == 0).then(|| next() as u16),
            capture: None,
            quarantined: (0..next() % 3).map(|_| quarantined(next() as u32)).collect(),
        };
        if next() % 2 == 0 {
            let (id, amount) = (next(), Amount(signed(next())));
            let (market, buyer, seller) = (MarketId(id as u32), AccountId(id), AccountId(id));
            let (price, quantity, fees) = (Price(id), Quantity(id), TradeFees { buyer: amount, seller: amount });
            let report = (next() % 4 < 3).then_some(TradeReport {
                id: Sequence(id),
                state: ReportState::Settled,
                terms: TradeTerms { market, buyer, seller, price, quantity, notional: amount, fees, fee_basis: None },
                reporter: None,
                reported_at: Timestamp(id),
                settles_at: Some(Timestamp(id)),
            });
            summary.capture = Some(Box::new(CaptureSummary { report, trade: Some(Sequence(next())) }));
        }
        if next() % 2 == 0 {
            let role = Role::ALL[next() as usize % Role::ALL.len()];
            summary.right_missing = Some(Right { role, over: Over::Account(AccountId(next())) });
        }
        if next() % 2 == 0 {
            summary.order = Some(OrderSummary {
                order: OrderId(next()),
                status: OrderStatus::ALL[next() as usize % OrderStatus::ALL.len()],
                filled: Quantity(next()),
                notional: Amount(signed(next())),
                fee: Amount(signed(next())),
                trades: next() as u32,
                open: Quantity(next()),
                cancelled: Quantity(next()),
                reason: CancelReason::from_number(next() as u8),
            });
        }
        if next() % 2 == 0 {
            summary.work_order = Some(WorkOrder {
                id: WorkOrderId(next()),
                command: CommandId(u128::from(next())),
                plant: PlantId(next() as u32),
                product: AssetId(next() as u32),
                version: BomVersion(next() as u32),
                location: AccountId(next()),
                output: AccountId(next()),
                quantity: Quantity(next()),
                completed: Quantity(next()),
                scrapped: Quantity(next()),
                lost: Quantity(next()),
                start: Day(next() as i32),
                due: Day(next() as i32),
                backflush: next() % 2 == 0,
                optional: next() % 2 == 0,
                over_issue: OverIssue::ALL[next() as usize % OverIssue::ALL.len()],
                state: WorkOrderState::ALL[next() as usize % WorkOrderState::ALL.len()],
                held: next() % 2 == 0,
                cost: i128::from(signed(next())),
                parts: next() as u32,
                plan: (next() % 2 == 0).then(|| PlanId(next())),
            });
        }
        summary.lacking = (0..next() % 3)
            .map(|_| Shortage { work_order: WorkOrderId(next()), component: AssetId(next() as u32), short: next() })
            .collect();
        summary.balances = (0..next() % 4)
            .map(|_| BalanceLeft {
                account: AccountId(next()),
                asset: AssetId(next() as u32),
                posted: Amount(signed(next())),
                reserved: Amount(signed(next())),
                blocked: Quantity(next()),
            })
            .collect();
        summary
    }

    fn written<M: WithResults>(head: &M, given: &[(Bytes, Summary, bool)], reused: Option<Sequence>) -> Vec<u8> {
        let mut writer = ResultWriter::new(head, given.len());
        for (id, summary, duplicate) in given {
            writer.result(id, summary, *duplicate);
        }
        if let Some(sequence) = reused {
            writer.id_reused(&[9; 16], sequence);
        }
        writer.finish().as_bytes().to_vec()
    }

    #[test]
    fn largest_result_fits_the_scratch_buffer() {
        for number in [u64::MAX, u64::MAX - 1] {
            let mut longest = summary(&[number; 80]);
            let mut even = summary(&[u64::MAX - 1; 80]);
            (longest.order, longest.work_order) = (even.order.take(), even.work_order.take());
            longest.capture = even.capture.take();
            let written = |summary: &Summary| {
                let mut bytes = Vec::new();
                write_result(&Bytes::new(), summary, true, &mut bytes);
                bytes.len()
            };
            longest.balances.clear();
            longest.lacking.clear();
            longest.quarantined.clear();
            let alone = written(&longest);
            assert!(alone <= RESULT_BYTES_MAX * 3 / 4, "{alone} bytes");
            let (account, asset) = (AccountId(u64::MAX), AssetId(u32::MAX));
            let (posted, reserved, blocked) = (Amount(-9), Amount(-1), Quantity(u64::MAX));
            longest.balances = vec![BalanceLeft { account, asset, posted, reserved, blocked }; 100];
            assert!(written(&longest) <= alone + 100 * PART_BYTES_MAX);
            longest.balances.clear();
            longest.quarantined = vec![quarantined(u32::MAX); 100];
            assert!(written(&longest) <= alone + 100 * LOT_BYTES_MAX);
        }
    }

    #[test]
    fn only_a_waiting_command_is_not_marked_as_a_duplicate() {
        for rejection in (0..=u8::MAX).map(Rejection::from_number) {
            let retry = (Bytes::new(), Summary { rejection, ..summary(&[]) }, true);
            let bytes = written(&pb::ExecuteResponse::default(), &[retry], None);
            let result = pb::ExecuteResponse::decode(&bytes[..]).unwrap().result.unwrap();
            assert_eq!(result.duplicate, rejection != Some(Rejection::ApprovalPending), "{rejection:?}");
        }
    }

    proptest! {
        #[test]
        fn writer_output_matches_message_encoding(
            given in vec((vec(any::<u8>(), 0..17).prop_map(Bytes::from), numbers(), any::<bool>()), 0..5),
            reused in proptest::option::of(any::<u64>().prop_map(Sequence)),
            request_number in any::<u64>(),
        ) {
            let given: Vec<_> = given.into_iter().map(|(id, numbers, again)| (id, summary(&numbers), again)).collect();
            let mut results: Vec<_> = given.iter().map(|(id, summary_of, again)| result(id, summary_of, *again)).collect();
            results.extend(reused.map(|sequence| id_reused(&[9; 16], sequence)));

            let batch = pb::SubmitResponse { results: results.clone() }.encode_to_vec();
            prop_assert_eq!(written(&pb::SubmitResponse::default(), &given, reused), batch);
            if let [only] = &results[..] {
                let single = pb::ExecuteResponse { result: Some(only.clone()) }.encode_to_vec();
                prop_assert_eq!(written(&pb::ExecuteResponse::default(), &given, reused), single);
            }
            let head = pb::SessionResponse { request_number, ..Default::default() };
            let response = pb::SessionResponse { results, ..head.clone() }.encode_to_vec();
            prop_assert_eq!(written(&head, &given, reused), response);
        }
    }
}
