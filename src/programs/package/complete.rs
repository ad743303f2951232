//! Shell completion. The shells call the program itself, so completions never lag behind its commands.

use clap::{Arg, Command};

/// A completion.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Completion {
    /// The word.
    pub word: String,
    /// A one-line description.
    pub about: String,
}

/// The completions of the last of `words`, which exclude the program's name. Empty where a file name or
/// a free value is expected. `command` is the built root command.
#[must_use]
pub fn completions(command: &Command, words: &[String]) -> Vec<Completion> {
    let Some((last, before)) = words.split_last() else { return Vec::new() };
    let mut command = command;
    let mut pending_flag = None::<&Arg>;
    let mut n_values = 0;
    for word in before {
        // Bash takes `--flag=value` apart.
        if word == "=" {
            continue;
        }
        if pending_flag.take().is_some() {
            continue;
        }
        if word == "--" {
            return Vec::new();
        }
        if word.starts_with('-') {
            pending_flag = flag(command, word).filter(|arg| arg.get_action().takes_values());
        } else if let Some(sub) = command.find_subcommand(word) {
            (command, n_values) = (sub, 0);
        } else {
            n_values += 1;
        }
    }
    let found = match pending_flag {
        Some(flag) => values(flag),
        None if last.starts_with('-') => flags(command),
        None => {
            let values = command.get_positionals().nth(n_values).map(values).unwrap_or_default();
            subcommands(command).chain(values).collect()
        }
    };
    found.into_iter().filter(|found| found.word.starts_with(last.as_str())).collect()
}

/// The flag that `word` names, unless the word includes its value.
fn flag<'a>(command: &'a Command, word: &str) -> Option<&'a Arg> {
    let matches_word = |arg: &&Arg| match word.strip_prefix("--") {
        Some(long) => arg.get_long() == Some(long),
        None => arg.get_short().is_some_and(|short| word.ends_with(short)),
    };
    command.get_arguments().find(matches_word)
}

fn flags(command: &Command) -> Vec<Completion> {
    let shown = command.get_arguments().filter(|arg| !arg.is_hide_set());
    let of = |arg: &Arg| {
        let about = arg.get_help().map(ToString::to_string).unwrap_or_default();
        Some(Completion::new(format!("--{}", arg.get_long()?), &about))
    };
    shown.filter_map(of).collect()
}

fn subcommands(command: &Command) -> impl Iterator<Item = Completion> {
    let shown = command.get_subcommands().filter(|sub| !sub.is_hide_set());
    shown.map(|sub| {
        let about = sub.get_about().map(ToString::to_string).unwrap_or_default();
        Completion::new(sub.get_name().to_owned(), &about)
    })
}

fn values(arg: &Arg) -> Vec<Completion> {
    let shown = arg.get_possible_values().into_iter().filter(|value| !value.is_hide_set());
    let of = |value: clap::builder::PossibleValue| {
        let about = value.get_help().map(ToString::to_string).unwrap_or_default();
        Completion::new(value.get_name().to_owned(), &about)
    };
    shown.map(of).collect()
}

impl Completion {
    fn new(word: String, about: &str) -> Self {
        Self { word, about: about.lines().next().unwrap_or_default().to_owned() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::ArgAction;

    fn command() -> Command {
        let output = Arg::new("output").long("output").short('o').value_parser(["table", "json"]);
        let all = Arg::new("all").long("all").action(ArgAction::SetTrue);
        let kind = Arg::new("kind").value_parser(["host", "rule"]);
        let get = Command::new("get").about("Show objects\nand more").args([all, kind]);
        let secret = Command::new("secret-check").hide(true);
        let mut command =
            Command::new("watchkeep").arg(output.global(true)).subcommands([get, secret]);
        command.build();
        command
    }

    fn words(line: &str) -> Vec<String> {
        let words: Vec<String> = line.split(' ').map(str::to_owned).collect();
        completions(&command(), &words).into_iter().map(|found| found.word).collect()
    }

    #[test]
    fn commands_flags_and_values_are_known_where_they_belong() {
        assert_eq!(words("g"), ["get"]);
        assert!(!words("").contains(&"secret-check".to_owned()));
        assert_eq!(words("get --a"), ["--all"]);
        assert_eq!(words("get --output j"), ["json"]);
        assert_eq!(words("get --output = j"), ["json"], "as bash has it");
        assert_eq!(words("-o json get h"), ["host"]);
        assert_eq!(words("get --all r"), ["rule"]);
        assert_eq!(words("get host r"), [""; 0], "it takes one");
        assert_eq!(words("get -- r"), [""; 0]);
        assert!(words("get --").contains(&"--output".to_owned()));
    }

    #[test]
    fn each_comes_with_one_line_about_it() {
        let found = completions(&command(), &["ge".to_owned()]);
        assert_eq!(
            found,
            [Completion { word: "get".to_owned(), about: "Show objects".to_owned() }]
        );
        assert!(completions(&command(), &[]).is_empty());
    }
}
