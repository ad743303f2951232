//! A webhook of a Discord channel.

use super::{Endpoint, Faults, mentioned};

settings! {
    /// A webhook of a Discord channel.
    with_pictures Discord {
        /// Name of the secret that holds the webhook's address, whole as Discord shows it.
        pub address_secret: String,
        /// Who is mentioned when something fires: ids of members, ids of roles after `&`, `here` or
        /// `everyone`.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub mention: Vec<String>,
    }
}

impl Discord {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Secret(&self.address_secret)
    }

    pub(super) fn faults(&self) -> Faults {
        let is_valid = |who: &str| {
            let id = who.strip_prefix('&').unwrap_or(who);
            let is_id = (1..=20).contains(&id.len()) && id.bytes().all(|b| b.is_ascii_digit());
            is_id || matches!(who, "here" | "everyone")
        };
        let hint = "must be a member ID, a role ID after `&`, `here` or `everyone`";
        mentioned(&self.mention, is_valid, hint)
    }
}
