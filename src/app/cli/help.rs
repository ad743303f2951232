//! The commands in `watchkeep --help`, grouped by task. clap has one heading for all of them.

use std::fmt::Write as _;

const GROUPS: [(&str, &[&str]); 7] = [
    ("Get started", &["install", "up", "demo", "check", "manual"]),
    ("Monitor", &["monitor", "host", "agent", "deploy", "import", "source", "job", "run", "pack"]),
    ("Handle alerts", &["alert", "maintenance", "status-page", "on-call", "notify", "receipts"]),
    (
        "Configure",
        &["apply", "diff", "export", "get", "delete", "settings", "secret", "history", "revert"],
    ),
    ("Manage access", &["login", "logout", "user", "token", "session", "audit"]),
    (
        "Run the cluster",
        &[
            "status",
            "logs",
            "members",
            "topology",
            "storage",
            "region",
            "upgrade",
            "bundle",
            "keys",
            "uninstall",
        ],
    ),
    ("Back up and repair", &["snapshot", "recover", "support"]),
];

pub(super) fn grouped(command: clap::Command) -> clap::Command {
    let mut groups = String::new();
    for (title, names) in GROUPS {
        let _ = writeln!(groups, "{title}:");
        for name in names {
            let about = command.find_subcommand(name).and_then(clap::Command::get_about);
            let _ = writeln!(groups, "  {name:<12} {}", about.cloned().unwrap_or_default());
        }
        groups.push('\n');
    }
    let head = "{about-with-newline}\n{usage-heading} {usage}";
    command.help_template(format!("{head}\n\n{groups}Options:\n{{options}}{{after-help}}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory as _;

    #[test]
    fn every_command_is_in_one_group() {
        let command = crate::Cli::command();
        let shown = command.get_subcommands().filter(|it| !it.is_hide_set());
        let mut shown: Vec<&str> = shown.map(clap::Command::get_name).collect();
        let mut grouped = GROUPS.map(|(_, names)| names).concat();
        shown.sort_unstable();
        grouped.sort_unstable();
        assert_eq!(grouped, shown);
    }
}
