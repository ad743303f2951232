//! Decides who is notified of what.
//!
//! | input | decides | in |
//! | --- | --- | --- |
//! | a webhook | starts and repeats; the ends of external alerts | `worker`, `draft`, `plan` |
//! | a round of the table of firings | the ends of the cluster's own alerts; repeats without data | `reconcile` |
//! | the clock | escalation steps | `steps` |

pub(crate) mod batch;
mod covering;
pub(crate) mod draft;
pub(crate) mod external;
pub(crate) mod firings;
pub(crate) mod held;
mod messages;
pub(crate) mod plan;
pub(crate) mod reconcile;
mod silenced;
pub(crate) mod steps;
#[cfg(test)]
mod stories;
pub mod submission;
pub mod timing;
pub(crate) mod worker;
