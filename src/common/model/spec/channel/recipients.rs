//! Channels that reach each person separately: their recipients, and the variables of pre-approved templates.

use super::{Channel, Faults};
use crate::spec::Contact;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const MAX_RECIPIENTS: usize = 1_000;

/// The recipients of a channel. Each has a delivery of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct People<'a> {
    /// Addresses in the service's own form.
    pub to: &'a [String],
    /// Names of contacts.
    pub contacts: &'a [String],
    by: AddressKind,
}

/// The kind of address that a channel sends to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum AddressKind {
    Mail,
    Phone,
    Wechat,
    /// An id at the service, which our contacts do not have.
    ServiceId,
}

impl People<'_> {
    /// Whether the channel has no recipients of its own.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.to.is_empty() && self.contacts.is_empty()
    }

    /// A contact's address for this channel; `None` if it has none.
    #[must_use]
    pub fn address_of(&self, contact: &Contact) -> Option<String> {
        match self.by {
            AddressKind::Mail => contact.mail.clone(),
            AddressKind::Phone => contact.phone.clone(),
            AddressKind::Wechat => contact.wechat.clone(),
            AddressKind::ServiceId => None,
        }
    }

    /// The address that a contact needs, for error messages.
    #[must_use]
    pub const fn wanted(&self) -> &'static str {
        match self.by {
            AddressKind::Mail => "mail address",
            AddressKind::Wechat => "WeChat ID",
            AddressKind::Phone | AddressKind::ServiceId => "telephone number",
        }
    }
}

/// Why a channel cannot reach just one contact.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ContactUnreachable {
    #[error("it is for several people")]
    SharedChannel,
    #[error("the contact has no {0}")]
    NoAddress(&'static str),
}

impl Channel {
    /// The address at which it reaches just this contact. Empty for a channel without separate recipients, which is
    /// taken to be the contact's own.
    pub fn in_person(&self, contact: &Contact) -> Result<String, ContactUnreachable> {
        match self.people() {
            None => Ok(String::new()),
            Some(People { by: AddressKind::ServiceId, to: [only], .. }) => Ok(only.clone()),
            Some(People { by: AddressKind::ServiceId, .. }) => {
                Err(ContactUnreachable::SharedChannel)
            }
            // A channel for one follower is that person's own.
            Some(People { by: AddressKind::Wechat, to: [only], contacts: [] }) => {
                Ok(contact.wechat.as_ref().unwrap_or(only).clone())
            }
            Some(people) => {
                people.address_of(contact).ok_or(ContactUnreachable::NoAddress(people.wanted()))
            }
        }
    }

    /// Its recipients; `None` if all read the same message.
    #[must_use]
    pub fn people(&self) -> Option<People<'_>> {
        match self {
            Self::Mail(it) => people(&it.to, &it.contacts, AddressKind::Mail),
            Self::AliyunSms(it) => people(&it.to, &it.contacts, AddressKind::Phone),
            Self::TencentSms(it) => people(&it.to, &it.contacts, AddressKind::Phone),
            Self::TwilioSms(it) => people(&it.to, &it.contacts, AddressKind::Phone),
            Self::AliyunVoice(it) => people(&it.to, &it.contacts, AddressKind::Phone),
            Self::TencentVoice(it) => people(&it.to, &it.contacts, AddressKind::Phone),
            Self::TwilioVoice(it) => people(&it.to, &it.contacts, AddressKind::Phone),
            Self::DingtalkApp(it) => people(&it.to, &[], AddressKind::ServiceId),
            Self::FeishuApp(it) => people(&it.to, &[], AddressKind::ServiceId),
            Self::Wechat(it) => people(&it.to, &it.contacts, AddressKind::Wechat),
            _ => None,
        }
    }
}

const fn people<'a>(
    to: &'a [String],
    contacts: &'a [String],
    by: AddressKind,
) -> Option<People<'a>> {
    Some(People { to, contacts, by })
}

/// The value for a variable of a template that the service has approved.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum TemplateWord {
    /// Whether the alert fires or has ended.
    Status,
    /// Name of the worst alert, and how many others there are.
    Name,
    /// The alert's severity.
    Severity,
    /// Where it fires: its label `host`, or else `instance`.
    Instance,
    /// The alert's annotation `summary`.
    Summary,
    /// How many alerts there are.
    Count,
    /// When it began, in China's time.
    Time,
    /// The receiver that is notified.
    Receiver,
    /// Name of the cluster.
    Cluster,
}

/// Validates a list of recipients. `hint` is the message for each that is not valid.
pub(super) fn recipients(
    to: &[String],
    is_valid: impl Fn(&str) -> bool,
    hint: &'static str,
) -> Faults {
    let bad = to.iter().enumerate().filter(|(_, who)| !is_valid(who));
    let mut faults: Faults = bad.map(|(n, _)| (format!("to/{n}"), hint)).collect();
    match to.len() {
        0 => faults.push(("to".to_owned(), "at least one recipient is required")),
        1..=MAX_RECIPIENTS => {}
        _ => faults.push(("to".to_owned(), "at most 1000")),
    }
    faults
}

/// Validates a list of telephone numbers. It may be empty if there are contacts.
pub(super) fn phones(
    to: &[String],
    contacts: &[String],
    is_valid: impl Fn(&str) -> bool,
) -> Faults {
    let hint = "must be a phone number such as +8613800000000";
    let mut faults = recipients(to, is_valid, hint);
    if to.is_empty() && !contacts.is_empty() {
        faults.clear();
    }
    faults
}

/// A number with its country code, or a Chinese one without.
pub(super) fn is_phone(text: &str) -> bool {
    let digits = text.strip_prefix('+').unwrap_or(text);
    (6..=15).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit())
}
