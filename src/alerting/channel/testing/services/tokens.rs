//! The access tokens of a fake service. It issues the same token until a test revokes it.

use std::sync::{Arc, Mutex};

/// Cheap to clone.
#[derive(Clone, Default)]
pub struct Tokens(Arc<Mutex<Issued>>);

#[derive(Default)]
struct Issued {
    given: u32,
    good: u32,
    n_requests: u32,
}

impl Tokens {
    /// The current token. After a revocation, only a client that asks to `refresh` gets a new one.
    pub fn give(&self, refresh: bool) -> String {
        let mut issued = self.0.lock().unwrap();
        if refresh {
            issued.given = issued.good;
        }
        format!("token-{}-0123456789abcdef", issued.given)
    }

    /// Counts a token request, valid or not.
    pub fn count_request(&self) {
        self.0.lock().unwrap().n_requests += 1;
    }

    pub fn is_good(&self, token: &str) -> bool {
        token == format!("token-{}-0123456789abcdef", self.0.lock().unwrap().good)
    }

    /// Invalidates the tokens issued so far.
    pub fn revoke(&self) {
        self.0.lock().unwrap().good += 1;
    }

    /// The number of token requests.
    pub fn n_requests(&self) -> u32 {
        self.0.lock().unwrap().n_requests
    }
}
