//! Files that lie beside a monitoring set-up and have nothing to import. They are named in a note, so
//! that a whole folder can be imported; a file that is not known at all is refused.

use super::{
    FileKind, Upload,
    alertmanager::{has_chat_templates, has_mention},
    report::FileRead,
    targets::is_secret,
};
use std::collections::BTreeSet;
use watchkeep_admission::code::Code;

pub(super) const UNKNOWN: &str = "this format is not recognised: it is not a list of hosts, a rule \
    file, a dashboard, or a configuration of Prometheus or Alertmanager";

const DOCUMENTATION: &str = "documentation";
const SCRIPT: &str = "a script";
const GRAFANA: &str = "a configuration of Grafana";
const TEMPLATE: &str = "a Go template (Watchkeep writes its own messages and pages)";
const IMAGE: &str = "an image";

/// By the name without `.md`, `.txt` or `.rst`, in lower case.
const NAMES: [(&[&str], &str); 7] = [
    (&["readme", "changelog", "contributing", "notice", "authors", "todo"], DOCUMENTATION),
    (&["license", "licence", "copying"], "a licence"),
    (&["makefile", "justfile", "jenkinsfile", "vagrantfile", "procfile"], SCRIPT),
    (&["requirements", "version", "codeowners", "ansible.cfg"], "a file of a development tool"),
    (&["grafana.ini", "defaults.ini", "ldap.toml"], GRAFANA),
    (&["caddyfile"], "a configuration of Caddy"),
    (&["htpasswd"], "a password file"),
];

const EXTENSIONS: [(&[&str], &str); 4] = [
    (&["sh", "bash", "ps1", "bat", "py"], SCRIPT),
    (&["tf", "tfvars"], "a file of Terraform"),
    (&["jsonnet", "libsonnet"], "Jsonnet (import the files that it generates)"),
    (&["svg", "drawio"], IMAGE),
];

/// YAML that has all of these keys at its top level.
const TOP_KEYS: [(&[&str], &str); 15] = [
    (&["tls_server_config"], WEB_CONFIG),
    (&["http_server_config"], WEB_CONFIG),
    (&["basic_auth_users"], WEB_CONFIG),
    (&["auths"], SNMP),
    (&["datasources"], PROVISIONING),
    (&["apiVersion", "providers"], PROVISIONING),
    (&["scrape_configs", "positions"], PROMTAIL),
    (&["scrape_configs", "clients"], PROMTAIL),
    (&["schema_config"], "a configuration of Loki"),
    (&["distributor"], "a configuration of Tempo or Mimir"),
    (&["receivers", "exporters"], "a configuration of the OpenTelemetry Collector"),
    (&["process_names"], "a configuration of process-exporter (see `watchkeep monitor process`)"),
    (&["type", "config"], "a configuration of an object store for Thanos"),
    (&["apiVersion", "name", "version"], "the description of a Helm chart"),
    (&["on", "jobs"], "a CI workflow"),
];
const WEB_CONFIG: &str = "a web configuration of Prometheus or an exporter";
const SNMP: &str = "a configuration of snmp_exporter (see `watchkeep monitor snmp`)";
const PROVISIONING: &str = "a provisioning file of Grafana";
const PROMTAIL: &str = "a configuration of Promtail";

/// Notes what a text is, if it is one of these formats, and returns whether it is.
pub(super) fn note_text(text: &str, file: &mut FileRead) -> bool {
    let top = text.lines().filter(|line| line.starts_with(|c: char| c.is_ascii_alphabetic()));
    let keys: BTreeSet<&str> = top.filter_map(|line| Some(line.split_once(':')?.0)).collect();
    // A text within such a file may have any lines.
    let may_import =
        ["kind", "groups", "scrape_configs", "route"].iter().any(|it| keys.contains(it));
    let format = by_name(&file.file, text)
        .or_else(|| by_keys(text, &keys))
        .or_else(|| if may_import { None } else { by_lines(text) });
    format.map(|format| note(format, file)).is_some()
}

/// A mention in a template of Alertmanager decides who is woken.
pub(super) fn report_mention(text: &str, upload: &Upload, file: &mut FileRead) {
    if file.notes.iter().any(|it| it.message.contains(TEMPLATE))
        && upload.files().iter().flat_map(|it| &it.document).any(has_chat_templates)
        && let Some((_, line)) = text.lines().zip(1..).find(|it| has_mention(&format!(" {}", it.0)))
    {
        file.kind = FileKind::Alertmanager;
        let message = "a mention in a template: leave this file out, and set `mention` of the channel after the import";
        file.problem(line, Code::NotSupported, message);
    }
}

/// The note for an image.
pub(super) fn image(name: &str, bytes: &[u8]) -> Option<FileRead> {
    let starts: [&[u8]; 4] = [b"\x89PNG", b"\xff\xd8\xff", b"GIF87a", b"GIF89a"];
    starts.iter().any(|start| bytes.starts_with(start)).then(|| {
        let mut file = FileRead::new(name, FileKind::Other, "binary");
        note(IMAGE, &mut file);
        file
    })
}

