//! `ctl trade`: reports trades that were agreed elsewhere, and shows, cancels and corrects settled trades.

use crate::cli::ctl::base::values::{optional, positive, signed};
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Key, ListArgs, words};
use crate::cli::table::{Facts, HIDDEN, Table, nonzero, time};
use crate::client::api::{self, command::Body};
use crate::client::notation;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Show a settled trade of any kind, and whether it was cancelled or corrected
    Get {
        /// Trade id
        trade: u64,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// Report a trade that was agreed elsewhere, such as a block trade
    Report(Box<Report>),
    /// Confirm a trade that the other side reported, within 24 hours of the report and before its settlement time
    Confirm {
        /// Report id
        report: u64,
        /// Account that confirms
        #[arg(long)]
        account: Account,
        #[command(flatten)]
        key: Key,
    },
    /// Withdraw or decline a trade report that has not settled
    Withdraw {
        /// Report id
        report: u64,
        /// Account that withdraws or declines: the buyer or the seller of an unconfirmed report. An operator can omit
        /// this option to withdraw any report that has not settled
        #[arg(long)]
        account: Option<Account>,
        #[command(flatten)]
        key: Key,
    },
    /// List the trade reports that await confirmation or settlement
    Reports {
        /// Show only the reports in which this account is the buyer or the seller
        #[arg(long)]
        account: Option<Account>,
        #[command(flatten)]
        list: ListArgs,
    },
    /// Show a trade report in any state
    #[command(visible_alias = "show-report")]
    GetReport {
        /// Report id
        report: u64,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// Cancel a settled trade with new entries that reverse it, including its fees
    Cancel(Reversal),
    /// Replace a settled trade with one that has a different price or quantity
    #[command(group = clap::ArgGroup::new("change").required(true).multiple(true))]
    Correct {
        /// Corrected price [default: unchanged]
        #[arg(long, group = "change")]
        price: Option<String>,
        /// Corrected quantity [default: unchanged]
        #[arg(long, group = "change")]
        quantity: Option<String>,
        #[command(flatten)]
        reversal: Reversal,
    },
}

/// The arguments that cancellations and corrections share.
#[derive(Debug, clap::Args)]
pub struct Reversal {
    /// Trade id
    trade: u64,
    /// Reverse the trade even if an account has spent the proceeds and would exceed its credit limit
    #[arg(long)]
    allow_overdraft: bool,
    #[command(flatten)]
    key: Key,
}

/// One side of a trade.
#[derive(Debug, Clone, Copy, clap::ValueEnum)]
enum Party {
    /// Report as the buyer; the seller must confirm
    Buyer,
    /// Report as the seller; the buyer must confirm
    Seller,
}

#[derive(Debug, clap::Args)]
pub struct Report {
    /// Market symbol or id
    #[arg(long)]
    market: String,
    /// Buying account
    #[arg(long)]
    buyer: Account,
    /// Selling account
    #[arg(long)]
    seller: Account,
    /// Price per unit, in the quote asset; it need not be a multiple of the tick size
    #[arg(long)]
    price: String,
    /// Quantity of the base asset; it need not be a multiple of the lot size
    #[arg(long)]
    quantity: String,
    /// Side that reports the trade [default: both, which requires the operator role, or the trader role for both
    /// accounts]
    #[arg(long = "as", value_name = "SIDE", ignore_case = true, value_enum)]
    reporter: Option<Party>,
    /// Time of settlement, such as 2027-01-05 or 2027-01-05T16:00:00Z; UTC unless a zone is given [default: as soon as
    /// both sides agree]
    #[arg(long, value_name = "TIME", value_parser = notation::time)]
    settles_at: Option<u64>,
    /// Buyer's fee as an amount of the quote asset; only an operator may set it [default: the taker rate]
    #[arg(long, value_name = "AMOUNT", requires = "seller_fee", allow_negative_numbers = true)]
    buyer_fee: Option<String>,
    /// Seller's fee as an amount of the quote asset; must be given together with --buyer-fee [default: the taker rate]
    #[arg(long, value_name = "AMOUNT", requires = "buyer_fee", allow_negative_numbers = true)]
    seller_fee: Option<String>,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Get { trade, fresh } => {
            context.show(api::GetTradeRequest { trade_id: trade, consistency: fresh.consistency() }, print_trade).await
        }
        Verb::Report(args) => report(context, *args).await,
        Verb::Confirm { report, account, key } => {
            let confirm = api::ConfirmTrade { account_id: context.account(&account).await?, report_id: report };
            context.execute(key, Body::ConfirmTrade(confirm)).await
        }
        Verb::Withdraw { report, account, key } => {
            let account_id = context.account_or_zero(account.as_ref()).await?;
            context.execute(key, Body::WithdrawTrade(api::WithdrawTrade { account_id, report_id: report })).await
        }
        Verb::Reports { account, list } => {
            let account_id = context.account_or_zero(account.as_ref()).await?;
            let request = api::ListTradeReportsRequest { account_id, page: None, consistency: list.consistency() };
            context.list(request, &list.page, print_reports).await
        }
        Verb::GetReport { report, fresh } => {
            let request = api::GetTradeReportRequest { report_id: report, consistency: fresh.consistency() };
            context.show(request, async |context, it| print_reports(context, it.report.as_slice()).await).await
        }
        Verb::Cancel(Reversal { trade, allow_overdraft, key }) => {
            context.execute(key, Body::CancelTrade(api::CancelTrade { trade_id: trade, allow_overdraft })).await
        }
        Verb::Correct { price, quantity, reversal: Reversal { trade, allow_overdraft, key } } => {
            let response =
                context.client.get_trade(api::GetTradeRequest { trade_id: trade, consistency: None }).await?;
            let terms = response.trade.and_then(|trade| trade.terms).unwrap_or_default();
            let market = context.names.market_by_id(terms.market_id).await?;
            let correct = api::CorrectTrade {
                trade_id: trade,
                price: optional("--price", price.as_deref(), market.price_scale())?.unwrap_or(0),
                quantity: optional("--quantity", quantity.as_deref(), market.base.scale)?.unwrap_or(0),
                allow_overdraft,
            };
            context.execute(key, Body::CorrectTrade(correct)).await
        }
    }
}

