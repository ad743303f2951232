//! A host whose certificate has expired, or was issued by a clock that was ahead, may renew it and do nothing else.

use super::Registry;
use std::{net::IpAddr, time::Duration};
use watchkeep_base::{
    clock::now,
    repairs::{self, Repaired},
};
use watchkeep_model::{
    HostId, Kind, Resource,
    audit::{Note, Verb},
    spec::Host,
};
use watchkeep_peer::{
    host::{Presented, Registrar as _},
    validity::Validity,
};
use watchkeep_store::command::{Command, Precondition};

const DEADLINE: Duration = Duration::from_secs(5);

impl Registry {
    /// The clock may have been corrected since the connection was opened.
    pub(super) fn must_renew(&self, presented: Presented) -> bool {
        !presented.was_valid || (!presented.validity.contains(now()) && self.trusts_clock())
    }

    /// Fails without a quorum, and if the host has been deleted.
    pub(super) async fn audit_late_renewal(
        &self,
        id: HostId,
        source: IpAddr,
        Validity { from, until }: Validity,
    ) -> anyhow::Result<()> {
        let state = self.store.state();
        let agent = id.to_string();
        let is_caller = |it: &&Resource| it.spec::<Host>().is_some_and(|it| it.agent == agent);
        let Some(host) = state.of(Kind::Host).find(is_caller) else {
            anyhow::bail!("the host is not declared");
        };
        let object = format!("host/{}", host.name);
        let text = format!("renewed a certificate that was valid only from {from} to {until}");
        let note = Note {
            from: Some(source.to_string()),
            why: text.clone(),
            ..Note::done(now(), &object, Verb::MemberJoin).about(&object)
        };
        let is_declared = Precondition::Revision(host.key(), host.revision);
        let command = Command::new(&object, &text, vec![is_declared], vec![(&note).into()])?;
        self.store.write(command, DEADLINE).await?;
        tracing::warn!(object, %source, "{text}");
        let data_dir = self.data_dir.clone();
        let record = move || repairs::record(&data_dir, Repaired::HostCertificate, &object);
        Ok(tokio::task::spawn_blocking(record).await??)
    }
}
