//! The disk and network formats of our types. They use named fields only, and may change only by
//! adding optional ones.

pub(super) mod command;
pub(super) mod history;
pub(super) mod outcome;
pub(super) mod raft;

use super::{
    codec::{Blob, CodecError, decode, encode},
    command::Space,
};
use serde::{Deserialize, Serialize};
use watchkeep_model::{Kind, Name, resource::Key};

/// An object's key.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct KeyWire {
    pub(super) kind: Kind,
    pub(super) name: Name,
}

impl From<&Key> for KeyWire {
    fn from(key: &Key) -> Self {
        Self { kind: key.kind, name: key.name.clone() }
    }
}

impl From<KeyWire> for Key {
    fn from(wire: KeyWire) -> Self {
        Self { kind: wire.kind, name: wire.name }
    }
}

/// The space with this number on disk.
pub(super) fn space_of(number: u8) -> Result<Space, CodecError> {
    Space::ALL
        .iter()
        .copied()
        .find(|space| *space as u8 == number)
        .ok_or_else(|| CodecError::Malformed(format!("unknown space {number}")))
}
