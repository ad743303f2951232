//! A node whose store is damaged gets a new id from the others, and sets its Raft files aside.
//!
//! Nothing is moved before a quorum has stored the new id. That id is on the disk before it is requested, so after a
//! crash the node repeats the same request. The files are then swapped as at the end of a recovery.

use super::{INTERVAL, member_list};
use crate::{leftovers, machine::DataDir, node};
use anyhow::bail;
use bytes::Bytes;
use std::{fs, path::Path, time::Duration};
use tokio::sync::watch;
use watchkeep_backup::{file, swap};
use watchkeep_base::{
    clock::now_unix_ms,
    repairs::{self, Repaired},
};
use watchkeep_membership::rejoin::{METHOD, RejoinRequest};
use watchkeep_model::{
    NodeId,
    cluster::{FEATURE_LEVEL, Member},
    rpc::{CallError, Lane, Transport as _},
};
use watchkeep_peer::{
    client::PeerClient,
    data_key::KeyFile,
    formation::{self, FormedNode, Record},
    identity::NodeDir,
};
use watchkeep_reconcile::ledger;

const FOLDER: &str = "rejoin.tmp";
const TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) struct Rejoin<'a> {
    pub(crate) data: &'a DataDir,
    pub(crate) key_file: &'a Path,
    pub(crate) me: &'a Member,
    pub(crate) formed: &'a FormedNode,
    pub(crate) client: &'a PeerClient,
    pub(crate) startup_status: &'a watch::Sender<String>,
}

impl Rejoin<'_> {
    /// Returns when the data directory is that of a node that has just joined.
    pub(crate) async fn run(self, path: &Path, reason: &str) -> anyhow::Result<()> {
        let data_dir = &self.data.path;
        let damage = format!("{} is damaged: {reason}", path.display());
        let members =
            member_list::read(data_dir).unwrap_or_else(|| self.formed.record.members.clone());
        let others: Vec<NodeId> =
            members.iter().map(|it| it.id).filter(|it| *it != self.me.id).collect();
        if others.is_empty() {
            bail!("{damage}. {}", restore_advice(data_dir));
        }
        self.client.set_book(&members.into_iter().map(|it| (it.id, it)).collect());
        node::mark_started()?;
        let new = NodeDir::open(&data_dir.join(FOLDER))?;
        let request = RejoinRequest {
            member: Member { id: new.node_id(), ..self.me.clone() },
            level: FEATURE_LEVEL,
            damage,
            is_disk_suspect: repairs::is_disk_suspect(&repairs::all(data_dir)),
        };
        let record = self.admission(&others, &request).await?;
        formation::keep_restored(
            &new,
            &KeyFile::new(self.key_file),
            &record,
            &self.formed.data_key,
        )?;
        // Programs are marked with the id of their node, so the new id would not adopt them.
        leftovers::end_all_of(self.data, self.me.id).await?;
        // Or they would start with the old id in their arguments, and restart once more.
        let _ = fs::remove_file(self.data.join(ledger::FILE));
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        repairs::record_as(new.node_id().0.into(), data_dir, Repaired::Store, &name)?;
        let aside = swap::begin(data_dir, new.dir(), now_unix_ms())?;
        swap::finish(data_dir)?;
        tracing::warn!(damage = request.damage, aside = %aside.display(), "this node rejoins with a new id");
        Ok(())
    }

    async fn admission(
        &self,
        others: &[NodeId],
        request: &RejoinRequest,
    ) -> anyhow::Result<Record> {
        let body = Bytes::from(serde_json::to_vec(request)?);
        loop {
            let mut obstacle = "no other node responds".to_owned();
            for node in others {
                match self.client.call(*node, Lane::Bulk, METHOD, body.clone(), TIMEOUT).await {
                    Ok(response) => return Ok(serde_json::from_slice(&response)?),
                    Err(error @ CallError::Removed { .. }) => {
                        bail!("{}, and {error}", request.damage)
                    }
                    Err(CallError::Refused { message, .. }) => obstacle = message,
                    Err(_) => {}
                }
            }
            let status = format!("{}. This node cannot rejoin yet: {obstacle}", request.damage);
            if *self.startup_status.borrow() != status {
                tracing::error!("{status}");
                self.startup_status.send_replace(status);
            }
            tokio::time::sleep(INTERVAL).await;
        }
    }
}

/// A backup gets its name only after it was read back.
fn restore_advice(data_dir: &Path) -> String {
    let folder = data_dir.join("backups");
    let names = fs::read_dir(&folder)
        .into_iter()
        .flatten()
        .flatten()
        .filter_map(|it| it.file_name().into_string().ok());
    let newest = names.filter_map(|name| Some((file::parts(&name)?.1.to_owned(), name))).max();
    let command = |backup: &Path| {
        format!(
            "`watchkeep snapshot restore {} --passphrase-file FILE --data-dir EMPTY_FOLDER`",
            backup.display()
        )
    };
    match newest {
        Some((_, name)) => format!(
            "No other node has a copy. Stop this one, and restore its newest backup: {}",
            command(&folder.join(name))
        ),
        None => format!(
            "No other node has a copy, and {} has no backup. Stop this node, and restore one from elsewhere: {}",
            folder.display(),
            command(Path::new("BACKUP"))
        ),
    }
}
