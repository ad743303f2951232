//! The share of failed requests of applications, for lists.

use super::{
    MetricsError, MonitorType, Status,
    history::{History, selector},
    samples::{Evaluation, value},
};
use watchkeep_pack::requests::Conventions;
use watchkeep_render::requests::failed_share;

const PART: &str = "failed";

impl History<'_> {
    /// In the last five minutes; `None` for a monitor that has had no requests.
    ///
    /// # Errors
    /// Prometheus does not respond.
    pub async fn failed_shares(
        &self,
        monitors: &[&Status<'_>],
    ) -> Result<Vec<Option<f64>>, MetricsError> {
        let mut applications = monitors.to_vec();
        applications.retain(|it| it.monitor_type() == MonitorType::Application);
        let expression =
            || failed_share(&Conventions::of(&self.catalog.packs), &selector(&applications));
        let parts =
            Vec::from_iter((!applications.is_empty()).then(|| (PART.to_owned(), expression())));
        let samples = self.query(&parts, Evaluation::Now).await?;
        let share = |status: &&Status<'_>| value(&samples.of(status.entry, status.labels()), PART);
        Ok(monitors.iter().map(|it| share(it).map(|it| it.min(1.0))).collect())
    }
}
