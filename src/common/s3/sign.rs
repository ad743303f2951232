//! AWS Signature Version 4 (`AWS4-HMAC-SHA256`), as S3 uses it.

use data_encoding::HEXLOWER;
use hmac::{Hmac, KeyInit as _, Mac as _};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use sha2::{Digest as _, Sha256};
use watchkeep_model::UnixMs;

/// Everything but the unreserved characters of RFC 3986.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');

/// The signed parts of a request.
pub struct Request<'a> {
    pub method: &'a str,
    /// As it is sent.
    pub path: &'a str,
    /// The canonical query string.
    pub query: &'a str,
    /// In lower case and in the order of their names. `host`, `x-amz-content-sha256` and `x-amz-date` are
    /// among them.
    pub headers: &'a [(&'a str, String)],
    /// The SHA-256 of the body, in hex.
    pub body: &'a str,
    /// Such as `20130524T000000Z`.
    pub stamp: &'a str,
    pub region: &'a str,
}

/// `20130524T000000Z`
pub(crate) fn stamp(at: UnixMs) -> String {
    let text = at.to_string();
    let seconds = text.split(['.', 'Z']).next().unwrap_or_default();
    format!("{}Z", seconds.replace(['-', ':'], ""))
}

/// The canonical query string. The parameters must be sorted by name.
pub(crate) fn query(parameters: &[(&str, &str)]) -> String {
    let encoded = |text: &str| utf8_percent_encode(text, ESCAPED).to_string();
    let pairs = parameters.iter().map(|(name, value)| format!("{name}={}", encoded(value)));
    pairs.collect::<Vec<_>>().join("&")
}

/// SHA-256 in lower-case hex.
#[must_use]
pub fn sum(bytes: &[u8]) -> String {
    HEXLOWER.encode(&Sha256::digest(bytes))
}

impl Request<'_> {
    /// The header `authorization` for an access key.
    #[must_use]
    pub fn authorization(&self, access_key: &str, secret_key: &str) -> String {
        let Self { method, path, query, headers, body, stamp, region } = self;
        let names: Vec<&str> = headers.iter().map(|(name, _)| *name).collect();
        let names = names.join(";");
        let lines: String =
            headers.iter().map(|(name, value)| format!("{name}:{value}\n")).collect();
        let canonical = format!("{method}\n{path}\n{query}\n{lines}\n{names}\n{body}");
        let day = stamp.split('T').next().unwrap_or_default();
        let scope = format!("{day}/{region}/s3/aws4_request");
        let text = format!("AWS4-HMAC-SHA256\n{stamp}\n{scope}\n{}", sum(canonical.as_bytes()));
        let key = format!("AWS4{secret_key}").into_bytes();
        let steps = [day, *region, "s3", "aws4_request", text.as_str()];
        let signature = steps.iter().fold(key, |key, step| mac(&key, step));
        format!(
            "AWS4-HMAC-SHA256 Credential={access_key}/{scope}, SignedHeaders={names}, Signature={}",
            HEXLOWER.encode(&signature)
        )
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

    const EMPTY_SHA256: &str = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

    /// Signs with the key and at the time of the examples in Amazon's documentation of S3.
    fn signed(method: &str, path: &str, query: &str, more: &[(&str, &str)], body: &str) -> String {
        let at = stamp(UnixMs::parse("2013-05-24T00:00:00Z").unwrap());
        let usual = [
            ("host", "examplebucket.s3.amazonaws.com"),
            ("x-amz-content-sha256", body),
            ("x-amz-date", at.as_str()),
        ];
        let headers = usual.iter().chain(more).map(|(name, value)| (*name, (*value).to_owned()));
        let mut headers: Vec<_> = headers.collect();
        headers.sort();
        let request = Request {
            method,
            path,
            query,
            headers: &headers,
            body,
            stamp: &at,
            region: "us-east-1",
        };
        let authorization = request
            .authorization("AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY");
        let (prefix, signature) = authorization.rsplit_once("Signature=").unwrap();
        assert!(
            prefix.contains("Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request, ")
        );
        signature.to_owned()
    }

    #[test]
    fn signatures_are_those_of_the_documentation() {
        assert_eq!(
            signed("GET", "/test.txt", "", &[("range", "bytes=0-9")], EMPTY_SHA256),
            "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"
        );
        let more = [
            ("date", "Fri, 24 May 2013 00:00:00 GMT"),
            ("x-amz-storage-class", "REDUCED_REDUNDANCY"),
        ];
        assert_eq!(
            signed("PUT", "/test%24file.text", "", &more, &sum(b"Welcome to Amazon S3.")),
            "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd"
        );
        assert_eq!(
            signed("GET", "/", "lifecycle=", &[], EMPTY_SHA256),
            "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543"
        );
        assert_eq!(
            signed("GET", "/", &query(&[("max-keys", "2"), ("prefix", "J")]), &[], EMPTY_SHA256),
            "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"
        );
    }

    #[test]
    fn reserved_characters_are_encoded() {
        assert_eq!(query(&[("prefix", "a/b c~1"), ("x", "")]), "prefix=a%2Fb%20c~1&x=");
    }
}
