//! Reads text files in the encodings that users save them in: Notepad adds a byte order mark,
//! PowerShell's `>` writes UTF-16, and Windows ends lines with CRLF.

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};
use std::{fs, io, path::Path};
use zeroize::Zeroize as _;

/// Reads a file as [`decode`] does. Blocking.
///
/// # Errors
/// It cannot be read; `InvalidData` where it is no text.
pub fn read(path: &Path) -> io::Result<String> {
    decode(fs::read(path)?)
}

/// Reads certificates or a key as PEM. The text around the PEM blocks may be in any encoding. Blocking.
///
/// # Errors
/// It cannot be read; `InvalidData` where it is the binary form.
pub fn read_pem(path: &Path) -> io::Result<String> {
    let mut bytes = fs::read(path)?;
    // A sequence of ASN.1 whose length takes two bytes.
    if bytes.starts_with(&[0x30, 0x82]) {
        bytes.zeroize();
        return Err(invalid(
            "it is DER, the binary form, and PEM is needed: `openssl x509 -inform der` makes it of \
             a certificate, `openssl pkey -inform der` of a key",
        ));
    }
    let mut bytes = to_utf8(bytes)?;
    let text = String::from_utf8_lossy(&bytes).into_owned();
    bytes.zeroize();
    Ok(text)
}

/// Decodes UTF-8 or UTF-16, drops the byte order mark, and converts CRLF to `\n`. The text may be a
/// secret, so freed buffers are wiped and errors quote nothing.
///
/// # Errors
/// `InvalidData`, with the line number and advice.
pub fn decode(bytes: Vec<u8>) -> io::Result<String> {
    let mut text = String::from_utf8(to_utf8(bytes)?).map_err(|error| {
        let good = &error.as_bytes()[..error.utf8_error().valid_up_to()];
        let line = good.iter().filter(|byte| **byte == b'\n').count() + 1;
        error.into_bytes().zeroize();
        invalid(&format!("line {line} is not written in UTF-8: save the text as UTF-8"))
    })?;
    if text.contains('\0') {
        text.zeroize();
        return Err(invalid("this is not a text file: it contains zero bytes"));
    }
    if text.contains("\r\n") {
        let clean = text.replace("\r\n", "\n");
        std::mem::replace(&mut text, clean).zeroize();
    }
    Ok(text)
}

/// UTF-16 whose mark is missing: mostly ASCII, so every other byte is zero.
#[must_use]
pub fn utf16_without_mark(bytes: &[u8]) -> Option<&'static Encoding> {
    let head = &bytes[..bytes.len().min(512) & !1];
    let zeros = |odd: usize| head.iter().skip(odd).step_by(2).filter(|byte| **byte == 0).count();
    let even = zeros(0);
    let odd = zeros(1);
    let half = head.len() / 2;
    match half {
        0 | 1 => None,
        _ if odd * 10 > half * 6 && even * 10 < half => Some(UTF_16LE),
        _ if even * 10 > half * 6 && odd * 10 < half => Some(UTF_16BE),
        _ => None,
    }
}

/// Converts UTF-16 to UTF-8 and drops the byte order mark. Other bytes are unchanged.
fn to_utf8(mut bytes: Vec<u8>) -> io::Result<Vec<u8>> {
    let marked = Encoding::for_bom(&bytes);
    let wide = match marked {
        Some((encoding, _)) => Some(encoding).filter(|it| *it != UTF_8),
        None => utf16_without_mark(&bytes),
    };
    if let Some(encoding) = wide {
        let (text, _, is_broken) = encoding.decode(&bytes);
        let mut text = text.into_owned().into_bytes();
        bytes.zeroize();
        if is_broken {
            text.zeroize();
            let name = encoding.name();
            return Err(invalid(&format!("it is {name} and damaged: save the text as UTF-8")));
        }
        return Ok(text);
    }
    if let Some((_, length)) = marked {
        bytes.drain(..length);
    }
    Ok(bytes)
}

fn invalid(message: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, message.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::as_windows_saves;

    #[test]
    fn a_text_is_the_same_whatever_saved_it() {
        let text = "listen = \"10.0.0.5\"\n# für alle\n";
        for bytes in as_windows_saves(text) {
            assert_eq!(decode(bytes).unwrap(), text);
        }
        assert_eq!(decode(Vec::new()).unwrap(), "");
        assert_eq!(decode(b"a\rb\n".to_vec()).unwrap(), "a\rb\n");
    }

    #[test]
    fn what_is_no_text_is_refused_with_the_cause_and_without_its_words() {
        for (bytes, cause) in [
            (&b"one\ntwo hush\xfc\n"[..], "line 2 is not written in UTF-8"),
            (b"\xff\xfeh\0u\0s\0h\0\x00\xd8", "UTF-16LE and damaged"),
            (b"hush\0", "zero bytes"),
        ] {
            let error = decode(bytes.to_vec()).unwrap_err().to_string();
            assert!(error.contains(cause) && !error.contains("hush"), "{error}");
        }
    }

    #[test]
    fn pem_may_have_comments_in_any_encoding_and_der_is_named() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("a.pem");
        let read = |bytes: &[u8]| {
            crate::atomic_file::write(&path, bytes, 0o600).unwrap();
            read_pem(&path).map_err(|error| error.to_string())
        };
        let text = read(b"\xef\xbb\xbffriendlyName: M\xfcller\n-----BEGIN X-----\n").unwrap();
        assert!(text.starts_with("friendlyName") && text.ends_with("-----BEGIN X-----\n"));
        assert!(read(b"\x30\x82\x01\x0a").unwrap_err().contains("openssl x509 -inform der"));
    }
}
