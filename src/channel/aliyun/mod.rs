//! What Aliyun's text messages and calls share: signed requests, and what their answers mean.

mod response;
mod sign;

pub(super) use response::classify;

use super::{caller::Call, http::read_url};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::UnixMs;

/// An access key, and where it is shown.
pub(super) struct Key<'a> {
    pub(super) url: &'a str,
    pub(super) id: &'a str,
    pub(super) secret: &'a str,
}

impl Key<'_> {
    /// A call with its parameters in the order of their names. The error is for people.
    pub(super) fn call(&self, action: &str, query: &[(&str, &str)]) -> Result<Call, String> {
        let mut nonce = [0_u8; 16];
        getrandom::fill(&mut nonce).map_err(|error| format!("no random bytes: {error}"))?;
        let request = sign::Request {
            action,
            version: "2017-05-25",
            query,
            at: UnixMs(now_unix_ms()),
            nonce: &data_encoding::HEXLOWER.encode(&nonce),
        };
        let url = read_url(self.url).map_err(|error| error.to_string())?;
        request.signed(url, self.id, self.secret)
    }
}
