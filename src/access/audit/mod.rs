//! What is said for the audit: who asked, from where, in which request.
//!
//! A change carries its note in its own command, so neither is without the other; what was refused
//! goes through [`refusals`], which merges floods. A note never holds what was sent, but for the
//! reason somebody gave.

pub mod keep;
pub mod refusals;
pub mod repeats;

use super::{Identity, Via};
use watchkeep_base::clock::now;
use watchkeep_model::audit::{Note, Verb};

/// Longest text of a client that is kept, in characters.
const TEXT_MAX: usize = 200;

/// Where a request comes from.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Origin {
    /// Source address, or `uid N` on the node's own socket.
    pub from: Option<String>,
    /// What the client says it is.
    pub agent: Option<String>,
    /// As in the answer and in the log.
    pub request: Option<String>,
    /// Method and path.
    pub route: String,
}

impl Origin {
    /// A note of what was done from here.
    #[must_use]
    pub fn note(&self, actor: &str, verb: Verb) -> Note {
        let Self { from, agent, request, route } = self.clone();
        let route = Some(route).filter(|route| !route.is_empty());
        Note { from, agent, request, route, ..Note::done(now(), actor, verb) }
    }
}

/// Text of somebody else's as it may be kept: short, and without control characters.
pub fn cut(text: &str) -> String {
    text.chars().filter(|c| !c.is_control()).take(TEXT_MAX).collect()
}

impl Identity {
    /// A note of what this identity did.
    #[must_use]
    pub fn note(&self, verb: Verb) -> Note {
        Note { via: Some(via_text(self.via).into()), ..self.origin.note(&self.actor, verb) }
    }
}

/// How somebody proved who they are, as the audit says it.
pub const fn via_text(via: Via) -> &'static str {
    match via {
        Via::Session => "session",
        Via::Token => "token",
        Via::Socket => "socket",
    }
}
