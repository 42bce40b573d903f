//! Single commands from many tasks, combined on one session.

use std::collections::VecDeque;

use prost::Message as _;
use tokio::sync::{mpsc, oneshot};

use crate::calls::Client;
use crate::error::{ClientError, required};
use crate::session::{Session, SessionOptions, timer};
use counterfoil_proto::v1 as api;

/// The maximum number of commands in flight. Further calls wait.
const IN_FLIGHT_MAX: usize = 4_096;

/// The size of the largest command that shares the session. No node refuses a message below twice this size as too
/// large, whatever it contains.
const SHARED_BYTES_MAX: usize = 8 << 10;

type Reply = oneshot::Sender<Result<api::CommandResult, ClientError>>;

/// Executes commands like [`Client::execute`], without the cost of an HTTP/2 stream for each. Every command is a request
/// of its own, so an invalid one fails no other. Clones share the session, which ends with the last of them.
#[derive(Debug, Clone)]
pub struct Combiner {
    client: Client,
    calls: mpsc::Sender<(api::Command, Reply)>,
}

impl Client {
    /// Creates a [`Combiner`] with this client's timeouts.
    #[must_use]
    pub fn combiner(&self) -> Combiner {
        let (calls, queue) = mpsc::channel(IN_FLIGHT_MAX);
        tokio::spawn(combine(self.clone(), queue));
        Combiner { client: self.clone(), calls }
    }
}

impl Combiner {
    /// Executes a command exactly once.
    ///
    /// # Errors
    /// Returns an error if a node returns a non-retryable error, or if no node responds before the deadline.
    pub async fn execute(&self, command: api::Command) -> Result<api::CommandResult, ClientError> {
        // A node ends the session at an oversized message. Cancel on disconnect needs a session whose end the caller sees.
        if command.encoded_len() > SHARED_BYTES_MAX || timer(&command).is_some_and(|(_, is_tied)| is_tied) {
            return Box::pin(self.client.execute(command)).await;
        }
        let (reply, result) = oneshot::channel();
        self.calls.send((command, reply)).await.map_err(|_| ClientError::SessionEnded)?;
        result.await.map_err(|_| ClientError::SessionEnded)?
    }
}

/// Opens a session for the first call, and for the first after each failure.
async fn combine(client: Client, mut calls: mpsc::Receiver<(api::Command, Reply)>) {
    let options =
        SessionOptions { in_flight: IN_FLIGHT_MAX, stall: client.options.attempt, deadline: client.options.deadline };
    let mut session: Option<Session> = None;
    let mut waiting = VecDeque::<Reply>::new();
    loop {
        tokio::select! {
            biased;
            Some(answer) = async { Some(session.as_mut()?.receiver.next().await) } => {
                match answer.and_then(|answer| answer.ok_or(ClientError::SessionEnded)) {
                    Ok(answer) => {
                        let result = answer.results.map_err(ClientError::Refused).and_then(|mut results| required(results.pop()));
                        // The caller may have given up.
                        let _ = waiting.pop_front().expect("each response has a request").send(result);
                    }
                    Err(error) => {
                        session = None;
                        waiting.drain(..).for_each(|reply| _ = reply.send(Err(error.clone())));
                    }
                }
            }
            call = calls.recv(), if waiting.len() < IN_FLIGHT_MAX => {
                let Some((command, reply)) = call else { return };
                if reply.is_closed() {
                    continue;
                }
                waiting.push_back(reply);
                // If the session has ended, its receiver reports the cause.
                let _ = session.get_or_insert_with(|| client.session(options)).sender.send(vec![command]).await;
            }
        }
    }
}
