//! What the console sends: pages, their style and script, and what a browser has to know about them.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::LazyLock;

use bytes::Bytes;
use counterfoil_http::Body;
use http_body_util::{BodyExt as _, Full};
use hyper::header::{
    ALLOW, CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, HeaderName, HeaderValue, LOCATION, REFERRER_POLICY,
    X_CONTENT_TYPE_OPTIONS,
};
use hyper::{Response, StatusCode};
use maud::Markup;

/// Nothing runs in a page, and nothing is loaded, but what this node serves as a file of its own: text that users wrote cannot,
/// even if it were not escaped. And no other page can show this one.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
                      form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/// A file that pages use.
#[derive(Debug)]
pub struct File {
    path: &'static str,
    kind: &'static str,
    text: &'static str,
}

/// How pages look.
pub const STYLE: File =
    File { path: "/console.css", kind: "text/css; charset=utf-8", text: include_str!("../assets/console.css") };
/// What keeps them up to date.
pub const SCRIPT: File =
    File { path: "/console.js", kind: "text/javascript; charset=utf-8", text: include_str!("../assets/console.js") };
/// The picture in a browser's tab.
pub const ICON: File = File { path: "/icon.svg", kind: "image/svg+xml", text: include_str!("../assets/icon.svg") };

static FILES: [File; 3] = [STYLE, SCRIPT, ICON];

/// Changes with the files, so that a browser keeps them until a node has others.
static EDITION: LazyLock<String> = LazyLock::new(|| {
    let mut hasher = DefaultHasher::new();
    FILES.iter().for_each(|file| file.text.hash(&mut hasher));
    format!("{:016x}", hasher.finish())
});

impl File {
    /// Where a page finds it.
    pub fn address(&self) -> String {
        format!("{}?{}", self.path, *EDITION)
    }
}

/// The file at a path.
pub fn file(path: &str) -> Option<Response<Body>> {
    let file = FILES.iter().find(|file| file.path == path)?;
    let mut response = response(StatusCode::OK, file.kind, file.text.into());
    response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("max-age=31536000, immutable"));
    Some(response)
}

/// An answer of any kind that is not to be kept.
pub fn response(status: StatusCode, kind: &'static str, text: Bytes) -> Response<Body> {
    with_headers(status, kind, Full::new(text).boxed_unsync())
}

/// The same of a body that comes bit by bit.
pub fn with_headers(status: StatusCode, kind: &'static str, body: Body) -> Response<Body> {
    let mut response = Response::new(body);
    *response.status_mut() = status;
    let headers: [(HeaderName, &'static str); 5] = [
        (CONTENT_TYPE, kind),
        (CACHE_CONTROL, "no-store"),
        (CONTENT_SECURITY_POLICY, POLICY),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (REFERRER_POLICY, "same-origin"),
    ];
    response.headers_mut().extend(headers.map(|(name, value)| (name, HeaderValue::from_static(value))));
    response
}

/// A page.
pub fn page(status: StatusCode, page: Markup) -> Response<Body> {
    response(status, "text/html; charset=utf-8", page.into_string().into())
}

/// Sends a browser on, by a GET.
pub fn see(address: &str) -> Response<Body> {
    let mut response = response(StatusCode::SEE_OTHER, "text/plain", Bytes::new());
    if let Ok(address) = HeaderValue::from_str(address) {
        response.headers_mut().insert(LOCATION, address);
    }
    response
}

/// Says which methods a path takes.
pub fn allowing(mut response: Response<Body>, methods: &'static str) -> Response<Body> {
    response.headers_mut().insert(ALLOW, HeaderValue::from_static(methods));
    response
}
