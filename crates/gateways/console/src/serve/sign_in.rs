//! Sign-in, used when access control is enabled. A user with a client certificate needs no token.
//!
//! Signing in opens a *session*: a short-lived token in the ledger, which ends with the user's token. The cookie holds
//! only the session, so signing out ends it on every node, and the audit trail records both.

use bytes::Bytes;
use counterfoil_client::id_to_bytes;
use counterfoil_client::tokens::{self, NewToken};
use counterfoil_http::Body;
use counterfoil_machine as machine;
use counterfoil_proto::keys::{TOKEN_PREFIX, is_session_id, session_id};
use counterfoil_proto::v1 as pb;
use hyper::header::{COOKIE, HeaderMap, HeaderValue, SET_COOKIE};
use hyper::{Response, StatusCode};
use maud::{Html, html};
use tonic::{Code, Status};

use super::request::PageRequest;
use crate::api::client::ApiClient;
use crate::api::viewer::Viewer;
use crate::http::query::Query;
use crate::http::respond;
use crate::view::page::{PageError, Section, frame};

/// The sign-in path.
pub const PATH: &str = "/sign-in";
/// The sign-out path.
pub const OUT: &str = "/sign-out";
/// The path that starts a sign-in at the identity provider.
pub const PROVIDER: &str = "/sign-in/provider";

/// The name of the token cookie. Browsers accept a `__Host-` cookie only over TLS and only for this host. Its
/// attributes hide it from scripts and exclude it from cross-site requests.
const TOKEN_COOKIE: &str = "__Host-counterfoil-token";
const COOKIE_ATTRIBUTES: &str = "Path=/; Secure; HttpOnly; SameSite=Strict";

/// The maximum length of a token, in bytes.
const TOKEN_BYTES_MAX: usize = 512;

/// Extracts the session's token from a request's cookies. Any other value becomes a token that the API denies.
pub fn token(headers: &HeaderMap) -> Option<String> {
    let token = or_invalid(cookie(headers, TOKEN_COOKIE)?);
    Some(if session_of(token).is_some() { token } else { TOKEN_PREFIX }.to_owned())
}

/// Returns the value of a cookie. HTTP/2 may send each cookie in a header of its own.
pub fn cookie<'a>(headers: &'a HeaderMap, wanted: &str) -> Option<&'a str> {
    let cookies = headers.get_all(COOKIE).iter().filter_map(|cookies| cookies.to_str().ok());
    let mut pairs = cookies.flat_map(|cookies| cookies.split(';')).filter_map(|pair| pair.trim().split_once('='));
    pairs.find(|(name, value)| *name == wanted && !value.is_empty()).map(|(_, value)| value)
}

/// Replaces a malformed token with one that the API denies and audits. The original may be a password.
fn or_invalid(token: &str) -> &str {
    if is_token(token) && token.starts_with(TOKEN_PREFIX) { token } else { TOKEN_PREFIX }
}

/// Returns whether `text` has a valid length and can be used in a cookie and a header without escaping.
fn is_token(text: &str) -> bool {
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || "-_.~+/=:".contains(letter);
    (1..=TOKEN_BYTES_MAX).contains(&text.len()) && text.chars().all(is_allowed)
}

/// Renders the sign-in form, which redirects to `to` on success. `error` is the error of the previous attempt.
pub fn page(address: &PageRequest, viewer: &Viewer, to: &str, error: Option<&str>) -> Html {
    frame(
        "Sign in",
        Section::Other,
        false,
        viewer,
        &html! {
            section {
                @if let Some(error) = error {
                    p.alert role="alert" { (error) }
                }
                @if address.has_provider {
                    p.headline {
                        a #single-sign-on href=(Query::default().with(PROVIDER, "to", to)) { "Sign in with single sign-on" }
                    }
                    p.quiet { "Or use a token:" }
                }
                form.sheet method="post" action=(PATH) {
                    input type="hidden" name="to" value=(to);
                    // Password managers expect a username field.
                    input name="username" autocomplete="username" hidden;
                    label {
                        "Token"
                        input type="password" name="token" autocomplete="current-password" required
                            autofocus[!address.has_provider];
                    }
                    button { "Sign in" }
                }
                p.quiet {
                    "An administrator can create a token with "
                    code { "counterfoil ctl access token NAME" }
                    ". You do not need a token if you use a client certificate."
                }
            }
        },
    )
}

/// Validates the submitted token. Sets the cookie and redirects if it is valid, or shows the form again if not.
pub async fn sign_in(address: &PageRequest, previous: Option<&str>) -> Response<Body> {
    let to = address.query.get("to");
    match open_session(address, address.query.get("token").trim()).await {
        Ok(token) => {
            // If this fails, the replaced session still expires.
            let _ = end_session(address, previous).await;
            with_session(respond::redirect(local_path(to)), &token)
        }
        Err(status) => failed(address, to, status).await,
    }
}

/// Shows the form again, with the error of an attempt.
pub async fn failed(address: &PageRequest, to: &str, status: Status) -> Response<Body> {
    let viewer = address.viewer().await.unwrap_or_default();
    let problem = PageError::from(status);
    respond::page(problem.status(), page(address, &viewer, to, Some(problem.message())))
}

