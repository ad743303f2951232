//! The response to a batch.

use crate::{
    blocked::{self, BlockedChannel},
    notified::{self, NotifiedLine},
    unalerted,
    unrouted::{self, UnroutedLine},
};
use serde::{Deserialize, Serialize};
use watchkeep_admission::{Affected, Code, Effect, FileChange, ObjectPlan, Outcome};
use watchkeep_model::Kind;
use watchkeep_notify::secret::lacks_value;
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_scope::Projects;
use watchkeep_web::{
    change::{self, action_text},
    deps::{Deps, off_runtime},
    error::Problem,
    lenient,
};

/// What a batch does, or would do.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Applied {
    /// It was a dry run: nothing was written.
    pub dry_run: bool,
    /// Log index of the write; none when nothing was written.
    pub index: Option<String>,
    /// The valid objects of the batch.
    pub changes: Vec<ChangeLine>,
    /// The components that the change affects. A dry run lists all nodes, with diffs; a write lists one node, with
    /// paths only.
    pub affected: Vec<AffectedLine>,
    /// Alerts whose recipients change; only in a dry run.
    pub notified: Vec<NotifiedLine>,
    /// Alerts that the batch sets up and that would reach nobody.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unrouted: Vec<UnroutedLine>,
    /// Channels that could deliver nothing; each has a warning, too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[serde(deserialize_with = "lenient::unread")]
    blocked: Vec<BlockedChannel>,
    /// The stored secrets of the batch whose values still have to be set.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub secrets_without_value: Vec<String>,
    /// The errors of a dry run, or of the objects that `partial` left out.
    pub errors: Vec<ProblemItem>,
    /// What could not be checked, and side effects such as monitors that lose their outage alert.
    pub warnings: Vec<String>,
}

/// What happens to one object.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ChangeLine {
    pub kind: String,
    pub name: String,
    /// `create`, `update`, `delete` or `unchanged`.
    pub action: String,
    /// Unified diff of its YAML.
    pub diff: String,
}

/// What happens to one component of one node.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct AffectedLine {
    /// Id of the node.
    pub node: String,
    pub node_name: String,
    /// `prometheus`, `alertmanager`, …
    pub component: String,
    /// `targets` (no reload), `reload`, `restart`, `start` or `stop`.
    pub effect: String,
    /// Files that are changed, added or removed.
    #[serde(deserialize_with = "lenient::unread")]
    files: Vec<FileLine>,
    /// Rendered with the builds and folders of the responding node, since only the other node knows its own.
    pub assumed: bool,
}

/// What happens to one file.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct FileLine {
    /// Relative to the component's folder; `process.json` is its process.
    path: String,
    /// Unified diff, at most 64 KiB.
    diff: String,
    /// The diff is truncated.
    cut: bool,
}

/// Builds the response on a blocking thread: the diffs of a hundred thousand objects take seconds.
pub fn applied(
    deps: &Deps,
    dry_run: bool,
    index: Option<String>,
    outcome: Outcome,
) -> impl Future<Output = Result<Applied, Problem>> + use<> {
    let deps = deps.clone();
    off_runtime(move || build(&deps, dry_run, index, &outcome))
}

fn build(deps: &Deps, dry_run: bool, index: Option<String>, outcome: &Outcome) -> Applied {
    let change = |object: &ObjectPlan| ChangeLine {
        kind: object.key.kind.to_string(),
        name: object.key.name.to_string(),
        action: action_text(object.action).into(),
        diff: object.diff(),
    };
    // Most warnings name metrics and objects of other projects, so a confined client does not get them.
    let is_visible = |warning: &&String| {
        deps.visible.is_all()
            || Code::is_for_any_author(warning)
            || warning.starts_with("status-page/")
            || outcome.narrowings.iter().any(|it| it.warning == **warning)
    };
    let blocked = blocked::lines(deps, outcome);
    let warnings = outcome
        .warnings
        .iter()
        .filter(is_visible)
        .cloned()
        .chain(unalerted::warnings(deps, outcome));
    Applied {
        dry_run,
        index,
        changes: outcome.plan.objects.iter().map(change).collect(),
        affected: outcome.affected.iter().map(|it| affected_line(it, &deps.visible)).collect(),
        notified: notified::lines(deps, outcome),
        errors: outcome.plan.errors.iter().map(change::item).collect(),
        unrouted: unrouted::lines(deps, outcome),
        warnings: warnings.chain(blocked.iter().map(BlockedChannel::warning)).collect(),
        blocked,
        secrets_without_value: secrets_without_value(deps, outcome),
    }
}

fn secrets_without_value(deps: &Deps, outcome: &Outcome) -> Vec<String> {
    let state = deps.state();
    let planned = outcome.plan.objects.iter().filter(|it| it.key.kind == Kind::Secret);
    let stored = planned.filter_map(|it| state.get(Kind::Secret, it.key.name.as_str()));
    stored.filter(|it| lacks_value(&deps.store, it)).map(|it| it.name.to_string()).collect()
}

/// The files mix all projects, so a confined client sees the effect but not the files.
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
