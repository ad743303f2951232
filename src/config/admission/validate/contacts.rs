//! Contacts, and who is on call.

use super::{Code, Findings};
use std::collections::BTreeSet;
use watchkeep_model::{
    cluster::DeclaredState,
    quiet_hours, rotation,
    spec::{Channel, Contact, Rotation},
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
            findings.spec("phone", Code::BadValue, "not a phone number: +49301234567");
        }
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

pub(super) fn rotation(rotation: &Rotation, findings: &mut Findings) {
    for (path, message) in rotation::read(rotation).err().into_iter().flatten() {
        findings.spec(path, Code::BadValue, message);
    }
}
