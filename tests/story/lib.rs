//! Random stories of outages, and a judge of the notifications that they led to. Pure, and for tests only.
//!
//! ```text
//! seed ─► generate ─► Story ─► real nodes, or the notifier with simulated time ─► inbox
//!                       └──────────────────────► judge ◄────────────────────────────┘
//! ```
//!
//! The judge knows the story and the inbox, and nothing of the product: this crate depends on no other. Whoever plays
//! a story corrects the times of its events to what really happened, and listens until [`Tolerances::settled_at`].

mod generate;
mod inbox;
mod judge;
mod rng;
mod spans;
mod story;

pub use generate::{Feature, Options, generate};
pub use inbox::{EndReason, Message, Receiver, Status, Subject};
pub use judge::{Fault, RuleTimes, Tolerances, Verdict, Violation, judge};
pub use rng::Rng;
pub use story::{Action, Damage, Event, Kind, Monitor, Project, Shape, Story, Suppression};

/// Milliseconds; as a time, since the start of the story.
pub type Ms = u64;

/// For output: `12.3s`.
fn seconds(ms: Ms) -> String {
    format!("{}.{}s", ms / 1_000, ms % 1_000 / 100)
}
