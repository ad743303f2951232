//! SMS through Twilio, with free text. Each segment of about a hundred characters costs money, so a message about one
//! alert has only the essentials, and one about several only names them.

mod gsm;
mod text;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    phone::{ON_ITS_WAY, international, recipient},
    reply::outcome,
    twilio::{self, Account, ApiResponse},
};
use crate::{
    cause::Cause,
    message::Message,
    outcome::{Class, Outcome},
    rate_limit::RateLimit,
};
use std::time::Duration;
use watchkeep_model::spec::channel::TwilioSms;

/// Per phone.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 2, gap_ms: 30_000, alerts_at_once: text::MAX_ALERTS };

fn account<'a>(sms: &'a TwilioSms, secrets: &'a OpenSecrets) -> Account<'a> {
    Account { url: &sms.url, id: &sms.account, token: secrets.of(&sms.token_secret) }
}

/// Classifies the error code of an undelivered message.
fn undelivered(code: Option<i64>, detail: String) -> Outcome {
    let (class, cause) = match code {
        // Twilio's queue has overflowed.
        Some(30_001) => (Class::Retry, Cause::Busy),
        Some(30_002) => (Class::Rejected, Cause::Account),
        // The phone is off, or has no network.
        Some(30_003) => (Class::Retry, Cause::Recipient),
        // Blocked, unknown, or a landline.
        Some(30_004..=30_006) => (Class::Rejected, Cause::Recipient),
        Some(30_007) => (Class::Rejected, Cause::Content),
        _ => return Outcome::unrecognized(detail),
    };
    Outcome::with_cause(class, cause, detail)
}

impl Dialect for TwilioSms {
    fn service(&self) -> &'static str {
        "Twilio"
    }

    fn tracked_for(&self) -> Duration {
        Duration::from_secs(10)
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.token_secret.as_str()]
    }

    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let number = recipient(message)?;
        let from = if self.from.starts_with("MG") { "MessagingServiceSid" } else { "From" };
        let form = vec![
            ("To", international(number, self.language)),
            (from, self.from.clone()),
            ("Body", text::write(&message.data, self.language, options.short)),
        ];
        account(self, secrets).create("Messages", form)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        twilio::classify(reply, ON_ITS_WAY)
    }

    fn status_request(&self, _: &Message, queued: &Reply, secrets: &OpenSecrets) -> Option<Call> {
        account(self, secrets).fetch("Messages", queued)
    }

    fn status(&self, _: &Message, _: &Reply, reply: &Reply) -> Option<Outcome> {
        let response = ApiResponse::of(reply)?;
        let (state, code) = response.state();
        let code_suffix = code.map(|code| format!(" {code}")).unwrap_or_default();
        let detail = format!("Twilio{code_suffix}: {state}");
        match (state, code) {
            ("delivered" | "read", _) => Some(outcome(Class::Delivered, "delivered")),
            ("undelivered" | "failed", code) => Some(undelivered(code, detail)),
            _ => None,
        }
    }

    fn tracking_id(&self, queued: &Reply) -> Option<String> {
        Some(format!("SID {}", ApiResponse::of(queued)?.id()?))
    }
}

#[cfg(test)]
mod tests;
