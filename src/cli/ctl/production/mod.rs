//! `ctl production`: plants, items, bills of materials, work orders, plans, purchases and a plant overview.
//! `ctl inventory`, for stock and lots, is here too.

mod bom;
mod capacity;
mod corrections;
mod customer_order;
mod demand;
mod details;
mod disassembly;
mod firm;
mod goods;
mod import;
pub mod inventory;
mod item;
mod item_define;
mod lots;
mod materials;
mod on_hand;
mod output;
mod plan;
mod plant;
mod policies;
mod purchase;
mod purchase_order;
mod purchase_print;
mod requirements;
mod settings;
mod state;
mod stock_value;
mod suppliers;
mod work_order;

use super::base::{CliError, ConsistencyArgs, Context};

#[derive(Debug, clap::Subcommand)]
pub enum Noun {
    /// Manage plants, their calendars and their work centres
    #[command(subcommand)]
    Plant(plant::Verb),
    /// Manage items: the planning parameters of materials and products
    #[command(subcommand)]
    Item(Box<item::Verb>),
    /// Manage bills of materials
    #[command(subcommand)]
    Bom(Box<bom::Verb>),
    /// Manage work orders
    #[command(subcommand)]
    WorkOrder(Box<work_order::Verb>),
    /// Manage production plans, calculate their material requirements (MRP), and create work orders and purchases from
    /// them
    #[command(subcommand)]
    Plan(Box<plan::Verb>),
    /// Enter a customer order. It is stored as a plan whose demand counts in planning immediately and is reduced by
    /// deliveries to that customer
    CustomerOrder(Box<customer_order::CustomerOrder>),
    /// Show an item's available-to-promise quantities by date: stock plus expected receipts, minus the demand of plans,
    /// customer orders and work orders
    Promise(Box<customer_order::Promise>),
    /// Manage planned purchases and purchase orders
    #[command(subcommand)]
    Purchase(Box<purchase::Verb>),
    /// Import parts, bills of materials and stock counts from files
    Import(Box<import::Import>),
    /// Show a consistent overview of a plant's plans, work orders, planned purchases, shortages, work in progress and
    /// stock
    State {
        /// Plant name or id
        plant: String,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

pub async fn run(context: &mut Context, noun: Noun) -> Result<(), CliError> {
    match noun {
        Noun::Plant(verb) => plant::run(context, verb).await,
        Noun::Item(verb) => item::run(context, *verb).await,
        Noun::Bom(verb) => bom::run(context, *verb).await,
        Noun::WorkOrder(verb) => work_order::run(context, *verb).await,
        Noun::Plan(verb) => plan::run(context, *verb).await,
        Noun::CustomerOrder(order) => customer_order::place(context, *order).await,
        Noun::Promise(query) => customer_order::promise(context, *query).await,
        Noun::Purchase(verb) => purchase::run(context, *verb).await,
        Noun::Import(import) => import::run(context, *import).await,
        Noun::State { plant, fresh } => state::run(context, &plant, fresh).await,
    }
}
