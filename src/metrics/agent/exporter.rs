//! How an exporter runs on a host: on loopback, behind the scrape port.

use super::plan::Assignment;
use data_encoding::HEXLOWER;
use sha2::{Digest as _, Sha256};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::{Ipv4Addr, SocketAddr, TcpListener},
    path::{Path, PathBuf},
    time::Duration,
};
use watchkeep_bundle::Installed;
use watchkeep_model::{
    address_login::Login,
    process::{Probe, ProcessSpec, RunAs},
};
use watchkeep_render::{
    node_exporter::{self, Sources, TEXTFILE_DIRECTORY},
    snmp_exporter::{self, CONFIG_FLAG, UPSTREAM_FILE},
};

const MEMORY: u64 = 128 << 20;
/// Higher, because a declared exporter may expose many series for a large database.
const DECLARED_MEMORY: u64 = 256 << 20;
/// Ports are searched upwards from here, below the ephemeral range.
pub(super) const FIRST_PORT: u16 = 9100;
const LAST_PORT: u16 = 9999;
const APACHE_FLAG: &str = "scrape_uri";

/// Uses the system D-Bus, which rejects users without a passwd entry, such as ours.
const DBUS_EXPORTER: &str = "systemd_exporter";
/// `nobody`, on every Linux.
const NOBODY: RunAs = RunAs { uid: 65_534, gid: 65_534 };

/// The loopback address of the exporter on this port.
pub(super) fn address(port: u16) -> SocketAddr {
    SocketAddr::from((Ipv4Addr::LOCALHOST, port))
}

/// The sources of metrics that `node_exporter` can use on this machine.
pub(super) fn sources() -> Sources {
    let systemd = ["/run/systemd/system", "/run/dbus/system_bus_socket"];
    Sources {
        has_textfiles: Path::new(TEXTFILE_DIRECTORY).is_dir(),
        has_systemd: systemd.iter().all(|path| Path::new(path).exists()),
    }
}

/// The process of the `node_exporter` that every host runs; `None` when the build lacks the program.
pub(super) fn of_machine(
    name: &str,
    installed: &Installed,
    port: u16,
    run_as: Option<RunAs>,
    sources: Sources,
) -> Option<ProcessSpec> {
    let run_as = run_as.map(|own| if sources.has_systemd { NOBODY } else { own });
    let args = node_exporter::arguments(&address(port).to_string(), sources);
    Some(ProcessSpec { args, ..process(name, installed, port, run_as)? })
}

/// The process spec that all exporters start from; `None` when the build lacks the program.
fn process(
    name: &str,
    installed: &Installed,
    port: u16,
    run_as: Option<RunAs>,
) -> Option<ProcessSpec> {
    let listen = address(port);
    Some(ProcessSpec {
        name: name.replace('_', "-"),
        exe: installed.programs.get(name)?.clone(),
        args: Vec::new(),
        env: BTreeMap::from([("GOMEMLIMIT".to_owned(), (MEMORY / 10 * 9).to_string())]),
        cwd: installed.dir.clone(),
        run_as: run_as.map(|own| if name == DBUS_EXPORTER { NOBODY } else { own }),
        binds: installed.binds.clone(),
        memory_limit_bytes: Some(MEMORY),
        ready: Probe::Http { url: format!("http://{listen}/"), login: None },
        start_timeout: Duration::from_secs(30),
        stop_grace: Duration::from_secs(5),
        order: 10,
        generation: installed.version.clone(),
        start_args: Vec::new(),
    })
}

/// The process of an exporter that was declared as `name`; `None` when the build lacks the program.
pub(super) fn declared(
    name: &str,
    assignment: &Assignment,
    installed: &Installed,
    port: u16,
    run_as: Option<RunAs>,
    secrets: &Path,
) -> Option<ProcessSpec> {
    let base = process(&assignment.program, installed, port, run_as)?;
    let name = process_name(name);
    let flag = |(flag, value): (&String, &String)| match value.as_str() {
        "" => format!("--{flag}"),
        value => format!("--{flag}={value}"),
    };
    let files = secret_files(secrets, &name, assignment, Some(installed));
    let is_in_file = |flag: &str| flag == APACHE_FLAG && apache_login(assignment).is_some();
    let named = files.iter().flat_map(|(flag, file, _)| match is_in_file(flag) {
        true => vec![format!("--{flag}"), format!("@{}", file.display())],
        false => vec![format!("--{flag}={}", file.display())],
    });
    let public = assignment.parameters.iter().filter(|(flag, _)| !is_in_file(flag));
    let listen = format!("--web.listen-address={}", address(port));
    let args = [listen].into_iter().chain(public.map(flag)).chain(named);
    let mut env = assignment.environment.clone();
    env.insert("GOMEMLIMIT".to_owned(), (DECLARED_MEMORY / 10 * 9).to_string());
    env.extend(assignment.variables.iter().map(|(name, it)| (name.clone(), it.0.expose().clone())));
    // A program reads its files when it starts.
    let mut hasher = Sha256::new();
    files.iter().for_each(|(_, _, value)| hasher.update(Sha256::digest(value)));
    let generation = format!("{} {}", installed.version, HEXLOWER.encode(&hasher.finalize()[..16]));
    Some(ProcessSpec {
        args: args.collect(),
        env,
        name,
        memory_limit_bytes: Some(DECLARED_MEMORY),
        generation,
        ..base
    })
}

