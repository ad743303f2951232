//! The file of a check.

use super::trust;
use encoding_rs::Encoding;
use regex::Regex;
use serde::Deserialize;
use std::{
    path::{Path, PathBuf},
    time::Duration,
};
use watchkeep_base::text_file;
use watchkeep_model::{Name, duration::parse_duration};

#[derive(Debug)]
pub(crate) struct Definition {
    pub(crate) source: Source,
    pub(crate) interval: Duration,
    pub(super) timeout: Duration,
}

#[derive(Debug)]
pub(crate) enum Source {
    Command(Command),
    Folder(Folder),
    Log(LogFiles, Log),
    /// With the name of a container, or `PROJECT-SERVICE` of Compose.
    ContainerLog(String, Log),
    Containers(Containers),
}

#[derive(Debug)]
pub(crate) struct Containers {
    /// Of Docker or Podman.
    pub(crate) socket: PathBuf,
    /// Names of containers that have failed whenever they do not run.
    pub(crate) must_run: Vec<String>,
    /// Services that may be connected to although their network is the host's or another container's.
    pub(crate) shared_network: Vec<String>,
}

#[derive(Debug)]
pub(crate) struct Command {
    pub(super) program: PathBuf,
    pub(super) arguments: Vec<String>,
    pub(super) format: Format,
    pub(super) user: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Format {
    Nagios,
    Prometheus,
}

#[derive(Debug)]
pub(crate) struct Folder {
    pub(super) path: PathBuf,
    pub(super) max_age: Option<Duration>,
}

#[derive(Debug)]
pub(crate) struct LogFiles {
    /// Its file name may be a pattern.
    pub(super) path: PathBuf,
    /// Where rotated copies go: absolute, or relative to the log's folder.
    pub(super) olddir: Option<PathBuf>,
}

#[derive(Debug)]
pub(crate) struct Log {
    pub(super) pattern: Regex,
    pub(super) encoding: &'static Encoding,
    /// How long a match keeps the check critical.
    pub(super) hold: Duration,
}

#[derive(Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct File {
    command: Option<Vec<String>>,
    format: Option<Format>,
    user: Option<String>,
    folder: Option<PathBuf>,
    max_age: Option<String>,
    log: Option<PathBuf>,
    olddir: Option<PathBuf>,
    container_log: Option<String>,
    pattern: Option<String>,
    encoding: Option<String>,
    hold: Option<String>,
    containers: Option<PathBuf>,
    must_run: Option<Vec<String>>,
    shared_network: Option<Vec<String>>,
    interval: Option<String>,
    timeout: Option<String>,
}

impl Definition {
    pub(crate) fn read(folder: &Path, check: &str) -> Result<Self, String> {
        let name: Name = check.parse().map_err(|_| "the name of the check is invalid")?;
        let path = folder.join(format!("{name}.toml"));
        if !path.exists() {
            return Err(format!("the host has no {}", path.display()));
        }
        trust::must_be_protected(&path)?;
        let text = text_file::read(&path).map_err(|error| error.to_string());
        text.and_then(|text| Self::parse(&text))
            .map_err(|reason| format!("{}: {reason}", path.display()))
    }

    pub(super) fn logged_container(&self) -> Option<&str> {
        match &self.source {
            Source::ContainerLog(name, _) => Some(name),
            _ => None,
        }
    }

    /// Errors repeat no value of the file: its arguments may hold passwords.
    fn parse(text: &str) -> Result<Self, String> {
        let mut file: File = toml::from_str(text).map_err(|error| {
            let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
            let is_plain = error.message().starts_with("unknown field")
                || !error.message().contains(['"', '`']);
            let reason = if is_plain { error.message() } else { "this is not valid here" };
            format!("line {}: {reason}", before.matches('\n').count() + 1)
        })?;
        let source = file.take_source()?;
        let usual = if matches!(source, Source::Command(_)) { 60 } else { 15 };
        let interval =
            duration("interval", file.interval.take())?.unwrap_or(Duration::from_secs(usual));
        let timeout = duration("timeout", file.timeout.take())?.unwrap_or(Duration::from_secs(30));
        if file != File::default() {
            return Err(
                "it has settings of more than one of `command`, `folder`, `log`, `container_log` and `containers`"
                    .to_owned(),
            );
        }
        Ok(Self { source, interval, timeout })
    }
}

