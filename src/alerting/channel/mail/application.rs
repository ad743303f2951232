//! OAuth for mail services that accept no password, such as Microsoft 365. The application's secret obtains a token
//! (OAuth 2.0 client credentials), which authenticates us to the SMTP server (XOAUTH2).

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
    /// `None` if the channel signs in with a password.
    pub(super) fn of(settings: &channel::Mail, deps: ChannelDeps<'_>) -> Option<Self> {
        Some(Self {
            url: settings.token_url.clone()?,
            client_id: settings.client_id.clone().unwrap_or_default(),
            scope: settings.token_scope.clone(),
            caller: Caller::new(deps, settings.timeout_seconds),
            tokens: Tokens::default(),
        })
    }

    /// If the token is rejected, tries once more with a new one, since it may have been revoked.
    pub(super) async fn sign_in(
        &self,
        server: &mut AsyncSmtpConnection,
        user: &str,
        secret: &str,
    ) -> Result<(), Failure> {
        let access = self.token(secret, None).await?;
        match authenticate(server, user, access.token.expose()).await {
            Err(Failure::Token(outcome)) if outcome.class == Class::Rejected => {
                let access = self.token(secret, Some(access.generation)).await?;
                authenticate(server, user, access.token.expose()).await
            }
            result => result,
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
        let request = async {
            let reply = self.caller.call(call).await?;
            parse_token(&reply).map_err(|outcome| scrubbed(&outcome, &[secret]))
        };
        let cache_key = Secret::new(secret.to_owned());
        self.tokens.get(cache_key, refused, request).await.map_err(Failure::Token)
    }
}

fn parse_token(reply: &Reply) -> Result<TokenGrant, Outcome> {
    if let Ok(TokenResponse { access_token, expires_in }) = serde_json::from_slice(&reply.body) {
        return Ok(TokenGrant { token: access_token, seconds: expires_in });
    }
    let classified = classify(reply.status, &reply.headers, b"");
    Err(match serde_json::from_slice::<TokenError>(&reply.body) {
        Ok(TokenError { error, error_description }) if classified.class == Class::Rejected => {
            let detail = format!("{error}: {error_description}");
            // RFC 6749, section 5.2.
            match error.as_str() {
                "invalid_request"
                | "invalid_client"
                | "invalid_grant"
                | "invalid_scope"
                | "unauthorized_client"
                | "unsupported_grant_type" => {
                    Outcome::with_cause(Class::Rejected, Cause::Credentials, detail)
                }
                _ => Outcome::unrecognized(detail),
            }
        }
        // No mail has been sent, whatever this response was.
        _ if classified.class.is_success() => {
            unusable("there is no token at `token_url`".to_owned())
        }
        _ => classify_vendor(reply),
    })
}

async fn authenticate(
    server: &mut AsyncSmtpConnection,
    user: &str,
    token: &str,
) -> Result<(), Failure> {
    let payload = xoauth2_payload(user, token);
    let refused = |error| {
        let outcome = response::classify(&Failure::Smtp(error), false);
        Failure::Token(scrubbed(&outcome, &[token, &payload]))
    };
    let reply = server.command(format!("AUTH XOAUTH2 {payload}\r\n")).await.map_err(refused)?;
    if reply.has_code(334) {
        // The challenge holds the error details. The server sends its rejection after our empty reply.
        server.command("\r\n").await.map_err(refused)?;
    }
    Ok(())
}

fn xoauth2_payload(user: &str, token: &str) -> String {
    BASE64.encode(format!("user={user}\u{1}auth=Bearer {token}\u{1}\u{1}").as_bytes())
}

fn scrubbed(outcome: &Outcome, secrets: &[&str]) -> Outcome {
    let reason = scrub(&outcome.reason, secrets);
    let detail = scrub(&outcome.detail, secrets);
    Outcome { reason, detail, ..outcome.clone() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_xoauth2_payload_has_the_documented_format() {
        let expected = "dXNlcj11c2VyQGV4YW1wbGUuY29tAWF1dGg9QmVhcmVyIHRvawEB";
        assert_eq!(xoauth2_payload("user@example.com", "tok"), expected);
    }
}
