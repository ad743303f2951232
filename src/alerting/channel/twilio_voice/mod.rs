//! Calls through Twilio, which reads out the worst alert. We poll for whether the call was answered, and if not call
//! again later, a few times.

mod callback;
mod speech;

pub(super) use callback::{callback_response, parse_callback};

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    phone::{international, reason_to_skip, recipient, unanswered},
    reply::outcome,
    template::worst,
    text_format::{TextFormat, utf16},
    twilio::{self, Account, ApiResponse},
};
use crate::{
    message::Message,
    outcome::{Class, Outcome},
};
use std::time::Duration;
use watchkeep_base::html;
use watchkeep_model::{language::Language, spec::channel::TwilioVoice};
use watchkeep_text::t;

const RING_SECONDS: &str = "40";

const XML: TextFormat = TextFormat { escape: |c, _, into| html::push_text(c, into), size: utf16 };

const fn voice(language: Language) -> &'static str {
    match language {
        Language::En => "en-US",
        Language::Zh => "zh-CN",
    }
}

/// The TwiML of a call: reads the message twice and, if there is a `callback_url`, waits for a key press.
fn twiml(message: &Message, language: Language, callback_url: Option<String>) -> String {
    let text: Vec<String> =
        speech::sentences(message, language).iter().map(|text| XML.whole(text)).collect();
    let stop = t!(language, common.full_stop);
    let press = t!(language, message.call_press);
    let voice = voice(language);
    let text = text.join(stop);
    let say_element = |text: &str| format!("<Say language=\"{voice}\" loop=\"2\">{text}</Say>");
    let Some(callback_url) = callback_url else {
        return format!("<Response>{}</Response>", say_element(&text));
    };
    let say_element = say_element(&format!("{text}{stop}{press}"));
    let callback_url = XML.whole(&callback_url);
    format!(
        "<Response><Gather numDigits=\"1\" timeout=\"10\" action=\"{callback_url}\">{say_element}</Gather></Response>"
    )
}

/// The callback URL that acknowledges the alert that is read out.
fn key_press_url(voice: &TwilioVoice, message: &Message) -> Option<String> {
    let link = worst(message).filter(|_| voice.acknowledge)?.extras.acknowledge_url.as_deref()?;
    callback::callback_url(link, &message.data.channel)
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
        reason_to_skip(message, self.send_resolved)
    }

    fn call(
        &self,
        message: &Message,
        _: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let number = recipient(message)?;
        let form = vec![
            ("To", international(number, self.language)),
            ("From", international(&self.from, self.language)),
            ("Twiml", twiml(message, self.language, key_press_url(self, message))),
            ("Timeout", RING_SECONDS.to_owned()),
        ];
        account(self, secrets).create("Calls", form)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        twilio::classify(reply, "the telephone rings")
    }

    fn status_request(&self, _: &Message, queued: &Reply, secrets: &OpenSecrets) -> Option<Call> {
        account(self, secrets).fetch("Calls", queued)
    }

    fn status(&self, message: &Message, _: &Reply, reply: &Reply) -> Option<Outcome> {
        let response = ApiResponse::of(reply)?;
        let (state, _) = response.state();
        let detail = format!("Twilio: {state}");
        match state {
            "in-progress" | "completed" => Some(outcome(Class::Delivered, "answered")),
            "busy" | "no-answer" | "canceled" | "failed" => Some(unanswered(&message.data, detail)),

            _ => None,
        }
    }

    fn tracking_id(&self, accepted: &Reply) -> Option<String> {
        Some(format!("SID {}", ApiResponse::of(accepted)?.id()?))
    }
}

#[cfg(test)]
mod tests;
