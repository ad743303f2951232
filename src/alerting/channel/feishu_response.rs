//! The response codes that Feishu's robots and applications share.

use super::{dialect::SendResult, http::Reply};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use watchkeep_base::random;

/// The header with the seconds until the gateway's rate limit resets.
const RESET: &str = "x-ogw-ratelimit-reset";

pub(super) fn is_rate_limit(code: i64, message: &str) -> bool {
    match code {
        11_232 | 11_233 | 11_247 | 230_020 | 99_991_400 => true,
        // The same code stands for a malformed or oversized request.
        9_499 => message.contains("too many request"),
        _ => false,
    }
}

/// For every code that is not known to be permanent.
pub(super) fn temporary(reply: &Reply, code: i64, message: &str) -> SendResult {
    let detail = format!("Feishu {code}: {message}");
    if is_rate_limit(code, message) {
        let reset = reply.headers.get(RESET).and_then(|it| it.to_str().ok()?.parse().ok());
        // Many clients are throttled at once, at full and half hours, so retries are spread over a minute.
        let wait_s: u64 = reset.unwrap_or_else(|| 5 + random::next_u64() % 56);
        return SendResult::limited(wait_s.min(3_600) * 1_000, detail);
    }
    match code {
        1_500 | 2_200 | 5_000 | 10_101 | 18_121 => {
            SendResult::failed(Class::Retry, Cause::Busy, detail)
        }
        _ => SendResult::Ended(Outcome::unrecognized(detail)),
    }
}
