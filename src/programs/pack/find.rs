//! Detects which packs could monitor the programs that listen on a host.

use super::{Field, FieldKind, Pack, Packs, built_in::files, placement::ADDRESS};
use serde::Deserialize;
use std::{
    collections::{BTreeMap, BTreeSet},
    net::{IpAddr, SocketAddr},
    sync::{Arc, LazyLock},
};
use watchkeep_model::{
    host::{CONTAINER_DOMAIN, ContainerAddress, ContainerService, Listening, Package},
    spec::{APPLICATION_PROGRAM, CONTAINER_PARAMETER},
};

/// Processes that listen on behalf of a container. The empty name stands for an unknown process.
const PORT_PROXIES: [&str; 3] = ["docker-proxy", "rootlessport", ""];

/// How to recognise a running program.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Finds {
    /// Process names that identify it on any port.
    #[serde(default)]
    processes: Vec<String>,
    /// Process names that other programs have, too. They count only on its usual port.
    #[serde(default)]
    perhaps: Vec<String>,
    /// Its usual port, unless many programs have the same.
    #[serde(default)]
    port: Option<u16>,
    /// The form's fields that can be filled in from the detection. `${address}` is where it listens, as seen from its
    /// machine; `${host}` is where the nodes reach the machine.
    #[serde(default)]
    pub(super) fills: BTreeMap<String, String>,
    /// By product name, the distribution packages that contain the executable. Numbers in their names are ignored:
    /// `postgresql` also matches `postgresql-17`.
    #[serde(default)]
    packages: BTreeMap<String, Vec<String>>,
    #[serde(default)]
    pub(super) container: Option<InContainer>,
}

/// How to recognise a container.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct InContainer {
    /// Without registry, path and tag.
    images: Vec<String>,
    /// For the field `address`, with `${container}` and a port.
    address: String,
}

impl InContainer {
    /// The address of a service, and its port.
    pub(super) fn address(&self, service: &str) -> Option<(String, u16)> {
        let address = self.address.replace("${container}", &format!("{service}{CONTAINER_DOMAIN}"));
        let port = ContainerAddress::within(&address)?.port;
        Some((address, port))
    }
}

/// The only part of a pack that agents parse. Whole packs would cost them megabytes of memory.
#[derive(Deserialize)]
struct OnHosts {
    #[serde(default)]
    finds: Option<Finds>,
}

/// The product and version that a host runs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Product {
    /// `MariaDB`
    pub name: String,
    /// `11.8.3`
    pub version: String,
}

/// Something that runs on a host and can be monitored.
#[derive(Debug)]
pub struct DetectedService {
    /// The pack that can monitor it.
    pub pack: Arc<Pack>,
    /// Set if the host knows the program's package.
    pub product: Option<Product>,
    /// Where it listens.
    pub port: u16,
    /// Values for the form's fields.
    pub values: BTreeMap<String, String>,
    /// Set if it runs in a container.
    pub container: Option<ContainerService>,
}

impl DetectedService {
    /// Whether its container's labels ask for monitoring.
    #[must_use]
    pub fn is_application(&self) -> bool {
        self.pack.program() == Some(APPLICATION_PROGRAM)
    }
}

/// The services that can be monitored in containers, by their images and labels.
pub(super) fn in_containers(packs: &Packs, services: &[ContainerService]) -> Vec<DetectedService> {
    let reachable = services.iter().filter(|it| it.problem.is_none());
    reachable.flat_map(|it| packs.iter().filter_map(move |pack| in_container(pack, it))).collect()
}

fn in_container(pack: &Arc<Pack>, service: &ContainerService) -> Option<DetectedService> {
    let (field, (value, port)) = if service.is_application
        && pack.program() == Some(APPLICATION_PROGRAM)
    {
        (CONTAINER_PARAMETER, (service.name.clone(), 0))
    } else {
        let finds = pack.finds.as_ref()?.container.as_ref();
        (ADDRESS, finds.filter(|it| it.images.contains(&service.image))?.address(&service.name)?)
    };
    let values = [(field.to_owned(), value)].into();
    let container = Some(service.clone());
    Some(DetectedService { pack: Arc::clone(pack), product: None, port, values, container })
}