impl File {
    /// Takes the source's fields and leaves all others.
    fn take_source(&mut self) -> Result<Source, String> {
        if let Some(command) = self.command.take() {
            let mut words = command.into_iter();
            let program =
                absolute("the first word of `command`", words.next().unwrap_or_default().into())?;
            let format = self.format.take().unwrap_or(Format::Nagios);
            let user = self.user.take();
            return Ok(Source::Command(Command {
                program,
                arguments: words.collect(),
                format,
                user,
            }));
        }
        if let Some(path) = self.folder.take() {
            let max_age = duration("max_age", self.max_age.take())?;
            return Ok(Source::Folder(Folder { path: absolute("`folder`", path)?, max_age }));
        }
        if let Some(path) = self.log.take() {
            let files = LogFiles { path: absolute("`log`", path)?, olddir: self.olddir.take() };
            return Ok(Source::Log(files, self.take_log()?));
        }
        if let Some(name) = self.container_log.take() {
            return Ok(Source::ContainerLog(name, self.take_log()?));
        }
        let socket = self.containers.take().ok_or(
            "it needs one of `command`, `folder`, `log`, `container_log` and `containers`",
        )?;
        let must_run = self.must_run.take().unwrap_or_default();
        let shared_network = self.shared_network.take().unwrap_or_default();
        let socket = absolute("`containers`", socket)?;
        Ok(Source::Containers(Containers { socket, must_run, shared_network }))
    }

    fn take_log(&mut self) -> Result<Log, String> {
        let pattern = self.pattern.take().ok_or("a log needs a `pattern`")?;
        let pattern = Regex::new(&pattern).map_err(|_| "`pattern` is not a regular expression")?;
        let encoding =
            Encoding::for_label(self.encoding.take().as_deref().unwrap_or("utf-8").as_bytes());
        let encoding = encoding.filter(|it| it.is_ascii_compatible());
        let encoding = encoding
            .ok_or("`encoding` must be one like utf-8, gbk or latin1; UTF-16 is not supported")?;
        let hold = duration("hold", self.hold.take())?.unwrap_or(Duration::from_mins(5));
        Ok(Log { pattern, encoding, hold })
    }
}

fn absolute(what: &str, path: PathBuf) -> Result<PathBuf, String> {
    if path.is_absolute() { Ok(path) } else { Err(format!("{what} must be an absolute path")) }
}

fn duration(field: &str, text: Option<String>) -> Result<Option<Duration>, String> {
    let allowed = Duration::from_secs(1)..=Duration::from_hours(24 * 366);
    let read = |text: String| parse_duration(&text).ok().filter(|it| allowed.contains(it));
    text.map(|text| {
        read(text).ok_or_else(|| format!("`{field}` must be like 30s or 5m, from 1s to 366d"))
    })
    .transpose()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_is_named_without_the_values_of_the_file() {
        for (text, expected) in [
            ("", "it needs one of"),
            ("command = ['check', 'hunter2']", "must be an absolute path"),
            ("\ncommand = '/bin/check hunter2'", "line 2"),
            ("program = ['/bin/true']", "unknown field `program`"),
            ("command = ['/bin/true']\npattern = 'x'", "more than one"),
            ("command = ['/bin/true']\ninterval = '0s'", "`interval` must be"),
            ("log = '/a'\npattern = '(hunter2'", "not a regular expression"),
            ("log = '/a'\npattern = 'x'\nencoding = 'utf-16'", "UTF-16"),
        ] {
            let error = Definition::parse(text).unwrap_err();
            assert!(error.contains(expected) && !error.contains("hunter2"), "{error}");
        }
        assert!(Definition::read(Path::new("/etc"), "../etc/x").unwrap_err().contains("invalid"));
    }
}
