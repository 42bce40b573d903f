//! Everything that the files say about one part: its names, price, stock and suppliers.

use crate::base::Question;
use crate::interpret::conversion::Converter;
use crate::interpret::lists::{ItemSettings, PartRow};
use crate::interpret::naming::NAMES;
use crate::interpret::prices::Price;
use crate::map::{Field, Kind, value_option};
use crate::notation::{Decimal, alike, canonical};

/// Both fields that can give a cost, as `--columns` disables them.
const COST_FIELDS: &str = "price=,line-total";

/// A material or product.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Part {
    /// The full name.
    pub name: String,
    /// The description, or empty.
    pub description: String,
    /// The number that identifies the part, which may be a manufacturer's or a supplier's. Empty if it has none.
    pub number: String,
    /// The firm's own part number, or empty.
    pub own_number: String,
    /// The asset code, if an export of `counterfoil ctl` lists the part.
    pub code: String,
    /// The standard cost.
    pub cost: Option<Price>,
    /// The number of line totals that `cost` adds up, or 0 if a row gives a unit price.
    pub line_totals: usize,
    /// The stock level at which the part is reordered.
    pub reorder_point: Option<Decimal>,
    pub safety_stock: Option<Decimal>,
    /// The lead time in working days, from a row that names no supplier.
    pub lead_days: Option<u32>,
    /// The settings in an exported item list.
    pub settings: Option<ItemSettings>,
    /// The code of the currency of its prices, if an export names one.
    pub currency: Option<String>,
    /// The stock, with one entry per row.
    pub stock: Vec<Holding>,
    /// The suppliers' terms, with one entry per row.
    pub offers: Vec<Offer>,
    /// The unit of measure; empty for pieces or if unspecified.
    pub unit: String,
    /// Whether a row explicitly counts the part in pieces.
    pub is_pieces: bool,
    /// The number of decimal places that its quantities require.
    pub places: u32,
    /// Whether the part is a kit (phantom), which is never stocked.
    pub kit: bool,
    /// If the part is an assembly whose components are all ignored: the option that skips them.
    pub skip_components: Option<String>,
    /// The part's line in a stock or supplier list, if no bill of materials or item list mentions it.
    pub only_in_stock: Option<usize>,
    /// The first value of each identifying column, with the index of its file.
    pub attributes: Vec<(&'static str, String, usize)>,
}

/// How a file refers to a location or a supplier.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct AccountRef {
    /// A name or a number, as written. Empty if the row has none.
    pub text: String,
    /// In an export, where `text` is the account id: the account's name, which may be empty.
    pub exported_name: Option<String>,
}

impl AccountRef {
    /// Returns the name if there is one, and otherwise the text.
    pub fn label(&self) -> &str {
        self.exported_name.as_deref().filter(|name| !name.is_empty()).unwrap_or(&self.text)
    }

    /// Returns false if an export gives the account a different name than `name`.
    pub fn may_be_named(&self, name: &str) -> bool {
        name.is_empty() || self.exported_name.as_deref().is_none_or(|own| own.is_empty() || own == name)
    }
}

/// The stock in one row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Holding {
    /// The index of the row's file.
    pub file: usize,
    pub line: usize,
    pub location: AccountRef,
    /// The lot as written, or empty.
    pub lot: String,
    /// The lot's last day.
    pub expiry: Option<i32>,
    pub is_quarantined: bool,
    pub quantity: Decimal,
    /// The part of `quantity` that is in blocked lots. The row does not identify those lots.
    pub blocked: Decimal,
    pub price: Option<Price>,
}

/// A supplier's terms in one row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Offer {
    pub line: usize,
    pub supplier: AccountRef,
    /// Whether the row is from a supplier list. A row from another list only fills in the terms that the item does not
    /// have yet.
    pub is_listed: bool,
    pub is_preferred: bool,
    /// The supplier's number for the part, or empty.
    pub code: String,
    pub lead_days: Option<u32>,
    pub minimum: Option<Decimal>,
    pub multiple: Option<Decimal>,
    pub price: Option<Price>,
    /// The order quantity from which `price` applies.
    pub price_from: Option<Decimal>,
}

/// Stores `new` in `known`. Fails if both have a value and the values differ.
pub fn agree<T: PartialEq + std::fmt::Display>(
    what: &str,
    known: &mut Option<T>,
    new: Option<T>,
) -> Result<(), String> {
    match (&*known, new) {
        (Some(known), Some(new)) if *known != new => {
            return Err(format!("{what} {new} here but {known} in an earlier row"));
        }
        (None, new) => *known = new,
        _ => {}
    }
    Ok(())
}