/// Flag, path and content of each file that is written for the process `name`: its secrets, and SNMP modules.
/// The paths are the same without `installed`.
pub(super) fn secret_files<'o>(
    dir: &Path,
    name: &str,
    assignment: &'o Assignment,
    installed: Option<&Installed>,
) -> Vec<(&'o str, PathBuf, &'o str)> {
    let file = |flag: &str| dir.join(format!("{name}.{flag}"));
    let files = assignment.files.iter();
    let files = files.map(|(flag, it)| (flag.as_str(), file(flag), it.0.expose().as_str()));
    let modules =
        snmp_modules(assignment, installed).map(|text| (CONFIG_FLAG, file("modules"), text));
    let login = apache_login(assignment).map(|it| (APACHE_FLAG, file(APACHE_FLAG), it));
    files.chain(modules).chain(login).collect()
}

/// The address of `apache_exporter`, if it has a password. Before 1.1 the exporter reads no variables, but it replaces an
/// argument `@FILE` with that file's content.
fn apache_login(assignment: &Assignment) -> Option<&str> {
    let address = assignment.parameters.get(APACHE_FLAG)?;
    (assignment.program == "apache_exporter" && Login::in_clear(address).is_some())
        .then_some(address)
}

/// None for an exporter that is given no file: the flag would replace its default.
fn snmp_modules(assignment: &Assignment, installed: Option<&Installed>) -> Option<&'static str> {
    let named = assignment.parameters.get(CONFIG_FLAG);
    let has_file = named.is_some() || assignment.files.contains_key(CONFIG_FLAG);
    (assignment.program == snmp_exporter::PROGRAM && has_file).then(|| {
        let is_missing = installed.is_some_and(|it| !it.dir.join(UPSTREAM_FILE).exists());
        snmp_exporter::modules(is_missing && named.is_some_and(|file| file == UPSTREAM_FILE))
    })
}

/// A valid process name for any object name.
fn process_name(name: &str) -> String {
    let plain: String =
        name.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '-' }).take(40).collect();
    if plain == name {
        return format!("exporter-{name}");
    }
    format!("exporter-{plain}-{}", HEXLOWER.encode(&Sha256::digest(name)[..4]))
}

/// Each exporter's port: the declared one, else its previous one, else a free one from `first` on. `None` if no port
/// is free.
pub(super) fn ports(
    known: &BTreeMap<String, u16>,
    wanted: &[(&str, Option<u16>)],
    first: u16,
) -> Option<BTreeMap<String, u16>> {
    let fixed = wanted.iter().filter_map(|(name, port)| Some(((*name).to_owned(), (*port)?)));
    let mut ports: BTreeMap<String, u16> = fixed.collect();
    let fixed: BTreeSet<u16> = ports.values().copied().collect();
    for (name, _) in wanted {
        if let Some(port) = known.get(*name).filter(|port| !fixed.contains(port)) {
            ports.entry((*name).to_owned()).or_insert(*port);
        }
    }
    for (name, _) in wanted {
        if !ports.contains_key(*name) {
            ports.insert((*name).to_owned(), free_port(&ports, first)?);
        }
    }
    Some(ports)
}

/// A port that nobody listens on: a host may run an exporter of its own already.
fn free_port(taken: &BTreeMap<String, u16>, first: u16) -> Option<u16> {
    let mut ports = (first..=LAST_PORT).filter(|port| !taken.values().any(|it| it == port));
    ports.find(|port| is_free(*port))
}

