//! AES-CBC, which WeCom and Feishu use for their callbacks and Bark for the messages that it receives.
//!
//! CBC does not authenticate. Always verify the signature of a ciphertext before decrypting it.

use aes::{
    Aes128, Aes192, Aes256,
    cipher::{
        BlockModeDecrypt, BlockModeEncrypt, KeyIvInit,
        block_padding::{NoPadding, Pkcs7},
    },
};
use cbc::{Decryptor, Encryptor};

/// The size of a block and of the IV, in bytes.
pub(super) const BLOCK: usize = 16;

/// Decrypts with a 32-byte key, and removes PKCS#7 padding to a multiple of `padded_to`. `None` if the key, the
/// length or the padding is invalid.
pub(super) fn decrypt(
    key: &[u8],
    iv: &[u8],
    ciphertext: &[u8],
    padded_to: usize,
) -> Option<Vec<u8>> {
    let mut text = ciphertext.to_vec();
    let cipher = Decryptor::<Aes256>::new_from_slices(key, iv).ok()?;
    cipher.decrypt_padded::<NoPadding>(&mut text).ok()?;
    let n = usize::from(*text.last()?);
    let end = text.len().checked_sub(n).filter(|_| (1..=padded_to).contains(&n))?;
    let is_padded = text[end..].iter().all(|byte| usize::from(*byte) == n);
    text.truncate(end);
    is_padded.then_some(text)
}

/// Encrypts with a key of 16, 24 or 32 bytes; `None` for other key lengths.
pub(super) fn encrypt(key: &[u8], iv: &[u8; BLOCK], text: &[u8]) -> Option<Vec<u8>> {
    let n = text.len();
    let mut ciphertext = text.to_vec();
    ciphertext.resize(n + BLOCK - n % BLOCK, 0);
    let is_done = match key.len() {
        16 => encrypt_in_place(
            Encryptor::<Aes128>::new_from_slices(key, iv).ok()?,
            &mut ciphertext,
            n,
        ),
        24 => encrypt_in_place(
            Encryptor::<Aes192>::new_from_slices(key, iv).ok()?,
            &mut ciphertext,
            n,
        ),
        _ => encrypt_in_place(
            Encryptor::<Aes256>::new_from_slices(key, iv).ok()?,
            &mut ciphertext,
            n,
        ),
    };
    is_done.then_some(ciphertext)
}

fn encrypt_in_place(cipher: impl BlockModeEncrypt, text: &mut [u8], n: usize) -> bool {
    cipher.encrypt_padded::<Pkcs7>(text, n).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::{Engine as _, engine::general_purpose::STANDARD};

    #[test]
    fn encryption_matches_what_the_bark_app_decrypts() {
        let key = b"0123456789abcdef0123456789abcdef";
        let iv = b"1111111111111111";
        let text = br#"{"body":"disk 95%","sound":"alarm"}"#;
        let ciphertext = encrypt(key, iv, text).unwrap();
        let expected = "xN0Lhp07q/2XUOxUPxstKXPByJqhA2EWuBLFxZ+OZs5zfOYUMOkUF39ehOAcMJE4";
        assert_eq!(STANDARD.encode(&ciphertext), expected);
        assert_eq!(decrypt(key, iv, &ciphertext, BLOCK).as_deref(), Some(&text[..]));
        for n in [16, 24] {
            assert_eq!(encrypt(&key[..n], iv, text).map(|ciphertext| ciphertext.len()), Some(48));
        }
        assert_eq!(encrypt(b"short", iv, text), None);
    }

    #[test]
    fn invalid_input_does_not_decrypt() {
        let key = &[7; 32];
        let iv = &[0; BLOCK];
        let ciphertext = encrypt(key, iv, &[40; 20]).unwrap();
        for bad in [&ciphertext[..16], &ciphertext[..31], b""] {
            assert_eq!(decrypt(key, iv, bad, BLOCK), None);
        }
        assert_eq!(decrypt(&key[..31], iv, &ciphertext, BLOCK), None);
        assert_eq!(decrypt(key, &iv[..3], &ciphertext, BLOCK), None);
    }
}