impl Part {
    /// Returns the total stock, or `None` if no file counts the part.
    #[cfg(test)]
    pub fn counted(&self) -> Option<Decimal> {
        self.stock.iter().map(|holding| holding.quantity).reduce(|sum, more| sum.plus(more).expect("the sum fits"))
    }

    /// Returns whether the import keeps the part apart from others with the same part number.
    pub fn shares_number(&self) -> bool {
        self.number.strip_prefix(&self.own_number).is_some_and(|addition| addition.starts_with(' '))
    }

    pub fn has_lead_time(&self) -> bool {
        self.lead_days.is_some() || self.offers.iter().any(|offer| offer.lead_days.is_some())
    }

    /// Returns whether a row gives a lot number, an expiry date or a quarantine.
    pub fn has_lots(&self) -> bool {
        self.stock.iter().any(|it| !it.lot.is_empty() || it.expiry.is_some() || it.is_quarantined)
    }

    /// Returns all quantities that are in the part's unit.
    pub fn quantities(&mut self) -> impl Iterator<Item = &mut Decimal> {
        let stock = self.stock.iter_mut().flat_map(|it| [&mut it.quantity, &mut it.blocked]);
        let offers = self.offers.iter_mut().flat_map(|it| [&mut it.minimum, &mut it.multiple, &mut it.price_from]);
        let settings = self.settings.iter_mut().flat_map(ItemSettings::quantities);
        stock.chain(offers.flatten()).chain(settings).chain(&mut self.reorder_point).chain(&mut self.safety_stock)
    }

    /// Returns whether the stock's prices count. If they are all zero, they stand for "unknown".
    pub fn has_valued_stock(&self) -> bool {
        self.stock.iter().filter_map(|it| it.price.as_ref()).any(|price| !price.amount.is_zero())
    }

    /// Returns all prices.
    pub fn prices(&mut self) -> impl Iterator<Item = &mut Price> {
        let stock = self.stock.iter_mut().map(|it| &mut it.price);
        stock.chain(self.offers.iter_mut().map(|it| &mut it.price)).flatten().chain(&mut self.cost)
    }

    /// Converts the quantities in place. Fails if a price does not say which unit it is for.
    pub fn convert(&mut self, to: &Converter<'_>) -> Result<(), String> {
        to.price(self.prices().find(|price| price.unit.is_empty()).map(|price| price.amount))?;
        self.quantities().try_for_each(|value| to.quantity(*value).map(|converted| *value = converted))
    }

    /// Returns what one row says about a part.
    fn of_row(row: &PartRow, kind: Kind, file: usize) -> Self {
        let export = row.export.as_deref();
        let account = |text: &String| AccountRef {
            text: text.clone(),
            exported_name: export.map(|export| export.account_name.clone()),
        };
        let per = row.price_per.unwrap_or(Decimal::ONE);
        let price = row.price.map(|amount| Price { amount, per, unit: row.price_unit.clone() });
        // Lists use a price of zero for "unknown".
        let paid = price.clone().filter(|price| !price.amount.is_zero());
        let holding = row.counted.map(|quantity| Holding {
            file,
            line: row.line,
            location: account(&row.location),
            lot: row.lot.clone(),
            expiry: row.expiry,
            is_quarantined: row.is_blocked,
            quantity,
            blocked: export.map(|export| export.blocked).unwrap_or_default(),
            price: price.clone(),
        });
        let is_listed = kind == Kind::Supplier;
        let offer = (!row.supplier.is_empty()).then(|| Offer {
            line: row.line,
            supplier: account(&row.supplier),
            is_listed,
            is_preferred: row.is_preferred,
            code: row.supplier_number.clone(),
            lead_days: row.lead_days,
            minimum: row.order_minimum,
            multiple: row.order_multiple,
            // The price in a stock list is the stock's value, which need not be what the supplier charges.
            price: paid.filter(|_| holding.is_none()),
            price_from: row.price_from,
        });
        Self {
            cost: price.filter(|_| !(is_listed && offer.is_some())),
            reorder_point: row.minimum,
            safety_stock: row.safety_stock,
            lead_days: row.lead_days.filter(|_| offer.is_none()),
            settings: export.and_then(|export| export.settings.clone()),
            currency: export.and_then(|export| export.currency.clone()),
            places: export.map_or(0, |export| export.places),
            stock: holding.into_iter().collect(),
            offers: offer.into_iter().collect(),
            ..Self::default()
        }
    }

