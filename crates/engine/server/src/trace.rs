//! Distributed tracing: where a call spends its time, on each node that handles it.
//!
//! A call with a valid `traceparent` header (W3C Trace Context) is traced if the header's sampled flag is set. Other
//! calls are sampled (1 in n). A forwarding node propagates its span to the leader. With tracing disabled, a call costs
//! one check of an [`Option`]. Spans are exported through [`Spans`], and are dropped if the exporter falls behind.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

use tokio::sync::mpsc;
use tonic::Code;
use tonic::codegen::http::HeaderMap;
use tonic::metadata::MetadataValue;

use counterfoil_machine::{self as machine, Instant};

/// The header that identifies a call's parent span.
const PARENT_HEADER: &str = "traceparent";

/// The capacity of the export queue. Further spans are dropped.
const SPANS_MAX: usize = 8_192;

/// The receiver of finished spans.
pub type Spans = mpsc::Receiver<Span>;

/// A finished span.
#[derive(Debug, Clone)]
pub struct Span {
    /// The trace id.
    pub trace: u128,
    /// The span id.
    pub id: u64,
    /// The id of the parent span.
    pub parent: Option<u64>,
    /// The name of the operation.
    pub name: &'static str,
    /// The start time.
    pub began: SystemTime,
    /// The duration.
    pub took: Duration,
    /// The call's status code, or `None` if the span is not a call.
    pub code: Option<Code>,
    /// The number of commands that the span covers.
    pub commands: usize,
}

/// Samples calls and starts traces. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Tracer(Option<Arc<Sampler>>);

#[derive(Debug)]
struct Sampler {
    spans: mpsc::Sender<Span>,
    one_in: u64,
    calls: AtomicU64,
}

/// The context of an open span, used to start child spans. Cheap to clone.
#[derive(Debug, Clone)]
pub struct SpanContext {
    sampler: Arc<Sampler>,
    trace: u128,
    span: u64,
}

/// A span that ends when it is dropped.
#[derive(Debug)]
pub struct OpenSpan {
    within: SpanContext,
    parent: Option<u64>,
    name: &'static str,
    began: (SystemTime, Instant),
    code: Option<Code>,
    commands: usize,
}

impl Tracer {
    /// Creates a tracer that samples one in `one_in` calls, plus all calls whose clients request a trace.
    #[must_use]
    pub fn new(one_in: u64) -> (Self, Spans) {
        let (spans, exported) = mpsc::channel(SPANS_MAX);
        (Self(Some(Arc::new(Sampler { spans, one_in: one_in.max(1), calls: AtomicU64::new(0) }))), exported)
    }

    /// Starts the span of a call with these headers, if it is traced. Its status is `CANCELLED` unless one is set.
    #[must_use]
    pub fn call(&self, headers: &HeaderMap, name: &'static str) -> Option<OpenSpan> {
        let sampler = self.0.as_ref()?;
        let Some(parent) = headers.get(PARENT_HEADER).and_then(|value| parent(value.to_str().ok()?)) else {
            return self.request(name, Some(Code::Cancelled));
        };
        let Parent { trace, span, is_sampled } = parent;
        is_sampled.then(|| OpenSpan::begin(sampler, trace, Some(span), name, Some(Code::Cancelled)))
    }

    /// Starts the span of a request without trace headers, if it is sampled.
    #[must_use]
    pub fn request(&self, name: &'static str, code: Option<Code>) -> Option<OpenSpan> {
        let sampler = self.0.as_ref()?;
        let is_next = sampler.calls.fetch_add(1, Ordering::Relaxed).is_multiple_of(sampler.one_in);
        let trace = || (u128::from(machine::random()) << u64::BITS) | u128::from(machine::random().max(1));
        is_next.then(|| OpenSpan::begin(sampler, trace(), None, name, code))
    }
}

impl SpanContext {
    /// Starts a child span that covers `commands` commands.
    #[must_use]
    pub fn span(&self, name: &'static str, commands: usize) -> OpenSpan {
        OpenSpan::begin(&self.sampler, self.trace, Some(self.span), name, None).with_commands(commands)
    }

    /// Propagates this span as the parent of an outgoing request.
    pub fn pass_on<T>(&self, request: &mut tonic::Request<T>) {
        let text = format!("00-{:032x}-{:016x}-01", self.trace, self.span);
        if let Ok(value) = MetadataValue::try_from(text) {
            request.metadata_mut().insert(PARENT_HEADER, value);
        }
    }
}

