//! `watchkeep install`, and the hidden command by which shells complete a line.
//!
//! ```text
//! cluster ─► inspects every machine ─► plan (pure) ─► installs and starts ─► progress (pure), until all are ready
//!                 └─────────── step: one request to this binary on a machine, here or over SSH ───────────┘
//! ```

mod cluster;
mod machine;
mod plan;
mod ports;
mod progress;
mod setup;
mod step;

pub use plan::{Inspection, Membership};
pub(crate) use setup::CONF_FILE;
pub(super) use step::serve as serve_step;

use super::{
    Common, client,
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    system, umask,
};
use clap::{ArgGroup, Args};
use serde_json::json;
use std::path::{Path, PathBuf};
use watchkeep_base::selinux;
use watchkeep_package::{self as package, Layout, Part, complete};

const OWN_EXE: &str = "/proc/self/exe";
const PROGRAM: &str = "usr/local/bin/watchkeep";

/// Flags of `install`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep install --ssh root@mon1 root@mon2 root@mon3 --online
      checks the machines, and ends with a running cluster; run it again to go
      on after an interruption, or to add a machine
  watchkeep install --cluster mon1,mon2,mon3 --token-file token --online
      the same for this machine alone, from cloud-init or Ansible
  watchkeep install --online
      a cluster of this one machine
  watchkeep install
      only the files: program, systemd unit, configuration, manual page
  watchkeep install --package watchkeep.deb
      those as a package for other machines; .rpm and .tar.gz work, too

Other settings in /etc/watchkeep/watchkeep.toml stay as they are.")]
#[command(group = ArgGroup::new("start").args(["ssh", "cluster", "online"]).multiple(true))]
#[command(group = ArgGroup::new("node").multiple(true).conflicts_with_all(["package", "sbom", "root"])
    .args(["ssh", "cluster", "online", "token_file", "without", "mirror", "proxy", "accept_new_keys", "dry_run"]))]
pub(super) struct InstallArgs {
    /// Machines to sign in to, as root or as a user who may use sudo
    #[arg(long, value_name = "USER@HOST", num_args = 1.., value_delimiter = ',')]
    ssh: Vec<String>,
    /// Sign in also where the machine's own key is not known yet, and remember it
    #[arg(long, requires = "ssh", conflicts_with = "token_file")]
    accept_new_keys: bool,
    /// All members, as they reach each other [default: the hosts of --ssh]
    #[arg(long, value_name = "HOSTS", value_delimiter = ',')]
    cluster: Vec<String>,
    /// File with the formation token or a node token
    #[arg(long, value_name = "FILE", requires = "cluster", conflicts_with = "ssh")]
    token_file: Option<PathBuf>,
    /// Download the programs from their projects' sites
    #[arg(long)]
    online: bool,
    /// Base URL of a mirror of those sites [env: WATCHKEEP_MIRROR]
    #[arg(long, value_name = "URL", requires = "online")]
    mirror: Option<String>,
    /// HTTP proxy for the downloads [env: HTTPS_PROXY, unless there is a mirror]
    #[arg(long, value_name = "URL", requires = "online")]
    proxy: Option<String>,
    /// Do not download or run these, on small machines
    #[arg(long, value_name = "NAMES", value_delimiter = ',', requires = "start")]
    #[arg(value_parser = ["grafana", "thanos"])]
    without: Vec<String>,
    /// Only check the machines
    #[arg(long, requires = "start")]
    dry_run: bool,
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

pub(super) fn run(common: &Common, args: &InstallArgs) -> Outcome {
    if args.online || !args.ssh.is_empty() || !args.cluster.is_empty() {
        return client::run(cluster::install(common, args));
    }
    match &args.package {
        Some(file) => write_package(file, args.sbom.as_deref()),
        None => install_files(common, &args.root),
    }
}

fn parts(layout: Layout) -> Vec<Part> {
    let mut command = super::command();
    command.build();
    package::parts(&command, Path::new(OWN_EXE), layout)
}

fn write_package(file: &Path, sbom: Option<&Path>) -> Outcome {
    let shown = file.display();
    let layout = Layout::of(file).ok_or_else(|| {
        Stop::Usage(format!("`{shown}` is no package name: it must end in .deb, .rpm or .tar.gz"))
    })?;
    let parts = match sbom {
        Some(list) => package::with_sbom(parts(layout), list, layout),
        None => parts(layout),
    };
    package::write(file, layout, &parts)?;
    output::note(&format!("wrote {shown}, a package of {} files", parts.len()));
    Ok(Exit::Done)
}

/// A program that was moved here from a home folder keeps that folder's label, and systemd may not run it.
async fn label_program(root: &Path) -> anyhow::Result<()> {
    if selinux::is_on(root) {
        system::run(&["restorecon", &root.join(PROGRAM).to_string_lossy()]).await?;
    }
    Ok(())
}

fn install_files(common: &Common, root: &Path) -> Outcome {
    umask::reset();
    let parts = parts(Layout::Machine);
    let placed = package::put(root, &parts)?;
    client::run(async {
        if let Err(error) = label_program(root).await {
            output::note(&format!(
                "warning: SELinux may keep the service from starting: {error:#}"
            ));
        }
        if root == Path::new("/") && system::has_service() {
            system::run(&["systemctl", "daemon-reload"]).await?;
        }
        Ok(())
    })?;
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
    if root == Path::new("/") && client::run(async { Ok(system::is_service_up().await) })? {
        output::note("the node is running: `systemctl restart watchkeep` makes it use these files");
        return Ok(Exit::Done);
    }
    let advice = match client::data_dir(common).join("node.json").exists() {
        true => "",
        false => "; for a new one, first fill in /etc/watchkeep/watchkeep.toml",
    };
    output::note(&format!("`systemctl enable --now watchkeep` starts the node{advice}"));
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
