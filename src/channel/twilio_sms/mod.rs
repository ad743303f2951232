//! Text messages by Twilio, in words of our own. Each part of about a hundred characters is paid for, so a message
//! about one alert says the most important, and one about several names them.

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    markup::Markup,
    phone::whole,
    reply::outcome,
    script::{Script, plain, utf16},
    text::{Room, say},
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

/// A telephone is not called upon more often.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 2, gap_ms: 30_000, alerts_at_once: ROOM.alerts };

/// Of the 1,600 characters that a message may have.
const ROOM: Room = Room { all: 1_550, apart: 6, line: 2, link: 4, alerts: 25 };
/// For the headline, and for each alert.
const LEAST: usize = 320;
const EACH: usize = 60;

const SCRIPT: Script = Script { put: plain, size: utf16 };

fn account<'a>(sms: &'a TwilioSms, secrets: &'a OpenSecrets) -> Account<'a> {
    Account { url: &sms.url, id: &sms.account, token: secrets.of(&sms.token_secret) }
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
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        if message.data.to.is_empty() {
            return Err("the channel has no recipient with a phone number".to_owned());
        }
        let all = ROOM.all.min(LEAST + EACH * message.data.alerts.len());
        let room = Room { all, ..ROOM };
        let said = say(message, self.language, SCRIPT, room, manner.short);
        let from = if self.from.starts_with("MG") { "MessagingServiceSid" } else { "From" };
        let form = vec![
            ("To", whole(&message.data.to)),
            (from, self.from.clone()),
            ("Body", Markup::none(SCRIPT).text(&said)),
        ];
        account(self, secrets).make("Messages", form)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        twilio::classify(reply, "on its way to the operator")
    }

    fn ask_status(&self, _: &Message, queued: &Reply, secrets: &OpenSecrets) -> Option<Call> {
        account(self, secrets).ask("Messages", queued)
    }

    fn status(&self, _: &Message, _: &Reply, reply: &Reply) -> Option<Outcome> {
        let answer = ApiResponse::of(reply)?;
        let (state, code) = answer.state();
        let number = code.map(|code| format!(" {code}")).unwrap_or_default();
        let said = format!("Twilio{number}: {state}");
        match (state, code) {
            ("delivered" | "read", _) => Some(outcome(Class::Delivered, "delivered")),
            // The telephone is off, or has no network.
            ("undelivered" | "failed", Some(30_003)) => {
                Some(Outcome::with_cause(Class::Retry, Cause::Recipient, said))
            }
            ("undelivered" | "failed", Some(30_005 | 30_006)) => {
                Some(Outcome::with_cause(Class::Rejected, Cause::Recipient, said))
            }
            ("undelivered" | "failed", _) => {
                Some(Outcome::with_cause(Class::Rejected, Cause::Refused, said))
            }
            _ => None,
        }
    }

    fn number(&self, queued: &Reply) -> Option<String> {
        Some(format!("SID {}", ApiResponse::of(queued)?.id()?))
    }
}

#[cfg(test)]
mod tests;