/// The services that can be monitored on the host at `host`, at most one for each pack.
#[must_use]
pub fn found(packs: &Packs, listening: &[Listening], host: IpAddr) -> Vec<DetectedService> {
    packs.iter().filter_map(|pack| pack.finds.as_ref()?.detect(listening, host, pack)).collect()
}

/// Whether a package contains a program that a pack monitors. Agents call this, so it parses little of the packs.
#[must_use]
pub fn is_packaged(package: &str) -> bool {
    static NAMES: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
        let finds = |(_, text): (&str, &str)| serde_saphyr::from_str::<OnHosts>(text).ok()?.finds;
        let names = files().filter_map(finds).flat_map(|finds| finds.packages.into_values());
        names.flatten().map(|name| without_numbers(&name)).collect()
    });
    NAMES.contains(&without_numbers(package))
}

/// `mysql-server-core-8.0` → `mysql-server-core`
fn without_numbers(package: &str) -> String {
    let name: String = package.chars().filter(|c| !c.is_ascii_digit() && *c != '.').collect();
    name.trim_end_matches('-').to_owned()
}

impl Pack {
    /// Whether its form can be filled in without user input, from the detection, the host and the host's project.
    #[must_use]
    pub fn needs_no_input(&self) -> bool {
        let is_known = |finds: &Finds, field: &Field| {
            let is_filled = finds.fills.contains_key(&field.name) || !field.default.is_empty();
            let is_from_host = matches!(field.kind, FieldKind::Hosts | FieldKind::Project);
            field.optional || is_filled || is_from_host
        };
        self.finds.as_ref().is_some_and(|it| self.fields.iter().all(|field| is_known(it, field)))
    }
}

impl Finds {
    fn detect(
        &self,
        listening: &[Listening],
        host: IpAddr,
        pack: &Arc<Pack>,
    ) -> Option<DetectedService> {
        let is_usual = |it: &Listening| self.port == Some(it.port);
        let matches = |it: &&Listening| {
            let is_called = |names: &[String]| names.contains(&it.process);
            is_called(&self.processes)
                || is_usual(it)
                    && (is_called(&self.perhaps) || PORT_PROXIES.contains(&it.process.as_str()))
        };
        // Programs also listen on other ports, for clustering or administration. So the usual one is preferred.
        let matching = listening.iter().filter(matches);
        let it = matching.min_by_key(|it| (!is_usual(it), it.port))?;
        let address = SocketAddr::new(it.address, it.port).to_string();
        let host = match host {
            IpAddr::V4(host) => host.to_string(),
            IpAddr::V6(host) => format!("[{host}]"),
        };
        let fill = |text: &String| text.replace("${address}", &address).replace("${host}", &host);
        let values = self.fills.iter().map(|(field, text)| (field.clone(), fill(text)));
        let product = it.package.as_ref().and_then(|package| self.product(package));
        Some(DetectedService {
            pack: pack.clone(),
            product,
            port: it.port,
            values: values.collect(),
            container: None,
        })
    }

