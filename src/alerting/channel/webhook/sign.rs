//! Signs a webhook: as Standard Webhooks specifies, or as GitHub does if the secret is any other text.

use data_encoding::{BASE64, HEXLOWER};
use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;

/// The prefix of Standard Webhooks secrets.
const STANDARD: &str = "whsec_";

/// A request as it is sent.
pub(super) struct SignedContent<'a> {
    pub(super) id: &'a str,
    /// In seconds.
    pub(super) at: u64,
    pub(super) body: &'a [u8],
}

impl SignedContent<'_> {
    /// The name and value of the signature header. Several secrets, separated by whitespace, each add a signature,
    /// which allows rotating them. The error is for people.
    pub(super) fn header(&self, secret: &str) -> Result<(&'static str, String), String> {
        if !secret.starts_with(STANDARD) {
            let signature = HEXLOWER.encode(&mac(secret.as_bytes(), &[self.body]));
            return Ok(("x-hub-signature-256", format!("sha256={signature}")));
        }
        let sign = |secret: &str| {
            let key = secret.strip_prefix(STANDARD)?;
            let key = BASE64.decode(key.as_bytes()).ok()?;
            let head = format!("{}.{}.", self.id, self.at);
            Some(format!("v1,{}", BASE64.encode(&mac(&key, &[head.as_bytes(), self.body]))))
        };
        let signatures: Option<Vec<String>> = secret.split_whitespace().map(sign).collect();
        let wrong = "the signing secret is wrong: after whsec_ it is Base64";
        signatures.map(|all| ("webhook-signature", all.join(" "))).ok_or_else(|| wrong.to_owned())
    }
}

fn mac(key: &[u8], parts: &[&[u8]]) -> Vec<u8> {
    let mut mac = Hmac::<Sha256>::new_from_slice(key).expect("HMAC takes keys of any length");
    parts.iter().for_each(|part| mac.update(part));
    mac.finalize().into_bytes().to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;

    const BODY: &[u8] =
        br#"{"type":"alert.firing","timestamp":"2023-11-14T22:13:20Z","data":{"id":"a1"}}"#;
    const KEY: &str = "whsec_d2F0Y2hrZWVwLXRlc3Qtc2lnbmluZy1rZXktMzJieXQ=";
    const OLD: &str = "whsec_d2F0Y2hrZWVwLW9sZC1zaWduaW5nLWtleS0zMmJ5dGU=";

    #[test]
    fn signatures_match_other_implementations() {
        assert_eq!(BODY.len(), 77);
        let content = SignedContent { id: "msg_2f1c9a", at: 1_700_000_000, body: BODY };
        let new = "v1,TdRQ1lKf5G4ZcDFAZUXgrSZyzVF7XxxVndLqYjB2CkE=";
        let old = "v1,XMaeZirgYFnROxxPHSkdARqhMdePI6yo3TUL+KvZwCU=";
        let standard = |secret: &str| content.header(secret).unwrap();
        assert_eq!(standard(KEY), ("webhook-signature", new.to_owned()));
        assert_eq!(standard(&format!("{KEY}\n{OLD}")).1, format!("{new} {old}"));
        let github = "sha256=e7f3b7f7ac025d4a3de5f5c41b33d3e576b15b901b81f4ab09e488abe2692225";
        assert_eq!(standard("topsecret"), ("x-hub-signature-256", github.to_owned()));
        // The example of Standard Webhooks itself.
        let theirs = SignedContent {
            id: "msg_p5jXN8AQM9LWM0D4loKWxJek",
            at: 1_614_265_330,
            body: br#"{"test": 2432232314}"#,
        };
        assert_eq!(
            theirs.header("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw").unwrap().1,
            "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="
        );
    }

    #[test]
    fn a_malformed_secret_is_an_error() {
        let content = SignedContent { id: "msg_1", at: 1, body: BODY };
        for secret in ["whsec_d2F0Y2", "whsec_?", &format!("{KEY} topsecret")] {
            let error = content.header(secret).unwrap_err();
            assert!(error.contains("whsec_") && !error.contains("d2F0"), "{error}");
        }
    }
}
