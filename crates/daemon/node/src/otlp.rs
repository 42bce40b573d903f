//! Exports traces to a collector with OTLP over HTTP and JSON, which every collector accepts and which needs no SDK.
//!
//! Spans follow OpenTelemetry's semantic conventions for gRPC servers. Retries follow the OTLP specification.

use std::time::{Duration, UNIX_EPOCH};

use http_body_util::{BodyExt as _, Full, Limited};
use hyper::body::Bytes;
use hyper::header::{CONTENT_TYPE, RETRY_AFTER};
use hyper::{Request, Uri};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};
use tonic::Code;

use counterfoil_http::code_name;
use counterfoil_machine as machine;
use counterfoil_server::trace::{Span, Spans};

/// How long spans are batched before they are sent.
const BATCH_DELAY: Duration = Duration::from_secs(1);

/// Maximum number of spans per request.
const SPANS_MAX: usize = 1_024;

/// Timeout of a request to the collector.
const TIMEOUT: Duration = Duration::from_secs(5);

/// The maximum size of a collector's response that is read, in bytes.
const RESPONSE_BYTES_MAX: usize = 64 << 10;

/// The HTTP statuses after which a request is retried.
const RETRYABLE_STATUSES: [u16; 4] = [429, 502, 503, 504];

/// The maximum number of retries of one batch.
const RETRIES_MAX: u32 = 4;

/// The backoff before the first retry. It doubles with each retry, and up to half of it is added as jitter.
const BACKOFF_FIRST: Duration = Duration::from_millis(500);

/// The longest `Retry-After` that is honoured in full.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(30);

/// OTLP span kinds: a span that serves a call, and a span inside a call.
const KIND_SERVER: u8 = 2;
const KIND_INTERNAL: u8 = 1;
/// The OTLP status code of a failed span.
const STATUS_ERROR: u8 = 2;

type HttpClient = Client<HttpConnector, Full<Bytes>>;

/// A failed request to the collector.
struct Failure {
    reason: String,
    /// The minimum delay before a retry, or `None` if the request must not be retried.
    retry_after: Option<Duration>,
}

/// Sends a node's spans to a collector until the channel closes. A batch is dropped if its retries fail.
pub async fn export(collector: Uri, node: u64, mut spans: Spans) {
    let client: HttpClient = Client::builder(TokioExecutor::new()).build_http();
    let mut last_succeeded = true;
    let mut batch = Vec::with_capacity(SPANS_MAX);
    while spans.recv_many(&mut batch, 1).await > 0 {
        sleep(BATCH_DELAY).await;
        while batch.len() < SPANS_MAX
            && let Ok(span) = spans.try_recv()
        {
            batch.push(span);
        }
        let result = send_with_retries(&client, &collector, message(node, &batch).to_string().into()).await;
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

async fn send_with_retries(client: &HttpClient, collector: &Uri, body: Bytes) -> Result<(), String> {
    let mut retries = 0;
    loop {
        let Err(Failure { reason, retry_after }) = send(client, collector, body.clone()).await else { return Ok(()) };
        let Some(retry_after) = retry_after.filter(|_| retries < RETRIES_MAX) else { return Err(reason) };
        let backoff = BACKOFF_FIRST * (1 << retries);
        let jitter = Duration::from_millis(machine::random() % (backoff / 2).as_millis() as u64);
        sleep(backoff.max(retry_after) + jitter).await;
        retries += 1;
    }
}

async fn send(client: &HttpClient, collector: &Uri, body: Bytes) -> Result<(), Failure> {
    let unreachable = |reason| Failure { reason, retry_after: Some(Duration::ZERO) };
    let request = Request::post(collector).header(CONTENT_TYPE, "application/json").body(Full::from(body));
    let request = request.map_err(|error| Failure { reason: error.to_string(), retry_after: None })?;
    let response = async {
        let response = client.request(request).await.map_err(|error| unreachable(error.to_string()))?;
        let (head, body) = response.into_parts();
        // Drain the body so that the connection can be reused.
        let _ = Limited::new(body, RESPONSE_BYTES_MAX).collect().await;
        if head.status.is_success() {
            return Ok(());
        }
        // The header may also hold a date, in which case only the backoff applies.
        let seconds = head.headers.get(RETRY_AFTER).and_then(|value| value.to_str().ok()?.parse::<u64>().ok());
        let delay = Duration::from_secs(seconds.unwrap_or_default()).min(RETRY_AFTER_MAX);
        let retry_after = RETRYABLE_STATUSES.contains(&head.status.as_u16()).then_some(delay);
        Err(Failure { reason: format!("the collector returned {}", head.status), retry_after })
    };
    timeout(TIMEOUT, response).await.unwrap_or_else(|_| Err(unreachable(format!("no response within {TIMEOUT:?}"))))
}

/// Returns whether a status code is the server's failure, rather than the client's.
const fn is_server_error(code: Code) -> bool {
    use Code::{DataLoss, DeadlineExceeded, Internal, Unavailable, Unimplemented, Unknown};
    matches!(code, Unknown | DeadlineExceeded | Unimplemented | Internal | Unavailable | DataLoss)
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
    let name = span.name.trim_start_matches('/');
    if let Some(code) = span.code {
        attributes.extend([
            attribute("rpc.system.name", "grpc"),
            attribute("rpc.method", name),
            attribute("rpc.response.status_code", code_name(code)),
            // Older versions of the conventions use these names.
            attribute("rpc.system", "grpc"),
            number("rpc.grpc.status_code", code as usize),
        ]);
    }
    if span.commands > 0 {
        attributes.push(number("counterfoil.commands", span.commands));
    }
    let failure = span.code.filter(|code| is_server_error(*code));
    attributes.extend(failure.map(|code| attribute("error.type", code_name(code))));
    json!({
        "traceId": format!("{:032x}", span.trace),
        "spanId": format!("{:016x}", span.id),
        "parentSpanId": span.parent.map(|parent| format!("{parent:016x}")).unwrap_or_default(),
        "name": name,
        "kind": if span.code.is_some() { KIND_SERVER } else { KIND_INTERNAL },
        "startTimeUnixNano": began.as_nanos().to_string(),
        "endTimeUnixNano": (began + span.took).as_nanos().to_string(),
        "attributes": attributes,
        "status": if failure.is_some() { json!({ "code": STATUS_ERROR }) } else { json!({}) },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_server_errors_fail_a_span() {
        for (code, fails) in [(Code::Ok, false), (Code::NotFound, false), (Code::Unavailable, true)] {
            let (began, took, code) = (UNIX_EPOCH, Duration::ZERO, Some(code));
            let span = span(&Span { trace: 1, id: 1, parent: None, name: "/a.B/C", began, took, code, commands: 0 });
            let has = |key, value| span["attributes"].as_array().expect("a list").contains(&attribute(key, value));
            assert_eq!((span["status"]["code"] == STATUS_ERROR, has("error.type", "UNAVAILABLE")), (fails, fails));
            assert!(has("rpc.system", "grpc") && has("rpc.system.name", "grpc") && has("rpc.method", "a.B/C"));
        }
    }
}
