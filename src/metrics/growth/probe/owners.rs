//! The service or container that a cgroup stands for.

use crate::Consumer;
use procfs::process::Process;
use serde::{Deserialize, de::DeserializeOwned};
use std::{
    collections::BTreeMap,
    fs::File,
    io::BufReader,
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
};

const ID_CHARS: usize = 64;
/// As `docker ps` shows it.
const SHORT_ID_CHARS: usize = 12;
const MAX_NAMES: usize = 1_000;

/// The name of a container by its id, as far as its engine's API is read.
pub type ContainerNames = Box<dyn Fn(&str) -> Option<String> + Send + Sync>;

pub(crate) struct Owners {
    engine: ContainerNames,
    names: Mutex<BTreeMap<String, String>>,
    /// The memory cgroup that holds the whole machine. Empty unless it is a container itself.
    pub(super) machine: String,
}

impl Owners {
    pub(crate) fn new(engine: ContainerNames) -> Self {
        let groups = Process::new(1).and_then(|it| it.cgroups()).map(|it| it.0).unwrap_or_default();
        let of_memory = groups.iter().find(|it| it.controllers.iter().any(|name| name == "memory"));
        let group = of_memory.or_else(|| groups.iter().find(|it| it.hierarchy == 0));
        let path = group.map_or("", |it| &it.pathname).trim_end_matches("init.scope");
        Self::within(path.trim_end_matches('/'), engine)
    }

    pub(super) fn within(machine: &str, engine: ContainerNames) -> Self {
        Self { engine, names: Mutex::default(), machine: machine.to_owned() }
    }

    /// `None` in a login session, and without systemd.
    pub(super) fn of_process(&self, process: &Process) -> Option<Consumer> {
        let groups = process.cgroups().ok()?.0;
        let container = groups.iter().find_map(|it| self.container_in(&it.pathname));
        // Other hierarchies than systemd's may end at a slice, or be inherited from the service that started it.
        let mut of_systemd =
            groups.iter().filter(|it| it.hierarchy == 0 || it.controllers == ["name=systemd"]);
        container.or_else(|| of_systemd.find_map(|it| service_in(&it.pathname)))
    }

    pub(super) fn of_cgroup(&self, path: &str) -> Option<Consumer> {
        self.container_in(path).or_else(|| service_in(path))
    }

    /// The container whose id is a part of the path.
    pub(super) fn container_in(&self, path: &str) -> Option<Consumer> {
        let id = path.split('/').filter_map(container_id).find(|id| !self.machine.contains(id))?;
        let mut names = self.names.lock().unwrap_or_else(PoisonError::into_inner);
        if !names.contains_key(id)
            && let Some(name) =
                (self.engine)(id).or_else(|| docker_name(id)).or_else(|| podman_name(id))
        {
            if names.len() >= MAX_NAMES {
                names.clear();
            }
            names.insert(id.to_owned(), name);
        }
        let name = names.get(id).map_or(&id[..SHORT_ID_CHARS], String::as_str);
        Some(Consumer::Container(name.to_owned()))
    }
}

/// In `ID`, `docker-ID.scope`, `libpod-ID.scope` and the like.
fn container_id(part: &str) -> Option<&str> {
    let id = part.trim_end_matches(".scope").rsplit('-').next()?;
    (id.len() == ID_CHARS && id.bytes().all(|it| it.is_ascii_hexdigit())).then_some(id)
}

/// Numbered workers, and the instances that a socket starts for each connection, count as their template.
fn service_in(path: &str) -> Option<Consumer> {
    let mut parts = path.rsplit('/');
    let unit = parts.find(|it| it.ends_with(".service") && !it.starts_with("user@"))?;
    let is_numbered = |instance: &str| {
        let instance = instance.trim_end_matches(".service");
        instance.contains(':') || instance.bytes().all(|it| it.is_ascii_digit() || it == b'-')
    };
    Some(Consumer::Service(match unit.split_once('@') {
        Some((template, instance)) if is_numbered(instance) => format!("{template}@.service"),
        _ => unit.to_owned(),
    }))
}

/// Reading the engine's API is an admin's choice, since its socket can do anything. Its files give just the name.
fn docker_name(id: &str) -> Option<String> {
    #[derive(Deserialize)]
    struct Daemon {
        #[serde(rename = "data-root")]
        root: PathBuf,
    }
    #[derive(Deserialize)]
    struct Container {
        #[serde(rename = "Name")]
        name: String,
    }
    let daemon = read_json::<Daemon>(Path::new("/etc/docker/daemon.json"));
    let root = daemon.map_or_else(|| "/var/lib/docker".into(), |it| it.root);
    let container: Container = read_json(&root.join(format!("containers/{id}/config.v2.json")))?;
    Some(container.name.trim_start_matches('/').to_owned())
}

fn podman_name(id: &str) -> Option<String> {
    #[derive(Deserialize)]
    struct Container {
        id: String,
        #[serde(default)]
        names: Vec<String>,
    }
    ["overlay", "btrfs", "zfs", "vfs"].into_iter().find_map(|driver| {
        let list = format!("/var/lib/containers/storage/{driver}-containers/containers.json");
        let all: Vec<Container> = read_json(Path::new(&list))?;
        all.into_iter().find(|it| it.id == id)?.names.into_iter().next()
    })
}

fn read_json<T: DeserializeOwned>(path: &Path) -> Option<T> {
    serde_json::from_reader(BufReader::new(File::open(path).ok()?)).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cgroup_is_named_as_people_know_it() {
        let [shop, other, own] = ["a", "b", "c"].map(|it| it.repeat(ID_CHARS));
        let engine = Box::new(|id: &str| id.starts_with('a').then(|| "shop".to_owned()));
        let owners = Owners::within(&format!("/docker/{own}"), engine);
        for (path, expected) in [
            (format!("/system.slice/docker-{shop}.scope"), "container:shop"),
            (format!("/docker/{shop}/system.slice/inner.service"), "container:shop"),
            (format!("/machine.slice/libpod-{other}.scope/container"), "container:bbbbbbbbbbbb"),
            (format!("/docker/{own}/system.slice/db.service"), "service:db.service"),
            ("/system.slice/docker.service".into(), "service:docker.service"),
            ("/system.slice/x.slice/pg@15-main.service".into(), "service:pg@15-main.service"),
            ("/system.slice/x.slice/worker@12.service".into(), "service:worker@.service"),
            ("/x.slice/sshd@3-10.0.0.1:22-10.0.0.2:5.service".into(), "service:sshd@.service"),
            ("/user.slice/user@1000.service/app.slice/sync.service".into(), "service:sync.service"),
            ("/user.slice/user-1000.slice/session-3.scope".into(), ""),
        ] {
            assert_eq!(owners.of_cgroup(&path).map(String::from).unwrap_or_default(), expected);
        }
    }
}
