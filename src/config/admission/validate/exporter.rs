//! Exporters on hosts. A missing program is reported by the hosts, because its bundle may come later.

use super::{Code, Findings, address, http_check, labels, matcher};
use std::collections::BTreeSet;
use watchkeep_model::{
    address_login::{Login, may_name_secrets},
    cluster::DeclaredState,
    label::is_label_name,
    name::Name,
    spec::{
        AGENT_PROGRAMS, APPLICATION_PROGRAM, CHECK_PARAMETER, CONTAINER_PARAMETER, Exporter,
        ExporterSecret, HOST_EXPORTER, RemoteTargets,
    },
};

use watchkeep_render::host_probes::{CONFIG_FLAG, PATH, PORT_JOB, PROGRAM, WEBSITE_JOB};

/// The flag that the agent sets.
const LISTEN: &str = "web.listen-address";
/// Labels that identify an exporter, and `project`, which has its own field.
const OWN_LABELS: [&str; 4] = ["job", "instance", "exporter", "project"];
/// Labels that Watchkeep sets on remote targets.
const REMOTE_LABELS: [&str; 2] = ["host", "via"];
/// Suffixes of names whose values are secret.
const SECRETIVE: [&str; 7] =
    ["password", "passwd", "pass", "token", "secret", "credentials", "key"];

pub(super) fn check(name: &str, it: &Exporter, state: &DeclaredState, findings: &mut Findings) {
    if name == HOST_EXPORTER {
        let message =
            format!("`{HOST_EXPORTER}` runs on every host automatically; choose another name");
        findings.object("name", Code::BadName, message);
    }
    let is_word = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || matches!(c, '_' | '-');
    if it.program.is_empty() || !it.program.chars().all(is_word) {
        findings.spec(
            "program",
            Code::BadValue,
            "must be a program's name, such as mysqld_exporter",
        );
    }
    if it.hosts.is_empty() && it.matchers.is_empty() && !it.central {
        let message = "hosts are missing: name some, or set `matchers` (`host=~\".+\"` is all), or `central` for \
                       the nodes";
        findings.spec("hosts", Code::BadValue, message);
    }
    matcher::check(findings, "matchers", &it.matchers);
    if AGENT_PROGRAMS.contains(&it.program.as_str()) {
        of_agent(it, findings);
    } else if it.central && it.container().is_some() {
        let message = "a container is reached only from its own host: name that in `hosts`";
        findings.spec("central", Code::BadValue, message);
    }
    if it.moved_from.as_ref().is_some_and(|host| !host.is_empty() && host.parse::<Name>().is_err())
    {
        findings.spec(
            "moved_from",
            Code::BadValue,
            "must be a host's name, or empty for the nodes",
        );
    }
    if it.port == Some(0) {
        findings.spec(
            "port",
            Code::BadValue,
            "must be 1 to 65535; leave it out to use any free port",
        );
    }
    // A flag may be both a parameter and a secret: programs that read several files take it more than once.
    let mut given = BTreeSet::new();
    for (name, value) in &it.parameters {
        let outcome = parameter(name)
            .and_then(|()| check_not_secret(name))
            .and_then(|()| setting(value, state));
        findings.check(format_args!("parameters/{name}"), Code::BadValue, outcome);
    }
    for (name, value) in &it.environment {
        let outcome = variable(name)
            .and_then(|()| check_not_secret(name))
            .and_then(|()| setting(value, state));
        findings.check(format_args!("environment/{name}"), Code::BadValue, outcome);
        given.insert(name.clone());
    }
    for (position, secret) in it.secrets.iter().enumerate() {
        let outcome = of_secret(secret, &mut given);
        findings.check(format_args!("secrets/{position}"), Code::BadValue, outcome);
    }
    for name in it.labels.keys().filter(|name| OWN_LABELS.contains(&name.as_str())) {
        let message = format!("`{name}` is set by Watchkeep and cannot be declared here");
        findings.spec(format_args!("labels/{name}"), Code::Label, message);
    }
    if let Some(remote) = &it.asks {
        remote_targets(remote, findings);
        probes(it, remote, findings);
        for name in REMOTE_LABELS.iter().filter(|name| it.labels.contains_key(**name)) {
            let message = format!("`{name}` is set by Watchkeep and cannot be declared here");
            findings.spec(format_args!("labels/{name}"), Code::Label, message);
        }
    }
    let project = it.project.as_deref().map(|it| state.project_labels(it)).unwrap_or_default();
    labels::check(findings, "labels", &it.labels, &project);
}

