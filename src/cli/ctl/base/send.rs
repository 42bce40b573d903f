//! Sends a command and prints its result.

use super::context::Context;
use super::keys::{Key, one_line};
use super::{earlier_forms, lot_notes, rejection, words};
use crate::cli::error::CliError;
use crate::cli::table::{Facts, Table, amount, nonzero, time};
use crate::cli::terminal::warn;
use crate::client::{api, id_to_hex};

/// The maximum number of missing materials named in an error. A work order can be short of hundreds.
const SHORTAGES_SHOWN: usize = 5;

/// Returns the item that a production command refers to, so that a rejection can name it.
fn item_of(body: &api::command::Body) -> Option<u32> {
    use api::command::Body;
    Some(match body {
        Body::DefineItem(it) => it.asset_id,
        Body::DefineBom(it) => it.product_id,
        Body::ReceiveStock(it) => it.asset_id,
        Body::ReceiveGoods(it) => match it.receipt.as_ref()? {
            api::receive_goods::Receipt::Stock(receipt) => receipt.asset_id,
            api::receive_goods::Receipt::Purchase(_) => return None,
        },
        Body::Disassemble(it) => it.product.as_ref()?.component_id,
        Body::Salvage(it) => it.disassemble.as_ref()?.product.as_ref()?.component_id,
        Body::ReleaseIssuedLot(it) => it.asset_id,
        Body::RevalueStock(it) => it.item_id,
        Body::UpdateItem(it) => it.describe.as_ref()?.asset_id,
        Body::IssueStock(it) => it.asset_id,
        Body::AdjustStock(it) => it.asset_id,
        Body::CountStock(it) => it.asset_id,
        Body::ScrapStock(it) => it.asset_id,
        Body::MoveStock(it) => it.asset_id,
        Body::SetLot(it) => it.asset_id,
        Body::SetStockPolicy(it) => it.item_id,
        Body::ChangeMaterials(it) => it.component_id,
        Body::CreateWorkOrder(it) => it.product_id,
        Body::ReturnMaterials(it) => it.material.as_ref()?.component_id,
        Body::IssueMaterials(it) => match it.materials.as_slice() {
            [one] => one.component_id,
            _ => return None,
        },
        Body::SetPlanLines(it) => match it.set.as_slice() {
            [one] => one.product_id,
            _ => return None,
        },
        _ => return None,
    })
}

impl Context {
    /// Executes a command and prints its result. A rejection is returned as an error that has its own exit code.
    pub async fn execute(&mut self, key: Key, body: api::command::Body) -> Result<(), CliError> {
        self.execute_for_result(key, body).await.map(drop)
    }

    /// Like [`Self::execute`], but also returns the result.
    pub async fn execute_for_result(
        &mut self,
        key: Key,
        body: api::command::Body,
    ) -> Result<api::CommandResult, CliError> {
        // Reject an unsupported output format before sending. Otherwise a user who corrects `--output` and runs the
        // command again would apply it twice.
        self.require_non_spreadsheet()?;
        let id = key.or_random();
        let command = api::Command { id: id.clone(), linked: false, body: Some(body.clone()) };
        let mut result = self.client.execute(command.clone()).await.map_err(|error| key.send_error(error, &id))?;
        if result.rejection() == api::Rejection::IdReused
            && let Some(first) = earlier_forms::first_result(&self.client, command, result.conflicting_sequence).await?
        {
            result = first;
        }
        self.report(&result, Some(&body)).await?;
        Ok(result)
    }

    /// Like [`Self::execute_for_result`], but only previews the command.
    pub async fn preview(&mut self, key: Key, body: api::command::Body) -> Result<api::CommandResult, CliError> {
        self.require_non_spreadsheet()?;
        let command = api::Command { id: key.or_random(), linked: false, body: Some(body.clone()) };
        let result = self.client.preview(command).await?;
        self.report(&result, Some(&body)).await?;
        Ok(result)
    }

    /// Prints a command's result. A rejection is returned as an error with an explanation, which includes the item and
    /// the relevant numbers if `body` is given. If a lookup that printing needs fails, the error still states whether
    /// the command succeeded or was rejected.
    pub async fn report(
        &mut self,
        result: &api::CommandResult,
        body: Option<&api::command::Body>,
    ) -> Result<(), CliError> {
        let printed = self.print_outcome(result).await;
        lot_notes::note_quarantined(self, result, body).await;
        for date in &result.past_dates {
            warn(&format!("{date} is in the past and was not stored; check the year"));
        }
        match printed {
            Err(CliError::Client(error)) => {
                let sequence = result.position.map_or(0, |position| position.sequence);
                let outcome = match result.rejection {
                    0 => "succeeded".to_owned(),
                    reason => format!("was rejected with {}", words::rejection(reason)),
                };
                Err(CliError::Check(format!(
                    "the command {outcome} at sequence {sequence}, but its result cannot be displayed: {error}"
                )))
            }
            Err(CliError::Rejected(mut summary)) => {
                if let Some(item) = body.and_then(item_of) {
                    let item = lot_notes::code_of(self, item).await;
                    summary = format!("{summary} ({item})");
                }
                let numbers = rejection::details(&self.client, &mut self.names, body, result).await;
                Err(rejection::error(&summary, result.rejection, numbers))
            }
            printed => printed,
        }
    }

