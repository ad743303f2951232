//! AES in CBC mode, as WeCom and Feishu encrypt what they say and Bark what it is told.
//!
//! This mode does not tell who has written a text. So what is read has to be signed, and its signature is
//! checked first.

use aes::{
    Aes128, Aes192, Aes256,
    cipher::{
        BlockModeDecrypt, BlockModeEncrypt, KeyIvInit,
        block_padding::{NoPadding, Pkcs7},
    },
};
use cbc::{Decryptor, Encryptor};

/// Bytes of a block, and of what begins the first one.
pub(super) const BLOCK: usize = 16;

/// What `sealed` says under a key of 32 bytes. It was filled up with as many bytes as each of them says, to a
/// multiple of `filled_to`. `None` when it was not.
pub(super) fn decrypt(
    key: &[u8],
    begin: &[u8],
    sealed: &[u8],
    filled_to: usize,
) -> Option<Vec<u8>> {
    let mut text = sealed.to_vec();
    let cipher = Decryptor::<Aes256>::new_from_slices(key, begin).ok()?;
    cipher.decrypt_padded::<NoPadding>(&mut text).ok()?;
    let n = usize::from(*text.last()?);
    let end = text.len().checked_sub(n).filter(|_| (1..=filled_to).contains(&n))?;
    let is_filled = text[end..].iter().all(|byte| usize::from(*byte) == n);
    text.truncate(end);
    is_filled.then_some(text)
}

/// `text` under a key of 16, 24 or 32 bytes; `None` for others.
pub(super) fn encrypt(key: &[u8], begin: &[u8; BLOCK], text: &[u8]) -> Option<Vec<u8>> {
    let n = text.len();
    let mut sealed = text.to_vec();
    sealed.resize(n + BLOCK - n % BLOCK, 0);
    let is_done = match key.len() {
        16 => seal(Encryptor::<Aes128>::new_from_slices(key, begin).ok()?, &mut sealed, n),
        24 => seal(Encryptor::<Aes192>::new_from_slices(key, begin).ok()?, &mut sealed, n),
        _ => seal(Encryptor::<Aes256>::new_from_slices(key, begin).ok()?, &mut sealed, n),
    };
    is_done.then_some(sealed)
}

fn seal(cipher: impl BlockModeEncrypt, text: &mut [u8], n: usize) -> bool {
    cipher.encrypt_padded::<Pkcs7>(text, n).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::{Engine as _, engine::general_purpose::STANDARD};

    #[test]
    fn bark_is_told_as_its_app_reads() {
        let (key, begin) = (b"0123456789abcdef0123456789abcdef", b"1111111111111111");
        let text = br#"{"body":"disk 95%","sound":"alarm"}"#;
        let sealed = encrypt(key, begin, text).unwrap();
        let wanted = "xN0Lhp07q/2XUOxUPxstKXPByJqhA2EWuBLFxZ+OZs5zfOYUMOkUF39ehOAcMJE4";
        assert_eq!(STANDARD.encode(&sealed), wanted);
        assert_eq!(decrypt(key, begin, &sealed, BLOCK).as_deref(), Some(&text[..]));
        for n in [16, 24] {
            assert_eq!(encrypt(&key[..n], begin, text).map(|sealed| sealed.len()), Some(48));
        }
        assert_eq!(encrypt(b"short", begin, text), None);
    }

    #[test]
    fn what_was_not_encrypted_so_is_nothing() {
        let (key, begin) = (&[7; 32], &[0; BLOCK]);
        let sealed = encrypt(key, begin, &[40; 20]).unwrap();
        for bad in [&sealed[..16], &sealed[..31], b""] {
            assert_eq!(decrypt(key, begin, bad, BLOCK), None);
        }
        assert_eq!(decrypt(&key[..31], begin, &sealed, BLOCK), None);
        assert_eq!(decrypt(key, &begin[..3], &sealed, BLOCK), None);
    }
}
