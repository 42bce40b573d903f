//! A running operation: queries and commands on the caller's behalf.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use prost::Message as _;
use tonic::{Code, Request, Status};

use crate::auth::authenticate::Caller;
use crate::auth::command_ids::SharedIds;
use crate::batch::OperationTerms;
use crate::commands::Commands;
use crate::errors::ApiError;
use crate::history::{EventReader, History};
use crate::lots::{Failure, LotCommand, Selection};
use crate::query::QueryRpcs;
use crate::sequencer::ProductionLock;
use counterfoil_core::digest::hash64;
use counterfoil_core::types::{CommandId, Sequence};
use counterfoil_machine as machine;
use counterfoil_proto::convert::{self, Invalid, Reason, event, id_bytes, keys};
use counterfoil_proto::rpc::UnaryRequest;
use counterfoil_proto::v1 as pb;

/// The services that operations use.
pub(super) struct Backend {
    pub commands: Commands,
    pub queries: QueryRpcs,
    pub history: History,
}

/// One call of an operation.
pub(super) struct Operation {
    backend: Arc<Backend>,
    caller: Caller,
    timeout: Duration,
    /// If set, commands are not forwarded: after a leader change, the whole operation starts again.
    is_on_leader: bool,
    request: Option<RequestIdentity>,
    /// The error of a request that is valid only as a retry.
    refusal: Option<Invalid>,
    lock: Option<ProductionLock>,
}

/// The values that a retry of a request repeats.
struct RequestIdentity {
    id: Bytes,
    hash: u64,
}

/// The command that first used an id. It may be unrelated to the operation.
pub(super) struct Attempt {
    pub result: pb::CommandResult,
    /// Whether the command carried the hash of this operation's request.
    pub is_same_request: bool,
    /// Whether the command is older than request hashes, which came with compound keys.
    pub predates_hashes: bool,
    /// The events are not redacted, so do not return them.
    pub events: Vec<pb::event::Body>,
}

/// Defines queries that are authorized and redacted as if the caller had sent them.
macro_rules! reads {
    ($($rpc:ident($request:ident) -> $response:ident;)*) => {
        impl Operation {$(
            pub fn $rpc(&self, message: pb::$request) -> BoxFuture<'_, Result<pb::$response, Status>> {
                let mut request = Request::new(message);
                request.extensions_mut().insert(self.caller.clone());
                Box::pin(async { Ok(self.backend.queries.$rpc(request).await?.into_inner()) })
            }
        )*}
    };
}

reads! {
    get_account(GetAccountRequest) -> GetAccountResponse;
    get_asset(GetAssetRequest) -> GetAssetResponse;
    get_command_result(GetCommandResultRequest) -> GetCommandResultResponse;
    get_item(GetItemRequest) -> GetItemResponse;
    get_order(GetOrderRequest) -> GetOrderResponse;
    get_plan(GetPlanRequest) -> GetPlanResponse;
    get_purchase(GetPurchaseRequest) -> GetPurchaseResponse;
    get_recall(GetRecallRequest) -> GetRecallResponse;
    list_recall(ListRecallRequest) -> ListRecallResponse;
    get_requirements(GetRequirementsRequest) -> GetRequirementsResponse;
    get_transfer(GetTransferRequest) -> GetTransferResponse;
    get_trial_balance(GetTrialBalanceRequest) -> GetTrialBalanceResponse;
    get_work_order(GetWorkOrderRequest) -> GetWorkOrderResponse;
    list_balances(ListBalancesRequest) -> ListBalancesResponse;
}

impl Operation {
    pub const fn new(backend: Arc<Backend>, caller: Caller, timeout: Duration) -> Self {
        Self { backend, caller, timeout, is_on_leader: false, request: None, refusal: None, lock: None }
    }

    /// Marks the operation as running on the leader.
    pub fn on_leader(self) -> Self {
        Self { is_on_leader: true, ..self }
    }

