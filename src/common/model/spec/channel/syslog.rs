//! A syslog server (RFC 5424).

use super::{Endpoint, Faults, is_default};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

settings! {
    /// A syslog server; each alert is a message of its own.
    localized Syslog {
        /// Name or address of the server.
        pub host: String,
        /// 514 by default, or 6514 with TLS.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub port: Option<u16>,
        /// How messages get there.
        #[serde(default, skip_serializing_if = "is_default")]
        pub transport: SyslogTransport,
        /// The syslog facility of the messages.
        #[serde(default, skip_serializing_if = "is_default")]
        pub facility: SyslogFacility,
        /// The server's CA or its own certificate as PEM; without it the public authorities count.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub ca: Option<String>,
    }
}

/// How messages get to a syslog server.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SyslogTransport {
    /// One after the other over a connection.
    #[default]
    Tcp,
    /// The same, protected by TLS.
    Tls,
    /// Datagrams: what is lost on the way is lost.
    Udp,
}

/// A syslog facility.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SyslogFacility {
    /// Programs of users.
    User,
    /// Services.
    Daemon,
    /// For local use.
    #[default]
    Local0,
    /// For local use.
    Local1,
    /// For local use.
    Local2,
    /// For local use.
    Local3,
    /// For local use.
    Local4,
    /// For local use.
    Local5,
    /// For local use.
    Local6,
    /// For local use.
    Local7,
}

impl SyslogFacility {
    #[must_use]
    pub const fn code(self) -> u8 {
        match self {
            Self::User => 1,
            Self::Daemon => 3,
            Self::Local0 => 16,
            Self::Local1 => 17,
            Self::Local2 => 18,
            Self::Local3 => 19,
            Self::Local4 => 20,
            Self::Local5 => 21,
            Self::Local6 => 22,
            Self::Local7 => 23,
        }
    }
}

impl Syslog {
    /// Where the server listens.
    #[must_use]
    pub fn port(&self) -> u16 {
        let usual = if self.transport == SyslogTransport::Tls { 6514 } else { 514 };
        self.port.unwrap_or(usual)
    }

    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        match self.transport {
            SyslogTransport::Udp => Endpoint::Udp(&self.host, self.port()),
            SyslogTransport::Tcp | SyslogTransport::Tls => {
                Endpoint::Server(&self.host, self.port())
            }
        }
    }

    /// Admission validates the host and the certificates.
    pub(super) fn faults(&self) -> Faults {
        let mut faults = Faults::new();
        if self.ca.is_some() && self.transport != SyslogTransport::Tls {
            faults.push(("ca".to_owned(), "has no effect without TLS: set `transport: tls`"));
        }
        faults
    }
}
