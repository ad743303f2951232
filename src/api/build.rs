//! Packs the committed OpenAPI document and the schemas of the kinds, which are embedded. Builds the portal if the
//! scripts have not, as with `cargo install`: no binary is made without it.

use std::{
    env,
    error::Error,
    fs,
    io::Write as _,
    path::{Path, PathBuf},
    process::Command,
};

/// Committed, and held against the code by tests.
const DOCUMENTS: [&str; 2] = ["openapi.json", "schemas.json"];
const PORTAL: &str = "../../assets/ui";
/// Written last by whoever has built the portal.
const PORTAL_DONE: &str = "../../assets/dist/.stamp";
const NODE_LEAST: u32 = 20;

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=build.rs");
    DOCUMENTS.into_iter().try_for_each(pack)?;
    // A debug build reads the portal's files when it runs.
    if env::var("PROFILE")? == "release" {
        println!("cargo::rerun-if-changed={PORTAL_DONE}");
    }
    if !Path::new(PORTAL_DONE).exists()
        && let Err(error) = build_portal()
    {
        // Cargo prints these, and fails.
        error.lines().for_each(|line| println!("cargo::error={line}"));
    }
    Ok(())
}

fn pack(name: &str) -> Result<(), Box<dyn Error>> {
    let committed = Path::new("../../assets/api").join(name);
    println!("cargo::rerun-if-changed={}", committed.display());
    let text = fs::read(&committed).map_err(|error| format!("{}: {error}", committed.display()))?;
    let packed = PathBuf::from(env::var("OUT_DIR")?).join(format!("{name}.gz"));
    let mut packer =
        flate2::write::GzEncoder::new(fs::File::create(packed)?, flate2::Compression::best());
    packer.write_all(&text)?;
    packer.finish()?.sync_all()?;
    Ok(())
}

/// As `build_portal` of `scripts/lib.sh` does, which builds it again when its sources change.
fn build_portal() -> Result<(), String> {
    let version = run("node", &["--version"])?;
    let major = version.trim().trim_start_matches('v').split('.').next().map(str::parse::<u32>);
    if !matches!(major, Some(Ok(NODE_LEAST..))) {
        let version = version.trim();
        return Err(format!("Node.js {version} is too old for the portal: {}", wanted()));
    }
    run("npm", &["install", "--no-save", "--no-audit", "--no-fund", "--loglevel=error"])?;
    run("npm", &["run", "build"])?;
    let noted =
        fs::File::create(PORTAL_DONE).and_then(|mut file| file.write_all(b"built by cargo"));
    noted.map_err(|error| format!("{PORTAL_DONE}: {error}"))
}

fn wanted() -> String {
    format!("install {NODE_LEAST} or newer from https://nodejs.org (only needed to build)")
}

/// Runs a program in the portal's folder; returns what it says.
#[expect(clippy::disallowed_methods, reason = "src/supervise is not there yet")]
fn run(program: &str, args: &[&str]) -> Result<String, String> {
    let line = format!("{program} {}", args.join(" "));
    let ended = Command::new(program).args(args).current_dir(PORTAL).output().map_err(|error| {
        format!(
            "the portal needs Node.js with npm, and `{line}` does not run ({error}): {}",
            wanted()
        )
    })?;
    let said = String::from_utf8_lossy(&ended.stdout).into_owned();
    if ended.status.success() {
        return Ok(said);
    }
    let complaint = String::from_utf8_lossy(&ended.stderr);
    Err(format!("the portal is not built: `{line}` failed\n{said}{complaint}"))
}
