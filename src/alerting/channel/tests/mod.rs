//! Behaviour that all channels share, tested against faulty servers.

use super::{ChannelError, Channels, OpenChannel};
use crate::{
    cause::Cause,
    outcome::Class,
    testing::{
        faulty::{FakeResponse, Faulty},
        messages::{alert, message},
    },
};
use futures_util::future::join_all;
use rcgen::CertificateParams;
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{Arc, Mutex},
    time::Duration,
};
use watchkeep_base::{
    eventually::{let_pass, out_of_time},
    redact::Secret,
};
use watchkeep_egress::outgoing::{Lookup, LookupError, SecretValue};
use watchkeep_model::{
    Kind, UnixMs, fixture::Declared, language::Language, secret::ReadSecretError,
    spec::ChannelKind, wall_clock,
};

/// Opens the channel of `spec`, allowed to connect to `addr`, with these values of secrets.
pub(super) fn open_channel(spec: Value, addr: SocketAddr, values: &[(&str, &str)]) -> OpenChannel {
    let mut declared = Declared::new();
    let allow = json!({"outgoing": {"allow": [addr.to_string()]}});
    declared.put(Kind::Settings, "default", allow);
    values.iter().for_each(|(name, _)| declared.put(Kind::Secret, name, json!({})));
    declared.put(Kind::Channel, "chat", spec);
    let lookup: Lookup = Arc::new(|_| Box::pin(async { Err(LookupError::NoAddress) }));
    let own = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
    let values: BTreeMap<String, String> = values.iter().map(own).collect();
    let secrets: SecretValue = Arc::new(move |name| {
        let value = values.get(name).cloned().map(Secret::new);
        value.ok_or_else(|| ReadSecretError::NoValue(name.to_owned()))
    });
    // These tests check what is sent, so a busy machine must not cost a picture.
    let channels = Channels::new(lookup, secrets).with_picture_timeout(Duration::from_secs(60));
    channels.find(&declared.state(), "chat").unwrap()
}

mod golden;
mod groups;
mod unknown_codes;

/// The timeout of the channels from `robots`.
const PATIENCE: Duration = Duration::from_secs(120);

/// A channel to `addr` of each kind that sends one HTTP request.
fn robots(addr: SocketAddr) -> Vec<(ChannelKind, OpenChannel)> {
    ChannelKind::ALL.iter().filter_map(|kind| Some((*kind, robot(*kind, addr)?))).collect()
}

/// One such channel. Its secret is `token`.
fn robot(kind: ChannelKind, addr: SocketAddr) -> Option<OpenChannel> {
    robot_with(kind, addr, &json!({}))
}

fn robot_with(kind: ChannelKind, addr: SocketAddr, more: &Value) -> Option<OpenChannel> {
    let url = format!("http://{addr}");
    let address = format!("{url}/hook/a-long-part-that-is-secret");
    let values = [("address", address.as_str()), ("token", "a-token-that-is-secret")];
    let mut spec = match kind {
        ChannelKind::Webhook | ChannelKind::Mail | ChannelKind::Syslog | ChannelKind::Exec => {
            return None;
        }
        ChannelKind::DingtalkRobot
        | ChannelKind::Gotify
        | ChannelKind::Bark
        | ChannelKind::Pagerduty => json!({"url": url, "token_secret": "token"}),
        ChannelKind::WecomRobot
        | ChannelKind::FeishuRobot
        | ChannelKind::Slack
        | ChannelKind::Teams
        | ChannelKind::Discord => json!({"address_secret": "address"}),
        ChannelKind::Telegram => json!({"url": url, "token_secret": "token", "chat": "-1"}),
        ChannelKind::Ntfy => json!({"url": url, "token_secret": "token", "topic": "ops"}),
        ChannelKind::WecomApp => json!({"url": url, "app_secret": "token", "corp_id": "ww1",
                "agent_id": 1, "users": ["all"]}),
        ChannelKind::DingtalkApp => {
            json!({"url": url, "app_secret": "token", "app_id": "ding1",
                "agent_id": 1, "to": ["manager1"]})
        }
        ChannelKind::FeishuApp => json!({"url": url, "app_secret": "token", "app_id": "cli_1",
                "to": ["oc_1"]}),
        ChannelKind::Wechat => json!({"url": url, "app_secret": "token", "app_id": "wx1",
                "template": "t", "to": ["o-1"]}),
        ChannelKind::AliyunSms => json!({"url": url, "key_secret": "token", "key_id": "k",
                "sign_name": "值守", "template": "SMS_1", "to": ["13800000000"]}),
        ChannelKind::AliyunVoice => json!({"url": url, "key_secret": "token", "key_id": "k",
                "template": "TTS_1", "to": ["13800000000"]}),
        ChannelKind::TencentVoice => json!({"url": url, "key_secret": "token", "key_id": "k",
                "app_id": "1", "template": "1", "to": ["13800000000"]}),
        ChannelKind::TwilioSms | ChannelKind::TwilioVoice => {
            json!({"url": url, "token_secret": "token",
                "account": "AC0123456789abcdef0123456789abcdef", "from": "+15551234567",
                "to": ["+15557654321"]})
        }
        ChannelKind::TencentSms => json!({"url": url, "key_secret": "token", "key_id": "k",
                "app_id": "1", "sign_name": "值守", "template": "1", "to": ["13800000000"]}),
    };
    spec["type"] = kind.as_str().into();
    spec["timeout_seconds"] = PATIENCE.as_secs().into();
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    Some(open_channel(spec, addr, &values))
}

