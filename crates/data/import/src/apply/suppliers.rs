//! Finds or creates the suppliers' accounts, and merges their terms into the items' suppliers.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::api::right::Over;
use counterfoil_client::{Client, api, prices};
use counterfoil_vocabulary::command::{DescribeItem, Supplier};
use counterfoil_vocabulary::types::Text;

use crate::apply::accounts::{self, Directory, NewAccounts};
use crate::apply::known::LedgerState;
use crate::base::{ImportError, list};
use crate::interpret::{AccountRef, Catalogue, Offer, Part, agree};
use crate::map::UnknownParts;
use crate::notation::Decimal;

/// The name prefix of the accounts of new suppliers.
const PREFIX: &str = "suppliers";

/// The accounts of the suppliers that the files name. A skipped supplier has none.
#[derive(Debug, Default)]
pub struct Suppliers {
    accounts: Directory,
    assigned: BTreeMap<AccountRef, u64>,
}

/// An item's suppliers after an import changed them.
#[derive(Debug)]
pub struct Sourcing {
    pub suppliers: Vec<api::Supplier>,
    pub exact_prices: Vec<api::SupplierPrice>,
    /// The names of the suppliers that are new or have new terms.
    pub changed: Vec<String>,
}

impl Suppliers {
    /// Assigns an account to each supplier. Without a `choice`, an unknown supplier is created if a supplier list names
    /// it, and skipped otherwise.
    pub async fn plan(
        client: &Client,
        choice: Option<UnknownParts>,
        catalogue: &Catalogue,
        known: &LedgerState,
        new: &mut NewAccounts,
        notes: &mut Vec<String>,
    ) -> Result<Self, ImportError> {
        let mut listed: BTreeMap<&AccountRef, bool> = BTreeMap::new();
        for offer in catalogue.parts.values().flat_map(|part| &part.offers) {
            *listed.entry(&offer.supplier).or_default() |= offer.is_listed;
        }
        if listed.is_empty() {
            return Ok(Self::default());
        }
        let mut suppliers = Self { accounts: directory(client, known).await?, assigned: BTreeMap::new() };
        let mut skipped = Vec::new();
        for (supplier, is_listed) in listed {
            let mut id = suppliers.accounts.find(supplier)?;
            if id.is_none() {
                let mut account = other_account(client, known, supplier).await?.filter(|(id, _)| !new.is_taken(*id));
                if account.is_none() && choice.map_or(is_listed, |choice| choice == UnknownParts::Add) {
                    account = Some(new.add(client, supplier, PREFIX, true).await?);
                }
                account.iter().for_each(|(id, name)| suppliers.accounts.add(*id, name));
                id = account.map(|(id, _)| id);
            }
            match id {
                Some(id) => suppliers.assigned.extend([(supplier.clone(), id)]),
                None => skipped.push(supplier.label()),
            }
        }
        if !skipped.is_empty() {
            notes.push(format!(
                "ignored the terms of suppliers that have no account: {}. To create them, use --unknown-suppliers add",
                list(skipped.iter())
            ));
        }
        let mut offers = catalogue.parts.values().flat_map(|part| &part.offers);
        if offers.any(|offer| offer.lead_days.is_some() && !suppliers.assigned.contains_key(&offer.supplier)) {
            notes.push("their lead times are ignored too; --columns supplier= stores them with the items".to_owned());
        }
        Ok(suppliers)
    }

