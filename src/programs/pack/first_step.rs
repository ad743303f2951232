//! The key `first_steps` of a pack: what to look at when an alert fires, and a command that shows it.

use super::{InputValue, Pack, SERVICE};
use serde::Deserialize;
use watchkeep_model::{Kind, Resource, label::Labels, language::Text};

const MAX_VALUE_CHARS: usize = 300;

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FirstStep {
    pub text: Text,
    /// One line that only reads. See [`CommandValues`] for its `${…}`.
    #[serde(default)]
    pub command: Option<String>,
}

/// What `${NAME}` stands for in a command: a label of the alert, a field of the monitor's form, or one of `address`,
/// `host` and `port`, which are those of the monitored server.
pub struct CommandValues(Labels);

impl CommandValues {
    /// `declared` is the object that declares the alert's monitor, with its pack.
    #[must_use]
    pub fn of(labels: &Labels, declared: Option<(&Pack, &Resource)>) -> Self {
        let mut values = Labels::new();
        let mut address = labels.get("instance").cloned();
        if let Some((pack, object)) = declared {
            let service = object.labels.get(SERVICE).map_or(object.name.as_str(), String::as_str);
            for (name, value) in pack.stored_form(service, &[object]).values {
                if let InputValue::One(text) = value {
                    values.insert(name, text);
                }
            }
            // The `instance` of a host and of its exporters is a name, which may not resolve.
            if object.kind == Kind::Host {
                address = object.spec["address"].as_str().map(str::to_owned);
            } else if pack.field("address").is_some() {
                address = values.get("address").cloned();
            }
        }
        values.extend(labels.clone());
        values.retain(|name, _| !["address", "host", "port"].contains(&name.as_str()));
        values.extend(address.iter().flat_map(|it| address_parts(it)));
        Self(values)
    }

    /// `None` if a value is missing, or the command would not be safe to paste.
    #[must_use]
    pub fn fill(&self, command: &str) -> Option<String> {
        let command = Some(command.trim()).filter(|it| command_problem(it).is_none())?;
        let mut pieces = command.split("${");
        let mut filled = pieces.next()?.to_owned();
        for piece in pieces {
            let (name, rest) = piece.split_once('}')?;
            filled += &quoted(self.0.get(name)?)?;
            filled += rest;
        }
        Some(filled)
    }
}

/// Empty for an address with a login, and for a container's, which only its agent can resolve.
fn address_parts(address: &str) -> Labels {
    let (scheme, rest) = address.split_once("://").unwrap_or(("", address));
    let authority = rest.split(['/', '?']).next().unwrap_or_default();
    let usual_port = match scheme {
        "http" => "80",
        "https" => "443",
        _ => "",
    };
    let has_port = |(host, _): &(&str, &str)| !host.contains(':') || host.ends_with(']');
    let (host, port) =
        authority.rsplit_once(':').filter(has_port).unwrap_or((authority, usual_port));
    if authority.contains('@') || host.ends_with(".container") {
        return Labels::new();
    }
    let parts = [("address", address), ("host", host.trim_matches(['[', ']'])), ("port", port)];
    parts.map(|(name, value)| (name.to_owned(), value.to_owned())).into()
}

/// One word for a shell. `None` for what could be an option, or end the quotes in some shell: PowerShell also takes
/// typographic quotes, and fish a backslash before one.
fn quoted(value: &str) -> Option<String> {
    let is_unsafe = |c: char| c.is_control() || matches!(c, '\'' | '\u{2018}'..='\u{201f}');
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "_-./:".contains(c);
    if value.is_empty()
        || value.starts_with('-')
        || value.ends_with('\\')
        || value.contains(is_unsafe)
        || value.chars().count() > MAX_VALUE_CHARS
    {
        return None;
    }
    Some(if value.chars().all(is_plain) { value.to_owned() } else { format!("'{value}'") })
}

/// Why a command, before it is filled in, would not be safe to paste.
#[must_use]
pub fn command_problem(command: &str) -> Option<&'static str> {
    if command.contains(char::is_control) {
        return Some("must be one line");
    }
    let mut open_quote = None;
    let mut is_escaped = false;
    for (at, c) in command.char_indices() {
        if command[at..].starts_with("${") && (open_quote.is_some() || is_escaped) {
            return Some("may not have `${…}` within quotes: values are quoted already");
        }
        match (c, open_quote) {
            _ if is_escaped => is_escaped = false,
            ('\\', None | Some('"')) => is_escaped = true,
            ('\'' | '"', None) => open_quote = Some(c),
            _ if open_quote == Some(c) => open_quote = None,
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::built_in;
    use proptest::prelude::*;
    use watchkeep_model::{fixture, language::Language};

    fn fill(command: &str, name: &str, value: &str) -> Option<String> {
        CommandValues::of(&[(name.to_owned(), value.to_owned())].into(), None).fill(command)
    }

    #[test]
    fn a_value_is_one_word_or_there_is_no_command() {
        for (value, expected) in [
            ("/data", Some("du /data")),
            ("/my data; $(reboot)", Some("du '/my data; $(reboot)'")),
            ("${mountpoint}", Some("du '${mountpoint}'")),
            ("it's", None),
            ("a\nreboot", None),
            ("--delete", None),
            ("", None),
        ] {
            assert_eq!(fill("du ${mountpoint}", "mountpoint", value).as_deref(), expected);
        }
        assert_eq!(fill("du ${other}", "mountpoint", "/"), None);
        assert_eq!(fill("du \"${mountpoint}\"", "mountpoint", "/"), None);
    }

    #[test]
    fn host_and_port_come_from_any_form_of_address() {
        for (instance, expected) in [
            ("db-1:3306", Some("db-1 3306")),
            ("https://shop.example/cart?a=b:c", Some("shop.example 443")),
            ("[fd00::1]:53", Some("fd00::1 53")),
            ("fd00::1", None),
            ("redis://shop-cache.container:6379", None),
            ("https://ann:secret@shop.example/", None),
        ] {
            assert_eq!(fill("${host} ${port}", "instance", instance).as_deref(), expected);
        }
    }

    proptest! {
        #[test]
        fn a_quoted_value_has_no_quote_or_line_break_inside(value in "(?s).{0,20}") {
            if let Some(word) = quoted(&value) {
                prop_assert_eq!(word.trim_matches('\''), &value);
                prop_assert!(!value.contains(['\'', '\n', '\r']));
            }
        }
    }

    #[test]
    fn every_built_in_alert_has_a_first_step_whose_command_can_be_filled() {
        for pack in built_in::all() {
            let mut state = fixture::empty();
            let form = pack.example(true).unwrap();
            let declared = pack.declare(&"it".parse().unwrap(), form, Language::En).unwrap();
            declared.own.iter().for_each(|it| state.suppose(it));
            let object = state.of(Kind::Exporter).next().map(|it| (&**pack, it));
            let parts =
                "mountpoint device volume name record proxy consumergroup groupname".split(' ');
            let mut labels: Labels = parts.map(|it| (it.to_owned(), "x".to_owned())).collect();
            labels.insert("instance".to_owned(), "db-1:443".to_owned());
            let values = CommandValues::of(&labels, object);
            for alert in pack.alert_names() {
                let step = pack.first_steps.get(alert).unwrap_or_else(|| panic!("{alert}"));
                assert!(
                    step.command.as_ref().is_none_or(|it| values.fill(it).is_some()),
                    "{alert}"
                );
            }
        }
    }
}
