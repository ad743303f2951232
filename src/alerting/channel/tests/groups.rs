//! Groups of alerts that differ only in one label, on every kind of channel.

use super::{golden, open_channel, robot_with};
use crate::{
    mail::content,
    message::{AlertView, FIRST_COMMAND, FIRST_STEP, Message},
    rate_limit,
    testing::{
        messages::{alert, linked, message},
        services::{recorder, syslog::Server},
    },
};
use serde_json::{Value, json};
use watchkeep_model::{language::Language, spec::ChannelKind};

/// The fields of any service that people read, or that identify an alert to a program.
const READABLE: &str = "title text content markdown description message body summary label value \
    Body Twiml TemplateParam TtsParam TemplateParamSet pod dedup_key";

fn pod(n: usize) -> AlertView {
    let mut alert = linked(alert("PodCrashing", "critical"));
    alert.fingerprint = format!("{n:016}");
    alert.extras.is_own = true;
    let pod = format!("api{n:02}");
    let owned = |(name, value): (&str, &str)| (name.to_owned(), value.to_owned());
    alert.labels.extend(
        [("instance", "kube:8080"), ("namespace", "shop"), ("pod", pod.as_str())].map(owned),
    );
    alert.annotations.extend(
        [("summary", "Pod keeps crashing"), ("runbook_url", "https://wiki.example/pods")]
            .map(owned),
    );
    alert
}

fn readable(field: &str, value: &Value) -> Vec<String> {
    match value {
        Value::Object(fields) => fields.iter().flat_map(|(name, it)| readable(name, it)).collect(),
        Value::Array(items) => items.iter().flat_map(|it| readable(field, it)).collect(),
        // Feishu's card is JSON within JSON.
        Value::String(text) if field == "content" && text.starts_with('{') => {
            readable(field, &serde_json::from_str(text).unwrap())
        }
        Value::String(text) if READABLE.split(' ').any(|it| it == field) => {
            text.lines().filter(|it| !it.trim().is_empty()).map(str::to_owned).collect()
        }
        _ => Vec::new(),
    }
}

/// The variables, for kinds that fill in a template.
fn params(kind: ChannelKind) -> Option<Value> {
    match kind {
        ChannelKind::TencentSms | ChannelKind::TencentVoice => {
            Some(json!(["status", "name", "instance"]))
        }
        ChannelKind::AliyunSms | ChannelKind::AliyunVoice | ChannelKind::Wechat => {
            Some(json!({"const1": "status", "thing2": "name", "thing3": "instance"}))
        }
        _ => None,
    }
}

/// What the service gets for each message.
async fn requests(kind: ChannelKind, messages: &[Message]) -> Vec<Value> {
    let service = recorder::start().await;
    let mut more = json!({"send_resolved": true});
    if let Some(params) = params(kind) {
        more["params"] = params;
    }
    let robot = robot_with(kind, service.addr, &more);
    let mut requests = Vec::new();
    for message in messages {
        requests.push(match (&robot, kind) {
            (Some(robot), _) => {
                let outcome = robot.send(message).await;
                service.shown().pop().unwrap_or_else(|| panic!("{kind:?}: {outcome:?}"))
            }
            (None, ChannelKind::Mail) => {
                json!({"text": content::text(&message.data, Language::En)})
            }
            (None, ChannelKind::Syslog) => {
                let server = Server::tcp(None).await;
                let spec =
                    json!({"type": "syslog", "host": "127.0.0.1", "port": server.addr.port()});
                open_channel(spec, server.addr, &[]).send(message).await;
                json!(server.messages(message.data.alerts.len()).await)
            }
            (None, _) => json!(message),
        });
    }
    requests
}

fn assert_named_or_counted(kind: ChannelKind, alerts: &[AlertView], text: &str) {
    let is_named = |it: &&AlertView| {
        text.contains(&it.labels["pod"])
            || kind == ChannelKind::Pagerduty && text.contains(&it.fingerprint)
    };
    let n_named = alerts.iter().filter(is_named).count();
    let n_others = alerts.len() - 1;
    if params(kind).is_none() && kind != ChannelKind::TwilioVoice {
        assert_eq!(n_named, alerts.len(), "{kind:?}: {text}");
        return;
    }
    let is_counted =
        text.contains(&format!("+{n_others}")) || text.contains(&format!("{n_others} more"));
    assert!(text.contains("PodCrashing"), "{kind:?}: {text}");
    assert!(n_others == 0 || n_named == 1 && is_counted, "{kind:?}: {text}");
}

