//! For tests: sample messages, fakes of the services, and servers that fail on request.

pub mod dingtalk;
pub mod faulty;
pub mod messages;
pub mod services;
