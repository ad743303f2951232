//! The language of a message: its reader's own, or else its channel's.

use super::subscribers;
use serde::Deserialize as _;
use watchkeep_model::{Kind, cluster::DeclaredState, language::Language};

/// The language that the reader has chosen. Only subscribers can choose one.
pub(crate) fn of_reader(state: &DeclaredState, receiver: &str) -> Option<Language> {
    subscribers::language(state, receiver)
}

/// `None` if the channel names none, which its typed spec cannot tell from English.
pub(crate) fn of_channel(state: &DeclaredState, channel: &str) -> Option<Language> {
    Language::deserialize(state.get(Kind::Channel, channel)?.spec.get("language")?).ok()
}

pub(crate) fn of_message(state: &DeclaredState, receiver: &str, channel: &str) -> Language {
    of_reader(state, receiver).or_else(|| of_channel(state, channel)).unwrap_or_default()
}
