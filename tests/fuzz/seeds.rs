//! Writes valid encodings to the seed corpus of every fuzz target.

use std::path::PathBuf;

fn main() -> std::io::Result<()> {
    for decoder in counterfoil::fuzzing::DECODERS {
        let dir: PathBuf = [env!("CARGO_MANIFEST_DIR"), "corpus", decoder.name].iter().collect();
        std::fs::create_dir_all(&dir)?;
        for (number, seed) in (decoder.seeds)().into_iter().enumerate() {
            std::fs::write(dir.join(format!("seed-{number}")), seed)?;
        }
    }
    Ok(())
}
