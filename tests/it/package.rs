//! The packages and files that `watchkeep install` makes, checked with the tools that consume them: dpkg, rpm, bash.

use crate::harness::{
    needs, program,
    site::{Site, program::ALL_PROGRAMS},
};
use serde_json::Value;
use std::{fs, os::unix::fs::PermissionsExt as _, path::Path, process::Command};

fn run(command: &mut Command) -> String {
    let output = command.output().unwrap_or_else(|error| panic!("{command:?}: {error}"));
    assert!(output.status.success(), "{command:?}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

fn package(dir: &Path, name: &str) -> std::path::PathBuf {
    let file = dir.join(name);
    let list = tempfile::NamedTempFile::new().unwrap();
    let mut make = Command::new(program());
    run(make.args(["install", "--package"]).arg(&file).arg("--sbom").arg(list.path()));
    assert_eq!(fs::read_dir(dir).unwrap().count(), 1, "something is left beside it");
    file
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dpkg_unpacks_the_package_and_its_program_does_its_work() {
    needs::installed("dpkg-deb");
    let dir = tempfile::tempdir().unwrap();
    let root = tempfile::tempdir().unwrap();
    let deb = package(dir.path(), "watchkeep.deb");
    let field = |name: &str| run(Command::new("dpkg-deb").arg("-f").arg(&deb).arg(name));
    assert_eq!(field("Package").trim(), "watchkeep");
    run(Command::new("dpkg-deb").arg("-x").arg(&deb).arg(root.path()));
    let binary = root.path().join("usr/bin/watchkeep");
    let stdout = run(Command::new(&binary).arg("--version"));
    assert!(stdout.contains(field("Version").trim()), "{stdout}");
    assert!(root.path().join("usr/share/doc/watchkeep/watchkeep.cdx.json").is_file());
    let control = root.path().join("control");
    run(Command::new("dpkg-deb").arg("-e").arg(&deb).arg(&control));
    for script in ["postinst", "prerm"] {
        run(Command::new("sh").arg("-n").arg(control.join(script)));
    }
    is_installed_and_leaves_its_configuration_when_it_goes(&deb);
    runs_prometheus_and_has_the_portal(root.path(), &binary).await;
}

async fn runs_prometheus_and_has_the_portal(dir: &Path, installed: &Path) {
    fs::set_permissions(dir, fs::Permissions::from_mode(0o755)).unwrap();
    let site = Site::builder()
        .programs(ALL_PROGRAMS)
        .real_timers()
        .start_with(|_, config| config.command = vec![installed.into()])
        .await;
    site.wait_until_ready(&[("prometheus", 1)]).await;
    let (status, page) = site.call("GET", "/", Value::Null).await.unwrap();
    let has_portal = page.as_str().is_some_and(|page| page.contains("<script type=\"module\""));
    assert!(status == 200 && has_portal, "no portal in it: {page}");
}

/// Installs and removes the package in a chroot on an overlay of this machine's Debian. All writes go to a private
/// tmpfs that ends with the script.
const IN_DEBIAN: &str = r##"set -e
mount -t tmpfs tmpfs "$1"
mkdir "$1/upper" "$1/work" "$1/root"
mount -t overlay overlay -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" "$1/root"
echo mounted
cp "$2" "$1/root/watchkeep.deb"
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
exec chroot "$1/root" sh -ec '
  printf "#!/bin/sh\necho the program of watchkeep install\n" > /usr/local/bin/watchkeep
  chmod +x /usr/local/bin/watchkeep
  dpkg --install /watchkeep.deb
  dpkg-query --show --showformat "\${Status}\n" watchkeep
  /usr/local/bin/watchkeep --version
  dpkg --remove watchkeep
  if [ -e /usr/bin/watchkeep ] || [ -L /usr/local/bin/watchkeep ]; then echo "the program stays"; fi
  ls /etc/watchkeep/watchkeep.toml'"##;

fn is_installed_and_leaves_its_configuration_when_it_goes(deb: &Path) {
    let root = tempfile::tempdir().unwrap();
    let mut command = Command::new("unshare");
    command.args(["--mount", "--propagation", "private", "sh", "-c", IN_DEBIAN, "sh"]);
    let output = command.arg(root.path()).arg(deb).output().unwrap();
    let stdout = String::from_utf8_lossy(&output.stdout);
    if !stdout.contains("mounted\n") {
        needs::skip(&format!("permission to mount an overlay in a namespace: {output:?}"));
    }
    assert!(output.status.success(), "{output:?}");
    for line in ["install ok installed\n", "watchkeep ", "/etc/watchkeep/watchkeep.toml\n"] {
        assert!(stdout.contains(line), "{line}: {output:?}");
    }
    assert!(!stdout.contains("the program"), "{output:?}");
}

#[test]
fn rpm_finds_all_sums_of_the_package_right() {
    needs::installed("rpm");
    let dir = tempfile::tempdir().unwrap();
    let file = package(dir.path(), "watchkeep.rpm");
    let data = tempfile::tempdir().unwrap();
    let rpm = |args: &[&str]| {
        let mut command = Command::new("rpm");
        run(command.arg("--dbpath").arg(data.path()).args(args).arg(&file))
    };
    let checked = rpm(&["-Kv", "--nosignature"]);
    for part in ["Header SHA256 digest: OK", "Payload SHA256 digest: OK"] {
        assert!(checked.contains(part), "{checked}");
    }
    let listed =
        rpm(&["-qp", "--nosignature", "--queryformat", "[%{FILENAMES} %{FILEMODES:perms}\n]"]);
    assert!(listed.contains("/usr/bin/watchkeep -rwxr-xr-x\n"), "{listed}");
    assert_eq!(rpm(&["-qpc", "--nosignature"]).trim(), "/etc/watchkeep/watchkeep.toml");
}

#[test]
fn the_archive_and_the_machine_get_the_same_files() {
    let dir = tempfile::tempdir().unwrap();
    let root = tempfile::tempdir().unwrap();
    let archive = package(dir.path(), "watchkeep.tar.gz");
    run(Command::new("tar").arg("-xzf").arg(archive).arg("-C").arg(root.path()));
    let folder = fs::read_dir(root.path()).unwrap().next().unwrap().unwrap().path();
    let installed = tempfile::tempdir().unwrap();
    // From the unpacked program, as people do.
    let install = |program: &Path| {
        run(Command::new(program).args(["install", "--root"]).arg(installed.path()))
    };
    let stdout = install(&folder.join("watchkeep"));
    assert!(stdout.contains("written  /usr/local/bin/watchkeep"), "{stdout}");
    let binary = installed.path().join("usr/local/bin/watchkeep");
    assert!(install(&binary).lines().all(|line| line.starts_with("present ")));
    let unit = "etc/systemd/system/watchkeep.service";
    let same = |a: &Path, b: &Path| fs::read(a).unwrap() == fs::read(b).unwrap();
    assert!(same(&folder.join("watchkeep.service"), &installed.path().join(unit)));
}

/// With a stand-in for `restorecon`: no test runs under SELinux.
#[test]
fn the_program_is_labelled_where_selinux_is_on() {
    let root = tempfile::tempdir().unwrap();
    let at = |path: &str| root.path().join(path);
    fs::create_dir_all(at("sys/fs/selinux")).unwrap();
    fs::write(at("sys/fs/selinux/enforce"), "1").unwrap();
    fs::write(at("restorecon"), "#!/bin/sh\necho \"$@\" > \"$0.called\"\n").unwrap();
    fs::set_permissions(at("restorecon"), fs::Permissions::from_mode(0o755)).unwrap();
    run(Command::new(program())
        .args(["install", "--root"])
        .arg(root.path())
        .env("PATH", root.path()));
    let labelled = fs::read_to_string(at("restorecon.called")).unwrap();
    assert_eq!(Path::new(labelled.trim()), at("usr/local/bin/watchkeep"));
}

#[test]
fn bash_completes_a_command_line() {
    let root = tempfile::tempdir().unwrap();
    run(Command::new(program()).args(["install", "--root"]).arg(root.path()));
    let script = "set -eu; . \"$0\"; COMP_WORDS=(watchkeep bundle em); COMP_CWORD=2; _watchkeep; \
                  printf '%s\\n' \"${COMPREPLY[@]}\"";
    let completion = root.path().join("usr/local/share/bash-completion/completions/watchkeep");
    let bin = root.path().join("usr/local/bin");
    let path = format!("{}:{}", bin.display(), std::env::var("PATH").unwrap());
    let stdout = run(Command::new("bash").arg("-c").arg(script).arg(completion).env("PATH", path));
    assert_eq!(stdout, "embed\n");
}
