//! Moves the passwords in exporters that an earlier release has stored. The exporters get the same logins as before.
//!
//! Websites wait for their next write, and are faults until then. Their address is a label of their series, so open
//! alerts would be sent again.

use super::{
    Vault, addresses, move_to_secrets,
    websites::{has_movable_login, probed},
};
use crate::{Admission, Code, Delete, Expect, Put, Request, undo};
use std::{collections::BTreeSet, time::Duration};
use watchkeep_base::{clock::now, unguessable};
use watchkeep_model::{
    Kind, Resource,
    address_login::{Login, may_name_secrets},
    audit::{Note, Verb},
    cluster::DeclaredState,
    observed::Fault,
    resource::Key,
};
use watchkeep_store::{HistoryEntry, Store, StoreError};
use watchkeep_task::{RoundResult, Task, async_trait};

const ACTOR: &str = "system";
const REASON: &str = "moved a password from an address into a secret";
const INTERVAL: Duration = Duration::from_secs(30);
const DEADLINE: Duration = Duration::from_secs(10);

/// Runs on the leader.
#[derive(Clone)]
pub struct PasswordMover {
    pub admission: Admission,
    pub vault: Vault,
}

#[async_trait]
impl Task for PasswordMover {
    /// The exporters that were tried. A move that is refused, or undone automatically, is not repeated in each round.
    type State = BTreeSet<Key>;

    async fn wait(&mut self, _: &mut BTreeSet<Key>) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, tried: &mut BTreeSet<Key>) -> RoundResult {
        self.move_all(tried).await
    }
}

impl PasswordMover {
    /// Each exporter is one write, together with its secret.
    ///
    /// # Errors
    /// Something could not be sealed or written.
    pub async fn move_all(&self, tried: &mut BTreeSet<Key>) -> RoundResult {
        let state = self.admission.store.state();
        if !may_name_secrets(&state) {
            return Ok(());
        }
        let due: Vec<&Resource> = state
            .of(Kind::Exporter)
            .filter(|it| is_due(it) && !tried.contains(&it.key()))
            .collect();
        for exporter in due {
            let at = now();
            let note = Note { why: REASON.to_owned(), ..Note::done(at, ACTOR, Verb::Change) };
            let expect = Expect::Revision(exporter.revision);
            let mut request = Request {
                puts: vec![Put { expect, ..Put::new(undo::declared(exporter)) }],
                rows: vec![(&note).into()],
                actor: ACTOR.to_owned(),
                why: REASON.to_owned(),
                request: unguessable::id128(),
                at,
                ..Request::default()
            };
            // Its last author may go on changing where the password is sent.
            move_to_secrets(&state, &self.vault, &exporter.by, &mut request)?;
            if self.admission.submit(request, DEADLINE).await?.plan.conflicts.is_empty() {
                tried.insert(exporter.key());
            }
        }
        Ok(())
    }
}

fn is_due(exporter: &Resource) -> bool {
    let has_password = |text: &str| Login::in_clear(text).is_some();
    let mut probed = probed(&exporter.spec).iter().filter_map(|it| it.as_str());
    addresses(exporter.kind, &exporter.spec).any(has_password) && !probed.any(has_password)
}

/// The websites whose passwords wait for a write. Below level 8 that would cost them their ids.
#[must_use]
pub fn faults(state: &DeclaredState) -> Vec<Fault> {
    if !may_name_secrets(state) {
        return Vec::new();
    }
    let fault = |object: &Resource| Fault {
        code: Code::AddressPassword.as_str().to_owned(),
        object: object.key().to_string(),
        message: format!(
            "its viewers can read the password in its address: `watchkeep get {} {} | watchkeep apply -f -` \
             moves it into a secret",
            object.kind, object.name
        ),
        since: object.updated,
    };
    let objects = state.of(Kind::Target).chain(state.of(Kind::Exporter));
    // The system writes what a source lists, and would stop updating it after such a write.
    objects.filter(|it| it.by != ACTOR && has_movable_login(state, it)).map(fault).collect()
}

/// Lets an undo pass where nothing but [`PasswordMover`] has changed an exporter since.
///
/// # Errors
/// The history cannot be read.
pub fn undo_across_move(store: &Store, request: &mut Request) -> Result<(), StoreError> {
    for put in &mut request.puts {
        if let Some(moved) = move_after(store, &put.key(), put.expect)? {
            put.expect = Expect::Revision(moved.revision);
        }
    }
    let mut secrets = Vec::new();
    for delete in &mut request.deletes {
        let Some(moved) = move_after(store, &delete.key, delete.expect)? else { continue };
        let expect = Expect::Revision(moved.revision);
        delete.expect = expect;
        let created =
            store.history_of(moved.revision)?.into_iter().filter(|it| it.key.kind == Kind::Secret);
        secrets.extend(created.map(|it| Delete { key: it.key, expect }));
    }
    request.deletes.append(&mut secrets);
    Ok(())
}

fn move_after(
    store: &Store,
    key: &Key,
    expect: Expect,
) -> Result<Option<HistoryEntry>, StoreError> {
    if key.kind != Kind::Exporter {
        return Ok(None);
    }
    Ok(store.history(Some(key), None, 1)?.into_iter().next().filter(|last| {
        last.actor == ACTOR
            && last.why == REASON
            && last.before.as_ref().is_some_and(|it| expect == Expect::Revision(it.revision))
    }))
}