    /// Prints a command's result. A rejection is returned as an error with only its summary.
    async fn print_outcome(&mut self, result: &api::CommandResult) -> Result<(), CliError> {
        self.print_result(result).await?;
        match (result.rejection, &result.order) {
            (0, _) => match result.quotes.iter().filter(|side| side.rejection != 0).count() {
                0 => Ok(()),
                count => Err(CliError::Check(format!("{count} of {} sides were rejected", result.quotes.len()))),
            },
            (_, None) if result.lacking.is_empty() => Err(CliError::Rejected(self.rejection_summary(result).await)),
            (reason, None) => {
                let lacking = self.format_shortages(&result.lacking).await?;
                Err(CliError::Rejected(format!("{}: {lacking} missing", words::rejection(reason))))
            }
            (reason, Some(order)) => {
                let ended = words::ended(order.status, order.end_reason);
                Err(CliError::Rejected(format!("{}: order {} is {ended}", words::rejection(reason), order.order_id)))
            }
        }
    }

    /// Returns the stored result of the production command with this key, or `None` if there is no key or no such
    /// command. The result may belong to a different command that used the same id, so check that before printing it.
    pub async fn earlier_production_result(&self, key: &Key) -> Result<Option<api::CommandResult>, CliError> {
        let Some(id) = key.id() else { return Ok(None) };
        Ok(self.client.find_command_result(api::CommandScope::Production, 0, id).await?)
    }

    /// Returns the result and the events of the accepted production command with this key. A command whose content
    /// depends on the ledger's state uses them to recognise a retry, or to send the same content again.
    pub async fn earlier_record(
        &self,
        key: &Key,
    ) -> Result<Option<(api::CommandResult, Vec<api::event::Body>)>, CliError> {
        let Some(result) = self.earlier_production_result(key).await? else { return Ok(None) };
        let Some(position) = result.position.filter(|_| result.rejection == 0) else { return Ok(None) };
        let events = self.client.record_events(position.sequence).await?;
        Ok(Some((result, events.into_iter().filter_map(|event| event.body).collect())))
    }

    /// Prints a result in the selected output format.
    pub async fn print_result(&mut self, result: &api::CommandResult) -> Result<(), CliError> {
        if self.printed_json(result)? {
            return Ok(());
        }
        let mut facts = Facts::default();
        facts.add("command", id_to_hex(&result.id));
        facts.add_if(!result.key.is_empty(), "key", one_line(&result.key));
        let outcome = match result.rejection {
            0 if result.position.is_none() => "would succeed (preview)".to_owned(),
            0 => "done".to_owned(),
            reason => format!("rejected: {}", words::rejection(reason)),
        };
        facts.add("result", if result.duplicate { format!("{outcome} (duplicate request)") } else { outcome });
        if let Some(api::Position { term, index, sequence }) = result.position {
            facts.add("sequence", sequence);
            facts.add("log", format!("term {term}, index {index}"));
            facts.add("time", time(result.time));
        }
        let conflict = format!("the command at sequence {} already used this id", result.conflicting_sequence);
        facts.add_if(result.conflicting_sequence != 0, "conflict", conflict);
        facts.add("leg", nonzero(result.rejected_leg));
        facts.add("account", nonzero(result.account_id));
        facts.add("asset", nonzero(result.asset_id));
        facts.add("market", nonzero(result.market_id));
        facts.add("plant", nonzero(result.plant_id));
        facts.add("cancelled", nonzero(result.cancelled_count).map(|count| format!("{count} order(s)")));
        self.add_order_facts(&mut facts, result).await?;
        if let Some(report) = &result.report {
            facts.add("report", report.report_id);
            facts.add("state", words::report_state(report.state));
            facts.add_if(report.settles_at != 0, "settles at", time(report.settles_at));
        }
        facts.add("trade", nonzero(result.trade_id));
        if let Some(order) = &result.work_order {
            let product = self.names.asset_by_id(order.product_id).await?;
            let quantity = |number: u64| amount(number, product.scale);
            facts.add("work order", order.work_order_id);
            facts.add("product", format!("{} {}", quantity(order.quantity), product.code));
            facts.add("state", words::work_order_state(order));
            facts.add("completed", quantity(order.completed));
        }
        facts.print()?;
        self.print_shortages(&result.lacking).await?;
        self.print_quote_results(&result.quotes).await?;
        if result.balances.is_empty() { Ok(()) } else { self.print_balances_after(&result.balances).await }
    }

