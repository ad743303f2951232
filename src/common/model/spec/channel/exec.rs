//! A program on the nodes.

use super::{Endpoint, Faults};

settings! {
    /// A program on the nodes, which reads the message as JSON.
    Exec {
        /// Name of a file in the folder that each node's conf file names as `programs`.
        pub program: String,
    }
}

impl Exec {
    pub(super) const fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Local
    }

    pub(super) fn faults(&self) -> Faults {
        let mut faults = Faults::new();
        let mut check = |holds: bool, path: &str, hint| {
            if !holds {
                faults.push((path.to_owned(), hint));
            }
        };
        let is_valid = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'-' | b'_' | b'.');
        let name = self.program.as_bytes();
        check(
            (1..=64).contains(&name.len())
                && name.iter().copied().all(is_valid)
                && name[0].is_ascii_alphanumeric(),
            "program",
            "must be the name of a file in the folder `programs` of the nodes' conf file, without a path",
        );
        check(
            self.project.is_none(),
            "project",
            "a program runs for the whole site: leave this empty",
        );
        faults
    }
}
