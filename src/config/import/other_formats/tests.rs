//! Files that are no lists of hosts.

use crate::{
    FileKind,
    tests::{import_one, shop},
};

#[test]
fn known_formats_are_named_and_give_nothing() {
    for (name, text, format) in [
        ("a.yml", "auths:\n  lan:\n    community: hush\n", "snmp_exporter"),
        (
            "a.yml",
            "if_mib:\n  walk:\n  - 1.3.6.1\n  metrics:\n  - name: x\n    oid: 1.3.6.1\n",
            "snmp_exporter",
        ),
        (
            "a.yml",
            "services:\n  db:\n    image: db:15\n    labels:\n      a: b\n",
            "Docker Compose",
        ),
        (
            "a",
            "# Runs it\n[Unit]\nAfter=network.target\n[Service]\nExecStart=/bin/x\n",
            "systemd unit",
        ),
        ("a.ini", "[server]\nhttp_port = 3000\n[security]\nadmin_password = hush\n", "Grafana"),
        ("grafana.ini", "[users]\nallow_sign_up = false\n", "Grafana"),
        ("a.yml", "apiVersion: 1\ndatasources:\n- name: p\n  url: http://p:9090\n", "provisioning"),
        ("a.yml", "apiVersion: 1\ngroups:\n- name: g\n  rules: []\n", "Grafana's own alerting"),
        ("a.tmpl", "{{ define \"x\" }}\nlabels: {{ .Labels }}\n{{ end }}\n", "Go template"),
        ("docs/README.md", "# Stack\n\n10.0.0.5:9090\n", "documentation"),
        ("setup.md", "# Setup\n\n```\nscrape_configs:\n```\n", "documentation"),
        ("notes.md", "# Notes\n\nWe moved in May.\n", "documentation"),
        ("web-config.yml", "basic_auth_users:\n  ann: hush\n", "web configuration"),
        ("a.yml", "positions: {filename: /p}\nscrape_configs:\n- job_name: logs\n", "Promtail"),
        ("a.yml", "receivers:\n  otlp: {}\nexporters:\n  debug: {}\n", "OpenTelemetry"),
        ("a.yml", "- hosts: all\n  roles:\n  - base\n", "playbook"),
        ("run", "#!/bin/sh\nreboot\n", "script"),
        ("Dockerfile", "FROM base\n", "Dockerfile"),
        ("site.conf", "server {\n  listen 10.0.0.5:80;\n}\n", "nginx"),
        ("defaults", "ARGS=\"--a 10.0.0.5:1\"\nTOKEN=hush\n", "environment variables"),
        ("secrets/smtp_password", "hush\n", "password file"),
    ] {
        let file = import_one(name, text.as_bytes(), &shop());
        assert_eq!(
            (file.kind, file.puts.len(), file.problems.len()),
            (FileKind::Other, 0, 0),
            "{text}"
        );
        let [note] = &file.notes[..] else { panic!("{text}: {:?}", file.notes) };
        assert!(note.message.contains(format), "{text}: {note:?}");
    }
    let image = import_one("graph.png", b"\x89PNG\r\n\x1a\n\0", &shop());
    assert_eq!((image.kind, image.problems.len()), (FileKind::Other, 0));
}

#[test]
fn unknown_formats_are_refused_as_a_whole() {
    for text in [
        "page:\n  timeout: 4s\n  http:\n    method: HEAD\n",
        "server:\n  listen_port: 3100\n  mode: hush\n",
        "database:\n  host: 10.0.0.5\n  port: 5432\n  user: hush\n",
        "host: db\nport: 5432\nuser: hush\n",
        "cluster:\n  peers:\n  - 10.0.0.5:9094\n  mode: fast\n  retries: 3\n",
        "[client]\nuser = hush\nhost = 10.0.0.5\n",
        "[client]\nuser=hush\nhost=10.0.0.5\n",
        "Dear all,\nthe move is on Monday at nine.\nPlease bring the keys with you.\nAnd some boxes too.\nKind regards\n",
        "a8f5f167f44f4964e6c998dee827110c\n",
        r#"{"plugins": ["clock", "pie"]}"#,
        r#"{"dns": ["10.0.0.5"], "debug": true}"#,
        r#"{"links": [{"name": "docs", "url": "https://docs.example/"}]}"#,
        r#"["the first step", "and the next"]"#,
    ] {
        let file = import_one("file", text.as_bytes(), &shop());
        assert!(file.puts.is_empty() && file.notes.is_empty(), "{text}: {file:?}");
        let [problem] = &file.problems[..] else { panic!("{text}: {:?}", file.problems) };
        assert!(problem.message.contains("not recognised"), "{text}: {problem:?}");
    }
}

#[test]
fn a_setting_in_a_list_is_no_host() {
    let file = import_one("list", b"10.0.0.5\n10.0.0.6\n10.0.0.7\nmethod: HEAD\n", &shop());
    let lines: Vec<_> = file.problems.iter().map(|problem| problem.line).collect();
    assert_eq!((lines, file.puts.len()), (vec![Some(4)], 3));
}
