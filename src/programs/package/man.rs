//! The manual page: what `--help` says of every command. It is one page, put together from the sections that
//! clap_mangen renders, so that an installation does not have a file for each of a hundred commands.

use super::{NAME, SUMMARY};
use clap::{Arg, Command};
use clap_mangen::{
    Man,
    roff::{Roff, roman},
};

const DESCRIPTION: &str = "`watchkeep manual` prints the handbook, by topic. The options at the end are those of \
                           every command.";

/// The page for section 1. `command` is the built root command.
pub(super) fn page(command: &Command) -> String {
    let source = format!("{NAME} {}", env!("CARGO_PKG_VERSION"));
    let man = Man::new(command.clone().about(SUMMARY)).title("WATCHKEEP").source(source);
    let mut page = rendered(|out| {
        man.render_title(out)?;
        man.render_name_section(out)?;
        man.render_synopsis_section(out)
    });
    page += &Roff::new().control("SH", ["DESCRIPTION"]).text([roman(DESCRIPTION)]).to_roff();
    page += &examples(command);
    page += ".SH COMMANDS\n";
    page += &subcommands(command);
    page += ".SH OPTIONS\n";
    page + &options(command, |_| true)
}

fn subcommands(command: &Command) -> String {
    let shown = |sub: &&Command| !sub.is_hide_set() && sub.get_name() != "help";
    let own =
        |arg: &Arg| !arg.is_global_set() && !["help", "version"].contains(&arg.get_id().as_str());
    let section = |sub: &Command| {
        let name = sub.get_bin_name().unwrap_or_else(|| sub.get_name());
        let about = sub.get_about().map(ToString::to_string).unwrap_or_default();
        let head = Roff::new().control("SS", [name]).text([roman(about)]).to_roff();
        [head, options(sub, own), examples(sub), subcommands(sub)].concat()
    };
    command.get_subcommands().filter(shown).map(section).collect()
}

/// The list of options, without a heading.
fn options(command: &Command, shown: impl Fn(&Arg) -> bool) -> String {
    let command = command.clone().mut_args(|arg| {
        let mut help = arg.get_help().map(ToString::to_string).unwrap_or_default();
        if let Some(variable) = arg.get_env() {
            help += &format!(" [env: {}]", variable.display());
        }
        let is_hidden = arg.is_hide_set() || !shown(&arg);
        arg.hide(is_hidden).long_help(help).help_heading(None)
    });
    let section = rendered(|out| Man::new(command).render_options_section(out));
    section.split_once(".SH OPTIONS\n").map(|(_, list)| list.to_owned()).unwrap_or_default()
}

/// Not `render_extra_section`, which lets the formatter join the lines.
fn examples(command: &Command) -> String {
    let Some(text) = command.get_after_help() else { return String::new() };
    let mut roff = Roff::new();
    roff.control("PP", []).control("nf", []);
    for line in text.to_string().lines() {
        roff.text([roman(line)]);
    }
    roff.control("fi", []).to_roff()
}

fn rendered(render: impl FnOnce(&mut Vec<u8>) -> std::io::Result<()>) -> String {
    let mut out = Vec::new();
    render(&mut out).expect("writing to a vector does not fail");
    String::from_utf8_lossy(&out).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_command_is_there_with_its_options_and_examples() {
        let file = Arg::new("file").long("file").value_name("FILE").help("A file").env("WK_FILE");
        let all = Arg::new("all").long("all").global(true).help("Everything");
        let up = Command::new("up").about("Run a node").arg(file).after_help("Example:\n  up");
        let hidden = Command::new("inside").hide(true).about("Not for people");
        let mut command = Command::new("watchkeep").arg(all).subcommands([up, hidden]);
        command.build();
        let page = page(&command);
        for part in [
            ".SS \"watchkeep up\"\nRun a node\n.TP\n",
            "\\-\\-file",
            "A file [env: WK_FILE]\n",
            ".nf\nExample:\n  up\n.fi\n",
        ] {
            assert!(page.contains(part), "{part}\nis not in\n{page}");
        }
        assert!(!page.contains("Not for people"));
        assert_eq!(page.matches("Everything").count(), 1, "{page}");
    }
}
