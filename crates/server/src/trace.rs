//! Traces: where the time of one call goes, on each node that it passes.
//!
//! A call is traced when its client asks for that by a `traceparent` (W3C Trace Context), or when it is the n-th. The node that
//! passes it on names its own span to the leader. While traces are off, a call costs one look at an [`Option`]. Spans leave
//! the node by [`Spans`]; who does not take them in time loses them.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

use tokio::sync::mpsc;
use tonic::Code;
use tonic::codegen::http::HeaderMap;
use tonic::metadata::MetadataValue;

use counterfoil_machine::{self as machine, Instant};

/// The header that names the span of which a call is a part.
const PARENT_HEADER: &str = "traceparent";

/// Finished spans that wait to be exported; what comes beyond is lost.
const SPANS_MAX: usize = 8_192;

/// Finished spans.
pub type Spans = mpsc::Receiver<Span>;

/// A part of a trace, once it has ended.
#[derive(Debug, Clone)]
pub struct Span {
    /// The trace that it is part of.
    pub trace: u128,
    /// Its own id.
    pub id: u64,
    /// The span in which it began.
    pub parent: Option<u64>,
    /// What was done.
    pub name: &'static str,
    /// When it began.
    pub began: SystemTime,
    /// How long it took.
    pub took: Duration,
    /// How a call ended; `None` for what is no call.
    pub code: Option<Code>,
    /// How many commands it was about.
    pub commands: usize,
}

/// Begins traces. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Tracer(Option<Arc<Sampler>>);

#[derive(Debug)]
struct Sampler {
    spans: mpsc::Sender<Span>,
    one_in: u64,
    calls: AtomicU64,
}

/// A span that lasts: others can begin in it. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Within {
    sampler: Arc<Sampler>,
    trace: u128,
    span: u64,
}

/// A span that ends when it is dropped.
#[derive(Debug)]
pub struct OpenSpan {
    within: Within,
    parent: Option<u64>,
    name: &'static str,
    began: (SystemTime, Instant),
    code: Option<Code>,
    commands: usize,
}

impl Tracer {
    /// Traces one call of so many, besides those whose clients ask for it.
    #[must_use]
    pub fn new(one_in: u64) -> (Self, Spans) {
        let (spans, exported) = mpsc::channel(SPANS_MAX);
        (Self(Some(Arc::new(Sampler { spans, one_in: one_in.max(1), calls: AtomicU64::new(0) }))), exported)
    }

    /// The span of a call with these headers, if it is traced. It counts as cancelled unless it is told how it ended.
    #[must_use]
    pub fn call(&self, headers: &HeaderMap, name: &'static str) -> Option<OpenSpan> {
        let sampler = self.0.as_ref()?;
        let Some(parent) = headers.get(PARENT_HEADER).and_then(|value| parent(value.to_str().ok()?)) else {
            return self.request(name, Some(Code::Cancelled));
        };
        let Parent { trace, span, is_sampled } = parent;
        is_sampled.then(|| OpenSpan::begin(sampler, trace, Some(span), name, Some(Code::Cancelled)))
    }

    /// The span of a request that comes without headers, if it is traced.
    #[must_use]
    pub fn request(&self, name: &'static str, code: Option<Code>) -> Option<OpenSpan> {
        let sampler = self.0.as_ref()?;
        let is_next = sampler.calls.fetch_add(1, Ordering::Relaxed).is_multiple_of(sampler.one_in);
        let trace = || (u128::from(machine::random()) << u64::BITS) | u128::from(machine::random().max(1));
        is_next.then(|| OpenSpan::begin(sampler, trace(), None, name, code))
    }
}

impl Within {
    /// A span inside of this one, about so many commands.
    #[must_use]
    pub fn span(&self, name: &'static str, commands: usize) -> OpenSpan {
        OpenSpan::begin(&self.sampler, self.trace, Some(self.span), name, None).about(commands)
    }

    /// Names this span to the node that a request goes to.
    pub fn pass_on<T>(&self, request: &mut tonic::Request<T>) {
        let text = format!("00-{:032x}-{:016x}-01", self.trace, self.span);
        if let Ok(value) = MetadataValue::try_from(text) {
            request.metadata_mut().insert(PARENT_HEADER, value);
        }
    }
}

impl OpenSpan {
    fn begin(sampler: &Arc<Sampler>, trace: u128, parent: Option<u64>, name: &'static str, code: Option<Code>) -> Self {
        let within = Within { sampler: sampler.clone(), trace, span: machine::random().max(1) };
        Self { within, parent, name, began: (machine::time_of_day(), Instant::now()), code, commands: 0 }
    }

    /// What begins in this span.
    #[must_use]
    pub fn within(&self) -> Within {
        self.within.clone()
    }

    /// How a call ended.
    pub fn end(mut self, code: Code) {
        self.code = Some(code);
    }

    /// The same, about so many commands.
    #[must_use]
    pub fn about(mut self, commands: usize) -> Self {
        self.commands = commands;
        self
    }
}

impl Drop for OpenSpan {
    fn drop(&mut self) {
        let (began, since) = self.began;
        let Within { sampler, trace, span: id } = &self.within;
        // Whoever exports is behind, or has ended.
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

/// Reads `VERSION-TRACE-SPAN-FLAGS`, all in hexadecimal. Later versions may have more behind it.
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
    fn a_parent_is_read_as_the_recommendation_says() {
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
    fn one_call_of_so_many_is_traced_and_what_a_client_asks_for() {
        let (tracer, mut spans) = Tracer::new(3);
        let none = HeaderMap::new();
        let traced: Vec<bool> = (0..6).map(|_| tracer.call(&none, "call").is_some()).collect();
        assert_eq!(traced, [true, false, false, true, false, false]);
        while spans.try_recv().is_ok() {}

        let headers =
            |text: &str| HeaderMap::from_iter([(PARENT_HEADER.parse().expect("a name"), text.parse().expect("text"))]);
        assert!(tracer.call(&headers(&SAMPLED.replace("-01", "-00")), "call").is_none());
        let call = tracer.call(&headers(SAMPLED), "call").expect("it is asked for");
        drop(call.within().span("part", 7));
        call.end(Code::Ok);
        let (part, call) = (spans.try_recv().expect("ended"), spans.try_recv().expect("ended"));
        assert_eq!((part.parent, part.trace, part.commands), (Some(call.id), call.trace, 7));
        assert_eq!((call.parent, call.code), (Some(0xb7ad_6b71_6920_3331), Some(Code::Ok)));
        assert!(Tracer::default().call(&headers(SAMPLED), "call").is_none(), "it is off");
    }
}
