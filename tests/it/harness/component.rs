//! Runs a program from the bundle on its own, without a node.

use super::{bundle, needs, program, unpacked, wait_until_runnable};
use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::Command,
};
use watchkeep_bundle::{Installed, Library, Trust};

/// An unpacked program, with the bind mounts (source, target) for files that it expects at fixed paths.
pub struct Component {
    pub path: PathBuf,
    binds: Vec<(PathBuf, PathBuf)>,
}

impl Component {
    /// Uses the unpacked copy that all tests share.
    pub fn of_bundle(name: &str) -> Self {
        Self::of(unpacked::component(&bundle(), name), name)
    }

    /// Unpacks `name` below `dir`.
    pub fn unpack(dir: &Path, name: &str) -> Self {
        let library = Library::open(dir, Trust::release_and(Vec::new(), true)).unwrap();
        library.import(&bundle(), false).unwrap();
        Self::of(library.install(name).unwrap().unwrap(), name)
    }

    fn of(mut installed: Installed, name: &str) -> Self {
        let path = installed.programs.remove(name).unwrap();
        wait_until_runnable(&path);
        let binds = installed.binds.into_iter().map(|bind| (bind.source, bind.target)).collect();
        Self { path, binds }
    }

    /// A command that runs the program with its bind mounts, in a private mount namespace.
    pub fn command(&self) -> Command {
        if self.binds.is_empty() {
            return Command::new(&self.path);
        }
        needs::root();
        let mut script = String::from("set -e\n");
        for (source, target) in &self.binds {
            let source = source.display();
            let target = target.display();
            script.push_str(&format!(
                "[ -d {target} ] || {{ mount -t tmpfs none /usr/share; mkdir -p {target}; }}\n\
                 mount --bind {source} {target}\n"
            ));
        }
        script.push_str("exec \"$0\" \"$@\"\n");
        let mut command = Command::new("unshare");
        command.args(["--mount", "sh", "-c", &script]).arg(&self.path);
        command
    }
}

/// Builds a bundle with an exporter that is newer than any real one and exits at start.
pub fn broken_exporter(dir: &Path, name: &str) -> PathBuf {
    let programs = dir.join("programs");
    fs::create_dir_all(&programs).unwrap();
    // It passes the configuration check, like a real exporter that has dropped a flag.
    let script = "#!/bin/sh\ncase \"$*\" in *config.check*) exit 0;; esac\n\
        echo starting up\necho 'no such flag: --web.listen-address' >&2\nexit 1\n";
    let file = programs.join(name);
    fs::write(&file, script).unwrap();
    fs::set_permissions(&file, fs::Permissions::from_mode(0o755)).unwrap();
    let out = dir.join("broken.wkb");
    let built = Command::new(program())
        .args(["bundle", "build", "--from", "path", "--only", name, "--component-version"])
        .arg(format!("{name}=99.0.0"))
        .arg("--dir")
        .arg(&programs)
        .arg("--out")
        .arg(&out)
        .arg("--cache")
        .arg(dir.join("cache"))
        .output()
        .unwrap();
    assert!(built.status.success(), "{built:?}");
    out
}
