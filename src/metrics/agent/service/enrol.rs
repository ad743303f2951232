//! Enrols machines as hosts, on any node: checks the request, declares the host and issues its certificate.

use super::enrol_check::{Facts, Verdict, check};
use futures_util::future::BoxFuture;
use std::{net::IpAddr, sync::Arc, time::Duration};
use tokio::sync::watch;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_membership::{self as membership, gate::Refused, rows, status::clock::ClockCheck};
use watchkeep_model::{
    HostId, Kind, Name, UnixMs,
    audit::{Note, Verb},
    label::Labels,
    resource::Key,
    spec::Host,
    standing::FORMATION_TOKEN_ID,
};
use watchkeep_peer::{
    ca::{CaError, Role},
    formation::Current,
    host::{Enrol, Enrolled, HostCertificates, Registrar, received},
    join::{Credential, JoinConnection, token_hash},
    validity::EARLIEST,
};
use watchkeep_store::{
    Store, WriteError,
    command::{Change, Precondition},
};

/// The deadline for finding a quorum, and for the write.
const DEADLINE: Duration = Duration::from_secs(5);

/// Handles enrolment requests on this node.
pub struct Registry {
    pub store: Store,
    /// Holds the cluster's CA.
    pub current: watch::Receiver<Arc<Current>>,
    /// Receives an audit note for every refusal.
    pub refused: Refused,
    pub clock: ClockCheck,
    /// The node's, for its journal of repairs.
    pub data_dir: std::path::PathBuf,
}

/// The host's address, or why it may not enrol.
type Decision = Result<IpAddr, String>;

impl Registry {
    /// Issues a certificate for `key`. Fails if the key is invalid.
    pub fn certify(
        &self,
        host: HostId,
        address: IpAddr,
        key: &[u8],
    ) -> Result<HostCertificates, CaError> {
        let current = self.current.borrow().clone();
        let Current { record, authority } = &*current;
        Ok(HostCertificates {
            cluster_id: record.cluster_id.clone(),
            certificate: authority.issue_for(&Role::Host { id: host, address }, key)?,
            ca: authority.trusted().collect(),
        })
    }

    async fn decide(
        &self,
        request: &Enrol,
        host: HostId,
        shown: (&str, &str),
        from: IpAddr,
    ) -> anyhow::Result<Decision> {
        self.store.barrier(DEADLINE).await?;
        loop {
            let state = self.store.state();
            let token = rows::token(&self.store, shown.0)?;
            let verdict = check(&Facts {
                request,
                from,
                host,
                presented: shown,
                token: token.as_ref().map(|(_, token)| token),
                state: &state,
                now: UnixMs(now_unix_ms()),
            });
            let (name, after, token_unchanged) = match (verdict, token) {
                (Verdict::Refuse(reason), _) => return Ok(Err(reason)),
                (Verdict::AlreadyEnrolled(address), _) => return Ok(Ok(address)),
                (Verdict::Admit(name, after), Some((token_unchanged, _))) => {
                    (name, after, token_unchanged)
                }
                (Verdict::Admit(..), None) => anyhow::bail!("let in without a token"),
            };
            let address = request.address.unwrap_or(from);
            let spec = Host {
                agent: host.to_string(),
                address: address.to_string(),
                port: request.port,
                outbound: request.outbound,
                title: String::new(),
            };
            let why = format!("enrols with token {}", shown.0);
            let actor = format!("host/{name}");
            let note = Note {
                from: Some(from.to_string()),
                why: why.clone(),
                ..Note::done(UnixMs(now_unix_ms()), actor.clone(), Verb::Change)
            };
            let key = Key { kind: Kind::Host, name: name.clone() };
            // The project may have been deleted since the token was made.
            let project = after.project.clone().filter(|it| state.get(Kind::Project, it).is_some());
            let changes = vec![
                rows::put_token(shown.0, &after)?,
                declared(name, project, &spec)?,
                (&note).into(),
            ];
            let write = membership::command(
                actor,
                why,
                vec![token_unchanged, Precondition::Absent(key)],
                changes,
            )?;
            match self.store.write(write, DEADLINE).await {
                Ok(_) => return Ok(Ok(address)),
                // A concurrent write won: check again.
                Err(WriteError::Precondition(_)) => {}
                Err(error) => return Err(error.into()),
            }
        }
    }

    async fn respond(
        &self,
        request: Enrol,
        credential: Credential,
        connection: JoinConnection,
    ) -> Enrolled {
        let from = connection.from.ip().to_canonical();
        let (id, hash) = match credential {
            Credential::Token { id, secret } => (id, token_hash(secret.expose())),
            Credential::Formation { hash } => (FORMATION_TOKEN_ID.to_owned(), hash),
        };
        let refuse = |reason: String| {
            tracing::warn!(%from, name = request.name, reason, "a machine may not enrol");
            let note = Note::done(UnixMs(now_unix_ms()), "", Verb::Request);
            let name: String = request.name.chars().filter(|c| !c.is_control()).take(80).collect();
            let note = Note { from: Some(from.to_string()), why: reason.clone(), ..note };
            (self.refused)(note.about(format!("host/{name}")));
            Enrolled::Refused { reason }
        };
        let Some((key, host)) = received(&request.key) else {
            return refuse("its key is damaged".into());
        };
        match self.decide(&request, host, (&id, &hash), from).await {
            Ok(Ok(address)) => match self.certify(host, address, &key) {
                Ok(certificates) => {
                    tracing::info!(%host, %address, name = request.name, "a host has enrolled");
                    Enrolled::Welcome(certificates)
                }
                Err(error) => refuse(format!("no certificate can be issued for its key: {error}")),
            },
            Ok(Err(reason)) => refuse(reason),
            Err(error) => Enrolled::Wait {
                reason: format!("it cannot accept hosts at the moment: {error:#}"),
            },
        }
    }
}

fn declared(name: Name, project: Option<String>, spec: &Host) -> serde_json::Result<Change> {
    let spec = serde_json::to_value(spec)?;
    let labels: Labels = project.into_iter().map(|it| ("project".to_owned(), it)).collect();
    Ok(Change::Put { kind: Kind::Host, name, labels, spec })
}

impl Registrar for Registry {
    fn trusts_clock(&self) -> bool {
        UnixMs(now_unix_ms()) >= EARLIEST && self.clock.has_majority()
    }

    fn enrol(
        &self,
        request: Enrol,
        credential: Credential,
        connection: JoinConnection,
    ) -> BoxFuture<'_, Enrolled> {
        Box::pin(self.respond(request, credential, connection))
    }
}
