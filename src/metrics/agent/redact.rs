//! Programs echo secrets in their output: the password of a URL that they cannot parse, or a line of a file that they
//! cannot read. This removes them before the output leaves the host.

use super::plan::SecretValue;
use regex::Regex;
use serde_json::Value;
use watchkeep_base::redact;

/// Settings that appear next to a password but are not secret.
const PLAIN: [&str; 6] = ["user", "username", "host", "port", "socket", "database"];

/// `text` without the secrets, and without the passwords within them.
pub(super) fn scrub(text: &str, secrets: &[SecretValue]) -> String {
    let values: Vec<String> = secrets.iter().flat_map(|it| parts(it.0.expose())).collect();
    let encoded = values.iter().flat_map(|value| encoded_in(text, value));
    let all: Vec<&str> = values.iter().map(String::as_str).chain(encoded).collect();
    redact::scrub(text, &all)
}

/// Where `text` has the secret with percent-encoding or backslashes. Programs differ in which characters they escape.
fn encoded_in<'t>(text: &'t str, secret: &str) -> Vec<&'t str> {
    if secret.is_empty() || secret.len() > text.len() || !text.contains(['%', '\\', '+']) {
        return Vec::new();
    }
    let forms = |c: char| {
        let plain = c.to_string();
        if c.is_ascii_alphanumeric() {
            return plain;
        }
        let percent: Vec<String> = plain.bytes().map(|byte| format!("%{byte:02x}")).collect();
        let plus = if c == ' ' { r"|\+" } else { "" };
        format!(r"(?:(?i:{})|\\*{}{plus})", percent.concat(), regex::escape(&plain))
    };
    let Ok(pattern) = Regex::new(&secret.chars().map(forms).collect::<String>()) else {
        return vec![text];
    };
    pattern.find_iter(text).map(|it| it.as_str()).collect()
}

/// The secret itself, and its parts that are secrets on their own.
fn parts(secret: &str) -> Vec<String> {
    let mut found = vec![secret.to_owned()];
    if let Ok(json) = serde_json::from_str(secret) {
        texts(&json, &mut found);
        return found;
    }
    for line in secret.lines().map(str::trim) {
        found.push(line.to_owned());
        if let Some((_, rest)) = line.split_once("://") {
            let login = rest.rsplit_once('@').and_then(|(login, _)| login.split_once(':'));
            found.extend(login.map(|(_, password)| password.to_owned()));
        } else if let Some((name, value)) = line.split_once(['=', ':'])
            && !PLAIN.contains(&name.trim().to_ascii_lowercase().as_str())
        {
            found.push(value.trim().trim_matches(['"', '\'']).to_owned());
        }
    }
    found
}

fn texts(json: &Value, found: &mut Vec<String>) {
    match json {
        Value::String(text) => found.push(text.clone()),
        Value::Array(items) => items.iter().for_each(|item| texts(item, found)),
        Value::Object(fields) => fields.values().for_each(|field| texts(field, found)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_is_scrubbed_whatever_format_it_came_in() {
        for secret in [
            "hunter2",
            "postgresql://exporter:hunter2@db:5432/postgres",
            "[client]\nuser = exporter\npassword = \"hunter2\"",
            r#"{"redis://cache:6379": "hunter2"}"#,
        ] {
            let scrubbed = scrub("exporter cannot use hunter2 here", &[secret.to_owned().into()]);
            assert_eq!(scrubbed, "exporter cannot use <secret> here", "{secret}");
        }
    }

    #[test]
    fn a_password_is_scrubbed_however_it_is_escaped() {
        let secrets = [SecretValue::from("p@ss w/\"r%d+ö".to_owned())];
        for form in
            ["p%40ss%20w%2F%22r%25d+%C3%B6", "p%40ss+w%2f%22r%25d%2b%c3%b6", r#"p@ss w/\\\"r%d+ö"#]
        {
            assert_eq!(scrub(&format!("e:{form}@db"), &secrets), "e:<secret>@db", "{form}");
        }
    }
}
