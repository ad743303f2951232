//! The pages of this program's own code that are in its memory.
//!
//! With each page that runs the kernel maps the fifteen around it, so a start leaves half of the file resident, most
//! of which never runs again.

use procfs::{
    ProcResult,
    process::{MMPermissions, MMapPath, MemoryMap, MemoryMaps, Process},
};

/// Lets go of all of them; those that run again come back from the file. Blocking.
///
/// # Errors
/// There is no `/proc`, or the kernel refuses.
#[allow(unsafe_code, reason = "madvise of a mapping that reads the same before and after")]
pub fn let_go() -> ProcResult<()> {
    let Some(MemoryMap { address: (start, end), .. }) = code(Process::myself()?.maps()?) else {
        return Ok(());
    };
    let length = usize::try_from(end - start).unwrap_or_default();
    // SAFETY: the mapping is of a file and is never written, so no page has anything that the file has not.
    match unsafe { libc::madvise(start as *mut libc::c_void, length, libc::MADV_DONTNEED) } {
        0 => Ok(()),
        _ => Err(std::io::Error::last_os_error().into()),
    }
}

/// The mapping that has this very function.
fn code(maps: MemoryMaps) -> Option<MemoryMap> {
    let here = code as *const () as u64;
    maps.into_iter().find(|map| {
        (map.address.0..map.address.1).contains(&here)
            && matches!(map.pathname, MMapPath::Path(_))
            && !map.perms.contains(MMPermissions::WRITE)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{Read as _, Seek as _, SeekFrom};

    #[test]
    fn code_that_was_all_in_memory_is_no_more() {
        let me = Process::myself().unwrap();
        let mapped = || code(me.smaps().unwrap()).unwrap();
        let (start, end) = mapped().address;
        let mut memory = me.mem().unwrap();
        memory.seek(SeekFrom::Start(start)).unwrap();
        std::io::copy(&mut memory.take(end - start), &mut std::io::sink()).unwrap();
        let before = mapped().extension.map["Rss"];
        let_go().unwrap();
        let after = mapped().extension.map["Rss"];
        assert!(after < before / 2, "{before} bytes, then {after}");
    }
}
