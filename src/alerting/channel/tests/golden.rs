//! Compares rendered messages with `tests/golden/messages`. `BLESS=1` rewrites the files; review the diff.

use super::open_channel;
use crate::{
    alert::Status,
    mail::content,
    message::{AlertMonitor, AlertView, Escalation, Message},
    testing::{
        dingtalk::{self, Requirements, Robot},
        messages::{alert, linked, message},
        services::twilio,
    },
};
use futures_util::future::join_all;
use serde_json::json;
use std::path::Path;
use watchkeep_model::{UnixMs, language::Language};

fn on(host: &str, name: &str, severity: &str, summary: &str) -> AlertView {
    let mut alert = linked(alert(name, severity));
    alert.labels.insert("instance".into(), format!("{host}:9100"));
    alert.labels.insert("project".into(), "shop".into());
    alert.annotations.insert("summary".into(), summary.into());
    alert.generator_url = "https://wk.example/prometheus/graph?g0.expr=free+%3C+5".into();
    alert
}

pub(super) fn resolved(mut alert: AlertView) -> AlertView {
    alert.status = Status::Resolved;
    alert.ends_at = Some(UnixMs(alert.starts_at.0 + 14 * 60_000));
    alert.extras.acknowledge_url = None;
    alert
}

/// A pack's alert, whose first check failed two minutes before it fired.
fn website(title: &str, language: Language) -> AlertView {
    let name = title.to_lowercase();
    let summary = crate::words::with_text(language, title, "HTTP 500");
    let mut alert = on(&name, "WebsiteDown", "critical", &summary);
    let condition = if language == Language::Zh { "网站不可用" } else { "Website is down" };
    let extras = &mut alert.extras;
    extras.monitor = Some(AlertMonitor { id: format!("target:{name}:1"), title: title.to_owned() });
    extras.condition = Some(condition.to_owned());
    extras.failing_since = Some(UnixMs(alert.starts_at.0 - 120_000));
    (extras.has_stock_summary, extras.is_own) = (true, true);
    alert
}

fn cases(language: Language) -> [(&'static str, Message); 8] {
    let [full, description, down, slow] = match language {
        Language::En => [
            "/data has 0.2 % free",
            "Writes fail once it is full.",
            "The host does not answer",
            "Requests take 4 s",
        ],
        Language::Zh => ["/data 只剩 0.2%", "写满后将无法写入。", "主机没有响应", "请求耗时 4 秒"],
    };
    let mut disk = on("db-1", "DiskFull", "critical", full);
    disk.annotations.insert("description".into(), description.into());
    disk.annotations.insert("value".into(), "0.2".into());
    let mut escalation = message(vec![disk.clone()]);
    let notified = vec!["shop".to_owned(), "ann".to_owned()];
    escalation.data.escalation = Some(Escalation { notified, waited_ms: 15 * 60_000 });
    let down = |host| on(host, "HostDown", "critical", down);
    let slow = [177, 10, 2, 57, 31, 9, 100]
        .map(|n| on(&format!("app-{n}"), "SlowRequests", "warning", slow));
    let digest = slow.into_iter().chain([
        resolved(down("web-3")),
        down("web-10"),
        down("web-2"),
        disk.clone(),
    ]);
    [
        ("firing", message(vec![disk.clone()])),
        ("resolved", message(vec![resolved(disk.clone())])),
        ("escalation", escalation),
        ("group", message(vec![down("web-10"), down("web-2")])),
        ("digest", message(digest.collect())),
        ("monitor", message(vec![website("Checkout", language)])),
        ("monitor resolved", message(vec![resolved(website("Checkout", language))])),
        ("monitors", message(vec![website("Checkout", language), website("Search", language)])),
    ]
}

async fn chat(message: &Message, language: Language) -> String {
    let robot = Robot::start(Requirements::default()).await;
    let spec = json!({"type": "dingtalk-robot", "url": robot.url(), "token_secret": "token",
        "sign_secret": "sign", "language": language});
    let secrets = [("token", dingtalk::TOKEN), ("sign", dingtalk::SECRET)];
    open_channel(spec, robot.addr, &secrets).send(message).await;
    let shown = robot.shown().remove(0);
    let card = &shown[shown["msgtype"].as_str().unwrap()];
    let buttons = card["btns"].as_array().into_iter().flatten();
    let buttons: String =
        buttons.map(|it| format!("\nButton: {}", it["title"].as_str().unwrap())).collect();
    format!("Title: {}{buttons}\n\n{}", card["title"].as_str().unwrap(), dingtalk::text(&shown))
}

/// The `field` of what a channel of Twilio sends.
async fn phone(kind: &str, field: &str, message: &Message, language: Language) -> String {
    let service = twilio::start().await;
    let spec = json!({"type": kind, "url": service.url(""), "account": twilio::ACCOUNT,
        "token_secret": "token", "from": twilio::OWN, "to": [twilio::PERSON],
        "language": language, "send_resolved": true});
    let mut message = message.clone();
    message.data.to = twilio::PERSON.to_owned();
    open_channel(spec, service.addr, &[("token", twilio::TOKEN)]).send(&message).await;
    service.shown()[0][field].as_str().unwrap().to_owned()
}

async fn render(medium: &str, message: &Message, language: Language) -> String {
    match medium {
        "chat" => chat(message, language).await,
        "mail" => {
            let subject = content::subject(&message.data, language);
            let text = content::text(&message.data, language);
            format!("Subject: {subject}\n\n{}", text.replace('\r', "").trim_end())
        }
        "sms" => phone("twilio-sms", "Body", message, language).await,
        _ => phone("twilio-voice", "Twiml", message, language).await,
    }
}

async fn compare(medium: &str, language: Language) {
    let sections = cases(language).map(|(case, message)| async move {
        format!("==== {case}\n{}\n", render(medium, &message, language).await)
    });
    let actual = join_all(sections).await.join("\n");
    assert_file(&format!("{medium}.{}.txt", language.as_str()), &actual);
}

pub(super) fn assert_file(name: &str, actual: &str) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/golden/messages");
    let file = folder.join(name);
    if std::env::var_os("BLESS").is_some() {
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        #[expect(
            clippy::disallowed_methods,
            reason = "a golden file of the tree, not state of a node"
        )]
        std::fs::write(&file, actual).unwrap();
    }
    let expected = std::fs::read_to_string(&file).unwrap();
    assert_eq!(actual, expected, "{} differs; BLESS=1 accepts it", file.display());
}

#[tokio::test]
async fn messages_read_as_in_the_golden_files() {
    let media = ["chat", "mail", "sms", "call"].into_iter();
    let files = media
        .flat_map(|medium| [Language::En, Language::Zh].map(|language| compare(medium, language)));
    join_all(files).await;
}
