//! A sample request for each RPC and a sample command of each kind. All refer to the same account, market and plant.

use counterfoil::proto::convert::settings::clear_field;
use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::right::Over;

use super::DELISTED_MARKET;
use crate::api::node::{AAPL, ANN, BOB, MARKET, USD, by_order_id, id, order, transfer};
use crate::api::planning::line;
use crate::api::production::{CART, GLUE, PLANT, SHELF, SUPPLIER, WHEEL, WORKS, YARD, market};
use crate::api::venue::report;

/// The ids of the objects that the samples refer to.
#[derive(Default)]
pub struct Objects {
    pub order: u64,
    /// A book trade in which Ann bought.
    pub trade: u64,
    /// A trade report that awaits Ann's confirmation.
    pub report: u64,
    pub transfer: bytes::Bytes,
    /// A pending transaction that Ann pays.
    pub hold: bytes::Bytes,
    /// A posted transaction that Ann received.
    pub payment: bytes::Bytes,
    pub work_order: u64,
    pub plan: u64,
    pub purchase: u64,
    /// The sequence of a receipt of stock.
    pub receipt: u64,
}

/// Builds the sample request of an RPC.
pub trait SampleRequest {
    fn sample(objects: &Objects) -> Self;
}

macro_rules! requests {
    ($(|$objects:ident| $request:ident { $($field:ident: $value:expr),* })*) => {$(
        impl SampleRequest for pb::$request {
            #[allow(clippy::needless_update, reason = "some requests set every field")]
            fn sample($objects: &Objects) -> Self {
                Self { $($field: $value,)* ..Default::default() }
            }
        }
    )*};
}

