//! One-time codes (RFC 6238: SHA-1, six digits, 30 seconds), what authenticator apps show.
//!
//! A code is valid in its time step and the adjacent ones, and only once in the whole cluster, so an onlooker cannot
//! reuse it. Implemented with `ring`'s HMAC, since the TOTP crate would add a second version of the hash crates.

use data_encoding::BASE32_NOPAD;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use ring::hmac;
use subtle::ConstantTimeEq as _;
use watchkeep_base::{redact::Secret, unguessable};
use watchkeep_model::UnixMs;

/// Length of a step.
const STEP_MS: u64 = 30_000;
/// Bytes of a secret: as many as SHA-1 gives.
const SECRET: usize = 20;

/// The secret shared with an authenticator app.
#[derive(Debug, Clone)]
pub struct TotpSecret(Secret<Vec<u8>>);

impl TotpSecret {
    pub fn generate() -> Self {
        Self(Secret::new(unguessable::bytes::<SECRET>().to_vec()))
    }

    pub fn from_bytes(bytes: Secret<Vec<u8>>) -> Self {
        Self(bytes)
    }

    pub fn bytes(&self) -> &[u8] {
        self.0.expose()
    }

    /// The form that users type into an app.
    pub fn to_base32(&self) -> Secret<String> {
        Secret::new(BASE32_NOPAD.encode(self.0.expose()))
    }

    /// The URI for a QR code.
    pub fn uri(&self, issuer: &str, account: &str) -> Secret<String> {
        let text = |text: &str| utf8_percent_encode(text, NON_ALPHANUMERIC).to_string();
        let issuer = text(issuer);
        let account = text(account);
        let secret = self.to_base32();
        let secret = secret.expose();
        Secret::new(format!("otpauth://totp/{issuer}:{account}?secret={secret}&issuer={issuer}"))
    }

    /// The time step of `code`, if it is valid at `at` and later than `last`. All steps are always compared, so that the
    /// timing reveals nothing.
    pub fn step_of(&self, code: &str, at: UnixMs, last: Option<u64>) -> Option<u64> {
        let typed: String = code.chars().filter(|letter| !letter.is_whitespace()).collect();
        let step_now = at.0 / STEP_MS;
        let steps = step_now.saturating_sub(1)..=step_now + 1;
        let mut found = None;
        for step in steps {
            let same: bool = self.code(step).as_bytes().ct_eq(typed.as_bytes()).into();
            if same && last.is_none_or(|last| step > last) {
                found = found.or(Some(step));
            }
        }
        found
    }

    /// The code of a step (RFC 4226, 5.3).
    pub fn code(&self, step: u64) -> String {
        let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, self.0.expose());
        let tag = hmac::sign(&key, &step.to_be_bytes());
        let tag = tag.as_ref();
        let at = usize::from(tag[tag.len() - 1] & 0xf);
        let number = u32::from_be_bytes([tag[at] & 0x7f, tag[at + 1], tag[at + 2], tag[at + 3]]);
        format!("{:06}", number % 1_000_000)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secret() -> TotpSecret {
        TotpSecret::from_bytes(Secret::new(b"12345678901234567890".to_vec()))
    }

    #[test]
    fn codes_match_the_examples_of_the_rfc() {
        // RFC 6238, appendix B: the last six of its eight digits.
        for (seconds, code) in [
            (59, "287082"),
            (1_111_111_109, "081804"),
            (1_111_111_111, "050471"),
            (1_234_567_890, "005924"),
            (2_000_000_000, "279037"),
            (20_000_000_000, "353130"),
        ] {
            assert_eq!(secret().code(seconds / 30), code);
        }
    }

    #[test]
    fn a_code_is_valid_in_adjacent_steps_and_only_once() {
        let secret = secret();
        let step = 41_152_263;
        let code = secret.code(step);
        let at = |step: u64| UnixMs(step * STEP_MS + 7);
        for (now, found) in [
            (step - 2, None),
            (step - 1, Some(step)),
            (step, Some(step)),
            (step + 1, Some(step)),
            (step + 2, None),
        ] {
            assert_eq!(secret.step_of(&code, at(now), None), found, "{now}");
        }
        assert_eq!(secret.step_of(&code, at(step), Some(step)), None);
        assert_eq!(secret.step_of(&code, at(step), Some(step - 1)), Some(step));
        let spaced = format!(" {} {}", &code[..3], &code[3..]);
        assert_eq!(secret.step_of(&spaced, at(step), None), Some(step));
    }

    #[test]
    fn malformed_codes_are_rejected() {
        let secret = secret();
        for bad in ["", "0", "12345", "1234567", "abcdef", "\u{ff11}23456"] {
            assert_eq!(secret.step_of(bad, UnixMs(59_000), None), None, "{bad}");
        }
    }

    #[test]
    fn names_in_the_uri_are_escaped() {
        let uri = secret().uri("Mon & Co", "alice?x=1");
        assert_eq!(
            uri.expose(),
            "otpauth://totp/Mon%20%26%20Co:alice%3Fx%3D1\
             ?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ&issuer=Mon%20%26%20Co"
        );
    }
}
