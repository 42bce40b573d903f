//! Token sign-in, used when access control is enabled. A user with a client certificate needs no token.

use counterfoil_http::Body;
use counterfoil_proto::keys::TOKEN_PREFIX;
use counterfoil_proto::v1 as pb;
use hyper::header::{HeaderValue, SET_COOKIE};
use hyper::{Response, StatusCode};
use maud::{Markup, html};

use super::request::PageRequest;
use crate::api::viewer::Viewer;
use crate::http::respond;
use crate::view::page::{PageError, Section, frame};

/// The sign-in path.
pub const PATH: &str = "/sign-in";
/// The sign-out path.
pub const OUT: &str = "/sign-out";

/// The name of the token cookie. Browsers accept a `__Host-` cookie only over TLS and only for this host. Its
/// attributes hide it from scripts and exclude it from cross-site requests.
const COOKIE: &str = "__Host-counterfoil-token";
const COOKIE_ATTRIBUTES: &str = "Path=/; Secure; HttpOnly; SameSite=Strict";

/// The maximum length of a token, in bytes.
const TOKEN_BYTES_MAX: usize = 512;

/// Extracts the token from a `Cookie` header.
pub fn token(cookies: &HeaderValue) -> Option<String> {
    let mut pairs = cookies.to_str().ok()?.split(';').filter_map(|pair| pair.trim().split_once('='));
    pairs.find(|(name, _)| *name == COOKIE).map(|(_, token)| token.to_owned()).filter(|token| is_token(token))
}

/// Returns whether `text` has a valid length and can be used in a cookie and a header without escaping.
fn is_token(text: &str) -> bool {
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || "-_.~+/=:".contains(letter);
    (1..=TOKEN_BYTES_MAX).contains(&text.len()) && text.chars().all(is_allowed)
}

/// Renders the sign-in form, which redirects to `to` on success. `error` is the error of the previous attempt.
pub fn page(viewer: &Viewer, to: &str, error: Option<&str>) -> Markup {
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
                form.sheet method="post" action=(PATH) {
                    input type="hidden" name="to" value=(to);
                    // Password managers expect a username field.
                    input name="username" autocomplete="username" hidden;
                    label {
                        "Token"
                        input type="password" name="token" autocomplete="current-password" required autofocus;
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

/// Validates the submitted token. Stores it in a cookie and redirects if it is valid, or shows the form again if not.
pub async fn sign_in(address: &PageRequest) -> Response<Body> {
    let given = address.query.get("token");
    let result = if is_token(given) && given.starts_with(TOKEN_PREFIX) {
        address.client.clone().with_token(given).call(pb::GetCallerRequest {}).await
    } else {
        Err(tonic::Status::unauthenticated("Invalid token format."))
    };
    if let Err(status) = result {
        let viewer = address.viewer().await.unwrap_or_default();
        let status = PageError::from(status);
        return respond::page(status.status(), page(&viewer, address.query.get("to"), Some(status.message())));
    }
    with_cookie(
        respond::redirect(local_path(address.query.get("to"))),
        &format!("{COOKIE}={given}; {COOKIE_ATTRIBUTES}"),
    )
}

/// Returns `to` if it is a local path and `/` otherwise, to prevent open redirects. A leading `//` names another host,
/// and browsers ignore a tab between the slashes.
fn local_path(to: &str) -> &str {
    let is_plain = to.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'\\');
    if is_plain && to.starts_with('/') && !to.starts_with("//") { to } else { "/" }
}

/// Clears the token cookie and redirects to the sign-in page.
pub fn sign_out() -> Response<Body> {
    with_cookie(respond::redirect(PATH), &format!("{COOKIE}=; {COOKIE_ATTRIBUTES}; Max-Age=0"))
}

fn with_cookie(mut response: Response<Body>, cookie: &str) -> Response<Body> {
    match HeaderValue::from_str(cookie) {
        Ok(cookie) => drop(response.headers_mut().insert(SET_COOKIE, cookie)),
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
        let found = |text: &str| token(&HeaderValue::from_str(text).expect("valid header value"));
        assert_eq!(found("a=b; __Host-counterfoil-token=cf_1a.B-; c=d").as_deref(), Some("cf_1a.B-"));
        assert_eq!((found("a=b"), found("__Host-counterfoil-token=")), (None, None));
        assert_eq!(found("__Host-counterfoil-token=\"x y\""), None);
    }
}
