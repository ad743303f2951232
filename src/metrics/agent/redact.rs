//! Programs echo secrets in their output: the password of a URL that they cannot parse, or a line of a file that they
//! cannot read. This removes them before the output leaves the host.

use super::plan::SecretValue;
use serde_json::Value;
use watchkeep_base::redact;

/// Settings that appear next to a password but are not secret.
const PLAIN: [&str; 6] = ["user", "username", "host", "port", "socket", "database"];

/// `text` without the secrets, and without the passwords within them.
pub(super) fn scrub(text: &str, secrets: &[SecretValue]) -> String {
    let values: Vec<String> = secrets.iter().flat_map(|it| parts(it.0.expose())).collect();
    let values: Vec<&str> = values.iter().map(String::as_str).collect();
    redact::scrub(text, &values)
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
}
