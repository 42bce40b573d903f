//! gRPC server reflection. tonic's own service decodes the descriptors into types that lose the API's options.

use futures::stream::BoxStream;
use futures::{StreamExt as _, TryStreamExt as _};
use prost_reflect::{DescriptorError, DescriptorPool, FileDescriptor};
use tonic::service::Routes;
use tonic::{Request, Response, Status, Streaming};

use crate::health;
use counterfoil_proto::schema;

/// Adds both versions of the reflection service.
pub fn add_routes(routes: Routes) -> Result<Routes, DescriptorError> {
    use tonic_reflection::pb::{v1, v1alpha};
    let mut others = DescriptorPool::global();
    let (health, error_details) = (tonic_health::pb::FILE_DESCRIPTOR_SET, tonic_types::pb::FILE_DESCRIPTOR_SET);
    for files in [health, error_details, v1::FILE_DESCRIPTOR_SET, v1alpha::FILE_DESCRIPTOR_SET] {
        others.decode_file_descriptor_set(files)?;
    }
    let reflection = Reflection { others };
    let routes = routes.add_service(v1::server_reflection_server::ServerReflectionServer::new(reflection.clone()));
    Ok(routes.add_service(v1alpha::server_reflection_server::ServerReflectionServer::new(reflection)))
}

#[derive(Clone)]
struct Reflection {
    /// The descriptors of gRPC's standard services and error details.
    others: DescriptorPool,
}

impl Reflection {
    fn find(&self, search: impl Fn(&DescriptorPool) -> Option<FileDescriptor>) -> Result<Vec<u8>, Status> {
        let file = search(schema::commented_pool()).or_else(|| search(&self.others));
        file.map(|file| file.encode_to_vec()).ok_or_else(|| Status::not_found("no such file, symbol or extension"))
    }
}

fn file_of_symbol(pool: &DescriptorPool, symbol: &str) -> Option<FileDescriptor> {
    let extension = pool.get_extension_by_name(symbol).map(|it| it.parent_file());
    // A method, a field or an enum value is in the file of its parent.
    extension.or_else(|| file_of_type(pool, symbol)).or_else(|| file_of_type(pool, symbol.rsplit_once('.')?.0))
}

fn file_of_type(pool: &DescriptorPool, name: &str) -> Option<FileDescriptor> {
    let message = pool.get_message_by_name(name).map(|it| it.parent_file());
    let values = pool.get_enum_by_name(name).map(|it| it.parent_file());
    let service = pool.get_service_by_name(name).map(|it| it.parent_file());
    message.or(values).or(service)
}

fn file_of_extension(pool: &DescriptorPool, message: &str, number: i32) -> Option<FileDescriptor> {
    Some(pool.get_message_by_name(message)?.get_extension(number.cast_unsigned())?.parent_file())
}

fn extension_numbers(message: &str) -> Vec<i32> {
    let extensions = schema::pool().all_extensions().filter(|it| it.containing_message().full_name() == message);
    extensions.map(|extension| extension.number().cast_signed()).collect()
}

/// Implements one version of the service. The versions differ only in their package.
macro_rules! service {
    ($version:ident) => {
        mod $version {
            use pb::server_reflection_request::MessageRequest as Query;
            use pb::server_reflection_response::MessageResponse as Reply;
            use tonic_reflection::pb::$version as pb;

            use crate::reflection::*;

            fn reply(reflection: &Reflection, query: Option<Query>) -> Result<Reply, Status> {
                let file = match query.ok_or_else(|| Status::invalid_argument("the request is empty"))? {
                    Query::FileByFilename(name) => reflection.find(|pool| pool.get_file_by_name(&name))?,
                    Query::FileContainingSymbol(symbol) => reflection.find(|pool| file_of_symbol(pool, &symbol))?,
                    Query::FileContainingExtension(it) => {
                        reflection.find(|pool| file_of_extension(pool, &it.containing_type, it.extension_number))?
                    }
                    Query::AllExtensionNumbersOfType(base_type_name) => {
                        let extension_number = extension_numbers(&base_type_name);
                        let numbers = pb::ExtensionNumberResponse { base_type_name, extension_number };
                        return Ok(Reply::AllExtensionNumbersResponse(numbers));
                    }
                    Query::ListServices(_) => {
                        let names = ["grpc.health.v1.Health"].iter().chain(health::SERVICES);
                        let service = names.map(|name| pb::ServiceResponse { name: (*name).to_owned() }).collect();
                        return Ok(Reply::ListServicesResponse(pb::ListServiceResponse { service }));
                    }
                };
                Ok(Reply::FileDescriptorResponse(pb::FileDescriptorResponse { file_descriptor_proto: vec![file] }))
            }

            #[tonic::async_trait]
            impl pb::server_reflection_server::ServerReflection for Reflection {
                type ServerReflectionInfoStream = BoxStream<'static, Result<pb::ServerReflectionResponse, Status>>;

                async fn server_reflection_info(
                    &self,
                    requests: Request<Streaming<pb::ServerReflectionRequest>>,
                ) -> Result<Response<Self::ServerReflectionInfoStream>, Status> {
                    let reflection = self.clone();
                    let responses = requests.into_inner().and_then(move |request| {
                        let reply = reply(&reflection, request.message_request.clone());
                        std::future::ready(reply.map(|reply| pb::ServerReflectionResponse {
                            valid_host: request.host.clone(),
                            original_request: Some(request),
                            message_response: Some(reply),
                        }))
                    });
                    Ok(Response::new(responses.boxed()))
                }
            }
        }
    };
}

service!(v1);
service!(v1alpha);
