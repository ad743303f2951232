//! Facts about this machine and the folders of the node on it.

pub mod address;
mod modes;
pub mod ping;

use super::options::NodeOptions;
use rustix::fs::{FlockOperation, flock};
use sha2::{Digest as _, Sha256};
use std::{
    fs::{self, File},
    io,
    net::{IpAddr, Ipv4Addr},
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};
use watchkeep_base::atomic_file;
use watchkeep_model::process::RunAs;

/// User and group of the components when we run as root: a number that no distribution hands
/// out, so that nothing else on the machine belongs to it.
const COMPONENT_USER: RunAs = RunAs { uid: 64_220, gid: 64_220 };

/// The lock may be held briefly by a child of an earlier start that is between fork and exec, or by
/// a command that checks whether a node is running.
const LOCK_TIMEOUT: Duration = Duration::from_secs(1);

/// The data directory, held by this process.
#[derive(Debug)]
pub struct DataDir {
    /// Absolute.
    pub path: PathBuf,
    _lock: File,
}

/// Why the data directory cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum MachineError {
    /// Missing rights, a full disk.
    #[error("cannot use {path}")]
    Path {
        /// Which file or folder.
        path: PathBuf,
        source: io::Error,
    },
    /// Another process holds the lock.
    #[error("{path} is in use by another watchkeep{holder}")]
    InUse {
        /// The data directory.
        path: PathBuf,
        /// ` (process 123)` where known.
        holder: String,
    },
}

impl DataDir {
    /// Makes the folders and takes the lock. Blocking, for a second at most.
    ///
    /// # Errors
    /// [`MachineError`].
    pub fn take(path: &Path) -> Result<Self, MachineError> {
        // Others may pass through, since the components' user must reach its own folder; what
        // is secret has its own mode.
        for (name, mode) in
            [("", 0o711), ("components", 0o755), ("logs", 0o755), ("run", 0o700), ("tls", 0o711)]
        {
            make_dir(&path.join(name), mode)?;
        }
        let lock_path = path.join("lock");
        let lock = File::options()
            .create(true)
            .append(true)
            .read(true)
            .open(&lock_path)
            .map_err(|source| MachineError::Path { path: lock_path.clone(), source })?;
        let until = Instant::now() + LOCK_TIMEOUT;
        while flock(&lock, FlockOperation::NonBlockingLockExclusive).is_err() {
            if Instant::now() >= until {
                return Err(in_use(path));
            }
            std::thread::sleep(Duration::from_millis(10));
        }
        let pid_file = path.join("run/pid");
        atomic_file::write(&pid_file, std::process::id().to_string().as_bytes(), 0o644)
            .map_err(|source| MachineError::Path { path: pid_file, source })?;
        modes::repair(path);
        Ok(Self { path: path.to_owned(), _lock: lock })
    }

    /// Whether a process holds it.
    #[must_use]
    pub fn is_taken(path: &Path) -> bool {
        File::open(path.join("lock"))
            .is_ok_and(|lock| flock(&lock, FlockOperation::NonBlockingLockShared).is_err())
    }

    /// A path below it.
    #[must_use]
    pub fn join(&self, below: &str) -> PathBuf {
        self.path.join(below)
    }
}

fn in_use(path: &Path) -> MachineError {
    let holder = fs::read_to_string(path.join("run/pid")).unwrap_or_default();
    let holder = match holder.trim() {
        "" => String::new(),
        pid => format!(" (process {pid})"),
    };
    MachineError::InUse { path: path.to_owned(), holder }
}

fn make_dir(path: &Path, mode: u32) -> Result<(), MachineError> {
    let at = |source| MachineError::Path { path: path.to_owned(), source };
    fs::create_dir_all(path).map_err(at)?;
    fs::set_permissions(path, fs::Permissions::from_mode(mode)).map_err(at)
}

/// The user for components: one of its own when we are root and it can reach the data directory,
/// else ours (and the status says so).
#[must_use]
pub fn component_user(data_dir: &Path) -> Option<RunAs> {
    let root = rustix::process::geteuid().is_root();
    (root && is_world_searchable(data_dir)).then_some(COMPONENT_USER)
}

/// The user for programs that need nothing of ours: never root.
#[must_use]
pub fn plain_user() -> Option<RunAs> {
    rustix::process::geteuid().is_root().then_some(COMPONENT_USER)
}

