//! A workflow of Microsoft Teams that posts what its webhook is sent.

use super::{Endpoint, Faults, is_id, mentioned};

settings! {
    /// A workflow of Microsoft Teams that takes webhooks.
    localized Teams {
        /// Name of the secret that holds the workflow's address, whole as Teams shows it.
        pub address_secret: String,
        /// Who is mentioned when something fires: the names they sign in with, like
        /// `ann@corp.example`.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub mention: Vec<String>,
    }
}

impl Teams {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Secret(&self.address_secret)
    }

    pub(super) fn faults(&self) -> Faults {
        let hint = "must be a sign-in name such as ann@corp.example";
        mentioned(&self.mention, |who| is_id(who) && who.contains('@'), hint)
    }
}
