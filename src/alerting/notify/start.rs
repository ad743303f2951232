//! How the parts of the notifier come together.

use crate::content::describe::Describer;
use crate::{
    Notify,
    cluster::Cluster,
    content::{
        graph::Graphs,
        link::{self, Signer},
    },
    episodes::{firings::Firings, reconcile::Reconciler, steps, worker::Worker},
    heartbeat::{
        self, Heartbeat,
        replicas::{LocalReplicas, OwnReplica, Replicas},
    },
    intake::{Intake, body::Budget, forward::ToLeader, hand_over},
    local::{
        Local,
        spool::{self, Spool},
    },
    metrics::Metrics,
    receipt::Receipts,
    secret::{Seal, Secrets},
    sending::{
        leading_sender::LeadingSender, push::Pushes, schedule::Tuning, sender::Sender,
        test_send::TestSender,
    },
};
use futures_util::future::BoxFuture;
use std::{path::Path, sync::Arc};
use watchkeep_base::repairs::{self, Repaired};
use watchkeep_channel::Channels;
use watchkeep_egress::outgoing::{Lookup, Outside, SecretValue};
use watchkeep_observe::prometheus::Prometheus;
use watchkeep_store::StoreError;
use watchkeep_task::{Runner, TaskSpec};

/// The handles that several parts of the notifier share.
struct Common {
    cluster: Arc<dyn Cluster>,
    prometheus: Arc<dyn Prometheus>,
    channels: Arc<Channels>,
    lookup: Lookup,
    secrets: SecretValue,
    metrics: Arc<Metrics>,
    graphs: Arc<Graphs>,
    describer: Describer,
    firings: Firings,
    replicas: LocalReplicas,
    spool: Arc<Spool>,
    tuning: Tuning,
    runner: Runner,
}

impl Notify {
    /// Starts the notifier on this node. The spool is in `data_dir`, `outside` provides network access for the
    /// channels, and `seal` encrypts their passwords. Its tasks end with the shutdown of `runner`.
    ///
    /// # Errors
    /// The spool cannot be opened.
    pub fn start<'a>(
        cluster: Arc<dyn Cluster>,
        outside: Outside,
        seal: Arc<dyn Seal>,
        data_dir: &'a Path,
        tuning: Tuning,
        runner: &'a Runner,
    ) -> BoxFuture<'a, Result<Self, StoreError>> {
        Box::pin(async move {
            let prometheus = Arc::new(Replicas::new(cluster.clone(), data_dir));
            Self::start_with(cluster, prometheus, outside, seal, data_dir, tuning, runner).await
        })
    }

    /// Like [`Self::start`], but with the given access to the replicas of Prometheus.
    pub(super) async fn start_with(
        cluster: Arc<dyn Cluster>,
        prometheus: Arc<dyn Prometheus>,
        outside: impl Into<Outside>,
        seal: Arc<dyn Seal>,
        data_dir: &Path,
        tuning: Tuning,
        runner: &Runner,
    ) -> Result<Self, StoreError> {
        let spool = open_spool(data_dir).await?;
        let signer = Signer::new(seal.derive(link::PURPOSE));
        let secrets = Secrets::new(cluster.clone(), seal);
        let outside = outside.into();
        let common = Common {
            cluster: cluster.clone(),
            prometheus,
            lookup: outside.lookup.clone(),
            channels: Arc::new(Channels::new(outside, secrets.source())),
            secrets: secrets.source(),
            metrics: Arc::default(),
            graphs: Arc::new(Graphs::new(tuning.picture)),
            describer: Describer::default(),
            firings: Firings::default(),
            replicas: LocalReplicas::default(),
            spool,
            tuning,
            runner: runner.group(cluster.leadership(), |it| it.is_leader),
        };
        let heartbeat = common.watch();
        let leading = Arc::new(LeadingSender::default());
        let intake = common.start_intake(heartbeat.clone(), leading.clone());
        common.send(leading, &signer, intake.clone());
        let own_replica = Replicas::new(cluster.clone(), data_dir);
        Ok(Self {
            intake,
            receipts: Receipts::new(cluster.clone()),
            test_sender: TestSender::new(cluster.clone(), common.channels),
            secrets,
            graphs: common.graphs,
            describer: common.describer,
            pushes: Pushes::new(cluster, common.metrics.clone()),
            metrics: common.metrics,
            own_replica: Arc::new(OwnReplica { replicas: own_replica, local: common.replicas }),
            firings: common.firings,
            heartbeat,
            runner: common.runner,
        })
    }
}

