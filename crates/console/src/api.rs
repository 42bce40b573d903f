//! What a page asks the API, on behalf of its reader: by the same calls as any client, through the same access check.

use std::any::{Any, type_name};
use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use counterfoil_http::Api;
use counterfoil_proto::v1 as pb;
use pb::access_service_client::AccessServiceClient;
use pb::backup_service_client::BackupServiceClient;
use pb::cluster_service_client::ClusterServiceClient;
use pb::command_service_client::CommandServiceClient;
use pb::event_service_client::EventServiceClient;
use pb::market_data_service_client::MarketDataServiceClient;
use pb::production_service_client::ProductionServiceClient;
use pb::query_service_client::QueryServiceClient;
use tokio::time::{Instant, timeout};
use tonic::codegen::http::Extensions;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::{Code, Request, Status, Streaming};

use crate::names::Names;

/// How long an answer may take: nobody waits longer for a page.
const TIMEOUT: Duration = Duration::from_secs(10);

/// How old the answer to what is asked seldom may be.
const SELDOM: Duration = Duration::from_secs(15);
/// How long it may take.
const SELDOM_PATIENCE: Duration = Duration::from_secs(2);

/// The largest answer, in bytes. Pages ask for no more than they show.
const ANSWER_BYTES_MAX: usize = 32 << 20;

/// The API as one reader sees it. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Ask {
    api: Api,
    /// What the services find about the connection.
    about: Extensions,
    /// The token of who signed in.
    token: Option<MetadataValue<Ascii>>,
    /// What the reader has just done, which the page must have.
    after: u64,
    /// What this reader has no right to, and was told so.
    refused: Arc<Mutex<HashSet<Question>>>,
    /// What is asked seldom, and when it was.
    answers: Arc<Mutex<HashMap<Question, Known>>>,
    /// Assets that were asked for before.
    pub names: Arc<Names>,
}

/// A request by its kind and its bytes.
type Question = (&'static str, Vec<u8>);

/// An answer and its age. There is none when it was refused or did not come in time.
type Known = (Instant, Option<Arc<dyn Any + Send + Sync>>);

/// A request that has one answer.
pub trait Asked: prost::Message + Sized {
    /// What it is answered with.
    type Answer: Clone + Send + Sync + 'static;

    /// Sends it.
    fn send(api: Api, request: Request<Self>) -> impl Future<Output = Result<Self::Answer, Status>> + Send;
}

macro_rules! asked {
    ($service:ident; $($(#[$doc:meta])* $name:ident($request:ident) -> $response:ident;)*) => {$(
        impl Asked for pb::$request {
            type Answer = pb::$response;

            async fn send(api: Api, request: Request<Self>) -> Result<Self::Answer, Status> {
                let mut service = $service::new(api).max_decoding_message_size(ANSWER_BYTES_MAX);
                service.$name(request).await.map(tonic::Response::into_inner)
            }
        }
    )*};
}

counterfoil_proto::command_calls!(asked CommandServiceClient);
counterfoil_proto::query_calls!(asked QueryServiceClient);
counterfoil_proto::production_calls!(asked ProductionServiceClient);
counterfoil_proto::marketdata_calls!(asked MarketDataServiceClient);
counterfoil_proto::cluster_calls!(asked ClusterServiceClient);
counterfoil_proto::backup_calls!(asked BackupServiceClient);
counterfoil_proto::access_calls!(asked AccessServiceClient);

impl Ask {
    /// The API for who sent a request on this connection.
    pub fn new(api: Api, about: Extensions, names: Arc<Names>) -> Self {
        Self { api, about, token: None, after: 0, refused: Arc::default(), answers: Arc::default(), names }
    }

    /// The same for who has this token, which is sent as it is.
    pub fn with_token(self, token: &str) -> Self {
        Self { token: format!("Bearer {token}").parse().ok(), ..self }
    }

    /// The same for who has to see this event.
    pub fn after(self, after: u64) -> Self {
        Self { after, ..self }
    }

    fn request<T>(&self, message: T) -> Request<T> {
        let mut metadata = MetadataMap::new();
        if let Some(token) = &self.token {
            metadata.insert("authorization", token.clone());
        }
        let mut request = Request::from_parts(metadata, self.about.clone(), message);
        request.set_timeout(TIMEOUT);
        request
    }

    /// Asks.
    ///
    /// # Errors
    /// When the API refuses it.
    pub async fn of<T: Asked>(&self, message: T) -> Result<T::Answer, Status> {
        T::send(self.api.clone(), self.request(message)).await
    }

    /// Asks for what this reader may have no right to, or this node no answer for. What was refused for want of a right is not
    /// asked again for the same page: each refusal is a line of the audit trail.
    ///
    /// # Errors
    /// When the API refuses it for another reason.
    pub async fn if_there<T: Asked>(&self, message: T) -> Result<Option<T::Answer>, Status> {
        let question = (type_name::<T>(), message.encode_to_vec());
        if self.refused().contains(&question) {
            return Ok(None);
        }
        match self.of(message).await {
            Ok(answer) => Ok(Some(answer)),
            Err(status) if is_nothing(status.code()) => {
                if status.code() == Code::PermissionDenied {
                    self.refused().insert(question);
                }
                Ok(None)
            }
            Err(status) => Err(status),
        }
    }

    /// Asks for what takes other nodes or the target of the backups to answer. The same page has the same answer for a while,
    /// and none when it does not come soon: a page about what is broken must not wait for it.
    pub async fn seldom<T: Asked>(&self, message: T) -> Option<T::Answer> {
        let question = (type_name::<T>(), message.encode_to_vec());
        let known = self.answers().get(&question).cloned();
        if let Some((_, answer)) = known.filter(|(at, _)| at.elapsed() < SELDOM) {
            return answer?.downcast_ref::<T::Answer>().cloned();
        }
        let answer = timeout(SELDOM_PATIENCE, self.if_there(message)).await.ok().and_then(Result::ok).flatten();
        let kept = answer.clone().map(|answer| Arc::new(answer) as Arc<dyn Any + Send + Sync>);
        self.answers().insert(question, (Instant::now(), kept));
        answer
    }

    fn answers(&self) -> MutexGuard<'_, HashMap<Question, Known>> {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn refused(&self) -> MutexGuard<'_, HashSet<Question>> {
        self.refused.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records from an event on, as they are in the journal.
    ///
    /// # Errors
    /// When the API refuses it.
    pub async fn watch(&self, request: pb::WatchRequest) -> Result<Streaming<pb::WatchResponse>, Status> {
        let mut service = EventServiceClient::new(self.api.clone()).max_decoding_message_size(ANSWER_BYTES_MAX);
        let mut request = self.request(request);
        // A stream has no deadline: who asks stops reading.
        request.metadata_mut().remove("grpc-timeout");
        service.watch(request).await.map(tonic::Response::into_inner)
    }

    /// How fresh a page is: as this node has it, and with what its reader has done. So pages work while nobody leads, and cost
    /// the leader nothing.
    pub fn fresh(&self) -> Option<pb::Consistency> {
        let level = match self.after {
            0 => pb::consistency::Level::Stale(true),
            after => pb::consistency::Level::AtLeastSequence(after),
        };
        Some(pb::Consistency { level: Some(level) })
    }
}

/// Whether a refusal says that there is nothing to see.
fn is_nothing(code: Code) -> bool {
    matches!(code, Code::NotFound | Code::PermissionDenied | Code::FailedPrecondition | Code::Unimplemented)
}