/// Adds the cookie of a session to a response.
pub fn with_session(response: Response<Body>, token: &str) -> Response<Body> {
    with_cookie(response, &format!("{TOKEN_COOKIE}={token}; {COOKIE_ATTRIBUTES}"))
}

/// Returns the token for the cookie.
async fn open_session(address: &PageRequest, given: &str) -> Result<String, Status> {
    let given = or_invalid(given);
    let signed_in = address.with_token(given);
    let viewer = signed_in.viewer().await?;
    let parent = tokens::id_of(given).filter(|id| !is_session_id(*id));
    let parent = parent.ok_or_else(|| Status::unauthenticated("This is a session, not a token."))?;
    add_session(&signed_in, viewer.caller.principal, id_to_bytes(parent)).await
}

/// Opens a session of the token that the request presents, and returns the session's own token.
pub async fn add_session(signed_in: &PageRequest, principal: String, parent: Bytes) -> Result<String, Status> {
    // The ledger sets the expiry time.
    let mut session = NewToken::generate_with_id(session_id(machine::random()), principal, 0);
    if let Some(pb::command::Body::AddToken(add)) = &mut session.command.body {
        add.parent_token_id = parent;
    }
    execute(&signed_in.client, session.command).await?;
    Ok(session.text)
}

async fn execute(client: &ApiClient, command: pb::Command) -> Result<(), Status> {
    match client.node.execute(command).await?.rejection() {
        pb::Rejection::Unspecified => Ok(()),
        rejection => Err(Status::failed_precondition(format!("The ledger rejected it: {}.", rejection.as_str_name()))),
    }
}

/// Returns `to` if it is a local path and `/` otherwise, to prevent open redirects. A leading `//` names another host,
/// and browsers ignore a tab between the slashes.
pub fn local_path(to: &str) -> &str {
    let is_plain = to.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'\\');
    if is_plain && to.starts_with('/') && !to.starts_with("//") { to } else { "/" }
}

/// Returns a token's id, if the token is a session.
fn session_of(token: &str) -> Option<Bytes> {
    tokens::id_of(token).filter(|id| is_session_id(*id)).map(id_to_bytes)
}

/// Ends the session of the request's cookie, if it has one.
async fn end_session(address: &PageRequest, token: Option<&str>) -> Result<(), Status> {
    let Some(session) = token.and_then(session_of) else { return Ok(()) };
    let body = Some(pb::command::Body::RemoveToken(pb::RemoveToken { token_id: session }));
    let command = pb::Command { id: id_to_bytes(session_id(machine::random())), linked: false, body };
    match execute(&address.client, command).await {
        // It has already ended.
        Err(status) if status.code() == Code::Unauthenticated => Ok(()),
        outcome => outcome,
    }
}

/// Ends the session, clears the cookie and redirects to the sign-in page.
pub async fn sign_out(address: &PageRequest, token: Option<&str>) -> Response<Body> {
    let response = match end_session(address, token).await.map_err(PageError::from) {
        Ok(()) => respond::redirect(PATH),
        Err(problem) => {
            let message = format!(
                "This browser is signed out, but the session stays valid until it expires or its token is revoked: {}",
                problem.message()
            );
            respond::page(problem.status(), page(address, &Viewer::default(), "/", Some(&message)))
        }
    };
    with_cookie(response, &format!("{TOKEN_COOKIE}=; {COOKIE_ATTRIBUTES}; Max-Age=0"))
}

/// Adds a `Set-Cookie` header to a response.
pub fn with_cookie(mut response: Response<Body>, cookie: &str) -> Response<Body> {
    match HeaderValue::from_str(cookie) {
        Ok(cookie) => _ = response.headers_mut().append(SET_COOKIE, cookie),
        Err(_) => *response.status_mut() = StatusCode::BAD_REQUEST,
    }
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sign_in_does_not_redirect_to_another_host() {
        assert_eq!(local_path("/accounts/7?at=a%20b"), "/accounts/7?at=a%20b");
        assert_eq!(["", "//x", "/\\x", "/\t/x", "https://x"].map(local_path), ["/"; 5]);
    }

    #[test]
    fn the_token_is_found_among_cookies() {
        let found = |text: &str| token(&HeaderMap::from_iter([(COOKIE, HeaderValue::from_str(text).expect("valid"))]));
        let session = NewToken::generate_with_id(session_id(7), "ann".to_owned(), 0).text;
        assert_eq!(found(&format!("a=b; __Host-counterfoil-token={session}; c=d")), Some(session));
        let token = NewToken::generate_with_id(counterfoil_client::random_id(), "ann".to_owned(), 0).text;
        assert_eq!(found(&format!("__Host-counterfoil-token={token}")).as_deref(), Some(TOKEN_PREFIX));
        assert_eq!((found("a=b"), found("__Host-counterfoil-token=")), (None, None));
        assert_eq!(found("__Host-counterfoil-token=\"x y\"").as_deref(), Some(TOKEN_PREFIX));
    }
}
