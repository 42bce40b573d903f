//! Makes unary calls with encoded messages.

use bytes::Bytes;
use futures::future::BoxFuture;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::Channel;
use tonic::{Request, Response, Status};

use crate::PassThroughCodec;

/// Calls the unary RPC at `path`. Neither the request nor the response may exceed `bytes_max`.
pub fn call(
    channel: Channel,
    path: &'static str,
    request: Request<Bytes>,
    bytes_max: usize,
) -> BoxFuture<'static, Result<Response<Bytes>, Status>> {
    Box::pin(async move {
        let mut grpc = Grpc::new(channel).max_decoding_message_size(bytes_max).max_encoding_message_size(bytes_max);
        grpc.ready().await.map_err(|error| Status::unknown(format!("the connection is not ready: {error}")))?;
        grpc.unary(request, PathAndQuery::from_static(path), PassThroughCodec).await
    })
}
