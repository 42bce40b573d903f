//! Sends the orders workload through a session of the WebSocket API.

use counterfoil_client::api;
use counterfoil_client::api::command::Body;
use futures::{FutureExt as _, SinkExt as _, StreamExt as _};
use serde::Deserialize;
use serde::de::IgnoredAny;
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::{WebSocketStream, client_async_with_config};

use super::{Transport, connect, limit_price, order_id, session_error};
use crate::BenchError;

/// The size of the read buffer, which the library zeroes before every read.
const READ_BYTES: usize = 8 << 10;

/// A connection with one open session.
#[derive(Debug)]
pub struct WebSocketSession {
    socket: WebSocketStream<TcpStream>,
    requests: u64,
}

/// The members of a node's message that the workload uses.
#[derive(Deserialize)]
struct Envelope<'a> {
    #[serde(borrow)]
    data: Option<Response<'a>>,
    ping: Option<u64>,
    open: Option<IgnoredAny>,
}

#[derive(Deserialize)]
struct Response<'a> {
    #[serde(borrow)]
    results: Option<Vec<CommandResult<'a>>>,
}

#[derive(Deserialize)]
struct CommandResult<'a> {
    rejection: Option<&'a str>,
    order: Option<OrderResult<'a>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct OrderResult<'a> {
    order_id: Option<&'a str>,
    open: Option<&'a str>,
    trade_count: Option<u32>,
}

impl CommandResult<'_> {
    fn decode(&self) -> Option<api::CommandResult> {
        let number = |text: Option<&str>| text.map_or(Some(0), |text| text.parse().ok());
        let rejection = self.rejection.map_or(Some(api::Rejection::Unspecified), api::Rejection::from_str_name)?;
        let mut result = api::CommandResult { rejection: rejection.into(), ..Default::default() };
        if let Some(order) = &self.order {
            result.order = Some(api::OrderResult {
                order_id: number(order.order_id)?,
                open: number(order.open)?,
                trade_count: order.trade_count.unwrap_or(0),
                ..Default::default()
            });
        }
        Some(result)
    }
}

fn encode(command: &api::Command) -> Result<String, BenchError> {
    let id = u128::from_be_bytes(command.id[..].try_into().map_err(session_error)?);
    Ok(match &command.body {
        Some(Body::NewOrder(order)) => format!(
            concat!(
                r#"{{"id":"{:032x}","newOrder":{{"accountId":{},"marketId":{},"side":"{}","quantity":{},"limitPrice":{},"#,
                r#""timeInForce":"{}","selfTradePrevention":"{}"}}}}"#
            ),
            id,
            order.account_id,
            order.market_id,
            order.side().as_str_name(),
            order.quantity,
            limit_price(order),
            order.time_in_force().as_str_name(),
            order.self_trade_prevention().as_str_name(),
        ),
        Some(Body::CancelOrder(api::CancelOrder { account_id, order })) => format!(
            r#"{{"id":"{id:032x}","cancelOrder":{{"accountId":{account_id},"order":{{"orderId":{}}}}}}}"#,
            order_id(order.as_ref())
        ),
        Some(Body::ReplaceOrder(api::ReplaceOrder { account_id, order, quantity, .. })) => format!(
            r#"{{"id":"{id:032x}","replaceOrder":{{"accountId":{account_id},"order":{{"orderId":{}}},"quantity":{quantity}}}}}"#,
            order_id(order.as_ref())
        ),
        _ => return Err(session_error("only orders are supported")),
    })
}

impl WebSocketSession {
    /// Connects to a node's HTTP port and starts a session.
    pub async fn open(address: &str) -> Result<Self, BenchError> {
        let (url, stream) = (format!("ws://{address}/v1/websocket"), connect(address).await?);
        let config = WebSocketConfig::default().read_buffer_size(READ_BYTES);
        let (mut socket, _) = client_async_with_config(url, stream, Some(config)).await.map_err(session_error)?;
        socket.send(Message::text(r#"{"id":1,"method":"CommandService/Session"}"#)).await.map_err(session_error)?;
        Ok(Self { socket, requests: 0 })
    }

    /// Returns the next message. Flushes the queued requests only if it must wait.
    async fn read(&mut self) -> Result<Message, BenchError> {
        let message = match self.socket.next().now_or_never() {
            Some(message) => message,
            None => {
                self.socket.flush().await.map_err(session_error)?;
                self.socket.next().await
            }
        };
        message.ok_or_else(|| session_error("the node closed the connection"))?.map_err(session_error)
    }
}

impl Transport for WebSocketSession {
    async fn send(&mut self, commands: Vec<api::Command>) -> Result<(), BenchError> {
        self.requests += 1;
        let commands = commands.iter().map(encode).collect::<Result<Vec<_>, _>>()?.join(",");
        let request = format!(r#"{{"id":1,"params":{{"requestNumber":{},"commands":[{commands}]}}}}"#, self.requests);
        self.socket.feed(Message::text(request)).await.map_err(session_error)
    }

    async fn receive(&mut self) -> Result<Vec<api::CommandResult>, BenchError> {
        loop {
            let Message::Text(text) = self.read().await? else { continue };
            match serde_json::from_str(&text).map_err(session_error)? {
                Envelope { data: Some(Response { results: Some(results) }), .. } => {
                    let results: Option<_> = results.iter().map(CommandResult::decode).collect();
                    return results.ok_or_else(|| session_error(&text));
                }
                Envelope { ping: Some(number), .. } => {
                    let pong = Message::text(format!(r#"{{"pong":{number}}}"#));
                    self.socket.feed(pong).await.map_err(session_error)?;
                }
                Envelope { open: Some(_), .. } => {}
                _ => return Err(session_error(&text)),
            }
        }
    }
}
