//! Runs the reads that resolve a command's lots.

use futures::future::BoxFuture;

use super::batch::DrawTotals;
use super::by_products::ByProducts;
use super::disassembly::Disassembly;
use super::material_return::MaterialReturn;
use super::outcome::{Failure, Selection, has_role};
use super::own_lots::{SourceId, Withdrawal};
use super::provenance::Search;
use crate::errors::ApiError;
use crate::history::History;
use crate::limits::ARCHIVE_RESULT_TIMEOUT;
use crate::reads::Reads;
use counterfoil_core::command::{Body, CommandKey, LotResolution, Material, RecoveredPart, ReturnMaterials};
use counterfoil_core::types::{Code, PrincipalId, Role, Sequence, WorkOrderId};
use counterfoil_core::{Ledger, Rejection};
use counterfoil_proto::convert::request::Consistency;

/// A command whose lots depend on the history.
#[derive(Debug, Clone)]
pub enum LotCommand {
    Disassembly(Disassembly),
    Withdrawal(Withdrawal),
    MaterialReturn(WorkOrderId, Material),
}

impl LotCommand {
    /// Returns `None` for any other kind of command.
    pub fn of(body: &Body) -> Option<Self> {
        Some(match body {
            Body::Disassemble(it) => Self::Disassembly(Disassembly::new(it)),
            Body::UndoCompletion(it) => Self::Withdrawal(Withdrawal {
                from: SourceId::WorkOrder(it.work_order),
                quantity: it.good,
                lot: it.lot,
                follows_issue_order: false,
            }),
            Body::ReturnPurchase(it) => Self::Withdrawal(Withdrawal {
                from: SourceId::Purchase(it.purchase),
                quantity: it.quantity,
                lot: it.lot,
                follows_issue_order: false,
            }),
            Body::ReturnMaterials(it) => Self::MaterialReturn(it.work_order, it.material),
            _ => return None,
        })
    }

    /// Returns whether the ledger requires `resolution`. Otherwise the command applies as it was sent.
    pub fn depends_on(&self, resolution: &LotResolution) -> bool {
        matches!(self, Self::Disassembly(_)) || *resolution != LotResolution::default()
    }
}

/// Resolves commands against this node's state and history. Cheap to clone.
#[derive(Debug, Clone)]
pub struct LotResolver {
    pub reads: Reads,
    pub history: History,
}

impl LotResolver {
    /// Returns whether a command requires a resolution. A retry does not, nor does a supplier return without lots.
    pub async fn is_required(&self, key: CommandKey, command: LotCommand) -> Result<bool, ApiError> {
        let inspect = move |ledger: &Ledger| {
            let is_untracked = matches!(command, LotCommand::Withdrawal(it @ Withdrawal { from: SourceId::Purchase(_), .. }) if it.is_untracked(ledger));
            (!is_untracked).then(|| ledger.horizons().keys)
        };
        let state = self.reads.inspect(Consistency::Stale, inspect).await?;
        let Some(horizon) = state.value else { return Ok(false) };
        let first_use = self.history.read(move |reader| reader.command(&key, horizon, state.sequence)).await?;
        Ok(first_use.is_none())
    }

    /// Loads the archived history that a command's resolution reads into the cache.
    pub async fn prefetch(&self, command: &LotCommand, by: PrincipalId) -> Result<(), ApiError> {
        if self.history.archived_through() > Sequence(0) {
            self.resolve(command, by).await?;
        }
        Ok(())
    }

    /// Returns the resolution to attach to a command. Every error is retryable, because earlier commands of the same
    /// request may have been applied.
    pub async fn resolve(&self, command: &LotCommand, by: PrincipalId) -> Result<LotResolution, ApiError> {
        let mut command = command.clone();
        if let LotCommand::Withdrawal(withdrawal) = &mut command {
            withdrawal.follows_issue_order = true;
        }
        let rejection = match self.select(command, by).await {
            Ok(selection) => return Ok(selection.resolution),
            Err(Failure::Rule(rejection, _)) => rejection,
            Err(Failure::Denied) => Rejection::NotAllowed,
            Err(Failure::Read(ApiError::HistoryLost(_))) => Rejection::HistoryArchived,
            Err(Failure::Read(error)) => return Err(error),
        };
        Ok(LotResolution { rejection: Some(rejection), ..LotResolution::default() })
    }