#[tokio::test]
async fn foreign_and_broken_responses_are_classified_for_every_kind() {
    let html = FakeResponse::with(200, "Content-Type: text/html\r\n", "<html>sign in</html>");
    let elsewhere = Faulty::start(vec![FakeResponse::status(200, "ok")]).await;
    let location = format!("Location: http://{}/\r\n", elsewhere.addr);
    let redirect = FakeResponse::with(302, &location, "");
    let limited = FakeResponse::with(429, "Retry-After: 7\r\n", "");
    let begun = b"HTTP/1.1 200 X\r\nContent-Length: 1000\r\n\r\n{".to_vec();
    for (response, class) in [
        (html, Class::Unknown),
        (FakeResponse::status(200, "{\"errco"), Class::Unknown),
        (FakeResponse::status(200, ""), Class::Unknown),
        (FakeResponse::Raw(begun.clone()), Class::Unknown),
        (FakeResponse::RawThenHang(begun.clone()), Class::Unknown),
        (FakeResponse::RawThenDrip(begun), Class::Unknown),
        (FakeResponse::status(500, "<html>oops</html>"), Class::Retry),
        (FakeResponse::status(502, ""), Class::Retry),
        (redirect, Class::Rejected),
        (FakeResponse::status(407, ""), Class::Rejected),
        (limited, Class::Limited),
        (FakeResponse::Hang, Class::Unknown),
        (FakeResponse::Reset, Class::Unknown),
    ] {
        let server = Faulty::start(vec![response.clone()]).await;
        let mut message = message(vec![alert("DiskFull", "critical")]);
        message.data.to = "13800000000".to_owned();
        let never_ends = matches!(
            response,
            FakeResponse::RawThenHang(_) | FakeResponse::RawThenDrip(_) | FakeResponse::Hang
        );
        let robots = robots(server.addr);
        let sending = join_all(robots.iter().map(|(_, open)| open.send(&message)));
        let outcomes = match never_ends {
            true => out_of_time(PATIENCE, server.received(robots.len()), sending).await,
            false => sending.await,
        };
        for ((kind, _), outcome) in robots.iter().zip(outcomes) {
            // Teams does not read the body, so a truncated or empty one is a success there.
            let is_cut = matches!(&response, FakeResponse::Raw(it) if it.ends_with(b"errco")
                || it.starts_with(b"HTTP/1.1 200") && it.ends_with(b"\r\n\r\n"));
            if *kind == ChannelKind::Teams && is_cut {
                continue;
            }
            // A channel that failed to get a token has certainly sent nothing.
            let signs_in = matches!(
                kind,
                ChannelKind::WecomApp
                    | ChannelKind::DingtalkApp
                    | ChannelKind::FeishuApp
                    | ChannelKind::Wechat
            );
            let class = match class {
                Class::Unknown if signs_in => Class::Retry,
                other => other,
            };
            assert_eq!(outcome.class, class, "{kind:?} {response:?}: {outcome:?}");
            assert!(!outcome.reason.contains("that-is-secret"), "{kind:?}: {outcome:?}");
            if class == Class::Limited {
                assert_eq!(outcome.wait_ms, Some(7_000), "{kind:?}");
            }
        }
    }
    assert_eq!(elsewhere.connections(), 0, "a redirect is not followed");
}

