//! The responses that no event produces: rejections, status reports, mass cancel reports and acknowledgements of quotes.

use counterfoil_client::api::{self, Rejection, Side};

use super::failure::{
    Failure, RequestError, STATUS_EXEC_ID, invalid, mass_cancel_report, rejection_id, report_without_order,
};
use super::keys::CL_ORD_ID_BYTES_MAX;
use super::lookup::ANY_ACCOUNT;
use super::order::Order;
use super::queue::{Outcome, Progress, Request, is_retry};
use super::{Orders, quotes, terms};
use crate::codec::{Body, Message, Timestamp};
use crate::error::Error;
use crate::tags;

/// Returns whether a request can have had the `original` result, although it now translates to a different command.
/// That requires a command that depends on the current state of its order or market.
fn can_have_caused(request: &Message, original: &api::CommandResult) -> bool {
    match request.msg_type() {
        "D" => request.get(tags::PRICE).is_none() || request.get(tags::EXPIRE_DATE).is_some(),
        "F" => original.order.as_ref().is_some_and(|order| order.status() == api::OrderStatus::Cancelled),
        msg_type => msg_type == "G",
    }
}

impl Orders {
    /// Decides the outcome of the oldest request. The caller must not have reported the request's events since the
    /// request arrived, because a command whose events are already reported counts as a duplicate. The exception is a
    /// cancellation that was [sent ahead](super::overtaking).
    pub(super) async fn decide(
        &self,
        request: &Request,
        mut results: Result<Vec<api::CommandResult>, Failure>,
    ) -> Result<Progress, Error> {
        // If the order or the market has changed since the first execution, a retry can fail or become a different
        // command. The result of the first execution is then used instead.
        let differs = results.iter().flatten().any(|it| it.rejection() == Rejection::IdReused);
        if (results.is_err() || differs)
            && is_retry(&request.message)
            && request.account_id != ANY_ACCOUNT
            && let Some(original) = self.reporter.lookup.result(request.account_id, request.cl_ord_id()).await?
            && (results.is_err() || can_have_caused(&request.message, &original))
        {
            results = Ok(vec![original]);
        }
        let results = match results {
            Ok(results) => results,
            Err(failure) => return Ok(Progress::Decided(0, Outcome::Failure(failure))),
        };
        // A command that reuses an id creates no record. Its rejection waits for the report of the first command.
        let sequence_of =
            |result: &api::CommandResult| result.position.map_or(result.conflicting_sequence, |it| it.sequence);
        let sequence = results.iter().map(sequence_of).max().unwrap_or(0);
        // A result's `duplicate` flag is unreliable here, because the gateway itself retries after a change of leader.
        let cancellation = request.cancellation.as_ref();
        let is_duplicate =
            sequence <= cancellation.and_then(|it| it.sent_after).unwrap_or(self.reporter.cursor.reported);
        let rejection = results.iter().find(|result| result.rejection != 0).map(api::CommandResult::rejection);
        let count = results.iter().map(|result| u64::from(result.cancelled_count)).sum::<u64>()
            + cancellation.map_or(0, |it| it.cancelled);
        let outcome = match rejection {
            Some(rejection) if count > 0 && request.message.msg_type() == "q" => {
                let executed = results.iter().filter(|result| result.rejection == 0);
                let sequence = executed.filter_map(|result| Some(result.position?.sequence)).max().unwrap_or(0);
                return Ok(Progress::Decided(sequence, Outcome::MassCancel { count, failure: Some(rejection.into()) }));
            }
            // The event stream may omit a denial, so the response does not wait for it.
            Some(denial @ Rejection::NotAllowed) => return Ok(Progress::Decided(0, Outcome::Failure(denial.into()))),
            Some(rejection) => Outcome::Failure(rejection.into()),
            None if is_duplicate && !is_retry(&request.message) => Outcome::Failure(Rejection::IdReused.into()),
            None if request.message.msg_type() == "q" => Outcome::MassCancel { count, failure: None },
            None if quotes::is_quote_request(&request.message) => {
                Outcome::Quotes(results.into_iter().flat_map(|result| result.quotes).collect())
            }
            None if is_duplicate && (differs || request.message.flag(tags::POSS_RESEND)) => Outcome::Status,
            None => Outcome::Success,
        };
        Ok(Progress::Decided(sequence, outcome))
    }

    /// Appends the response to a decided request whose events have all been reported.
    pub(super) async fn complete(&mut self, request: &Request, out: &mut Vec<Body>) -> Result<(), Error> {
        let (message, Progress::Decided(sequence, outcome)) = (&request.message, &request.progress) else {
            unreachable!("only a decided request is completed");
        };
        self.reporter.cursor.mark_sent(*sequence);
        let first = out.len();
        match outcome {
            Outcome::Success => {}
            Outcome::Failure(failure) => {
                self.has_lost_lease |= *failure == Rejection::LeaseEnded.into() && !is_retry(message);
                // An order that has ended stays ended. Other reasons without a record could change.
                let has_no_record = *sequence == 0 || *failure == Rejection::IdReused.into();
                self.must_replicate |= has_no_record && !matches!(failure, Failure::Ended(_));
                out.push(Box::pin(self.rejection(request, failure)).await?);
            }
            Outcome::MassCancel { count, failure: Some(failure) } => {
                out.push(failure.response(message, None).with(tags::TOTAL_AFFECTED_ORDERS, count));
            }
            Outcome::MassCancel { count, failure: None } => out.push(
                mass_cancel_report(message, sequence)
                    .with_some(tags::MASS_CANCEL_RESPONSE, message.get(tags::MASS_CANCEL_REQUEST_TYPE))
                    .with(tags::TOTAL_AFFECTED_ORDERS, count),
            ),
            Outcome::Quotes(results) => out.extend(quotes::acknowledgement(message, results)),
            Outcome::Status => match Box::pin(self.status(message)).await {
                Ok(reports) => out.extend(reports),
                Err(error) => out.push(error.into_failure()?.response(message, None)),
            },
        }
        // A gateway that failed may have sent this response already.
        if message.flag(tags::POSS_DUP_FLAG) && self.reporter.cursor.uncertain >= (*sequence).max(1) {
            out[first..].iter_mut().for_each(|response| response.push_header(tags::POSS_RESEND, 'Y'));
        }
        Ok(())
    }

