//! Drawing: graphs in a browser, as the portal itself measures them, and the pictures in messages.

use super::{
    harness::{demo::Demo, webhook::webhook},
    ms, percentile, print,
};
use axum::{Json, Router, body::Bytes, extract::State, http::StatusCode, routing::post};
use serde_json::{Value, json};
use std::{
    io::{BufRead as _, BufReader},
    path::Path,
    process::{Command, Stdio},
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, time::timeout};

/// Seconds for both graphs in the browser; each test there has a limit of its own.
const BROWSER_S: &str = "480";
/// Messages of each kind. Together they stay below Discord's rate limit for a minute.
const MESSAGES: usize = 12;
/// The pause between messages. Any faster, and they would be delayed by the channel's rate limit.
const MESSAGE_INTERVAL: Duration = Duration::from_millis(700);
const TIMEOUT: Duration = Duration::from_secs(60);
const HOOK: &str = "/api/webhooks/1/drawn";
/// First bytes and last chunk of every PNG.
const PNG: (&[u8], &[u8]) = (b"\x89PNG\r\n\x1a\n", b"IEND\xaeB`\x82");

pub async fn graphs() {
    let demo = Demo::start().await;
    let is_drawn = in_a_browser(&demo);
    in_messages(&demo).await;
    assert!(is_drawn, "the browser's part failed, see above");
}

/// Runs `tests/ui/drawing.spec.ts`, and passes its figures on as they come. Returns whether it succeeded.
fn in_a_browser(demo: &Demo) -> bool {
    let portal = Path::new(env!("CARGO_MANIFEST_DIR")).join("assets/ui");
    let mut run = Command::new("timeout")
        .args(["--kill-after=20", BROWSER_S])
        .args(["npm", "run", "--silent", "e2e", "--", "drawing.spec.ts"])
        .current_dir(portal)
        .env("WATCHKEEP_READY_FILE", demo.ready_file())
        .env("WATCHKEEP_TEST_LONG", "1")
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let stdout = BufReader::new(run.stdout.take().unwrap());
    for line in stdout.lines().map_while(Result::ok) {
        match serde_json::from_str::<Value>(&line) {
            Ok(figure) if figure["figure"].is_string() => print(figure),
            _ => eprintln!("{line}"),
        }
    }
    run.wait().unwrap().success()
}

/// Measures the size of a picture, and how much it delays its message.
async fn in_messages(demo: &Demo) {
    let mut arrived = channel(demo).await;
    let mut with = Vec::new();
    let mut without = Vec::new();
    let mut sizes = Vec::new();
    let mut n_late = 0;
    for number in 0..MESSAGES {
        // Each has another expression, because recent pictures are cached.
        let expr = format!("process_resident_memory_bytes > {number}");
        let link = reqwest::Url::parse_with_params("http://rules.example/", [("g0.expr", expr)]);
        for (word, link) in [("Drawn", link.unwrap().to_string()), ("Plain", String::new())] {
            tokio::time::sleep(MESSAGE_INTERVAL).await;
            let name = format!("{word}{number}");
            let began = Instant::now();
            post_alert(demo, &name, &link).await;
            let picture = message_of(&mut arrived, &name).await;
            match (word, picture) {
                ("Drawn", Some(bytes)) => {
                    with.push(began.elapsed());
                    sizes.push(bytes);
                }
                // The picture was not ready in time, so the message went without it.
                ("Drawn", None) => n_late += 1,
                (_, None) => without.push(began.elapsed()),
                (_, Some(_)) => panic!("{name} came with a picture of nothing"),
            }
        }
    }
    assert!(!sizes.is_empty(), "none of {n_late} messages had its picture");
    sizes.sort_unstable();
    print(json!({
        "figure": "picture_in_message", "runs": sizes.len(), "too_late": n_late,
        "bytes": {"p50": sizes[sizes.len() / 2], "max": sizes.last()},
        "webhook_to_channel_ms": {
            "with": ms(percentile(&mut with, 50)), "without": ms(percentile(&mut without, 50)),
        },
    }));
}

/// A received message, and the size of its picture if it has one.
type Arrived = (String, Option<usize>);

/// Waits for the message about this alert, and returns the size of its picture.
async fn message_of(arrived: &mut mpsc::UnboundedReceiver<Arrived>, alert: &str) -> Option<usize> {
    let mut others = Vec::new();
    let until = Instant::now() + TIMEOUT;
    loop {
        let left = until.saturating_duration_since(Instant::now());
        match timeout(left, arrived.recv()).await {
            Ok(Some((text, picture))) if text.contains(alert) => return picture,
            Ok(Some((text, _))) => others.push(text),
            _ => panic!("waited {TIMEOUT:?} for the message of {alert}; there came {others:?}"),
        }
    }
}

async fn post_alert(demo: &Demo, name: &str, link: &str) {
    let body = webhook("drawn", name, "firing", link);
    let (status, response) =
        demo.call(0, "POST", "/api/v1/notify/drawn", Some(body)).await.unwrap();
    assert_eq!(status, 200, "{response}");
}

/// Declares the receiver `drawn`, with a Discord channel that points to a local server. Returns its messages.
async fn channel(demo: &Demo) -> mpsc::UnboundedReceiver<Arrived> {
    async fn take(
        State(messages): State<mpsc::UnboundedSender<Arrived>>,
        body: Bytes,
    ) -> (StatusCode, Json<Value>) {
        let _ = messages.send((String::from_utf8_lossy(&body).into_owned(), picture(&body)));
        (StatusCode::OK, Json(json!({"id": "1"})))
    }
    let (messages, arrived) = mpsc::unbounded_channel();
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let router = Router::new().route(HOOK, post(take)).with_state(messages);
    tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });

    let mut settings = demo.get(0, "/api/v1/settings/default").await.unwrap()["spec"].clone();
    let allow = settings["outgoing"]["allow"].as_array().cloned().unwrap_or_default();
    settings["outgoing"]["allow"] = allow.into_iter().chain([address.to_string().into()]).collect();
    let receiver = json!({"channels": ["drawn"]});
    let discord = json!({"type": "discord", "address_secret": "drawn"});
    for (plural, kind, name, spec) in [
        ("settings", "settings", "default", settings),
        ("secrets", "secret", "drawn", json!({})),
        ("channels", "channel", "drawn", discord),
        ("receivers", "receiver", "drawn", receiver),
    ] {
        let (status, response) = demo.put(0, plural, name, kind, spec).await.unwrap();
        assert!(status < 300, "{plural}/{name}: {status} {response}");
    }
    let value = json!({"value": format!("http://{address}{HOOK}")});
    let path = "/api/v1/secrets/drawn/value";
    let (status, response) = demo.call(0, "POST", path, Some(value)).await.unwrap();
    assert_eq!(status, 204, "{response}");
    arrived
}

/// Bytes of the PNG within a message.
fn picture(message: &[u8]) -> Option<usize> {
    let position = |part: &[u8]| message.windows(part.len()).position(|bytes| bytes == part);
    Some(position(PNG.1)? + PNG.1.len() - position(PNG.0)?)
}
