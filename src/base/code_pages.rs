//! The pages of this program's own code and constants that are in its memory.
//!
//! With each page that is used the kernel maps the fifteen around it, so a start leaves half of the file resident, most
//! of which is never used again.

use procfs::{
    ProcResult,
    process::{MMPermissions, MMapPath, MemoryMap, MemoryMaps, Process},
};

/// Releases all of them; those that are used again come back from the file. Blocking.
///
/// # Errors
/// There is no `/proc`, or the kernel refuses.
#[allow(unsafe_code, reason = "madvise of mappings that read the same before and after")]
pub fn release() -> ProcResult<()> {
    for MemoryMap { address: (start, end), .. } in unwritten(Process::myself()?.maps()?) {
        let length = usize::try_from(end - start).unwrap_or_default();
        // SAFETY: the mapping is of a file and was never written, so no page has anything that the file has not.
        if unsafe { libc::madvise(start as *mut libc::c_void, length, libc::MADV_DONTNEED) } != 0 {
            return Err(std::io::Error::last_os_error().into());
        }
    }
    Ok(())
}

/// The mappings of this program's file, up to the one that has this function. A read-only mapping after the code may
/// hold relocated pointers, which the file has not.
fn unwritten(maps: MemoryMaps) -> Vec<MemoryMap> {
    let here = unwritten as *const () as u64;
    let mut maps: Vec<_> = maps.into_iter().take_while(|map| map.address.0 <= here).collect();
    let file = maps.last().map(|code| code.pathname.clone());
    maps.retain(|map| {
        matches!(map.pathname, MMapPath::Path(_))
            && Some(&map.pathname) == file.as_ref()
            && !map.perms.contains(MMPermissions::WRITE)
    });
    maps
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{Read as _, Seek as _, SeekFrom};

    #[test]
    fn resident_pages_are_released_and_written_ones_are_kept() {
        let me = Process::myself().unwrap();
        let mappings = || unwritten(me.smaps().unwrap());
        let bytes = |field: &str| mappings().iter().map(|it| it.extension.map[field]).sum::<u64>();
        let mut memory = me.mem().unwrap();
        for MemoryMap { address: (start, end), .. } in mappings() {
            memory.seek(SeekFrom::Start(start)).unwrap();
            std::io::copy(&mut memory.by_ref().take(end - start), &mut std::io::sink()).unwrap();
        }
        assert_eq!(bytes("Anonymous"), 0);
        let before = bytes("Rss");
        release().unwrap();
        let after = bytes("Rss");
        assert!(after < before / 2, "{before} bytes, then {after}");
    }
}
