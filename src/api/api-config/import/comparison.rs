//! The part of a plan that compares the imported configuration with what Watchkeep would do.

use super::plan::ImportPlan;
use serde::{Deserialize, Serialize};
use watchkeep_admission::Code;
use watchkeep_import::{
    Finding,
    verify::{self, Section},
};
use watchkeep_web::{change::Author, deps::Deps, error::Problem};

/// Before and after, as the bundle's promtool and amtool see them.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ImportComparison {
    /// One sentence: "42 of 42 targets, 26 of 26 rules and all routes are the same".
    pub summary: String,
    /// By address, parameters, labels, interval and timeout.
    pub targets: ComparedCount,
    /// By their text.
    pub rules: ComparedCount,
    /// By the channels that an alert reaches.
    pub routes: ComparedCount,
    /// What could not be compared, and why. It is not part of any count.
    pub not_compared: Vec<String>,
    /// What Watchkeep changes on purpose.
    pub intended: Vec<String>,
}

/// How many were compared, and how many of those are the same.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ComparedCount {
    pub total: usize,
    pub same: usize,
}

impl From<&Section> for ComparedCount {
    fn from(section: &Section) -> Self {
        Self { total: section.total, same: section.same }
    }
}

impl ImportPlan {
    /// Validates the plan, and compares the original configuration with everything that can be imported, as with
    /// `partial`. A difference becomes a problem of its file, and so shows what `partial` would lose.
    pub(super) async fn validate_and_compare(
        &mut self,
        deps: &Deps,
        author: &Author,
    ) -> Result<(), Problem> {
        if !self.files.iter().any(verify::has_baseline) {
            return self.validate(deps, author).await.map(drop);
        }
        let has_left_out = self.left_out() > 0;
        let partial = std::mem::replace(&mut self.partial, true);
        let after = self.validate(deps, author).await;
        self.partial = partial;
        let after = match after {
            Ok(after) => after,
            // The error may come from a file that will not be written.
            Err(_) if has_left_out => return self.validate(deps, author).await.map(drop),
            Err(problem) => return Err(problem),
        };
        let comparison = verify::compare(&self.files, &after, deps.admission.checker()).await;
        for difference in comparison.differences() {
            let line = difference.line;
            let message = difference.message.clone();
            let problem = Finding { line, code: Code::Differs, message, is_reading: false };
            let file = &mut self.files[difference.file];
            // It follows from what was refused, and that is the problem to solve.
            let follows = !self.refused[difference.file].is_empty();
            if follows { &mut file.notes } else { &mut file.problems }.push(problem);
        }
        let mut summary = comparison.summary();
        if self.left_out() > 0 {
            summary.insert_str(0, "if the files with problems are imported, too: ");
        }
        // A difference also cancels the deletes.
        if self.left_out() > 0 || comparison.differences().next().is_some() {
            self.validate(deps, author).await?;
        }
        self.comparison = Some(ImportComparison {
            summary,
            targets: (&comparison.targets).into(),
            rules: (&comparison.rules).into(),
            routes: (&comparison.routes).into(),
            not_compared: comparison.not_compared().cloned().collect(),
            intended: comparison.intended.into_iter().collect(),
        });
        Ok(())
    }
}
