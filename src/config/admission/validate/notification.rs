//! Channels and receivers.

use super::{Code, Findings};
use std::collections::BTreeSet;
use watchkeep_base::mailbox::Mailbox;
use watchkeep_model::{
    body,
    cluster::DeclaredState,
    spec::{
        Channel, Contact, MailTls, Receiver,
        channel::{Endpoint, Mail, Syslog, Webhook},
    },
    wall_clock, wording,
};

/// Headers that carry credentials: they would be stored and shown in the clear.
const SECRET_HEADERS: [&str; 4] = ["authorization", "proxy-authorization", "cookie", "x-api-key"];

/// Limit on the size of a `ca` field.
const CA_MAX_BYTES: usize = 64 * 1024;

pub(super) fn channel(channel: &Channel, state: &DeclaredState, findings: &mut Findings) {
    if let Endpoint::Url(url) = channel.endpoint() {
        findings.check("url", Code::Url, check_url(url));
    }
    for (path, hint) in channel.faults() {
        findings.spec(path, Code::BadValue, hint);
    }
    match channel {
        Channel::Webhook(settings) => webhook(settings, findings),
        Channel::Mail(settings) => mail(channel, settings, state, findings),
        Channel::Syslog(settings) => syslog(settings, findings),
        _ => reachable(channel, state, findings),
    }
    if let Some(zone) = channel.location() {
        findings.check("location", Code::BadValue, wall_clock::zone(zone).map(drop));
    }
    if !(1..=120).contains(&channel.common().timeout_seconds) {
        findings.spec("timeout_seconds", Code::BadValue, "must be 1 to 120");
    }
    if channel.common().daily_limit == Some(0) {
        findings.spec("daily_limit", Code::BadValue, "must be at least 1");
    }
}

fn webhook(settings: &Webhook, findings: &mut Findings) {
    let Webhook { headers, secret_headers, template, content_type, .. } = settings;
    for (name, value) in headers {
        findings.check(format_args!("headers/{name}"), Code::BadValue, header(name, value));
    }
    for name in secret_headers.keys() {
        let is_double = headers.keys().any(|other| other.eq_ignore_ascii_case(name));
        let checked = match http::HeaderName::from_bytes(name.as_bytes()) {
            Err(_) => Err("not a header name".to_owned()),
            Ok(_) if is_double => Err("is one of the headers, too".to_owned()),
            Ok(_) => Ok(()),
        };
        findings.check(format_args!("secret_headers/{name}"), Code::BadValue, checked);
    }
    let Some(template) = template else { return };
    let content_type = content_type.as_deref().unwrap_or(body::USUAL);
    let checked = http::HeaderValue::from_str(content_type).map(drop);
    let checked = checked.map_err(|_| "must be like application/json".to_owned());
    findings.check("content_type", Code::BadValue, checked);
    let checked = body::check(template, content_type).map_err(|fault| fault.to_string());
    findings.check("template", Code::BadValue, checked);
}

fn syslog(settings: &Syslog, findings: &mut Findings) {
    findings.check("host", Code::BadValue, check_host(&settings.host));
    if settings.port() == 0 {
        findings.spec("port", Code::BadValue, "must be 1 to 65535");
    }
    if let Some(ca) = &settings.ca {
        findings.check("ca", Code::BadValue, check_certificates(ca));
    }
}

/// Checks that each contact has the address that the channel needs.
fn reachable(channel: &Channel, state: &DeclaredState, findings: &mut Findings) {
    let Some(people) = channel.people() else { return };
    for (position, name) in people.contacts.iter().enumerate() {
        if state.spec::<Contact>(name).is_some_and(|contact| people.address_of(contact).is_none()) {
            let missing = people.wanted();
            let path = format!("contacts/{position}");
            findings.spec(path, Code::BadValue, format!("contact `{name}` has no {missing}"));
        }
    }
}

fn mail(channel: &Channel, settings: &Mail, state: &DeclaredState, findings: &mut Findings) {
    let Mail { host, port, tls, ca, username, password_secret, from, to, contacts, .. } = settings;
    if let Some(ca) = ca {
        let checked = match tls {
            MailTls::None => {
                Err("a CA has no effect without TLS: use `starttls` or `tls`".to_owned())
            }
            MailTls::Starttls | MailTls::Tls => check_certificates(ca),
        };
        findings.check("ca", Code::BadValue, checked);
    }
    findings.check("host", Code::BadValue, check_host(host));
    if *port == 0 {
        findings.spec("port", Code::BadValue, "must be 1 to 65535");
    }
    findings.check("from", Code::BadValue, check_address(from));
    for (position, address) in to.iter().enumerate() {
        findings.check(format_args!("to/{position}"), Code::BadValue, check_address(address));
    }
    // A shared channel also carries the mail to people.
    if to.is_empty() && contacts.is_empty() && settings.project.is_some() {
        findings.spec("to", Code::BadValue, "at least one recipient is required");
    }
    reachable(channel, state, findings);
    oauth(settings, findings);
    match (username, password_secret) {
        (Some(_), None) => {
            findings.spec("password_secret", Code::BadValue, "an account requires a password");
        }
        (None, Some(_)) => {
            findings.spec("username", Code::BadValue, "a password requires an account")
        }
        (Some(_), Some(_)) if *tls == MailTls::None => {
            let message = "a password is not sent without TLS: use `starttls` or `tls`";
            findings.spec("tls", Code::BadValue, message);
        }
        _ => {}
    }
}

