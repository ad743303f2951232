//! A small disk for one node, which a test can fill: a tmpfs in a mount namespace that ends with the test.

use std::{
    ffi::OsString,
    fs::{self, File},
    io::{BufRead as _, BufReader, Write as _},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
};

pub struct SmallDisk {
    holder: Child,
    mounted_at: PathBuf,
}

impl SmallDisk {
    /// Mounts a disk at `path`. Only processes started with [`SmallDisk::command`] see it. Returns `None` if this
    /// machine does not permit the mount.
    pub fn mount(path: &Path, mebibytes: u32) -> Option<Self> {
        fs::create_dir_all(path).unwrap();
        let script = "mount -t tmpfs -o \"size=$1m,mode=711\" tmpfs \"$2\" && echo mounted && \
                      exec sleep 1000000";
        let mut holder = Command::new("unshare")
            .args(["--mount", "--propagation", "private", "sh", "-c", script, "sh"])
            .arg(mebibytes.to_string())
            .arg(path)
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .ok()?;
        let mut line = String::new();
        let _ = BufReader::new(holder.stdout.take()?).read_line(&mut line);
        let disk = Self { holder, mounted_at: path.to_owned() };
        (line == "mounted\n").then_some(disk)
    }

    /// The command line that runs `program` in the disk's namespace, with no wrapper process left in between.
    pub fn command(&self, program: PathBuf) -> Vec<OsString> {
        let namespace = format!("--mount=/proc/{}/ns/mnt", self.holder.id());
        vec!["nsenter".into(), namespace.into(), "--".into(), program.into()]
    }

    /// The path by which the test process reaches a file on the disk.
    pub fn path(&self, name: &str) -> PathBuf {
        let at = self.mounted_at.strip_prefix("/").unwrap();
        Path::new(&format!("/proc/{}/root", self.holder.id())).join(at).join(name)
    }

    /// Fills the disk to the last byte.
    pub fn fill(&self) {
        let mut file = File::options().create(true).append(true).open(self.path("filler")).unwrap();
        for size in [1 << 20, 1 << 12, 1] {
            let chunk = vec![0; size];
            while file.write_all(&chunk).is_ok() {}
        }
    }

    /// Fills the disk except for `mebibytes`.
    pub fn fill_but(&self, mebibytes: u64) {
        let file = File::options().create(true).append(true).open(self.path("filler")).unwrap();
        let disk = rustix::fs::fstatvfs(&file).unwrap();
        let taken = (disk.f_bavail * disk.f_frsize).saturating_sub(mebibytes << 20);
        rustix::fs::fallocate(&file, rustix::fs::FallocateFlags::empty(), 0, taken).unwrap();
    }

    pub fn free(&self) {
        fs::remove_file(self.path("filler")).unwrap();
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        let _ = self.holder.kill();
        let _ = self.holder.wait();
    }
}
