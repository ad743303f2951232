//! Validates a command before it is proposed: its form, its size, and the feature level it needs.

use super::{
    WriteError,
    change::{META_ROW, member_id},
    command::{Change, Command, Precondition, Space},
};
use watchkeep_model::{
    Kind,
    cluster::{AUDIT_LEVEL, ClusterMeta, FEATURE_LEVEL, Member},
    level,
};

/// Maximum size of a command, in bytes.
pub(super) const COMMAND_MAX: usize = 64 << 20;
const ROW_MAX: usize = 256 << 10;
const KEY_MAX: usize = 1024;
/// A note names the actor and the action. It does not hold the object's content.
const NOTE_MAX: usize = 8 << 10;

/// Checks the command now, because `apply` cannot reject it.
pub(super) fn check(command: &Command) -> Result<(), WriteError> {
    let refuse = |reason: String| Err(WriteError::Refused(reason));
    let mut bytes = command.actor.len() + command.why.len();
    for change in &command.changes {
        match change {
            Change::PutRow(Space::Audit, ..) | Change::DeleteRow(Space::Audit, _) => {
                return refuse("the audit is written by notes alone".to_owned());
            }
            Change::Note(text) => {
                bytes += text.0.len();
                if text.0.len() > NOTE_MAX || !is_object(&text.0) {
                    return refuse(format!("a note is a JSON object of at most {NOTE_MAX} bytes"));
                }
            }
            Change::PutRow(space, key, value) => {
                bytes += key.len() + value.len();
                if value.len() > ROW_MAX || key.len() > KEY_MAX {
                    return refuse(format!(
                        "a row of {space:?} has a key of {} and a value of {} bytes; at most \
                         {KEY_MAX} and {ROW_MAX} are allowed",
                        key.len(),
                        value.len()
                    ));
                }
                if !is_well_formed(*space, key, value) {
                    return refuse(format!("a row of {space:?} does not hold what it must hold"));
                }
            }
            Change::DeleteRow(_, key) => bytes += key.len(),
            Change::Put { .. } | Change::Delete(_) | Change::PruneAudit(_) => {}
        }
    }
    if bytes > COMMAND_MAX {
        return Err(too_large(bytes));
    }
    Ok(())
}

/// Adapts a command to the cluster's feature level, or rejects it. Below [`AUDIT_LEVEL`] notes are
/// removed, because an older member would stop at one. Level 0 means the cluster is still forming.
pub(super) fn for_level(mut command: Command, level: u32) -> Result<Command, WriteError> {
    if level == 0 || level >= FEATURE_LEVEL {
        return Ok(command);
    }
    let conditions = command.preconditions.iter().map(condition_needs);
    let changes = command.changes.iter().map(|change| change_needs(change, level));
    if let Some((what, needs)) = conditions.chain(changes).find(|(_, needs)| *needs > level) {
        return Err(WriteError::TooNew { what, needs, level });
    }
    if level < AUDIT_LEVEL {
        command.changes.retain(|change| !matches!(change, Change::Note(_)));
    }
    Ok(command)
}

/// Describes a change and returns the feature level it needs. If several parts of it are too new
/// for the cluster's `level`, only one is named.
fn change_needs(change: &Change, level: u32) -> (String, u32) {
    match change {
        Change::Put { kind, spec, .. } if kind.since_level() <= level => {
            match level::too_new(*kind, spec, level) {
                Some(later) => (later.to_string(), later.since),
                None => kind_needs(*kind),
            }
        }
        Change::Put { kind, .. } => kind_needs(*kind),
        Change::Delete(key) => kind_needs(key.kind),
        Change::PutRow(space, ..) | Change::DeleteRow(space, _) => space_needs(*space),
        Change::PruneAudit(_) => ("pruning the audit".to_owned(), AUDIT_LEVEL),
        // `for_level` removes notes if the level is too low.
        Change::Note(_) => (String::new(), 0),
    }
}

/// An older binary cannot decode a precondition on a kind or space that it does not know.
fn condition_needs(condition: &Precondition) -> (String, u32) {
    match condition {
        Precondition::Revision(key, _) | Precondition::Absent(key) | Precondition::Exists(key) => {
            kind_needs(key.kind)
        }
        Precondition::Row(space, ..) => space_needs(*space),
    }
}

fn kind_needs(kind: Kind) -> (String, u32) {
    (format!("an object of kind {kind}"), kind.since_level())
}

fn space_needs(space: Space) -> (String, u32) {
    (format!("a row of {space:?}"), space.since_level())
}

fn is_object(text: &str) -> bool {
    // Spliced into a record: must be an object with at least one field, and nothing around it.
    text.starts_with("{\"") && serde_json::from_str::<watchkeep_model::audit::Note>(text).is_ok()
}

pub(super) fn too_large(bytes: usize) -> WriteError {
    WriteError::Refused(format!("a command of {bytes} bytes; at most {COMMAND_MAX} are allowed"))
}

fn is_well_formed(space: Space, key: &[u8], value: &[u8]) -> bool {
    match space {
        Space::Cluster if key == META_ROW => serde_json::from_slice::<ClusterMeta>(value).is_ok(),
        Space::Member => serde_json::from_slice::<Member>(value)
            .is_ok_and(|member| member_id(key) == Some(member.id)),
        _ => true,
    }
}
