//! The build script of `cli` and `pack`: compresses the manual and the packs, which they embed. As plain text, these
//! are half a megabyte more of the binary.

#![expect(clippy::print_stdout, reason = "Cargo reads it")]

use flate2::{Compression, write::GzEncoder};
use std::{env, error::Error, fs, io::Write as _, path::Path};

fn main() -> Result<(), Box<dyn Error>> {
    let is_cli = env::var("CARGO_PKG_NAME")? == "watchkeep-cli";
    let folder = if is_cli { "../../assets/manual" } else { "../../bundles/packs" };
    println!("cargo::rerun-if-changed={folder}");
    compress(Path::new(folder), Path::new(&env::var("OUT_DIR")?))
}

fn compress(from: &Path, to: &Path) -> Result<(), Box<dyn Error>> {
    if from.is_file() {
        let file = fs::File::create(to.with_added_extension("gz"))?;
        let mut encoder = GzEncoder::new(file, Compression::best());
        encoder.write_all(&fs::read(from)?)?;
        return Ok(encoder.try_finish()?);
    }
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        compress(&entry.path(), &to.join(entry.file_name()))?;
    }
    Ok(())
}
