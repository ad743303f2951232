//! Contacts, and who is on call.

use super::{Code, Findings, phones::NEEDS_COUNTRY};
use std::collections::BTreeSet;
use watchkeep_access::external;
use watchkeep_model::{
    Kind, Name,
    cluster::DeclaredState,
    quiet_hours, rotation,
    spec::{Channel, Contact, Rotation, channel::is_id},
};

pub(super) fn contact(contact: &Contact, state: &DeclaredState, findings: &mut Findings) {
    if let Some(mail) = &contact.mail {
        let valid = mail.split_once('@').is_some_and(|(user, host)| {
            !user.is_empty()
                && !host.is_empty()
                && !host.contains('@')
                && !mail.contains(|c: char| c.is_whitespace() || c.is_control())
        });
        if !valid {
            findings.spec("mail", Code::BadValue, "not an email address: user@host");
        }
    }
    if let Some(phone) = &contact.phone {
        let valid = phone.strip_prefix('+').is_some_and(|digits| {
            (7..=15).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_digit())
        });
        if !valid {
            findings.spec("phone", Code::BadValue, NEEDS_COUNTRY);
        }
    }
    if contact.wechat.as_deref().is_some_and(|id| !is_id(id)) {
        findings.spec("wechat", Code::BadValue, "must be the open ID of a follower");
    }
    if contact.mail.is_none() && contact.subscriptions.is_some_and(|it| !it.is_empty()) {
        findings.spec("mail", Code::BadValue, "subscriptions require an email address");
    }
    let mut seen = BTreeSet::new();
    for (position, name) in contact.channels.iter().enumerate() {
        let error = match state.spec::<Channel>(name) {
            _ if !seen.insert(name) => Some(format!("`{name}` is listed twice")),
            // Planning reports a missing channel.
            None => None,
            Some(channel) => {
                let why = channel.in_person(contact).err();
                why.map(|why| format!("channel `{name}` does not reach them: {why}"))
            }
        };
        if let Some(message) = error {
            findings.spec(format_args!("channels/{position}"), Code::BadValue, message);
        }
    }
    for (field, message) in contact.quiet_hours.iter().flat_map(quiet_hours::faults) {
        findings.spec(format_args!("quiet_hours/{field}"), Code::BadValue, message);
    }
}

/// The account need not exist, so that it can be deleted while the person stays.
pub(super) fn account(
    name: &str,
    contact: &Contact,
    state: &DeclaredState,
    findings: &mut Findings,
) {
    let Some(user) = contact.user.as_deref() else { return };
    let is_valid = match user.split_once('/') {
        Some(("oidc" | "ldap", rest)) => external::is_name(rest),
        _ => user.parse::<Name>().is_ok(),
    };
    if !is_valid {
        findings.spec("user", Code::BadValue, "must be a username, oidc/NAME or ldap/NAME");
    }
    let mut others = state.of(Kind::Contact).filter(|it| it.name.as_str() != name);
    if let Some(other) = others.find(|it| it.spec["user"] == user) {
        findings.spec("user", Code::BadValue, format!("is already the account of {}", other.key()));
    }
}

pub(super) fn rotation(rotation: &Rotation, findings: &mut Findings) {
    for (path, message) in rotation::read(rotation).err().into_iter().flatten() {
        findings.spec(path, Code::BadValue, message);
    }
}
