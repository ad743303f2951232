//! An application of a Gotify server.

use super::{Endpoint, Faults};

settings! {
    /// An application of a Gotify server.
    localized Gotify {
        /// Address of the server.
        pub url: String,
        /// Name of the secret that holds the application's token.
        pub token_secret: String,
    }
}

impl Gotify {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) const fn faults(&self) -> Faults {
        Faults::new()
    }
}