    /// Makes the hash of `request` the fingerprint of the command with this id.
    pub fn identified_by<Q: UnaryRequest>(self, id: &Bytes, request: &Q) -> Self {
        let mut bytes = Q::PATH.as_bytes().to_vec();
        bytes.extend_from_slice(&request.to_bytes());
        Self { request: Some(RequestIdentity { id: id.clone(), hash: hash64(&bytes) }), ..self }
    }

    /// Makes an operation on the leader fail with `refusal`, unless its command is a [retry](crate::old_retries).
    pub fn only_as_retry(self, refusal: Invalid) -> Self {
        Self { refusal: Some(refusal), ..self }
    }

    /// Checks that the caller may use this id, and allows the [`step_id`]s that derive from it.
    pub fn with_steps_of(self, id: &[u8]) -> Result<Self, ApiError> {
        SharedIds::of(&self.caller).check(id, &self.caller)?;
        Ok(Self { caller: self.caller.with_derived_ids(), ..self })
    }

    /// Excludes all other production commands until the operation ends. Only the leader can do so.
    pub async fn exclusive(mut self) -> Result<Self, Status> {
        if self.is_on_leader {
            self.lock = Some(self.backend.commands.sequencer.lock_production().await?);
        }
        Ok(self)
    }

    /// Returns the request hash that the command with this id carries.
    pub fn request_hash(&self, id: &Bytes) -> Option<u64> {
        let request = self.request.as_ref().filter(|request| request.id == *id)?;
        self.is_on_leader.then_some(request.hash)
    }

    /// Returns the history. Its reads are not authorized or redacted, so do not return their results.
    pub fn history(&self) -> &History {
        &self.backend.history
    }

    /// Selects a command's lots. The state is current after any query.
    pub async fn select_lots(&self, command: LotCommand) -> Result<Selection, Failure> {
        self.backend.commands.sequencer.resolver().select(command, self.caller.id()).await
    }

    /// Executes a command as the caller.
    pub async fn execute(&self, id: Bytes, body: pb::command::Body) -> Result<pb::CommandResult, Status> {
        let command = validated(id, body)?;
        if let Some(hash) = self.request_hash(&command.id) {
            let result = self.submit(command.clone(), Some(hash)).await?;
            // A used id may belong to a first attempt without a hash, from an earlier release.
            if result.rejection() != pb::Rejection::IdReused {
                return Ok(result);
            }
        }
        self.submit(command, None).await
    }

    /// Like [`Self::execute`], but if the command has a request hash, only the same request counts as a first attempt.
    pub async fn execute_strictly(&self, id: Bytes, body: pb::command::Body) -> Result<pb::CommandResult, Status> {
        let hash = self.request_hash(&id);
        self.submit(validated(id, body)?, hash).await
    }

    fn submit(&self, command: pb::Command, hash: Option<u64>) -> BoxFuture<'_, Result<pb::CommandResult, Status>> {
        Box::pin(async move {
            let commands = &self.backend.commands;
            let encoded = if self.is_on_leader {
                let terms = OperationTerms { request_hash: hash, refusal: self.refusal.as_ref() };
                commands.execute_for_operation(command, terms, self.lock.as_ref(), &self.caller).await?
            } else {
                let request = pb::ExecuteRequest { command: Some(command) };
                commands.execute_on_leader(request, &self.caller, false, self.timeout).await?
            };
            let response = pb::ExecuteResponse::decode(encoded.get_ref().as_bytes());
            Ok(response.expect("this node encoded the response").result.expect("an executed command has a result"))
        })
    }

    /// Returns the command that has used this id, if the caller may read its result. Also validates the id.
    pub async fn earlier(
        &self,
        scope: pb::CommandScope,
        account_id: u64,
        id: &Bytes,
    ) -> Result<Option<Attempt>, Status> {
        let request =
            pb::GetCommandResultRequest { scope: scope.into(), account_id, id: id.clone(), consistency: None };
        let Some(response) = found(self.get_command_result(request).await)? else { return Ok(None) };
        let result = response.result.expect("a stored command has a result");
        let sequence = Sequence(result.position.expect("a stored result has a position").sequence);
        let record =
            self.backend.history.read(move |reader| EventReader::new(reader).record(sequence).cloned()).await?;
        let events = event::events(record.view(), record.sequence).filter_map(|event| event.body).collect();
        let is_same_request = record.origin.is_some_and(|origin| Some(origin.fingerprint) == self.request_hash(id));
        let predates_hashes = record.origin.is_some_and(|origin| !origin.has_compound_keys);
        Ok(Some(Attempt { result, is_same_request, predates_hashes, events }))
    }

    /// Returns the first event of the production command that has used this id.
    pub async fn earlier_production_event(&self, id: &Bytes) -> Result<Option<pb::event::Body>, Status> {
        let attempt = self.earlier(pb::CommandScope::Production, 0, id).await?;
        Ok(attempt.and_then(|attempt| attempt.events.into_iter().next()))
    }

    /// Returns an asset's code, for an error message.
    pub async fn asset_code(&self, asset_id: u32) -> Result<String, Status> {
        let key = Some(pb::get_asset_request::Key::AssetId(asset_id));
        let response = self.get_asset(pb::GetAssetRequest { key, consistency: None }).await?;
        Ok(response.asset.expect("the asset was found").code)
    }
}

