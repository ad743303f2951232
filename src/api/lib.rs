//! The whole public server: the routes of all subjects, the portal, the help pages and the OpenAPI document. Its
//! tests drive the API as a client does, in one folder for each subject.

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
