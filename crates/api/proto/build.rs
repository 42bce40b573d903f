//! Compiles every file under proto/ to Rust. Does not require `protoc`.

use std::path::{Path, PathBuf};

use prost_build::{Method, Service, ServiceGenerator};
use prost_types::field_descriptor_proto::{Label, Type};
use prost_types::{DescriptorProto, FileDescriptorSet};

/// The package of the client API.
const CLIENT_PACKAGE: &str = "counterfoil.v1";

/// A symlink to proto/. `cargo package` includes only files inside the crate's directory.
const PROTO: &str = "schema";

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo:rerun-if-changed={PROTO}");
    let mut files = Vec::new();
    collect(Path::new(PROTO), &mut files)?;
    files.sort();

    let mut compiler = protox::Compiler::new([PROTO])?;
    compiler.include_imports(true).include_source_info(true).open_files(&files)?;
    let out = PathBuf::from(std::env::var("OUT_DIR")?);
    std::fs::write(out.join("counterfoil.bin"), compiler.encode_file_descriptor_set())?;
    std::fs::write(out.join("shapes.rs"), shapes(&compiler.file_descriptor_set()))?;

    prost_build::Config::new()
        .bytes(["."])
        // These fields are large and rare, and a batch holds thousands of commands and results.
        .boxed(".counterfoil.v1.Command.body.describe_item")
        .boxed(".counterfoil.v1.Command.body.post_transaction")
        .boxed(".counterfoil.v1.Command.body.reverse_transaction")
        .boxed(".counterfoil.v1.Command.body.set_trading_hours")
        .boxed(".counterfoil.v1.Command.body.receive_goods")
        .boxed(".counterfoil.v1.Command.body.update_item")
        .boxed(".counterfoil.v1.Event.body.item_updated")
        .boxed(".counterfoil.v1.CommandResult.report")
        .service_generator(Box::new(Services::new()))
        .compile_fds(compiler.file_descriptor_set())?;
    Ok(())
}

/// Generates the clients and servers. All use the message types directly, except the command service's server, whose
/// responses are pre-encoded (see `encoded.rs`).
struct Services {
    clients: Box<dyn ServiceGenerator>,
    servers: Box<dyn ServiceGenerator>,
    command_server: Box<dyn ServiceGenerator>,
}

impl Services {
    fn new() -> Self {
        let configure = tonic_prost_build::configure;
        let codec = "crate::Codec";
        Self {
            clients: configure().build_server(false).codec_path(codec).service_generator(),
            servers: configure().build_client(false).codec_path(codec).service_generator(),
            command_server: configure().build_client(false).codec_path("crate::EncodedCodec").service_generator(),
        }
    }
}

impl ServiceGenerator for Services {
    fn generate(&mut self, mut service: Service, code: &mut String) {
        self.clients.generate(service.clone(), code);
        *code += &payloads(&service);
        if service.package != CLIENT_PACKAGE {
            return self.servers.generate(service, code);
        }
        *code += &calls(&service);
        if service.proto_name != "CommandService" {
            *code += &methods(&service);
            return self.servers.generate(service, code);
        }
        for method in &mut service.methods {
            method.output_type = format!("crate::Encoded<super::{}>", method.output_type);
        }
        self.command_server.generate(service, code);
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
        CLIENT_PACKAGE => "crate::rpc::check_expansion(<Self as crate::weight::Shaped>::SHAPE, &bytes)?;",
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

/// Generates a `Shape` for each client API message: the list of its fields that contain repeated messages. `weight.rs`
/// uses the shapes to estimate a request's decoded size.
fn shapes(files: &FileDescriptorSet) -> String {
    let files = files.file.iter().filter(|file| file.package() == CLIENT_PACKAGE);
    let messages: Vec<&DescriptorProto> = files.flat_map(|file| &file.message_type).collect();
    let mut code = String::new();
    for message in &messages {
        let name = message.name();
        let mut fields = String::new();
        for field in message.field.iter().filter(|field| field.r#type() == Type::Message) {
            let Some(of) = field.type_name().strip_prefix(&format!(".{CLIENT_PACKAGE}.")) else { continue };
            let bytes = match field.label() {
                Label::Repeated => format!("size_of::<crate::v1::{of}>()"),
                _ if holds_lists(&messages, of, &mut Vec::new()) => "0".to_owned(),
                _ => continue,
            };
            let (number, shape) = (field.number(), format!("<crate::v1::{of} as Shaped>::SHAPE"));
            fields += &format!("Field {{ number: {number}, bytes: {bytes}, shape: {shape} }}, ");
        }
        code += &format!(
            "impl Shaped for crate::v1::{name} {{ const SHAPE: &'static Shape = &Shape {{ fields: &[{fields}] }}; }}\n"
        );
    }
    code
}

/// Returns whether a message contains a repeated message field at any depth.
fn holds_lists<'a>(messages: &[&'a DescriptorProto], name: &str, above: &mut Vec<&'a str>) -> bool {
    let Some(message) = messages.iter().find(|message| message.name() == name) else { return false };
    assert!(!above.contains(&message.name()), "{name} is recursive, so its shape cannot be generated");
    above.push(message.name());
    let fields = message.field.iter().filter(|field| field.r#type() == Type::Message);
    let found = fields.into_iter().any(|field| {
        let of = field.type_name().rsplit('.').next().unwrap_or_default();
        field.label() == Label::Repeated || holds_lists(messages, of, above)
    });
    above.pop();
    found
}

/// Adds every .proto file under `directory` to `files`.
fn collect(directory: &Path, files: &mut Vec<PathBuf>) -> std::io::Result<()> {
    for entry in std::fs::read_dir(directory)? {
        let path = entry?.path();
        if path.is_dir() {
            collect(&path, files)?;
        } else if path.extension().is_some_and(|extension| extension == "proto") {
            files.push(path);
        }
    }
    Ok(())
}
