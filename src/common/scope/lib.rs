//! Decides what a client that is confined to some projects may see and declare.
//!
//! A scope is resolved to the set of projects it selects ([`Projects`]); an account holds each of
//! its roles within such a set ([`Access`]). The kind of a declared object determines which projects
//! it belongs to ([`declared`]). Every series, target, alert and rule of a project carries the label
//! `project`, so one matcher on it is the whole boundary towards Prometheus and Alertmanager.
//! It is added to every selector of an expression ([`promql::confine`]) and to the parameters of
//! every proxied path ([`request::confine`]). Where an API has no such parameter, the response is
//! filtered ([`responses::filter`]). Anything without a `project` is invisible to a confined client.
//!
//! Pure; knows nothing of HTTP servers and accounts. `web` calls it for each request, and `admission`
//! parses scopes with it. Unconfined clients bypass all of it. Nothing that a confined client sent is
//! forwarded verbatim: expressions are printed from their tree, and parameters are encoded again from an
//! allow-list.
//!
//! Proven by `tests/it/scope`: random expressions over all functions on a real Prometheus with
//! everything, beside the same on one with the scope's series alone; and by `api/tests/scope.rs`,
//! which reads the whole API as one tenant.

pub mod access;
mod cache;
pub mod declared;
pub mod owner;
pub mod params;
pub mod paths;
pub mod people;
pub mod projects;
pub mod promql;
pub mod request;
pub mod responses;

pub use access::Access;
pub use cache::ScopeCache;
pub use owner::Owner;
pub use projects::Projects;

#[cfg(any(test, feature = "test-util"))]
pub mod testing;

use watchkeep_model::promql::Fault;

/// Why a request cannot be confined to a scope, and so is not passed on.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// An expression that is invalid or cannot be confined.
    #[error("{parameter}: {fault}")]
    Expression {
        /// The parameter that held it.
        parameter: String,
        /// What is wrong with it and where.
        fault: Fault,
    },
    /// A parameter that is invalid, repeated or missing.
    #[error("{name}: {reason}")]
    Parameter {
        /// Its name, or the part of the request that held it.
        name: String,
        /// What is wrong with it.
        reason: String,
    },
    /// The body is not a form.
    #[error("parameters are sent as application/x-www-form-urlencoded, not as {0}")]
    NotAForm(String),
    /// A path whose response cannot be filtered by project.
    #[error("{0} shows more than single projects; it is only for people without a scope")]
    Unscoped(String),
    /// The confined request is too long for a URL.
    #[error("the request is too long; ask for less at once")]
    TooLong,
}
