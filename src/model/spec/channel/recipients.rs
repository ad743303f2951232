//! Channels that reach people one by one: whom, and what may be said where a service has approved the words.

use super::{Channel, Faults};
use crate::spec::Contact;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Most recipients of one channel.
const MOST: usize = 1_000;

/// Who has a delivery each.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct People<'a> {
    /// As the service has them.
    pub to: &'a [String],
    /// Names of contacts.
    pub contacts: &'a [String],
    by: By,
}

/// What is needed of a contact.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum By {
    Mail,
    Phone,
    /// Services that know nothing of ours.
    Nothing,
}

impl People<'_> {
    /// Where a contact is reached; `None` = not by this channel.
    #[must_use]
    pub fn address_of(&self, contact: Contact) -> Option<String> {
        match self.by {
            By::Mail => contact.mail,
            By::Phone => contact.phone,
            By::Nothing => None,
        }
    }

    /// What a contact needs for that.
    #[must_use]
    pub const fn wanted(&self) -> &'static str {
        match self.by {
            By::Mail => "mail address",
            By::Phone | By::Nothing => "telephone number",
        }
    }
}

impl Channel {
    /// How it reaches one contact alone: at which address, or at none where all that it sends is for
    /// them.
    ///
    /// # Errors
    /// What is in the way, for people.
    pub fn in_person(&self, contact: &Contact) -> Result<String, String> {
        match self.people() {
            None => Ok(String::new()),
            Some(People { by: By::Nothing, to: [only], .. }) => Ok(only.clone()),
            Some(People { by: By::Nothing, .. }) => Err("it is for several people".to_owned()),
            Some(people) => people
                .address_of(contact.clone())
                .ok_or_else(|| format!("the contact has no {}", people.wanted())),
        }
    }

    /// Who has a delivery each; `None` where everybody reads the same message.
    #[must_use]
    pub fn people(&self) -> Option<People<'_>> {
        match self {
            Self::Mail(it) => people(&it.to, &it.contacts, By::Mail),
            Self::AliyunSms(it) => people(&it.to, &it.contacts, By::Phone),
            Self::TencentSms(it) => people(&it.to, &it.contacts, By::Phone),
            Self::TwilioSms(it) => people(&it.to, &it.contacts, By::Phone),
            Self::AliyunVoice(it) => people(&it.to, &it.contacts, By::Phone),
            Self::TencentVoice(it) => people(&it.to, &it.contacts, By::Phone),
            Self::TwilioVoice(it) => people(&it.to, &it.contacts, By::Phone),
            Self::DingtalkApp(it) => people(&it.to, &[], By::Nothing),
            Self::FeishuApp(it) => people(&it.to, &[], By::Nothing),
            Self::Wechat(it) => people(&it.to, &[], By::Nothing),
            _ => None,
        }
    }
}

const fn people<'a>(to: &'a [String], contacts: &'a [String], by: By) -> Option<People<'a>> {
    Some(People { to, contacts, by })
}

/// What stands in a variable of a template that a service has approved.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum TemplateWord {
    /// That something fires, or is over.
    Status,
    /// Name of the worst alert, and how many others there are.
    Name,
    /// How bad it is.
    Severity,
    /// Where it fires: its label `host`, or else `instance`.
    Instance,
    /// What its rule says of it.
    Summary,
    /// How many alerts there are.
    Count,
    /// When it began, in China's time.
    Time,
    /// Who is told.
    Receiver,
    /// Name of the cluster.
    Cluster,
}

/// What is wrong with a list of recipients, each of which has to be `good`.
pub(super) fn recipients(
    to: &[String],
    good: impl Fn(&str) -> bool,
    right: &'static str,
) -> Faults {
    let bad = to.iter().enumerate().filter(|(_, who)| !good(who));
    let mut faults: Faults = bad.map(|(n, _)| (format!("to/{n}"), right)).collect();
    match to.len() {
        0 => faults.push(("to".to_owned(), "at least one recipient is required")),
        1..=MOST => {}
        _ => faults.push(("to".to_owned(), "at most 1000")),
    }
    faults
}

/// The same of telephone numbers, where contacts are recipients, too.
pub(super) fn phones(to: &[String], contacts: &[String], good: impl Fn(&str) -> bool) -> Faults {
    let right = "must be a phone number such as +8613800000000";
    let mut faults = recipients(to, good, right);
    if to.is_empty() && !contacts.is_empty() {
        faults.clear();
    }
    faults
}

/// With the country before it, or one of China.
pub(super) fn is_phone(text: &str) -> bool {
    let digits = text.strip_prefix('+').unwrap_or(text);
    (6..=15).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit())
}