impl OpenSpan {
    fn begin(sampler: &Arc<Sampler>, trace: u128, parent: Option<u64>, name: &'static str, code: Option<Code>) -> Self {
        let within = SpanContext { sampler: sampler.clone(), trace, span: machine::random().max(1) };
        Self { within, parent, name, began: (machine::time_of_day(), Instant::now()), code, commands: 0 }
    }

    /// Returns the context for child spans.
    #[must_use]
    pub fn within(&self) -> SpanContext {
        self.within.clone()
    }

    /// Ends the span with the call's status code.
    pub fn end(mut self, code: Code) {
        self.code = Some(code);
    }

    /// Sets the number of commands that the span covers.
    #[must_use]
    pub fn with_commands(mut self, commands: usize) -> Self {
        self.commands = commands;
        self
    }
}

impl Drop for OpenSpan {
    fn drop(&mut self) {
        let (began, since) = self.began;
        let SpanContext { sampler, trace, span: id } = &self.within;
        // The span is dropped if the exporter is lagging or has stopped.
        let _ = sampler.spans.try_send(Span {
            trace: *trace,
            id: *id,
            parent: self.parent,
            name: self.name,
            began,
            took: since.elapsed(),
            code: self.code,
            commands: self.commands,
        });
    }
}

#[derive(Debug, PartialEq, Eq)]
struct Parent {
    trace: u128,
    span: u64,
    is_sampled: bool,
}

/// Parses `VERSION-TRACE-SPAN-FLAGS`, all in hexadecimal. Later versions may append more fields.
fn parent(text: &str) -> Option<Parent> {
    let mut parts = text.split('-');
    let mut part = |digits: usize| {
        let part = parts.next()?;
        let is_hex = part.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
        (part.len() == digits && is_hex).then_some(part)
    };
    let version = part(2)?;
    let trace = u128::from_str_radix(part(32)?, 16).ok()?;
    let span = u64::from_str_radix(part(16)?, 16).ok()?;
    let flags = u8::from_str_radix(part(2)?, 16).ok()?;
    let is_whole = version != "ff" && (version != "00" || parts.next().is_none());
    (is_whole && trace != 0 && span != 0).then_some(Parent { trace, span, is_sampled: flags & 1 == 1 })
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLED: &str = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    #[test]
    fn traceparent_parsing_follows_the_w3c_spec() {
        let known =
            Parent { trace: 0x0af7_6519_16cd_43dd_8448_eb21_1c80_319c, span: 0xb7ad_6b71_6920_3331, is_sampled: true };
        assert_eq!(parent(SAMPLED), Some(known));
        assert!(parent(&SAMPLED.replace("-01", "-00")).is_some_and(|parent| !parent.is_sampled));
        assert!(parent(&SAMPLED.replacen("00", "01", 1).replace("-01", "-01-more")).is_some());
        for bad in [
            "",
            "00",
            "00-0-0-01",
            &format!("{SAMPLED}-more"),
            &SAMPLED.to_uppercase(),
            &SAMPLED.replacen("00", "ff", 1),
        ] {
            assert_eq!(parent(bad), None, "{bad}");
        }
        assert_eq!(parent("00-00000000000000000000000000000000-b7ad6b7169203331-01"), None);
    }

    #[test]
    fn sampled_and_client_requested_calls_are_traced() {
        let (tracer, mut spans) = Tracer::new(3);
        let none = HeaderMap::new();
        let traced: Vec<bool> = (0..6).map(|_| tracer.call(&none, "call").is_some()).collect();
        assert_eq!(traced, [true, false, false, true, false, false]);
        while spans.try_recv().is_ok() {}

        let headers =
            |text: &str| HeaderMap::from_iter([(PARENT_HEADER.parse().expect("name"), text.parse().expect("value"))]);
        assert!(tracer.call(&headers(&SAMPLED.replace("-01", "-00")), "call").is_none());
        let call = tracer.call(&headers(SAMPLED), "call").expect("the client requested a trace");
        drop(call.within().span("part", 7));
        call.end(Code::Ok);
        let (part, call) = (spans.try_recv().expect("ended"), spans.try_recv().expect("ended"));
        assert_eq!((part.parent, part.trace, part.commands), (Some(call.id), call.trace, 7));
        assert_eq!((call.parent, call.code), (Some(0xb7ad_6b71_6920_3331), Some(Code::Ok)));
        assert!(Tracer::default().call(&headers(SAMPLED), "call").is_none(), "tracing is disabled");
    }
}
