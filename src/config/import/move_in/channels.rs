//! Settings of receivers that decide who is notified, or how urgently.

use super::{Import, site, sources};
use serde_json::json;
use watchkeep_model::Kind;

fn receiver(global: &str, service: &str, fields: &str) -> Import {
    let required = match service {
        "slack" => "api_url: 'https://chat.example/'",
        "telegram" => "bot_token: t, chat_id: 1",
        "pagerduty" => "routing_key: k",
        "email" => "to: a@shop.example, from: b@shop.example, smarthost: 'localhost:25'",
        _ => "webhook_url: 'https://chat.example/'",
    };
    let text = format!(
        "global: {{{global}}}\nroute: {{receiver: a}}\nreceivers: [{{name: a, {service}_configs: [{{{required}, {fields}}}]}}]"
    );
    Import::new(&sources(&[("alertmanager.yml", text.as_str())]), Some("old"), &site())
}

#[test]
#[ignore = "needs WATCHKEEP_TEST_SETUPS: run scripts/test"]
fn the_room_the_severity_and_silent_messages_are_carried_over() {
    let slack = Import::setup("more/08-slack-channel", None);
    let pager = Import::setup("more/16-setting-called-text", None);
    let telegram =
        receiver("", "telegram", "disable_notifications: true, message: 'mail a@shop.example'");
    for (import, channel, field, value) in [
        (&slack, "web", "channel", json!("#web")),
        (&slack, "db", "channel", json!("#db")),
        (&pager, "pager", "severity", json!("critical")),
        (&telegram, "a", "silent", json!(true)),
    ] {
        assert_eq!(import.problems(), [""; 0]);
        assert_eq!(import.spec(Kind::Channel, channel)[field], value);
    }
}

#[test]
fn a_severity_may_come_from_a_label() {
    for (template, expected) in [
        ("", json!([null, "error"])),
        ("{{- .CommonLabels.severity | toLower -}}", json!(["severity", null])),
        ("{{ (index .Alerts 0).Labels.level }}", json!(["level", null])),
        (r#"{{ or .GroupLabels.level "info" }}"#, json!(["level", "info"])),
        (
            "{{ if .CommonLabels.a }}{{ .CommonLabels.a }}{{ else }}critical{{ end }}",
            json!(["a", "critical"]),
        ),
    ] {
        let import = receiver("", "pagerduty", &format!("severity: '{template}'"));
        let spec = import.spec(Kind::Channel, "a");
        assert_eq!(import.problems(), [""; 0]);
        assert_eq!(json!([spec["severity_label"], spec["severity"]]), expected);
    }
}

#[test]
fn a_setting_that_is_not_just_wording_is_a_problem() {
    for (service, field, value) in [
        ("slack", "channel", "'#{{ .CommonLabels.room }}'"),
        ("slack", "text", "'<!channel> down'"),
        ("discord", "content", "'<@&123>'"),
        ("telegram", "message", "'down @ann'"),
        ("mattermost", "priority", "{priority: urgent}"),
        ("msteamsv2", "added_later", "1"),
        ("pagerduty", "severity", r#"'{{ template "level" . }}'"#),
    ] {
        let import = receiver("", service, &format!("{field}: {value}"));
        let problems = import.problems();
        assert!(
            matches!(problems[..], [it] if it.contains(&format!("0/{field}"))),
            "{field}: {problems:?}"
        );
        assert!(import.after.get(Kind::Channel, "a").is_some(), "`--partial` keeps the channel");
    }
}

#[test]
fn mail_with_tls_says_what_its_certificate_needs() {
    for has_tls in [true, false] {
        let global = "smtp_tls_config: {insecure_skip_verify: true}";
        let import = receiver(global, "email", &format!("require_tls: {has_tls}"));
        assert!(import.has_note("moves to old"));
        assert_eq!(import.has_note("its certificate"), has_tls);
        assert_eq!(import.problems().len(), usize::from(has_tls));
    }
}

#[test]
fn a_mention_in_a_template_file_is_a_problem() {
    let config = "templates: ['*.tmpl']\nroute: {receiver: a}
receivers: [{name: a, slack_configs: [{api_url: 'https://chat.example/'}]}]";
    for (body, expected) in [("<!here>", 1), ("@ann", 1), ("<!DOCTYPE html> @media print", 0)] {
        let template = ["{{ define \"a\" }}", body, "{{ end }}"].join("\n");
        let import = Import::of(&[("alertmanager.yml", config), ("a.tmpl", &template)]);
        assert_eq!(import.problems().len(), expected, "{body}");
    }
}
