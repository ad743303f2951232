//! Runs promtool or amtool in a folder that has only the files given to it.

use std::fmt;
use watchkeep_admission::{CheckFailure, Checker};
use watchkeep_model::NodeId;
use watchkeep_render::{Check, CheckArgument, File, NodeFacts, ScratchCheck};

/// Runs at the same time.
pub(super) const CONCURRENCY: usize = 4;

/// A tool of the bundle.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Program {
    /// Prometheus'.
    Promtool,
    /// Alertmanager's.
    Amtool,
}

/// Why a tool gave no result, in a few words.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ToolError(pub(super) String);

impl fmt::Display for ToolError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The tools of this node.
pub struct Tools<'a> {
    checker: &'a dyn Checker,
    pub(super) node: Option<(NodeId, NodeFacts)>,
}

impl<'a> Tools<'a> {
    /// Runs them through `checker`.
    #[must_use]
    pub fn new(checker: &'a dyn Checker) -> Self {
        Self { checker, node: checker.node_facts() }
    }

    /// Returns its output. An argument that is the name of one of `files` becomes that file's path.
    ///
    /// # Errors
    /// It is not installed, could not run, or refused the files.
    pub async fn run(
        &self,
        program: Program,
        args: &[&str],
        files: &[(&str, &str)],
    ) -> Result<String, ToolError> {
        let trial = self.trial(program, args, files)?;
        self.checker.try_out(&trial).await.map_err(|failure| match failure {
            CheckFailure::Refused { check, output } => {
                let output: Vec<&str> = output.lines().take(2).map(str::trim).collect();
                let output: String = output.join(" ").chars().take(300).collect();
                ToolError(format!("{check} reports: {output}"))
            }
            failure @ CheckFailure::NotRun { .. } => ToolError(failure.to_string()),
        })
    }

    fn trial(
        &self,
        program: Program,
        args: &[&str],
        files: &[(&str, &str)],
    ) -> Result<ScratchCheck, ToolError> {
        let (build, name) = match program {
            Program::Promtool => ("prometheus", "promtool"),
            Program::Amtool => ("alertmanager", "amtool"),
        };
        let missing = || ToolError(format!("{name} is not installed on this node"));
        let (_, facts) = self.node.as_ref().ok_or_else(missing)?;
        let build = facts.builds.get(build).ok_or_else(missing)?;
        let argument = |text: &&str| match files.iter().any(|(name, _)| name == text) {
            true => CheckArgument::File { prefix: String::new(), path: (*text).to_owned() },
            false => CheckArgument::Text((*text).to_owned()),
        };
        let check = Check {
            name: name.to_owned(),
            exe: build.programs.get(name).ok_or_else(missing)?.clone(),
            arguments: args.iter().map(argument).collect(),
            binds: build.binds.clone(),
            run_as: facts.run_as,
            only: None,
            independent_dir: None,
        };
        let files = files.iter().map(|(name, text)| ((*name).to_owned(), File::new(*text, None)));
        Ok(ScratchCheck { files: files.collect(), check })
    }
}