requests! {
    |_it| GetAssetRequest { key: Some(pb::get_asset_request::Key::AssetId(USD)) }
    |_it| ListAssetsRequest {}
    |_it| GetMarketRequest { key: Some(pb::get_market_request::Key::MarketId(MARKET)) }
    |_it| ListMarketsRequest {}
    |_it| GetAccountRequest { account_id: ANN }
    |_it| ListAccountsRequest {}
    |_it| ListBalancesRequest { account_id: ANN }
    |it| GetOrderRequest { order: by_order_id(it.order) }
    |_it| ListOrdersRequest { account_id: ANN }
    |_it| ListTradesRequest { market_id: MARKET }
    |_it| ListPostingsRequest { account_id: ANN }
    |it| GetTransferRequest { transfer_id: it.transfer.clone() }
    |_it| ListTransfersRequest { account_id: ANN }
    |it| GetCommandResultRequest { scope: pb::CommandScope::Transfer.into(), id: it.transfer.clone() }
    |_it| GetAccountNamesRequest { account_ids: vec![ANN] }
    |_it| ListNamedAccountsRequest {}
    |it| GetTransactionRequest { transaction_id: it.hold.clone() }
    |_it| ListTransactionsRequest { reference: "INV-7".to_owned() }
    |_it| ListHoldsRequest { account_id: ANN }
    |_it| GetStatementRequest { account_id: ANN }
    |_it| GetTrialBalanceRequest {}
    |_it| ListFillsRequest { account_id: ANN }
    |_it| ListPositionsRequest { account_id: ANN }
    |_it| GetProfitRequest { account_id: ANN, currency_asset_id: USD }
    |it| GetTradeRequest { trade_id: it.trade }
    |it| GetTradeReportRequest { report_id: it.report }
    |_it| ListTradeReportsRequest { account_id: ANN }
    |_it| ListFeeTiersRequest {}
    |_it| GetFeeRatesRequest { account_id: ANN, market_id: MARKET }
    |_it| GetCancelTimersRequest { account_id: ANN }
    |_it| GetQuotesRequest { account_id: ANN }
    |it| GetOrderStatesRequest { order_ids: vec![it.order], through_sequence: it.order }
    |_it| GetGatewaySessionRequest { name: "fix:ANN".to_owned(), principal: "client".to_owned() }
    |_it| ListTickersRequest {}
    |_it| GetPlantRequest { plant_id: PLANT }
    |_it| ListPlantsRequest {}
    |_it| GetItemRequest { asset_id: CART }
    |_it| ListItemsRequest {}
    |_it| GetBomRequest { product_id: CART, key: Some(pb::get_bom_request::Key::Version(1)) }
    |_it| ListBomsRequest { product_id: CART }
    |_it| ListWhereUsedRequest { component_id: WHEEL }
    |_it| ExplodeBomRequest { product_id: CART, quantity: 1, on_day: 10 }
    |_it| RollUpCostRequest { product_id: CART, on_day: 10 }
    |_it| GetComponentsRequest { product_id: CART, quantity: 1, on_day: 10 }
    |_it| ConvertQuantityRequest { item_id: CART, number: "1".to_owned() }
    |_it| ListStockRequest { plant_id: PLANT }
    |_it| ListReorderRequest { plant_id: PLANT }
    |_it| ListStockPoliciesRequest { plant_id: PLANT }
    |_it| ListLotsRequest { asset_id: GLUE, of: Some(pb::list_lots_request::Of::AccountId(ANN)) }
    |it| GetWorkOrderRequest { work_order_id: it.work_order }
    |_it| ListWorkOrdersRequest { plant_id: PLANT }
    |_it| TraceLotRequest { asset_id: GLUE, lot: "G-1".to_owned(), direction: pb::TraceDirection::Forward.into() }
    |_it| GetPromiseRequest { plant_id: PLANT, item_id: WHEEL }
    |_it| GetRecallRequest { asset_id: GLUE, lot: "G-1".to_owned() }
    |_it| ListRecallRequest { asset_id: GLUE, lot: "G-1".to_owned() }
    |_it| GetCompositionRequest { plant_id: PLANT, product_id: WHEEL }
    |_it| FindItemsRequest { text: "WHEEL".to_owned() }
    |_it| ListExpiringLotsRequest { plant_id: PLANT }
    |_it| ListStockValueRequest { plant_id: PLANT }
    |_it| GetProductionStateRequest { plant_id: PLANT }
    |it| GetPlanRequest { plan_id: it.plan }
    |_it| ListPlansRequest { plant_id: PLANT }
    |it| GetPurchaseRequest { purchase_id: it.purchase }
    |_it| ListPurchasesRequest { plant_id: PLANT }
    |_it| GetRequirementsRequest { plant_id: PLANT, planning_day: 10 }
    |_it| GetBookRequest { market_id: MARKET }
    |_it| GetOrderBookRequest { market_id: MARKET }
    |_it| GetStatisticsRequest { market_id: MARKET }
    |_it| ListCandlesRequest { market_id: MARKET }
    |_it| GetStatusRequest {}
    |_it| TransferLeadershipRequest { node_id: 99 }
    |_it| AddMemberRequest {}
    |_it| PromoteMemberRequest { node_id: 99 }
    |_it| RemoveMemberRequest { node_id: 99 }
    |_it| ReplaceMemberRequest { old_node_id: 98, new_node_id: 99 }
    |_it| SetMemberAddressRequest { node_id: 99 }
    |_it| UpgradeClusterRequest {}
    |_it| SetLogFilterRequest {}
    |_it| GetArchiveStatusRequest {}
    |_it| AcceptArchiveLossRequest {}
    |_it| GetAncestryRequest {}
    |_it| GetBackupStatusRequest {}
    |_it| ListBackupsRequest {}
    |_it| RunBackupRequest {}
    |_it| CheckBackupRequest {}
    |_it| GetCallerRequest {}
    |_it| ListPrincipalsRequest {}
    |_it| ListAuditTrailRequest {}
    |_it| ListApprovalRequestsRequest {}
}

pub fn leg_by_number(debit_account_id: u64, credit_account_id: u64, amount: u64) -> pb::Leg {
    pb::Leg { debit_account_id, credit_account_id, asset_id: USD, amount, ..Default::default() }
}