/// The cluster only names a check: arguments would let an operator's account run anything on every host.
fn of_agent(it: &Exporter, findings: &mut Findings) {
    let (parameter, message) = if it.program == APPLICATION_PROGRAM {
        (
            CONTAINER_PARAMETER,
            "must be a container's name or Compose's PROJECT-SERVICE, in lower case",
        )
    } else {
        (
            CHECK_PARAMETER,
            "must be the name of a file in the hosts' /etc/watchkeep/checks, without `.toml`",
        )
    };
    if it.parameters.get(parameter).is_none_or(|name| name.parse::<Name>().is_err()) {
        findings.spec(format_args!("parameters/{parameter}"), Code::BadValue, message);
    }
    for (field, is_set) in [
        ("parameters", it.parameters.len() > 1),
        ("environment", !it.environment.is_empty()),
        ("secrets", !it.secrets.is_empty()),
        ("port", it.port.is_some()),
        ("asks", it.asks.is_some()),
        ("central", it.central),
    ] {
        if is_set {
            let message =
                "a check runs on hosts, and takes only its name; all else is in its file there";
            findings.spec(field, Code::BadValue, message);
        }
    }
}

fn remote_targets(it: &RemoteTargets, findings: &mut Findings) {
    let is_path = it.path.len() > 1
        && it.path.starts_with('/')
        && !it.path.ends_with('/')
        && it.path.bytes().all(|b| b.is_ascii_alphanumeric() || b"/._-".contains(&b));
    if !is_path {
        findings.spec("asks/path", Code::BadValue, "must be a path, such as /snmp");
    }
    if it.targets.is_empty() {
        findings.spec("asks/targets", Code::BadValue, "at least one address is required");
    }
    let is_odd = |address: &String| address.is_empty() || address.contains(is_blank);
    for (position, _) in it.targets.iter().enumerate().filter(|(_, address)| is_odd(address)) {
        let message = "must not be empty or contain spaces";
        findings.spec(format_args!("asks/targets/{position}"), Code::TargetAddress, message);
    }
    for name in it.params.keys().filter(|name| !is_label_name(name) || *name == "target") {
        let message = "must be the name of a parameter, such as module";
        findings.spec(format_args!("asks/params/{name}"), Code::BadValue, message);
    }
}

/// Websites and ports, for which Watchkeep configures the exporter.
fn probes(it: &Exporter, remote: &RemoteTargets, findings: &mut Findings) {
    if let Some(check) = &remote.check {
        if remote.job.as_deref() != Some(WEBSITE_JOB) {
            findings.spec("asks/check", Code::BadValue, format!("needs `job: {WEBSITE_JOB}`"));
        }
        http_check::options("asks/check", check, findings);
    }
    let Some(job) = remote.job.as_deref() else { return };
    for (position, address) in remote.targets.iter().enumerate() {
        let outcome = match address.split_once("://") {
            _ if job == PORT_JOB => address::check(address),
            Some((scheme, _)) if !["http", "https"].contains(&scheme) => {
                Err("must begin with http:// or https://".to_owned())
            }
            _ => Ok(()),
        };
        findings.check(format_args!("asks/targets/{position}"), Code::TargetAddress, outcome);
    }
    let has_own_config = it.parameters.contains_key(CONFIG_FLAG)
        || it.secrets.iter().any(|secret| secret.parameter.as_deref() == Some(CONFIG_FLAG))
        || remote.params.contains_key("module");
    let message = if ![WEBSITE_JOB, PORT_JOB].contains(&job) {
        format!("must be {WEBSITE_JOB} or {PORT_JOB}")
    } else if it.program != PROGRAM || remote.path != PATH {
        format!("is for the program {PROGRAM}, with the path {PATH}")
    } else if has_own_config {
        format!(
            "has Watchkeep write the configuration; remove this, or your own `{CONFIG_FLAG}` and `module`"
        )
    } else {
        return;
    };
    findings.spec("asks/job", Code::BadValue, message);
}

