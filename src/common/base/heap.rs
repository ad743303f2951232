//! Tunes glibc's allocator to return freed memory to the system.
//!
//! By default, once a big block is freed (a password hash: 19 MiB), glibc allocates later ones from its
//! heaps, which never shrink. It also opens an arena for every thread. Three idle nodes after some
//! sign-ins used 57 to 77 MB of private memory by default, and 10 MB with the limits below.

/// Allocations of at least this size are mapped separately, and return to the system when they are freed.
const OWN_PAGES_BYTES: i32 = 256 << 10;
/// Free memory at the end of a heap that is kept for the next allocation.
const KEEP_BYTES: i32 = 512 << 10;
/// Few threads allocate at the same time, and each further arena holds on to free memory.
const ARENAS: i32 = 2;

/// Sets the limits. Call it first thing in `main`.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
#[allow(unsafe_code, reason = "mallopt takes two integers and is called before any thread starts")]
pub fn keep_small() {
    for (option, value) in [
        (libc::M_MMAP_THRESHOLD, OWN_PAGES_BYTES),
        (libc::M_TRIM_THRESHOLD, KEEP_BYTES),
        (libc::M_ARENA_MAX, ARENAS),
    ] {
        // SAFETY: no pointer is involved, and `main` calls this before it starts a thread.
        let set = unsafe { libc::mallopt(option, value) };
        assert_eq!(set, 1, "option {option} of the allocator");
    }
}

/// Does nothing without glibc.
#[cfg(not(all(target_os = "linux", target_env = "gnu")))]
pub fn keep_small() {}

/// Returns free pages inside the heaps to the system: what a large dry run left behind. Blocking,
/// some milliseconds.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
#[allow(unsafe_code, reason = "malloc_trim takes an integer and locks what it touches")]
pub fn give_back() {
    // SAFETY: no pointer is involved; the allocator locks its own heaps.
    unsafe { libc::malloc_trim(KEEP_BYTES.unsigned_abs() as usize) };
}

/// Does nothing without glibc.
#[cfg(not(all(target_os = "linux", target_env = "gnu")))]
pub fn give_back() {}
