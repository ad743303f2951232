//! Error messages for a conf file that name the line and hide secrets.

/// The parser's message, redacted. It quotes the invalid line, which may contain a password: in a
/// URL, or in place of its hash.
pub(super) fn without_secrets(error: &toml::de::Error) -> String {
    let redact = |line: &str| match line.split_once('=') {
        Some((key, value)) if is_secret(key) || value.contains('@') => format!("{key}= …"),
        _ => line.to_owned(),
    };
    let text = error.to_string();
    text.trim().lines().map(redact).collect::<Vec<_>>().join("\n")
}

/// Matches misspelt keys too.
fn is_secret(key: &str) -> bool {
    let key = key.to_lowercase();
    ["pas", "hash", "secret"].iter().any(|part| key.contains(part))
}

/// `line 7: [first] time_zone: …`
pub(super) fn named(text: &str, table: &str, key: &str, reason: &str) -> String {
    let header = format!("[{table}]");
    let is_key = |line: &str| {
        let rest = line.trim_start().strip_prefix(key);
        rest.is_some_and(|rest| rest.trim_start().starts_with('='))
    };
    let mut lines = text.lines().enumerate().skip_while(|(_, line)| line.trim() != header);
    let place = lines.find(|(_, line)| is_key(line)).map(|(at, _)| format!("line {}: ", at + 1));
    format!("{}{header} {key}: {reason}", place.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use crate::conf::ConfFile;

    fn refused(text: &str) -> String {
        ConfFile::parse(text).unwrap_err().to_string()
    }

    #[test]
    fn errors_in_the_first_settings_name_line_and_key() {
        let text = refused("[log]\n[first]\nsite = \"a\"\ntime_zone = \"Mars\"\n");
        assert!(text.contains("line 4") && text.contains("time_zone"), "{text}");
    }

    #[test]
    fn a_password_in_place_of_its_hash_is_refused_and_not_repeated() {
        for line in [
            "password_hash = \"correct horse\"",
            "pasword = \"correct horse\"",
            "password_hash = [\"correct horse\"]",
        ] {
            let text = refused(&format!("[first]\n{line}\n"));
            assert!(text.contains("line 2") && text.contains("pas"), "{text}");
            assert!(!text.contains("horse"), "{text}");
        }
    }
}
