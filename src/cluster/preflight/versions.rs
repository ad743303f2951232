//! The oldest system on which nodes and agents run, which is CentOS 7.

use super::Finding;
use std::time::Duration;
use watchkeep_base::systemd;
use watchkeep_model::process::RunOnce;

const TIMEOUT: Duration = Duration::from_secs(10);
const LINUX: Minimum = Minimum { check: "kernel", name: "Linux", version: "3.10" };
const SYSTEMD: Minimum = Minimum { check: "systemd", name: "systemd", version: "219" };

struct Minimum {
    check: &'static str,
    name: &'static str,
    version: &'static str,
}

impl Minimum {
    /// Judges the first version in `text`; `None` if it has none.
    fn judge(&self, text: &str) -> Option<Finding> {
        let Self { check, name, version } = *self;
        let mut words = text.split(|it: char| !it.is_ascii_digit() && it != '.');
        let found = words.find(|it| !numbers(it).is_empty())?;
        Some(match numbers(found) >= numbers(version) {
            true => Finding::good(check, format!("version {found}")),
            false => Finding::problem(
                check,
                format!("{name} {found} is too old: upgrade to {version} or newer"),
            ),
        })
    }
}

fn numbers(version: &str) -> Vec<u32> {
    version.split('.').map_while(|it| it.parse().ok()).collect()
}

/// Checks the kernel, and systemd where it runs.
pub async fn findings() -> Vec<Finding> {
    let kernel = LINUX.judge(&rustix::system::uname().release().to_string_lossy());
    let systemd = systemd_version().await.and_then(|it| SYSTEMD.judge(&it));
    kernel.into_iter().chain(systemd).collect()
}

async fn systemd_version() -> Option<String> {
    systemd::is_running().then_some(())?;
    let run = RunOnce {
        exe: "/bin/systemctl".into(),
        args: vec!["--version".into()],
        env: [].into(),
        cwd: "/".into(),
        binds: Vec::new(),
        run_as: None,
        timeout: TIMEOUT,
        stdin: Vec::new(),
    };
    Some(watchkeep_supervise::run_once(run).await.ok()?.stdout)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_older_than_centos_7_is_a_problem() {
        for (minimum, text, is_good) in [
            (LINUX, "2.6.32-754.el6.x86_64", Some(false)),
            (LINUX, "3.8.13-118.el7uek.x86_64", Some(false)),
            (LINUX, "3.10.0-1160.el7.x86_64", Some(true)),
            (LINUX, "6.1-rc1", Some(true)),
            (SYSTEMD, "systemd 215\n+PAM +LZ4", Some(false)),
            (SYSTEMD, "systemd 219\n+PAM +LZ4", Some(true)),
            (SYSTEMD, "systemd 243 (v243-31.ky10)", Some(true)),
            (SYSTEMD, "", None),
        ] {
            assert_eq!(minimum.judge(text).map(|it| it.is_good), is_good, "{text}");
        }
    }
}