    async fn rejection(&mut self, request: &Request, failure: &Failure) -> Result<Body, Error> {
        let (message, cache) = (&request.message, &self.reporter.cache);
        let order = match (message.msg_type(), &request.order) {
            // The rejection of a duplicate shows the existing order, which the client must not regard as rejected.
            ("D", _) if !matches!(failure, Failure::Throttled | Failure::EarlierDay) => {
                let mut existing = self.todays_order(request.cl_ord_id()).cloned();
                if existing.is_none()
                    && *failure == Failure::from(Rejection::IdReused)
                    && let Some(id) = self
                        .reporter
                        .lookup
                        .order_id_in(vec![request.account_id, ANY_ACCOUNT], request.cl_ord_id())
                        .await?
                {
                    existing = self.order_by_id(id).await?;
                }
                if let Some(order) = existing {
                    let instrument = self.reporter.instruments.by_id(order.terms.market_id).await?;
                    let order = Order { cl_ord_id: request.cl_ord_id().to_owned(), ..order };
                    let report = order.report(&instrument, '8', rejection_id(message), Timestamp::now());
                    return Ok(Failure::from(Rejection::IdReused).add_to_report(report));
                }
                None
            }
            ("F" | "G", Some(order)) if order.id != 0 => Some(cache.get(order.id).unwrap_or(order).clone()),
            // The order was still in flight when the request arrived.
            ("F" | "G", Some(order)) => {
                match self.todays_order(message.get(tags::ORIG_CL_ORD_ID).unwrap_or_default()) {
                    Some(order) => Some(order.clone()),
                    None => {
                        let entry = self.reporter.lookup.result(request.account_id, &order.cl_ord_id).await?;
                        entry.and_then(|entry| cache.get(entry.order?.order_id)).cloned()
                    }
                }
            }
            _ => None,
        };
        Ok(failure.response(message, order.as_ref()))
    }

    async fn status(&mut self, request: &Message) -> Result<Vec<Body>, RequestError> {
        if request.msg_type() == "AF" {
            return self.mass_status(request).await;
        }
        let order = self.find_order(request, tags::CL_ORD_ID).await?;
        if order.id == 0 {
            return Err(Rejection::UnknownOrder.into());
        }
        if order.is_quote && request.get(tags::ORDER_ID).is_none() {
            return Err(invalid("a QuoteID can have several quotes; use OrderID(37) or OrderMassStatusRequest").into());
        }
        let instrument = self.reporter.instruments.by_id(order.terms.market_id).await?;
        let order = self.reporter.cache.get(order.id).unwrap_or(&order);
        let report = order.report(&instrument, 'I', STATUS_EXEC_ID, Timestamp::now());
        Ok(vec![report.with_some(tags::ORD_STATUS_REQ_ID, request.get(tags::ORD_STATUS_REQ_ID))])
    }

    async fn mass_status(&mut self, request: &Message) -> Result<Vec<Body>, RequestError> {
        let (account_id, side) = (self.account(request).await?, terms::side_filter(request)?);
        let market_id = self.market_scope(request, tags::MASS_STATUS_REQ_TYPE).await?;
        let request_id = request.get(tags::MASS_STATUS_REQ_ID).unwrap_or_default();
        // The length is limited because every report repeats the id.
        if self.config.encoding.len_of(request_id) > CL_ORD_ID_BYTES_MAX {
            return Err(invalid(format!("MassStatusReqID(584) must have at most {CL_ORD_ID_BYTES_MAX} bytes")).into());
        }
        let mut reports = Vec::new();
        self.reporter.read_open_orders().await?;
        for order in self.reporter.cache.open() {
            if account_id.is_none_or(|id| id == order.terms.account_id)
                && [0, order.terms.market_id].contains(&market_id)
                && [Side::Unspecified, order.terms.side()].contains(&side)
            {
                let instrument = self.reporter.instruments.by_id(order.terms.market_id).await?;
                reports.push(order.report(&instrument, 'I', STATUS_EXEC_ID, Timestamp::now()));
            }
        }
        let count = reports.len();
        if count == 0 {
            reports.push(report_without_order(request, 'I', STATUS_EXEC_ID).with(tags::TEXT, "no open orders"));
        }
        for (number, report) in (1..).zip(&mut reports) {
            report.push(tags::MASS_STATUS_REQ_ID, request_id);
            report.push(tags::TOT_NUM_REPORTS, count);
            report.push(tags::LAST_RPT_REQUESTED, if number >= count { 'Y' } else { 'N' });
        }
        Ok(reports)
    }
}
