//! Builds the notifier and connects it to its listeners.

use super::{
    conf::{BrandConf, NotifyConf},
    machine,
};
use futures_util::{StreamExt as _, TryStreamExt as _, future::BoxFuture};
use std::{path::PathBuf, sync::Arc, time::Duration};
use watchkeep_base::{dns, error_chain::ErrorChain, redact::Secret};
use watchkeep_channel::alert::Fingerprint;
use watchkeep_egress::{
    outgoing::{Lookup, LookupError, Outside},
    program::{ProgramOutput, Programs, Run},
};
use watchkeep_model::{UnixMs, heartbeat::RECEIVER, process::RunOnce, resource::Declared};
use watchkeep_notify::{
    Inbound, Notify,
    receipt::{
        Filter,
        tally::Tally,
        {self},
    },
    record::{delivery::DeliveryId, episode::Episode},
    secret::{Seal, SealError, SecretError},
    sending::{
        push::{Push, PushError, Pushed},
        test_send::{TestAttempt, TestError, TestResult},
    },
};
use watchkeep_peer::{
    data_key::DataKey,
    formation::FormedNode,
    local_port::{Incoming, NotifyHandler},
};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition},
};
use watchkeep_supervise::{Runner, SuperviseError};
use watchkeep_web_alerts::notifier as routes;

/// A program of a channel that takes too long is asked to end, and killed after this.
const GRACE: Duration = Duration::from_secs(5);

/// Resolves channels' names with hickory, like everything else.
#[must_use]
pub fn lookup() -> Lookup {
    Arc::new(|name| {
        Box::pin(async move {
            dns::lookup(&name).await.map_err(|error| match error {
                dns::LookupError::Unknown { .. } => LookupError::NoSuchName,
                error => LookupError::Failed(Arc::new(error)),
            })
        })
    })
}

/// What channels can reach: DNS names, and programs of this node if its conf file names their folder.
#[must_use]
pub fn outside(conf: &NotifyConf, brand: &BrandConf) -> Outside {
    let run: Run = Arc::new(|run| Box::pin(run_program(run)));
    let within = |folder: &PathBuf| Programs::within(folder.clone(), machine::plain_user(), run);
    Outside {
        lookup: lookup(),
        programs: conf.programs.as_ref().map(within).unwrap_or_default(),
        product: brand.name.as_deref().map(str::trim).map(Into::into),
    }
}

async fn run_program(run: RunOnce) -> ProgramOutput {
    match Runner::default().run_with_grace(run, GRACE).await {
        Ok(output) => ProgramOutput::Ended(output),
        Err(error @ (SuperviseError::TimedOut { .. } | SuperviseError::Lost { .. })) => {
            ProgramOutput::Lost(ErrorChain(&error).to_string())
        }
        Err(error) => ProgramOutput::NotStarted(ErrorChain(&error).to_string()),
    }
}

/// Keeps secrets under the cluster's data key.
#[must_use]
pub fn seal(formed: &FormedNode) -> Arc<dyn Seal> {
    Arc::new(Sealing(formed.data_key.clone()))
}

struct Sealing(DataKey);

impl Seal for Sealing {
    fn seal(&self, purpose: &str, plain: &[u8]) -> Result<String, SealError> {
        self.0.seal(purpose, plain).map_err(SealError::new)
    }

    fn open(&self, purpose: &str, sealed: &str) -> Result<Secret<Vec<u8>>, SealError> {
        self.0.unseal_stored(purpose, sealed).map_err(SealError::new)
    }

    fn derive(&self, purpose: &str) -> Secret<Vec<u8>> {
        self.0.derive(purpose)
    }
}

/// The notifier behind the public API and the loopback port. Cheap to clone.
#[derive(Clone)]
pub struct SharedNotifier(pub Arc<Notify>);

impl NotifyHandler for SharedNotifier {
    fn notify(&self, incoming: Incoming) -> BoxFuture<'static, (u16, String)> {
        let intake = self.0.intake.clone();
        let Incoming { receiver, sender, encoding, body } = incoming;
        let body = body.into_data_stream().map_err(Into::into).boxed();
        Box::pin(async move {
            // Only this node's programs use this port, so a heartbeat cannot be faked from outside.
            let is_heartbeat = receiver == RECEIVER;
            let inbound = Inbound { receiver, sender, encoding, body };
            let response = if is_heartbeat {
                intake.receive_heartbeat(inbound).await
            } else {
                intake.receive(inbound).await
            };
            (response.status, response.text)
        })
    }

    fn may_spread(&self) -> bool {
        self.0.intake.may_spread()
    }
}

impl routes::Notify for SharedNotifier {
    fn accept(&self, inbound: Inbound) -> BoxFuture<'_, routes::IntakeResponse> {
        Box::pin(async move {
            let response = self.0.intake.receive(inbound).await;
            routes::IntakeResponse { status: response.status, text: response.text }
        })
    }

    fn receipts(
        &self,
        filter: &Filter,
        before: Option<DeliveryId>,
        limit: usize,
    ) -> Result<receipt::Page, StoreError> {
        self.0.receipts.page(filter, before, limit)
    }

    fn receipt(&self, id: DeliveryId) -> Result<Option<receipt::Receipt>, StoreError> {
        self.0.receipts.one(id)
    }

    fn tally(&self, since: UnixMs) -> Result<Tally, StoreError> {
        self.0.receipts.tally(since)
    }

    fn episodes(&self, fingerprint: Fingerprint) -> Result<Vec<Episode>, StoreError> {
        self.0.receipts.episodes_of(fingerprint)
    }

    fn push(&self, push: Push) -> BoxFuture<'_, Result<Pushed, PushError>> {
        Box::pin(async move { self.0.pushes.push(&push).await })
    }

    fn test(
        &self,
        attempt: TestAttempt,
        by: &str,
    ) -> BoxFuture<'_, Result<Vec<TestResult>, TestError>> {
        let by = by.to_owned();
        Box::pin(async move { self.0.test_sender.run(attempt, &by).await })
    }

    fn put_secret(
        &self,
        name: &str,
        value: &Secret<String>,
        by: &str,
    ) -> Result<(Precondition, Change), SecretError> {
        self.0.secrets.put(name, value, by)
    }

    fn first_secret(
        &self,
        secret: &Declared,
        at: UnixMs,
        value: &Secret<String>,
        by: &str,
    ) -> Result<Change, SecretError> {
        self.0.secrets.first(secret, at, value, by)
    }
}
