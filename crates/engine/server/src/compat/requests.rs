//! Translates what a request meant at an older API level into explicit fields.

use std::any::Any;

use tonic::Request;

use super::Profile;
use counterfoil_proto::api_level::Change;
use counterfoil_proto::v1 as pb;

/// Returns a request's message, with the fields that give it the meaning that its caller expects.
pub fn translate_request<T: Any>(request: Request<T>, profile: Profile) -> T {
    let mut message = request.into_inner();
    if !profile.has(Change::CandlesByTradingDate) {
        use_utc_days(&mut message);
    }
    if !profile.has(Change::ClosingEntriesMarked) {
        infer_closing_entries(&mut message);
    }
    if !profile.has(Change::ReorderCountsOrdersInTime) {
        count_late_orders(&mut message);
    }
    message
}

fn count_late_orders(request: &mut dyn Any) {
    if let Some(pb::ListReorderRequest { count_late_orders, .. }) = request.downcast_mut() {
        *count_late_orders = true;
    } else if let Some(pb::ListStockPoliciesRequest { count_late_orders, .. }) = request.downcast_mut() {
        *count_late_orders = true;
    }
}

fn infer_closing_entries(request: &mut dyn Any) {
    if let Some(pb::GetTrialBalanceRequest { infer_closing_entries, .. }) = request.downcast_mut() {
        *infer_closing_entries = true;
    }
}

fn use_utc_days(request: &mut dyn Any) {
    if let Some(pb::ListCandlesRequest { utc_days, .. }) = request.downcast_mut() {
        *utc_days = true;
    } else if let Some(pb::StreamCandlesRequest { utc_days, .. }) = request.downcast_mut() {
        *utc_days = true;
    }
}
