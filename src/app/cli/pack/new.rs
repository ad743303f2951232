//! `watchkeep pack new`: a folder with a pack that passes `pack check`.

use crate::{
    exit::{Exit, Outcome, Stop},
    output,
};
use anyhow::Context as _;
use clap::Args;
use std::path::PathBuf;
use watchkeep_base::atomic_file;

const PACK: &str = include_str!("template.yaml");
const ENTRY: &str = include_str!("template.toml");

#[derive(Debug, Args)]
pub(super) struct NewArgs {
    /// What is monitored, in lower-case letters and digits
    name: String,
    /// Hosts run an exporter for it; otherwise it has metrics itself
    #[arg(long)]
    exporter: bool,
    /// Folder to create [default: NAME]
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
}

pub(super) fn run(args: &NewArgs) -> Outcome {
    let name = &args.name;
    let is_plain = name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit());
    if !is_plain || !name.starts_with(|c: char| c.is_ascii_lowercase()) || name.len() > 40 {
        let message =
            "the name must begin with a letter, and have up to 40 lower-case letters and digits";
        return Err(Stop::Usage(message.to_owned()));
    }
    let dir = args.dir.clone().unwrap_or_else(|| name.into());
    std::fs::create_dir(&dir).with_context(|| format!("creating {}", dir.display()))?;
    let entry = args.exporter.then(|| (format!("{name}_exporter.toml"), ENTRY));
    for (file, template) in [(format!("{name}.yaml"), PACK)].into_iter().chain(entry) {
        let path = dir.join(file);
        let text = filled(template, name, args.exporter);
        let written = atomic_file::write(&path, text.as_bytes(), 0o644);
        written.with_context(|| format!("writing {}", path.display()))?;
        output::line(&path.display().to_string())?;
    }
    output::note(&format!("edit it, then run `watchkeep pack check {}`", dir.display()));
    Ok(Exit::Done)
}

/// Lines that end in `#exporter` or `#direct` belong to one kind of pack.
fn filled(template: &str, name: &str, has_exporter: bool) -> String {
    let [own, other] =
        if has_exporter { [" #exporter", " #direct"] } else { [" #direct", " #exporter"] };
    let lines = template.lines().filter(|line| !line.ends_with(other));
    let text: String = lines.flat_map(|line| [line.trim_end_matches(own), "\n"]).collect();
    let title = name[..1].to_ascii_uppercase() + &name[1..];
    text.replace("@name", name).replace("@Name", &title)
}

#[cfg(test)]
mod tests {
    use super::{super::check::parse, *};

    fn problems(edit: impl Fn(String) -> String) -> Vec<String> {
        let errors = parse(&edit(filled(PACK, "shop", true))).err().unwrap_or_default();
        errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn both_kinds_of_new_pack_are_valid() {
        for has_exporter in [true, false] {
            assert_eq!(parse(&filled(PACK, "shop", has_exporter)).err(), None);
        }
        let entry = filled(ENTRY, "shop", true);
        let entry = watchkeep_bundle::catalog::parse("entry", entry.as_bytes()).unwrap();
        assert_eq!(entry.name.as_str(), "shop_exporter");
    }

    #[test]
    fn a_file_that_is_no_pack_is_called_that() {
        for text in ["", "- a list", "title: Shop"] {
            let found = problems(|_| text.to_owned());
            assert!(found[0].starts_with("this is not a pack"), "{text}: {found:?}");
        }
    }

    #[test]
    fn a_mistake_is_named_with_its_line() {
        for (right, wrong, expected) in [
            ("about:", "topic:", "unknown field `topic`"),
            ("expr: shop_up == 0", "expr: shop_up ==", "shared/0/spec/rules/0/expr"),
            ("for: 2m", "for: soon", "shared/0/spec/rules/0/for"),
            ("kind: dashboard", "kind: user", "must be one of exporter, target"),
            ("${address}", "${place}", "`place` is not a field"),
            ("${address}", "${address}:${password}", "only in the `value` of a secret"),
            ("alert: ShopDown}", "alert: Other}", "must be an alert of this pack"),
            ("up: shop_up", "up: 'shop_up or x'", "must be the name of a metric"),
            ("program: shop_exporter", "program: redis_exporter", "belongs to the pack `redis`"),
            ("version: \"1\"", "version: 1.10", "expected a string"),
        ] {
            let found = problems(|text| text.replace(right, wrong));
            let is_named = |it: &String| it.starts_with("line ") && it.contains(expected);
            assert!(found.iter().any(is_named), "{wrong}: {found:?}");
        }
    }
}