#[tokio::test]
async fn nothing_is_sent_if_the_secret_is_not_an_allowed_url() {
    let server = Faulty::start(vec![FakeResponse::status(200, "ok")]).await;
    let spec = json!({"type": "slack", "address_secret": "address"});
    for (value, expected_text) in [
        ("hunter2-is-a-password", "is not an address"),
        ("ftp://files.example/hunter2-is-a-password", "is not an address"),
        ("https://", "is not an address"),
    ] {
        let open = open_channel(spec.clone(), server.addr, &[("address", value)]);
        let outcome = open.send(&message(vec![alert("X", "")])).await;
        assert_eq!(outcome.class, Class::Rejected);
        assert!(
            outcome.reason.contains(expected_text) && !outcome.reason.contains("hunter2"),
            "{outcome:?}"
        );
    }
    // A secret URL passes the egress guard like any other.
    let another = "127.0.0.1:1".parse().unwrap();
    let address = format!("http://{}/hook", server.addr);
    let inside = open_channel(spec, another, &[("address", &address)]);
    let outcome = inside.send(&message(vec![alert("X", "")])).await;
    assert!(outcome.reason.contains("settings.outgoing.allow"), "{outcome:?}");
    assert_eq!(server.connections(), 0);
}

#[tokio::test]
async fn a_secret_that_names_another_server_is_followed_at_once() {
    let one = Faulty::start(vec![FakeResponse::status(200, "ok")]).await;
    let other = Faulty::start(vec![FakeResponse::status(200, "ok")]).await;
    let mut declared = Declared::new();
    let allow = json!({"outgoing": {"allow": [one.addr.to_string(), other.addr.to_string()]}});
    declared.put(Kind::Settings, "default", allow);
    declared.put(Kind::Secret, "address", json!({}));
    declared.put(Kind::Channel, "chat", json!({"type": "slack", "address_secret": "address"}));
    let address = Arc::new(Mutex::new(one.addr));
    let now = address.clone();
    let lookup: Lookup = Arc::new(|_| Box::pin(async { Ok(Vec::new()) }));
    let secrets: SecretValue =
        Arc::new(move |_| Ok(Secret::new(format!(" http://{}/hook\n", now.lock().unwrap()))));
    let open = Channels::new(lookup, secrets).find(&declared.state(), "chat").unwrap();
    let message = message(vec![alert("X", "")]);
    assert_eq!(open.send(&message).await.class, Class::Delivered);
    *address.lock().unwrap() = other.addr;
    assert_eq!(open.send(&message).await.class, Class::Delivered);
    assert_eq!((one.requests().len(), other.requests().len()), (1, 1));
}

#[test]
fn each_reader_gets_a_mail_channel_in_their_language() {
    let lookup: Lookup = Arc::new(|_| Box::pin(async { Ok(Vec::new()) }));
    let secrets: SecretValue = Arc::new(|name| Err(ReadSecretError::NoValue(name.to_owned())));
    let channels = Channels::new(lookup, secrets);
    let mut declared = Declared::new();
    let mail = json!({"type": "mail", "host": "mail.example.org", "from": "a@example.org",
        "language": "zh", "picture": true});
    declared.put(Kind::Channel, "mail", mail);
    for chosen in [None, Some(Language::En), None, Some(Language::Zh)] {
        let open = channels.find_in(&declared.state(), "mail", chosen).unwrap();
        assert_eq!(open.pictures, chosen.or(Some(Language::Zh)));
    }
}

