//! Says what a plain `cargo test` leaves out.

#[expect(clippy::print_stderr, reason = "that is its purpose")]
fn main() {
    eprintln!(
        "\n`cargo test` runs the tests that need only Cargo. `scripts/test` also runs the ignored ones, which need real \
         programs,\nthe system tests in tests/it, and the tests of the portal.\n"
    );
}
