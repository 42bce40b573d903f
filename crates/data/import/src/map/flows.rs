//! The opening, incoming and outgoing quantities of a stock list.

use crate::base::Question;
use crate::map::header::Header;
use crate::map::headings::Kind;
use crate::notation::vocabulary::{FLOW_QUALIFIERS, INWARD, OPENING, OUTWARD, Words, folded};
use crate::notation::{translations, words};

/// The kind of quantity in a column or a row of a list of stock movements.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flow {
    Opening,
    In,
    Out,
}

/// Returns the role that a heading or a cell names, such as `Qty in`, `Sold` or `本期出库数量`.
pub fn flow(text: &str) -> Option<Flow> {
    as_written(text).or_else(|| as_written(translations(text).first()?))
}

fn as_written(text: &str) -> Option<Flow> {
    if folded(text).contains("instock") {
        return None;
    }
    let rest: String = words::words(text).filter(|word| !FLOW_QUALIFIERS.contains(word)).collect();
    let rest = rest.trim_start_matches(['本', '月']).trim_end_matches(['数', '量']);
    let is_named = |known: &Words| known.contains(rest) || known.contains(rest.trim_start_matches('期'));
    [(Flow::Opening, &OPENING), (Flow::In, &INWARD), (Flow::Out, &OUTWARD)]
        .iter()
        .find(|(_, known)| is_named(known))
        .map(|(flow, _)| *flow)
}

/// Returns the columns of incoming and outgoing quantities, if a stock list has both.
pub fn flows(header: &Header, kind: Kind) -> Option<[usize; 2]> {
    let find = |wanted| header.names.iter().position(|name| flow(name) == Some(wanted));
    (kind == Kind::Stock).then(|| Some([find(Flow::In)?, find(Flow::Out)?])).flatten()
}

/// Returns whether a column holds the opening, incoming or outgoing quantity, in a stock list that has both an incoming
/// and an outgoing column.
pub fn is_term(header: &Header, kind: Kind, column: usize) -> bool {
    flow(&header.name(column)).is_some() && flows(header, kind).is_some()
}

/// Returns the error for a list of movements. `evidence` completes the sentence.
pub fn error(evidence: &str, remedy: &str) -> Question {
    Question::new(format!(
        "is a list of stock movements, not of stock on hand: {evidence}. Import a list with the current balance of \
         each part{remedy}"
    ))
}