/// A damaged spool keeps no node down: alerts that still fire are sent again.
async fn open_spool(data_dir: &Path) -> Result<Arc<Spool>, StoreError> {
    let path = data_dir.join(spool::FILE);
    let data_dir = data_dir.to_owned();
    let open = move || match Spool::open(&path) {
        Err(error @ StoreError::Damaged { .. }) => {
            tracing::error!(%error, "the spool is set aside");
            repairs::record(&data_dir, Repaired::Spool, spool::FILE)?;
            std::fs::rename(&path, path.with_extension("damaged"))?;
            Spool::open(&path)
        }
        opened => opened,
    };
    tokio::task::spawn_blocking(open)
        .await
        .map_err(|error| StoreError::Storage(error.to_string()))?
}

impl Common {
    /// Notices when no alerts come any more.
    fn watch(&self) -> Heartbeat {
        let heartbeat = Heartbeat::new(self.cluster.clone(), self.channels.clone());
        let watch = heartbeat::PeriodicCheck {
            cluster: self.cluster.clone(),
            heartbeat: heartbeat.clone(),
            prometheus: self.prometheus.clone(),
            lookup: self.lookup.clone(),
            secrets: self.secrets.clone(),
            metrics: self.metrics.clone(),
        };
        self.runner.spawn(TaskSpec::every_node("heartbeat"), watch);
        heartbeat
    }

    /// Starts the intake of webhooks, and the worker that decides who is notified.
    fn start_intake(&self, heartbeat: Heartbeat, leading: Arc<LeadingSender>) -> Intake {
        let cluster = &self.cluster;
        let runner = &self.runner;
        let firings = &self.firings;
        let metrics = &self.metrics;
        let deadline = self.tuning.write_deadline;
        let worker = Worker {
            cluster: cluster.clone(),
            firings: firings.clone(),
            metrics: metrics.clone(),
            leading,
            deadline,
        };
        let (submitter, worker) = worker.with_queue();
        runner.spawn(TaskSpec::every_node("alert-intake").vital(), worker);
        let escalation = steps::Escalation { cluster: cluster.clone(), firings: firings.clone() };
        runner.spawn(TaskSpec::leader("escalation").vital(), escalation);
        let reconciler = Reconciler {
            cluster: cluster.clone(),
            firings: firings.clone(),
            submitter: submitter.clone(),
            metrics: metrics.clone(),
            deadline,
        };
        runner.serve(TaskSpec::every_node("episodes").vital(), move |stop| {
            reconciler.clone().run(stop)
        });
        Intake {
            cluster: cluster.clone(),
            submitter,
            to_leader: ToLeader::new(cluster.clone(), self.tuning.hold),
            spool: self.spool.clone(),
            metrics: self.metrics.clone(),
            replicas: self.replicas.clone(),
            heartbeat,
            hold: self.tuning.hold,
            budget: Budget::default(),
        }
    }

    /// Starts the senders of the cluster's queue and of this node's spool.
    fn send(&self, leading: Arc<LeadingSender>, signer: &Signer, intake: Intake) {
        let cluster = &self.cluster;
        let runner = &self.runner;
        let spool = self.spool.clone();
        let lookup = self.lookup.clone();
        let secrets = self.secrets.clone();
        let local = Local::new(spool, cluster.clone(), lookup, secrets, self.tuning.hold);
        let senders = [
            ("sender", cluster.clone(), leading),
            ("spool-sender", local.clone() as Arc<dyn Cluster>, Arc::default()),
        ];
        for (name, sends_over, leading) in senders {
            let sender = Sender {
                cluster: sends_over,
                channels: self.channels.clone(),
                metrics: self.metrics.clone(),
                tuning: self.tuning.clone(),
                signer: signer.clone(),
                graphs: self.graphs.clone(),
                describer: self.describer.clone(),
                leading,
            };
            runner.serve(TaskSpec::every_node(name).vital(), move |stop| sender.clone().run(stop));
        }
        runner.spawn(
            TaskSpec::every_node("spool").vital(),
            hand_over::SpoolHandOver { local, intake },
        );
    }
}