    /// Merges a part's offers into its item's suppliers. Returns `None` if nothing changes. Suppliers that the files do
    /// not mention stay, and new ones come last unless they are preferred.
    pub fn merge(
        &self,
        part: &Part,
        before: &api::ItemDetails,
        item: &api::Asset,
        currency: &api::Asset,
    ) -> Result<Option<Sourcing>, String> {
        let offers = || part.offers.iter().filter_map(|offer| Some((*self.assigned.get(&offer.supplier)?, offer)));
        let mut reasons = Vec::new();
        let mut after = before.clone();
        let (mut changed, mut seen) = (Vec::new(), BTreeSet::new());
        for (account_id, _) in offers().filter(|(id, _)| seen.insert(*id)) {
            let name = self.accounts.label(account_id);
            let mut rows: Vec<&Offer> = offers().filter(|(id, _)| *id == account_id).map(|(_, offer)| offer).collect();
            let is_listed = rows.iter().any(|offer| offer.is_listed);
            rows.retain(|offer| offer.is_listed == is_listed);
            // Outside a supplier list, use only the first row, because the rows may name different articles of this
            // supplier for the same part.
            rows.truncate(if is_listed { rows.len() } else { 1 });
            let terms = Terms::of(&rows, item, currency);
            let Ok(terms) = terms.map_err(|reason| reasons.push(format!("from {name} {reason}"))) else { continue };
            let stored = before.suppliers.iter().find(|supplier| supplier.account_id == account_id);
            let old = stored.map(|supplier| Terms::stored(before, supplier, item)).unwrap_or_default();
            let new = if is_listed { terms.or(old.clone()) } else { old.clone().or(terms) };
            if stored.is_none() || new != old {
                new.store(account_id, &mut after, item);
                changed.push(name);
            }
            if after.suppliers.len() > DescribeItem::SUPPLIERS_MAX {
                return Err(format!("has more than {} suppliers", DescribeItem::SUPPLIERS_MAX));
            }
        }
        if !reasons.is_empty() {
            return Err(reasons.join("; "));
        }
        if let Some((id, _)) = offers().find(|(_, offer)| offer.is_preferred)
            && after.suppliers[0].account_id != id
        {
            after.suppliers.sort_by_key(|supplier| supplier.account_id != id);
            let name = self.accounts.label(id);
            if !changed.contains(&name) {
                changed.push(name);
            }
        }
        let api::ItemDetails { suppliers, exact_prices, .. } = after;
        Ok((!changed.is_empty()).then_some(Sourcing { suppliers, exact_prices, changed }))
    }
}

/// Loads the accounts that supply any item or are named below [`PREFIX`].
async fn directory(client: &Client, known: &LedgerState) -> Result<Directory, ImportError> {
    let details = known.items.values().filter_map(|item| item.details.as_ref());
    let ids: BTreeSet<u64> = details.flat_map(|it| &it.suppliers).map(|supplier| supplier.account_id).collect();
    let mut directory = Directory::of(client, &Vec::from_iter(ids)).await?;
    let named =
        client.list(api::ListNamedAccountsRequest { name_prefix: PREFIX.to_owned(), ..Default::default() }).await?;
    named.into_iter().filter_map(|it| it.account).for_each(|it| directory.add(it.account_id, &it.name));
    Ok(directory)
}

/// Returns the id and name of an account that is not known as a supplier yet, if a file gives its full name or its id.
/// An id must be an issuer's, because a supplier number from another program can be the id of an unrelated account.
async fn other_account(
    client: &Client,
    known: &LedgerState,
    supplier: &AccountRef,
) -> Result<Option<(u64, String)>, ImportError> {
    if let Some(id) = accounts::named(client, supplier.label()).await? {
        return Ok(Some((id, supplier.label().to_owned())));
    }
    let Some(id) = supplier.text.parse().ok().filter(|id| *id != 0 && known.caller.reads(Over::AccountId(*id))) else {
        return Ok(None);
    };
    let account = accounts::get(client, id).await?;
    Ok(account.filter(|it| it.issuer && supplier.may_be_named(&it.name)).map(|it| (id, it.name)))
}

/// One supplier's terms for an item, in the ledger's units.
#[derive(Debug, Clone, Default, PartialEq)]
struct Terms {
    code: Option<String>,
    lead_days: Option<u32>,
    minimum: Option<u64>,
    multiple: Option<u64>,
    /// The price breaks, in ascending order of quantity.
    breaks: Vec<(u64, api::ExactPrice)>,
}

