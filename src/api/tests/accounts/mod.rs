//! The routes of `watchkeep-api-accounts`.

mod access;
mod audit;
mod handed;
mod oidc;
mod own;
mod provider;
mod roles;
mod sessions;
mod sign_in_check;
mod totp;
mod walls;
