//! Compiles `assets/texts` to Rust.

mod generate;

use std::{env, error::Error, fs, io::Write as _, path::PathBuf};

const FOLDER: &str = "../../../assets/texts";

fn main() {
    println!("cargo::rerun-if-changed={FOLDER}");
    if let Err(error) = compile() {
        error.to_string().lines().for_each(|line| println!("cargo::error={line}"));
    }
}

fn compile() -> Result<(), Box<dyn Error>> {
    let out = PathBuf::from(env::var("OUT_DIR")?);
    let mut catalogue = fs::File::create(out.join("catalogue.rs"))?;
    let mut codes = fs::File::create(out.join("codes.rs"))?;
    let mut files = fs::read_dir(FOLDER)?.collect::<Result<Vec<_>, _>>()?;
    files.sort_by_key(fs::DirEntry::file_name);
    for file in files {
        let name = file.file_name().to_string_lossy().into_owned();
        let Some(area) = name.strip_suffix(".toml") else { continue };
        let source = fs::read_to_string(file.path())?;
        let in_file = |error| format!("assets/texts/{name}: {error}");
        if area == "codes" {
            writeln!(codes, "{}", generate::pages(&source).map_err(in_file)?)?;
        } else {
            writeln!(catalogue, "{}", generate::module(area, &source).map_err(in_file)?)?;
        }
    }
    Ok(())
}
