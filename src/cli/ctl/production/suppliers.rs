//! The suppliers of an item: the options of `item describe` that change them, and `item suppliers`.

use super::settings::{Settings, named, parsed, unknown};
use crate::cli::ctl::base::values::{in_units, price};
use crate::cli::ctl::base::{Account, CliError, Context};
use crate::cli::table::{Table, amount};
use crate::client::{api, notation, prices};

/// Parses the terms of an item's suppliers.
pub struct SupplierParser<'a> {
    pub item: &'a api::Asset,
    pub units: &'a api::Units,
    pub currency: &'a api::Asset,
}

impl SupplierParser<'_> {
    pub async fn parse(
        &self,
        context: &mut Context,
        option: &'static str,
        texts: &[String],
    ) -> Result<Vec<api::SupplierEdit>, CliError> {
        let mut edits = Vec::new();
        for text in texts {
            let (account, settings) = named(option, text)?;
            let account: Account =
                account.parse().map_err(|reason| CliError::usage(option, format!("{account:?}: {reason}")))?;
            edits.push(self.terms(option, context.account(&account).await?, settings)?);
        }
        Ok(edits)
    }

    fn terms(
        &self,
        option: &'static str,
        account_id: u64,
        settings: Settings<'_>,
    ) -> Result<api::SupplierEdit, CliError> {
        let mut edit = api::SupplierEdit { account_id, ..Default::default() };
        for (name, value) in settings {
            match name {
                "code" => edit.code = Some(value.to_owned()),
                "lead-days" => edit.lead_days = Some(parsed(option, value, notation::working_days)?),
                "minimum" => edit.minimum = Some(in_units(option, value, self.item, self.units)?),
                "multiple" => edit.multiple = Some(in_units(option, value, self.item, self.units)?),
                "price" => self.add_price(option, value, &mut edit)?,
                _ => return Err(unknown(option, name)),
            }
        }
        Ok(edit)
    }

    fn add_price(&self, option: &'static str, text: &str, edit: &mut api::SupplierEdit) -> Result<(), CliError> {
        let (text, from) = text.split_once('@').unwrap_or((text, "0"));
        let price = price(option, text, self.item, self.units, self.currency)?;
        let quantity = in_units(option, from, self.item, self.units)?;
        if (price.amount, price.millionths) == (0, 0) {
            return Err(CliError::usage(option, "a price must be above 0"));
        }
        if edit.prices.iter().any(|it| it.quantity == quantity)
            || edit.exact_prices.iter().any(|it| it.quantity == quantity)
        {
            let reason = format!("two prices apply from the same quantity, {}", amount(quantity, self.item.scale));
            return Err(CliError::usage(option, reason));
        }
        let supplier_account_id = edit.account_id;
        match prices::plain(price, self.item) {
            Some(unit_price) => edit.prices.push(api::PriceBreak { quantity, unit_price }),
            None => edit.exact_prices.push(api::SupplierPrice { supplier_account_id, quantity, price: Some(price) }),
        }
        Ok(())
    }
}

struct PriceRow<'a> {
    supplier: &'a api::Supplier,
    from: u64,
    price: Option<api::ExactPrice>,
    currency: api::Asset,
}

/// Prints the terms of the items' suppliers, with one row per price break. `production import` reads this table.
pub async fn print_suppliers(context: &mut Context, items: &[api::Item]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for item in items {
        let Some(details) = item.details.as_ref().filter(|it| !it.suppliers.is_empty()) else { continue };
        let asset = context.names.asset_by_id(item.asset_id).await?;
        let currency = context.names.asset_by_id(item.currency_asset_id).await?;
        for supplier in &details.suppliers {
            let breaks = prices::breaks(details, supplier, &asset);
            // A supplier without prices still has a row.
            for index in 0..breaks.len().max(1) {
                let (from, price) = breaks.get(index).copied().unzip();
                rows.push((
                    PriceRow { supplier, from: from.unwrap_or(0), price, currency: currency.clone() },
                    asset.clone(),
                ));
            }
        }
    }
    let table = Table::of(&rows)
        .text("item", |(_, item)| &item.code)
        .number("supplier", |(row, _)| row.supplier.account_id)
        .text("supplier code", |(row, _)| &row.supplier.code)
        .number("lead days", |(row, _)| row.supplier.lead_days)
        .amount_or_blank("minimum", |row| row.supplier.minimum)
        .amount_or_blank("multiple", |row| row.supplier.multiple)
        .amount_or_blank("from quantity", |row| row.from)
        .number("price", |(row, _)| row.price.map(|price| prices::format_amount(price, &row.currency)))
        .number("per", |(row, item)| row.price.map(|price| prices::format_per(price, item)))
        .text("currency", |(row, _)| row.price.map(|_| &row.currency.code))
        .names_of("supplier", "supplier name");
    context.print(table).await
}
