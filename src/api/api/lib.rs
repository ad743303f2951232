//! The whole public server: the routes of all `api-*` crates, the portal, the help pages and the OpenAPI document. Its
//! tests use the API as a client does, with one folder for each of those crates.

mod assemble;
mod assets;
#[cfg(test)]
mod described;
pub mod document;
mod help;
#[cfg(test)]
mod proxy_document;
#[cfg(any(test, feature = "test-util"))]
pub mod testing;
#[cfg(test)]
mod tests;

pub use assemble::build;
