//! Syslog (RFC 5424) over TCP with octet counting (RFC 6587), over TLS (RFC 5425) or over UDP (RFC 5426). Each alert
//! is a message of its own.
//!
//! Syslog has no responses, but a connection still gives a hint: a server that has read everything closes it
//! cleanly, while one that died earlier resets it. After a reset the messages are sent again with the same IDs. Over
//! UDP, the only sign of failure is a reachable host that reports a closed port.

mod record;

use super::{
    Channel, ChannelDeps,
    reply::{no_connection, outcome, unreachable_host},
    words::{self, Counts},
};
use crate::{
    alert::{Severity, Status},
    cause::Cause,
    message::{AlertView, Message},
    outcome::{Class, Outcome},
};
use futures_util::future::BoxFuture;
use record::{Element, Record};
use rustls_pki_types::ServerName;
use std::{
    io,
    net::{Ipv4Addr, Ipv6Addr, SocketAddr},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncWrite, AsyncWriteExt as _},
    net::{TcpStream, UdpSocket},
    time::{sleep, timeout},
};
use tokio_rustls::TlsConnector;
use watchkeep_base::http_client;
use watchkeep_egress::outgoing::{Guard, Lookup};
use watchkeep_model::{
    language::Language,
    spec::channel::{self, SyslogTransport},
};
use watchkeep_text::t;

/// Longest wait for one address.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the server may take to read everything and close the connection.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);
/// How long to wait for an ICMP "port unreachable".
const UNREACHABLE_WAIT: Duration = Duration::from_millis(200);
/// The pause between datagrams: a server that falls behind drops them silently.
const GAP: Duration = Duration::from_millis(1);

/// Longest datagram that all servers accept, in bytes.
const MAX_DATAGRAM: usize = 2_048;
/// Longest message that all servers accept over a connection, in bytes.
const MAX_FRAME: usize = 8_000;

/// 32473 is the enterprise number reserved for documentation (RFC 5612).
const MESSAGE: &str = "watchkeep@32473";
const ALERT: &str = "alert@32473";

/// A syslog server.
pub(super) struct Syslog {
    host: String,
    port: u16,
    transport: SyslogTransport,
    facility: u8,
    language: Language,
    tls: Option<(TlsConnector, ServerName<'static>)>,
    guard: Guard,
    lookup: Lookup,
    timeout: Duration,
}

impl Syslog {
    /// Fails if the host or the CA is invalid. The error is for people.
    pub(super) fn new(settings: &channel::Syslog, deps: ChannelDeps<'_>) -> Result<Self, String> {
        let tls = match settings.transport {
            SyslogTransport::Tls => {
                Some(tls_connector(&settings.host, settings.ca.as_deref(), deps.guard)?)
            }
            SyslogTransport::Tcp | SyslogTransport::Udp => None,
        };
        Ok(Self {
            host: settings.host.clone(),
            port: settings.port(),
            transport: settings.transport,
            facility: settings.facility.code(),
            language: settings.language,
            tls,
            guard: deps.guard.clone(),
            lookup: deps.lookup.clone(),
            timeout: Duration::from_secs(u64::from(settings.timeout_seconds.clamp(1, 120))),
        })
    }

    async fn deliver(&self, message: &Message) -> Outcome {
        let begun = AtomicBool::new(false);
        match timeout(self.timeout, self.exchange(message, &begun)).await {
            Ok(Ok(())) => outcome(Class::Accepted, "sent; a syslog server confirms nothing"),
            Ok(Err(failure)) => failure,
            Err(_) if begun.load(Ordering::Relaxed) => {
                Outcome::with_cause(Class::Unknown, Cause::NoAnswer, "")
            }
            Err(_) => no_connection("no answer in time"),
        }
    }

    /// `begun` is set before the first message is sent.
    async fn exchange(&self, message: &Message, begun: &AtomicBool) -> Result<(), Outcome> {
        let addresses = self.guard.addresses(&self.lookup, &self.host, self.port).await;
        let addresses = addresses.map_err(|why| unreachable_host(&why))?;
        if self.transport == SyslogTransport::Udp {
            let records = self.records(message, MAX_DATAGRAM);
            return datagrams(&addresses, &records).await.map_err(|error| datagram_failure(&error));
        }
        let frames: String = self
            .records(message, MAX_FRAME)
            .iter()
            .map(|record| format!("{} {record}", record.len()))
            .collect();
        let stream = connect(&addresses).await?;
        let sent = match &self.tls {
            None => {
                begun.store(true, Ordering::Relaxed);
                write_and_close(stream, frames.as_bytes()).await
            }
            Some((connector, name)) => {
                let stream = connector.connect(name.clone(), stream).await;
                let stream = stream.map_err(|error| no_connection(&error.to_string()))?;
                begun.store(true, Ordering::Relaxed);
                write_and_close(stream, frames.as_bytes()).await
            }
        };
        sent.map_err(|error| {
            Outcome::with_cause(Class::Unknown, Cause::NoAnswer, error.to_string())
        })
    }