/// Refuses a text that is no list of hosts. Markdown is documentation unless it is such a list.
pub(super) fn refuse(file: &mut FileRead) {
    if matches!(extension(&base_name(&file.file)), "md" | "rst") {
        note(DOCUMENTATION, file);
    } else {
        file.kind = FileKind::Other;
        file.problem(0, Code::Malformed, UNKNOWN);
    }
}

fn note(format: &str, file: &mut FileRead) {
    file.kind = FileKind::Other;
    file.note(0, format!("this is {format}: nothing of it is imported"));
}

fn base_name(path: &str) -> String {
    path.rsplit(['/', '\\']).next().unwrap_or_default().to_lowercase()
}

fn extension(name: &str) -> &str {
    name.rsplit_once('.').map_or("", |(_, extension)| extension)
}

/// Formats that have no distinctive syntax, or that quote other formats, are detected by file name.
fn by_name(path: &str, text: &str) -> Option<&'static str> {
    let name = base_name(path);
    let extension = extension(&name);
    let is_text = matches!(extension, "md" | "txt" | "rst");
    let stem = name.rsplit_once('.').filter(|_| is_text).map_or(name.as_str(), |(stem, _)| stem);
    let is_fence = |line: &str| line.starts_with("```");
    let quotes_code = !is_fence(text.trim_start()) && text.lines().any(is_fence);
    if (is_text && stem.starts_with("readme")) || (extension == "md" && quotes_code) {
        return Some(DOCUMENTATION);
    }
    if is_secret(stem)
        && text.split_whitespace().take(2).count() == 1
        && !text.starts_with(['[', '{'])
    {
        return Some("a password file that no configuration names");
    }
    let named = NAMES.iter().find(|(names, _)| names.contains(&stem));
    named.or_else(|| EXTENSIONS.iter().find(|(all, _)| all.contains(&extension))).map(|it| it.1)
}

fn by_keys(text: &str, keys: &BTreeSet<&str>) -> Option<&'static str> {
    let has = |key: &str| keys.contains(key);
    // Objects of Kubernetes, Helm values and Compose files may have whole configurations inside.
    let has_nested =
        [" scrape_configs:", " groups:", " route:"].iter().any(|key| text.contains(key));
    if has("kind") {
        None
    } else if text.lines().any(|line| line.trim_end() == "apiVersion: 1") {
        Some(if has("groups") || has("contactPoints") || has("policies") {
            "a provisioning file of Grafana's own alerting, whose rules do not run here"
        } else {
            PROVISIONING
        })
    } else if has_nested {
        None
    } else if has("services") && (text.contains(" image:") || text.contains(" build:")) {
        Some("a file of Docker Compose")
    } else if text.contains("  walk:") && (has("modules") || text.contains(" oid:")) {
        Some(SNMP)
    } else {
        TOP_KEYS.iter().find(|(all, _)| all.iter().all(|key| has(key))).map(|it| it.1)
    }
}

fn by_lines(text: &str) -> Option<&'static str> {
    let is = |wanted: &str| text.lines().any(|line| line.trim() == wanted);
    let starts =
        |starts: &[&str]| text.lines().any(|line| starts.iter().any(|it| line.starts_with(it)));
    let code = || text.lines().map(str::trim).filter(|it| !it.is_empty() && !it.starts_with('#'));
    let first = code().next()?;
    let is_variable = |line: &str| {
        let name = line.trim_start_matches("export ").split_once('=').map(|(name, _)| name);
        name.is_some_and(|name| name.chars().all(|c| matches!(c, 'A'..='Z' | '0'..='9' | '_')))
    };
    let has_grafana_keys = starts(&["http_port =", "root_url =", "admin_password ="])
        && (is("[server]") || is("[security]"))
        && !text.contains(":vars]");
    if text.starts_with("#!") {
        Some(SCRIPT)
    } else if ["[Unit]", "[Service]", "[Timer]"].contains(&first) {
        Some("a systemd unit")
    } else if starts(&["{{ define ", "{{- define ", "{{define ", "{{ template \"head\""]) {
        Some(TEMPLATE)
    } else if is("[auth.anonymous]") || has_grafana_keys {
        Some(GRAFANA)
    } else if first.starts_with("FROM ") || (first.starts_with("ARG ") && starts(&["FROM "])) {
        Some("a Dockerfile")
    } else if is("server {") || is("http {") {
        Some("a configuration of nginx")
    } else if starts(&["- hosts:", "- name:"])
        && (is("tasks:") || is("roles:") || text.contains(" ansible.builtin."))
    {
        Some("a playbook of Ansible (import its inventory instead)")
    } else if code().all(is_variable) {
        Some("a file of environment variables")
    } else {
        None
    }
}

#[cfg(test)]
mod tests;
