//! A sender or recipient of mail as people write it: `ops@example.org`, or `Name <ops@example.org>`
//! (RFC 5322 §3.4). lettre validates the address. Its own parser for names comes only with its mail builder.

use lettre::address::{Address, AddressError};
use std::str::FromStr;

/// An address with an optional display name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mailbox {
    /// Without quotes. Never empty.
    pub name: Option<String>,
    pub email: Address,
}

impl FromStr for Mailbox {
    type Err = AddressError;

    fn from_str(text: &str) -> Result<Self, AddressError> {
        let text = text.trim();
        let (name, email) = match text.strip_suffix('>') {
            Some(open) => open.rsplit_once('<').ok_or(AddressError::Unbalanced)?,
            None => ("", text),
        };
        let (user, domain) = email.rsplit_once('@').ok_or(AddressError::MissingParts)?;
        let name = Some(unquoted(name)?).filter(|name| !name.is_empty());
        Ok(Self { name, email: Address::new(user.trim(), domain.trim())? })
    }
}

/// Rejects unquoted characters that suggest a second address, whose mail would be silently lost.
fn unquoted(phrase: &str) -> Result<String, AddressError> {
    let mut name = String::new();
    let mut is_quoted = false;
    let mut rest = phrase.chars();
    while let Some(next) = rest.next() {
        match next {
            '"' => is_quoted = !is_quoted,
            '\\' if is_quoted => name.extend(rest.next()),
            '<' | '>' | '@' | ',' | ';' | ':' | '\\' if !is_quoted => {
                return Err(AddressError::InvalidInput);
            }
            other => name.push(other),
        }
    }
    if is_quoted || name.contains(['\r', '\n']) {
        return Err(AddressError::InvalidInput);
    }
    Ok(name.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn read(text: &str) -> Option<(Option<String>, String)> {
        text.parse::<Mailbox>().ok().map(|read| (read.name, read.email.to_string()))
    }

    #[test]
    fn an_address_is_read_with_and_without_a_name() {
        for (text, name) in [
            ("ops@example.org", None),
            (" <ops@example.org>\n", None),
            ("\"\" <ops@example.org>", None),
            ("Night shift<ops@example.org>", Some("Night shift")),
            ("Ops (night) < ops@example.org >", Some("Ops (night)")),
            ("运维 <ops@example.org>", Some("运维")),
            (r#""Ops, \"night\" <2>" <ops@example.org>"#, Some(r#"Ops, "night" <2>"#)),
        ] {
            let wanted = (name.map(str::to_owned), "ops@example.org".to_owned());
            assert_eq!(read(text), Some(wanted), "{text}");
        }
    }

    #[test]
    fn what_is_not_one_address_is_refused() {
        for text in [
            "",
            "ops",
            "Ops ops@example.org",
            "Ops <ops@example.org",
            "ops@example.org>",
            "a@example.org, b@example.org",
            "a@example.org, Ops <b@example.org>",
            "<a@example.org> <b@example.org>",
            "\"Ops <ops@example.org>",
            "\"Ops\r\nBcc: all\" <ops@example.org>",
            "ops@example.org\r\nRSET",
        ] {
            assert_eq!(read(text), None, "{text:?}");
        }
    }

    proptest! {
        #[test]
        fn any_name_in_quotes_is_read_as_it_was_meant(name in "[^\r\n]{1,30}") {
            let quoted = name.replace('\\', "\\\\").replace('"', "\\\"");
            let wanted = Some(name.trim().to_owned()).filter(|name| !name.is_empty());
            let read = read(&format!("\"{quoted}\" <ops@example.org>"));
            prop_assert_eq!(read, Some((wanted, "ops@example.org".to_owned())));
        }

        #[test]
        fn nothing_that_is_read_has_a_line_break(text in "[a \"<>@.\\\\\r\n]{0,14}") {
            if let Some((name, email)) = read(&text) {
                prop_assert!(!(name.unwrap_or_default() + &email).contains(['\r', '\n']));
            }
        }
    }
}
