//! HTTP responses: pages, static files, redirects and security headers.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::LazyLock;

use bytes::Bytes;
use counterfoil_client::format::escape_hidden;
use counterfoil_http::Body;
use http_body_util::{BodyExt as _, Full};
use hyper::header::{
    ALLOW, CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, HeaderName, HeaderValue, LOCATION, REFERRER_POLICY,
    X_CONTENT_TYPE_OPTIONS,
};
use hyper::{Response, StatusCode};
use maud::Html;

/// The content security policy. A page runs and loads only files that this node serves, so user-supplied text cannot
/// execute even if it is not escaped. No other page can embed the console in a frame.
const CSP: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
                      form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/// A static file that pages use.
#[derive(Debug)]
pub struct File {
    path: &'static str,
    kind: &'static str,
    text: &'static str,
}

/// The style sheet.
pub const STYLE: File =
    File { path: "/console.css", kind: "text/css; charset=utf-8", text: include_str!("../../assets/console.css") };
/// The script that applies live updates.
pub const SCRIPT: File =
    File { path: "/console.js", kind: "text/javascript; charset=utf-8", text: include_str!("../../assets/console.js") };
/// The favicon.
pub const ICON: File = File { path: "/icon.svg", kind: "image/svg+xml", text: include_str!("../../assets/icon.svg") };

static FILES: [File; 3] = [STYLE, SCRIPT, ICON];

/// A hash of the static files, for cache busting: browsers cache the files until a node serves different ones.
static CONTENT_HASH: LazyLock<String> = LazyLock::new(|| {
    let mut hasher = DefaultHasher::new();
    FILES.iter().for_each(|file| file.text.hash(&mut hasher));
    format!("{:016x}", hasher.finish())
});

impl File {
    /// Returns the file's URL, including the cache-busting hash.
    pub fn address(&self) -> String {
        format!("{}?{}", self.path, *CONTENT_HASH)
    }
}

/// Returns the response for the static file at `path`, if there is one.
pub fn file(path: &str) -> Option<Response<Body>> {
    let file = FILES.iter().find(|file| file.path == path)?;
    let mut response = response(StatusCode::OK, file.kind, file.text.into());
    response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("max-age=31536000, immutable"));
    Some(response)
}

/// Builds an uncacheable response with the content type `kind` and the security headers.
pub fn response(status: StatusCode, kind: &'static str, text: Bytes) -> Response<Body> {
    with_headers(status, kind, Full::new(text).boxed_unsync())
}

/// Like [`response`], but for a streamed body.
pub fn with_headers(status: StatusCode, kind: &'static str, body: Body) -> Response<Body> {
    let mut response = Response::new(body);
    *response.status_mut() = status;
    let headers: [(HeaderName, &'static str); 5] = [
        (CONTENT_TYPE, kind),
        (CACHE_CONTROL, "no-store"),
        (CONTENT_SECURITY_POLICY, CSP),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (REFERRER_POLICY, "same-origin"),
    ];
    response.headers_mut().extend(headers.map(|(name, value)| (name, HeaderValue::from_static(value))));
    response
}

/// Builds an HTML response.
pub fn page(status: StatusCode, page: Html) -> Response<Body> {
    response(status, "text/html; charset=utf-8", to_html(&page).into())
}

/// Returns the HTML of `markup`, with invisible characters in its text, such as a zero-width space, shown as escape
/// sequences. Attributes are left unchanged, because a form must submit the values that the user entered.
pub fn to_html(markup: &Html) -> String {
    let source = markup.clone().into_string();
    let mut html = String::with_capacity(source.len());
    // The templates escape angle brackets in text and attributes, so each one here delimits a tag.
    for part in source.split_inclusive('>') {
        let (text, tag) = part.split_at(part.find('<').unwrap_or(part.len()));
        html += &escape_hidden(text);
        html += tag;
    }
    html
}

/// Redirects the browser with 303 See Other, which it follows with a GET.
pub fn redirect(address: &str) -> Response<Body> {
    let mut response = response(StatusCode::SEE_OTHER, "text/plain", Bytes::new());
    if let Ok(address) = HeaderValue::from_str(address) {
        response.headers_mut().insert(LOCATION, address);
    }
    response
}

/// Adds an `Allow` header that lists `methods`.
pub fn with_allow(mut response: Response<Body>, methods: &'static str) -> Response<Body> {
    response.headers_mut().insert(ALLOW, HeaderValue::from_static(methods));
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hidden_characters_are_escaped_in_text_but_not_in_form_values() {
        let lot = "L>\u{202e}1";
        let html = to_html(&maud::html! { p { (lot) } input value=(lot); });
        assert_eq!(html, "<p>L&gt;\\u202e1</p><input value=\"L&gt;\u{202e}1\">");
    }
}
