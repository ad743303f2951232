//! A robot of a WeCom group (企业微信群机器人).

use super::{Endpoint, Faults, is_id, mentioned};

settings! {
    /// A robot of a WeCom group.
    with_pictures WecomRobot {
        /// Name of the secret that holds the robot's address, whole as WeCom shows it.
        pub address_secret: String,
        /// Who is mentioned when something fires: phone numbers or user ids as WeCom has them, or
        /// `all`.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub mention: Vec<String>,
    }
}

impl WecomRobot {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Secret(&self.address_secret)
    }

    pub(super) fn faults(&self) -> Faults {
        let hint = "must be a phone number or WeCom user ID, or `all`";
        mentioned(&self.mention, is_id, hint)
    }
}