#[test]
fn a_password_goes_to_no_server_that_another_project_names() {
    let lookup: Lookup = Arc::new(|_| Box::pin(async { Ok(Vec::new()) }));
    let secrets: SecretValue = Arc::new(|_| Ok(Secret::new("hunter2".to_owned())));
    let channels = Channels::new(lookup, secrets);
    let mut declared = Declared::new();
    declared.put(Kind::Secret, "mail", json!({"project": "shop"}));
    let mail = json!({"type": "mail", "project": "shop", "host": "mail.example.org",
        "from": "a@example.org", "to": ["b@example.org"], "username": "a",
        "password_secret": "mail"});
    declared.put(Kind::Channel, "mail", mail);
    assert!(channels.find(&declared.state(), "mail").is_ok());
    // The channel is unchanged and cached, while its secret moves to the site or to another project.
    for owner in [json!({}), json!({"project": "bank"})] {
        declared.put(Kind::Secret, "mail", owner.clone());
        let found = channels.find(&declared.state(), "mail");
        assert!(matches!(found, Err(ChannelError::Unusable { .. })), "{owner}");
    }
}

#[tokio::test]
async fn a_picture_shows_the_time_of_the_site_unless_its_channel_is_read_elsewhere() {
    let addr = "127.0.0.1:9".parse().unwrap();
    let offset_min = |location: Option<&str>| {
        let mut spec = json!({"type": "telegram", "token_secret": "token", "chat": "1"});
        if let Some(location) = location {
            spec["location"] = location.into();
        }
        let site = wall_clock::zone("Asia/Tokyo").unwrap();
        let bot = open_channel(spec, addr, &[("token", "1:a")]);
        bot.pictures(UnixMs(1_700_000_000_000), Some(&site)).unwrap().offset_min
    };
    assert_eq!(offset_min(None), 9 * 60);
    assert_eq!(offset_min(Some("Europe/Berlin")), 60);
}

/// A webhook to `url`, on a site with these `outgoing` settings.
fn hook(url: &str, outgoing: Value) -> OpenChannel {
    let mut declared = Declared::new();
    declared.put(Kind::Settings, "default", json!({ "outgoing": outgoing }));
    declared.put(Kind::Channel, "chat", json!({"type": "webhook", "url": url}));
    let lookup: Lookup = Arc::new(|name| {
        let inside = name == "inside.example";
        let found =
            if inside { Ok(vec![[127, 0, 0, 1].into()]) } else { Err(LookupError::NoAddress) };
        Box::pin(async move { found })
    });
    let secrets: SecretValue = Arc::new(|name| Err(ReadSecretError::Missing(name.to_owned())));
    Channels::new(lookup, secrets).find(&declared.state(), "chat").unwrap()
}

#[tokio::test]
async fn a_proxy_resolves_names_but_does_not_bypass_the_guard() {
    let responses = vec![FakeResponse::status(200, "ok"), FakeResponse::status(407, "")];
    let proxy = Faulty::start(responses).await;
    let through =
        |direct: &[&str]| json!({"proxy": format!("http://{}", proxy.addr), "direct": direct});
    let message = message(vec![alert("DiskFull", "critical")]);
    let chat = hook("http://chat.example/hook", through(&["corp.example"]));
    assert_eq!(chat.send(&message).await.class, Class::Delivered);
    assert!(proxy.requests()[0].starts_with("POST http://chat.example/hook HTTP/1.1"));
    let locked = chat.send(&message).await;
    assert_eq!((locked.class, locked.cause), (Class::Rejected, Some(Cause::Proxy)), "{locked:?}");
    // The same for HTTPS, which goes through `CONNECT`.
    let tunnelled = hook("https://chat.example/hook", through(&[])).send(&message).await;
    assert_eq!(
        (tunnelled.class, tunnelled.cause),
        (Class::Rejected, Some(Cause::Proxy)),
        "{tunnelled:?}"
    );
    assert!(proxy.requests()[2].starts_with("CONNECT chat.example:443 HTTP/1.1"));
    let direct = hook("http://chat.example/hook", through(&["example"])).send(&message).await;
    assert_eq!(direct.cause, Some(Cause::NoName), "{direct:?}");
    let inside = hook("http://inside.example/hook", through(&[])).send(&message).await;
    assert_eq!(inside.cause, Some(Cause::Forbidden), "{inside:?}");
    assert_eq!(proxy.requests().len(), 3);
}

