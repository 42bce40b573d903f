//! `CommandService`: the RPCs for a single command, a preview, a batch and a pipelined session.

use std::sync::Arc;

use futures::{FutureExt as _, StreamExt as _};
use tokio::sync::Notify;
use tonic::{Request, Response, Status, Streaming};

use crate::admission::StreamPermit;
use crate::auth::authenticate::Caller;
use crate::cancel_on_disconnect::{SilenceDetector, requesting_field};
use crate::client_id::ClientId;
use crate::commands::{Commands, RpcResult};
use crate::connection::{Activity, Link};
use crate::errors::ApiError;
use crate::field_check::{SessionFieldCheck, check_fields, known};
use crate::forward::{Client, Forwarder};
use crate::session::Session;
use crate::stream::ResponseStream;
use counterfoil_proto::rpc::Incoming;
use counterfoil_proto::{Encoded, v1 as pb};

#[tonic::async_trait]
impl pb::command_service_server::CommandService for Commands {
    type SessionStream = ResponseStream<Encoded<pb::SessionResponse>>;

    async fn execute(&self, request: Request<Incoming<pb::ExecuteRequest>>) -> RpcResult<pb::ExecuteResponse> {
        let (caller, forwarded) = (Caller::of(&request)?, Forwarder::is_forwarded(&request));
        let time = self.time_left(&request);
        let message = known(request.into_inner())?;
        self.execute_on_leader(message, &caller, forwarded, time).await
    }

    async fn preview(&self, request: Request<Incoming<pb::PreviewRequest>>) -> RpcResult<pb::PreviewResponse> {
        let (caller, forwarded) = (Caller::of(&request)?, Forwarder::is_forwarded(&request));
        let mut retries = self.forwarder.retries(self.time_left(&request));
        let message = known(request.into_inner())?;
        loop {
            let answer = if forwarded || self.forwarder.leads() {
                self.preview_here(message.clone(), &caller).await
            } else {
                check_fields(message.command.as_slice(), &caller, &self.freshness).await?;
                let call = async |mut client: Client, request| client.preview(request).await;
                let answer = self.forwarder.call(message.clone(), &caller, retries.left(), call).await;
                answer.map(|answer| answer.map(Encoded::from))
            };
            match answer {
                Err(refused) if !forwarded => retries.wait_to_retry(refused).await?,
                answer => return answer,
            }
        }
    }

    async fn submit(&self, request: Request<Incoming<pb::SubmitRequest>>) -> RpcResult<pb::SubmitResponse> {
        let caller = Caller::of(&request)?;
        let (forwards, mut retries) = (self.forwards(&request), self.forwarder.retries(self.time_left(&request)));
        let message = known(request.into_inner())?;
        if !forwards {
            // No retry here: it would require a copy of a possibly large batch, and a leadership transfer during the
            // call is rare.
            return self.submit_here(message, &caller).await;
        }
        loop {
            let answer = if self.forwarder.leads() {
                self.submit_here(message.clone(), &caller).await
            } else if let Err(error) = check_fields(&message.commands, &caller, &self.freshness).await {
                Err(error.into())
            } else {
                let call = async |mut client: Client, request| client.submit(request).await;
                self.forwarder
                    .call(message.clone(), &caller, retries.left(), call)
                    .await
                    .map(|answer| answer.map(Encoded::from))
            };
            match answer {
                Err(refused) => retries.wait_to_retry(refused).await?,
                answer => return answer,
            }
        }
    }

    async fn session(
        &self,
        request: Request<Streaming<Incoming<pb::SessionRequest>>>,
    ) -> Result<Response<Self::SessionStream>, Status> {
        let caller = Caller::of(&request)?;
        let client = ClientId::of(&request).map_err(ApiError::from)?;
        let permit = StreamPermit::of(&request);
        let activity = request.extensions().get::<Link>().map(|link| link.activity.clone()).unwrap_or_default();
        if self.forwards(&request) {
            return self.pass_on(request.into_inner(), &caller, permit, activity, client).await;
        }
        // Catching up once, here, is enough for all of the session's requests, because a session is valid for only one
        // term.
        self.freshness.admit_commands(&caller).await?;
        let session = Session::new(request.into_inner(), self.clone(), caller, activity, client);
        Ok(Response::new(ResponseStream::new(session.responses(), permit)))
    }
}

impl Commands {
    /// Forwards an entire session to the leader. The leader cannot see whether the client responds, so a session that
    /// has used cancel on disconnect ends when its client falls silent.
    async fn pass_on(
        &self,
        requests: Streaming<Incoming<pb::SessionRequest>>,
        caller: &Caller,
        permit: Option<StreamPermit>,
        activity: Activity,
        client: Option<ClientId>,
    ) -> Result<Response<ResponseStream<Encoded<pb::SessionResponse>>>, Status> {
        let registered = Arc::new(Notify::new());
        let silence = registered.clone().notified_owned().then(|()| SilenceDetector::new(activity).silence()).shared();
        // A request that cannot be decoded ends the session on both sides.
        let requests =
            requests.take_while(|request| std::future::ready(request.is_ok())).filter_map(async |it| it.ok());
        let requests = requests.take_until(silence.clone()).inspect(move |Incoming { request, .. }| {
            if request.commands.iter().any(|command| requesting_field(command).is_some()) {
                registered.notify_one();
            }
        });
        let check = SessionFieldCheck::default();
        let requests = check.clone().requests(requests, caller.clone(), self.freshness.clone());
        let responses = self.forwarder.session(requests, caller, client).await?.enumerate().map({
            let check = check.clone();
            move |(index, response)| response.map(|response| Encoded::from(check.explain(index, response)))
        });
        let closed = async move {
            let error = check.last_error().or_else(|| silence.peek().map(|()| ApiError::SessionClosed));
            error.map(|error| Err(error.into()))
        };
        let responses = responses.chain(futures::stream::once(closed).filter_map(std::future::ready));
        Ok(Response::new(ResponseStream::new(responses, permit)))
    }
}