/// Whether any user can get to `path`: every folder above it grants search to others.
fn is_world_searchable(path: &Path) -> bool {
    path.ancestors().all(|folder| {
        fs::metadata(folder).is_ok_and(|metadata| metadata.permissions().mode() & 0o001 != 0)
    })
}

/// Where programs find the values of secrets: in memory, so that no disk holds one in plain text. Only
/// on a machine without such a place they are in the data directory.
#[must_use]
pub fn secrets_dir(data_dir: &Path) -> PathBuf {
    const IN_MEMORY: &str = "/dev/shm";
    const TMPFS: rustix::fs::FsWord = 0x0102_1994;
    let memory = Path::new(IN_MEMORY);
    let is_there = rustix::fs::statfs(memory).is_ok_and(|fs| fs.f_type == TMPFS)
        && rustix::fs::access(memory, rustix::fs::Access::WRITE_OK).is_ok();
    if !is_there {
        return data_dir.join("components/secrets");
    }
    let digest = Sha256::digest(data_dir.as_os_str().as_encoded_bytes());
    memory.join(format!("watchkeep-{}", data_encoding::HEXLOWER.encode(&digest[..12])))
}

/// The node's own loopback address: of its own when it listens on one (several nodes on one
/// machine), else 127.0.0.1.
#[must_use]
pub fn loopback(options: &NodeOptions) -> IpAddr {
    if options.listen.is_loopback() { options.listen } else { IpAddr::V4(Ipv4Addr::LOCALHOST) }
}

/// Memory of the machine in bytes, or the limit of this service or container if that is lower.
#[must_use]
pub fn memory_bytes() -> u64 {
    use procfs::Current as _;
    let total = procfs::Meminfo::current().map_or(2 << 30, |info| info.mem_total);
    let groups = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    memory_limit(Path::new("/sys/fs/cgroup"), &groups).map_or(total, |limit| limit.min(total))
}

/// The lowest limit from this process's control group upwards.
fn memory_limit(root: &Path, groups: &str) -> Option<u64> {
    let own = Path::new(groups.lines().find_map(|line| line.strip_prefix("0::/"))?);
    let limit =
        |group| fs::read_to_string(root.join(group).join("memory.max")).ok()?.trim().parse().ok();
    own.ancestors().filter_map(limit).min()
}

/// Size of the file system that holds `path`, in bytes.
#[must_use]
pub fn disk_bytes(path: &Path) -> u64 {
    rustix::fs::statvfs(path).map_or(10 << 30, |fs| fs.f_blocks.saturating_mul(fs.f_frsize))
}

/// Whether `node_exporter`'s textfile directory exists.
pub fn has_textfiles() -> bool {
    Path::new(watchkeep_render::node_exporter::TEXTFILE_DIRECTORY).is_dir()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_data_directory_is_held_by_one_process() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("data");
        let held = DataDir::take(&path).unwrap();
        // flock is per open file, so a second open in this process stands for another process.
        let error = DataDir::take(&path).unwrap_err().to_string();
        assert!(error.contains("in use") && error.contains(&std::process::id().to_string()));
        drop(held);
        DataDir::take(&path).unwrap();
    }

    #[test]
    fn the_memory_limit_is_the_lowest_above_this_process() {
        let root = tempfile::tempdir().unwrap();
        let groups = "0::/slice/unit/supervisor\n";
        assert_eq!(memory_limit(root.path(), groups), None);
        for (group, limit) in
            [("", "900\n"), ("slice/unit", "500\n"), ("slice/unit/supervisor", "max\n")]
        {
            fs::create_dir_all(root.path().join(group)).unwrap();
            atomic_file::write(
                &root.path().join(group).join("memory.max"),
                limit.as_bytes(),
                0o644,
            )
            .unwrap();
        }
        assert_eq!(memory_limit(root.path(), groups), Some(500));
    }

    #[test]
    fn a_closed_folder_on_the_way_is_noticed() {
        let dir = tempfile::tempdir().unwrap();
        let inner = dir.path().join("a");
        fs::create_dir(&inner).unwrap();
        fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o700)).unwrap();
        assert!(!is_world_searchable(&inner));
        assert!(is_world_searchable(Path::new("/")));
    }
}
