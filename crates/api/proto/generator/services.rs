//! Generates the code of each service: tonic's client and server, and the traits and macros of `src/rpc/`.

use prost_build::{Method, Service, ServiceGenerator};
use protox::prost_reflect::{DescriptorPool, MethodDescriptor};

use crate::options::{PACKAGE, option};

/// Generates the clients and servers. All use the message types directly, except the command service's server, whose
/// requests report unknown fields, and whose responses are pre-encoded (see `encoded.rs`).
pub struct Services {
    pool: DescriptorPool,
    clients: Box<dyn ServiceGenerator>,
    servers: Box<dyn ServiceGenerator>,
}

impl Services {
    pub fn new(pool: DescriptorPool) -> Self {
        let configure = tonic_prost_build::configure;
        let codec = "crate::Codec";
        Self {
            pool,
            clients: configure().build_server(false).codec_path(codec).service_generator(),
            servers: configure().build_client(false).codec_path(codec).service_generator(),
        }
    }
}

impl ServiceGenerator for Services {
    fn generate(&mut self, mut service: Service, code: &mut String) {
        self.clients.generate(service.clone(), code);
        *code += &payloads(&service);
        if service.package != PACKAGE {
            return self.servers.generate(service, code);
        }
        *code += &calls(&service);
        let descriptor = self.pool.get_service_by_name(&format!("{PACKAGE}.{}", service.proto_name));
        for method in descriptor.expect("the service is from this pool").methods() {
            *code += &api_request(&method);
            code.extend(paged_request(&method));
        }
        if service.proto_name != "CommandService" {
            *code += &methods(&service);
            return self.servers.generate(service, code);
        }
        for method in &mut service.methods {
            method.input_type = format!("crate::rpc::Incoming<super::{}>", method.input_type);
            method.output_type = format!("crate::Encoded<super::{}>", method.output_type);
        }
        self.servers.generate(service, code);
    }
}

fn path(service: &Service, method: &Method) -> String {
    format!("/{}.{}/{}", service.package, service.proto_name, method.proto_name)
}

fn is_unary(method: &Method) -> bool {
    !method.client_streaming && !method.server_streaming
}

/// Implements `rpc::Payload` for a service's requests and responses, and `rpc::UnaryRequest` for its unary requests.
fn payloads(service: &Service) -> String {
    let request_check = match service.package.as_str() {
        PACKAGE => "crate::rpc::check_expansion(<Self as crate::shape::Shaped>::SHAPE, &bytes)?;",
        _ => "",
    };
    let mut code = String::new();
    for method in &service.methods {
        let Method { input_type, output_type, .. } = method;
        code += &payload(input_type, request_check);
        code += &payload(output_type, "");
        if is_unary(method) {
            let path = path(service, method);
            code += &format!(
                "impl crate::rpc::UnaryRequest for {input_type} {{
                    const PATH: &'static str = {path:?};
                    type Response = {output_type};
                }}"
            );
        }
    }
    code
}

/// Implements `rpc::ApiRequest` for a method's request.
fn api_request(method: &MethodDescriptor) -> String {
    let input = method.input();
    let request = input.name();
    let path = format!("/{}/{}", method.parent_service().full_name(), method.name());
    let is_long_running = option(&method.options(), "long_running").is_some();
    let has_commands = matches!(method.parent_service().name(), "CommandService" | "OperationService");
    let writes =
        option(&method.options(), "effect").and_then(|effect| effect.as_enum_number()) == Some(writes_number(method));
    format!(
        "impl crate::rpc::ApiRequest for {request} {{
            const RPC: crate::rpc::Rpc = crate::rpc::Rpc {{
                path: {path:?},
                request: <Self as crate::shape::Shaped>::SHAPE,
                is_long_running: {is_long_running},
                has_commands: {has_commands},
            }};
            const WRITES: bool = {writes};
        }}"
    )
}