impl Terms {
    fn stored(details: &api::ItemDetails, supplier: &api::Supplier, item: &api::Asset) -> Self {
        Self {
            code: Some(supplier.code.clone()).filter(|code| !code.is_empty()),
            lead_days: supplier.lead_days,
            minimum: Some(supplier.minimum),
            multiple: Some(supplier.multiple),
            breaks: prices::breaks(details, supplier, item),
        }
    }

    /// Combines the rows of one supplier. Each row is a price break, which starts at the row's break quantity or else
    /// at its minimum order quantity.
    fn of(rows: &[&Offer], item: &api::Asset, currency: &api::Asset) -> Result<Self, String> {
        let units = |value: Option<Decimal>| {
            value.map(|it| it.at(item.scale).map_err(|error| format!("has the quantity {it}: {error}"))).transpose()
        };
        let lowest = rows.iter().filter_map(|row| row.minimum).min_by_key(|minimum| minimum.at_finest_scale());
        let mut terms = Self { minimum: units(lowest)?, ..Self::default() };
        let (mut breaks, mut multiple) = (BTreeMap::new(), None);
        let mut add = |row: &Offer| {
            if Text::new(&row.code).is_none() {
                return Err(format!("has a supplier's part number longer than {} bytes", Text::LEN_MAX));
            }
            agree("has the number", &mut terms.code, Some(row.code.clone()).filter(|code| !code.is_empty()))?;
            agree("has the lead time", &mut terms.lead_days, row.lead_days)?;
            agree("has the order multiple", &mut multiple, row.multiple)?;
            let Some(price) = &row.price else { return Ok(()) };
            let from = units(row.price_from.or(row.minimum.filter(|minimum| Some(*minimum) != lowest)))?;
            let price = price.exact(item.scale, currency.scale)?;
            if *breaks.entry(from.unwrap_or(0)).or_insert(price) != price {
                return Err("has a second price for the same order quantity".to_owned());
            }
            Ok(())
        };
        let reasons: Vec<String> =
            rows.iter().filter_map(|row| Some(format!("{} (line {})", add(row).err()?, row.line))).collect();
        if !reasons.is_empty() {
            return Err(format!("{}: leave out such rows with --skip-rows", reasons.join(", and ")));
        }
        if breaks.len() > Supplier::PRICES_MAX {
            return Err(format!("has more than {} price breaks", Supplier::PRICES_MAX));
        }
        Ok(Self { multiple: units(multiple)?, breaks: breaks.into_iter().collect(), ..terms })
    }

    /// Completes these terms with `other`. Price breaks are taken as a whole from one or the other.
    fn or(self, other: Self) -> Self {
        Self {
            code: self.code.or(other.code),
            lead_days: self.lead_days.or(other.lead_days),
            minimum: self.minimum.or(other.minimum),
            multiple: self.multiple.or(other.multiple),
            breaks: if self.breaks.is_empty() { other.breaks } else { self.breaks },
        }
    }

    fn store(self, account_id: u64, details: &mut api::ItemDetails, item: &api::Asset) {
        let mut supplier = api::Supplier {
            account_id,
            code: self.code.unwrap_or_default(),
            lead_days: self.lead_days,
            minimum: self.minimum.unwrap_or(0),
            multiple: self.multiple.unwrap_or(0),
            prices: Vec::new(),
        };
        details.exact_prices.retain(|price| price.supplier_account_id != account_id);
        for (from, price) in self.breaks {
            prices::set_break(&mut supplier, &mut details.exact_prices, from, price, item);
        }
        match details.suppliers.iter_mut().find(|other| other.account_id == account_id) {
            Some(stored) => *stored = supplier,
            None => details.suppliers.push(supplier),
        }
    }
}
