//! Turns the last output of a session into one line with the cause, and what to do. Pure.

/// The exit code of ssh's own errors.
const SSH_FAILED: i32 = 255;

/// `output` is the machine's; `errors` are those of ssh and of the login shell.
pub(super) fn explain(code: Option<i32>, output: &str, errors: &str) -> String {
    // What was cut off may be a response with a secret.
    if matches!(code, None | Some(SSH_FAILED)) {
        return of_ssh(errors);
    }
    if errors.contains("password has expired") {
        return "the account's password has expired: sign in once manually, and change it".into();
    }
    let text = if output.trim().is_empty() { errors } else { output };
    // Watchkeep's own error may have several lines.
    if let Some((_, own)) = text.rsplit_once("error: ") {
        return own.split_whitespace().collect::<Vec<_>>().join(" ");
    }
    let refusals = ["not in the sudoers", "is not allowed to", "may not run sudo"];
    if refusals.iter().any(|it| text.contains(it)) {
        "this account may not run a shell with sudo: allow that, or sign in as root".into()
    } else if text.contains("sudo: not found") {
        "it has no sudo: sign in as root".into()
    } else {
        last_line(text).to_owned()
    }
}

fn of_ssh(errors: &str) -> String {
    let changed = errors.split_once(" has changed and you have requested");
    if let Some(host) = changed.and_then(|(before, _)| before.rsplit(' ').next()) {
        return format!(
            "its host key has changed. If the machine was reinstalled, run `ssh-keygen -R '{host}'`; if not, another \
             machine responds in its place"
        );
    }
    // Behind a jump host, the last line only says that the connection has closed.
    let line_with = |text: &str| errors.lines().rfind(|it| it.contains(text)).map(last_line);
    if errors.contains("Host key verification failed") && !errors.contains("REVOKED") {
        "its host key is not known here: sign in once manually, or use --accept-new-keys".into()
    } else if let Some(line) = line_with("Permission denied (") {
        let cause =
            line_with("are too open").unwrap_or("check the user name, and its key or password");
        format!("{line}: {cause}")
    } else {
        let causes = ["revoked", "Too many authentication failures", "open failed", "ssh: "];
        causes.into_iter().find_map(line_with).unwrap_or_else(|| last_line(errors)).to_owned()
    }
}

fn last_line(text: &str) -> &str {
    let last = text.lines().map(str::trim).rfind(|line| !line.is_empty());
    last.unwrap_or("it ended without any output").trim_end_matches('.')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_names_its_cause() {
        let unknown = "Host key verification failed.\r\n";
        let changed = format!(
            "ECDSA host key for [db1]:2222 has changed and you have requested strict checking.\r\n{unknown}"
        );
        let jump = "ssh: connect to host gate port 22: No route to host\r\nConnection closed by UNKNOWN\r\n";
        for (code, output, errors, expected) in [
            (255, "", unknown, "--accept-new-keys"),
            (255, "", changed.as_str(), "ssh-keygen -R '[db1]:2222'"),
            (255, "", jump, "gate port 22"),
            (255, "{\"token", "Broken pipe", "Broken pipe"),
            (1, "ops is not in the sudoers file.\nThis is reported.\n", "", "sign in as root"),
            (1, "error: mon1 refuses:\n  used up\n\n", "Welcome", "mon1 refuses: used up"),
            (1, "", "", "without any output"),
        ] {
            let line = explain(Some(code), output, errors);
            assert!(line.contains(expected), "{line}");
        }
    }
}
