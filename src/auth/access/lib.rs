//! Authentication, authorization and the audit: passwords, second factors, sessions and tokens as rows of the store,
//! roles, and the policies of routes.
//!
//! ```text
//! token or session ─► Identity ─► Policy: may they use the route? ─► Visibility: which objects do they see?
//! ```
//!
//! Only hashes of secrets are stored. An identity is looked up again for every request, so a disabled account, a
//! changed password or a revoked token takes effect at once on every node.
//!
//! Nothing here knows HTTP: `web` reads headers and cookies, and turns an [`AccessError`] into a response.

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
pub use identity::{Authenticated, account};
pub use identity::{Identity, Via, role_text};
pub use policy::Policy;
pub use visibility::Visibility;
pub use writes::WRITE_DEADLINE;
pub use writes::write;
