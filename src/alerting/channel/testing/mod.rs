//! For tests: sample messages, fakes of the services, and servers that fail on request.
#![allow(clippy::unwrap_used, clippy::print_stdout, reason = "only tests use it")]

pub mod dingtalk;
pub mod faulty;
pub mod messages;
pub mod services;