/// Returns one accounting command of each kind.
fn accounting_commands(Objects { hold, payment, .. }: &Objects) -> Vec<Body> {
    let (transaction_id, amounts) = (|| hold.clone(), || vec![1]);
    let (principal, role, name_prefix) = ("somebody".to_owned(), pb::Role::Reader.into(), "shop".to_owned());
    vec![
        Body::OpenAccount(pb::OpenAccount { name: "shop".to_owned(), ..Default::default() }),
        Body::DescribeAccount(pb::DescribeAccount { account_id: ANN, ..Default::default() }),
        Body::Transaction(pb::Transaction { legs: vec![leg_by_number(ANN, BOB, 1)], ..Default::default() }),
        Body::IncreaseTransaction(pb::IncreaseTransaction {
            transaction_id: transaction_id(),
            amounts: amounts(),
            ..Default::default()
        }),
        Body::PostTransaction(Box::new(pb::PostTransaction {
            transaction_id: transaction_id(),
            amounts: amounts(),
            keep_pending: true,
            ..Default::default()
        })),
        Body::VoidTransaction(pb::VoidTransaction { transaction_id: transaction_id(), memo: String::new() }),
        Body::ReverseTransaction(Box::new(pb::ReverseTransaction {
            original_id: payment.clone(),
            ..Default::default()
        })),
        Body::ClosePeriod(pb::ClosePeriod { through_date: "2020-12-31".to_owned(), reopen: false }),
        Body::MarkClosingEntry(pb::MarkClosingEntry { entry_id: payment.clone(), ordinary: false }),
        Body::SetPrefixRole(pb::SetPrefixRole { principal, role, name_prefix, granted: true }),
    ]
}

/// Returns one command of each kind for market administration, order amendments, session timers and trade capture.
fn venue_commands(objects: &Objects) -> Vec<Body> {
    let (market_id, account_id, report_id, trade_id) = (MARKET, ANN, objects.report, objects.trade);
    let order = by_order_id(objects.order);
    vec![
        Body::AmendMarket(pb::AmendMarket { market_id, lot: Some(1), ..Default::default() }),
        Body::CancelMarketOrders(pb::CancelMarketOrders { market_id: DELISTED_MARKET }),
        Body::DelistMarket(pb::DelistMarket { market_id: DELISTED_MARKET }),
        Body::SetFeeTier(pb::SetFeeTier {
            tier: "GOLD".to_owned(),
            market_id,
            rates: None,
            unit_fees: None,
            clear: None,
        }),
        Body::AssignFeeTier(pb::AssignFeeTier { account_id, tier: String::new() }),
        Body::UpdateGatewaySession(pb::UpdateGatewaySession {
            name: "fix:ANN".to_owned(),
            action: pb::GatewayAction::Claim.into(),
            owner: 7,
            ..Default::default()
        }),
        Body::AssignSelfTradeGroup(pb::AssignSelfTradeGroup { account_id, group: String::new() }),
        Body::MassQuote(pb::MassQuote {
            account_id,
            quotes: vec![pb::Quote { market_id: MARKET, bid_price: 1, bid_quantity: Some(1), ..Default::default() }],
            ..Default::default()
        }),
        Body::SetQuoteProtection(pb::SetQuoteProtection { account_id, asset_id: USD, ..Default::default() }),
        Body::SuspendMarket(pb::SuspendMarket { market_id, suspended: false }),
        Body::SetReferencePrice(pb::SetReferencePrice { market_id, price: 2, corrects_first_price: false }),
        Body::SetAuctionRules(pb::SetAuctionRules { market_id, ..Default::default() }),
        Body::EditTradingCalendar(Box::new(pb::EditTradingCalendar { market_id, ..Default::default() })),
        Body::SetTradingHours(Box::new(pb::SetTradingHours { market_id, ..Default::default() })),
        Body::AmendOrder(pb::AmendOrder { account_id, order, quantity: 2, ..Default::default() }),
        Body::CancelSessionAfter(pb::CancelSessionAfter { account_id, ..Default::default() }),
        Body::ReportTrade(report(pb::Side::Buy)),
        Body::ConfirmTrade(pb::ConfirmTrade { account_id, report_id }),
        Body::WithdrawTrade(pb::WithdrawTrade { account_id, report_id }),
        Body::CorrectTrade(pb::CorrectTrade { trade_id, price: 3, ..Default::default() }),
        Body::CancelTrade(pb::CancelTrade { trade_id, allow_overdraft: false }),
    ]
}

