//! API calls with a search term, which may be invalid for the request.

use tonic::{Code, Status};

use crate::api::client::{ApiClient, UnaryRequest};

/// Treats an error, such as an invalid name, as no match. Passes on only `UNAVAILABLE` and `RESOURCE_EXHAUSTED`.
pub async fn look_up<R: UnaryRequest>(client: &ApiClient, request: R) -> Result<Option<R::Response>, Status> {
    match client.of(request).await {
        Err(status) if matches!(status.code(), Code::Unavailable | Code::ResourceExhausted) => Err(status),
        response => Ok(response.ok()),
    }
}
