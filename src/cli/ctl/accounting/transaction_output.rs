//! Prints transactions, their legs and their changes, and holds.

use crate::cli::ctl::base::keys::{key_or_id, one_line};
use crate::cli::ctl::base::{CliError, Context, print, words};
use crate::cli::table::{Facts, Table, amount, nonzero, time};
use crate::client::accounting::{self, name_or_number};
use crate::client::{api, id_to_hex};

/// A table with one row per leg. Each leg is paired with further data, such as its transaction.
type LegTable<'a, T> = Table<'a, ((&'a api::LegState, T), api::Asset)>;

/// Adds the columns that identify a leg.
fn with_leg<T>(table: LegTable<'_, T>) -> LegTable<'_, T> {
    table
        .number("leg", |((leg, _), _)| nonzero(leg.leg))
        .text("from", |((leg, _), _)| name_or_number(&leg.debit_account, leg.debit_account_id))
        .text("to", |((leg, _), _)| name_or_number(&leg.credit_account, leg.credit_account_id))
        .text("asset", |(_, asset)| &asset.code)
}

/// Like [`with_leg`], followed by the leg's amounts.
fn with_leg_state<T>(table: LegTable<'_, T>) -> LegTable<'_, T> {
    with_leg(table)
        .amount("posted", |(leg, _)| leg.posted)
        .amount("held", |(leg, _)| leg.held)
        .amount("reversed", |(leg, _)| leg.reversed)
}

/// Prints the amount that a command moved, reserved or released for each leg.
pub async fn print_leg_amounts(context: &mut Context, legs: &[api::LegState], amounts: &[u64]) -> Result<(), CliError> {
    let legs = legs.iter().filter_map(|leg| Some((leg, *amounts.get((leg.leg as usize).checked_sub(1)?)?)));
    let rows = context.with_assets(legs, |(leg, _)| leg.asset_id).await?;
    with_leg(Table::of(&rows)).amount("amount", |(_, amount)| *amount).print_unless_empty()
}

/// Prints the amount that each leg of a previewed transaction would move or reserve. `assets` has each leg's asset.
pub async fn print_previewed_legs(context: &mut Context, assets: &[u32], amounts: &[u64]) -> Result<(), CliError> {
    let legs = (1_u32..).zip(amounts.iter().copied());
    let rows = context.with_assets(legs.zip(assets), |(_, asset_id)| **asset_id).await?;
    Table::of(&rows)
        .number("leg", |(((number, _), _), _)| *number)
        .text("asset", |(_, asset)| &asset.code)
        .amount("amount", |((_, amount), _)| *amount)
        .print_unless_empty()
}

/// Prints a transaction and its legs.
pub async fn print_transaction(context: &mut Context, it: &api::TransactionDetails) -> Result<(), CliError> {
    let mut facts = Facts::default();
    facts.add("transaction", id_to_hex(&it.transaction_id));
    facts.add("key", nonzero(one_line(&it.key)));
    facts.add("state", accounting::transaction_state(it.state));
    facts.add("forced", it.forced.then_some("yes"));
    facts.add("rejection", nonzero(it.rejection).map(words::rejection));
    facts.add("date", nonzero(it.effective_date.as_str()));
    facts.add("recorded", format!("{}, sequence {}", time(it.time), it.sequence));
    facts.add("expires", nonzero(it.expires_at).map(time));
    facts.add("reverses", nonzero(key_or_id(&it.original_key, &it.original_id)));
    facts.add("memo", nonzero(it.memo.as_str()));
    facts.add("reference", nonzero(it.reference.as_str()));
    facts.add("metadata", nonzero(accounting::metadata(&it.metadata)));
    facts.print()?;
    let rows = context.with_assets(it.legs.iter().map(|leg| (leg, ())), |(leg, ())| leg.asset_id).await?;
    with_leg_state(Table::of(&rows)).print_unless_empty()?;
    if it.legs_hidden { print("… and legs that you may not read") } else { Ok(()) }
}

/// Prints the later changes to a transaction with these legs.
pub async fn print_changes(
    context: &mut Context,
    legs: &[api::LegState],
    changes: &[api::TransactionChange],
) -> Result<(), CliError> {
    let legs = context.with_assets(legs, |leg| leg.asset_id).await?;
    let amounts = |change: &api::TransactionChange| {
        let pairs = change.amounts.iter().zip(&legs);
        pairs.map(|(number, (_, asset))| format!("{} {}", amount(*number, asset.scale), asset.code)).collect::<Vec<_>>()
    };
    let table = Table::of(changes)
        .number("sequence", |change| change.sequence)
        .text("date", |change| &change.effective_date)
        .text("change", accounting::transaction_change)
        .text("amounts", |change| amounts(change).join(", "))
        .text("key", |change| key_or_id(&change.key, &change.command_id))
        .text("memo", |change| &change.memo)
        .text("reference", |change| &change.reference)
        .text("metadata", |change| accounting::metadata(&change.metadata));
    if changes.is_empty() { Ok(()) } else { context.print(table).await }
}

/// Prints one row for each leg of each transaction.
pub async fn print_list(context: &mut Context, transactions: &[api::TransactionDetails]) -> Result<(), CliError> {
    let legs = transactions.iter().flat_map(|it| it.legs.iter().map(move |leg| (leg, it)));
    let rows = context.with_assets(legs, |(leg, _)| leg.asset_id).await?;
    let table = Table::of(&rows)
        .text("date", |((_, it), _)| &it.effective_date)
        .text("transaction", |((_, it), _)| context.id_cell(&it.key, &it.transaction_id))
        .text("state", |((_, it), _)| accounting::transaction_state(it.state));
    let table = with_leg_state(table)
        .text("memo", |((_, it), _)| &it.memo)
        .text("reference", |((_, it), _)| &it.reference)
        .export("metadata", |((_, it), _)| accounting::metadata(&it.metadata))
        .export("key", |((_, it), _)| &it.key);
    context.print(table).await
}

/// Prints the legs of pending transactions, and pending transfers.
pub async fn print_holds(context: &mut Context, holds: &[api::HeldLeg]) -> Result<(), CliError> {
    let legs = holds.iter().filter_map(|hold| Some((hold.leg.as_ref()?, hold)));
    let rows = context.with_assets(legs, |(leg, _)| leg.asset_id).await?;
    let table = Table::of(&rows)
        .text("kind", |((_, hold), _)| if hold.transaction_id.is_empty() { "transfer" } else { "transaction" })
        .text("hold", |((_, hold), _)| {
            let id = if hold.transaction_id.is_empty() { &hold.transfer_id } else { &hold.transaction_id };
            context.id_cell(&hold.key, id)
        });
    let table = with_leg_state(table)
        .text("expires", |((_, hold), _)| time(hold.expires_at))
        .text("memo", |((_, hold), _)| &hold.memo)
        .text("reference", |((_, hold), _)| &hold.reference)
        .export("key", |((_, hold), _)| &hold.key);
    context.print(table).await
}