/// Returns one command of each kind.
pub fn every_command(objects: &Objects) -> Vec<Body> {
    let (work_order_id, plan_id, purchase_id) = (objects.work_order, objects.plan, objects.purchase);
    let stock = |quantity| (SHELF, WHEEL, quantity, String::new());
    let (location_id, asset_id, quantity, lot) = stock(1);
    let right = Some(pb::Right { role: pb::Role::Reader.into(), over: Some(Over::AccountId(ANN)) });
    let kind = pb::AssetKind::Material.into();
    let grantee = || "somebody".to_owned();
    let plant = pb::DefinePlant {
        plant_id: 3,
        name: "NORTH".to_owned(),
        production_account_id: WORKS,
        scrap_account_id: WORKS,
        adjustment_account_id: WORKS,
        location_ids: vec![BOB],
    };
    let rule = pb::DefineItem {
        asset_id: WHEEL,
        source: pb::Source::Buy.into(),
        currency_asset_id: USD,
        ..Default::default()
    };
    let wheel = pb::BomLine { component_id: WHEEL, quantity: 1, ..Default::default() };
    let peg = pb::DemandPeg { plan_id, line_id: 1, quantity: 1 };
    let to_firm =
        pb::OrderToFirm { item_id: WHEEL, quantity: 1, release_day: 10, due_day: 12, version: None, pegs: vec![peg] };
    let adjust =
        pb::AdjustStock { location_id, asset_id, difference: 1, reason: "found".to_owned(), ..Default::default() };
    let others = vec![
        Body::CreateAsset(pb::CreateAsset { asset_id: USD, code: "USD".to_owned(), scale: 2, kind }),
        Body::CreateAccount(pb::CreateAccount { account_id: ANN, ..Default::default() }),
        Body::SetAccountState(pb::SetAccountState {
            account_id: ANN,
            state: pb::AccountState::Active.into(),
            lift: false,
        }),
        Body::SetAccountAsset(pb::SetAccountAsset {
            account_id: ANN,
            asset_id: USD,
            allowed: true,
            credit_limit: 0,
            ..Default::default()
        }),
        market(MARKET, "X/USD", AAPL),
        Body::SetMarketPhase(pb::SetMarketPhase { market_id: MARKET, phase: pb::Phase::Continuous.into() }),
        Body::SetMarketSchedule(pb::SetMarketSchedule { market_id: MARKET, changes: Vec::new() }),
        Body::SetPriceBands(pb::SetPriceBands { market_id: MARKET, bands: None, clear: None }),
        Body::SetTradingLimits(pb::SetTradingLimits { account_id: ANN, asset_id: USD, limits: None, clear: None }),
        Body::Transfer(transfer(ANN, BOB, USD, 1)),
        Body::PostPending(pb::PostPending { transfer_id: objects.transfer.clone(), amount: 1_000, full_amount: false }),
        Body::NewOrder(order(ANN, pb::Side::Buy, 1, 1)),
        Body::BuyPurchase(pb::BuyPurchase { purchase_id, order: Some(order(ANN, pb::Side::Buy, 1, 1)) }),
        Body::ReplaceOrder(pb::ReplaceOrder {
            account_id: ANN,
            order: by_order_id(objects.order),
            quantity: 2,
            limit_price: 1,
        }),
        Body::CancelOrder(pb::CancelOrder { account_id: ANN, order: by_order_id(objects.order) }),
        Body::CancelAllAfter(pb::CancelAllAfter { account_id: ANN, ..Default::default() }),
        Body::MassCancel(pb::MassCancel { account_id: ANN, ..Default::default() }),
        Body::DefinePlant(plant),
        Body::SetCalendar(pb::SetCalendar {
            plant_id: PLANT,
            weekdays: 31,
            seconds_per_day: 3_600,
            ..Default::default()
        }),
        Body::DefineItem(rule),
        Body::DescribeItem(Box::new(pb::DescribeItem {
            asset_id: WHEEL,
            name: Some("Wheel".to_owned()),
            ..Default::default()
        })),
        Body::SetStockPolicy(pb::SetStockPolicy {
            plant_id: PLANT,
            item_id: WHEEL,
            location_id: 0,
            policy: None,
            clear: None,
        }),
        Body::SetWorkCentre(pb::SetWorkCentre {
            plant_id: PLANT,
            work_centre: "PRESS".to_owned(),
            capacity: None,
            clear: None,
        }),
        Body::DefineBom(pb::DefineBom {
            product_id: CART,
            version: 3,
            from_day: 90,
            output: 1,
            lines: vec![wheel],
            ..Default::default()
        }),
        Body::ReceiveStock(pb::ReceiveStock {
            location_id,
            asset_id,
            quantity,
            from_account_id: SUPPLIER,
            lot: lot.clone(),
        }),
        Body::IssueStock(pb::IssueStock {
            location_id,
            asset_id,
            quantity,
            to_account_id: SUPPLIER,
            ..Default::default()
        }),
        Body::AdjustStock(adjust),
        Body::CountStock(pb::CountStock {
            location_id,
            asset_id,
            counted: 40,
            reason: "count".to_owned(),
            ..Default::default()
        }),
        Body::ScrapStock(pb::ScrapStock {
            location_id,
            asset_id,
            quantity,
            reason: "broken".to_owned(),
            ..Default::default()
        }),
        Body::MoveStock(pb::MoveStock {
            from_location_id: SHELF,
            to_location_id: YARD,
            asset_id,
            quantity,
            ..Default::default()
        }),
        Body::SetLot(pb::SetLot {
            asset_id: GLUE,
            lot: "G-1".to_owned(),
            change: Some(pb::set_lot::Change::NeverExpires(true)),
        }),
        Body::Disassemble(pb::Disassemble {
            location_id,
            product: Some(pb::Material { component_id: CART, quantity: 1, lot: String::new() }),
            recovered: vec![pb::Material { component_id: WHEEL, quantity: 1, lot: String::new() }],
            options: None,
        }),
        Body::CreateWorkOrder(pb::CreateWorkOrder {
            plant_id: PLANT,
            product_id: CART,
            quantity: 1,
            location_id: SHELF,
            output_id: YARD,
            start_day: 1,
            due_day: 9,
            ..Default::default()
        }),
        Body::ReleaseWorkOrder(pb::ReleaseWorkOrder { work_order_id, partial: false }),
        Body::SetWorkOrder(pb::SetWorkOrder {
            work_order_id,
            change: pb::WorkOrderChange::Hold.into(),
            unused_materials: 0,
        }),
        Body::IssueMaterials(pb::IssueMaterials { work_order_id, materials: Vec::new() }),
        Body::ReturnMaterials(pb::ReturnMaterials {
            work_order_id,
            material: Some(pb::Material { component_id: WHEEL, quantity: 1, lot }),
        }),
        Body::ReportOperation(pb::ReportOperation { work_order_id, operation: 0, good: 1, scrap: 0 }),
        Body::ReplanWorkOrder(pb::ReplanWorkOrder { work_order_id, quantity: 2, start_day: 1, due_day: 9 }),
        Body::ChangeMaterials(pb::ChangeMaterials {
            work_order_id,
            component_id: WHEEL,
            change: Some(pb::change_materials::Change::Required(9)),
        }),
        Body::UndoCompletion(pb::UndoCompletion { work_order_id, good: 1, ..Default::default() }),
        Body::PlacePurchaseOrder(pb::PlacePurchaseOrder {
            plant_id: PLANT,
            location_id: SHELF,
            supplier_account_id: SUPPLIER,
            number: "PO-7".to_owned(),
            lines: vec![pb::PurchaseOrderLine { item_id: WHEEL, quantity: 1, due_day: 9, ..Default::default() }],
        }),
        Body::ConfirmPurchase(pb::ConfirmPurchase { purchase_id, quantity: 1, due_day: 9 }),
        Body::PlaceCustomerOrder(pb::PlaceCustomerOrder {
            plant_id: PLANT,
            customer_account_id: ANN,
            number: "SO-1".to_owned(),
            lines: vec![pb::DemandLine { line_id: 1, product_id: WHEEL, quantity: 1, due_day: 9, delivered: 0 }],
        }),
        Body::ReturnPurchase(pb::ReturnPurchase {
            purchase_id,
            quantity: 1,
            reason: "bent".to_owned(),
            ..Default::default()
        }),
        Body::ReceiveGoods(Box::new(pb::ReceiveGoods {
            receipt: Some(pb::receive_goods::Receipt::Stock(pb::ReceiveStock {
                location_id: SHELF,
                asset_id: WHEEL,
                quantity: 1,
                from_account_id: SUPPLIER,
                lot: String::new(),
            })),
            terms: None,
        })),
        Body::PlacePricedOrder(pb::PlacePricedOrder {
            order: Some(pb::PlacePurchaseOrder {
                plant_id: PLANT,
                location_id: SHELF,
                supplier_account_id: SUPPLIER,
                number: "PO-8".to_owned(),
                lines: vec![pb::PurchaseOrderLine { item_id: WHEEL, quantity: 1, due_day: 9, ..Default::default() }],
            }),
            prices: vec![pb::ExactPrice { amount: 21, millionths: 0, per_quantity: 50 }],
        }),
        Body::UpdateItem(Box::new(pb::UpdateItem {
            describe: Some(pb::DescribeItem { asset_id: WHEEL, ..Default::default() }),
            ..Default::default()
        })),
        Body::Salvage(pb::Salvage {
            disassemble: Some(pb::Disassemble {
                location_id: SHELF,
                product: Some(pb::Material { component_id: CART, quantity: 1, lot: String::new() }),
                recovered: Vec::new(),
                options: None,
            }),
            reason: "tested".to_owned(),
        }),
        Body::ReleaseIssuedLot(pb::ReleaseIssuedLot {
            work_order_id,
            asset_id: GLUE,
            lot: "G-1".to_owned(),
            reason: "tested".to_owned(),
        }),
        Body::CorrectPrice(pb::CorrectPrice {
            goods: Some(pb::correct_price::Goods::ReceiptSequence(objects.receipt)),
            price: Some(pb::ExactPrice { amount: 21, millionths: 0, per_quantity: 50 }),
            reason: "INV-1".to_owned(),
        }),
        Body::CancelMovement(pb::CancelMovement { movement_sequence: objects.receipt, reason: "typo".to_owned() }),
        Body::RevalueStock(pb::RevalueStock {
            plant_id: PLANT,
            item_id: WHEEL,
            change: Some(pb::revalue_stock::Change::AddedValue(1)),
            reason: "freight".to_owned(),
        }),
        Body::CompleteWorkOrder(pb::CompleteWorkOrder { work_order_id, good: 1, ..Default::default() }),
        Body::CreatePlan(pb::CreatePlan { plant_id: PLANT, name: "SPRING".to_owned() }),
        Body::SetPlanLines(pb::SetPlanLines { plan_id, set: vec![line(1, CART, 1, 20)], remove_line_ids: Vec::new() }),
        Body::FirmPlan(pb::FirmPlan {
            plan_id,
            computed_at: 1,
            location_id: SHELF,
            orders: vec![to_firm],
            ..Default::default()
        }),
        Body::ReceivePurchase(pb::ReceivePurchase {
            purchase_id,
            quantity: 1,
            receipt: None,
            earlier_receipt_sequence: 0,
            refuse_ambiguous: false,
        }),
        Body::LinkPurchase(pb::LinkPurchase { purchase_id, client_order_id: id(77) }),
        Body::SetRole(pb::SetRole { principal: grantee(), right, granted: true }),
        Body::SuspendPrincipal(pb::SuspendPrincipal { principal: grantee(), suspended: false }),
        Body::AddToken(pb::AddToken { principal: grantee(), secret_hash: vec![1; 32].into(), ..Default::default() }),
        Body::RemoveToken(pb::RemoveToken { token_id: id(78) }),
        Body::SetKeyWindow(pb::SetKeyWindow { seconds: 0 }),
        Body::SetRateLimits(pb::SetRateLimits { principal: grantee(), limits: None, clear: None }),
        Body::SetApprovalPolicy(pb::SetApprovalPolicy { policy: Some(pb::ApprovalPolicy::default()) }),
        Body::DecideRequest(pb::DecideRequest {
            request_id: 1,
            decision: pb::Decision::Approve.into(),
            ..Default::default()
        }),
        Body::ReverseTransfer(pb::ReverseTransfer {
            original_id: id(79),
            transfer: Some(pb::Transfer {
                debit_account_id: ANN,
                credit_account_id: SUPPLIER,
                asset_id: WHEEL,
                amount: 1,
                ..Default::default()
            }),
        }),
        // These come last, because they end the objects that the other commands use.
        Body::VoidPending(pb::VoidPending { transfer_id: objects.transfer.clone() }),
        Body::ClosePurchase(pb::ClosePurchase { purchase_id }),
        Body::ClosePlan(pb::ClosePlan { plan_id }),
    ];
    let mut all = [accounting_commands(objects), venue_commands(objects), others].concat();
    // Most samples have no setting, which is valid only as a reset.
    for (clear, _) in all.iter_mut().filter_map(clear_field) {
        *clear = Some(pb::ClearedSettings { all: true, ..Default::default() });
    }
    all
}
