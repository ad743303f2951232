//! Refuses flags that a command would accept and ignore, where clap cannot express that. Values from the environment
//! are meant for many commands, and are never refused.

use clap::{ArgMatches, Command, parser::ValueSource};

/// They work on this machine's data directory, whichever server is named.
const LOCAL: [&str; 9] = [
    "up",
    "install",
    "uninstall",
    "recover",
    "snapshot restore",
    "bundle list",
    "bundle import",
    "bundle export",
    "bundle prune",
];

/// The error is for the user.
pub(super) fn check(root: &Command, matches: &ArgMatches) -> Result<(), String> {
    let mut command = root;
    let mut matches = matches;
    let mut words = Vec::new();
    while let Some((name, inner)) = matches.subcommand() {
        // `args_conflicts_with_subcommands` would also refuse the global flags.
        let mut own = command.get_arguments().filter(|arg| !arg.is_global_set());
        if let Some(arg) = own.find(|arg| is_typed(matches, arg.get_id().as_str())) {
            return Err(format!("{arg} has no effect before `{name}`"));
        }
        let Some(subcommand) = command.find_subcommand(name) else { break };
        (command, matches) = (subcommand, inner);
        words.push(name);
    }
    let path = words.join(" ");
    if LOCAL.contains(&path.as_str()) && is_typed(matches, "server") {
        return Err(format!("`{path}` works on this machine only, so --server has no effect"));
    }
    if path == "demo" && is_typed(matches, "data_dir") {
        return Err("--data-dir has no effect on the demo; use --dir".to_owned());
    }
    if path == "bundle embed" && is_typed(matches, "bundle") && is_typed(matches, "catalogue") {
        return Err("--catalogue has no effect on a bundle that is already built".to_owned());
    }
    Ok(())
}

fn is_typed(matches: &ArgMatches, id: &str) -> bool {
    matches.ids().any(|it| it == id) && matches.value_source(id) == Some(ValueSource::CommandLine)
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::{
        Arg,
        error::{ContextKind, ContextValue, ErrorKind},
    };

    fn is_accepted(line: &str) -> bool {
        let mut command = crate::command();
        let words = ["watchkeep"].into_iter().chain(line.split(' '));
        command.try_get_matches_from_mut(words).is_ok_and(|it| check(&command, &it).is_ok())
    }

    #[test]
    fn a_flag_without_effect_is_refused() {
        for (accepted, refused) in [
            ("upgrade --back --rehearse", "upgrade --stop --rehearse"),
            ("upgrade new --rehearse", "upgrade --rehearse"),
            ("upgrade new --allow-older", "upgrade --back --allow-older"),
            ("deploy mysql --host a --match b=c --dry-run", "deploy mysql --undo --dry-run"),
            ("deploy mysql --match b=c --wave 9", "deploy mysql --resume --wave 9"),
            ("token new --role viewer --name a --scope b", "token new --role host --scope b"),
            ("token new --role host --uses 2", "token new --role host --title a"),
            ("get targets --project shop", "get target a --project shop"),
            ("history --revision 7", "history --revision 7 --limit 1"),
            ("audit --export a", "audit --export a --actor b"),
            ("audit --output json verify", "audit --actor b verify"),
            ("host add --ssh a --from b --parallel 2", "host add --parallel 2"),
            ("agent --server a install --name b", "agent --server a --name b install"),
            ("monitor --output json list", "monitor http list"),
            ("--server a bundle back", "--server a bundle import b"),
            ("recover --data-dir a", "recover --server a"),
            ("demo --dir a", "demo --data-dir a"),
            ("bundle embed --out a --catalogue b", "bundle embed c --out a --catalogue b"),
        ] {
            assert!(is_accepted(accepted), "{accepted}");
            assert!(!is_accepted(refused), "{refused}");
        }
    }

    /// Every argument as `--ID`, with any value and without the environment.
    fn uniform(command: &Command) -> Command {
        command.clone().mut_args(|arg| {
            let id: &'static str = arg.get_id().to_string().leak();
            let arg = arg.long(id).env(None).last(false).trailing_var_arg(false);
            if arg.get_action().takes_values() {
                arg.value_parser(clap::value_parser!(String))
            } else {
                arg
            }
        })
    }

    /// The arguments and groups that clap misses beside `given`; `None` if these conflict.
    fn missing(command: &Command, given: &[&Arg]) -> Option<Vec<String>> {
        let word = |arg: &&Arg| {
            format!("--{}{}", arg.get_id(), if arg.get_action().takes_values() { "=x" } else { "" })
        };
        let words = ["watchkeep".to_owned()].into_iter().chain(given.iter().map(word));
        let Err(error) = command.clone().try_get_matches_from(words) else {
            return Some(Vec::new());
        };
        match (error.kind(), error.get(ContextKind::InvalidArg)) {
            (ErrorKind::MissingRequiredArgument, Some(ContextValue::Strings(all))) => {
                Some(all.clone())
            }
            (ErrorKind::ArgumentConflict, _) => None,
            _ if given.is_empty() => Some(Vec::new()),
            _ => panic!("{error}"),
        }
    }

    /// Pairs of arguments in which the second makes clap waive what the first requires.
    fn waived(command: &Command) -> Vec<String> {
        let mut found: Vec<String> = command.get_subcommands().flat_map(waived).collect();
        let command = uniform(command);
        let args: Vec<&Arg> = command.get_arguments().filter(|it| !it.is_global_set()).collect();
        let always = missing(&command, &[]).unwrap();
        for first in &args {
            let mut required = missing(&command, &[first]).unwrap();
            required.retain(|it| !always.contains(it));
            for second in args.iter().filter(|it| it != &first && !required.is_empty()) {
                let Some(left) = missing(&command, &[first, second]) else { continue };
                let flag = format!("--{}", second.get_id());
                let is_met = |it: &String| it.split([' ', '|', '<', '>']).any(|word| word == flag);
                // A missing group is listed in place of its members.
                let is_left = |it: &String| left.iter().any(|missing| missing.contains(it));
                if required.iter().any(|it| !is_met(it) && !is_left(it)) {
                    found.push(format!("{} --{} {flag}", command.get_name(), first.get_id()));
                }
            }
        }
        found
    }

    /// clap does not enforce `requires = "a"` beside an argument that conflicts with `a`.
    #[test]
    fn no_argument_waives_what_another_requires() {
        let flag = |id| Arg::new(id).action(clap::ArgAction::SetTrue);
        let faulty =
            [flag("file"), flag("try").requires("file"), flag("back").conflicts_with("file")];
        assert_eq!(waived(&Command::new("faulty").args(faulty)), ["faulty --try --back"]);
        assert_eq!(waived(&crate::command()), [""; 0]);
    }
}
