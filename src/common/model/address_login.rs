//! Logins within addresses: `redis://user:PASSWORD@host`.
//!
//! In an exporter's flags and variables, `$(NAME)` in place of the password stands for the value of that secret.

use crate::{Kind, Name, cluster::DeclaredState};
use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use regex::Regex;
use serde_json::Value;
use std::{ops::Range, sync::LazyLock};
use watchkeep_base::redact::Secret;

/// Nodes of earlier levels would send `$(NAME)` as the password.
const REFERENCE_LEVEL: u32 = 8;
/// The fields of an exporter whose values may be addresses.
pub const EXPORTER_SETTINGS: [&str; 2] = ["parameters", "environment"];
/// The kinds that may refer to a website by its address.
pub const MENTIONING_KINDS: [Kind; 5] =
    [Kind::Policy, Kind::Threshold, Kind::Maintenance, Kind::Dependency, Kind::StatusPage];

/// As in a URL, the password ends at the last `@` before the path. The second alternative is for one that was pasted
/// with an unescaped `/`, `?` or `#`; it does not match a port that is followed by a path with an `@`.
static LOGIN: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"(?:^|://)([\w\\.~%+@$!&'*=;-]*):([^/?#\s]+|\d*[^\d/?#,:\s][^\s@:]*)@")
        .expect("the pattern is valid")
});

/// A user with a password. It has no `Debug`, so that it cannot be printed.
pub struct Login<'a> {
    text: &'a str,
    user: Range<usize>,
    password: Range<usize>,
}

impl<'a> Login<'a> {
    /// A text may list several addresses.
    pub fn all(text: &'a str) -> impl Iterator<Item = Self> {
        let found = text.contains('@').then(|| LOGIN.captures_iter(text)).into_iter().flatten();
        found.filter_map(move |it| {
            Some(Self { text, user: it.get(1)?.range(), password: it.get(2)?.range() })
        })
    }

    /// The first one whose password is written out.
    #[must_use]
    pub fn in_clear(text: &'a str) -> Option<Self> {
        Self::all(text).find(|it| it.secret().is_none())
    }

    #[must_use]
    pub fn user(&self) -> String {
        self.decode(&self.text[self.user.clone()])
    }

    #[must_use]
    pub fn password(&self) -> Secret<String> {
        Secret::new(self.decode(&self.text[self.password.clone()]))
    }

    /// The secret that stands in place of the password.
    #[must_use]
    pub fn secret(&self) -> Option<Name> {
        self.text[self.password.clone()].strip_prefix("$(")?.strip_suffix(')')?.parse().ok()
    }

    /// The text without this login.
    #[must_use]
    pub fn address(&self) -> String {
        format!("{}{}", &self.text[..self.user.start], &self.text[self.password.end + 1..])
    }

    #[must_use]
    pub fn is_same(&self, other: &Login<'_>) -> bool {
        self.user() == other.user() && self.password().expose() == other.password().expose()
    }

    /// A password as it must be written in this address.
    #[must_use]
    pub fn encode(&self, password: &str) -> String {
        if self.is_in_url() {
            utf8_percent_encode(password, NON_ALPHANUMERIC).to_string()
        } else {
            password.to_owned()
        }
    }

    fn decode(&self, part: &str) -> String {
        if self.is_in_url() {
            percent_decode_str(part).decode_utf8_lossy().into_owned()
        } else {
            part.to_owned()
        }
    }

    /// Without a scheme it is a connection string such as MySQL's, which has no escapes.
    const fn is_in_url(&self) -> bool {
        self.user.start > 0
    }
}

/// Whether all nodes understand `$(NAME)`.
#[must_use]
pub fn may_name_secrets(state: &DeclaredState) -> bool {
    !(1..REFERENCE_LEVEL).contains(&state.meta.feature_level)
}

/// Replaces each password for which `replacement` returns a text.
pub fn replace_passwords(
    text: &str,
    mut replacement: impl FnMut(&Login<'_>) -> Option<String>,
) -> String {
    let mut result = String::new();
    let mut copied = 0;
    for login in Login::all(text) {
        if let Some(new) = replacement(&login) {
            result.extend([&text[copied..login.password.start], new.as_str()]);
            copied = login.password.end;
        }
    }
    result + &text[copied..]
}

#[must_use]
pub fn without_login(address: &str) -> String {
    Login::all(address).next().map_or_else(|| address.to_owned(), |it| it.address())
}

/// The text with `***` for its passwords.
#[must_use]
pub fn masked(text: &str) -> String {
    replace_passwords(text, |it| it.secret().is_none().then(|| "***".to_owned()))
}

/// For diffs and the history, which have what earlier releases stored.
#[must_use]
pub fn masked_spec(kind: Kind, spec: &Value) -> Value {
    let mut spec = spec.clone();
    if matches!(kind, Kind::Target | Kind::Exporter) || MENTIONING_KINDS.contains(&kind) {
        mask(&mut spec);
    }
    spec
}

fn mask(value: &mut Value) {
    match value {
        Value::String(text) => *text = masked(text),
        Value::Array(items) => items.iter_mut().for_each(mask),
        Value::Object(fields) => fields.values_mut().for_each(mask),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_login_is_split_from_its_address() {
        for [text, user, password, address] in [
            ["redis://:pw@db:6379/1", "", "pw", "redis://db:6379/1"],
            ["https://a@b.example:p%40:@x@[::1]/@y", "a@b.example", "p@:@x", "https://[::1]/@y"],
            ["rediss://app:a/b#c=@db", "app", "a/b#c=", "rediss://db"],
            ["mongodb://app:123@a:1,b:2/", "app", "123", "mongodb://a:1,b:2/"],
            ["app:p%40@tcp(db:3306)/", "app", "p%40", "tcp(db:3306)/"],
        ] {
            let login = Login::in_clear(text).unwrap();
            assert_eq!(
                [login.user(), login.password().expose().clone(), login.address()],
                [user, password, address]
            );
        }
        assert_eq!(masked("http://a:b@c,http://d:e@f"), "http://a:***@c,http://d:***@f");
    }

    #[test]
    fn other_texts_have_no_password() {
        for text in [
            "https://social.example:8443/@name",
            "https://a.example/?to=a:b@c",
            "redis://app@db:6379",
            "redis://app:$(cache-password)@db",
            "unix:/run/a@1.sock",
            "(?:getty@.+)",
        ] {
            assert!(Login::in_clear(text).is_none(), "{text}");
        }
    }
}
