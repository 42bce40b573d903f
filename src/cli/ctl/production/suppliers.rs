//! The suppliers of an item: the options of `item describe` that change them, and `item suppliers`.

use super::super::Context;
use super::super::account_names::Account;
use super::super::values::{in_units, price};
use super::settings::{number, settings, unknown};
use crate::cli::CliError;
use crate::cli::table::{Column, amount};
use crate::client::{api, prices};

/// An item's suppliers while options change them.
pub struct Suppliers<'a> {
    pub list: Vec<api::Supplier>,
    pub exact_prices: Vec<api::SupplierPrice>,
    pub item: &'a api::Asset,
    pub units: &'a api::Units,
    pub currency: &'a api::Asset,
}

impl Suppliers<'_> {
    /// Adds the supplier in `text`, or changes the given settings of an existing supplier.
    pub async fn set(&mut self, context: &mut Context, option: &'static str, text: &str) -> Result<(), CliError> {
        let usage = |reason| CliError::Usage { option, reason };
        let (account, rest) = text.split_once(',').map_or((text, None), |(head, rest)| (head, Some(rest)));
        let account: Account = account.parse().map_err(|reason| usage(format!("{account:?}: {reason}")))?;
        let account_id = context.account(&account).await?;
        // `--supplier` only adds, so that the ledger rejects an account that is listed twice.
        let known = self.list.iter().position(|it| it.account_id == account_id).filter(|_| option != "--supplier");
        let index = known.unwrap_or(self.list.len());
        if known.is_none() {
            self.list.push(api::Supplier { account_id, ..api::Supplier::default() });
        }
        let (supplier, mut breaks) = (&mut self.list[index], Vec::new());
        let quantity = |text| in_units(option, text, self.item, self.units);
        for (name, value) in settings(option, rest)? {
            match name {
                "code" => value.clone_into(&mut supplier.code),
                "lead-days" => supplier.lead_days = Some(number(option, value)?),
                "minimum" => supplier.minimum = quantity(value)?,
                "multiple" => supplier.multiple = quantity(value)?,
                "price" => {
                    let (text, from) = value.split_once('@').unwrap_or((value, "0"));
                    let (price, from) = (price(option, text, self.item, self.units, self.currency)?, quantity(from)?);
                    if (price.amount, price.millionths) == (0, 0) {
                        return Err(usage("a price must be above 0".to_owned()));
                    }
                    if breaks.contains(&from) {
                        return Err(usage(format!(
                            "two prices apply from the same quantity, {}",
                            amount(from, self.item.scale)
                        )));
                    }
                    breaks.push(from);
                    prices::set_break(supplier, &mut self.exact_prices, from, price, self.item);
                }
                _ => return Err(unknown(option, name)),
            }
        }
        Ok(())
    }

    /// Removes a supplier with its prices. Returns false if the account is not a supplier.
    pub fn remove(&mut self, account_id: u64) -> bool {
        self.exact_prices.retain(|it| it.supplier_account_id != account_id);
        self.list.extract_if(.., |it| it.account_id == account_id).count() > 0
    }
}

/// Prints the terms of the items' suppliers, with one row per price break. `production import` reads this table.
pub async fn print_suppliers(context: &mut Context, items: &[api::Item]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for item in items {
        let Some(details) = item.details.as_ref().filter(|it| !it.suppliers.is_empty()) else { continue };
        let asset = context.names.asset_by_id(item.asset_id).await?;
        let currency = context.names.asset_by_id(item.currency_asset_id).await?;
        let some = |number: u64| if number == 0 { String::new() } else { amount(number, asset.scale) };
        for supplier in &details.suppliers {
            let terms = [
                asset.code.clone(),
                supplier.account_id.to_string(),
                supplier.code.clone(),
                supplier.lead_days.map(|days| days.to_string()).unwrap_or_default(),
                some(supplier.minimum),
                some(supplier.multiple),
            ];
            let breaks = prices::breaks(details, supplier, &asset);
            rows.extend(breaks.is_empty().then(|| terms.to_vec()));
            for (from, price) in breaks {
                let (amount, per) = (prices::format_amount(price, &currency), prices::format_per(price, &asset));
                rows.push([&terms[..], &[some(from), amount, per, currency.code.clone()]].concat());
            }
        }
    }
    let head = [Column::Text("item"), Column::Number("supplier"), Column::Text("supplier code")];
    let numbers = ["lead days", "minimum", "multiple", "from quantity", "price", "per"].map(Column::Number);
    let columns = [&head[..], &numbers, &[Column::Text("currency")]].concat();
    context.print_with_names(&columns, rows, &[("supplier", "supplier name")]).await
}
