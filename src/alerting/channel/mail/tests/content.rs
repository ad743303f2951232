//! The headers and bodies of mails.

use super::scripted::message;
use crate::{
    alert::Status,
    mail::content::{html, mail, text},
    message::{MAX_ITEMS, Message, NotificationKind},
    testing::messages::{linked, pictured, pushed},
};
use data_encoding::BASE64;
use watchkeep_model::{UnixMs, language::Language};

fn header(mail: &str, name: &str) -> Vec<String> {
    let unfolded = mail.replace("\r\n ", " ").replace("\r\n\t", " ");
    let head = unfolded.lines().take_while(|line| !line.is_empty());
    let prefix = format!("{name}: ");
    head.filter_map(|line| line.strip_prefix(&prefix).map(str::to_owned)).collect()
}

fn written(message: &Message) -> String {
    let from = "Watchkeep <alerts@example.org>".parse().unwrap();
    let to = "ops@example.org".parse().unwrap();
    String::from_utf8(mail(message, &from, &to, Language::En)).unwrap()
}

#[test]
fn the_same_delivery_has_the_same_message_id_and_one_thread_with_its_end() {
    let firing = message("ops@example.org");
    let mut resolved = firing.clone();
    resolved.data.id = "msg_2".into();
    resolved.data.about = NotificationKind::Resolved;
    resolved.data.status = Status::Resolved;
    resolved.data.alerts[0].status = Status::Resolved;
    resolved.data.alerts[0].ends_at = Some(UnixMs(1_800_000_000_000));
    let one = written(&firing);
    let again = written(&firing);
    let end = written(&resolved);
    assert_eq!(header(&one, "Message-ID"), ["<msg_1@example.org>"]);
    assert_eq!(header(&one, "Message-ID"), header(&again, "Message-ID"));
    assert_ne!(header(&one, "Message-ID"), header(&end, "Message-ID"));
    assert_eq!(header(&one, "References"), ["<episode.00000000000000f1.1@example.org>"]);
    assert_eq!(header(&one, "References"), header(&end, "References"));
    assert_eq!(header(&one, "In-Reply-To"), header(&end, "In-Reply-To"));
    assert_eq!(header(&one, "Subject"), ["[critical] DiskFull: db-01 is full (shop)"]);
    assert_eq!(header(&end, "Subject"), ["[resolved] DiskFull: db-01 is full (shop)"]);
    assert_eq!(header(&one, "Auto-Submitted"), ["auto-generated"]);
    assert_eq!((header(&one, "X-Priority").len(), header(&end, "X-Priority").len()), (1, 0));
    assert_eq!(
        (header(&one, "Date").len(), header(&one, "To")),
        (1, vec!["<ops@example.org>".into()])
    );
}

#[test]
fn alert_texts_cannot_inject_headers_or_html() {
    let mut message = message("ops@example.org");
    let labels = &mut message.data.alerts[0].labels;
    labels.insert("alertname".into(), "Evil\r\nBcc: all@example.org".into());
    labels.insert("note".into(), "<script>alert(1)</script> \"&".into());
    message.data.receiver = "ops\r\nX-Forged: 1".into();
    message.data.alerts[0].generator_url = "javascript:alert(1)".into();
    let mail = written(&message);
    assert_eq!((header(&mail, "Bcc").len(), header(&mail, "X-Forged").len()), (0, 0));
    assert!(header(&mail, "Subject")[0].contains("Bcc: all"), "{:?}", header(&mail, "Subject"));
    let html = html(&message.data, Language::En);
    assert!(!html.contains("<script>") && html.contains("&lt;script&gt;"), "{html}");
    assert!(!html.contains("href"), "{html}");
}

/// Some servers take a bare CR or LF for a line break, and lettre does not escape a dot that follows one.
#[test]
fn a_mail_has_no_bare_cr_or_lf() {
    let ends = "full\r.\rRSET\r\n.\r\nRSET\n.\nRSET";
    let mut alerts = message("ops@example.org").data.alerts;
    alerts[0].labels.insert("alertname".into(), ends.into());
    alerts[0].annotations.insert(ends.into(), ends.into());
    let mut program = pushed(ends, ends);
    let link = "a\r.\rb: https://backup.example/42";
    program.annotations.insert("description".into(), link.into());
    for alert in [alerts.remove(0), program] {
        let mut message = message("ops@example.org");
        message.data.alerts = vec![alert];
        let mail = written(&message);
        let halves = mail.replace("\r\n", "");
        assert!(!halves.contains(['\r', '\n']), "{mail:?}");
    }
}

