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

use super::route::{self, Export};
use super::{live, sign_in};
use crate::api::account_names::AccountNames;
use crate::api::assets::AssetCache;
use crate::api::client::ApiClient;
use crate::api::survey::Surveys;
use crate::forms;
use crate::http::query::Query;
use crate::http::{export, multipart, respond};
use crate::pages::accounts::SubtotalCache;
use crate::pages::production::{import, import_form};
use crate::view::page::{self, Page, PageError, Viewer};

/// The maximum number of pages rendered concurrently. Further requests wait.
const CONCURRENT_RENDERS_MAX: usize = 8;
/// How long a request waits for a permit to render a page, or to write or import a file.
const PAGE_WAIT: Duration = Duration::from_secs(5);

/// The console's request handler.
#[derive(Debug)]
pub struct Console {
    api: Api,
    surveys: Surveys,
    /// Whether the console is served over TLS. Without TLS there are no principals and no access control.
    is_secure: bool,
    demo_accounts: Vec<u64>,
    names: Arc<AssetCache>,
    subtotals: SubtotalCache,
    render_permits: Arc<Semaphore>,
    export_permits: Arc<Semaphore>,
    import_permits: Arc<Semaphore>,
    live: Arc<Semaphore>,
}

/// A request's path and fields, with an API client for its user.
#[derive(Debug, Clone)]
pub struct PageRequest {
    pub path: String,
    pub query: Query,
    pub client: ApiClient,
    pub has_token: bool,
}

impl Console {
    pub fn new(api: Api, surveys: Surveys, is_secure: bool, demo_accounts: Vec<u64>) -> Self {
        let render_permits = Arc::new(Semaphore::new(CONCURRENT_RENDERS_MAX));
        Self {
            api,
            surveys,
            is_secure,
            demo_accounts,
            names: Arc::default(),
            subtotals: SubtotalCache::default(),
            render_permits,
            export_permits: Arc::new(Semaphore::new(export::CONCURRENT_MAX)),
            import_permits: Arc::new(Semaphore::new(import::CONCURRENT_MAX)),
            live: Arc::new(Semaphore::new(live::STREAMS_MAX)),
        }
    }

    /// Handles a request.
    pub async fn respond(self: Arc<Self>, request: Request<Incoming>) -> Response<Body> {
        let path = request.uri().path();
        match *request.method() {
            Method::GET | Method::HEAD => {}
            Method::POST => return self.post(request).await,
            _ => {
                let problem = PageError::Missing("Method not allowed. Use GET or POST.".to_owned());
                let respond =
                    respond::page(StatusCode::METHOD_NOT_ALLOWED, page::error_page(&problem, &Viewer::default()));
                return respond::with_allow(respond, "GET, HEAD, POST");
            }
        }
        if let Some(file) = respond::file(path) {
            return file;
        }
        let address = self.address(&request);
        if wants_events(request.headers()) {
            return match self.live.clone().try_acquire_owned() {
                Ok(permit) => live::events(self, address, permit),
                Err(_) => {
                    respond::response(StatusCode::SERVICE_UNAVAILABLE, "text/plain", "too many live pages\n".into())
                }
            };
        }
        let (viewer, identified) = match self.viewer(&address).await {
            Ok(viewer) => (viewer, Ok(())),
            Err(status) => (Viewer { has_token: address.has_token, ..Viewer::default() }, Err(status)),
        };
        if address.path == sign_in::PATH {
            return respond::page(StatusCode::OK, sign_in::page(&viewer, address.query.get("to"), None));
        }
        let rendered = match identified {
            Ok(()) => self.page_or_download(&address, &viewer).await,
            Err(status) => Err(status.into()),
        };
        match rendered {
            Ok(response) => response,
            Err(problem) if problem.status() == StatusCode::UNAUTHORIZED => {
                let error = Some(problem.message()).filter(|_| address.has_token);
                let to = request.uri().path_and_query().map_or("/", |to| to.as_str());
                respond::page(problem.status(), sign_in::page(&viewer, to, error))
            }
            Err(problem) => respond::page(problem.status(), page::error_page(&problem, &viewer)),
        }
    }

    async fn page_or_download(&self, address: &PageRequest, viewer: &Viewer) -> Result<Response<Body>, PageError> {
        if let Some(export) = Export::at(&address.path) {
            let permit = acquire(&self.export_permits).await?;
            return Ok(export.write(address).await?.into_response(permit)?);
        }
        Ok(respond::page(StatusCode::OK, page::document(&self.page(address, viewer).await?, viewer)))
    }

