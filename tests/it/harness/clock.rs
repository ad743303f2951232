//! Shifts the wall clock of running processes. Containers share the kernel's clock, and libfaketime reaches neither a static
//! binary nor Go. Both read the time through the vDSO, so each process gets its own version of that function.

use super::{node::Node, processes::pids};
use std::{
    fs::{self, File},
    os::unix::fs::FileExt as _,
    process::Command,
};

pub const DAY_S: i32 = 86_400;

/// [`shift`] for a node and the programs that it runs now.
pub fn shift_node(node: &Node, seconds: i32) {
    let own = node.pid().as_raw_nonzero().get().unsigned_abs();
    let programs =
        ["prometheus", "alertmanager"].into_iter().flat_map(|it| pids(&node.config.home, it));
    programs.chain([own]).for_each(|pid| shift(pid, seconds));
}

/// From now on the process reads the true time plus `seconds`. Its later children are not affected.
pub fn shift(pid: u32, seconds: i32) {
    assert_eq!(std::env::consts::ARCH, "x86_64", "the code below is for this architecture");
    let maps = fs::read_to_string(format!("/proc/{pid}/maps")).unwrap();
    let range =
        maps.lines().find(|line| line.ends_with("[vdso]")).unwrap().split(' ').next().unwrap();
    let [start, end] = <[&str; 2]>::from(range.split_once('-').unwrap())
        .map(|it| u64::from_str_radix(it, 16).unwrap());
    let memory = File::options().read(true).write(true).open(format!("/proc/{pid}/mem")).unwrap();
    let mut image = vec![0; usize::try_from(end - start).unwrap()];
    memory.read_exact_at(&mut image, start).unwrap();
    let entry = start + offset_of_clock_gettime(&image);

    // mov eax, SYS_clock_gettime; syscall; or edi, eax; jnz +7; add qword [rsi], seconds; ret
    let head = [0xb8, 228, 0, 0, 0, 0x0f, 0x05, 0x09, 0xc7, 0x75, 0x07, 0x48, 0x81, 0x06];
    let function = [&head[..], &seconds.to_le_bytes(), &[0xc3]].concat();
    // The end of the mapping is padding.
    let place = end - 32;
    memory.write_all_at(&function, place).unwrap();
    let jump = u32::try_from(place - entry - 5).unwrap().to_le_bytes();
    memory.write_all_at(&[&[0xe9], &jump[..]].concat(), entry).unwrap();
}

fn offset_of_clock_gettime(image: &[u8]) -> u64 {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, image).unwrap();
    let symbols = Command::new("nm").arg("--dynamic").arg(file.path()).output().unwrap();
    let symbols = String::from_utf8(symbols.stdout).unwrap();
    let line = symbols.lines().find(|line| line.contains(" __vdso_clock_gettime@")).unwrap();
    u64::from_str_radix(&line[..16], 16).unwrap()
}
