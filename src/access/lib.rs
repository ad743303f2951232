//! Who somebody is, what they may do, and what is remembered of it: accounts with their passwords, second
//! factors, sessions and tokens as rows of the store, roles, the policies of routes, the audit.
//!
//! ```text
//! what is shown ─► token, session ─► Identity ─► Policy: may they? ─► Visibility: what do they see?
//! ```
//!
//! Only hashes of secrets are stored. An identity is looked up anew for every request, so that a
//! disabled account, a changed password or a revoked token counts at once on every node.
//!
//! Nothing here knows how it is asked: `web` reads headers and cookies, and makes answers of an
//! [`AccessError`].

pub mod account_data;
pub mod audit;
pub mod catch_up;
pub mod device;
mod error;
pub mod external;
pub mod housekeeping;
mod identity;
pub mod password;
pub mod policy;
pub mod second_factor;
pub mod session;
pub mod throttle;
pub mod token;
pub mod token_use;
pub mod totp;
mod visibility;
pub mod wall;
mod writes;

pub use audit::Origin;
pub use error::AccessError;
pub use identity::{Holder, account};
pub use identity::{Identity, Via, role_text};
pub use policy::Policy;
pub use visibility::Visibility;
pub use writes::WRITE_DEADLINE;
pub use writes::write;
