//! Writes each repair of this node to the audit, and notifies the admins of it once.

use super::INTERVAL;
use std::{path::PathBuf, time::Duration};
use watchkeep_base::{
    clock::now,
    repairs::{self, Repair, Repaired},
};
use watchkeep_membership::status::notes::Notes;
use watchkeep_model::{
    audit::{Note, Verb},
    language::Language,
};
use watchkeep_notify::sending::push::{NoticeText, Pushes};
use watchkeep_store::{Store, command::Command};
use watchkeep_task::{RoundResult, Task, async_trait};
use watchkeep_text::t;

const DEADLINE: Duration = Duration::from_secs(5);
const RENEWAL_PAUSE_MS: u64 = 3_600_000;

pub(crate) struct RepairReporter {
    pub(crate) node_name: String,
    pub(crate) data_dir: PathBuf,
    pub(crate) store: Store,
    pub(crate) pushes: Pushes,
    pub(crate) notes: Notes,
}

#[async_trait]
impl Task for RepairReporter {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let data_dir = self.data_dir.clone();
        let all = tokio::task::spawn_blocking(move || repairs::all(&data_dir)).await?;
        let suspect = "is suspect after three repairs within a week, and further damage is not repaired: \
                       replace the disk or the machine";
        self.notes.set(
            "data-disk",
            repairs::is_disk_suspect(&all).then(|| ("WK-3203", suspect.to_owned())),
        );
        for repair in all.into_iter().filter(|it| !it.is_reported) {
            self.report(&repair).await?;
            let data_dir = self.data_dir.clone();
            tokio::task::spawn_blocking(move || repair.mark_reported(&data_dir)).await??;
        }
        Ok(())
    }
}

impl RepairReporter {
    /// Both writes are keyed by the repair's id, so a crash in between doubles neither.
    async fn report(&self, repair: &Repair) -> anyhow::Result<()> {
        let node = &self.node_name;
        // A whole site renews at once after a long shutdown, and each renewal has been audited before it was granted.
        let is_renewal = repair.what == Repaired::HostCertificate;
        if !is_renewal {
            let note = Note {
                why: description(repair, Language::En),
                ..Note::done(now(), "system", Verb::Repair)
            };
            let changes = vec![(&note.about(format!("node/{node} ({})", repair.subject))).into()];
            let command = Command::new("system", "a repair", Vec::new(), changes)?;
            self.store.write(Command { request: repair.id, ..command }, DEADLINE).await?;
        }
        self.store.barrier(DEADLINE).await?;
        let text = |language| {
            let title = if is_renewal {
                t!(language, repair.renewal_title).to_owned()
            } else {
                t!(language, repair.title, node, subject = repair.subject)
            };
            NoticeText { title, text: description(repair, language) }
        };
        let key = if is_renewal {
            "repair/renewals".to_owned()
        } else {
            format!("repair/{:x}", repair.id)
        };
        let pause_ms = if is_renewal { RENEWAL_PAUSE_MS } else { u64::MAX };
        self.pushes.notify_admins(&key, pause_ms, "/system/cluster", &text).await?;
        Ok(())
    }
}

fn description(repair: &Repair, language: Language) -> String {
    let subject = &repair.subject;
    match repair.what {
        Repaired::Store => t!(language, repair.store, subject),
        Repaired::Spool => t!(language, repair.spool, subject),
        Repaired::File => t!(language, repair.file, subject),
        Repaired::Program => t!(language, repair.program, subject),
        Repaired::HostCertificate => t!(language, repair.host_certificate, subject),
        Repaired::Wal => t!(language, repair.wal, subject),
        Repaired::FutureSamples => t!(language, repair.future_samples, subject),
    }
}
