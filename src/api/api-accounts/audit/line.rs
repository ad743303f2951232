//! An audit record as the API shows it, confined to what the client may see.

use super::Reader;
use serde::{Deserialize, Serialize};
use watchkeep_model::{
    Kind, Revision,
    audit::{Ending, Hash, Record, Verb, hex},
};
use watchkeep_store::Store;
use watchkeep_web::history::visible;

/// One action, or one attempt at it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct AuditLine {
    /// Position in the chain.
    pub seq: u64,
    pub at: String,
    /// Account, `token/NAME`, `local/UID`, `node/ID` or `system`; empty if unknown.
    pub actor: String,
    /// `change`, `revert`, `sign-in`, `sign-out`, `token-make`, …; `request` for anything else
    /// that was refused.
    pub verb: String,
    /// `done` or `refused`.
    pub outcome: String,
    /// Code of the refusal; its page is `/help/CODE`.
    pub code: Option<String>,
    /// `session`, `token` or `socket`.
    pub via: Option<String>,
    /// Source address, or `uid N` on a node's own socket. For admins and for the actor.
    pub from: Option<String>,
    /// The client's User-Agent. For admins and for the actor.
    pub agent: Option<String>,
    /// Id of the request.
    pub request: Option<String>,
    /// Method and path.
    pub route: Option<String>,
    /// Its subject, if that is not a declared object.
    pub about: Option<String>,
    /// The reason that was given; may be empty.
    pub why: String,
    /// The objects it changed, at most 200. The history has their contents.
    pub objects: Vec<AuditObject>,
    /// How many objects it changed, not counting those that the client may not see.
    pub n_objects: u64,
    /// The revision of its changes; none if it changed no object.
    pub revision: Option<String>,
    /// How many times in a row, until `last`.
    pub count: u32,
    /// When it happened the last time.
    pub last: Option<String>,
    /// Hash of the record, hexadecimal.
    pub hash: String,
}

/// An object that a record is about.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct AuditObject {
    pub kind: String,
    pub name: String,
    /// Its revision before; none = it was created.
    pub before: Option<String>,
    /// Its revision after; none = it was deleted.
    pub after: Option<String>,
}

/// The record as `reader` may see it; `None` if it is hidden.
pub(super) fn line(
    store: &Store,
    reader: &Reader,
    hash: Hash,
    record: Record,
) -> Option<AuditLine> {
    let Record { seq, index, objects, mut n_objects, note } = record;
    let of_objects = n_objects > 0;
    let own = !note.actor.is_empty() && note.actor == reader.actor;
    let mut objects: Vec<AuditObject> = objects
        .into_iter()
        .map(|it| AuditObject { kind: it.kind, name: it.name, before: it.before, after: it.after })
        .collect();
    let n_changed = n_objects;
    if !reader.is_admin {
        let all = objects.len();
        confine(store, reader, index, &mut objects);
        if objects.len() < all || objects.is_empty() {
            n_objects = objects.len() as u64;
        }
        if objects.is_empty() && (of_objects || !own) {
            return None;
        }
    }
    let shows_details = reader.is_admin || own;
    // The reason may name a monitor among the objects that are hidden.
    let shows_reason = own || n_objects == n_changed || reader.visibility.sees_all(Kind::Target);
    Some(AuditLine {
        seq,
        at: note.at.to_string(),
        actor: note.actor,
        verb: verb_text(note.verb),
        outcome: match note.outcome {
            Ending::Done => "done",
            Ending::Refused => "refused",
        }
        .to_owned(),
        code: note.code,
        via: note.via.filter(|_| shows_details),
        from: note.from.filter(|_| shows_details),
        agent: note.agent.filter(|_| shows_details),
        request: note.request,
        // The path could name an object that the reader may not see.
        route: note.route.filter(|_| shows_details),
        about: note.about.filter(|_| shows_details),
        why: if shows_reason { note.why } else { String::new() },
        revision: (n_objects > 0).then(|| index.to_string()),
        objects,
        n_objects,
        count: note.count.max(1),
        last: note.last.map(|last| last.to_string()),
        hash: hex(&hash),
    })
}

/// Keeps the objects that the reader may see: all of a kind that it sees completely, others if their history entry is
/// visible. Such an object is hidden once its entry has been pruned.
fn confine(store: &Store, reader: &Reader, index: u64, objects: &mut Vec<AuditObject>) {
    let sees_kind = |object: &AuditObject| {
        object.kind.parse().is_ok_and(|kind| reader.visibility.sees_all(kind))
    };
    if objects.iter().all(sees_kind) {
        return;
    }
    let entries = store.history_of(Revision(index)).unwrap_or_default();
    objects.retain(|object| {
        sees_kind(object)
            || entries.iter().any(|entry| {
                entry.key.kind.to_string() == object.kind
                    && entry.key.name.as_str() == object.name
                    && visible(entry, &reader.visibility)
            })
    });
}

fn verb_text(verb: Verb) -> String {
    let value = serde_json::to_value(verb).unwrap_or_default();
    value.as_str().unwrap_or_default().to_owned()
}
