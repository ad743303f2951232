//! Phone numbers in the format that services expect (E.164), and limits on calling people.

use super::template::ALERTS_AT_ONCE;
use crate::{
    alert::Status,
    cause::Cause,
    message::{Message, Notification},
    outcome::{Class, Outcome},
    rate_limit::RateLimit,
};
use watchkeep_model::language::Language;

/// A person who was called will look at the alerts, so those of the next five minutes wait for the next call.
/// Services allow five calls an hour to one number, unanswered ones included.
pub(super) const CALLS: RateLimit =
    RateLimit { per_minute: 1, gap_ms: 300_000, alerts_at_once: ALERTS_AT_ONCE };

/// Text messages of Aliyun and Tencent, per phone. Alerts that had to wait are counted in the next message.
pub(super) const TEMPLATE_SMS: RateLimit =
    RateLimit { per_minute: 2, gap_ms: 30_000, alerts_at_once: ALERTS_AT_ONCE };

/// The reason in the receipt of a text message until there is a delivery report.
pub(super) const ON_ITS_WAY: &str = "on its way to the operator";

/// How often to call a person who does not answer. Notifying someone else is up to the steps of a policy.
const MAX_TRIES: u32 = 3;

/// The minimum delay after an unanswered call has ended. The gap of [`CALLS`] applies too, and usually ends later.
const RETRY_DELAY_MS: u64 = 120_000;

/// The outcome of an unanswered call. `detail` is the service's description.
pub(super) fn unanswered(data: &Notification, detail: String) -> Outcome {
    match data.tries + 1 >= MAX_TRIES {
        true => Outcome::with_cause(Class::Rejected, Cause::Recipient, detail),
        false => {
            let retry = Outcome::with_cause(Class::Retry, Cause::Recipient, detail);
            Outcome { wait_ms: Some(RETRY_DELAY_MS), ..retry }
        }
    }
}

/// Why no call is made: the alert may have been resolved while the call was waiting.
pub(super) fn reason_to_skip(message: &Message, send_resolved: bool) -> Option<&'static str> {
    let is_over = message.data.status == Status::Resolved && !send_resolved;
    is_over.then_some("nobody was called: it was over by then")
}

/// The recipient's number, as it is declared. The error is for people.
pub(super) fn recipient(message: &Message) -> Result<&str, String> {
    let number = Some(message.data.to.as_str()).filter(|number| !number.is_empty());
    number.ok_or_else(|| "the channel has no recipient with a phone number".to_owned())
}

/// The number with its country code. Chinese mobile numbers may be given without one.
pub(super) fn with_country_code(number: &str) -> String {
    match number.strip_prefix('+') {
        Some(_) => number.to_owned(),
        None if is_chinese(number) => format!("+86{number}"),
        None => format!("+{number}"),
    }
}

/// The digits, without the country code if it is China's.
pub(super) fn local(number: &str) -> &str {
    let digits = number.trim_start_matches('+');
    digits.strip_prefix("86").filter(|number| is_chinese(number)).unwrap_or(digits)
}

/// For a worldwide service. Eleven digits that begin with 1 can also be a number of North America: if they are
/// valid in both places, the channel's language decides.
pub(super) fn international(number: &str, language: Language) -> String {
    let is_american =
        matches!(number.as_bytes(), [b'1', b'2'..=b'9', _, _, b'2'..=b'9', _, _, _, _, _, _]);
    if is_american && language != Language::Zh {
        format!("+{number}")
    } else {
        with_country_code(number)
    }
}

/// A mobile number of China, without the country.
fn is_chinese(number: &str) -> bool {
    number.len() == 11 && matches!(number.as_bytes(), [b'1', b'3'..=b'9', ..])
}

/// Phone numbers and user IDs, which robots take in separate lists. IDs may be numeric, so what could be either is
/// in both.
pub(super) fn split_mentions<'a>(people: &[&'a str]) -> (Vec<&'a str>, Vec<&'a str>) {
    let could_be_phone = |who: &str| {
        let digits = who.trim_start_matches('+').replace('-', "");
        (8..=15).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit())
    };
    let is_phone = |who: &str| could_be_phone(who) && (who.starts_with('+') || is_chinese(who));
    let people = people.iter().copied();
    let phones = people.clone().filter(|who| could_be_phone(who)).collect();
    (phones, people.filter(|who| !is_phone(who)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_of_north_america_does_not_go_to_china() {
        for (number, language, expected) in [
            ("12025550123", Language::En, "+12025550123"),
            ("12025550123", Language::Zh, "+12025550123"),
            ("13125550123", Language::En, "+13125550123"),
            ("13125550123", Language::Zh, "+8613125550123"),
            ("13800000000", Language::En, "+8613800000000"),
        ] {
            assert_eq!(international(number, language), expected);
        }
    }

    #[test]
    fn an_ambiguous_number_is_mentioned_as_phone_and_as_user_id() {
        let (phones, users) = split_mentions(&["+852-61234567", "85261234567", "li.na"]);
        assert_eq!(phones, ["+852-61234567", "85261234567"]);
        assert_eq!(users, ["85261234567", "li.na"]);
    }

    #[test]
    fn numbers_have_their_country_or_none() {
        for (number, with, without) in [
            ("13800000000", "+8613800000000", "13800000000"),
            ("+8613800000000", "+8613800000000", "13800000000"),
            ("+4930123456", "+4930123456", "4930123456"),
            ("4930123456", "+4930123456", "4930123456"),
        ] {
            assert_eq!((with_country_code(number).as_str(), local(number)), (with, without));
        }
    }
}
