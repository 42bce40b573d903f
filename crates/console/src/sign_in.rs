//! Signing in with a token, where rights are asked for. Who shows a certificate needs none.

use counterfoil_http::Body;
use counterfoil_proto::v1 as pb;
use hyper::header::{HeaderValue, SET_COOKIE};
use hyper::{Response, StatusCode};
use maud::{Markup, html};

use crate::answer;
use crate::console::{Address, Console};
use crate::page::{Place, Problem, Reader, frame};

/// Where one signs in.
pub const PATH: &str = "/sign-in";
/// Where one signs out.
pub const OUT: &str = "/sign-out";

/// The cookie with the token. Browsers take one of this prefix by TLS alone, for this host alone. No script reads it, and no
/// page of another site has it sent.
const COOKIE: &str = "__Host-counterfoil-token";
const TERMS: &str = "Path=/; Secure; HttpOnly; SameSite=Strict";

/// The longest token.
const TOKEN_BYTES_MAX: usize = 512;

/// The token in a browser's cookies.
pub fn token(cookies: &HeaderValue) -> Option<String> {
    let mut pairs = cookies.to_str().ok()?.split(';').filter_map(|pair| pair.trim().split_once('='));
    pairs.find(|(name, _)| *name == COOKIE).map(|(_, token)| token.to_owned()).filter(|token| is_token(token))
}

/// Whether a text can stand in a cookie and in a header as it is.
fn is_token(text: &str) -> bool {
    let may = |letter: char| letter.is_ascii_alphanumeric() || "-_.~+/=:".contains(letter);
    (1..=TOKEN_BYTES_MAX).contains(&text.len()) && text.chars().all(may)
}

/// The form, which leads back to where one wanted to go.
pub fn page(reader: &Reader, to: &str, wrong: Option<&str>) -> Markup {
    frame(
        "Sign in",
        Place::Elsewhere,
        false,
        reader,
        &html! {
            section {
                @if let Some(wrong) = wrong {
                    p.alert role="alert" { (wrong) }
                }
                form.sheet method="post" action=(PATH) {
                    input type="hidden" name="to" value=(to);
                    // Password managers ask for whom a password is.
                    input name="username" autocomplete="username" hidden;
                    label {
                        "Token"
                        input type="password" name="token" autocomplete="current-password" required autofocus;
                    }
                    button { "Sign in" }
                }
                p.quiet {
                    "An administrator makes a token by "
                    code { "counterfoil ctl access token NAME" }
                    ". Who shows a certificate needs none."
                }
            }
        },
    )
}

/// Keeps a token, if it is one.
pub async fn sign_in(console: &Console, address: &Address) -> Response<Body> {
    let given = address.query.get("token");
    let known = if is_token(given) {
        address.ask.clone().with_token(given).of(pb::GetCallerRequest {}).await
    } else {
        Err(tonic::Status::unauthenticated("This is no token."))
    };
    if let Err(status) = known {
        let reader = console.reader(address).await.unwrap_or_default();
        let status = Problem::from(status);
        return answer::page(status.status(), page(&reader, address.query.get("to"), Some(status.message())));
    }
    with_cookie(answer::see(own_page(address.query.get("to"))), &format!("{COOKIE}={given}; {TERMS}"))
}

/// The address if it is one of this console. Two slashes lead to another host, and browsers drop a tab between them.
fn own_page(to: &str) -> &str {
    let is_plain = to.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'\\');
    if is_plain && to.starts_with('/') && !to.starts_with("//") { to } else { "/" }
}

/// Forgets the token.
pub fn sign_out() -> Response<Body> {
    with_cookie(answer::see(PATH), &format!("{COOKIE}=; {TERMS}; Max-Age=0"))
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
    fn signing_in_leads_to_no_other_host() {
        assert_eq!(own_page("/accounts/7?at=a%20b"), "/accounts/7?at=a%20b");
        assert_eq!(["", "//x", "/\\x", "/\t/x", "https://x"].map(own_page), ["/"; 5]);
    }

    #[test]
    fn the_token_is_found_among_cookies() {
        let found = |text: &str| token(&HeaderValue::from_str(text).expect("a header"));
        assert_eq!(found("a=b; __Host-counterfoil-token=cf_1a.B-; c=d").as_deref(), Some("cf_1a.B-"));
        assert_eq!((found("a=b"), found("__Host-counterfoil-token=")), (None, None));
        assert_eq!(found("__Host-counterfoil-token=\"x y\""), None);
    }
}