/// A certificate of a server with this name.
fn named(name: &str) -> CertificateParams {
    CertificateParams::new(vec![name.to_owned()]).unwrap()
}

/// Starts an HTTPS server that presents `server` and responds "ok". Returns its address and its CA.
async fn https_server(server: CertificateParams) -> (SocketAddr, String) {
    use rcgen::{BasicConstraints, IsCa, Issuer, KeyPair};
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    let _ = rustls::crypto::ring::default_provider().install_default();
    let mut params = CertificateParams::new(Vec::<String>::new()).unwrap();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let key = KeyPair::generate().unwrap();
    let ca = params.self_signed(&key).unwrap();
    let issuer = Issuer::new(params, key);
    let own = KeyPair::generate().unwrap();
    let server = server.signed_by(&own, &issuer).unwrap();
    let own = rustls_pki_types::PrivateKeyDer::try_from(own.serialize_der()).unwrap();
    let config = rustls::ServerConfig::builder().with_no_client_auth();
    let config = config.with_single_cert(vec![server.der().clone()], own).unwrap();
    let acceptor = tokio_rustls::TlsAcceptor::from(Arc::new(config));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move {
        loop {
            let (stream, _) = listener.accept().await.unwrap();
            let Ok(mut stream) = acceptor.accept(stream).await else { continue };
            let _ = stream.read(&mut [0; 16_384]).await;
            let _ = stream.write_all(b"HTTP/1.1 200 X\r\nContent-Length: 2\r\n\r\nok").await;
            let _ = stream.shutdown().await;
        }
    });
    (address, ca.pem())
}

#[tokio::test]
async fn a_certificate_from_the_sites_ca_is_trusted() {
    let (address, ca) = https_server(named("127.0.0.1")).await;
    let url = format!("https://{address}/hook");
    let message = message(vec![alert("DiskFull", "critical")]);
    let allow = [address.to_string()];
    let untrusted = hook(&url, json!({"allow": allow})).send(&message).await;
    assert_eq!(untrusted.class, Class::Retry, "{untrusted:?}");
    let known = hook(&url, json!({"allow": allow, "ca": ca})).send(&message).await;
    assert_eq!(known.class, Class::Delivered, "{known:?}");
}

#[tokio::test]
async fn an_expired_or_mismatched_certificate_is_rejected_with_its_reason() {
    let mut ended = named("127.0.0.1");
    ended.not_after = rcgen::date_time_ymd(2001, 1, 1);
    for (server, expected_text) in
        [(ended, "expired"), (named("chat.example"), "not valid for name")]
    {
        let (address, ca) = https_server(server).await;
        let outgoing = json!({"allow": [address.to_string()], "ca": ca});
        let message = message(vec![alert("DiskFull", "critical")]);
        let outcome = hook(&format!("https://{address}/hook"), outgoing).send(&message).await;
        let expected = (Class::Retry, Some(Cause::Certificate));
        assert_eq!((outcome.class, outcome.cause), expected, "{outcome:?}");
        assert!(outcome.reason.contains(expected_text), "{outcome:?}");
    }
}

/// This is how every certificate looks to a node whose clock was reset to 1970.
#[tokio::test]
async fn a_certificate_of_the_future_is_blamed_on_the_own_clock() {
    let mut early = named("127.0.0.1");
    early.not_before = rcgen::date_time_ymd(2101, 1, 1);
    let (address, ca) = https_server(early).await;
    let outgoing = json!({"allow": [address.to_string()], "ca": ca});
    let message = message(vec![alert("DiskFull", "critical")]);
    let outcome = hook(&format!("https://{address}/hook"), outgoing).send(&message).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Retry, Some(Cause::Clock)), "{outcome:?}");
}

