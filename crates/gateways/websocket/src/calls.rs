//! The table of a connection's calls, and the dispatch of a client's messages to them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use counterfoil_http::{ApiClient, HttpError, find_method, shortened};
use hyper::header::HeaderValue;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use tonic::Code;

use crate::call::Call;
use crate::heartbeat::Liveness;
use crate::message::{self, ClientMessage};
use crate::outbox::Outbox;
use crate::requests::JsonRequest;
use crate::window::Window;

/// The maximum number of calls in progress on one connection, the same as over gRPC.
const CALLS_MAX: usize = 1_024;
/// The total size of the requests that the services have not read yet. At this limit, reading from the socket pauses.
const REQUEST_WINDOW_BYTES: u32 = 1 << 20;
/// The method that verifies new credentials.
const GET_CALLER: &str = "AccessService/GetCaller";

/// The state that a connection shares with its calls.
pub struct ConnectionState {
    pub outbox: Outbox,
    pub liveness: Arc<Liveness>,
    calls: Mutex<BTreeMap<u64, CallHandle>>,
}

struct CallHandle {
    cancel: CancellationToken,
    /// The queue for further requests, if the call is a session.
    session: Option<mpsc::Sender<JsonRequest>>,
}

impl ConnectionState {
    pub fn new(outbox: Outbox, liveness: Arc<Liveness>) -> Self {
        Self { outbox, liveness, calls: Mutex::default() }
    }

    pub fn has_session(&self) -> bool {
        self.calls().values().any(|call| call.session.is_some())
    }

    fn calls(&self) -> MutexGuard<'_, BTreeMap<u64, CallHandle>> {
        self.calls.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Starts, feeds and cancels calls. Dropping it aborts them.
pub struct Dispatcher {
    client: Arc<ApiClient>,
    state: Arc<ConnectionState>,
    window: Window,
    tasks: JoinSet<()>,
}

impl Dispatcher {
    pub fn new(client: ApiClient, state: Arc<ConnectionState>) -> Self {
        Self { client: Arc::new(client), state, window: Window::new(REQUEST_WINDOW_BYTES), tasks: JoinSet::new() }
    }

    /// Handles one message. An error is a violation of the protocol, and closes the connection.
    pub async fn handle(&mut self, text: &str) -> Result<(), HttpError> {
        match message::parse(text)? {
            ClientMessage::Authenticate { id, metadata } => {
                // Calls in progress keep the previous client.
                Arc::make_mut(&mut self.client).metadata_mut().extend(metadata);
                self.start(id, GET_CALLER, None, None).await?;
            }
            ClientMessage::Start { id, method, params, timeline } => self.start(id, &method, params, timeline).await?,
            ClientMessage::Request { id, params } => {
                let Some(session) = self.state.calls().get(&id).map(|call| call.session.clone()) else { return Ok(()) };
                let session = session.ok_or_else(|| {
                    HttpError::malformed(
                        "id",
                        &format!("call {id} is not a session, so it accepts no further requests"),
                    )
                })?;
                self.enqueue(&session, params).await;
            }
            ClientMessage::Cancel { id } => {
                if let Some(call) = self.state.calls().get(&id) {
                    call.cancel.cancel();
                }
            }
            ClientMessage::Ping(number) => self.state.outbox.send(message::pong(number)).await,
            ClientMessage::Pong => {}
        }
        Ok(())
    }

    async fn start(
        &mut self,
        id: u64,
        name: &str,
        params: Option<&str>,
        timeline: Option<HeaderValue>,
    ) -> Result<(), HttpError> {
        if self.state.calls().contains_key(&id) {
            return Err(HttpError::malformed("id", &format!("{id} belongs to a call in progress")));
        }
        let has_room = self.state.calls().len() < CALLS_MAX;
        let Some(method) = find_method(name).filter(|_| has_room) else {
            let error = if has_room { no_method(name) } else { HttpError::overloaded("calls on this connection") };
            self.state.outbox.send(message::error(Some(id), &error)).await;
            return Ok(());
        };
        let is_session = method.descriptor.is_client_streaming();
        let (sender, requests) = mpsc::channel(self.window.messages_max());
        if params.is_some() || !is_session {
            self.enqueue(&sender, params.unwrap_or("{}")).await;
        }
        let (cancel, state) = (CancellationToken::new(), self.state.clone());
        state.calls().insert(id, CallHandle { cancel: cancel.clone(), session: is_session.then_some(sender) });
        let call = Call { id, method, client: self.client.clone(), is_get_caller: name == GET_CALLER, timeline };
        while self.tasks.try_join_next().is_some() {}
        self.tasks.spawn(async move {
            let last = match cancel.run_until_cancelled(call.run(requests, &state.outbox, &state.liveness)).await {
                Some(Ok(last)) => last,
                Some(Err(error)) => state.outbox.prepare(message::error(Some(id), &error)).await,
                None => state.outbox.prepare(message::end(id)).await,
            };
            // The client may reuse the id as soon as it receives the last message.
            state.calls().remove(&id);
            state.outbox.push(last);
        });
        Ok(())
    }

    async fn enqueue(&self, call: &mpsc::Sender<JsonRequest>, params: &str) {
        let share = self.window.reserve(params.len()).await;
        // This fails only if the call has ended, and the call reports why.
        let _ = call.try_send(JsonRequest { json: params.into(), share });
    }
}

fn no_method(name: &str) -> HttpError {
    let why = format!("no such method: {}; expected a name such as QueryService/ListMarkets", shortened(name));
    HttpError::new(Code::NotFound, "NOT_FOUND", why)
}