fn is_blank(c: char) -> bool {
    c.is_whitespace() || c.is_control()
}

fn of_secret(it: &ExporterSecret, given: &mut BTreeSet<String>) -> Result<(), String> {
    let name = match (&it.parameter, &it.variable) {
        (Some(name), None) => parameter(name).map(|()| format!("--{name}"))?,
        (None, Some(name)) => variable(name).map(|()| name.clone())?,
        _ => {
            return Err(
                "must have either `parameter` (the flag for a file with the value) or `variable`"
                    .to_owned(),
            );
        }
    };
    if given.insert(name.clone()) { Ok(()) } else { Err(format!("`{name}` is given twice")) }
}

fn parameter(name: &str) -> Result<(), String> {
    let fits = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
    if !name.starts_with(|c: char| c.is_ascii_alphanumeric()) || !name.chars().all(fits) {
        return Err("must be a flag without its hyphens, such as collect.slave_status".to_owned());
    }
    if name == LISTEN {
        return Err("is set by the agent; use `port` instead".to_owned());
    }
    Ok(())
}

fn variable(name: &str) -> Result<(), String> {
    let fits = |c: char| c.is_ascii_alphanumeric() || c == '_';
    if name.is_empty() || name.starts_with(|c: char| c.is_ascii_digit()) || !name.chars().all(fits)
    {
        return Err(
            "must be the name of an environment variable, such as DATA_SOURCE_URI".to_owned()
        );
    }
    if name.starts_with("LD_") || name.starts_with("WATCHKEEP_") || name == "GOMEMLIMIT" {
        return Err("cannot be set for an exporter".to_owned());
    }
    Ok(())
}

/// Rejects a name that suggests a secret, because specs and arguments are public.
fn check_not_secret(name: &str) -> Result<(), String> {
    let name = name.to_ascii_lowercase();
    let last = name.rsplit(['.', '-', '_']).next().unwrap_or_default();
    if SECRETIVE.contains(&last) {
        return Err("this belongs in a secret; refer to it in `secrets`".to_owned());
    }
    Ok(())
}

