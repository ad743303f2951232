//! What a node does once when it is up: first rows, its own row, the ready file.

use super::Node;
use crate::{
    boot,
    first::{self, FirstOptions},
    machine::DataDir,
    ready,
};
use std::sync::Arc;
use tokio::sync::watch;
use watchkeep_admission::Admission;
use watchkeep_base::systemd;
use watchkeep_model::{Name, cluster::Member};
use watchkeep_render::NodeFacts;
use watchkeep_supervise::inherited_sockets::PersistentListeners;

impl Node {
    /// First rows of a new cluster, this node's own row, and the ready file.
    pub(super) async fn finish_startup(
        &self,
        admission: &Admission,
        facts: watch::Receiver<Option<Arc<NodeFacts>>>,
        ports: PersistentListeners,
    ) -> anyhow::Result<()> {
        let store = &self.store;
        let data_dir = &self.data.path;
        let shutdown = &self.shutdown;
        let first_settings = self.options.first_options();
        let admin = first::admin(first_settings.conf);
        if boot::ensure_first_rows(store, &self.formed, first_settings, data_dir, shutdown).await? {
            if self.options.embedded.is_none() {
                announce_password(&self.data, &self.me, &admin);
            }
        } else if first_settings.conf.is_some() {
            tracing::info!("[first] of the conf file is ignored: the cluster has begun already");
        }
        self.declare_first(first_settings, admission, facts).await;
        boot::update_member_row(store, &self.me, shutdown).await;
        let first_password =
            boot::FirstPassword { store: store.clone(), admin, data_dir: data_dir.clone() };
        if let Some(path) = &self.options.ready_file {
            ready::write(path, &self.me, data_dir)?;
        }
        tracing::info!(node = %self.me.id, url = self.me.url, "watchkeep is ready");
        // A node inside another program is not upgraded by itself.
        let upgrade = match &self.options.embedded {
            Some(embedded) => {
                let _ = embedded.send(self.me.clone());
                None
            }
            None => Some(self.upgrade_task(ports)),
        };
        self.start_tasks_when_ready(first_password, upgrade);
        Ok(())
    }

    /// An error becomes a fault of the node; the cluster runs without the first settings.
    async fn declare_first(
        &self,
        first_settings: FirstOptions<'_>,
        admission: &Admission,
        facts: watch::Receiver<Option<Arc<NodeFacts>>>,
    ) {
        let dir = &self.data.path;
        let store = &self.store;
        let declared =
            first::declare(first_settings, dir, store, admission, facts, &self.shutdown).await;
        if let Err(error) = declared {
            let error = format!("{error:#}");
            tracing::error!(error, "the first settings of the conf file are not declared");
            self.notes.set("first", Some(("WK-3060", error)));
        }
    }
}

#[expect(clippy::print_stderr, reason = "shown once to whoever started the cluster")]
fn announce_password(data: &DataDir, me: &Member, admin: &Name) {
    let path = data.join(boot::PASSWORD_FILE);
    let Ok(password) = std::fs::read_to_string(&path) else { return };
    if systemd::is_journal() {
        let path = path.display();
        return tracing::info!(
            "the cluster is formed: sign in at {} as {admin}, with the password in {path}",
            me.url
        );
    }
    eprintln!(
        "\nThe cluster is formed.\n  portal   {}\n  user     {admin}\n  password {}\n(also in {}, \
         removed at the first change)\n",
        me.url,
        password.trim(),
        path.display(),
    );
}
