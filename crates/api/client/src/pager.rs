//! Reads a list page by page.

use counterfoil_proto::rpc::PagedRequest;

use crate::calls::Client;
use crate::error::ClientError;

/// The largest page that a node returns.
const PAGE_SIZE_MAX: u32 = 1_000;

/// The remaining pages of a list. Each page is a separate read, so the ledger can change between pages.
#[derive(Debug)]
pub struct Pager<R> {
    client: Client,
    /// The request for the next page; `None` after the last page.
    request: Option<R>,
}

impl<R: PagedRequest> Pager<R> {
    /// Returns the next page, or `None` after the last one. A page of a filtered list can be empty.
    ///
    /// # Errors
    /// Returns an error if the request fails or the deadline expires. The next call requests the same page again.
    pub async fn next(&mut self) -> Result<Option<R::Response>, ClientError> {
        let Some(request) = &mut self.request else { return Ok(None) };
        let response = self.client.call(request).await?;
        match R::next_page_token(&response) {
            "" => self.request = None,
            token => token.clone_into(&mut request.page_mut().token),
        }
        Ok(Some(response))
    }

    /// Returns the request for the next page, for example to change its size, or `None` after the last page.
    pub fn request_mut(&mut self) -> Option<&mut R> {
        self.request.as_mut()
    }
}

impl Client {
    /// Returns the pages of a list, starting at the request's page. Without a page size, it requests the largest pages.
    #[must_use]
    pub fn pages<R: PagedRequest>(&self, mut request: R) -> Pager<R> {
        let page = request.page_mut();
        if page.size == 0 {
            page.size = PAGE_SIZE_MAX;
        }
        Pager { client: self.clone(), request: Some(request) }
    }

    /// Returns the elements of all [pages](Self::pages) of a list.
    ///
    /// # Errors
    /// Returns an error if a request fails or its deadline expires.
    pub async fn list<R: PagedRequest>(&self, request: R) -> Result<Vec<R::Item>, ClientError> {
        let mut pages = self.pages(request);
        let mut items = Vec::new();
        while let Some(mut page) = pages.next().await? {
            items.append(R::items_mut(&mut page));
        }
        Ok(items)
    }
}
