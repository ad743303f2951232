//! Tencent Cloud's signature of requests, version 3 (`TC3-HMAC-SHA256`).

use data_encoding::HEXLOWER;
use hmac::{Hmac, KeyInit as _, Mac as _};
use reqwest::Url;
use sha2::{Digest as _, Sha256};
use watchkeep_model::UnixMs;

const SIGNED_HEADERS: &str = "content-type;host;x-tc-action";

/// A `POST` to the root of a service.
pub(super) struct Request<'a> {
    pub(super) service: &'a str,
    pub(super) action: &'a str,
    pub(super) content_type: &'a str,
    pub(super) body: &'a str,
    /// Must be within five minutes of Tencent's clock.
    pub(super) at: UnixMs,
}

impl Request<'_> {
    /// Since the epoch.
    pub(super) const fn seconds(&self) -> u64 {
        self.at.0 / 1_000
    }

    /// The header `Authorization`. The error is for people.
    pub(super) fn signed(&self, url: &Url, key_id: &str, secret: &str) -> Result<String, String> {
        let Self { service, content_type, .. } = self;
        let host = url.host_str().ok_or("the url has no host")?;
        let host = url.port().map_or_else(|| host.to_owned(), |port| format!("{host}:{port}"));
        let action = self.action.to_ascii_lowercase();
        let body = HEXLOWER.encode(&Sha256::digest(self.body.as_bytes()));
        let canonical = format!(
            "POST\n/\n\ncontent-type:{content_type}\nhost:{host}\nx-tc-action:{action}\n\n{SIGNED_HEADERS}\n{body}"
        );
        let canonical = HEXLOWER.encode(&Sha256::digest(canonical.as_bytes()));
        let at = self.at.to_string();
        let date = at.split('T').next().unwrap_or_default();
        let scope = format!("{date}/{service}/tc3_request");
        let to_sign = format!("TC3-HMAC-SHA256\n{}\n{scope}\n{canonical}", self.seconds());
        let key = [date, service, "tc3_request"]
            .iter()
            .fold(format!("TC3{secret}").into_bytes(), |key, part| mac(&key, part));
        let signature = HEXLOWER.encode(&mac(&key, &to_sign));
        Ok(format!(
            "TC3-HMAC-SHA256 Credential={key_id}/{scope}, SignedHeaders={SIGNED_HEADERS}, Signature={signature}"
        ))
    }
}

fn mac(key: &[u8], text: &str) -> Vec<u8> {
    let mut mac = Hmac::<Sha256>::new_from_slice(key).expect("HMAC takes keys of any length");
    mac.update(text.as_bytes());
    mac.finalize().into_bytes().to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_signature_is_that_of_the_documentation() {
        let body = concat!(
            r#"{"PhoneNumberSet":["+8613800000000"],"SmsSdkAppId":"1400000000","SignName":"Watchkeep","#,
            r#""TemplateId":"1234567","TemplateParamSet":["db-01","disk 95%"]}"#
        );
        assert_eq!(body.len(), 150);
        let request = Request {
            service: "sms",
            action: "SendSms",
            content_type: "application/json; charset=utf-8",
            body,
            at: UnixMs(1_700_000_000_000),
        };
        let url = Url::parse("https://sms.tencentcloudapi.com/").unwrap();
        let signed =
            request.signed(&url, "tc3-example-secret-id", "tc3-example-secret-key").unwrap();
        assert_eq!(
            signed,
            "TC3-HMAC-SHA256 Credential=tc3-example-secret-id/2023-11-14/sms/tc3_request, \
             SignedHeaders=content-type;host;x-tc-action, \
             Signature=a01546b7aeaeb2528f7f91e124fea7addcee6fcd3548350139894dd101d38421"
        );
    }
}
