//! How ssh reaches a machine, by the user's configuration.

use super::targets::Target;
use crate::system;

const OPTIONS: [&str; 8] = [
    "-x",
    "-oEscapeChar=none",
    "-oBatchMode=no",
    "-oClearAllForwardings=yes",
    "-oConnectTimeout=15",
    "-oServerAliveInterval=15",
    "-oServerAliveCountMax=8",
    "-oControlMaster=no",
];

pub(crate) struct Route {
    pub(super) target: Target,
    /// The host that ssh connects to, which differs for an alias.
    pub(crate) host: String,
    pub(super) user: String,
    has_usual_port: bool,
    has_proxy: bool,
    has_remote_command: bool,
}

impl Route {
    pub(crate) async fn to(target: &Target) -> Result<Self, String> {
        let banner = system::run(&["sh", "-c", "ssh -V 2>&1"]).await.unwrap_or_default();
        if openssh_version(&banner).is_some_and(|it| it < (7, 4)) {
            return Err("the ssh here is too old: upgrade to OpenSSH 7.4 or newer".into());
        }
        let line = ssh_line(target, &["-G", "-T"]);
        let line: Vec<&str> = line.iter().map(String::as_str).collect();
        let settings = system::run(&line).await.map_err(|error| format!("{error:#}"))?;
        Ok(Self::parse(target, &settings))
    }

    fn parse(target: &Target, settings: &str) -> Self {
        let setting = |name: &str| settings.lines().find_map(|it| it.strip_prefix(name));
        Self {
            target: target.clone(),
            host: setting("hostname ").unwrap_or(&target.destination).to_owned(),
            user: setting("user ").unwrap_or_default().to_owned(),
            has_usual_port: setting("port ") == Some("22"),
            has_proxy: setting("proxyjump ").or_else(|| setting("proxycommand ")).is_some(),
            has_remote_command: setting("remotecommand ").is_some(),
        }
    }

    pub(crate) const fn is_direct(&self) -> bool {
        self.has_usual_port && !self.has_proxy
    }

    pub(super) fn command(&self, flags: &[&str], command: &str) -> Vec<String> {
        let mut flags = [OPTIONS.as_slice(), flags].concat();
        // OpenSSH before 7.6 refuses the option.
        flags.extend(self.has_remote_command.then_some("-oRemoteCommand=none"));
        let mut line = ssh_line(&self.target, &flags);
        line.push(command.to_owned());
        line
    }

    pub(super) fn login_purpose(&self) -> String {
        format!("login {}", self.user)
    }

    /// The same for prompts that take the same secret. `None` for a one-time code, and where it is unclear whether the
    /// machine asks or a jump host.
    pub(super) fn purpose_of(&self, prompt: &str) -> Option<String> {
        let is_password = prompt.trim_end().to_lowercase().ends_with("password:");
        // Only the beginning is ssh's own text: a server may choose the rest.
        let account = format!("{}@{}", self.user, self.host);
        let names_host = prompt.starts_with(&format!("{account}'s "))
            || prompt.starts_with(&format!("({account}) "));
        if is_password && (names_host || !self.has_proxy) {
            return Some(self.login_purpose());
        }
        let is_of_jump_host = is_password && prompt.contains('@');
        (is_of_jump_host || prompt.starts_with("Enter passphrase")).then(|| prompt.to_owned())
    }
}

fn openssh_version(banner: &str) -> Option<(u32, u32)> {
    let mut numbers = banner.split_once("OpenSSH_")?.1.split(|it: char| !it.is_ascii_digit());
    Some((numbers.next()?.parse().ok()?, numbers.next()?.parse().ok()?))
}

fn ssh_line(target: &Target, flags: &[&str]) -> Vec<String> {
    let mut line = vec!["ssh".to_owned()];
    line.extend(flags.iter().map(|&flag| flag.to_owned()));
    line.extend(target.port.map(|port| format!("-p{port}")));
    line.extend(["--".to_owned(), target.destination.clone()]);
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    fn route(settings: &str) -> Route {
        Route::parse(&Target { destination: "db1".into(), port: None }, settings)
    }

    #[test]
    fn machines_share_a_password_but_not_with_their_jump_host() {
        let direct = route("user ops");
        let behind = route("user ops\nproxyjump gate");
        let shared = Some(direct.login_purpose());
        assert_eq!(direct.purpose_of("Password: "), shared);
        assert_eq!(behind.purpose_of("ops@db1's password: "), shared);
        assert_ne!(behind.purpose_of("ops@gate's password: "), shared);
        assert_eq!(behind.purpose_of("(ops@db1) Password: "), shared);
        assert_ne!(behind.purpose_of("(ops@gate) ops@db1's password: "), shared);
        assert_ne!(behind.purpose_of("jump@db1's password: "), shared);
        assert_eq!(behind.purpose_of("Password: "), None);
        assert_eq!(direct.purpose_of("Verification code: "), None);
    }

    #[test]
    fn a_remote_command_is_switched_off_only_where_ssh_has_one() {
        let is_off = |settings| route(settings).command(&[], "").concat().contains("RemoteCommand");
        assert!(is_off("remotecommand tmux") && !is_off(""));
    }

    #[test]
    fn the_version_of_openssh_is_read() {
        assert_eq!(openssh_version("OpenSSH_7.4p1, OpenSSL 1.0.2k-fips"), Some((7, 4)));
        assert_eq!(openssh_version("OpenSSH_10.0p2 Debian-7"), Some((10, 0)));
    }
}
