//! Renders pages, a limited number at a time.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;
use tonic::Status;

use super::request::PageRequest;
use super::route;
use crate::api::account_names::AccountNames;
use crate::api::survey::Surveys;
use crate::api::viewer::Viewer;
use crate::pages::accounts::subtotals::SubtotalCache;
use crate::view::page::{Page, PageError};

/// The maximum number of pages rendered concurrently. Further requests wait.
const CONCURRENT_RENDERS_MAX: usize = 8;
/// How long a request waits for a permit to render a page, or to write or import a file.
const PAGE_WAIT: Duration = Duration::from_secs(5);

/// The state that all renders share.
#[derive(Debug)]
pub struct Renderer {
    surveys: Surveys,
    subtotals: SubtotalCache,
    permits: Arc<Semaphore>,
}

impl Renderer {
    pub fn new(surveys: Surveys) -> Self {
        Self { surveys, subtotals: SubtotalCache::default(), permits: Arc::new(Semaphore::new(CONCURRENT_RENDERS_MAX)) }
    }

    /// Waits for a render permit, then renders the page at `address`.
    ///
    /// # Errors
    /// Returns a [`PageError`] if the page does not exist, the user may not view it, or the wait or an API call fails.
    pub async fn page(&self, address: &PageRequest, viewer: &Viewer) -> Result<Page, PageError> {
        let _permit = acquire(&self.permits).await?;
        let mut page = route::page(address, viewer, &self.surveys, &self.subtotals).await?;
        let bodies: Vec<_> = page.parts.iter().map(|part| &part.body).collect();
        let names = AccountNames::linked_from(&address.client, &bodies).await?;
        for part in &mut page.parts {
            part.body = viewer.without_forbidden_links(&names.label_links(&part.body), &names);
        }
        Ok(page)
    }
}

/// Waits for a permit.
///
/// # Errors
/// Returns `RESOURCE_EXHAUSTED` after [`PAGE_WAIT`].
pub async fn acquire(permits: &Arc<Semaphore>) -> Result<OwnedSemaphorePermit, Status> {
    let permit = timeout(PAGE_WAIT, permits.clone().acquire_owned()).await;
    permit
        .ok()
        .and_then(Result::ok)
        .ok_or_else(|| Status::resource_exhausted("The console is serving too many requests. Try again shortly."))
}