/// Checks the OAuth application that signs in to a mail server instead of a password.
fn oauth(settings: &Mail, findings: &mut Findings) {
    let Mail { token_url, client_id, username, .. } = settings;
    let Some(url) = token_url else { return };
    findings.check("token_url", Code::Url, check_url(url));
    if client_id.as_ref().is_none_or(String::is_empty) {
        findings.spec("client_id", Code::BadValue, "must be the ID of the application");
    }
    if username.is_none() {
        findings.spec("username", Code::BadValue, "must be the mailbox that mail is sent from");
    }
}

/// Certificates in PEM, and nothing that must stay secret.
pub(super) fn check_certificates(pem: &str) -> Result<(), String> {
    if pem.len() > CA_MAX_BYTES {
        return Err(format!("is longer than {} KiB", CA_MAX_BYTES / 1024));
    }
    if pem.contains("PRIVATE KEY") {
        return Err("contains a private key; only certificates belong here".to_owned());
    }
    let mut n_certificates = 0;
    for block in x509_parser::pem::Pem::iter_from_buffer(pem.as_bytes()) {
        let block = block.map_err(|error| format!("not PEM: {error}"))?;
        if block.label != "CERTIFICATE" {
            return Err(format!("contains a {}; only certificates belong here", block.label));
        }
        block.parse_x509().map_err(|error| format!("not a certificate: {error}"))?;
        n_certificates += 1;
    }
    match n_certificates {
        0 => Err("no certificate found; paste it with its BEGIN CERTIFICATE line".to_owned()),
        _ => Ok(()),
    }
}

/// A name or a numeric address, nothing else.
fn check_host(host: &str) -> Result<(), String> {
    let numeric = host.trim_start_matches('[').trim_end_matches(']');
    if numeric.parse::<std::net::IpAddr>().is_ok() {
        return Ok(());
    }
    let label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-' || b == b'_')
    };
    if host.len() <= 253 && host.trim_end_matches('.').split('.').all(label) {
        return Ok(());
    }
    Err("write only the name or address of the server, like mail.example.org".to_owned())
}

fn check_address(text: &str) -> Result<(), String> {
    let address: Result<Mailbox, _> = text.parse();
    address
        .map(drop)
        .map_err(|error| format!("not an email address ({error}); write it like ops@example.org"))
}

/// Why a text cannot be used as the URL of a service.
#[derive(Debug, thiserror::Error)]
pub enum InvalidUrl {
    #[error("not a URL ({0}); write it like https://host/path")]
    Syntax(http::uri::InvalidUri),
    #[error("must begin with http:// or https://")]
    Scheme,
    #[error("has no host")]
    NoHost,
    #[error("must not contain a user or password")]
    Credentials,
}

pub fn check_url(text: &str) -> Result<(), InvalidUrl> {
    let url: http::Uri = text.parse().map_err(InvalidUrl::Syntax)?;
    if !matches!(url.scheme_str(), Some("http" | "https")) {
        return Err(InvalidUrl::Scheme);
    }
    let Some(authority) = url.authority().filter(|authority| !authority.host().is_empty()) else {
        return Err(InvalidUrl::NoHost);
    };
    if authority.as_str().contains('@') {
        return Err(InvalidUrl::Credentials);
    }
    Ok(())
}

fn header(name: &str, value: &str) -> Result<(), String> {
    if http::HeaderName::from_bytes(name.as_bytes()).is_err() {
        Err("not a header name".to_owned())
    } else if http::HeaderValue::from_str(value).is_err() {
        Err("not a header value: printable characters only".to_owned())
    } else if SECRET_HEADERS.contains(&name.to_ascii_lowercase().as_str()) {
        Err("everybody who can read channels sees this; name a secret in secret_headers instead"
            .to_owned())
    } else {
        Ok(())
    }
}

pub(super) fn receiver(receiver: &Receiver, findings: &mut Findings) {
    if let Some(template) = &receiver.template {
        let checked = wording::check(template).map_err(|fault| fault.to_string());
        findings.check("template", Code::BadValue, checked);
    }
    let lists = [&receiver.channels, &receiver.contacts, &receiver.teams];
    if lists.iter().all(|list| list.is_empty()) && receiver.rotation.is_none() {
        findings.spec(
            "channels",
            Code::BadValue,
            "a channel, contact, team or rotation is required",
        );
    }
    let mut seen = BTreeSet::new();
    for (list, channels) in [("channels", &receiver.channels), ("fallback", &receiver.fallback)] {
        for (position, channel) in channels.iter().enumerate() {
            if !seen.insert(channel) {
                let path = format!("{list}/{position}");
                findings.spec(path, Code::BadValue, format!("`{channel}` is listed twice"));
            }
        }
    }
}
