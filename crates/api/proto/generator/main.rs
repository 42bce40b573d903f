//! Compiles every file under proto/ to Rust. Does not require `protoc`.

mod options;
mod services;
mod shapes;

use std::path::{Path, PathBuf};

use prost_types::FileDescriptorSet;

use options::PACKAGE;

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
    std::fs::write(out.join("uncommented.bin"), compiler.include_source_info(false).encode_file_descriptor_set())?;
    compiler.include_source_info(true);
    let pool = compiler.descriptor_pool();
    std::fs::write(out.join("shapes.rs"), shapes::generate(&pool))?;

    prost_build::Config::new()
        .prost_path("crate::unknown_fields::prost")
        .enable_type_names()
        .bytes(["."])
        // These fields are large and rare, and a batch holds thousands of commands and results.
        .boxed(".counterfoil.v1.Command.body.describe_item")
        .boxed(".counterfoil.v1.Command.body.post_transaction")
        .boxed(".counterfoil.v1.Command.body.reverse_transaction")
        .boxed(".counterfoil.v1.Command.body.set_trading_hours")
        .boxed(".counterfoil.v1.Command.body.edit_trading_calendar")
        .boxed(".counterfoil.v1.Command.body.receive_goods")
        .boxed(".counterfoil.v1.Command.body.update_item")
        .boxed(".counterfoil.v1.Event.body.item_updated")
        .boxed(".counterfoil.v1.CommandResult.report")
        .boxed(".counterfoil.v1.CommandResult.figures")
        .service_generator(Box::new(services::Services::new(pool)))
        .compile_fds(without_field_options(compiler.file_descriptor_set()))?;
    Ok(())
}

/// Removes the options of the API's fields, because prost-build does not pack a list that has options.
fn without_field_options(mut files: FileDescriptorSet) -> FileDescriptorSet {
    let api_files = files.file.iter_mut().filter(|file| file.package() == PACKAGE);
    for field in api_files.flat_map(|file| &mut file.message_type).flat_map(|message| &mut message.field) {
        field.options = None;
    }
    files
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
