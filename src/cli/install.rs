//! `watchkeep install`, and the hidden command by which shells complete a line.

use super::{
    Common,
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    umask,
};
use clap::Args;
use serde_json::json;
use std::path::{Path, PathBuf};
use watchkeep_package::{self as package, Layout, complete};

const OWN_EXE: &str = "/proc/self/exe";

/// Flags of `install`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep install
      program, systemd unit, configuration, manual page, completion for shells
  watchkeep install --package watchkeep.deb
      the same as a package for other machines; .rpm and .tar.gz work, too

Settings that were changed in /etc/watchkeep/watchkeep.toml stay as they are.
Nothing is started.")]
pub(super) struct InstallArgs {
    /// Write a package instead: a .deb, .rpm or .tar.gz
    #[arg(long, value_name = "FILE")]
    package: Option<PathBuf>,
    /// List of the parts of this program (SBOM), for the package
    #[arg(long, value_name = "FILE", requires = "package", conflicts_with = "root")]
    sbom: Option<PathBuf>,
    /// Root folder of the machine, for making images
    #[arg(long, value_name = "DIR", default_value = "/", conflicts_with = "package")]
    root: PathBuf,
}

/// Flags of `complete`.
#[derive(Debug, Args)]
pub(super) struct CompleteArgs {
    /// The words after the program's name, up to the one that is being typed
    #[arg(last = true, allow_hyphen_values = true)]
    words: Vec<String>,
}

pub(super) fn install(common: &Common, args: &InstallArgs) -> Outcome {
    let mut command = super::command();
    command.build();
    if let Some(file) = &args.package {
        let layout = Layout::of(file).ok_or_else(|| {
            let shown = file.display();
            Stop::Usage(format!(
                "`{shown}` is no package name: it must end in .deb, .rpm or .tar.gz"
            ))
        })?;
        let parts = package::parts(&command, Path::new(OWN_EXE), layout);
        let parts = match &args.sbom {
            Some(list) => package::with_sbom(parts, list, layout),
            None => parts,
        };
        package::write(file, layout, &parts)?;
        output::note(&format!("wrote {}, a package of {} files", file.display(), parts.len()));
        return Ok(Exit::Done);
    }
    umask::reset();
    let parts = package::parts(&command, Path::new(OWN_EXE), Layout::Machine);
    let placed = package::put(&args.root, &parts)?;
    let word = |outcome| match outcome {
        package::Outcome::Written => "written",
        package::Outcome::Same => "present",
        package::Outcome::Kept => "kept",
    };
    if common.output == Format::Json {
        let row = |(part, outcome): &(&package::Part, _)| json!({"path": part.path, "state": word(*outcome)});
        output::json(&json!({ "files": placed.iter().map(row).collect::<Vec<_>>() }))?;
        return Ok(Exit::Done);
    }
    for (part, outcome) in &placed {
        output::line(&format!("{:<8} {}", word(*outcome), part.path))?;
    }
    output::note(
        "`systemctl enable --now watchkeep` starts the node; for a new one, first fill in \
         /etc/watchkeep/watchkeep.toml",
    );
    Ok(Exit::Done)
}

pub(super) fn complete(args: &CompleteArgs) -> Outcome {
    let mut command = super::command();
    command.build();
    for next in complete::completions(&command, &args.words) {
        output::line(&format!("{}\t{}", next.word, next.about))?;
    }
    Ok(Exit::Done)
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser as _;
    use watchkeep_package::Content;

    fn built() -> clap::Command {
        let mut command = super::super::command();
        command.build();
        command
    }

    #[test]
    fn the_completion_scripts_call_a_command_that_exists() {
        for layout in [Layout::Machine, Layout::Deb] {
            let parts = package::parts(&built(), Path::new(OWN_EXE), layout);
            let calls_complete = |part: &&package::Part| matches!(&part.content, Content::Text(text) if text.contains("watchkeep complete -- "));
            assert_eq!(parts.iter().filter(calls_complete).count(), 3, "bash, zsh and fish");
        }
        let line = ["watchkeep", "complete", "--", "bundle", "--", "bu"];
        let cli = super::super::Cli::try_parse_from(line).unwrap();
        let super::super::Command::Complete(args) = cli.command else { panic!("{cli:?}") };
        assert_eq!(args.words, ["bundle", "--", "bu"]);
        let words = |words: &[&str]| {
            let words: Vec<String> = words.iter().map(|&word| word.to_owned()).collect();
            complete::completions(&built(), &words)
                .into_iter()
                .map(|next| next.word)
                .collect::<Vec<_>>()
        };
        assert_eq!(words(&["bundle", "em"]), ["embed"]);
        assert_eq!(words(&["--output", ""]), ["table", "json"]);
    }

    #[test]
    fn the_manual_page_has_every_command() {
        let parts = package::parts(&built(), Path::new(OWN_EXE), Layout::Machine);
        let page = parts.iter().find(|part| part.path.ends_with("watchkeep.1")).unwrap();
        let Content::Text(page) = &page.content else { panic!("it is a text") };
        for command in ["up", "bundle embed", "members level", "agent install"] {
            assert!(page.contains(&format!(".SS \"watchkeep {command}\"\n")), "{command}");
        }
        assert!(!page.contains("self\\-check"), "it is hidden");
    }
}