#[test]
fn a_chinese_subject_is_encoded_and_no_line_is_too_long() {
    let mut message = message("ops@example.org");
    let labels = &mut message.data.alerts[0].labels;
    labels.insert("alertname".into(), "磁盘空间不足".into());
    message.data.alerts[0].annotations.insert("summary".into(), "值".repeat(3_000));
    let text = written(&message);
    let expected = format!("[critical] 磁盘空间不足: {}… (shop)", "值".repeat(99));
    assert_eq!(read(&header(&text, "Subject")[0]), expected);
    assert!(text.is_ascii());
    assert!(text.split("\r\n").all(|line| line.len() <= 998));
    assert!(text.find("text/plain").unwrap() < text.find("text/html").unwrap());
}

/// Decodes a header of encoded words (RFC 2047). Spaces between them are dropped.
fn read(header: &str) -> String {
    let decoded = |word: &str| match word.split('?').collect::<Vec<_>>()[..] {
        ["=", "utf-8", "B" | "b", text, "="] => BASE64.decode(text.as_bytes()).unwrap(),
        ["=", "utf-8", "Q" | "q", text, "="] => {
            let text = text.replace('%', "%25").replace('_', " ").replace('=', "%");
            percent_encoding::percent_decode_str(&text).collect()
        }
        _ => panic!("{word} of {header} is not encoded"),
    };
    header.split(' ').map(|word| String::from_utf8(decoded(word)).unwrap()).collect()
}

#[test]
fn a_long_subject_in_ascii_is_not_encoded_and_a_name_is() {
    let title = "The backup of the orders has ended, and so has that of the stock, and that of all customers";
    let mut message = message("ops@example.org");
    message.data.alerts = vec![pushed(title, "done")];
    let from = "监控 <alerts@example.org>";
    let to = "\"Ops, night\" <ops@example.org>";
    let mail = mail(&message, &from.parse().unwrap(), &to.parse().unwrap(), Language::En);
    let mail = String::from_utf8(mail).unwrap();
    assert_eq!(
        (header(&mail, "Subject"), header(&mail, "To")),
        (vec![title.into()], vec![to.into()])
    );
    let sender = header(&mail, "From").remove(0);
    assert_eq!(sender.strip_suffix(" <alerts@example.org>").map(read).as_deref(), Some("监控"));
}

#[test]
fn a_subject_is_read_as_it_was_written() {
    let title = "[严重] db-01 磁盘 95%";
    assert_eq!(read("=?utf-8?b?W+S4pemHjV0gZGItMDEg56OB55uYIDk1JQ==?="), title);
    let mut message = message("ops@example.org");
    message.data.alerts = vec![pushed(title, "95%")];
    assert_eq!(read(&header(&written(&message), "Subject")[0]), title);
}

#[test]
fn a_digest_names_every_alert_in_a_line() {
    let mut message = message("ops@example.org");
    let alert = message.data.alerts[0].clone();
    message.data.alerts = vec![linked(alert); MAX_ITEMS];
    for (n, alert) in message.data.alerts.iter_mut().rev().enumerate() {
        alert.labels.insert("instance".into(), format!("app-{n}"));
    }
    message.data.omitted = 4;
    message.data.merged = 2;
    let text = text(&message.data, Language::En);
    assert!(text.contains("4 more alerts are not shown"), "{text}");
    assert!(text.contains("2 further notifications were merged into this one"), "{text}");
    assert!(text.starts_with("CRITICAL 504 alerts: DiskFull on 500 hosts"), "{text}");
    let lines: Vec<&str> = text.lines().filter(|line| line.starts_with("  - ")).collect();
    let expected = (0..MAX_ITEMS).map(|n| format!("  - app-{n}"));
    assert_eq!(text.matches("db-01 is full").count(), 1, "{text}");
    assert_eq!(lines, expected.collect::<Vec<_>>());
    let html = html(&message.data, Language::En);
    assert_eq!(html.matches("\">app-").count(), MAX_ITEMS);
    assert!(html.len() < 100_000, "Gmail clips longer mails");
}

