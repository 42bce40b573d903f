//! Checks the details of the rejections that random commands cause.

use counterfoil_core::Rejection;
use counterfoil_core::command::{Body, Command};
use counterfoil_core::figures::{Figure, Rejected};
use counterfoil_testkit::fold::Fold;

/// Returns the value of the figure that matches a pattern.
macro_rules! figure {
    ($rejected:expr, $($kind:ident)|+) => {
        $rejected.figures.iter().find_map(|figure| if let $(Figure::$kind(it))|+ = figure { Some(*it) } else { None })
    };
}

/// Asserts that the details justify the rejection, and that they agree with the balances that the postings give.
pub fn check(rejected: &Rejected, command: &Command, level: u32, fold: &Fold) {
    if level <= 3 {
        assert!(rejected.figures.is_empty(), "a released level must not record figures: {rejected:?}");
        return;
    }
    if let Some(limit) = figure!(rejected, Maximum | OrderLimit | OpenLimit | PositionLimit) {
        assert!(figure!(rejected, Requested) > Some(limit), "{rejected:?}");
    }
    if rejected.reason == Rejection::NotionalBelowMin {
        assert!(figure!(rejected, Requested).unwrap() < figure!(rejected, Minimum).unwrap(), "{rejected:?}");
    }
    if !matches!(rejected.reason, Rejection::InsufficientAvailable | Rejection::ProceedsSpent) {
        return;
    }
    let available = figure!(rejected, Available).unwrap_or_else(|| panic!("no balance explains {command:?}"));
    let credit = figure!(rejected, CreditLimit).unwrap_or(0);
    assert!(figure!(rejected, Required).unwrap_or(0) > available + credit, "{rejected:?}");
    // Other commands can fail after postings that were rolled back.
    if matches!(command.body, Body::NewOrder(_) | Body::IssueStock(_) | Body::ScrapStock(_)) {
        let key = figure!(rejected, Account).zip(figure!(rejected, Asset)).expect("an account and an asset");
        let posted = fold.balances.get(&key).map_or(0, |balance| i128::from(balance.posted));
        let unavailable = figure!(rejected, Reserved).unwrap_or(0) + figure!(rejected, Blocked).unwrap_or(0);
        assert_eq!(available + unavailable, posted, "{rejected:?}");
    }
}
