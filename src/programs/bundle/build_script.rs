//! rust-embed notices a changed file of the catalogue, but not a new one.

#[expect(clippy::print_stdout, reason = "Cargo reads it")]
fn main() {
    println!("cargo::rerun-if-changed=../../../bundles");
}