    /// Adds a row of the file with index `file`. Returns the reason if it conflicts with an earlier row.
    pub fn learn(&mut self, row: &PartRow, kind: Kind, file: usize) -> Result<(), Question> {
        self.check_identity(row, file)?;
        let mut new = Self::of_row(row, kind, file);
        if let Some(to) = Converter::to_first(&row.unit, &self.unit) {
            // Convert a zero too, so that incompatible units are detected even in a row without quantities.
            to.quantity(Decimal::default())?;
            to.price(new.prices().find(|it| it.unit.is_empty()).map(|it| it.amount))
                .map_err(or_without(COST_FIELDS))?;
            new.convert(&to)?;
        }
        if self.unit.is_empty() {
            self.unit.clone_from(&row.unit);
        }
        self.is_pieces |= row.is_pieces;
        if self.is_pieces && !canonical(&self.unit).is_empty() {
            return Err(format!("is counted both in pieces and in {}: use one unit in all its rows", self.unit).into());
        }
        self.skip_components = self.skip_components.take().or_else(|| row.skip_components.clone());
        self.places = new.quantities().map(|it| it.places()).fold(self.places, u32::max).max(new.places);
        if new.cost.is_some() && kind == Kind::Bill {
            let is_total = row.is_line_total && (self.cost.is_none() || self.line_totals > 0);
            self.line_totals = if is_total { self.line_totals + 1 } else { 0 };
            if let Some(cost) = &mut self.cost
                && let Some(total) = new.cost.take_if(|_| is_total)
            {
                cost.amount = cost.amount.plus(total.amount).ok_or("has too large a total cost")?;
                cost.per = cost.per.plus(total.per).ok_or("has too large a total quantity")?;
            }
        }
        // A price of zero in a stock list usually means "unknown".
        let is_from_stock = self.only_in_stock.is_some() && !new.stock.is_empty();
        self.cost.take_if(|cost| is_from_stock && cost.amount.is_zero() && new.cost.is_some());
        // Each row of stock has its own price. The first one is the standard cost, unless another list gives one.
        let is_settled = self
            .cost
            .as_ref()
            .is_some_and(|cost| !new.stock.is_empty() || new.cost.as_ref().is_some_and(|it| it.is_same_rate(cost)));
        agree("costs", &mut self.cost, new.cost.filter(|_| !is_settled)).map_err(or_without(COST_FIELDS))?;
        agree("has reorder point", &mut self.reorder_point, new.reorder_point).map_err(or_without("minimum"))?;
        agree("has safety stock", &mut self.safety_stock, new.safety_stock).map_err(or_without("safety-stock"))?;
        agree("has lead time", &mut self.lead_days, new.lead_days).map_err(or_without("lead-time"))?;
        agree("is priced in", &mut self.currency, new.currency)?;
        if self.settings.is_some() && new.settings.is_some() && self.settings != new.settings {
            return Err("differs from an earlier row in its id, name, decimal places, source, order quantity rule, \
                 safety stock or traits"
                .into());
        }
        self.settings = self.settings.take().or(new.settings);
        if self.description.is_empty() && row.description != self.name {
            self.description.clone_from(&row.description);
        }
        self.stock.append(&mut new.stock);
        self.offers.append(&mut new.offers);
        Ok(())
    }

    /// Fails if the row differs from an earlier one in a column that identifies the part.
    fn check_identity(&mut self, row: &PartRow, file: usize) -> Result<(), Question> {
        if self.own_number.is_empty() {
            self.own_number.clone_from(&row.own_number);
        } else if !row.own_number.is_empty() && alike(&row.own_number) != alike(&self.own_number) {
            let reason = format!("has part number {} here but {} in an earlier row", row.own_number, self.own_number);
            return Err(reason.into());
        }
        for (name, text) in &row.attributes {
            match self.attributes.iter().find(|(other, ..)| other == name) {
                // The reader of a file has already compared that file's rows.
                Some((_, known, from)) if *from != file && alike(known) != alike(text) => {
                    return Err(other_attribute(name, text, known));
                }
                Some(_) => {}
                None => self.attributes.push((name, text.clone(), file)),
            }
        }
        Ok(())
    }
}

/// Returns the question about a part that another file describes differently.
fn other_attribute(name: &str, text: &str, known: &str) -> Question {
    let advice = "Give different parts different names and numbers";
    if name == Field::Name.name() {
        let question = Question::new(format!("is called {text} here but {known} in another file. {advice}"));
        return question.answer(value_option(NAMES, "merge"), "if each such number is one part");
    }
    Question::new(format!(
        "has {name} {text} here but {known} in another file. {advice}, or specify --similar-rows merge if they are the \
         same part"
    ))
}

/// Offers to leave out a field in which rows conflict.
fn or_without(field: &str) -> impl Fn(String) -> Question {
    move |reason| Question::new(reason).answer(format!("--columns {field}="), "to import the parts without it")
}
