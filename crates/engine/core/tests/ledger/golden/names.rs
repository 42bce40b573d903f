//! The names that a transcript gives to assets, accounts, markets and commands.

use std::collections::BTreeMap;

use counterfoil_core::command::OrderToFirm;
use counterfoil_core::types::{
    AccountId, AssetId, CommandId, MarketId, PlanId, PlantId, PrincipalId, Sequence, WorkOrderId,
};

/// An asset's id and decimal places.
#[derive(Debug, Clone, Copy)]
pub struct Asset {
    pub id: AssetId,
    pub scale: u8,
}

/// A market's id and its assets.
#[derive(Debug, Clone, Copy)]
pub struct Market {
    pub id: MarketId,
    pub base: Asset,
    pub quote: Asset,
    /// The decimal places of prices.
    pub places: u8,
}

/// All names defined so far.
#[derive(Debug, Default)]
pub struct Names {
    assets: BTreeMap<String, Asset>,
    accounts: BTreeMap<String, AccountId>,
    markets: BTreeMap<String, Market>,
    plants: BTreeMap<String, PlantId>,
    labels: BTreeMap<String, CommandId>,
    work_orders: BTreeMap<CommandId, WorkOrderId>,
    plans: BTreeMap<CommandId, PlanId>,
    principals: BTreeMap<String, PrincipalId>,
    /// The orders created by plans, with the scale of their item. `p1.3` is the third order of plan `p1`.
    ordered: BTreeMap<String, (u64, u8)>,
    /// The result of the last `requirements` query, with the sequence at which it was calculated.
    pub calculated: Option<(Sequence, Vec<OrderToFirm>)>,
    next_command: u128,
}

/// The asset that an undefined name resolves to. No asset has this id.
const NOTHING: Asset = Asset { id: AssetId(999), scale: 0 };

impl Names {
    pub fn asset(&self, code: &str) -> Asset {
        self.assets.get(code).copied().unwrap_or(NOTHING)
    }

    pub fn add_asset(&mut self, code: &str, scale: u8) -> AssetId {
        let id = AssetId(self.assets.len() as u32 + 1);
        self.assets.entry(code.to_owned()).or_insert(Asset { id, scale }).id
    }

    pub fn account(&self, name: &str) -> AccountId {
        self.accounts.get(name).copied().unwrap_or(AccountId(999))
    }

    pub fn add_account(&mut self, name: &str) -> AccountId {
        let id = AccountId(self.accounts.len() as u64 + 1);
        *self.accounts.entry(name.to_owned()).or_insert(id)
    }

    /// Replaces the transcript's name for an account with the name that the ledger stores.
    pub fn rename_account(&mut self, id: AccountId, name: &str) {
        self.accounts.retain(|_, account| *account != id);
        self.accounts.insert(name.to_owned(), id);
    }

    pub fn market(&self, symbol: &str) -> Market {
        let unknown = Market { id: MarketId(999), base: NOTHING, quote: NOTHING, places: 0 };
        self.markets.get(symbol).copied().unwrap_or(unknown)
    }

    /// Adds a market named after its assets. A suffix distinguishes markets of the same pair: `A/B#2`.
    pub fn add_market(&mut self, symbol: &str, price_decimals: u8) -> Result<Market, String> {
        let (base, quote) = symbol.split_once('/').ok_or("a symbol is BASE/QUOTE")?;
        let quote = quote.split('#').next().unwrap_or(quote);
        let id = MarketId(self.markets.len() as u32 + 1);
        let market = Market {
            id,
            base: self.asset(base),
            quote: self.asset(quote),
            places: self.asset(quote).scale + price_decimals,
        };
        Ok(*self.markets.entry(symbol.to_owned()).or_insert(market))
    }

    /// Returns the id of a principal that has or had a role.
    pub fn principal(&self, name: &str) -> PrincipalId {
        self.principals.get(name).copied().unwrap_or(PrincipalId(999))
    }

    pub fn add_principal(&mut self, name: &str, id: PrincipalId) {
        self.principals.insert(name.to_owned(), id);
    }

    pub fn principal_name(&self, id: PrincipalId) -> String {
        let found = self.principals.iter().find(|(_, principal)| **principal == id);
        found.map_or(format!("principal {id}"), |(name, _)| name.clone())
    }

    pub fn plant(&self, name: &str) -> PlantId {
        self.plants.get(name).copied().unwrap_or(PlantId(999))
    }

