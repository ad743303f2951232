//! The settings of a job that pushes metrics.

use crate::series::Limit;
use watchkeep_model::{
    Name, Resource, UnixMs,
    cluster::DeclaredState,
    job::{PushLimits, Schedule},
    label::Labels,
    spec::Job,
};

/// On every series, so that two senders of one project never write to the same one.
pub(crate) const LABEL: &str = "sender";

#[derive(Debug, Clone)]
pub struct Sender {
    pub(crate) name: Name,
    /// Older rows are of a deleted sender with the same name.
    pub(crate) created: UnixMs,
    /// The dimensions of its project, and [`LABEL`].
    pub(crate) labels: Labels,
    pub(crate) limits: PushLimits,
    pub(crate) grace_ms: u64,
}

impl Sender {
    /// `None` if the job does not push.
    #[must_use]
    pub fn of(job: &Resource, state: &DeclaredState) -> Option<Self> {
        let spec: &Job = job.spec()?;
        let limits = PushLimits::parse(spec.push.as_ref()?).ok()?;
        let grace_ms = Schedule::parse(spec).ok()?.grace_ms();
        let mut labels = state.project_labels(&spec.project);
        labels.extend([
            ("project".into(), spec.project.clone()),
            (LABEL.into(), job.name.to_string()),
        ]);
        Some(Self { name: job.name.clone(), created: job.created, labels, limits, grace_ms })
    }

    #[must_use]
    pub const fn name(&self) -> &Name {
        &self.name
    }

    pub(crate) fn over_limit(&self, limit: Limit) -> String {
        if limit == Limit::AllSenders {
            return "all senders together are at their limit: send fewer series, or ask an admin to raise `prometheus.max_series`".to_owned();
        }
        let limit = self.limits.max_series;
        format!(
            "it has reached its limit of {limit} series: send fewer, or raise `push.max_series`"
        )
    }
}
