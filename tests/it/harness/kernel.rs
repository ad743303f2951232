//! Seccomp filters that respond to system calls as an older Linux does. They do not imitate its `/proc`.

use seccompiler::{
    BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter,
    SeccompRule, sock_filter,
};
use std::{io, os::unix::process::CommandExt as _, process::Command};

#[derive(Clone, Copy)]
pub enum Kernel {
    /// CentOS 7, without its backports.
    Linux3_10,
    /// Kylin V10 and openEuler 20.03.
    Linux4_19,
    /// Ubuntu 20.04.
    Linux5_4,
}

impl Kernel {
    /// The filter also holds for everything that the command starts.
    #[allow(unsafe_code, reason = "a filter is installed between fork and exec")]
    pub fn impose_on(self, command: &mut Command) {
        // System calls are numbered in the order in which they were added.
        let last_call = match self {
            Self::Linux3_10 => libc::SYS_finit_module,
            Self::Linux4_19 => libc::SYS_rseq,
            Self::Linux5_4 => libc::SYS_clone3,
        };
        let has_flags = SeccompCondition::new(1, SeccompCmpArgLen::Dword, SeccompCmpOp::Ne, 0);
        let has_flags = SeccompRule::new(vec![has_flags.unwrap()]).unwrap();
        // Where both match, the later filter decides.
        let filters = [
            refuse([(libc::SYS_pidfd_open, vec![has_flags])], libc::EINVAL),
            refuse((last_call + 1..512).map(|call| (call, Vec::new())), libc::ENOSYS),
        ];
        let install = move || filters.iter().try_for_each(|it| apply(it));
        // SAFETY: it makes system calls, and does not allocate.
        unsafe { command.pre_exec(install) };
    }
}

/// `seccompiler::apply_filter` would forbid new privileges also for root, and so break `sudo` in a machine.
#[allow(unsafe_code, reason = "rustix cannot install a filter")]
fn apply(filter: &[sock_filter]) -> io::Result<()> {
    let len = u16::try_from(filter.len()).map_err(|_| io::ErrorKind::InvalidInput)?;
    let program = libc::sock_fprog { len, filter: filter.as_ptr().cast_mut().cast() };
    let mode = libc::c_ulong::from(libc::SECCOMP_MODE_FILTER);
    // SAFETY: both crates lay out an instruction as the kernel does, which only reads them.
    let install = || unsafe { libc::prctl(libc::PR_SET_SECCOMP, mode, &raw const program) == 0 };
    if install() {
        return Ok(());
    }
    rustix::thread::set_no_new_privs(true)?;
    if install() { Ok(()) } else { Err(io::Error::last_os_error()) }
}

fn refuse(calls: impl IntoIterator<Item = (i64, Vec<SeccompRule>)>, errno: i32) -> BpfProgram {
    let refusal = SeccompAction::Errno(errno.unsigned_abs());
    let arch = std::env::consts::ARCH;
    let calls = calls.into_iter().collect();
    let filter = SeccompFilter::new(calls, SeccompAction::Allow, refusal, arch.try_into().unwrap());
    filter.unwrap().try_into().unwrap()
}
