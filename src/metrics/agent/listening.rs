//! The programs that listen on this machine: their names and versions, never their arguments. Blocking.
//!
//! Finding a socket's owner means scanning the open files of all processes. That is slow on a busy machine, so it is
//! done only when a new socket appears.

use super::packages::Packages;
use procfs::{
    FromBufReadSI as _, ProcResult, current_system_info,
    net::{TcpNetEntries, TcpNetEntry},
    process::{FDTarget, all_processes},
};
use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, BufRead, BufReader},
    net::{IpAddr, Ipv4Addr},
    path::Path,
};
use watchkeep_model::host::{Listening, Package};

const TABLES: [&str; 2] = ["/proc/net/tcp", "/proc/net/tcp6"];
/// Start of the ephemeral range. Such ports change and do not identify a service.
const FIRST_EPHEMERAL_PORT: u16 = 32_768;
/// Holds sockets on behalf of the programs that it activates.
const SOCKET_ACTIVATOR: &str = "systemd";

/// Container engines have no port, and are listed with port 0. Each has one of these files while it runs; Podman has no
/// daemon, and writes `alive` with its first container after a boot.
const ENGINES: [(&str, &str); 3] = [
    ("dockerd", "/run/docker.sock"),
    ("podman", "/run/podman/podman.sock"),
    ("podman", "/run/libpod/alive"),
];

/// Cached socket owners.
#[derive(Debug, Default)]
pub(super) struct Sockets {
    /// Inode → process; an empty owner if there is none, as for kernel sockets.
    owners: BTreeMap<u64, Owner>,
    packages: Packages,
}

#[derive(Debug, Clone, Default)]
struct Owner {
    name: String,
    package: Option<Package>,
}

impl Sockets {
    /// `has_containers`: there is an engine, wherever its socket is.
    pub(super) fn scan(&mut self, has_containers: bool) -> Vec<Listening> {
        let open = TABLES.iter().filter_map(|table| listening(File::open(table).ok()?).ok());
        let mut open: Vec<TcpNetEntry> = open.flatten().collect();
        open.retain(|socket| socket.local_address.port() < FIRST_EPHEMERAL_PORT);
        // An inode is used again once its socket is closed.
        self.owners.retain(|inode, _| open.iter().any(|socket| socket.inode == *inode));
        let is_new = open.iter().any(|socket| !self.owners.contains_key(&socket.inode));
        if self.packages.refresh() || is_new {
            self.owners = owners(open.iter().map(|socket| socket.inode), &self.packages);
        }
        listed(&open, &self.owners).into_iter().chain(engine(has_containers)).collect()
    }
}

/// The process name of the machine's container engine.
pub(super) fn engine_process() -> Option<&'static str> {
    ENGINES.into_iter().find(|(_, file)| Path::new(file).exists()).map(|(process, _)| process)
}

fn engine(has_containers: bool) -> Option<Listening> {
    let process = engine_process().or(has_containers.then_some("dockerd"))?;
    Some(Listening {
        port: 0,
        address: Ipv4Addr::LOCALHOST.into(),
        process: process.to_owned(),
        package: None,
    })
}

/// The listening entries of the kernel's table. They come first, and the rest may be long.
fn listening(table: impl io::Read) -> ProcResult<Vec<TcpNetEntry>> {
    let mut part = String::new();
    for line in BufReader::new(table).lines() {
        let line = line?;
        // The first line is the header.
        if !part.is_empty() && line.split_whitespace().nth(3) != Some("0A") {
            break;
        }
        part.push_str(&line);
        part.push('\n');
    }
    Ok(TcpNetEntries::from_buf_read(part.as_bytes(), current_system_info())?.0)
}

fn owners(inodes: impl Iterator<Item = u64>, packages: &Packages) -> BTreeMap<u64, Owner> {
    let mut owners: BTreeMap<u64, Owner> = inodes.map(|inode| (inode, Owner::default())).collect();
    // Processes may exit during the scan.
    for process in all_processes().into_iter().flatten().flatten() {
        let is_wanted = |known: &Owner| known.name.is_empty() || known.name == SOCKET_ACTIVATOR;
        let files = process.fd().into_iter().flatten().flatten();
        let sockets = files.filter_map(|file| match file.target {
            FDTarget::Socket(inode) if owners.get(&inode).is_some_and(is_wanted) => Some(inode),
            _ => None,
        });
        let sockets: Vec<u64> = sockets.collect();
        if sockets.is_empty() {
            continue;
        }
        let Ok(stat) = process.stat() else { continue };
        let owner = Owner { name: stat.comm, package: packages.of(&process) };
        owners.extend(sockets.into_iter().map(|inode| (inode, owner.clone())));
    }
    owners
}

/// One entry per program and port, however many addresses it listens on.
fn listed(open: &[TcpNetEntry], owners: &BTreeMap<u64, Owner>) -> Vec<Listening> {
    let local = IpAddr::from(Ipv4Addr::LOCALHOST);
    let mut found: BTreeMap<(u16, &str), Listening> = BTreeMap::new();
    for socket in open {
        let Some(Owner { name, package }) = owners.get(&socket.inode) else { continue };
        let address = match socket.local_address.ip().to_canonical() {
            any if any.is_unspecified() => local,
            one => one,
        };
        let port = socket.local_address.port();
        let known = found.entry((port, name.as_str())).or_insert_with(|| Listening {
            port,
            address,
            process: name.clone(),
            package: package.clone(),
        });
        if address == local {
            known.address = local;
        }
    }
    found.into_values().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use procfs::process::Process;
    use std::net::TcpListener;

    const TABLE: &str = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0100007F:0CEA 00000000:0000 0A 00000000:00000000 00:00000000 00000000   110        0 51 1 0 100 0 0 10 0
   1: 0500000A:0CEA 00000000:0000 0A 00000000:00000000 00:00000000 00000000   110        0 52 1 0 100 0 0 10 0
   2: 00000000:0050 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 53 1 0 100 0 0 10 0
   3: 0500000A:0CEA 0600000A:D431 01 00000000:00000000 00:00000000 00000000   110        0 54 1 0 100 0 0 10 0
   4: this is never read
";

    #[test]
    fn a_program_is_listed_once_a_port_at_the_nearest_address() {
        let open = listening(TABLE.as_bytes()).unwrap();
        assert_eq!(open.len(), 3);
        let owner = |name: &str| Owner { name: name.into(), package: None };
        let owners = [(51, "mysqld"), (52, "mysqld"), (53, "")];
        let owners = owners.map(|(inode, name)| (inode, owner(name)));
        let listed = listed(&open, &owners.into());
        let entries: Vec<String> =
            listed.iter().map(|it| format!("{} {}:{}", it.process, it.address, it.port)).collect();
        assert_eq!(entries, [" 127.0.0.1:80", "mysqld 127.0.0.1:3306"]);
    }

    #[test]
    fn a_socket_of_this_program_is_found() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let port = listener.local_addr().unwrap().port();
        let open = listening(File::open(TABLES[0]).unwrap()).unwrap();
        let socket = open.iter().find(|socket| socket.local_address.port() == port).unwrap();
        let name = Process::myself().unwrap().stat().unwrap().comm;
        let owners = owners([socket.inode].into_iter(), &Packages::default());
        assert_eq!(owners[&socket.inode].name, name);
        drop(listener);
        assert!(Sockets::default().scan(false).iter().all(|it| it.port < FIRST_EPHEMERAL_PORT));
    }
}