/// Returns the number of the effect `WRITES`.
fn writes_number(method: &MethodDescriptor) -> i32 {
    let effects = method.parent_pool().get_enum_by_name(&format!("{PACKAGE}.MethodEffect"));
    effects.and_then(|effects| effects.get_value_by_name("WRITES")).expect("options.proto defines the effect").number()
}

/// Implements `rpc::PagedRequest` for the request of a method that returns pages.
fn paged_request(method: &MethodDescriptor) -> Option<String> {
    let pages = option(&method.options(), "pages")?;
    let list = pages.as_str()?;
    let kind = method.output().get_field_by_name(list).expect("`pages` names a field of the response").kind();
    let item = kind.as_message().expect("a page is a list of messages").name();
    let input = method.input();
    let request = input.name();
    Some(format!(
        "impl crate::rpc::PagedRequest for {request} {{
            type Item = {item};
            fn page_mut(&mut self) -> &mut Page {{ self.page.get_or_insert_default() }}
            fn next_page_token(response: &Self::Response) -> &str {{ &response.next_page_token }}
            fn items(response: &Self::Response) -> &[{item}] {{ &response.{list} }}
            fn items_mut(response: &mut Self::Response) -> &mut Vec<{item}> {{ &mut response.{list} }}
            const ITEMS_FIELD: &'static str = {list:?};
        }}"
    ))
}

/// Implements `rpc::Payload` for one message. `check` is a statement that may refuse the bytes before they are decoded.
fn payload(message: &str, check: &str) -> String {
    format!(
        "impl crate::rpc::Payload for {message} {{
            fn to_bytes(&self) -> bytes::Bytes {{ prost::Message::encode_to_vec(self).into() }}
            fn from_bytes(bytes: bytes::Bytes) -> Result<Self, tonic::Status> {{ {check} crate::rpc::decode(bytes) }}
        }}"
    )
}

/// Generates a macro that lists the `rpc::Method`s of a value that has an async method for each of the service's RPCs.
///
/// The value does not implement tonic's trait for the service. The compiler cannot share its proofs of `Send` between
/// the methods of an `async_trait`, and repeating them doubles the time to compile the server.
fn methods(service: &Service) -> String {
    let mut rows = String::new();
    for method in &service.methods {
        assert!(!method.client_streaming, "{} streams its requests, which requires tonic's server", method.proto_name);
        let (kind, inferred) = if method.server_streaming { ("server_streaming", "_, _") } else { ("unary", "_") };
        let path = path(service, method);
        let Method { name, input_type, output_type, .. } = method;
        rows += &format!(
            "$crate::rpc::Method::{kind}::<$crate::v1::{input_type}, $crate::v1::{output_type}, {inferred}>(
                {path:?}, &service, |service, request| Box::pin(service.{name}(request))
            ),"
        );
    }
    let name = &service.name;
    let prefix = macro_prefix(service);
    format!(
        "/// Lists the methods of an implementation of {name}, for `rpc::add_routes`.
        #[macro_export]
        macro_rules! {prefix}_methods {{
            ($service:expr) => {{{{ let service = std::sync::Arc::new($service); vec![{rows}] }}}};
        }}\n"
    )
}

fn macro_prefix(service: &Service) -> String {
    service.proto_name.trim_end_matches("Service").to_lowercase()
}

/// Generates a macro that lists a service's calls, so that no other code has to repeat them. The macro invokes `$rows!`
/// with its remaining arguments, followed by one row per unary call.
fn calls(service: &Service) -> String {
    let name = macro_prefix(service);
    let mut rows = String::new();
    for method in service.methods.iter().filter(|method| is_unary(method)) {
        for line in &method.comments.leading {
            rows += &format!("#[doc = {line:?}] ");
        }
        rows += &format!("{}({}) -> {}; ", method.name, method.input_type, method.output_type);
    }
    format!(
        "/// Lists the unary calls of {} as rows of `$rows!`.\n#[macro_export]\nmacro_rules! {name}_calls {{ \
         ($rows:ident $($about:tt)*) => {{ $rows! {{ $($about)*; {rows} }} }}; }}\n",
        service.proto_name
    )
}
