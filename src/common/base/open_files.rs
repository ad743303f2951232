//! How many files and connections this process may have open at once.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// The same limit as in the service units.
const MANY: u64 = 65_536;

/// Raises the limit as far as a large site needs, or to the system's maximum. Each host holds a
/// connection, and a shell's default is often 1024.
pub fn allow_many() {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let wanted = maximum.map_or(MANY, |maximum| maximum.min(MANY));
    if current.is_some_and(|current| current < wanted) {
        let _ = setrlimit(Resource::Nofile, Rlimit { current: Some(wanted), maximum });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn as_many_are_allowed_as_the_system_lets_us() {
        allow_many();
        let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
        let most = maximum.map_or(MANY, |maximum| maximum.min(MANY));
        assert!(current.is_none_or(|current| current >= most), "{current:?} of {maximum:?}");
    }
}
