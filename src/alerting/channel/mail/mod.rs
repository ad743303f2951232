//! Mail over SMTP (RFC 5321), with one message per recipient: a rejected address holds up no other, and a retry
//! goes only to those who have not got the mail.
//!
//! The server's name is resolved by our own resolver, and every address passes the egress guard. If STARTTLS is
//! configured, we never fall back to plain text. A failure before the content is sent can simply be retried. After
//! that, the mail may have been accepted, so it is sent again under the same Message-ID.

mod application;
mod connect;
mod connections;
pub(crate) mod content;
mod cram_md5;
mod own_certificate;
mod response;

use super::{Channel, ChannelDeps, reduce::is_about_message, reply::outcome};
use crate::{
    cause::Cause,
    message::Message,
    outcome::{Class, Outcome},
};
use application::Application;
use connect::Server;
use data_encoding::BASE64;
use futures_util::future::BoxFuture;
use lettre::{
    Address,
    transport::smtp::{
        authentication::{Credentials, Mechanism},
        client::AsyncSmtpConnection,
        commands::{Data, Mail as MailFrom, Rcpt},
        extension::{Extension, MailBodyParameter, MailParameter},
    },
};
use response::Failure;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::sync::Semaphore;
use watchkeep_base::{
    mailbox::Mailbox,
    redact::{Secret, scrub},
};
use watchkeep_egress::outgoing::SecretValue;
use watchkeep_model::{
    language::Language,
    spec::{MailTls, channel},
};

/// The timeout of `QUIT` after the mail was accepted.
const QUIT_TIMEOUT: Duration = Duration::from_secs(2);

/// Why a channel's settings cannot be used.
#[derive(Debug, thiserror::Error)]
pub(super) enum MailError {
    #[error("the sender `{from}` is not an email address")]
    From { from: String, source: lettre::address::AddressError },
    #[error("the TLS client cannot be made")]
    Tls(#[source] lettre::transport::smtp::Error),
}

/// A mail server with a sender.
pub(super) struct Mail {
    server: Server,
    from: Mailbox,
    username: Option<String>,
    password_secret: Option<String>,
    /// Set for OAuth; `password_secret` then holds the application's secret.
    application: Option<Application>,
    secrets: SecretValue,
    timeout: Duration,
    language: Language,
    connections: Arc<Semaphore>,
}

impl Mail {
    /// Fails if the sender, the CA or the TLS settings are invalid.
    pub(super) fn new(settings: channel::Mail, deps: ChannelDeps<'_>) -> Result<Self, MailError> {
        let application = Application::of(&settings, deps);
        let ChannelDeps { guard, lookup, secrets } = deps;
        let channel::Mail {
            host,
            port,
            tls,
            username,
            password_secret,
            from,
            timeout_seconds,
            ca,
            language,
            ..
        } = settings;
        let sender = from
            .parse::<Mailbox>()
            .map_err(|source| MailError::From { from: from.clone(), source });
        Ok(Self {
            connections: connections::limit(&host, port, username.as_deref()),
            server: Server::new(host, port, tls, guard, lookup, ca.as_deref())?,
            from: sender?,
            username,
            password_secret,
            application,
            secrets: secrets.clone(),
            timeout: Duration::from_secs(u64::from(timeout_seconds.clamp(1, 120))),
            language,
        })
    }

    /// A sender without a name gets that of the product.
    pub(super) fn with_product_name(mut self, product: Option<&str>) -> Self {
        self.from.name = self.from.name.or_else(|| product.map(str::to_owned));
        self
    }

    async fn deliver(&self, message: &Message) -> Outcome {
        let to = match message.data.to.parse::<Mailbox>() {
            Ok(to) => to,
            Err(_) if message.data.to.is_empty() => {
                return outcome(
                    Class::Rejected,
                    "the channel has no recipient with an email address",
                );
            }
            Err(error) => {
                return outcome(
                    Class::Rejected,
                    format!("the recipient is not an email address: {error}"),
                );
            }
        };
        let mail = content::mail(message, &self.from, &to, self.language);
        let Ok(_permit) = self.connections.acquire().await else {
            return outcome(Class::Retry, "the channel is closed");
        };
        let content_sent = AtomicBool::new(false);
        let exchange = self.exchange(to.email, &mail, &content_sent);
        let outcome = match tokio::time::timeout(self.timeout, exchange).await {
            Ok(Ok(accepted)) => response::accepted(&accepted),
            Ok(Err(failure)) => response::classify(&failure, content_sent.load(Ordering::Relaxed)),
            Err(_) if content_sent.load(Ordering::Relaxed) => {
                outcome(Class::Unknown, "no response in time; the mail may have been accepted")
                    .because(Cause::NoAnswer, "")
            }
            Err(_) => outcome(Class::Retry, "no answer in time").because(Cause::NoAnswer, ""),
        };
        self.without_password(outcome)
    }