/// Whether nobody listens there now.
pub(super) fn is_free(port: u16) -> bool {
    TcpListener::bind(address(port)).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_in_use_is_skipped() {
        // Far from where other tests try ports.
        let begin = LAST_PORT - 50;
        let first = free_port(&BTreeMap::new(), begin).unwrap();
        let _held = TcpListener::bind(address(first)).unwrap();
        let second = free_port(&BTreeMap::new(), begin).unwrap();
        assert!(second > first);
        let third = free_port(&BTreeMap::from([("x".to_owned(), second)]), begin).unwrap();
        assert!(third > second);
    }

    #[test]
    fn a_port_is_kept_until_it_is_declared_for_another_exporter() {
        let known = BTreeMap::from([("a", 9_901), ("b", 9_902), ("gone", 9_903)]);
        let known = known.into_iter().map(|(name, port)| (name.to_owned(), port)).collect();
        let of = |wanted: &[(&str, Option<u16>)]| ports(&known, wanted, FIRST_PORT).unwrap();
        let same = of(&[("a", None), ("b", None)]);
        assert_eq!(same.into_values().collect::<Vec<_>>(), [9_901, 9_902]);
        let moved = of(&[("a", None), ("b", Some(9_901)), ("c", Some(9_902))]);
        assert_eq!((moved["b"], moved["c"]), (9_901, 9_902));
        assert!(![9_901, 9_902].contains(&moved["a"]));
    }

    fn installed(name: &str) -> Installed {
        Installed {
            name: name.parse().unwrap(),
            version: "0.20.0".into(),
            source: String::new(),
            sha256: String::new(),
            dir: "/x".into(),
            programs: [(name.to_owned(), format!("/x/{name}").into())].into(),
            binds: Vec::new(),
            traits: BTreeSet::new(),
        }
    }

    #[test]
    fn only_the_dbus_exporter_runs_as_nobody() {
        let own = RunAs { uid: 7, gid: 7 };
        let user = |name, run_as| process(name, &installed(name), 9558, run_as).unwrap().run_as;
        assert_eq!(user("redis_exporter", Some(own)), Some(own));
        assert_eq!(user("systemd_exporter", Some(own)), Some(NOBODY));
        assert_eq!(user("systemd_exporter", None), None, "we are no root");
    }

    #[test]
    fn node_exporter_queries_systemd_where_it_runs_as_a_user_that_the_bus_accepts() {
        let name = "node_exporter";
        let own = RunAs { uid: 7, gid: 7 };
        for (has_systemd, flag, user) in
            [(true, "--collector.systemd", NOBODY), (false, "--no-collector.systemd", own)]
        {
            let sources = Sources { has_systemd, ..Sources::default() };
            let spec = of_machine(name, &installed(name), 9100, Some(own), sources).unwrap();
            assert!(spec.args.iter().any(|argument| argument == flag), "{:?}", spec.args);
            assert_eq!(spec.run_as, Some(user));
        }
    }

    #[test]
    fn snmp_exporter_gets_if_mib_only_in_place_of_a_missing_file_of_upstream() {
        let dir = tempfile::tempdir().unwrap();
        let installed = Installed { dir: dir.path().into(), ..installed("snmp_exporter") };
        let has_if_mib = |file: Option<&str>| {
            let parameters = file.map(|it| (CONFIG_FLAG.into(), it.into())).into_iter().collect();
            let assignment =
                Assignment { program: "snmp_exporter".into(), parameters, ..Assignment::default() };
            snmp_modules(&assignment, Some(&installed)).map(|text| text.contains("if_mib"))
        };
        assert_eq!(has_if_mib(None), None);
        assert_eq!(has_if_mib(Some("/etc/own.yml")), Some(false));
        assert_eq!(has_if_mib(Some("snmp.yml")), Some(true));
        watchkeep_base::atomic_file::write(&dir.path().join("snmp.yml"), b"", 0o644).unwrap();
        assert_eq!(has_if_mib(Some("snmp.yml")), Some(false));
    }

    #[test]
    fn apache_exporter_reads_an_address_with_a_password_from_a_file() {
        let address = "http://app:hunter2@web/server-status?auto";
        let assignment = Assignment {
            program: "apache_exporter".into(),
            parameters: [(APACHE_FLAG.to_owned(), address.to_owned())].into(),
            ..Assignment::default()
        };
        let dir = Path::new("/m");
        let spec =
            declared("web", &assignment, &installed("apache_exporter"), 9117, None, dir).unwrap();
        assert_eq!(spec.args[1..], ["--scrape_uri", "@/m/exporter-web.scrape_uri"]);
        assert_eq!(secret_files(dir, &spec.name, &assignment, None)[0].2, address);
    }

    #[test]
    fn secrets_are_in_no_argument() {
        let installed = installed("mysqld_exporter");
        let assignment = |cnf: &str| Assignment {
            program: "mysqld_exporter".into(),
            parameters: [("collect.heartbeat", ""), ("mysqld.address", "db:3306")]
                .map(|(flag, value)| (flag.to_owned(), value.to_owned()))
                .into(),
            files: [("config.my-cnf".to_owned(), cnf.to_owned().into())].into(),
            variables: [("PW".to_owned(), "hunter2".to_owned().into())].into(),
            ..Assignment::default()
        };
        let spec = |cnf| {
            let assignment = assignment(cnf);
            declared("shop.mysql", &assignment, &installed, 9104, None, Path::new("/m")).unwrap()
        };
        let one = spec("hunter3");
        let name = &one.name;
        assert!(name.starts_with("exporter-shop-mysql-") && name.len() <= 64, "{name}");
        assert_eq!(
            one.args,
            [
                "--web.listen-address=127.0.0.1:9104",
                "--collect.heartbeat",
                "--mysqld.address=db:3306",
                &format!("--config.my-cnf=/m/{name}.config.my-cnf"),
            ]
        );
        assert_eq!(one.env["PW"], "hunter2");
        assert!(!one.generation.contains("hunter3"));
        assert_ne!(one.generation, spec("hunter4").generation, "it has to read the file again");
    }
}