async fn report(context: &mut Context, args: Report) -> Result<(), CliError> {
    let market = context.names.market(&args.market).await?;
    let fees = match (&args.buyer_fee, &args.seller_fee) {
        (Some(buyer), Some(seller)) => Some(api::TradeFees {
            buyer_fee: signed("--buyer-fee", buyer, market.quote.scale)?,
            seller_fee: signed("--seller-fee", seller, market.quote.scale)?,
        }),
        _ => None,
    };
    let reporter = match args.reporter {
        Some(Party::Buyer) => api::Side::Buy,
        Some(Party::Seller) => api::Side::Sell,
        None => api::Side::Unspecified,
    };
    let report = api::ReportTrade {
        market_id: market.market.market_id,
        buyer_account_id: context.account(&args.buyer).await?,
        seller_account_id: context.account(&args.seller).await?,
        price: positive("--price", &args.price, market.price_scale())?,
        quantity: positive("--quantity", &args.quantity, market.base.scale)?,
        reporter: reporter.into(),
        settles_at: args.settles_at.unwrap_or(0),
        fees,
    };
    context.execute(args.key, Body::ReportTrade(report)).await
}

async fn print_trade(context: &mut Context, response: &api::GetTradeResponse) -> Result<(), CliError> {
    let trade = response.trade.unwrap_or_default();
    let terms = trade.terms.unwrap_or_default();
    let (market, fees) = (context.names.market_by_id(terms.market_id).await?, terms.fees.unwrap_or_default());
    let status = match (response.cancelled_sequence, response.correction_trade_id) {
        (0, _) => "settled".to_owned(),
        (sequence, 0) => format!("cancelled at sequence {sequence}"),
        (_, correction) => format!("replaced by trade {correction}"),
    };
    let mut facts = Facts::default();
    facts.add("trade", trade.trade_id);
    facts.add("status", status);
    facts.add("time", time(trade.time));
    facts.add("market", &market.market.symbol);
    facts.add("price", market.price(terms.price));
    facts.add("quantity", market.quantity(terms.quantity));
    facts.add("notional", format!("{} {}", market.money(terms.notional), market.quote.code));
    let buyer_fee = (!terms.buyer_fee_hidden).then_some(fees.buyer_fee);
    let seller_fee = (!terms.seller_fee_hidden).then_some(fees.seller_fee);
    for (name, is_hidden, account_id, order_id, fee) in [
        ("buyer", terms.buyer_hidden, terms.buyer_account_id, trade.buy_order_id, buyer_fee),
        ("seller", terms.seller_hidden, terms.seller_account_id, trade.sell_order_id, seller_fee),
    ] {
        let order = if order_id == 0 { String::new() } else { format!(", order {order_id}") };
        let fee = fee.map_or_else(|| HIDDEN.to_owned(), |fee| market.money(fee));
        let side = format!("{}{order}, fee {fee}", context.account_label(account_id).await);
        facts.add(name, if is_hidden { HIDDEN.to_owned() } else { side });
    }
    facts.add("taker", nonzero(trade.taker_side).map(words::side));
    facts.add("report", nonzero(trade.report_id));
    facts.add("corrects", nonzero(trade.corrects_trade_id).map(|id| format!("trade {id}")));
    facts.print()
}

async fn print_reports(context: &mut Context, reports: &[api::TradeReport]) -> Result<(), CliError> {
    let terms = |report: &api::TradeReport| report.terms.unwrap_or_default();
    let rows = context.with_markets(reports, |report| terms(report).market_id).await?;
    let table = Table::of(&rows)
        .number("report", |(report, _)| report.report_id)
        .text("state", |(report, _)| words::report_state(report.state))
        .market()
        .number("buyer", |(report, _)| terms(report).buyer_account_id)
        .hidden_if("buyer", |(report, _)| terms(report).buyer_hidden)
        .number("seller", |(report, _)| terms(report).seller_account_id)
        .hidden_if("seller", |(report, _)| terms(report).seller_hidden)
        .price("price", |report| terms(report).price)
        .quantity("quantity", |report| terms(report).quantity)
        .money("buyer fee", |report| terms(report).fees.unwrap_or_default().buyer_fee)
        .hidden_if("buyer-fee", |(report, _)| terms(report).buyer_fee_hidden)
        .money("seller fee", |report| terms(report).fees.unwrap_or_default().seller_fee)
        .hidden_if("seller-fee", |(report, _)| terms(report).seller_fee_hidden)
        .text("reported by", |(report, _)| match report.reporter() {
            api::Side::Buy => "buyer",
            api::Side::Sell => "seller",
            api::Side::Unspecified => "both",
        })
        .text("reported at", |(report, _)| time(report.reported_at))
        .text("settles at", |(report, _)| time(report.settles_at))
        .number("trade", |(report, _)| nonzero(report.trade_id))
        .hidden_names()
        .names_of("buyer", "buyer name")
        .names_of("seller", "seller name");
    context.print(table).await
}
