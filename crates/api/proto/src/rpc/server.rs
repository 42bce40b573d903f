//! Serves RPCs through handlers that accept and return encoded messages.

use std::convert::Infallible;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::Bytes;
use futures::future::BoxFuture;
use futures::stream::BoxStream;
use futures::{Stream, StreamExt as _};
use tonic::body::Body;
use tonic::codegen::{Service, http};
use tonic::server::Grpc;
use tonic::service::Routes;
use tonic::{Request, Response, Status};
use tower::service_fn;

use super::{ApiRequest, Incoming, Payload};
use crate::PassThroughCodec;

type ResponseFuture<'a, R> = BoxFuture<'a, Result<Response<R>, Status>>;
type HandlerFn<R> = Arc<dyn Fn(Request<Bytes>) -> ResponseFuture<'static, R> + Send + Sync>;

/// A method of the service `S`, from the request `Q` to the response `R`.
type ServiceMethod<S, Q, R> = for<'a> fn(&'a S, Request<Q>) -> ResponseFuture<'a, R>;

#[derive(Clone)]
enum Handler {
    Unary(HandlerFn<Bytes>),
    ServerStreaming(HandlerFn<BoxStream<'static, Result<Bytes, Status>>>),
}

/// An RPC and its implementation. A generated macro lists them for each service, such as
/// `query_methods!`.
pub struct Method {
    path: &'static str,
    handler: Handler,
}

impl Method {
    /// Serves a unary RPC with a method of `service`.
    pub fn unary<Q, R, S>(path: &'static str, service: &Arc<S>, method: ServiceMethod<S, Q, R>) -> Self
    where
        S: Send + Sync + 'static,
        Q: ApiRequest,
        R: Payload,
    {
        Self { path, handler: Handler::Unary(handler(service, method, |response| response.to_bytes())) }
    }

    /// Serves a server-streaming RPC with a method of `service`.
    pub fn server_streaming<Q, M, R, S>(path: &'static str, service: &Arc<S>, method: ServiceMethod<S, Q, R>) -> Self
    where
        S: Send + Sync + 'static,
        Q: ApiRequest,
        R: Stream<Item = Result<M, Status>> + Send + 'static,
        M: Payload,
    {
        let encode = |responses: R| responses.map(|response| Ok(response?.to_bytes())).boxed();
        Self { path, handler: Handler::ServerStreaming(handler(service, method, encode)) }
    }
}

/// Returns a handler that decodes the request, calls `method`, and encodes its response. An unknown field is reported
/// in the request's extensions.
fn handler<S, Q, R, E>(service: &Arc<S>, method: ServiceMethod<S, Q, R>, encode: fn(R) -> E) -> HandlerFn<E>
where
    S: Send + Sync + 'static,
    Q: ApiRequest,
    R: 'static,
    E: 'static,
{
    let service = Arc::clone(service);
    Arc::new(move |request| {
        let service = Arc::clone(&service);
        Box::pin(async move {
            let (metadata, mut extensions, bytes) = request.into_parts();
            let Incoming { request, unknown_field } = Incoming::from_bytes(bytes)?;
            if let Some(field) = unknown_field {
                extensions.insert(field);
            }
            let request = Request::from_parts(metadata, extensions, request);
            Ok(method(&service, request).await?.map(encode))
        })
    })
}

/// The maximum sizes of encoded messages.
#[derive(Debug, Clone, Copy)]
pub struct SizeLimits {
    /// The maximum size of a request, in bytes.
    pub request_bytes_max: usize,
    /// The maximum size of a response, in bytes.
    pub response_bytes_max: usize,
}

/// Adds a route for each method.
#[must_use]
pub fn add_routes(routes: Routes, methods: Vec<Method>, limits: SizeLimits) -> Routes {
    let mut router = routes.into_axum_router();
    for Method { path, handler } in methods {
        router = router.route_service(path, Route { handler, limits });
    }
    router.into()
}

/// The HTTP service of one RPC.
#[derive(Clone)]
struct Route {
    handler: Handler,
    limits: SizeLimits,
}

impl<B> Service<http::Request<B>> for Route
where
    B: tonic::codegen::Body<Error: Into<tonic::codegen::StdError> + Send> + Send + 'static,
{
    type Response = http::Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Self::Response, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<B>) -> Self::Future {
        let mut grpc = Grpc::new(PassThroughCodec)
            .max_decoding_message_size(self.limits.request_bytes_max)
            .max_encoding_message_size(self.limits.response_bytes_max);
        match self.handler.clone() {
            Handler::Unary(handler) => {
                let service = service_fn(move |request| handler(request));
                Box::pin(async move { Ok(grpc.unary(service, request).await) })
            }
            Handler::ServerStreaming(handler) => {
                let service = service_fn(move |request| handler(request));
                Box::pin(async move { Ok(grpc.server_streaming(service, request).await) })
            }
        }
    }
}