impl Attempt {
    /// Returns whether no other command can have the id. A denial does not use up its id.
    pub fn uses_id(&self) -> bool {
        self.result.rejection() != pb::Rejection::NotAllowed
    }
}

fn validated(id: Bytes, body: pb::command::Body) -> Result<pb::Command, ApiError> {
    let command = pb::Command { id, linked: false, body: Some(body) };
    convert::command::command(&command).map_err(in_request)?;
    Ok(command)
}

/// Converts a `NOT_FOUND` error to `None`.
pub(super) fn found<T>(response: Result<T, Status>) -> Result<Option<T>, Status> {
    match response {
        Err(status) if status.code() == Code::NotFound => Ok(None),
        response => response.map(Some),
    }
}

/// Returns the error for an invalid field of an operation's request.
pub(super) fn invalid(field: &str, reason: Reason, message: impl Into<String>) -> Status {
    ApiError::from(Invalid::new(field, reason, message)).into()
}

/// The starts of field paths that differ between a command and the request of its operation.
const REQUEST_PATHS: [(&str, &str); 4] = [
    ("set_plan_lines.set", "lines"),
    ("update_item.describe.", ""),
    ("reverse_transfer.transfer.", ""),
    ("reverse_transfer.original_id", "transfer_id"),
];

/// Attributes a command's validation error to the field of the operation's request.
fn in_request(error: Invalid) -> ApiError {
    let path = error.field.as_str();
    let renamed =
        REQUEST_PATHS.iter().find_map(|(from, to)| path.strip_prefix(*from).map(|rest| format!("{to}{rest}")));
    let field = renamed.unwrap_or_else(|| path.split_once('.').map_or(path, |(_, field)| field).to_owned());
    ApiError::Invalid(Invalid { field, ..error })
}

/// Returns an id for a command whose effect, not its id, shows a later attempt that it was executed.
pub(super) fn random_id() -> Bytes {
    id_bytes(keys::generated_id((u128::from(machine::random()) << u64::BITS) | u128::from(machine::random())))
}

/// Returns the id of a further command of the operation with this id. It equals the Rust client's `derived_id`, with
/// which older clients sent the same commands.
pub(super) fn step_id(label: &[u8], id: &[u8], numbers: &[u64]) -> Bytes {
    let mut hasher = blake3::Hasher::new();
    let mut add = |part: &[u8]| {
        hasher.update(&(part.len() as u64).to_le_bytes());
        hasher.update(part);
    };
    add(label);
    add(&id_bytes(keys::id_of(id)));
    for number in numbers {
        add(&number.to_le_bytes());
    }
    let hash = hasher.finalize();
    id_bytes(CommandId(u128::from_be_bytes(std::array::from_fn(|index| hash.as_bytes()[index])).max(1)))
}
