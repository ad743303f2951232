//! `watchkeep pack check`: the checks that a cluster makes, and the pack's tests.

use crate::{
    Common,
    check::empty_state,
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use anyhow::{Context as _, anyhow};
use clap::Args;
use serde_json::{Value, json};
use std::{
    io::ErrorKind,
    path::{Path, PathBuf},
};
use watchkeep_admission::{self as admission, FieldError, Put, Request, document, packs};
use watchkeep_base::{atomic_file, text_file};
use watchkeep_bundle::{build::PackSource, catalog};
use watchkeep_model::{Kind, language::Language, resource::Declared};
use watchkeep_pack::{Declaration, Pack};

#[derive(Debug, Args)]
pub(super) struct CheckArgs {
    /// A pack, or a folder with packs and catalogue entries
    path: PathBuf,
    /// Runs the tests; Prometheus' archive has it
    #[arg(long, value_name = "PROGRAM", default_value = "promtool")]
    promtool: PathBuf,
}

pub(super) fn run(common: &Common, args: &CheckArgs) -> Outcome {
    let mut files = vec![args.path.clone()];
    if args.path.is_dir() {
        catalog::entries_with(Some(&args.path))?;
        files = pack_files(&args.path)?;
    }
    if files.is_empty() {
        return Err(anyhow!("{} has no .yaml file", args.path.display()).into());
    }
    let mut problems = Vec::new();
    let mut passed = 0;
    for file in &files {
        match read(file)? {
            Err(errors) => problems.extend(errors),
            Ok(definition) => {
                let pack = Pack::from_spec(&definition.name, &definition.spec)
                    .context("reading the pack")?;
                let in_file = |problem| format!("{}: {problem}", file.display());
                problems.extend(pack.isolation_problems().into_iter().map(in_file));
                match test(&pack, &args.promtool) {
                    Ok(()) => passed += pack.tests.len(),
                    Err(error) => problems.push(format!("{}: {error:#}", file.display())),
                }
            }
        }
    }
    if common.output == Format::Json {
        output::json(&json!({"packs": files.len(), "tests_passed": passed, "problems": problems}))?;
    } else {
        problems.iter().try_for_each(|problem| output::line(problem))?;
        output::note(&format!(
            "packs: {}, tests passed: {passed}, problems: {}",
            files.len(),
            problems.len()
        ));
    }
    Ok(if problems.is_empty() { Exit::Done } else { Exit::Problems })
}

/// The packs of a folder, for a bundle.
pub(crate) fn sources(folder: &Path) -> Result<Vec<PackSource>, Stop> {
    let source = |path: PathBuf| {
        let Declared { name, spec, .. } = valid_definition(&path)?;
        Ok(PackSource { path, content: Pack::file(&name, &spec) })
    };
    pack_files(folder)?.into_iter().map(source).collect()
}

fn pack_files(folder: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let listed =
        std::fs::read_dir(folder).with_context(|| format!("reading {}", folder.display()))?;
    let is_yaml = |path: &PathBuf| {
        path.extension()
            .is_some_and(|it| it.eq_ignore_ascii_case("yaml") || it.eq_ignore_ascii_case("yml"))
    };
    let mut files: Vec<PathBuf> = listed.flatten().map(|it| it.path()).filter(is_yaml).collect();
    files.sort();
    Ok(files)
}

pub(super) fn valid_definition(file: &Path) -> Result<Declared, Stop> {
    Ok(read(file)?.map_err(|problems| anyhow!("{}", problems.join("\n")))?)
}

/// The definition, or what is wrong with it.
fn read(file: &Path) -> anyhow::Result<Result<Declared, Vec<String>>> {
    let text = text_file::read(file).with_context(|| format!("reading {}", file.display()))?;
    let line = |error: FieldError| format!("{}: {error}", file.display());
    Ok(parse(&text).map_err(|errors| errors.into_iter().map(line).collect()))
}

pub(super) fn parse(text: &str) -> Result<Declared, Vec<FieldError>> {
    document::value_of_yaml(text).map_err(|error| vec![error])?;
    let (content, places) = document::parse_one(text).map_err(|error| vec![error])?;
    let definition = packs::definition(content)?;
    let request = Request { puts: vec![Put::new(definition.clone())], ..Request::default() };
    let prefix = format!("{}/{}/spec", definition.kind, definition.name);
    let in_file = |error: FieldError| {
        let path = error.path.trim_start_matches(&prefix).trim_matches('/').to_owned();
        let (line, column) = places.at(&path).unzip();
        FieldError { path, line, column, ..error }
    };
    let errors: Vec<_> =
        admission::plan(&empty_state(), &request).errors.into_iter().map(in_file).collect();
    if errors.is_empty() { Ok(definition) } else { Err(errors) }
}

/// Runs the tests on the English rules, in the form that a service gets.
fn test(pack: &Pack, promtool: &Path) -> anyhow::Result<()> {
    if pack.tests.is_empty() {
        return Ok(());
    }
    let values = pack.example(true).map_err(|_| anyhow!("its form cannot be filled in"))?;
    let Declaration { own, shared, .. } = pack.declare(&pack.name, values, Language::En)?;
    let groups = own.iter().chain(&shared).filter(|it| it.kind == Kind::RuleGroup);
    let rules: Vec<&Value> =
        groups.filter_map(|it| it.spec["rules"].as_array()).flatten().collect();
    let dir = tempfile::tempdir().context("making a temporary folder")?;
    for (name, content) in [
        ("rules.yml", json!({"groups": [{"name": pack.name, "rules": rules}]})),
        ("tests.yml", json!({"rule_files": ["rules.yml"], "tests": pack.tests})),
    ] {
        atomic_file::write(&dir.path().join(name), content.to_string().as_bytes(), 0o644)?;
    }
    #[expect(clippy::disallowed_methods, reason = "a command of the user's, outside of any node")]
    let mut command = std::process::Command::new(promtool);
    let run = match command.args(["test", "rules"]).arg(dir.path().join("tests.yml")).output() {
        Err(error) if error.kind() == ErrorKind::NotFound => {
            anyhow::bail!(
                "its tests were not run: there is no {}; name one with --promtool",
                promtool.display()
            )
        }
        run => run.with_context(|| format!("running {}", promtool.display()))?,
    };
    let printed = String::from_utf8_lossy(&[run.stdout, run.stderr].concat()).into_owned();
    anyhow::ensure!(run.status.success(), "its tests fail:\n{}", printed.trim_end());
    Ok(())
}
