//! Checks our signatures, and our verification of callbacks, against the services' public client libraries. Only
//! their signing functions are called. If they cannot be installed, the examples in each channel's tests remain.

use super::{
    callback::{CallbackEvent, CallbackRequest, parse_callback},
    tests::open_channel,
};
use crate::testing::{
    faulty::{FakeResponse, Faulty},
    messages::{alert, message},
};
use reqwest::header::HeaderMap;
use serde_json::{Value, json};
use std::{
    path::{Path, PathBuf},
    process::Command,
};
use watchkeep_model::{UnixMs, spec};

/// The tested versions, and the dependencies of one of them.
const CLIENTS: [&str; 10] = [
    "DingtalkChatbot==1.5.7",
    "slack_sdk==3.53.0",
    "standardwebhooks==1.4.2",
    "tencentcloud-sdk-python-common==3.1.195",
    "twilio==9.14.1",
    "requests",
    "urllib3",
    "certifi",
    "idna",
    "charset-normalizer",
];
const SECRET: &str = "SEC0123456789abcdef";
const STANDARD: &str = "whsec_d2F0Y2hrZWVwLXRlc3Qtc2lnbmluZy1rZXktMzJieXQ=";
const BUTTON_PAYLOAD: &str = "payload=%7B%22type%22%3A%22block_actions%22%7D";
const CALLBACK_URL: &str = "https://watchkeep.example/callback/phone?x=1";

#[tokio::test]
#[ignore = "needs Python and its package registry: run scripts/test"]
async fn public_clients_sign_as_we_do() {
    let dir = tempfile::tempdir().unwrap();
    let Some(python) = with_clients(dir.path()) else {
        watchkeep_base::testing::skip("python3 with venv, and its package registry");
    };
    let hook = json!({"type": "webhook", "sign_secret": "s"});
    let robot = json!({"type": "dingtalk-robot", "token_secret": "s", "sign_secret": "s"});
    let phones = json!({"type": "tencent-sms", "key_id": "k", "key_secret": "s", "app_id": "1",
        "sign_name": "值守", "template": "1", "to": ["13800000000"]});
    let input = json!({
        "webhook": [STANDARD, sent(hook, STANDARD).await],
        "dingtalk": [SECRET, sent(robot, SECRET).await],
        "tencent": [SECRET, sent(phones, SECRET).await],
        "slack": [SECRET, BUTTON_PAYLOAD],
        "twilio": [SECRET, CALLBACK_URL],
    });
    #[expect(clippy::disallowed_methods, reason = "a test; there is no supervisor here")]
    let mut run = Command::new(python);
    run.args(["-c", include_str!("public_clients.py")]).arg(input.to_string());
    let run = run.output().unwrap();
    assert!(run.status.success(), "{}", String::from_utf8_lossy(&run.stderr));
    let signed: Value = serde_json::from_slice(&run.stdout).unwrap();
    for service in ["webhook", "dingtalk", "tencent"] {
        assert!(signed[service][0].is_string(), "{signed}");
        assert_eq!(signed[service][0], signed[service][1], "{service}");
    }
    let chat = json!({"type": "slack", "address_secret": "a", "callback_secret": "s"});
    let at = ("x-slack-request-timestamp", "1700000000");
    assert_callback_is_accepted(
        chat,
        BUTTON_PAYLOAD,
        &[at, ("x-slack-signature", signed["slack"].as_str().unwrap())],
    );
    let phone = json!({"type": "twilio-voice", "account": "AC1", "token_secret": "s",
        "from": "+15551234567", "to": ["+15557654321"], "acknowledge": true});
    let signature = ("x-twilio-signature", signed["twilio"].as_str().unwrap());
    assert_callback_is_accepted(phone, "Digits=1&CallSid=CA1", &[signature]);
}

/// Creates a Python environment with the client libraries.
fn with_clients(dir: &Path) -> Option<PathBuf> {
    let run = |program: &Path, args: &[&str]| {
        #[expect(clippy::disallowed_methods, reason = "a test; there is no supervisor here")]
        let done = Command::new(program).args(args).output();
        done.is_ok_and(|done| done.status.success()).then_some(())
    };
    run(Path::new("python3"), &["-m", "venv", dir.to_str()?])?;
    let python = dir.join("bin/python");
    let install = ["-m", "pip", "install", "--quiet", "--no-deps", "--no-compile"];
    run(&python, &[install.as_slice(), &CLIENTS].concat())?;
    Some(python)
}

/// The request that the channel of `spec` sends when its secret is `value`.
async fn sent(mut spec: Value, value: &str) -> String {
    let server = Faulty::start(vec![FakeResponse::status(200, "{}")]).await;
    spec["url"] = format!("http://{}/", server.addr).into();
    let mut message = message(vec![alert("DiskFull", "critical")]);
    message.data.to = "13800000000".to_owned();
    let _ = open_channel(spec, server.addr, &[("s", value)]).send(&message).await;
    server.requests().remove(0)
}

fn assert_callback_is_accepted(spec: Value, body: &str, headers: &[(&'static str, &str)]) {
    let channel: spec::Channel = serde_json::from_value(spec).unwrap();
    let headers = headers.iter().map(|(name, value)| {
        let name: reqwest::header::HeaderName = name.parse().unwrap();
        (name, value.parse().unwrap())
    });
    let headers: HeaderMap = headers.collect();
    let now = UnixMs(1_700_000_000_000);
    let request =
        CallbackRequest { url: CALLBACK_URL, headers: &headers, body: body.as_bytes(), now };
    assert_eq!(parse_callback(&channel, SECRET, &request), Ok(CallbackEvent::Other));
}