    async fn print_quote_results(&mut self, results: &[api::QuoteResult]) -> Result<(), CliError> {
        let rows = self.with_markets(results, |result| result.market_id).await?;
        Table::of(&rows)
            .market()
            .text("side", |(result, _)| words::side(result.side))
            .number("order", |(result, _)| nonzero(result.order_id))
            .quantity("open", |result| result.open)
            .text("rejection", |(result, _)| nonzero(result.rejection).map(words::rejection))
            .print_unless_empty()
    }

    /// Prints material shortages, if there are any.
    pub async fn print_shortages(&mut self, lacking: &[api::MaterialShortage]) -> Result<(), CliError> {
        let rows = self.with_assets(lacking, |shortage| shortage.component_id).await?;
        Table::of(&rows)
            .number("work order", |(shortage, _)| shortage.work_order_id)
            .text("missing", |(_, component)| &component.code)
            .amount("quantity", |shortage| shortage.short)
            .print_unless_empty()
    }

    /// Formats material shortages on one line, such as `3 BOLT, 0.5 GLUE`.
    async fn format_shortages(&mut self, lacking: &[api::MaterialShortage]) -> Result<String, CliError> {
        let mut parts = Vec::new();
        for shortage in lacking.iter().take(SHORTAGES_SHOWN) {
            let component = self.names.asset_by_id(shortage.component_id).await?;
            parts.push(format!("{} {}", amount(shortage.short, component.scale), component.code));
        }
        if lacking.len() > SHORTAGES_SHOWN {
            parts.push(format!("{} more", lacking.len() - SHORTAGES_SHOWN));
        }
        Ok(parts.join(", "))
    }

    /// Prints the balances after a command.
    async fn print_balances_after(&mut self, balances: &[api::BalanceLeft]) -> Result<(), CliError> {
        let rows = self.with_assets(balances, |balance| balance.asset_id).await?;
        let table = Table::of(&rows)
            .number("account", |(balance, _)| balance.account_id)
            .text("asset", |(_, asset)| &asset.code)
            .amount("posted", |balance| balance.posted)
            .amount("reserved", |balance| balance.reserved)
            .amount("blocked", |balance| balance.blocked)
            .only_if(balances.iter().any(|balance| balance.blocked != 0))
            .amount("available", |balance| balance.available)
            .names_of("account", "account name");
        self.print(table).await
    }

    /// Adds the state of the order that a command placed or changed, if there is one.
    async fn add_order_facts(&mut self, facts: &mut Facts, result: &api::CommandResult) -> Result<(), CliError> {
        let Some(order) = result.order.filter(|order| order.order_id != 0) else { return Ok(()) };
        let reference = Some(api::order_reference::Reference::OrderId(order.order_id));
        let request = api::GetOrderRequest { order: Some(api::OrderReference { reference }), ..Default::default() };
        let whole = self.client.call(&request).await?.order.unwrap_or_default();
        let market = self.names.market_by_id(whole.market_id).await?;
        facts.add("order", order.order_id);
        facts.add("status", words::ended(order.status, order.end_reason));
        // The result counts only this command's fills. A replaced or cancelled order may also have earlier fills.
        if result.position.is_some_and(|position| position.sequence == order.order_id) {
            facts.add("filled", market.quantity(order.filled));
        } else {
            facts.add("filled", market.quantity(whole.filled.max(order.filled)));
            facts.add_if(order.filled > 0, "filled now", market.quantity(order.filled));
        }
        if order.filled > 0 {
            facts.add("notional", format!("{} {}", market.money(order.filled_notional), market.quote.code));
            facts.add("fees", market.money(order.fees));
        }
        facts.add("open", market.quantity(order.open));
        Ok(())
    }

    /// Prints balances as a table.
    pub async fn print_balances(&mut self, balances: &[api::Balance]) -> Result<(), CliError> {
        if balances.iter().any(|balance| balance.blocked_unknown) {
            warn(&"the blocked quantity is unknown: finding it would require reading more than 400,000 events");
        }
        let rows = self.with_assets(balances, |balance| balance.asset_id).await?;
        let table = Table::of(&rows)
            .number("account", |(balance, _)| balance.account_id)
            .text("asset", |(_, asset)| &asset.code)
            .amount("posted", |balance| balance.posted)
            .amount("reserved", |balance| balance.reserved)
            .amount("available", |balance| balance.available)
            .amount_or_blank("credit", |balance| balance.credit_limit)
            .text("allowed", |(balance, _)| balance.allowed)
            .names_of("account", "account name")
            .amount_or_blank("blocked", |balance| balance.blocked)
            .only_if(self.is_for_spreadsheet() || balances.iter().any(|balance| balance.blocked != 0))
            .text("may issue", |(balance, _)| balance.may_issue.map(|may| if may { "yes" } else { "no" }))
            .only_if(!self.is_for_spreadsheet() && balances.iter().any(|balance| balance.may_issue.is_some()))
            .number("maximum", |(balance, asset)| {
                balance.balance_max.map(|max| crate::cli::table::amount(max, asset.scale))
            })
            .only_if(!self.is_for_spreadsheet() && balances.iter().any(|balance| balance.balance_max.is_some()));
        self.print(table).await
    }
}