/// The alerts are those of RFC 8446, section 6: of a server that speaks TLS 1.0 alone, and of one that wants a
/// certificate of its clients.
#[tokio::test]
async fn why_a_server_refuses_the_handshake_is_passed_on() {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    let _ = rustls::crypto::ring::default_provider().install_default();
    for (number, expected_text) in [(70, "ProtocolVersion"), (116, "CertificateRequired")] {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            let _ = stream.read(&mut [0; 16_384]).await;
            stream.write_all(&[21, 3, 1, 0, 2, 2, number]).await.unwrap();
            let _ = stream.read_to_end(&mut Vec::new()).await;
        });
        let outgoing = json!({"allow": [address.to_string()]});
        let message = message(vec![alert("DiskFull", "critical")]);
        let outcome = hook(&format!("https://{address}/hook"), outgoing).send(&message).await;
        assert_eq!(outcome.class, Class::Retry, "{outcome:?}");
        assert!(outcome.reason.contains(expected_text), "{outcome:?}");
    }
}

/// A broken mail server, or an attacker on the path, can respond like this.
#[tokio::test]
async fn a_greeting_with_an_empty_line_costs_one_attempt() {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let server = tokio::spawn(async move {
        let (mut stream, _) = listener.accept().await.unwrap();
        stream.write_all(b"220 mail.test\r\n").await.unwrap();
        let n_read = stream.read(&mut [0; 100]).await.unwrap();
        stream.write_all(b"250-mail.test\r\n250-  \r\n250 SIZE 1000\r\n").await.unwrap();
        n_read
    });
    let spec = json!({"type": "mail", "host": "127.0.0.1", "port": address.port(), "tls": "none",
        "from": "alerts@example.org", "to": ["ops@example.org"], "timeout_seconds": 120});
    let mut message = message(vec![alert("DiskFull", "critical")]);
    message.data.to = "ops@example.org".to_owned();
    let outcome = open_channel(spec, address, &[]).send(&message).await;
    assert!(server.await.unwrap() > 0, "nothing was asked");
    assert!(matches!(outcome.class, Class::Unknown | Class::Retry), "{outcome:?}");
}

#[tokio::test]
async fn a_response_is_waited_for_as_long_as_timeout_seconds_says() {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let url = format!("http://{address}/hook");
    let open =
        open_channel(json!({"type": "webhook", "url": url, "timeout_seconds": 120}), address, &[]);
    let message = message(vec![alert("DiskFull", "critical")]);
    let slow_server = async {
        let (mut stream, _) = listener.accept().await.unwrap();
        let _ = stream.read(&mut [0; 16_384]).await;
        let_pass(Duration::from_secs(60)).await;
        // Lets a timer that has expired fire before the response is there.
        tokio::task::yield_now().await;
        let _ = stream.write_all(b"HTTP/1.1 200 X\r\nContent-Length: 2\r\n\r\nok").await;
        stream
    };
    let (outcome, _stream) = tokio::join!(open.send(&message), slow_server);
    assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
}

#[tokio::test]
async fn mail_and_syslog_trust_the_sites_authority() {
    let lookup: Lookup = Arc::new(|_| Box::pin(async { Ok(Vec::new()) }));
    let secrets: SecretValue = Arc::new(|name| Err(ReadSecretError::Missing(name.to_owned())));
    let mut message = message(vec![alert("DiskFull", "critical")]);
    message.data.to = "ops@example.org".to_owned();
    let (address, ca) = https_server(named("127.0.0.1")).await;
    let mail =
        json!({"type": "mail", "tls": "tls", "from": "a@example.org", "to": ["ops@example.org"]});
    for mut spec in [mail, json!({"type": "syslog", "transport": "tls"})] {
        spec["host"] = "127.0.0.1".into();
        spec["port"] = address.port().into();
        // The server never greets, which is all that is left to go wrong after the handshake.
        spec["timeout_seconds"] = 2.into();
        for ca in [None, Some(&ca)] {
            let mut declared = Declared::new();
            let outgoing = json!({"allow": [address.to_string()], "ca": ca});
            declared.put(Kind::Settings, "default", json!({ "outgoing": outgoing }));
            declared.put(Kind::Channel, "chat", spec.clone());
            let channels = Channels::new(lookup.clone(), secrets.clone());
            let outcome = channels.find(&declared.state(), "chat").unwrap().send(&message).await;
            assert_eq!(
                outcome.cause == Some(Cause::Certificate),
                ca.is_none(),
                "{spec}: {outcome:?}"
            );
        }
    }
}
