//! Request handling: identifies the user, then serves a page, its live updates or a form submission.

use std::sync::Arc;
use std::time::Duration;

use counterfoil_http::{Api, Body};
use counterfoil_proto::v1 as pb;
use hyper::body::Incoming;
use hyper::header::{ACCEPT, CONTENT_TYPE, COOKIE, HeaderMap};
use hyper::{Method, Request, Response, StatusCode};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;
use tonic::Status;

use crate::api::Ask;
use crate::names::Names;
use crate::page::{Page, Problem, Reader};
use crate::query::Query;
use crate::survey::Surveys;
use crate::{answer, forms, live, page, route, sign_in};

/// The maximum number of pages rendered concurrently. Further requests wait.
const PAGES_AT_ONCE: usize = 8;
/// How long a request waits for a render permit.
const PAGE_WAIT: Duration = Duration::from_secs(5);

/// The console's request handler.
#[derive(Debug)]
pub struct Console {
    api: Api,
    surveys: Surveys,
    /// Whether the console is served over TLS. Without TLS there are no principals and no access control.
    is_secure: bool,
    names: Arc<Names>,
    turns: Arc<Semaphore>,
    live: Arc<Semaphore>,
}

/// A request's path and fields, with an API client for its user.
#[derive(Debug, Clone)]
pub struct Address {
    pub path: String,
    pub query: Query,
    pub ask: Ask,
    pub has_token: bool,
}

impl Console {
    pub fn new(api: Api, surveys: Surveys, is_secure: bool) -> Self {
        let turns = Arc::new(Semaphore::new(PAGES_AT_ONCE));
        Self {
            api,
            surveys,
            is_secure,
            names: Arc::default(),
            turns,
            live: Arc::new(Semaphore::new(live::READERS_MAX)),
        }
    }

    /// Handles a request.
    pub async fn answer(self: Arc<Self>, request: Request<Incoming>) -> Response<Body> {
        let path = request.uri().path();
        match *request.method() {
            Method::GET | Method::HEAD => {}
            Method::POST => return self.post(request).await,
            _ => {
                let problem = Problem::Missing("Method not allowed. Use GET or POST.".to_owned());
                let answer = answer::page(StatusCode::METHOD_NOT_ALLOWED, page::trouble(&problem, &Reader::default()));
                return answer::allowing(answer, "GET, HEAD, POST");
            }
        }
        if let Some(file) = answer::file(path) {
            return file;
        }
        let address = self.address(&request);
        if wants_events(request.headers()) {
            return match self.live.clone().try_acquire_owned() {
                Ok(place) => live::events(self, address, place),
                Err(_) => {
                    answer::response(StatusCode::SERVICE_UNAVAILABLE, "text/plain", "too many live pages\n".into())
                }
            };
        }
        let (reader, standing) = match self.reader(&address).await {
            Ok(reader) => (reader, Ok(())),
            Err(status) => (Reader { has_token: address.has_token, ..Reader::default() }, Err(status)),
        };
        if address.path == sign_in::PATH {
            return answer::page(StatusCode::OK, sign_in::page(&reader, address.query.get("to"), None));
        }
        let made = match standing {
            Ok(()) => self.page(&address, &reader).await,
            Err(status) => Err(status.into()),
        };
        match made {
            Ok(page) => answer::page(StatusCode::OK, page::whole(&page, &reader)),
            Err(problem) if problem.status() == StatusCode::UNAUTHORIZED => {
                let wrong = Some(problem.message()).filter(|_| address.has_token);
                let to = request.uri().path_and_query().map_or("/", |to| to.as_str());
                answer::page(problem.status(), sign_in::page(&reader, to, wrong))
            }
            Err(problem) => answer::page(problem.status(), page::trouble(&problem, &reader)),
        }
    }

    async fn post(self: Arc<Self>, request: Request<Incoming>) -> Response<Body> {
        let refuse = |why: &str| {
            let problem = Problem::Refused(Status::permission_denied(why));
            answer::page(problem.status(), page::trouble(&problem, &Reader::default()))
        };
        let is_form =
            |kind: &hyper::header::HeaderValue| kind.as_bytes().starts_with(b"application/x-www-form-urlencoded");
        if !request.headers().get(CONTENT_TYPE).is_some_and(is_form) {
            return refuse("The request body must be a URL-encoded form.");
        }
        if !forms::is_own(request.headers(), request.uri()) {
            return refuse("The form was not submitted from this console. Cross-origin requests are not allowed.");
        }
        let mut address = self.address(&request);
        let Some(form) = forms::read(request.into_body()).await else {
            return refuse("The form is too large or incomplete.");
        };
        address.query = form;
        match address.path.as_str() {
            sign_in::PATH => sign_in::sign_in(&self, &address).await,
            sign_in::OUT => sign_in::sign_out(),
            _ => forms::take(&self, &address).await,
        }
    }

    /// Extracts the path, the query and the user's credentials from a request.
    fn address(&self, request: &Request<Incoming>) -> Address {
        let uri = request.uri();
        let query = Query::read(uri.query().unwrap_or_default().as_bytes());
        let ask = Ask::new(self.api.clone(), request.extensions().clone(), self.names.clone());
        let ask = ask.after(query.number("after").unwrap_or(0));
        let token = request.headers().get(COOKIE).filter(|_| self.is_secure).and_then(sign_in::token);
        let has_token = token.is_some();
        let ask = match token {
            Some(token) => ask.with_token(&token),
            None => ask,
        };
        Address { path: uri.path().to_owned(), query, ask, has_token }
    }

    /// Fetches the user's identity and the node's status.
    ///
    /// # Errors
    /// Returns `UNAUTHENTICATED` if the user must sign in, or the API's error if a call fails.
    pub async fn reader(&self, address: &Address) -> Result<Reader, Status> {
        let caller = address.ask.of(pb::GetCallerRequest {}).await?;
        if caller.enabled && caller.principal.is_empty() {
            // The API would return the same error, but would also add an entry to the audit trail.
            return Err(Status::unauthenticated("Sign in to view this page."));
        }
        let status = address.ask.of(pb::GetStatusRequest {}).await?;
        Ok(Reader { status, caller, has_token: address.has_token })
    }

    /// Waits for a render permit, then renders the page at `address`.
    ///
    /// # Errors
    /// Returns a [`Problem`] if the page does not exist, the user may not view it, or the wait or an API call fails.
    pub async fn page(&self, address: &Address, reader: &Reader) -> Result<Page, Problem> {
        let _turn = self.turn().await?;
        route::page(address, reader, &self.surveys).await
    }

    async fn turn(&self) -> Result<OwnedSemaphorePermit, Status> {
        let turn = timeout(PAGE_WAIT, self.turns.clone().acquire_owned()).await;
        turn.ok()
            .and_then(Result::ok)
            .ok_or_else(|| Status::resource_exhausted("The console is serving too many requests. Try again shortly."))
    }
}

/// Returns whether the request is for a page's stream of live updates.
fn wants_events(headers: &HeaderMap) -> bool {
    headers.get(ACCEPT).is_some_and(|accept| accept.as_bytes().starts_with(live::KIND.as_bytes()))
}
