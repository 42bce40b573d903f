//! `ctl production`: plants, items, bills of materials, work orders, plans, purchases, and the state of it all.

mod bom;
mod capacity;
mod customer_order;
mod demand;
mod details;
mod firm;
mod import;
mod item;
mod materials;
mod plan;
mod plant;
mod purchase;
mod purchase_order;
mod requirements;
mod settings;
mod state;
mod work_order;

pub(super) use self::materials::material;
pub use self::plant::weekdays;
use super::{Context, Fresh};
use crate::cli::CliError;
use crate::client::dates;

#[derive(Debug, clap::Subcommand)]
pub enum Noun {
    /// Where things are made
    #[command(subcommand)]
    Plant(plant::Verb),
    /// How materials and products are planned
    #[command(subcommand)]
    Item(Box<item::Verb>),
    /// What products are made of
    #[command(subcommand)]
    Bom(Box<bom::Verb>),
    /// Runs of a bill of materials
    #[command(subcommand)]
    WorkOrder(Box<work_order::Verb>),
    /// What is to be there and when, what it requires, and the orders for it
    #[command(subcommand)]
    Plan(Box<plan::Verb>),
    /// Enter what a customer orders: a plan that his deliveries use up
    CustomerOrder(Box<customer_order::CustomerOrder>),
    /// Say what can be promised of an item, and from when on
    Promise(Box<customer_order::Promise>),
    /// What is to be bought, until it came; and purchase orders
    #[command(subcommand)]
    Purchase(Box<purchase::Verb>),
    /// Define parts and bills of materials from files, and count stock from them
    Import(Box<import::Import>),
    /// Show a plant's plans, orders, planned purchases, shortages, work in progress and stock, at one sequence
    State {
        /// Name or id
        plant: String,
        #[command(flatten)]
        fresh: Fresh,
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
        Noun::Promise(ask) => customer_order::promise(context, *ask).await,
        Noun::Purchase(verb) => purchase::run(context, *verb).await,
        Noun::Import(import) => import::run(context, *import).await,
        Noun::State { plant, fresh } => state::run(context, &plant, fresh).await,
    }
}

/// A day of the command line.
fn day(text: &str) -> Result<i32, dates::DateError> {
    dates::parse(text)
}