    /// Selects a command's lots, as of the last event that this node has applied.
    pub fn select(&self, command: LotCommand, by: PrincipalId) -> BoxFuture<'_, Result<Selection, Failure>> {
        match command {
            LotCommand::Disassembly(disassembly) => Box::pin(self.select_parts(disassembly, by)),
            LotCommand::Withdrawal(withdrawal) => Box::pin(self.select_lot(withdrawal, by)),
            LotCommand::MaterialReturn(order, material) => Box::pin(self.select_issued_lot(order, material, by)),
        }
    }

    async fn select_issued_lot(
        &self,
        work_order: WorkOrderId,
        material: Material,
        by: PrincipalId,
    ) -> Result<Selection, Failure> {
        let inspect = move |ledger: &Ledger| match MaterialReturn::of(&ReturnMaterials { work_order, material }, ledger)
        {
            Some(request) if !has_role(ledger, by, Role::Planner, request.plant) => Err(Failure::Denied),
            request => Ok(request),
        };
        let state = self.reads.inspect(Consistency::Stale, inspect).await?;
        let last = state.sequence;
        let Some(request) = state.value? else { return Ok(Selection::default()) };
        let draws = self.draws_from(work_order, last, request.has_several_lots()).await?;
        let resolution = match request.select(&draws) {
            Ok(lot) => LotResolution { lot, ..LotResolution::default() },
            Err(reason) => LotResolution { rejection: Some(reason), ..LotResolution::default() },
        };
        Ok(Selection { resolution, ..Selection::default() })
    }

    /// Returns the draws from an order, as a disassembly counts them. `with_guesses` adds those of other orders that
    /// may belong to this one.
    async fn draws_from(&self, id: WorkOrderId, last: Sequence, with_guesses: bool) -> Result<DrawTotals, Failure> {
        let scope = move |ledger: &Ledger| {
            let product = ledger.work_order(id)?.order.product;
            let plants: Vec<_> = ledger.plants_holding(product).map(|plant| plant.id).collect();
            Some((product, plants, ledger.valued_since()))
        };
        let state = self.reads.inspect(Consistency::Stale, scope).await?;
        let Some((item, plants, valued_since)) = state.value else { return Ok(DrawTotals::default()) };
        let search = self.history.read_within(ARCHIVE_RESULT_TIMEOUT, move |reader| {
            let search = Search { item, plants: &plants, work_order: Some(id), valued_since, last };
            let mut provenance = search.read_for_order(reader, id)?;
            if with_guesses {
                search.add_guesses(reader, id, &mut provenance)?;
            }
            Ok(provenance)
        });
        let provenance = search.await?;
        if provenance.is_truncated {
            let message = "the history of the order's products is too long to read; use a stock adjustment";
            return Err(Failure::rule(Rejection::PartsUnknown, "work_order_id", message));
        }
        let count = move |ledger: &Ledger| provenance.portions(ledger, &[], None).1;
        Ok(self.reads.inspect(Consistency::Stale, count).await?.value)
    }

    async fn select_parts(&self, disassembly: Disassembly, by: PrincipalId) -> Result<Selection, Failure> {
        let state = self.reads.inspect(Consistency::Stale, move |ledger| disassembly.locate(ledger, by)).await?;
        let products = state.value?;
        let last = state.sequence;
        let search =
            self.history.read_within(ARCHIVE_RESULT_TIMEOUT, move |reader| products.with_history(reader, last));
        let products = search.await?;
        let inspect = move |ledger: &Ledger| products.select(ledger);
        self.reads.inspect(Consistency::Stale, inspect).await?.value
    }

    async fn select_lot(&self, withdrawal: Withdrawal, by: PrincipalId) -> Result<Selection, Failure> {
        let inspect = move |ledger: &Ledger| match withdrawal.source(ledger) {
            Some(source) if !has_role(ledger, by, Role::Planner, source.plant) => Err(Failure::Denied),
            source => Ok(source),
        };
        let state = self.reads.inspect(Consistency::Stale, inspect).await?;
        let last = state.sequence;
        let lot = match state.value? {
            Some(source) => {
                let draws = match withdrawal.from {
                    SourceId::WorkOrder(id) => self.draws_from(id, last, false).await?,
                    SourceId::Purchase(_) => DrawTotals::default(),
                };
                self.history
                    .read_within(ARCHIVE_RESULT_TIMEOUT, move |reader| source.select(draws, reader, last))
                    .await??
            }
            None => withdrawal.lot,
        };
        let parts = match withdrawal.from {
            SourceId::WorkOrder(id) => self.select_by_products(id, lot).await?,
            SourceId::Purchase(_) => Vec::new(),
        };
        Ok(Selection { resolution: LotResolution { lot, parts, ..LotResolution::default() }, ..Selection::default() })
    }

    async fn select_by_products(&self, id: WorkOrderId, lot: Option<Code>) -> Result<Vec<RecoveredPart>, ApiError> {
        let state = self.reads.inspect(Consistency::Stale, move |ledger| ByProducts::of(ledger, id)).await?;
        let (Some(by_products), last) = (state.value, state.sequence) else { return Ok(Vec::new()) };
        self.history.read_within(ARCHIVE_RESULT_TIMEOUT, move |reader| by_products.lots(lot, reader, last)).await
    }
}
