//! The routes of `watchkeep-api-accounts`.

mod access;
mod account_data;
mod audit;
mod delegation;
mod oidc;
mod people;
mod provider;
mod roles;
mod sessions;
mod sign_in_check;
mod throttle;
mod totp;
mod walls;
