//! Parses the SSH destinations of `host add` and `install`.

use super::super::exit::Stop;
use anyhow::Context as _;
use std::{collections::BTreeSet, fmt, path::Path};
use watchkeep_base::text_file;

/// One machine for ssh.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Target {
    /// `user@host`, `host`, or a name of the ssh configuration.
    pub(crate) destination: String,
    pub(crate) port: Option<u16>,
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.port {
            Some(port) => write!(f, "{}:{port}", self.destination),
            None => f.write_str(&self.destination),
        }
    }
}

/// The destinations in the flags and in the file, without duplicates.
pub(crate) fn all(flags: &[String], file: Option<&Path>) -> Result<Vec<Target>, Stop> {
    let text = match file {
        None => String::new(),
        Some(path) => {
            let path = if path == Path::new("-") { Path::new("/dev/stdin") } else { path };
            text_file::read(path).with_context(|| format!("cannot read {}", path.display()))?
        }
    };
    let lines = text.lines().map(|line| line.split('#').next().unwrap_or_default().trim());
    let all = flags.iter().map(|flag| flag.trim()).chain(lines).filter(|text| !text.is_empty());
    let found: BTreeSet<Target> = all.map(parse).collect::<Result<_, _>>()?;
    Ok(found.into_iter().collect())
}

fn parse(text: &str) -> Result<Target, Stop> {
    let bad =
        || Stop::Usage(format!("`{text}` is not a machine: write user@host or user@host:port"));
    // One that begins with a hyphen would be a flag of ssh.
    let is_destination = |destination: &str| {
        let of_a_name = |c: char| c.is_alphanumeric() || ".-_@:%[]".contains(c);
        !destination.is_empty()
            && !destination.starts_with('-')
            && destination.chars().all(of_a_name)
    };
    // Several colons are an IPv6 address, whose port needs brackets.
    let (destination, port) = match text.rsplit_once(':') {
        Some((destination, port)) if !destination.contains(':') || destination.ends_with(']') => {
            (destination, Some(port.parse().map_err(|_| bad())?))
        }
        _ => (text, None),
    };
    let destination = destination.replace(['[', ']'], "");
    if is_destination(&destination) { Ok(Target { destination, port }) } else { Err(bad()) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_base::atomic_file;

    #[test]
    fn machines_come_from_flags_and_lines_and_are_taken_once() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("hosts");
        let text = b"# databases\nroot@db1\r\nroot@db2:2222  # moved\n\nroot@db1\n";
        atomic_file::write(&file, text, 0o600).unwrap();
        let found = all(&["web".into(), "ops@[fd00::1]:22".into()], Some(&file)).ok().unwrap();
        let shown: Vec<String> = found.iter().map(ToString::to_string).collect();
        assert_eq!(shown, ["ops@fd00::1:22", "root@db1", "root@db2:2222", "web"]);
        assert_eq!(parse("fd00::1").ok().unwrap().port, None);
    }

    #[test]
    fn texts_that_ssh_could_misread_are_refused() {
        for bad in ["-oProxyCommand=x", "a b", "db1:ssh", ":22", "db1;reboot", "$(x)"] {
            assert!(matches!(parse(bad), Err(Stop::Usage(_))), "{bad}");
        }
    }
}
