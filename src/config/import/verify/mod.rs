//! Compares an imported configuration with what Watchkeep makes of it. The bundle's own promtool and amtool read
//! both sides; they dial nothing and read no file of the node.

mod jobs;
pub mod routes;
mod rules;
mod scrapes;
mod tools;

pub(crate) use jobs::JobBaseline;
pub(crate) use rules::RuleBaseline;
pub use tools::{Program, ToolError, Tools};

use super::FileRead;
use std::{collections::BTreeSet, fmt};
use watchkeep_admission::Checker;
use watchkeep_model::cluster::DeclaredState;

/// A file's behaviour before the import.
#[derive(Clone, Default)]
pub(crate) struct Baseline {
    pub(crate) jobs: Vec<JobBaseline>,
    pub(crate) rule_files: Vec<RuleBaseline>,
    pub(crate) not_compared: Vec<String>,
}

impl fmt::Debug for Baseline {
    /// It has parts of the file as they were written.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Baseline")
    }
}

/// The result for targets, rules or routes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Section {
    /// How many were compared.
    pub total: usize,
    /// How many of those are the same.
    pub same: usize,
    /// Each with its effect.
    pub differences: Vec<Difference>,
    /// What could not be compared, and why.
    pub not_compared: Vec<String>,
}

/// A difference between the original and the imported configuration.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Difference {
    /// Position of its file in the import.
    pub file: usize,
    /// In that file, from 1.
    pub line: Option<u32>,
    /// What changes, and its effect.
    pub message: String,
}

/// Before and after.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Comparison {
    /// Address, labels, interval and timeout of each target.
    pub targets: Section,
    /// The text of each rule.
    pub rules: Section,
    /// The channels that alerts reach.
    pub routes: Section,
    /// What Watchkeep changes on purpose, each once.
    pub intended: BTreeSet<String>,
}

/// Whether a file has a configuration to compare with.
#[must_use]
pub fn has_baseline(file: &FileRead) -> bool {
    let Baseline { jobs, rule_files, not_compared } = &file.baseline;
    !jobs.is_empty() || !rule_files.is_empty() || !not_compared.is_empty() || file.routing.is_some()
}

/// `after` is the state with all objects of `files` that can be written.
pub async fn compare(
    files: &[FileRead],
    after: &DeclaredState,
    checker: &dyn Checker,
) -> Comparison {
    let tools = Tools::new(checker);
    let mut comparison = Comparison::default();
    comparison.targets = jobs::compare(files, after, &tools, &mut comparison.intended).await;
    comparison.rules = rules::compare(files, after, &tools, &mut comparison.intended).await;
    for (at, file) in files.iter().enumerate() {
        comparison.targets.not_compared.extend_from_slice(&file.baseline.not_compared);
        if let Some(probe) = &file.routing {
            comparison.routes.add(routes::compare(probe, after, &tools).await, at);
        }
    }
    comparison
}

impl Section {
    fn add(&mut self, part: Self, file: usize) {
        self.total += part.total;
        self.same += part.same;
        self.differences.extend(part.differences.into_iter().map(|it| Difference { file, ..it }));
        self.not_compared.extend(part.not_compared);
    }

    fn not_compared(reason: String) -> Self {
        Self { not_compared: vec![reason], ..Self::default() }
    }

    fn differs(&mut self, line: u32, message: String) {
        let line = Some(line).filter(|line| *line > 0);
        self.differences.push(Difference { file: 0, line, message });
    }
}

impl Comparison {
    /// The differences of all three sections.
    pub fn differences(&self) -> impl Iterator<Item = &Difference> {
        [&self.targets, &self.rules, &self.routes].into_iter().flat_map(|it| &it.differences)
    }

    /// The entries of `not_compared` in all three sections.
    pub fn not_compared(&self) -> impl Iterator<Item = &String> {
        [&self.targets, &self.rules, &self.routes].into_iter().flat_map(|it| &it.not_compared)
    }

    /// "42 of 42 targets, 26 of 26 rules and all routes are the same".
    #[must_use]
    pub fn summary(&self) -> String {
        let counted = |it: &Section, what: &str| {
            (it.total > 0).then(|| format!("{} of {} {what}", it.same, it.total))
        };
        let routes = &self.routes;
        let has_all_routes = routes.differences.is_empty() && routes.not_compared.is_empty();
        let routes = counted(routes, "routes")
            .map(|it| if has_all_routes { "all routes".into() } else { it });
        let parts = [counted(&self.targets, "targets"), counted(&self.rules, "rules"), routes];
        let parts: Vec<String> = parts.into_iter().flatten().collect();
        let mut clauses = vec![match parts.split_last() {
            None => "no target, rule or route was compared".to_owned(),
            Some((only, [])) => format!("{only} are the same"),
            Some((last, others)) => format!("{} and {last} are the same", others.join(", ")),
        }];
        for (count, one, many) in [
            (self.differences().count(), "difference", "differences"),
            (self.not_compared().count(), "part was not compared", "parts were not compared"),
        ] {
            let noun = if count == 1 { one } else { many };
            clauses.extend((count > 0).then(|| format!("{count} {noun}")));
        }
        clauses.join("; ")
    }
}
