//! argv → library → exit code; nothing else.

use watchkeep_app::programs;
use watchkeep_base::{commit, heap};
use watchkeep_cli::{self as cli, Programs};

fn main() -> std::process::ExitCode {
    heap::keep_small();
    commit::set(env!("WATCHKEEP_COMMIT"));
    cli::main(Programs {
        up: programs::up,
        check_options: programs::check_options,
        preflight: programs::preflight,
        inspect: programs::inspect,
        agent: programs::agent,
        demo: programs::demo,
        restore: programs::restore,
        recover: programs::recover,
        locate: programs::locate,
        end_programs: programs::end_programs,
    })
}
