//! `watchkeep check`: validates files, or checks that this machine is fit for a node. Needs no cluster.

mod machine;

pub(super) use machine::findings as of_machine;

use super::{
    Common, Programs,
    apply::read_all,
    exit::{Exit, Outcome},
    output::{self, Format},
};
use clap::Args;
use serde_json::json;
use std::{collections::BTreeMap, path::PathBuf};
use watchkeep_admission::{self as admission, FieldError, Put, Request, document, rules};
use watchkeep_model::{
    UnixMs,
    cluster::{ClusterMeta, DeclaredState},
};

/// Flags of `check`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep check -f monitoring.yaml
  watchkeep check --machine --cluster 10.0.0.1,10.0.0.2,10.0.0.3
      disk and systemd here, ports and clocks of the others

Checks form, names, references within the files, PromQL, matchers and the like.
Takes Prometheus rule files, too. `watchkeep diff` also checks against what a
cluster has, with the components' own checkers. Exit code 3 when something is
wrong.")]
pub(super) struct CheckArgs {
    /// File, folder of .yaml, .yml and .json files, or - for standard input
    #[arg(short, long, value_name = "FILE", required_unless_present = "machine")]
    file: Vec<PathBuf>,
    /// Check this machine instead of files
    #[arg(long, conflicts_with = "file")]
    machine: bool,
    /// All members [default: those of the running node, or of the conf file]
    #[arg(long, value_name = "HOSTS", value_delimiter = ',', conflicts_with = "file")]
    cluster: Vec<String>,
    /// Conf file of the node [default: /etc/watchkeep/watchkeep.toml]
    #[arg(long, value_name = "FILE", conflicts_with = "file")]
    conf: Option<PathBuf>,
}

/// A cluster in which nothing is declared.
pub fn empty_state() -> DeclaredState {
    let meta = ClusterMeta {
        cluster_id: String::new(),
        name: String::new(),
        formed: UnixMs(0),
        feature_level: 0,
        settled: None,
        usage: None,
    };
    DeclaredState {
        index: 0,
        meta,
        members: BTreeMap::new(),
        resources: BTreeMap::new(),
        derived: Default::default(),
    }
}

/// The errors in a text, and the number of objects that it declares. A Prometheus rule file is checked as if it were
/// imported into a project without labels.
pub(super) fn findings(text: &str) -> (Vec<FieldError>, usize) {
    let mut import_project = None;
    let parsed = if rules::is_rule_file(text) {
        let project = json!({"kind": "project", "name": "imported", "spec": {}});
        import_project = document::parse_value(project).ok().map(Put::new);
        rules::import(text, "imported", &empty_state())
    } else {
        document::parse_yaml(text)
    };
    let n_objects = parsed.puts.len();
    let puts = import_project.into_iter().chain(parsed.puts).collect();
    let request = Request { puts, ..Request::default() };
    let mut errors = parsed.errors;
    errors.extend(admission::plan(&empty_state(), &request).errors);
    (errors, n_objects)
}

pub(super) fn run(common: &Common, args: &CheckArgs, programs: &Programs) -> Outcome {
    if args.machine {
        return machine::print(
            common,
            &of_machine(common, args.conf.clone(), &args.cluster, programs)?,
        );
    }
    let (errors, n_objects) = findings(&read_all(&args.file)?);
    if common.output == Format::Json {
        output::json(&json!({ "objects": n_objects, "errors": errors }))?;
    } else {
        for error in &errors {
            output::line(&error.to_string())?;
        }
        let n_errors = errors.len();
        output::note(&format!("{n_objects} objects, {n_errors} problems"));
    }
    Ok(if errors.is_empty() { Exit::Done } else { Exit::Problems })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_within_the_files_are_good_and_others_are_found() {
        let good = "kind: project\nname: shop\nspec: {}\n---\n\
                    kind: rule-group\nname: web\nspec: {project: shop, rules: [{alert: A, expr: up == 0}]}\n";
        assert_eq!(findings(good), (Vec::new(), 2));
        let (errors, _) = findings(&good.replace("project: shop", "project: none"));
        assert_eq!(errors.len(), 1);
        assert_eq!((errors[0].code.as_str(), errors[0].line), ("WK-1010", Some(7)));
        let (errors, _) = findings(&good.replace("up == 0", "up =="));
        assert_eq!(errors[0].code.as_str(), "WK-1020");
    }

    #[test]
    fn a_prometheus_rule_file_is_checked_as_it_would_be_imported() {
        let file = "groups:\n- name: Web Tier\n  rules:\n  - {record: 'a:b', expr: up}\n";
        assert_eq!(findings(file), (Vec::new(), 1));
        let (errors, _) = findings(&file.replace("expr: up", "expr: up =="));
        assert_eq!((errors[0].code.as_str(), errors[0].line), ("WK-1020", Some(4)));
    }
}