    /// Servers echo credentials in their errors, which must not end up in a receipt.
    fn without_password(&self, outcome: Outcome) -> Outcome {
        let secret = self.password_secret.as_deref();
        let Some(password) = secret.and_then(|secret| (self.secrets)(secret).ok()) else {
            return outcome;
        };
        let plain = password.expose();
        let user = self.username.as_deref().unwrap_or_default();
        let encoded = [
            Secret::new(BASE64.encode(plain.as_bytes())),
            Secret::new(BASE64.encode(format!("\0{user}\0{plain}").as_bytes())),
        ];
        let forms = [plain, encoded[0].expose(), encoded[1].expose()];
        let forms = forms.map(String::as_str);
        let reason = scrub(&outcome.reason, &forms);
        let detail = scrub(&outcome.detail, &forms);
        Outcome { reason, detail, ..outcome }
    }

    /// Sends one mail to one recipient, and returns the server's final response.
    async fn exchange(
        &self,
        to: Address,
        mail: &[u8],
        content_sent: &AtomicBool,
    ) -> Result<lettre::transport::smtp::response::Response, Failure> {
        let mut server = self.server.connect().await?;
        self.sign_in(&mut server).await?;
        let sender = self.from.email.clone();
        let parameters = parameters(&server, &sender, &to, mail)?;
        server.command(MailFrom::new(Some(sender), parameters)).await?;
        server.command(Rcpt::new(to, Vec::new())).await.map_err(Failure::Recipient)?;
        server.command(Data).await?;
        content_sent.store(true, Ordering::Relaxed);
        let accepted = server.message(mail).await?;
        // The mail is accepted, whatever happens now.
        let _ = tokio::time::timeout(QUIT_TIMEOUT, server.quit()).await;
        Ok(accepted)
    }

    async fn sign_in(&self, server: &mut AsyncSmtpConnection) -> Result<(), Failure> {
        let (Some(username), Some(secret)) = (&self.username, &self.password_secret) else {
            return Ok(());
        };
        if self.server.tls == MailTls::None {
            return Err(Failure::PasswordWithoutTls);
        }
        let password = (self.secrets)(secret).map_err(Failure::Secret)?;
        if let Some(application) = &self.application {
            return application.sign_in(server, username, password.expose()).await;
        }
        let offers = |mechanism| server.server_info().supports_auth_mechanism(mechanism);
        if !offers(Mechanism::Plain) && !offers(Mechanism::Login) {
            return cram_md5::sign_in(server, username, password.expose()).await;
        }
        let credentials = Credentials::new(username.clone(), password.expose().clone());
        server.auth(&[Mechanism::Plain, Mechanism::Login], &credentials).await?;
        Ok(())
    }
}

/// Extensions this mail needs.
fn parameters(
    server: &AsyncSmtpConnection,
    from: &Address,
    to: &Address,
    mail: &[u8],
) -> Result<Vec<MailParameter>, Failure> {
    let offers = |extension| server.server_info().supports_feature(extension);
    let mut parameters = Vec::new();
    let addresses: [&str; 2] = [from.as_ref(), to.as_ref()];
    if !addresses.iter().all(|address| address.is_ascii()) {
        if !offers(Extension::SmtpUtfEight) {
            return Err(Failure::Unsupported("addresses beyond ASCII (SMTPUTF8)"));
        }
        parameters.push(MailParameter::SmtpUtfEight);
    }
    if !mail.is_ascii() {
        if !offers(Extension::EightBitMime) {
            return Err(Failure::Unsupported("8-bit content (8BITMIME)"));
        }
        parameters.push(MailParameter::Body(MailBodyParameter::EightBitMime));
    }
    Ok(parameters)
}

impl Channel for Mail {
    fn send<'a>(&'a self, message: &'a Message) -> BoxFuture<'a, Outcome> {
        Box::pin(async move {
            let outcome = self.deliver(message).await;
            if message.picture().is_some() && is_about_message(&outcome) {
                return self.deliver(&message.clone().without_picture()).await;
            }
            outcome
        })
    }
}

#[cfg(test)]
mod tests;
