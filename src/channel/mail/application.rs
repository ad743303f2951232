//! Signing in as an application: a mail service that takes no password (Microsoft 365) gives a token for the
//! application's secret (OAuth 2.0, client credentials), which is shown to the mail server (XOAUTH2).

use super::response::{self, Failure};
use crate::{
    ChannelDeps,
    caller::{Call, Caller, unusable},
    cause::Cause,
    http::{Reply, read_url},
    outcome::{Class, Outcome},
    reply::{classify, classify_vendor},
    token::{AccessToken, TokenGrant, Tokens},
};
use data_encoding::BASE64;
use lettre::transport::smtp::client::AsyncSmtpConnection;
use serde::Deserialize;
use serde_json::Value;
use watchkeep_base::redact::{Secret, scrub};
use watchkeep_model::spec::channel;

pub(super) struct Application {
    url: String,
    client_id: String,
    scope: String,
    caller: Caller,
    tokens: Tokens,
}

#[derive(Deserialize)]
struct TokenResponse {
    access_token: String,
    expires_in: u64,
}

#[derive(Deserialize)]
struct TokenError {
    error: String,
    #[serde(default)]
    error_description: String,
}

impl Application {
    /// `None` where the channel signs in with a password.
    pub(super) fn of(settings: &channel::Mail, means: ChannelDeps<'_>) -> Option<Self> {
        Some(Self {
            url: settings.token_url.clone()?,
            client_id: settings.client_id.clone().unwrap_or_default(),
            scope: settings.token_scope.clone(),
            caller: Caller::new(means, settings.timeout_seconds),
            tokens: Tokens::default(),
        })
    }

    /// With another token once, where the first is refused: it may have been called in.
    pub(super) async fn sign_in(
        &self,
        server: &mut AsyncSmtpConnection,
        user: &str,
        secret: &str,
    ) -> Result<(), Failure> {
        let pass = self.token(secret, None).await?;
        match show(server, user, pass.token.expose()).await {
            Err(Failure::Token(told)) if told.class == Class::Rejected => {
                let pass = self.token(secret, Some(pass.n)).await?;
                show(server, user, pass.token.expose()).await
            }
            shown => shown,
        }
    }

    async fn token(&self, secret: &str, refused: Option<u64>) -> Result<AccessToken, Failure> {
        let form = vec![
            ("grant_type", "client_credentials".to_owned()),
            ("client_id", self.client_id.clone()),
            ("client_secret", secret.to_owned()),
            ("scope", self.scope.clone()),
        ];
        let url = read_url(&self.url);
        let url = url.map_err(|error| Failure::Token(unusable(error.to_string())))?;
        let call = Call { form, ..Call::new(url, Value::Null) };
        let ask = async {
            let reply = self.caller.call(call).await?;
            granted(&reply).map_err(|told| without(&told, &[secret]))
        };
        let asked = Secret::new(secret.to_owned());
        self.tokens.get(asked, refused, ask).await.map_err(Failure::Token)
    }
}

fn granted(reply: &Reply) -> Result<TokenGrant, Outcome> {
    if let Ok(TokenResponse { access_token, expires_in }) = serde_json::from_slice(&reply.body) {
        return Ok(TokenGrant { token: access_token, seconds: expires_in });
    }
    let judged = classify(reply.status, &reply.headers, b"");
    Err(match serde_json::from_slice::<TokenError>(&reply.body) {
        Ok(TokenError { error, error_description }) if judged.class == Class::Rejected => {
            let said = format!("{error}: {error_description}");
            // RFC 6749, section 5.2.
            match error.as_str() {
                "invalid_request"
                | "invalid_client"
                | "invalid_grant"
                | "invalid_scope"
                | "unauthorized_client"
                | "unsupported_grant_type" => {
                    Outcome::with_cause(Class::Rejected, Cause::Credentials, said)
                }
                _ => Outcome::unrecognized(said),
            }
        }
        // Nothing was sent yet, whatever came in place of a token.
        _ if judged.class.is_success() => unusable("there is no token at `token_url`".to_owned()),
        _ => classify_vendor(reply),
    })
}

async fn show(server: &mut AsyncSmtpConnection, user: &str, token: &str) -> Result<(), Failure> {
    let shown = shown(user, token);
    let refused = |error| {
        let told = response::classify(&Failure::Smtp(error), false);
        Failure::Token(without(&told, &[token, &shown]))
    };
    let answer = server.command(format!("AUTH XOAUTH2 {shown}\r\n")).await.map_err(refused)?;
    if answer.has_code(334) {
        // What is wrong stands in it; the refusal comes once that was heard.
        server.command("\r\n").await.map_err(refused)?;
    }
    Ok(())
}

fn shown(user: &str, token: &str) -> String {
    BASE64.encode(format!("user={user}\u{1}auth=Bearer {token}\u{1}\u{1}").as_bytes())
}

fn without(told: &Outcome, secrets: &[&str]) -> Outcome {
    let (reason, said) = (scrub(&told.reason, secrets), scrub(&told.said, secrets));
    Outcome { reason, said, ..told.clone() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_shown_as_mail_services_read_it() {
        let wanted = "dXNlcj11c2VyQGV4YW1wbGUuY29tAWF1dGg9QmVhcmVyIHRvawEB";
        assert_eq!(shown("user@example.com", "tok"), wanted);
    }
}