    pub fn add_plant(&mut self, name: &str) -> PlantId {
        let id = PlantId(self.plants.len() as u32 + 1);
        *self.plants.entry(name.to_owned()).or_insert(id)
    }

    pub fn plant_name(&self, id: PlantId) -> String {
        let found = self.plants.iter().find(|(_, plant)| **plant == id);
        found.map_or(format!("plant-{id}"), |(name, _)| name.clone())
    }

    /// Returns the work order that this command created.
    pub fn work_order(&self, command: CommandId) -> WorkOrderId {
        self.work_orders.get(&command).copied().unwrap_or(WorkOrderId(u64::MAX))
    }

    /// Returns the label of a work order, whether a command or a plan created it.
    pub fn work_order_label(&self, id: WorkOrderId) -> String {
        let command = self.work_orders.iter().find(|(_, order)| **order == id).map(|(command, _)| *command);
        let label = self.ordered_label(id.0).or_else(|| command.and_then(|command| self.command_label(command)));
        label.unwrap_or_else(|| format!("order {id}"))
    }

    pub fn add_work_order(&mut self, command: CommandId, id: WorkOrderId) {
        self.work_orders.insert(command, id);
    }

    /// Returns the plan that this command created.
    pub fn plan(&self, label: CommandId) -> PlanId {
        self.plans.get(&label).copied().unwrap_or(PlanId(u64::MAX))
    }

    pub fn add_plan(&mut self, command: CommandId, id: PlanId) {
        self.plans.insert(command, id);
    }

    pub fn plan_label(&self, id: PlanId) -> String {
        let command = self.plans.iter().find(|(_, plan)| **plan == id).map(|(command, _)| *command);
        command.and_then(|command| self.command_label(command)).unwrap_or_else(|| format!("plan {id}"))
    }

    /// Labels an order that a plan created.
    pub fn add_ordered(&mut self, plan: PlanId, id: u64, item: AssetId) {
        let prefix = format!("{}.", self.plan_label(plan));
        let number = self.ordered.keys().filter(|label| label.starts_with(&prefix)).count() + 1;
        self.ordered.insert(format!("{prefix}{number}"), (id, self.asset_code(item).1));
    }

    /// Labels a purchase order line that no plan created: `PO-7.1` is the first line of `PO-7`.
    pub fn add_bought(&mut self, number: &str, id: u64, item: AssetId) {
        if self.ordered_label(id).is_none() {
            let prefix = format!("{number}.");
            let number = self.ordered.keys().filter(|label| label.starts_with(&prefix)).count() + 1;
            self.ordered.insert(format!("{prefix}{number}"), (id, self.asset_code(item).1));
        }
    }

    /// Returns the id of an order that a plan created, and the scale of its item.
    pub fn ordered(&self, label: &str) -> Option<(u64, u8)> {
        self.ordered.get(label).copied()
    }

    pub fn ordered_label(&self, id: u64) -> Option<String> {
        self.ordered.iter().find(|(_, (ordered, _))| *ordered == id).map(|(label, _)| label.clone())
    }

    /// Returns the command id of a label, allocating one if the label is new.
    pub fn label(&mut self, label: &str) -> CommandId {
        if let Some(id) = self.labels.get(label) {
            return *id;
        }
        let id = self.fresh();
        self.labels.insert(label.to_owned(), id);
        id
    }

    /// Allocates a command id without a label.
    pub fn fresh(&mut self) -> CommandId {
        self.next_command += 1;
        CommandId(self.next_command)
    }

    pub fn asset_code(&self, id: AssetId) -> (String, u8) {
        let found = self.assets.iter().find(|(_, asset)| asset.id == id);
        found.map_or((format!("asset-{id}"), 0), |(code, asset)| (code.clone(), asset.scale))
    }

    pub fn account_name(&self, id: AccountId) -> String {
        let found = self.accounts.iter().find(|(_, account)| **account == id);
        found.map_or(format!("account-{id}"), |(name, _)| name.clone())
    }

    pub fn market_symbol(&self, id: MarketId) -> (String, Market) {
        let found = self.markets.iter().find(|(_, market)| market.id == id).expect("an event names a known market");
        (found.0.clone(), *found.1)
    }

    pub fn command_label(&self, id: CommandId) -> Option<String> {
        self.labels.iter().find(|(_, label)| **label == id).map(|(label, _)| label.clone())
    }
}