    fn product(&self, package: &Package) -> Option<Product> {
        let wanted = without_numbers(&package.name);
        let has = |names: &[String]| names.iter().any(|name| without_numbers(name) == wanted);
        let (name, _) = self.packages.iter().find(|(_, names)| has(names))?;
        let version = package.version.clone();
        (!version.is_empty()).then(|| Product { name: name.clone(), version })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn detected(listening: &[(&str, u16)]) -> Vec<String> {
        let listening = listening.iter().map(|(process, port)| Listening {
            port: *port,
            address: [127, 0, 0, 1].into(),
            process: (*process).to_owned(),
            package: None,
        });
        let listening: Vec<Listening> = listening.collect();
        let found = found(&Packs::default(), &listening, [10, 0, 0, 7].into()).into_iter();
        found.map(|it| format!("{} {} {:?}", it.pack.name, it.port, it.values)).collect()
    }

    #[test]
    fn a_program_is_known_by_its_name_wherever_it_listens() {
        assert_eq!(detected(&[("mysqld", 3307)]), [r#"mysqld 3307 {"address": "127.0.0.1:3307"}"#]);
        let redis = detected(&[("redis-server", 6379), ("redis-server", 16379)]);
        assert_eq!(redis, [r#"redis 6379 {"address": "redis://127.0.0.1:6379"}"#]);
        assert_eq!(detected(&[("nginx", 443), ("nginx", 80), ("sshd", 22)]), ["nginx 80 {}"]);
    }

    #[test]
    fn the_package_identifies_the_product() {
        let detected = |process: &str, name: &str, version: &str| {
            let package = Package { name: name.into(), version: version.into() };
            let address = [127, 0, 0, 1].into();
            let process = process.to_owned();
            let package = Some(package);
            let listening = [Listening { port: 3306, address, process, package }];
            let mut found = found(&Packs::default(), &listening, address).into_iter();
            found.find_map(|it| it.product).map(|it| format!("{} {}", it.name, it.version))
        };
        for (process, package, version, wanted) in [
            ("mariadbd", "mariadb-server-core", "11.8.3", Some("MariaDB 11.8.3")),
            ("mysqld", "mariadb-server-10.5", "10.5.29", Some("MariaDB 10.5.29")),
            ("mysqld", "mysql-server-core-8.0", "8.0.43", Some("MySQL 8.0.43")),
            ("postgres", "postgresql-17", "17.5", Some("PostgreSQL 17.5")),
            ("postgres", "postgresql16", "16.9", Some("PostgreSQL 16.9")),
            ("mysqld", "of-tomorrow", "1", None),
            ("mysqld", "mysql-server", "", None),
        ] {
            assert_eq!(detected(process, package, version).as_deref(), wanted, "{package}");
        }
    }

    #[test]
    fn hosts_know_the_packages_of_all_packs() {
        let packages = crate::built_in::all().iter().filter_map(|pack| pack.finds.as_ref());
        let names: Vec<&String> = packages.flat_map(|it| it.packages.values().flatten()).collect();
        assert!(names.len() > 10 && names.iter().all(|name| is_packaged(name)));
        let unique: BTreeSet<String> = names.iter().map(|name| without_numbers(name)).collect();
        assert_eq!(unique.len(), names.len(), "one package is two products");
        assert!(is_packaged("mysql-server-core-8.0"));
        assert!(!is_packaged("postgresql-client-17") && !is_packaged("libc6"));
    }

    #[test]
    fn only_packs_without_required_input_are_automatic() {
        let is_automatic = |name: &str| crate::built_in::get(name).unwrap().needs_no_input();
        assert!(is_automatic("redis") && is_automatic("nginx") && is_automatic("rabbitmq"));
        assert!(!is_automatic("mysqld") && !is_automatic("http"));
    }

    #[test]
    fn containers_and_common_process_names_are_detected_by_port() {
        assert_eq!(detected(&[("docker-proxy", 5432), ("docker-proxy", 8080)]).len(), 1);
        let rabbit = detected(&[("beam.smp", 5672), ("beam.smp", 25672)]);
        assert_eq!(rabbit, [r#"rabbitmq 5672 {"targets": "10.0.0.7:15692"}"#]);
        let java = detected(&[("java", 8080), ("java", 9092), ("java", 9200), ("java", 9300)]);
        let search = r#"elasticsearch 9200 {"address": "http://127.0.0.1:9200"}"#;
        assert_eq!(java, [search, r#"kafka 9092 {"address": "127.0.0.1:9092"}"#]);
        assert_eq!(detected(&[("beam.smp", 5222), ("java", 3306), ("docker-proxy", 80)]), [""; 0]);
    }
}