    /// A record for each alert, and notes that count the alerts that were left out.
    fn records(&self, message: &Message, room: usize) -> Vec<String> {
        let data = &message.data;
        let system = rustix::system::uname();
        let host = system.nodename().to_string_lossy();
        let write = |severity: u8, alert: Option<&AlertView>, text: &str| {
            let mut values = vec![
                ("id", data.id.as_str()),
                ("receiver", data.receiver.as_str()),
                ("cluster", data.cluster.as_str()),
            ];
            let mut labels = Vec::new();
            if let Some(alert) = alert {
                let status = if alert.status == Status::Firing { "firing" } else { "resolved" };
                values.extend([("status", status), ("fingerprint", alert.fingerprint.as_str())]);
                labels.extend(
                    alert.labels.iter().map(|(name, value)| (name.as_str(), value.as_str())),
                );
                labels.sort_by_key(|(name, _)| label_rank(name));
            }
            let record = Record {
                priority: 8 * self.facility + severity,
                at: message.timestamp,
                host: &host,
                program: "watchkeep",
                process: std::process::id(),
                msg_id: if alert.is_some_and(|it| it.extras.is_message) {
                    "MESSAGE"
                } else {
                    "ALERT"
                },
                elements: vec![
                    Element { id: MESSAGE, values },
                    Element { id: ALERT, values: labels },
                ],
                text,
            };
            record.written(room)
        };
        let per_alert = data.alerts.iter().map(|alert| {
            let text = self.text(alert, data.test);
            write(severity(alert), Some(alert), &text)
        });
        let counted = [(data.omitted, Counts::Hidden), (data.truncated_alerts, Counts::LeftOut)];
        let counted = counted.into_iter().filter(|(n, _)| *n > 0);
        let counted = counted.map(|(n, what)| write(4, None, &words::note(self.language, what, n)));
        per_alert.chain(counted).collect()
    }

    /// `FIRING DiskFull: db-1 is full`
    fn text(&self, alert: &AlertView, is_test: bool) -> String {
        let test = if is_test { t!(self.language, message.test_prefix) } else { "" };
        let name = words::name(alert, self.language);
        let status = match alert.extras.is_message {
            true => String::new(),
            false => format!("{} ", words::status(self.language, alert)),
        };
        let summary = alert.extras.text.as_deref().or_else(|| crate::headline::summary(alert));
        match summary.map(|text| text.trim()).filter(|text| !text.is_empty()) {
            Some(text) => format!("{test}{status}{name}: {text}"),
            None => format!("{test}{status}{name}"),
        }
    }
}

/// The labels that best identify an alert come first.
fn label_rank(label: &str) -> usize {
    let first = ["alertname", "severity", "instance", "job", "project"];
    first.iter().position(|name| *name == label).unwrap_or(first.len())
}

/// The syslog severity: critical, warning or informational, and notice for a resolved alert.
fn severity(alert: &AlertView) -> u8 {
    match (alert.status, Severity::of(&alert.labels)) {
        (Status::Resolved, _) => 5,
        (Status::Firing, Severity::Critical) => 2,
        (Status::Firing, Severity::Warning) => 4,
        (Status::Firing, Severity::Info) => 6,
    }
}

/// Trusts only `ca` if it is set, and otherwise the public authorities and the site's own.
fn tls_connector(
    host: &str,
    ca: Option<&str>,
    guard: &Guard,
) -> Result<(TlsConnector, ServerName<'static>), String> {
    let config = match ca {
        Some(pem) => http_client::config_for(pem).map_err(|error| error.to_string())?,
        None => {
            let mut roots = http_client::public_roots();
            roots.add_parsable_certificates(guard.proxy_settings.authorities().iter().cloned());
            http_client::config(roots)
        }
    };
    let name = host.trim_start_matches('[').trim_end_matches(']').to_owned();
    let name = ServerName::try_from(name).map_err(|error| error.to_string())?;
    Ok((TlsConnector::from(Arc::new(config)), name))
}

async fn connect(addresses: &[SocketAddr]) -> Result<TcpStream, Outcome> {
    let mut last = "no answer in time".to_owned();
    for address in addresses {
        match timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await {
            Ok(Ok(stream)) => return Ok(stream),
            Ok(Err(error)) => last = error.to_string(),
            Err(_) => {}
        }
    }
    Err(no_connection(&last))
}

/// Writes all frames, and waits until the server has read them.
async fn write_and_close(
    mut stream: impl AsyncRead + AsyncWrite + Unpin,
    frames: &[u8],
) -> io::Result<()> {
    stream.write_all(frames).await?;
    stream.shutdown().await?;
    let mut nothing = tokio::io::sink();
    match timeout(CLOSE_TIMEOUT, tokio::io::copy(&mut stream, &mut nothing)).await {
        // Many servers close TLS without `close_notify`.
        Ok(Err(error)) if error.kind() != io::ErrorKind::UnexpectedEof => Err(error),
        _ => Ok(()),
    }
}

async fn datagrams(addresses: &[SocketAddr], records: &[String]) -> io::Result<()> {
    let Some(address) = addresses.first() else { return Ok(()) };
    let any: SocketAddr = match address {
        SocketAddr::V4(_) => (Ipv4Addr::UNSPECIFIED, 0).into(),
        SocketAddr::V6(_) => (Ipv6Addr::UNSPECIFIED, 0).into(),
    };
    let socket = UdpSocket::bind(any).await?;
    socket.connect(address).await?;
    for record in records {
        socket.send(record.as_bytes()).await?;
        sleep(GAP).await;
    }
    match timeout(UNREACHABLE_WAIT, socket.recv(&mut [0; 1])).await {
        Ok(Err(error)) => Err(error),
        _ => Ok(()),
    }
}

fn datagram_failure(error: &io::Error) -> Outcome {
    no_connection(&error.to_string())
}

impl Channel for Syslog {
    fn send<'a>(&'a self, message: &'a Message) -> BoxFuture<'a, Outcome> {
        Box::pin(self.deliver(message))
    }
}

#[cfg(test)]
mod tests;