    async fn post(self: Arc<Self>, request: Request<Incoming>) -> Response<Body> {
        let refuse = |why: &str| {
            let problem = PageError::Failed(Status::permission_denied(why));
            respond::page(problem.status(), page::error_page(&problem, &Viewer::default()))
        };
        let kind = request.headers().get(CONTENT_TYPE).and_then(|kind| kind.to_str().ok()).unwrap_or_default();
        let boundary =
            multipart::boundary(kind).filter(|_| request.uri().path() == import_form::PATH).map(str::to_owned);
        if boundary.is_none() && !kind.starts_with("application/x-www-form-urlencoded") {
            return refuse("The request body must be a URL-encoded form.");
        }
        if !forms::is_same_origin(request.headers(), request.uri()) {
            return refuse("The form was not submitted from this console. Cross-origin requests are not allowed.");
        }
        let mut address = self.address(&request);
        if let Some(boundary) = boundary {
            return self.upload(address, request.into_body(), boundary).await;
        }
        let Some(form) = forms::read(request.into_body()).await else {
            return refuse("The form is too large, is incomplete or took too long to arrive.");
        };
        address.query = form;
        match address.path.as_str() {
            sign_in::PATH => sign_in::sign_in(&self, &address).await,
            sign_in::OUT => sign_in::sign_out(),
            _ => forms::submit(&self, &address).await,
        }
    }

    /// Handles the import form. The user is authorized before any of the file is received.
    async fn upload(&self, address: PageRequest, body: Incoming, boundary: String) -> Response<Body> {
        let viewer = self.viewer(&address).await;
        let response = async {
            let viewer = viewer.clone()?;
            import::authorize(&viewer)?;
            let permit = acquire(&self.import_permits).await?;
            import::submit(address.client, viewer, (body, boundary), permit).await
        };
        response.await.unwrap_or_else(|status| {
            let problem = PageError::Failed(status);
            respond::page(problem.status(), page::error_page(&problem, &viewer.unwrap_or_default()))
        })
    }

    /// Extracts the path, the query and the user's credentials from a request.
    fn address(&self, request: &Request<Incoming>) -> PageRequest {
        let uri = request.uri();
        let query = Query::read(uri.query().unwrap_or_default().as_bytes());
        let client = ApiClient::new(self.api.clone(), request.extensions().clone(), self.names.clone());
        let client = client.after(query.number("after").unwrap_or(0));
        let token = request.headers().get(COOKIE).filter(|_| self.is_secure).and_then(sign_in::token);
        let has_token = token.is_some();
        let client = match token {
            Some(token) => client.with_token(&token),
            None => client,
        };
        PageRequest { path: uri.path().to_owned(), query, client, has_token }
    }

    /// Fetches the user's identity and the node's status.
    ///
    /// # Errors
    /// Returns `UNAUTHENTICATED` if the user must sign in, or the API's error if a call fails.
    pub async fn viewer(&self, address: &PageRequest) -> Result<Viewer, Status> {
        let caller = address.client.of(pb::GetCallerRequest {}).await?;
        if caller.enabled && caller.principal.is_empty() {
            // The API would return the same error, but would also add an entry to the audit trail.
            return Err(Status::unauthenticated("Sign in to view this page."));
        }
        let status = address.client.of(pb::GetStatusRequest {}).await?;
        Ok(Viewer { status, caller, has_token: address.has_token, demo_accounts: self.demo_accounts.clone() })
    }

    /// Waits for a render permit, then renders the page at `address`.
    ///
    /// # Errors
    /// Returns a [`PageError`] if the page does not exist, the user may not view it, or the wait or an API call fails.
    pub async fn page(&self, address: &PageRequest, viewer: &Viewer) -> Result<Page, PageError> {
        let _permit = acquire(&self.render_permits).await?;
        let mut page = route::page(address, viewer, &self.surveys, &self.subtotals).await?;
        let bodies: Vec<_> = page.parts.iter().map(|part| &part.body).collect();
        let names = AccountNames::linked_from(&address.client, &bodies).await?;
        for part in &mut page.parts {
            part.body = viewer.without_forbidden_links(&names.label_links(&part.body), &names);
        }
        Ok(page)
    }
}

async fn acquire(permits: &Arc<Semaphore>) -> Result<OwnedSemaphorePermit, Status> {
    let permit = timeout(PAGE_WAIT, permits.clone().acquire_owned()).await;
    permit
        .ok()
        .and_then(Result::ok)
        .ok_or_else(|| Status::resource_exhausted("The console is serving too many requests. Try again shortly."))
}

/// Returns whether the request is for a page's stream of live updates.
fn wants_events(headers: &HeaderMap) -> bool {
    headers.get(ACCEPT).is_some_and(|accept| accept.as_bytes().starts_with(live::KIND.as_bytes()))
}
