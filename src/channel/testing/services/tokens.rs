//! Tokens that a service gives for a secret: the same one for its whole life, until the service itself calls
//! it in.

use std::sync::{Arc, Mutex};

/// Cheap to clone.
#[derive(Clone, Default)]
pub struct Tokens(Arc<Mutex<Issued>>);

#[derive(Default)]
struct Issued {
    given: u32,
    good: u32,
    asked: u32,
}

impl Tokens {
    /// The one of now; after it was called in another one is given only to who wants it `anew`.
    pub fn give(&self, anew: bool) -> String {
        let mut issued = self.0.lock().unwrap();
        if anew {
            issued.given = issued.good;
        }
        format!("token-{}-0123456789abcdef", issued.given)
    }

    /// Somebody asks for one, rightly or not.
    pub fn ask(&self) {
        self.0.lock().unwrap().asked += 1;
    }

    pub fn is_good(&self, token: &str) -> bool {
        token == format!("token-{}-0123456789abcdef", self.0.lock().unwrap().good)
    }

    /// Whatever was given is good no more.
    pub fn call_in(&self) {
        self.0.lock().unwrap().good += 1;
    }

    /// How often one was asked for.
    pub fn n_asked(&self) -> u32 {
        self.0.lock().unwrap().asked
    }
}
