//! Renews this node's certificates when they are due, and when the cluster's CAs change.

use super::listeners::{self, PublicListener};
use anyhow::Context as _;
use std::{path::PathBuf, sync::Arc, time::Duration};
use tokio::sync::watch;
use watchkeep_base::clock::now;
use watchkeep_model::{UnixMs, cluster::Member, process::RunAs};
use watchkeep_peer::{
    formation::Current,
    identity::NodeDir,
    renewal::{CertificateUsers, renew},
};
use watchkeep_render::{CertificatePaths, NodeFacts};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Frequent enough: renewal is due thirty days before a certificate expires.
const CHECK_INTERVAL_MS: u64 = 3_600_000;
/// That hour is measured by the wall clock, so that a step in either direction is followed this soon.
const CLOCK_POLL: Duration = Duration::from_secs(5);

/// Renews the certificates. Components reload theirs on their own.
#[derive(Clone)]
pub(super) struct Renewal {
    pub(super) current: watch::Receiver<Arc<Current>>,
    /// The step of a replacement whose certificates are in use.
    pub(super) active_key_step: watch::Sender<u64>,
    pub(super) facts: watch::Sender<Option<Arc<NodeFacts>>>,
    pub(super) me: Member,
    pub(super) data_dir: PathBuf,
    pub(super) run_as: Option<RunAs>,
    pub(super) public: Arc<PublicListener>,
    pub(super) users: Arc<CertificateUsers>,
}

#[async_trait]
impl Task for Renewal {
    /// When the certificates were last checked.
    type State = UnixMs;

    async fn wait(&mut self, checked: &mut UnixMs) {
        loop {
            match tokio::time::timeout(CLOCK_POLL, self.current.changed()).await {
                Ok(Ok(())) => return,
                Ok(Err(_closed)) => std::future::pending().await,
                Err(_) if now().0.abs_diff(checked.0) >= CHECK_INTERVAL_MS => return,
                Err(_) => {}
            }
        }
    }

    async fn round(&mut self, checked: &mut UnixMs) -> RoundResult {
        *checked = now();
        let current = self.current.borrow_and_update().clone();
        Ok(self.renew_all(current).await?)
    }
}

impl Renewal {
    async fn renew_all(&self, current: Arc<Current>) -> anyhow::Result<()> {
        let own = self.clone();
        let step = current.record.replacement.step;
        let component_tls = tokio::task::spawn_blocking(move || own.renew(&current)).await??;
        self.facts.subscribe().wait_for(Option::is_some).await?;
        self.facts.send_if_modified(|facts| {
            let outdated = facts.as_deref().filter(|it| it.component_tls != component_tls).cloned();
            outdated.map(|it| *facts = Some(Arc::new(NodeFacts { component_tls, ..it }))).is_some()
        });
        self.active_key_step.send_replace(step);
        Ok(())
    }

    fn renew(&self, Current { record, authority }: &Current) -> anyhow::Result<CertificatePaths> {
        let Self { me, data_dir, run_as, public, users, .. } = self;
        let dir = NodeDir::open(data_dir)?;
        renew(&dir, authority, &record.cluster_id, listeners::addresses(me), users)?;
        public.adopt(authority, data_dir, me).context("certificate of the public port")?;
        listeners::component_certificate(data_dir, authority, me, *run_as)
            .context("certificate of components")
    }
}
