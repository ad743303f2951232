//! A sample message, a channel, and a scripted mail server.

use crate::{
    ChannelDeps,
    alert::Status,
    mail::Mail,
    message::{AlertView, Message, Notification, NotificationKind},
};
use serde_json::{Value, json};
use std::{
    net::SocketAddr,
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, Ordering},
    },
};
use tokio::{
    io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader},
    net::{TcpListener, TcpStream},
};
use watchkeep_base::eventually::eventually;
use watchkeep_egress::outgoing::{Guard, Lookup, LookupError, SecretValue};
use watchkeep_model::{Kind, UnixMs, fixture::Declared, secret::ReadSecretError, spec};

pub(super) fn message(to: &str) -> Message {
    let labels = [("alertname", "DiskFull"), ("severity", "critical"), ("project", "shop")];
    let labels = labels.map(|(name, value)| (name.to_owned(), value.to_owned()));
    let alert = AlertView {
        fingerprint: "00000000000000f1".into(),
        episode: 1,
        status: Status::Firing,
        labels: labels.into(),
        annotations: [("summary".to_owned(), "db-01 is full".to_owned())].into(),
        starts_at: UnixMs(1_700_000_000_000),
        ends_at: None,
        generator_url: "http://prometheus/graph".into(),
        truncated: false,
        flags: Vec::new(),
        extras: Default::default(),
    };
    let data = Notification {
        id: "msg_1".into(),
        cluster: "lab".into(),
        receiver: "ops".into(),
        channel: "mail".into(),
        status: Status::Firing,
        about: NotificationKind::Firing,
        group_labels: Default::default(),
        local: false,
        merged: 0,
        omitted: 0,
        truncated_alerts: 0,
        alerts: vec![alert],
        test: false,
        tries: 0,
        changes: None,
        escalation: None,
        to: to.into(),
    };
    Message { kind: "alert.firing", timestamp: UnixMs(1), data }
}

/// A channel that is allowed to connect to `address`, with `more` fields in its spec. Its password is `hunter2`.
pub(super) fn channel(host: &str, address: SocketAddr, more: Value) -> Mail {
    channel_that_reaches(&[address], host, address, more)
}

/// Like [`channel`], with an explicit allowlist.
pub(super) fn channel_that_reaches(
    allow: &[SocketAddr],
    host: &str,
    address: SocketAddr,
    more: Value,
) -> Mail {
    let mut declared = Declared::new();
    let allow: Vec<String> = allow.iter().map(SocketAddr::to_string).collect();
    let allow = json!({"outgoing": {"allow": allow}});
    declared.put(Kind::Settings, "default", allow);
    let guard = Guard::of(&declared.state());
    let ip = address.ip();
    let lookup: Lookup = Arc::new(move |name| {
        Box::pin(async move {
            if name == "localhost" { Ok(vec![ip]) } else { Err(LookupError::NoSuchName) }
        })
    });
    let secrets: SecretValue = Arc::new(|name| match name {
        "smtp" => Ok(watchkeep_base::redact::Secret::new("hunter2".to_owned())),
        _ => Err(ReadSecretError::NoValue(name.to_owned())),
    });
    let mut spec = json!({
        "type": "mail", "host": host, "port": address.port(), "tls": "none",
        "from": "Watchkeep <alerts@example.org>", "to": ["ops@example.org"], "timeout_seconds": 120,
    });
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let Ok(spec::Channel::Mail(settings)) = serde_json::from_value(spec) else { panic!("mail") };
    Mail::new(settings, ChannelDeps { guard: &guard, lookup: &lookup, secrets: &secrets }).unwrap()
}

/// Responds to each command by the first rule that is a prefix of it, such as `("RCPT", "550 no")`. An empty
/// response closes the connection, and `hang` stops responding. Commands without a rule succeed.
pub(super) struct Scripted {
    pub(super) address: SocketAddr,
    received: Arc<Mutex<Vec<String>>>,
    hangs: Arc<AtomicBool>,
    task: tokio::task::JoinHandle<()>,
}

impl Drop for Scripted {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Scripted {
    pub(super) async fn start(rules: &'static [(&'static str, &'static str)]) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let received = Arc::new(Mutex::new(Vec::new()));
        let hangs = Arc::new(AtomicBool::new(false));
        let log = received.clone();
        let hung = hangs.clone();
        let task = tokio::spawn(async move {
            let mut open = tokio::task::JoinSet::new();
            loop {
                let (stream, _) = listener.accept().await.unwrap();
                open.spawn(talk(stream, rules, log.clone(), hung.clone()));
            }
        });
        Self { address, received, hangs, task }
    }

    /// Waits until a client has reached a `hang` rule.
    pub(super) async fn hangs(&self) {
        eventually("somebody who waits", || self.hangs.load(Ordering::Relaxed)).await;
    }

    /// All lines that clients have sent.
    pub(super) fn received(&self) -> Vec<String> {
        self.received.lock().unwrap().clone()
    }
}

async fn talk(
    stream: TcpStream,
    rules: &'static [(&'static str, &'static str)],
    received: Arc<Mutex<Vec<String>>>,
    hangs: Arc<AtomicBool>,
) {
    let mut stream = BufReader::new(stream);
    let mut line = "GREETING".to_owned();
    loop {
        let rule = rules.iter().find(|(start, _)| line.starts_with(start)).map(|(_, reply)| *reply);
        let reply = match (rule, line.as_str()) {
            (Some(reply), _) => reply,
            (None, "GREETING") => "220 scripted",
            (None, line) if line.starts_with("EHLO") => "250-scripted\r\n250 SIZE 1000000",
            (None, "DATA") => "354 go on",
            (None, _) => "250 ok",
        };
        let in_data = line == "DATA" && reply.starts_with("354");
        match reply {
            "" => return,
            "hang" => {
                hangs.store(true, Ordering::Relaxed);
                return std::future::pending().await;
            }
            reply => {
                let written = stream.write_all(format!("{reply}\r\n").as_bytes()).await;
                if written.is_err() {
                    return;
                }
            }
        }
        loop {
            line.clear();
            match stream.read_line(&mut line).await {
                Ok(0) | Err(_) => return,
                Ok(_) => {}
            }
            line.truncate(line.trim_end().len());
            received.lock().unwrap().push(line.clone());
            if !in_data || line == "." {
                break;
            }
        }
    }
}
