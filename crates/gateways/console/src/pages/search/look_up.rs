//! API calls with a search term, which may be invalid for the request.

use counterfoil_client::{ApiRequest, ClientError, PagedRequest, UnaryRequest};
use tonic::{Code, Status};

use crate::api::client::ApiClient;

/// The maximum number of pages read from each list.
const PAGES_MAX: usize = 10;

/// Treats an error, such as an invalid name, as no match. Passes on only `UNAVAILABLE` and `RESOURCE_EXHAUSTED`.
fn as_match<T>(response: Result<T, ClientError>) -> Result<Option<T>, Status> {
    match response.map_err(Status::from) {
        Err(status) if matches!(status.code(), Code::Unavailable | Code::ResourceExhausted) => Err(status),
        response => Ok(response.ok()),
    }
}

/// Returns the response to a request, or `None` if nothing matches.
pub async fn look_up<R: ApiRequest + UnaryRequest>(
    client: &ApiClient,
    request: R,
) -> Result<Option<R::Response>, Status> {
    as_match(client.node.call(&request).await)
}

/// Returns up to `limit` elements from the first [`PAGES_MAX`] pages of a list.
pub async fn list<R: PagedRequest>(client: &ApiClient, request: R, limit: usize) -> Result<Vec<R::Item>, Status> {
    let mut pages = client.node.pages(request);
    let mut items = Vec::new();
    for _ in 0..PAGES_MAX {
        let Some(mut page) = as_match(pages.next().await)?.flatten() else { break };
        items.append(R::items_mut(&mut page));
        if items.len() >= limit {
            items.truncate(limit);
            break;
        }
    }
    Ok(items)
}
