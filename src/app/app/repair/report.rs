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
use watchkeep_notify::sending::push::Pushes;
use watchkeep_store::{Store, command::Command};
use watchkeep_task::{RoundResult, Task, async_trait};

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
            let title = match language {
                Language::En if is_renewal => "A host has renewed its certificate late".to_owned(),
                Language::Zh if is_renewal => "有主机逾期续订了证书".to_owned(),
                Language::En => format!("Node {node} has repaired {}", repair.subject),
                Language::Zh => format!("节点 {node} 已自动修复 {}", repair.subject),
            };
            (title, description(repair, language))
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
    let [english, chinese] = match repair.what {
        Repaired::Store => [
            "was damaged. The node has rejoined with a copy from the others. Check its disk and memory.",
            "已损坏。该节点已用其他节点的副本重新加入集群。请检查它的磁盘和内存。",
        ],
        Repaired::Spool => [
            "was damaged, and is set aside. It held only alerts that arrived without a quorum. Check the disk.",
            "已损坏并被移到一旁。其中只有失去多数节点期间收到的告警。请检查磁盘。",
        ],
        Repaired::File => [
            "was damaged, and is written anew. Check the disk.",
            "已损坏并已重新生成。请检查磁盘。",
        ],
        Repaired::Program => [
            "was damaged, and is unpacked again. Check the disk.",
            "已损坏并已重新解压。请检查磁盘。",
        ],
        Repaired::HostCertificate => [
            "came with a certificate that was not valid at this time. The audit lists all such hosts: delete any that should not be back.",
            "出示的证书不在有效期内。审计中列出了所有这类主机，请删除不应重新接入的主机。",
        ],
        Repaired::Wal => [
            "had a damaged WAL, and may lack samples of the last three hours. Unless the power failed, check the disk.",
            "的 WAL 已损坏，可能缺少最近三小时的样本。如果不是断电所致，请检查磁盘。",
        ],
        Repaired::FutureSamples => [
            "had samples from the future. They are set aside, with those of up to three hours before. Check the time synchronisation.",
            "含有来自未来的样本。它们连同此前最多三小时的样本已被移到一旁。请检查时间同步。",
        ],
    };
    format!("{} {}", repair.subject, if language == Language::Zh { chinese } else { english })
}