#[test]
fn a_test_says_so_and_starts_no_thread() {
    let mut message = message("ops@example.org");
    message.data.test = true;
    let mail = written(&message);
    assert!(header(&mail, "Subject")[0].starts_with("[test] "));
    assert_eq!(header(&mail, "References").len(), 0);
    assert!(text(&message.data, Language::En).starts_with("TEST: "));
}

#[test]
fn a_chinese_mail_is_translated_except_for_the_texts_of_rules() {
    let mut message = message("ops@example.org");
    let data = &mut message.data;
    data.alerts = vec![data.alerts[0].clone(); 2];
    data.alerts[0].ends_at = Some(UnixMs(1_700_000_060_000));
    (data.omitted, data.merged, data.truncated_alerts, data.local) = (1, 2, 3, true);
    for shown in [text(&message.data, Language::Zh), html(&message.data, Language::Zh)] {
        for word in ["严重 6 条告警", "开始于 ", "结束于 ", "另有 1 条", "另有 2 条", "3 条告警"]
        {
            assert!(shown.contains(word), "{word}: {shown}");
        }
        assert!(shown.contains("db-01 is full") && shown.contains("DiskFull"), "{shown}");
        for english in
            ["critical", "cluster", "since ", "over at", "labels:", "Expression", "alerts", "node"]
        {
            assert!(!shown.contains(english), "{english}: {shown}");
        }
    }
    message.data.test = true;
    assert!(text(&message.data, Language::Zh).starts_with("测试："));
}

#[test]
fn the_acknowledge_button_comes_first_and_the_acknowledging_user_is_named() {
    let mut message = message("ops@example.org");
    message.data.alerts[0] = linked(message.data.alerts[0].clone());
    let shown = text(&message.data, Language::En);
    let links = "  Acknowledge: https://wk.example/ack?t=AAAA\r\n  \
                 Details: https://wk.example/alerts/00000000000000f1\r\n  \
                 Graph: http://prometheus/graph\r\n";
    assert!(shown.contains(links), "{shown}");
    assert!(shown.contains("\nsince 2023-11-14 22:13:20 UTC\r\n"), "{shown}");
    let shown = html(&message.data, Language::En);
    let button = shown.find("<a href=\"https://wk.example/ack?t=AAAA\" style=").unwrap();
    assert!(button < shown.find("Details</a>").unwrap(), "{shown}");
    message.data.alerts[0].extras.acknowledged_by = Some("Ann <Li>".into());
    let shown = html(&message.data, Language::En);
    assert!(shown.contains("UTC, Ann &lt;Li&gt; is handling it"), "{shown}");
}

#[test]
fn a_message_of_a_program_is_its_title_and_its_text() {
    let mut message = message("ops@example.org");
    message.data.alerts = vec![pushed("Backup done", "db-1  12 GB\ndb-2  3 GB")];
    assert_eq!(header(&written(&message), "Subject"), ["Backup done"]);
    let expected = "Backup done\r\n\r\ntoken/backup, 2023-11-14 22:13:20 UTC\r\n  \
                  db-1  12 GB\r\n    db-2  3 GB\r\n  Log: https://backup.example/42\r\n\
                  \r\nSent to ops by cluster lab\r\n";
    assert_eq!(text(&message.data, Language::En), expected);
    let shown = html(&message.data, Language::Zh);
    assert!(!shown.contains("告警") && shown.contains("db-1  12 GB<br>db-2"), "{shown}");
}

#[test]
fn a_picture_follows_its_alert_and_has_alt_text() {
    let mut message = message("ops@example.org");
    message.data.alerts[0] = pictured(message.data.alerts[0].clone());
    let shown = html(&message.data, Language::Zh);
    let image = "<img src=\"cid:msg_1.graph@watchkeep\" alt=\"最近一小时的图表\"";
    assert!(shown.contains(image), "{shown}");
    let mail = written(&message);
    assert!(mail.contains("multipart/related") && mail.contains("Content-Type: image/png"));
    let (_, file) = mail.split_once("Content-ID: <msg_1.graph@watchkeep>").unwrap();
    let file = file.split("\r\n\r\n").nth(1).unwrap().split("\r\n--").next().unwrap();
    let png = BASE64.decode(file.replace("\r\n", "").as_bytes()).unwrap();
    assert_eq!(Some(&png[..]), message.picture().map(|png| &png[..]));
    let plain = written(&message.without_picture());
    assert!(!plain.contains("image/png") && !plain.contains("cid:"));
}
