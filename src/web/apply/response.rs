//! What became of a batch, as the answer shows it.

use crate::{
    blocked::{self, BlockedChannel},
    change::{self, action_text},
    deps::{Deps, off_runtime},
    error::Problem,
    notified::{self, NotifiedLine},
    unrouted::{self, UnroutedLine},
};
use serde::Serialize;
use watchkeep_admission::{Affected, Effect, FileChange, ObjectPlan, Outcome};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_scope::Projects;

/// What a batch does, or would do.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub struct Applied {
    /// It was a dry run: nothing was written.
    dry_run: bool,
    /// Log index of the write; none when nothing was written.
    index: Option<String>,
    /// Every object of the batch that is good.
    changes: Vec<ChangeLine>,
    /// Programs that notice. In a dry run on all nodes and with differences, else on one node and
    /// by path alone.
    affected: Vec<AffectedLine>,
    /// Alerts of which others are notified than before; only in a dry run.
    notified: Vec<NotifiedLine>,
    /// Alerts that the batch sets up and that would reach nobody.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    unrouted: Vec<UnroutedLine>,
    /// Channels that could deliver nothing; each has a warning, too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    blocked: Vec<BlockedChannel>,
    /// What is wrong: in a dry run, and what `partial` left out.
    errors: Vec<ProblemItem>,
    /// What could not be checked.
    warnings: Vec<String>,
}

/// What happens to one object.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ChangeLine {
    kind: String,
    name: String,
    /// `create`, `update`, `delete` or `unchanged`.
    action: String,
    /// Unified diff of its YAML.
    diff: String,
}

/// What happens to one component of one node.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct AffectedLine {
    /// Id of the node.
    node: String,
    node_name: String,
    /// `prometheus`, `alertmanager`, …
    component: String,
    /// `targets` (no reload), `reload`, `restart`, `start` or `stop`.
    effect: String,
    /// Files that change, come or go.
    files: Vec<FileLine>,
    /// Rendered with the builds and folders of the answering node: those of the other one are
    /// known to it alone.
    assumed: bool,
}

/// What happens to one file.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct FileLine {
    /// Relative to the component's folder; `process.json` is its process.
    path: String,
    /// Unified diff, at most 64 KiB.
    diff: String,
    /// There is more of it than is shown.
    cut: bool,
}

/// An outcome as the answer shows it. Of a hundred thousand objects the differences alone take seconds.
///
/// # Errors
/// 500: a bug.
pub fn applied(
    deps: &Deps,
    dry_run: bool,
    index: Option<String>,
    outcome: Outcome,
) -> impl Future<Output = Result<Applied, Problem>> + use<> {
    let deps = deps.clone();
    off_runtime(move || told(&deps, dry_run, index, &outcome))
}

fn told(deps: &Deps, dry_run: bool, index: Option<String>, outcome: &Outcome) -> Applied {
    let change = |object: &ObjectPlan| ChangeLine {
        kind: object.key.kind.to_string(),
        name: object.key.name.to_string(),
        action: action_text(object.action).into(),
        diff: object.diff(),
    };
    // Most warnings speak of metrics and objects of everybody.
    let is_visible = |warning: &&String| {
        deps.seen.is_all() || outcome.narrowings.iter().any(|it| it.warning == **warning)
    };
    let blocked = blocked::lines(deps, outcome);
    let warnings = outcome.warnings.iter().filter(is_visible).cloned();
    Applied {
        dry_run,
        index,
        changes: outcome.plan.objects.iter().map(change).collect(),
        affected: outcome.affected.iter().map(|it| affected_line(it, &deps.seen)).collect(),
        notified: notified::lines(deps, outcome),
        errors: outcome.plan.errors.iter().map(change::item).collect(),
        unrouted: unrouted::lines(deps, outcome),
        warnings: warnings.chain(blocked.iter().map(BlockedChannel::warning)).collect(),
        blocked,
    }
}

/// The files are everybody's together: who sees a part of it all sees that they change, not how.
fn affected_line(affected: &Affected, seen: &Projects) -> AffectedLine {
    let effect = match affected.effect {
        Effect::Targets => "targets",
        Effect::Reload => "reload",
        Effect::Restart => "restart",
        Effect::Start => "start",
        Effect::Stop => "stop",
    };
    AffectedLine {
        node: affected.node.to_string(),
        node_name: affected.node_name.clone(),
        component: affected.component.clone(),
        effect: effect.into(),
        files: affected.files.iter().filter(|_| seen.is_all()).map(file_line).collect(),
        assumed: affected.assumed,
    }
}

fn file_line(file: &FileChange) -> FileLine {
    FileLine { path: file.path.clone(), diff: file.diff.clone(), cut: file.cut }
}
