//! Redaction of command results.

use super::trades::redact_report;
use counterfoil_proto::v1 as pb;

/// Hides what the caller may not read of a command's result.
pub fn redact_result(
    result: &mut pb::CommandResult,
    reads_account: impl Fn(u64) -> bool,
    reads_plant: impl Fn(u32) -> bool,
) {
    result.balances.retain(|balance| reads_account(balance.account_id));
    if let Some(report) = &mut result.report {
        redact_report(report, &reads_account);
    }
    if let Some(figures) = result.figures.as_deref_mut().filter(|figures| figures.account_id != 0) {
        let is_visible = reads_account(figures.account_id)
            || (figures.counterparty_id != 0 && reads_account(figures.counterparty_id))
            || (figures.plant_id != 0 && reads_plant(figures.plant_id));
        if !is_visible {
            *figures = pb::RejectionFigures { hidden: true, ..Default::default() };
        } else if figures.plant_id != 0 && !reads_plant(figures.plant_id) {
            figures.plant_id = 0;
        }
    }
}
