//! Reads the interaction table in docs/reference/market-rules.md, and checks each of its cells against the ledger.

mod actions;
mod columns;
mod rows;
pub mod venue;

use std::collections::BTreeSet;

use counterfoil_core::event::EventBody;
use counterfoil_core::figures::Rejected;
use counterfoil_core::types::{CancelReason, Phase, Sequence};

use columns::{COLUMNS, Scenario};
use rows::{Case, ROWS};

const MANUAL: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/market-rules.md");

/// Returns the heading and the rows of the table whose first column has this heading.
fn table<'a>(page: &'a str, first: &str) -> Vec<Vec<&'a str>> {
    let lines = page.lines().skip_while(|line| !line.starts_with(&format!("| {first} |")));
    let lines = lines.take_while(|line| line.starts_with('|')).filter(|line| !line.starts_with("| ---"));
    lines.map(|line| line.trim_matches('|').split('|').map(str::trim).collect()).collect()
}

/// Returns the word for the first thing that happened to the order, and any rejection or end reason.
fn outcome(case: &Case, priority_before: Option<Sequence>) -> (&'static str, Option<String>) {
    let id = case.order;
    let first = case.venue.events.iter().find_map(|event| match event {
        EventBody::Rejected(Rejected { reason, .. }) => Some(("reject", Some(format!("{reason:?}")))),
        EventBody::Trade(trade) if trade.taker == id => Some(("take", None)),
        EventBody::Trade(trade) if trade.maker == id => Some(("make", None)),
        EventBody::AuctionCalled(_) => Some(("auction", None)),
        // Report `trigger` only for an order that was already open. For a new order, the table shows what the order
        // does after it is triggered.
        EventBody::OrderTriggered(it) if it.order == id && priority_before.is_some() => Some(("trigger", None)),
        EventBody::OrderCancelled(it) if it.order == id => match it.reason {
            CancelReason::Expired => Some(("expire", None)),
            reason => Some(("cancel", Some(format!("{reason:?}")))),
        },
        _ => None,
    });
    first.unwrap_or_else(|| {
        let order = case.venue.bench.ledger.order(id).expect("an order ends only with an event");
        let word = match priority_before {
            None if order.waits() => "wait",
            None => "rest",
            Some(priority) if priority == order.priority => "keep",
            Some(_) => "requeue",
        };
        (word, None)
    })
}

fn run(row: &'static rows::Row, scenario: Scenario) -> (&'static str, Option<String>) {
    let mut case = Case::new(row);
    match scenario {
        Scenario::New(steps) => {
            steps(&mut case);
            outcome(&case, None)
        }
        Scenario::Open(price, steps) => {
            if row.is_for_auction() {
                case.venue.phase(Phase::Auction);
            }
            case.enter(price);
            let Some(priority) = case.venue.bench.ledger.order(case.order).map(|order| order.priority) else {
                return ("-", None);
            };
            case.venue.events.clear();
            steps(&mut case);
            outcome(&case, Some(priority))
        }
    }
}

#[test]
fn every_cell_of_the_manual_is_true() {
    let page = std::fs::read_to_string(MANUAL).unwrap();
    let (cells, legend, words) = (table(&page, "Order"), table(&page, "Column"), table(&page, "Outcome"));
    let first_cells = |table: &[Vec<&str>]| table[1..].iter().map(|row| row[0].to_owned()).collect::<Vec<_>>();
    assert_eq!(cells[0][1..], COLUMNS.map(|(name, _)| name));
    assert_eq!(first_cells(&legend), COLUMNS.map(|(name, _)| name));
    assert_eq!(first_cells(&cells), ROWS.iter().map(|row| row.name).collect::<Vec<_>>());

    let (mut wrong, mut used) = (Vec::new(), BTreeSet::new());
    for (column, (name, scenarios)) in (1..).zip(COLUMNS) {
        let mut reasons = BTreeSet::new();
        for (row, line) in ROWS.iter().zip(&cells[1..]) {
            assert_eq!(line.len(), cells[0].len(), "{} needs a cell in every column", row.name);
            for (number, scenario) in (1..).zip(scenarios) {
                let (word, reason) = run(row, *scenario);
                if word != line[column] {
                    wrong.push(format!("{}, {name} (scenario {number}): {word}, not {}", row.name, line[column]));
                }
                reasons.extend(reason.map(|reason| reason.to_uppercase()));
                used.insert(word.to_owned());
            }
        }
        let listed: BTreeSet<_> =
            legend[column][2].split('`').skip(1).step_by(2).map(|it| it.replace('_', "")).collect();
        if listed != reasons {
            wrong.push(format!("{name}: the reasons are {reasons:?}, not {listed:?}"));
        }
    }
    assert!(wrong.is_empty(), "the ledger and the manual disagree:\n{}", wrong.join("\n"));
    assert_eq!(used, first_cells(&words).into_iter().collect(), "the legend must explain exactly the words in use");
}
