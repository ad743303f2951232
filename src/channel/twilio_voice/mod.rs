//! Calls by Twilio, which reads the worst alert out. It is asked whether somebody has answered: who has not is called
//! again a while later, a few times.

mod callback;
mod speech;

pub(super) use callback::{answer, hear};

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    phone::{international, over, unanswered},
    reply::outcome,
    script::{Script, utf16},
    template::worst,
    twilio::{self, Account, ApiResponse},
};
use crate::{
    message::Message,
    outcome::{Class, Outcome},
};
use std::time::Duration;
use watchkeep_base::html;
use watchkeep_model::{language::Language, spec::channel::TwilioVoice};

/// So long a telephone rings, in seconds.
const RINGS: &str = "40";

const XML: Script = Script { put: |c, _, into| html::push_text(c, into), size: utf16 };

const fn voice(language: Language) -> &'static str {
    match language {
        Language::En => "en-US",
        Language::Zh => "zh-CN",
    }
}

/// What Twilio does once somebody answers (TwiML): the message, twice. It waits for a key
/// where that is to be told to `keys`.
fn spoken(message: &Message, language: Language, keys: Option<String>) -> String {
    let said: Vec<String> =
        speech::sentences(message, language).iter().map(|text| XML.whole(text)).collect();
    let (stop, press) = match language {
        Language::En => (". ", "Press 1 to acknowledge"),
        Language::Zh => ("。", "按 1 确认"),
    };
    let voice = voice(language);
    let said = said.join(stop);
    let say = |said: &str| format!("<Say language=\"{voice}\" loop=\"2\">{said}</Say>");
    let Some(keys) = keys else { return format!("<Response>{}</Response>", say(&said)) };
    let (say, keys) = (say(&format!("{said}{stop}{press}")), XML.whole(&keys));
    format!(
        "<Response><Gather numDigits=\"1\" timeout=\"10\" action=\"{keys}\">{say}</Gather></Response>"
    )
}

/// Where a key is told that takes the alert which is read out.
fn keys(voice: &TwilioVoice, message: &Message) -> Option<String> {
    let link = worst(message).filter(|_| voice.acknowledge)?.ours.acknowledge_url.as_deref()?;
    callback::address(link, &message.data.channel)
}

fn account<'a>(voice: &'a TwilioVoice, secrets: &'a OpenSecrets) -> Account<'a> {
    Account { url: &voice.url, id: &voice.account, token: secrets.of(&voice.token_secret) }
}

impl Dialect for TwilioVoice {
    fn service(&self) -> &'static str {
        "Twilio"
    }

    fn tracked_for(&self) -> Duration {
        Duration::from_secs(75)
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.token_secret.as_str()]
    }

    fn reason_to_skip(&self, message: &Message) -> Option<&'static str> {
        over(message, self.send_resolved)
    }

    fn call(
        &self,
        message: &Message,
        _: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        if message.data.to.is_empty() {
            return Err("the channel has no recipient with a phone number".to_owned());
        }
        let form = vec![
            ("To", international(&message.data.to, self.language)),
            ("From", international(&self.from, self.language)),
            ("Twiml", spoken(message, self.language, keys(self, message))),
            ("Timeout", RINGS.to_owned()),
        ];
        account(self, secrets).make("Calls", form)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        twilio::classify(reply, "the telephone rings")
    }

    fn ask_status(&self, _: &Message, queued: &Reply, secrets: &OpenSecrets) -> Option<Call> {
        account(self, secrets).ask("Calls", queued)
    }

    fn status(&self, message: &Message, _: &Reply, reply: &Reply) -> Option<Outcome> {
        let answer = ApiResponse::of(reply)?;
        let (state, _) = answer.state();
        let said = format!("Twilio: {state}");
        match state {
            "in-progress" | "completed" => Some(outcome(Class::Delivered, "answered")),
            "busy" | "no-answer" | "canceled" | "failed" => Some(unanswered(&message.data, said)),

            _ => None,
        }
    }

    fn number(&self, taken: &Reply) -> Option<String> {
        Some(format!("SID {}", ApiResponse::of(taken)?.id()?))
    }
}

#[cfg(test)]
mod tests;
