//! Compresses the committed OpenAPI document and kind schemas for embedding. Builds the portal if the
//! scripts have not, as with `cargo install`: no binary is made without it.

use std::{
    env,
    error::Error,
    fs,
    io::Write as _,
    path::{Path, PathBuf},
    process::Command,
};

/// Committed; tests compare them with the code.
const DOCUMENTS: [&str; 2] = ["openapi.json", "schemas.json"];
const PORTAL: &str = "../../../assets/ui";
/// Written at the end of every build of the portal.
const PORTAL_DONE: &str = "../../../assets/dist/.stamp";
const MIN_NODE_VERSION: u32 = 20;

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=build.rs");
    DOCUMENTS.into_iter().try_for_each(pack)?;
    println!("cargo::rerun-if-changed={PORTAL_DONE}");
    if !Path::new(PORTAL_DONE).exists()
        && let Err(error) = build_portal()
    {
        // Cargo prints these, and fails.
        error.lines().for_each(|line| println!("cargo::error={line}"));
    }
    Ok(())
}

fn pack(name: &str) -> Result<(), Box<dyn Error>> {
    let committed = Path::new("../../../assets/api").join(name);
    println!("cargo::rerun-if-changed={}", committed.display());
    let text = fs::read(&committed).map_err(|error| format!("{}: {error}", committed.display()))?;
    let packed = PathBuf::from(env::var("OUT_DIR")?).join(format!("{name}.gz"));
    let mut packer =
        flate2::write::GzEncoder::new(fs::File::create(packed)?, flate2::Compression::best());
    packer.write_all(&text)?;
    packer.finish()?.sync_all()?;
    Ok(())
}

/// Does what `build_portal` in `scripts/lib.sh` does, but only that one rebuilds when the sources change.
fn build_portal() -> Result<(), String> {
    let version = run("node", &["--version"])?;
    let major = version.trim().trim_start_matches('v').split('.').next().map(str::parse::<u32>);
    if !matches!(major, Some(Ok(MIN_NODE_VERSION..))) {
        let version = version.trim();
        return Err(format!("Node.js {version} is too old for the portal: {}", install_hint()));
    }
    run("npm", &["install", "--no-save", "--no-audit", "--no-fund", "--loglevel=error"])?;
    run("npm", &["run", "build"])?;
    let stamped =
        fs::File::create(PORTAL_DONE).and_then(|mut file| file.write_all(b"built by cargo"));
    stamped.map_err(|error| format!("{PORTAL_DONE}: {error}"))
}

fn install_hint() -> String {
    format!("install {MIN_NODE_VERSION} or newer from https://nodejs.org (only needed to build)")
}

/// Runs a program in the portal's folder, and returns its standard output.
#[expect(clippy::disallowed_methods, reason = "src/programs/supervise is not there yet")]
fn run(program: &str, args: &[&str]) -> Result<String, String> {
    let line = format!("{program} {}", args.join(" "));
    let output =
        Command::new(program).args(args).current_dir(PORTAL).output().map_err(|error| {
            format!(
                "the portal needs Node.js with npm, and `{line}` does not run ({error}): {}",
                install_hint()
            )
        })?;
    let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
    if output.status.success() {
        return Ok(stdout);
    }
    let stderr = String::from_utf8_lossy(&output.stderr);
    Err(format!("the portal is not built: `{line}` failed\n{stdout}{stderr}"))
}