fn setting(value: &str, state: &DeclaredState) -> Result<(), String> {
    if !may_name_secrets(state) && Login::all(value).any(|it| it.secret().is_some()) {
        return Err(
            "an address can name a secret once the cluster's upgrade is finished".to_owned()
        );
    }
    match value.contains(['\0', '\n', '\r']) {
        true => Err("must be one line".to_owned()),
        false => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use watchkeep_model::{Kind, fixture, resource::Key};

    fn error_paths(name: &str, more: Value) -> Vec<String> {
        let mut spec = json!({"program": "mysqld_exporter", "hosts": ["db-1"]});
        let fields = more.as_object().unwrap().clone();
        spec.as_object_mut().unwrap().extend(fields);
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Project, "shop", json!({"environment": "production"}));
        let key = Key { kind: Kind::Exporter, name: name.parse().unwrap() };
        let mut findings = Findings::of(&key);
        check(name, &serde_json::from_value(spec).unwrap(), &state, &mut findings);
        let base = format!("{key}/");
        let paths = findings.into_errors().into_iter().map(|error| error.path);
        paths.map(|path| path.trim_start_matches(&base).to_owned()).collect()
    }

    #[test]
    fn a_complete_exporter_is_accepted() {
        let more = json!({
            "port": 9104,
            "matchers": ["role=\"db\""],
            "parameters": {"mysqld.address": "127.0.0.1:3306", "config.file": "own.yml"},
            "environment": {"DATA_SOURCE_URI": "127.0.0.1:5432/postgres?sslmode=disable"},
            "secrets": [
                {"secret": "mysql", "variable": "MYSQLD_EXPORTER_PASSWORD"},
                {"secret": "cnf", "parameter": "config.file"},
            ],
            "project": "shop",
            "labels": {"tier": "back"},
            "asks": {"path": "/probe", "targets": ["db-2:3306"], "params": {"auth_module": "x"}},
        });
        assert_eq!(error_paths("mysql", more), [""; 0]);
    }

    #[test]
    fn what_cannot_work_or_would_show_a_password_is_refused() {
        let probe = |mut asks: serde_json::Value| {
            (asks["path"], asks["targets"]) =
                (json!("/probe"), json!([asks["targets"].as_str().unwrap_or("a:1")]));
            json!({"program": "blackbox_exporter", "asks": asks})
        };
        for (more, path) in [
            (json!({"program": "../sh"}), "spec/program"),
            (json!({"hosts": []}), "spec/hosts"),
            (json!({"matchers": ["role"]}), "spec/matchers/0"),
            (json!({"port": 0}), "spec/port"),
            (json!({"moved_from": "a:b"}), "spec/moved_from"),
            (json!({"parameters": {"--x": ""}}), "spec/parameters/--x"),
            (
                json!({"parameters": {"web.listen-address": ":1"}}),
                "spec/parameters/web.listen-address",
            ),
            (json!({"parameters": {"redis.password": "x"}}), "spec/parameters/redis.password"),
            (
                json!({"environment": {"DATA_SOURCE_PASS": "x"}}),
                "spec/environment/DATA_SOURCE_PASS",
            ),
            (json!({"environment": {"LD_PRELOAD": "x"}}), "spec/environment/LD_PRELOAD"),
            (json!({"environment": {"A": "x\ny"}}), "spec/environment/A"),
            (json!({"secrets": [{"secret": "s"}]}), "spec/secrets/0"),
            (
                json!({"secrets": [{"secret": "s", "variable": "A"}], "environment": {"A": "x"}}),
                "spec/secrets/0",
            ),
            (json!({"labels": {"instance": "x"}}), "spec/labels/instance"),
            (json!({"asks": {"path": "snmp", "targets": ["a"]}}), "spec/asks/path"),
            (json!({"asks": {"path": "/snmp?x=y", "targets": ["a"]}}), "spec/asks/path"),
            (json!({"asks": {"path": "/snmp", "targets": []}}), "spec/asks/targets"),
            (json!({"asks": {"path": "/snmp", "targets": ["a b"]}}), "spec/asks/targets/0"),
            (
                json!({"asks": {"path": "/snmp", "targets": ["a"], "params": {"target": "b"}}}),
                "spec/asks/params/target",
            ),
            (
                json!({"asks": {"path": "/snmp", "targets": ["a"]}, "labels": {"via": "x"}}),
                "spec/labels/via",
            ),
            (probe(json!({"job": "blackbox-tcp", "targets": "a"})), "spec/asks/targets/0"),
            (probe(json!({"job": "blackbox-http", "targets": "ftp://a"})), "spec/asks/targets/0"),
            (probe(json!({"job": "node"})), "spec/asks/job"),
            (probe(json!({"job": "blackbox-tcp", "params": {"module": "own"}})), "spec/asks/job"),
            (probe(json!({"job": "blackbox-tcp", "check": {}})), "spec/asks/check"),
            (
                probe(json!({"job": "blackbox-http", "check": {"method": "FLY"}})),
                "spec/asks/check/method",
            ),
            (json!({"labels": {"project": "shop"}}), "spec/labels/project"),
            (json!({"labels": {"environment": "x"}, "project": "shop"}), "spec/labels/environment"),
        ] {
            assert_eq!(error_paths("mysql", more.clone()), [path], "{more}");
        }
        assert_eq!(error_paths("node_exporter", json!({})), ["name"]);
    }

    #[test]
    fn a_check_takes_its_name_and_nothing_else() {
        let check = |parameters: Value| {
            error_paths("raid", json!({"program": "agent_check", "parameters": parameters}))
        };
        assert_eq!(check(json!({"check": "raid"})), [""; 0]);
        for parameters in
            [json!({}), json!({"check": "../raid"}), json!({"check": "raid", "w": "1"})]
        {
            assert_eq!(check(parameters).len(), 1);
        }
    }
}
