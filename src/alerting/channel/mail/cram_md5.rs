//! Signing in by CRAM-MD5 (RFC 2195), for old servers that offer neither PLAIN nor LOGIN. The password itself does
//! not cross the network.

use super::response::Failure;
use data_encoding::{BASE64, HEXLOWER};
use hmac::{Hmac, KeyInit as _, Mac as _};
use lettre::transport::smtp::client::AsyncSmtpConnection;
use md5::Md5;

pub(super) async fn sign_in(
    server: &mut AsyncSmtpConnection,
    user: &str,
    password: &str,
) -> Result<(), Failure> {
    let unsupported = || Failure::Unsupported("signing in with a password");
    let reply = server.command("AUTH CRAM-MD5\r\n").await;
    let reply = reply.map_err(|error| match error.is_permanent() {
        true => unsupported(),
        false => error.into(),
    })?;
    let challenge = reply.first_word().and_then(|text| BASE64.decode(text.as_bytes()).ok());
    let response = challenge_response(user, password, &challenge.ok_or_else(unsupported)?);
    server.command(format!("{response}\r\n")).await?;
    Ok(())
}

fn challenge_response(user: &str, password: &str, challenge: &[u8]) -> String {
    BASE64.encode(format!("{user} {}", hmac(password.as_bytes(), challenge)).as_bytes())
}

/// RFC 2104 over MD5, in hexadecimal digits.
fn hmac(key: &[u8], text: &[u8]) -> String {
    let mac = Hmac::<Md5>::new_from_slice(key).expect("HMAC takes keys of any length");
    HEXLOWER.encode(&mac.chain_update(text).finalize().into_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hmacs_are_those_of_the_standard() {
        // RFC 2202, with a key of more than a block in the second one.
        let long = [0xaa; 80];
        let text = b"Test Using Larger Than Block-Size Key - Hash Key First";
        assert_eq!(
            hmac(b"Jefe", b"what do ya want for nothing?"),
            "750c783e6ab0b503eaa86e310a5db738"
        );
        assert_eq!(hmac(&long, text), "6b1ab7fe4bd7bf8f0b62e6ce61b9d0cd");
    }
}
