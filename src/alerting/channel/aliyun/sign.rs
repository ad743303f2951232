//! Aliyun's signature of requests, version 3 (`ACS3-HMAC-SHA256`).

use super::super::caller::Call;
use data_encoding::HEXLOWER;
use hmac::{Hmac, KeyInit as _, Mac as _};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use reqwest::Url;
use serde_json::Value;
use sha2::{Digest as _, Sha256};
use watchkeep_model::UnixMs;

/// The characters that are percent-encoded (RFC 3986).
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');

/// A call whose parameters are all in its query.
pub(super) struct Request<'a> {
    pub(super) action: &'a str,
    pub(super) version: &'a str,
    /// Sorted by name.
    pub(super) query: &'a [(&'a str, &'a str)],
    pub(super) at: UnixMs,
    /// Never used twice.
    pub(super) nonce: &'a str,
}

impl Request<'_> {
    /// The signed request to `url`. The error is for people.
    pub(super) fn signed(&self, mut url: Url, key_id: &str, secret: &str) -> Result<Call, String> {
        let encoded = |text: &str| utf8_percent_encode(text, RESERVED).to_string();
        let pair = |(name, value): &(&str, &str)| format!("{}={}", encoded(name), encoded(value));
        let query = self.query.iter().map(pair).collect::<Vec<_>>().join("&");
        let host = url.host_str().ok_or("the url has no host")?;
        let host = url.port().map_or_else(|| host.to_owned(), |port| format!("{host}:{port}"));
        let at = self.at.to_string();
        let at =
            at.split_once('.').map_or_else(|| at.clone(), |(seconds, _)| format!("{seconds}Z"));
        let empty_body_hash = HEXLOWER.encode(&Sha256::digest(b""));
        // Sorted by name.
        let headers = [
            ("host", host),
            ("x-acs-action", self.action.to_owned()),
            ("x-acs-content-sha256", empty_body_hash.clone()),
            ("x-acs-date", at),
            ("x-acs-signature-nonce", self.nonce.to_owned()),
            ("x-acs-version", self.version.to_owned()),
        ];
        let names = headers.each_ref().map(|(name, _)| *name).join(";");
        let lines: String =
            headers.iter().map(|(name, value)| format!("{name}:{value}\n")).collect();
        let canonical =
            format!("POST\n{}\n{query}\n{lines}\n{names}\n{empty_body_hash}", url.path());
        let canonical = HEXLOWER.encode(&Sha256::digest(canonical.as_bytes()));
        let mut mac = Hmac::<Sha256>::new_from_slice(secret.as_bytes())
            .expect("HMAC takes keys of any length");
        mac.update(format!("ACS3-HMAC-SHA256\n{canonical}").as_bytes());
        let signature = HEXLOWER.encode(&mac.finalize().into_bytes());
        let authorization = format!(
            "ACS3-HMAC-SHA256 Credential={key_id},SignedHeaders={names},Signature={signature}"
        );
        url.set_query(Some(&query));
        let mut call = Call::new(url, Value::Null);
        // The HTTP client sets `Host` itself.
        call.headers.extend(headers.into_iter().filter(|(name, _)| *name != "host"));
        call.headers.push(("authorization", authorization));
        Ok(call)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_signature_is_that_of_the_documentation() {
        let request = Request {
            action: "SendSms",
            version: "2017-05-25",
            query: &[
                ("PhoneNumbers", "13800000000"),
                ("SignName", "值守"),
                ("TemplateCode", "SMS_123456"),
                ("TemplateParam", r#"{"host":"db-01","v":"95%"}"#),
            ],
            at: UnixMs(1_700_000_000_000),
            nonce: "3ee8c1b883d344afa94f4e0ad82fd6cf",
        };
        let url = Url::parse("https://dysmsapi.aliyuncs.com/").unwrap();
        let call = request.signed(url, "testid", "testsecret").unwrap();
        assert_eq!(
            call.url.query(),
            Some(
                "PhoneNumbers=13800000000&SignName=%E5%80%BC%E5%AE%88&TemplateCode=SMS_123456&\
                 TemplateParam=%7B%22host%22%3A%22db-01%22%2C%22v%22%3A%2295%25%22%7D"
            )
        );
        let (_, authorization) = call.headers.last().unwrap();
        assert!(
            authorization.ends_with(
                "Signature=93b4ba1f686adb00e3b815eba718914cbad84d9c70c7209f51b1601566b8570e"
            ),
            "{authorization}"
        );
        assert!(call.headers.contains(&("x-acs-date", "2023-11-14T22:13:20Z".to_owned())));
    }

    #[test]
    fn the_signature_is_that_of_aliyuns_own_example() {
        let request = Request {
            action: "RunInstances",
            version: "2014-05-26",
            query: &[
                ("ImageId", "win2019_1809_x64_dtc_zh-cn_40G_alibase_20230811.vhd"),
                ("RegionId", "cn-shanghai"),
            ],
            at: UnixMs::parse("2023-10-26T10:22:32Z").unwrap(),
            nonce: "3156853299f313e23d1673dc12e1703d",
        };
        let url = Url::parse("https://ecs.cn-shanghai.aliyuncs.com/").unwrap();
        let call = request.signed(url, "YourAccessKeyId", "YourAccessKeySecret").unwrap();
        let (_, authorization) = call.headers.last().unwrap();
        let expected = "06563a9e1b43f5dfe96b81484da74bceab24a1d853912eee15083a6f0f3283c0";
        assert!(authorization.ends_with(expected), "{authorization}");
    }
}
