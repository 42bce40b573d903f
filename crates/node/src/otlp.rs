//! Exports traces to a collector with OTLP over HTTP and JSON, which every collector accepts and which needs no SDK.

use std::time::{Duration, UNIX_EPOCH};

use http_body_util::{BodyExt as _, Full};
use hyper::body::Bytes;
use hyper::header::CONTENT_TYPE;
use hyper::{Request, Uri};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};
use tonic::Code;

use counterfoil_server::trace::{Span, Spans};

/// How long spans are batched before they are sent.
const BATCH_DELAY: Duration = Duration::from_secs(1);

/// Maximum number of spans per request.
const SPANS_MAX: usize = 1_024;

/// Timeout of a request to the collector.
const TIMEOUT: Duration = Duration::from_secs(5);

/// OTLP span kinds: a span that serves a call, and a span inside a call.
const KIND_SERVER: u8 = 2;
const KIND_INTERNAL: u8 = 1;
/// The OTLP status code of a failed span.
const STATUS_ERROR: u8 = 2;

/// Sends a node's spans to a collector until the channel closes. Spans that the collector does not accept are dropped.
pub async fn export(collector: Uri, node: u64, mut spans: Spans) {
    let client: Client<HttpConnector, Full<Bytes>> = Client::builder(TokioExecutor::new()).build_http();
    let mut last_succeeded = true;
    let mut batch = Vec::with_capacity(SPANS_MAX);
    while spans.recv_many(&mut batch, 1).await > 0 {
        sleep(BATCH_DELAY).await;
        while batch.len() < SPANS_MAX
            && let Ok(span) = spans.try_recv()
        {
            batch.push(span);
        }
        let result = send(&client, &collector, &message(node, &batch)).await;
        // Log only changes, not every batch.
        match &result {
            Err(error) if last_succeeded => {
                tracing::warn!(%collector, error, "failed to export traces; dropping them until the collector recovers")
            }
            Ok(()) if !last_succeeded => tracing::info!(%collector, "trace export resumed"),
            _ => {}
        }
        last_succeeded = result.is_ok();
        batch.clear();
    }
}

async fn send(client: &Client<HttpConnector, Full<Bytes>>, collector: &Uri, message: &Value) -> Result<(), String> {
    let request = Request::post(collector).header(CONTENT_TYPE, "application/json");
    let request = request.body(Full::from(message.to_string())).map_err(|error| error.to_string())?;
    let response = async {
        let response = client.request(request).await.map_err(|error| error.to_string())?;
        let status = response.status();
        // Drain the body so that the connection can be reused.
        let _ = response.into_body().collect().await;
        if status.is_success() { Ok(()) } else { Err(format!("the collector returned {status}")) }
    };
    timeout(TIMEOUT, response).await.unwrap_or_else(|_| Err(format!("no response within {TIMEOUT:?}")))
}

fn attribute(key: &str, value: &str) -> Value {
    json!({ "key": key, "value": { "stringValue": value } })
}

fn number(key: &str, value: usize) -> Value {
    json!({ "key": key, "value": { "intValue": value.to_string() } })
}

fn message(node: u64, spans: &[Span]) -> Value {
    let resource = [
        attribute("service.name", "counterfoil"),
        attribute("service.version", env!("CARGO_PKG_VERSION")),
        attribute("service.instance.id", &node.to_string()),
    ];
    let spans: Vec<Value> = spans.iter().map(span).collect();
    let scope = json!({ "scope": { "name": "counterfoil" }, "spans": spans });
    json!({ "resourceSpans": [{ "resource": { "attributes": resource }, "scopeSpans": [scope] }] })
}

fn span(span: &Span) -> Value {
    let began = span.began.duration_since(UNIX_EPOCH).unwrap_or_default();
    let mut attributes = Vec::new();
    if let Some(code) = span.code {
        attributes.push(number("rpc.grpc.status_code", code as usize));
    }
    if span.commands > 0 {
        attributes.push(number("counterfoil.commands", span.commands));
    }
    let failed = span.code.is_some_and(|code| code != Code::Ok);
    json!({
        "traceId": format!("{:032x}", span.trace),
        "spanId": format!("{:016x}", span.id),
        "parentSpanId": span.parent.map(|parent| format!("{parent:016x}")).unwrap_or_default(),
        "name": span.name.trim_start_matches('/'),
        "kind": if span.code.is_some() { KIND_SERVER } else { KIND_INTERNAL },
        "startTimeUnixNano": began.as_nanos().to_string(),
        "endTimeUnixNano": (began + span.took).as_nanos().to_string(),
        "attributes": attributes,
        "status": if failed { json!({ "code": STATUS_ERROR }) } else { json!({}) },
    })
}