/// Leaves out the lines that repeat two earlier ones but for their digits.
fn compact(lines: &[String]) -> String {
    let shapes: Vec<String> =
        lines.iter().map(|it| it.replace(|c: char| c.is_ascii_digit(), "")).collect();
    let is_repeat = |at: usize| shapes[..at].iter().filter(|it| **it == shapes[at]).count() >= 2;
    let positions: Vec<usize> = (0..lines.len()).collect();
    let run = |run: &[usize]| match run {
        [at] => lines[*at].clone(),
        _ => format!("[{} similar lines]", run.len()),
    };
    positions
        .chunk_by(|a, b| is_repeat(*a) && is_repeat(*b))
        .map(run)
        .collect::<Vec<_>>()
        .join("\n")
}

/// The first message about `alerts`, which are split as the notifier splits them. All messages are checked.
async fn first_message(kind: ChannelKind, alerts: &[AlertView]) -> String {
    let at_once = rate_limit(kind.as_str()).map_or(alerts.len(), |it| it.alerts_at_once);
    let mut messages: Vec<Message> =
        alerts.chunks(at_once).map(|it| message(it.to_vec())).collect();
    messages.iter_mut().for_each(|it| it.data.to = "13800000000".to_owned());
    let texts: Vec<_> = requests(kind, &messages).await.iter().map(|it| readable("", it)).collect();
    for (message, lines) in messages.iter().zip(&texts) {
        assert_named_or_counted(kind, &message.data.alerts, &lines.join("\n"));
    }
    let n = alerts.len();
    let status = alerts[0].status;
    format!("==== {n} {status:?}, message 1 of {}\n{}\n", messages.len(), compact(&texts[0]))
}

#[tokio::test]
async fn every_kind_names_or_counts_each_alert_of_a_group() {
    let files = ChannelKind::ALL.iter().map(|&kind| async move {
        let mut sections = Vec::new();
        for n in [1, 9, 50] {
            let firing: Vec<AlertView> = (1..=n).map(pod).collect();
            let resolved: Vec<AlertView> = firing.iter().cloned().map(golden::resolved).collect();
            sections.push(first_message(kind, &firing).await);
            sections.push(first_message(kind, &resolved).await);
        }
        golden::assert_file(&format!("groups/{}.txt", kind.as_str()), &sections.join("\n"));
    });
    futures_util::future::join_all(files).await;
}

#[tokio::test]
async fn every_kind_without_a_template_has_the_finding_and_no_half_command() {
    let finding = "/data/log/app.log grew by 16 GiB in 42 hours. Written by nginx.service.";
    let mut alert = linked(alert("HostDiskFull", "critical"));
    alert.extras.has_stock_summary = true;
    alert.extras.finding = Some(finding.to_owned());
    alert.annotations.insert("summary".to_owned(), format!("/data on db-1 is full. {finding}"));
    alert.annotations.insert(FIRST_STEP.to_owned(), "Make room.".to_owned());
    let messages = [1, 30_000].map(|n| {
        let mut alert = alert.clone();
        alert.annotations.insert(FIRST_COMMAND.to_owned(), format!("begin {} end", "x".repeat(n)));
        let mut message = message(vec![alert]);
        message.data.to = "13800000000".to_owned();
        message
    });
    for &kind in ChannelKind::ALL.iter().filter(|it| params(**it).is_none()) {
        for request in requests(kind, &messages).await {
            let text = readable("", &request).join("\n");
            assert!(text.contains("app.log") && text.contains("nginx"), "{kind:?}: {text}");
            assert_eq!(text.contains("begin x"), text.contains("x end"), "{kind:?}");
        }
    }
    let mail = content::text(&messages[0].data, Language::En);
    assert!(mail.contains("First step: Make room.") && mail.contains("begin x end"), "{mail}");
    assert_eq!(mail.matches("is full").count(), 1, "{mail}");
}
