//! Runs each case of the `core` benchmark once, for instruction counting. See `benches/instructions`.
//!
//! Without an argument, this program lists the cases. `instructions INDEX` runs one case and prints its number of
//! commands.

use std::hint::black_box;

use counterfoil_core::command::Proposal;

use counterfoil_testkit::flow::{Driver, PER_PROPOSAL};

/// The number of proposals per case, large enough to include the amortised cost of infrequent work.
const COUNT: usize = 200;

fn main() {
    // Skip the option that `cargo bench` adds.
    let position = std::env::args().skip(1).find(|argument| !argument.starts_with('-'));
    let Some(position) = position.and_then(|position| position.parse::<usize>().ok()) else {
        for case in counterfoil_testkit::cases::ALL.map(|make| make(COUNT)) {
            println!("{}, {}", case.group, case.name);
        }
        return;
    };
    let case = counterfoil_testkit::cases::ALL.get(position).expect("no case has this index")(COUNT);
    counted(&mut (case.driver)(), &case.proposals);
    println!("{}", case.proposals.len() * PER_PROPOSAL);
}

/// Only the instructions executed inside this function are counted.
#[inline(never)]
fn counted(driver: &mut Driver, proposals: &[Proposal]) {
    for proposal in proposals {
        black_box(driver.apply(proposal));
    }
}
