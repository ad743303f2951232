//! Decides the steps that take one component from its live version to the wanted one. Pure.

use serde::{Deserialize, Serialize};

/// Identifies a configuration of a component: its files and its process.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Version {
    /// Hash over the files that need a reload.
    pub files: String,
    /// Hash over the process spec.
    pub process: String,
}

/// The current state of the component.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CurrentState {
    /// The files on disk and the spec that the supervisor has; `None` before the first start.
    pub live: Option<Version>,
    /// The process runs, and has been ready with that version.
    pub running: bool,
    /// The newest version that was refused; not tried again until something changes.
    pub refused: Option<Version>,
}

/// One step towards the wanted version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    /// Run the checkers on the candidate tree; stop here when one refuses.
    Check,
    /// Put the candidate tree in place.
    Swap,
    /// Make the running program reload, and verify it. Put the old tree back if it refuses.
    Reload,
    /// Hand the spec to the supervisor and wait until it is ready; put the old one back if the
    /// program does not come up.
    Start,
}

/// The steps from `current` to `wanted`; none if there is nothing to do. `reloads` says whether the program can
/// reload its files while it runs.
#[must_use]
pub fn plan(wanted: &Version, current: &CurrentState, reloads: bool) -> Vec<Step> {
    if current.refused.as_ref() == Some(wanted) {
        return Vec::new();
    }
    let Some(live) = &current.live else { return vec![Step::Check, Step::Swap, Step::Start] };
    match (live.files == wanted.files, live.process == wanted.process) {
        (true, true) => Vec::new(),
        (true, false) => vec![Step::Start],
        (false, true) if reloads && current.running => {
            vec![Step::Check, Step::Swap, Step::Reload]
        }
        (false, _) => vec![Step::Check, Step::Swap, Step::Start],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn version(files: &str, process: &str) -> Version {
        Version { files: files.into(), process: process.into() }
    }

    fn current(files: &str, process: &str, running: bool) -> CurrentState {
        CurrentState { live: Some(version(files, process)), running, refused: None }
    }

    #[test]
    fn the_first_version_is_checked_before_it_starts() {
        let steps = plan(&version("f", "p"), &CurrentState::default(), true);
        assert_eq!(steps, [Step::Check, Step::Swap, Step::Start]);
    }

    #[test]
    fn an_unchanged_version_does_nothing() {
        assert!(plan(&version("f", "p"), &current("f", "p", true), true).is_empty());
    }

    #[test]
    fn changed_files_reload_a_running_program_and_restart_nothing() {
        let steps = plan(&version("g", "p"), &current("f", "p", true), true);
        assert_eq!(steps, [Step::Check, Step::Swap, Step::Reload]);
    }

    #[test]
    fn changed_files_of_a_program_that_cannot_reload_or_is_down_start_it() {
        for (running, reloads) in [(true, false), (false, true)] {
            let steps = plan(&version("g", "p"), &current("f", "p", running), reloads);
            assert_eq!(steps, [Step::Check, Step::Swap, Step::Start]);
        }
    }

    #[test]
    fn changed_flags_alone_need_no_check() {
        assert_eq!(plan(&version("f", "q"), &current("f", "p", true), true), [Step::Start]);
    }

    #[test]
    fn a_refused_version_is_not_tried_again_until_it_changes() {
        let mut now = current("f", "p", true);
        now.refused = Some(version("g", "p"));
        assert!(plan(&version("g", "p"), &now, true).is_empty());
        assert!(!plan(&version("h", "p"), &now, true).is_empty());
    }
}
