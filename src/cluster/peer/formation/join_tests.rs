//! Joining an existing cluster, with crashes at every write.

use super::*;
use crate::{
    ca::Role,
    cert,
    join::{Credential, Gatekeeper, JoinConnection, JoinListener, JoinRequest, NodeToken},
};
use futures_util::future::BoxFuture;
use std::sync::Mutex;

/// A gatekeeper that always gives this response.
pub(super) struct FixedResponse(pub(super) JoinResponse);

impl Gatekeeper for FixedResponse {
    fn admit(
        &self,
        _: JoinRequest,
        _: Credential,
        _: JoinConnection,
    ) -> BoxFuture<'_, JoinResponse> {
        let response = self.0.clone();
        Box::pin(async move { response })
    }
}

/// Admits every machine that has the secret, and records who asked.
struct SecretChecker {
    record: Record,
    data_key: DataKey,
    applicants: Mutex<Vec<NodeId>>,
}

impl Gatekeeper for SecretChecker {
    fn admit(
        &self,
        request: JoinRequest,
        credential: Credential,
        _: JoinConnection,
    ) -> BoxFuture<'_, JoinResponse> {
        self.applicants.lock().unwrap().push(request.member.id);
        let response = match credential {
            Credential::Token { id, secret } if id == "k7" && secret.expose() == "s3cret" => {
                let members = self.record.members.iter().cloned().chain([request.member]).collect();
                let record = self.record.for_joiner(members);
                JoinResponse::Welcome(Box::new(Offer { record, data_key: self.data_key.clone() }))
            }
            _ => JoinResponse::Refused { reason: "wrong secret".into() },
        };
        Box::pin(async move { response })
    }
}

/// A cluster of one node that accepts joins, and a machine that wants to join.
struct Setup {
    formed: FormedNode,
    process: Process,
    gate: Arc<SecretChecker>,
    joiner: Machine,
}

impl Setup {
    async fn begin() -> Self {
        let mut machines = machines(2).await;
        let mut joiner = machines.pop().unwrap();
        let mut first = machines.pop().unwrap();
        first.entries.retain(|entry| entry.to_string() == first.address.to_string());
        first.token = None;
        let process = first.start().await;
        let formed = process.formed().await;
        let gate = Arc::new(SecretChecker {
            record: formed.record.clone(),
            data_key: formed.data_key.clone(),
            applicants: Mutex::default(),
        });
        let listener = JoinListener::new(&formed.identity, gate.clone()).unwrap();
        process.server.set_join(Some(Arc::new(listener)));
        joiner.join = Some(NodeToken {
            ca_hash: cert::ca_hash(formed.authority.der()).unwrap(),
            id: "k7".into(),
            secret: watchkeep_base::redact::Secret::new("s3cret".into()),
        });
        Self { formed, process, gate, joiner }
    }

    fn applicants(&self) -> Vec<NodeId> {
        self.gate.applicants.lock().unwrap().clone()
    }
}

#[tokio::test]
async fn a_machine_with_a_node_token_becomes_a_member_that_starts_no_raft_of_its_own() {
    let mut setup = Setup::begin().await;
    let joined = setup.joiner.start().await.formed().await;
    assert_eq!(joined.record.cluster_id, setup.formed.record.cluster_id);
    assert_eq!((joined.record.origin, joined.record.founders()), (Origin::Joined, None));
    assert!(!joined.initial && joined.first_token.is_none());
    assert_eq!(joined.identity.node, setup.joiner.id());
    assert_eq!(setup.applicants(), [setup.joiner.id()]);
    // A restart needs no other node.
    drop(setup.process);
    assert!(setup.joiner.open().unwrap().is_formed());
}

#[tokio::test]
async fn a_wrong_secret_is_refused_and_the_machine_stays_blank() {
    let mut setup = Setup::begin().await;
    let token = setup.joiner.join.as_mut().unwrap();
    token.secret = watchkeep_base::redact::Secret::new("guess".into());
    let process = setup.joiner.start().await;
    process.status(|status| status.text.contains("refused: wrong secret")).await;
    assert!(!process.formation.is_formed());
}

#[tokio::test]
async fn the_secret_is_never_sent_to_another_cluster() {
    let mut setup = Setup::begin().await;
    let other = Authority::create("other").unwrap();
    setup.joiner.join.as_mut().unwrap().ca_hash = cert::ca_hash(other.der()).unwrap();
    let process = setup.joiner.start().await;
    process.status(|status| status.text.contains("another cluster than the token")).await;
    assert!(setup.applicants().is_empty());
}

#[tokio::test]
async fn a_supervised_program_cannot_pose_as_the_cluster_to_those_who_join() {
    let mut setup = Setup::begin().await;
    let authority = &setup.formed.authority;
    let role = Role::Component { addresses: vec![setup.joiner.address.ip()] };
    let stolen = authority.issue(&role).unwrap();
    let cluster_id = &setup.formed.record.cluster_id;
    let posing = Identity::new(NodeId(1), cluster_id, authority.pem(), &stolen).unwrap();
    let listener = JoinListener::new(&posing, setup.gate.clone()).unwrap();
    setup.process.server.set_join(Some(Arc::new(listener)));
    let process = setup.joiner.start().await;
    process.status(|status| status.text.contains("it does not let machines join")).await;
    assert!(setup.applicants().is_empty());
}

#[tokio::test]
async fn a_machine_killed_at_any_step_joins_as_the_same_node_after_a_restart() {
    for step in 0..20 {
        let mut setup = Setup::begin().await;
        let process = setup.joiner.start().await;
        process.formation.negotiation.crash.arm(step);
        let dead = process.dead();
        let first_life = process.formed_unless(&dead).await;
        drop(process);
        let has_crashed = first_life.is_none();
        let id = setup.joiner.id();
        let joined = setup.joiner.start().await.formed().await;
        assert_eq!((joined.identity.node, joined.record.origin), (id, Origin::Joined));
        assert!(setup.applicants().iter().all(|it| *it == id), "one id, however often it asked");
        if !has_crashed {
            assert!(step > 3, "joining has several writes");
            return;
        }
    }
    panic!("joining has that many writes?");
}
