//! Audit notes: who made a request, and from where.
//!
//! A change and its note are in the same command, so neither is stored without the other. Refused requests go through
//! [`refusals`], which merges floods. A note never holds the request's body, except for a reason that the user gave.

pub mod refusals;
pub mod repeats;
pub mod retention;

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
    /// The client's user agent.
    pub agent: Option<String>,
    /// The request id, as in the response and in the log.
    pub request: Option<String>,
    /// Method and path.
    pub route: String,
}

impl Origin {
    /// A note of an action from this origin.
    #[must_use]
    pub fn note(&self, actor: &str, verb: Verb) -> Note {
        let Self { from, agent, request, route } = self.clone();
        let route = Some(route).filter(|route| !route.is_empty());
        Note { from, agent, request, route, ..Note::done(now(), actor, verb) }
    }
}

/// Makes a client's text safe to store: truncated, and without control characters.
pub fn sanitize(text: &str) -> String {
    text.chars().filter(|c| !c.is_control()).take(TEXT_MAX).collect()
}

impl Identity {
    /// A note of what this identity did.
    #[must_use]
    pub fn note(&self, verb: Verb) -> Note {
        Note { via: Some(via_text(self.via).into()), ..self.origin.note(&self.actor, verb) }
    }
}

/// The audit's name for an authentication method.
pub const fn via_text(via: Via) -> &'static str {
    match via {
        Via::Session => "session",
        Via::Token => "token",
        Via::Socket => "socket",
    }
}
