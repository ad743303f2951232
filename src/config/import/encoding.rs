//! Decodes files. An encoding other than UTF-8 is detected, and a guess is always reported.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{BIG5, EUC_JP, EUC_KR, Encoding, GB18030, GBK, UTF_8, WINDOWS_1252};
use icu_normalizer::ComposingNormalizerBorrowed;
use watchkeep_base::text_file::utf16_without_mark;

/// A text and its original encoding.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct DecodedText {
    pub(super) text: String,
    pub(super) encoding: String,
    /// The encoding was guessed from the content.
    pub(super) is_guess: bool,
}

/// Decodes `bytes` with the `requested` encoding, or else with the detected one.
///
/// # Errors
/// The line and a message for the user.
pub(super) fn decode(bytes: &[u8], requested: Option<&str>) -> Result<DecodedText, (u32, String)> {
    if let Some(label) = requested {
        let encoding = Encoding::for_label(label.trim().as_bytes())
            .ok_or_else(|| (1, format!("unknown encoding `{label}`")))?;
        return decode_as(bytes, encoding, false);
    }
    if let Some((encoding, _)) = Encoding::for_bom(bytes) {
        return decode_as(bytes, encoding, false);
    }
    if let Some(encoding) = utf16_without_mark(bytes) {
        return decode_as(bytes, encoding, true);
    }
    if std::str::from_utf8(bytes).is_ok() {
        return decode_as(bytes, UTF_8, false);
    }
    decode_as(bytes, detect(bytes), true)
}

fn decode_as(
    bytes: &[u8],
    encoding: &'static Encoding,
    is_guess: bool,
) -> Result<DecodedText, (u32, String)> {
    let name = name_of(encoding, bytes);
    let (text, _, is_broken) = encoding.decode(bytes);
    let line = |found: &str| {
        let lines = text.split(found).next().unwrap_or_default().matches('\n').count() + 1;
        u32::try_from(lines).unwrap_or(u32::MAX)
    };
    if is_broken {
        let message = match is_guess {
            true => "this line has a byte that does not fit the encoding of the rest; save the \
                     file as UTF-8"
                .to_owned(),
            false => format!("this line has bytes that are not valid {name}"),
        };
        let of_utf8 = std::str::from_utf8(bytes).err().filter(|_| is_guess).map(|error| {
            bytes[..error.valid_up_to()].iter().filter(|byte| **byte == b'\n').count() + 1
        });
        let at = of_utf8.and_then(|line| u32::try_from(line).ok());
        return Err((at.unwrap_or_else(|| line("\u{fffd}")), message));
    }
    if text.contains('\0') {
        return Err((line("\0"), "this is not a text file: it contains zero bytes".to_owned()));
    }
    let text = without_colours(text.replace("\r\n", "\n").replace('\r', "\n"));
    Ok(DecodedText { text, encoding: name, is_guess })
}

/// The encoding's common name.
fn name_of(encoding: &'static Encoding, bytes: &[u8]) -> String {
    let has_controls = bytes.iter().any(|byte| (0x80..0xa0).contains(byte));
    match encoding {
        it if it == GB18030 => "GB18030".to_owned(),
        it if it == WINDOWS_1252 && !has_controls => "ISO-8859-1".to_owned(),
        other => other.name().to_owned(),
    }
}

/// The most likely encoding. Short texts in Chinese, Japanese and Korean encodings look alike, so
/// Chinese is preferred among them.
fn detect(bytes: &[u8]) -> &'static Encoding {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    let mut guess = detector.guess(None, Utf8Detection::Deny);
    if [EUC_JP, EUC_KR, BIG5].contains(&guess) {
        guess = detector.guess(Some(b"cn"), Utf8Detection::Deny);
    }
    // GB18030 is a superset of GBK.
    if guess == GBK { GB18030 } else { guess }
}

/// Normalizes to NFC and removes invisible characters, so that equal names compare equal. macOS stores
/// accents decomposed, and text from web pages has zero-width characters.
pub(super) fn composed(text: String) -> String {
    if text.is_ascii() {
        return text;
    }
    let text = ComposingNormalizerBorrowed::new_nfc().normalize(&text);
    text.replace(['\u{200b}', '\u{2060}', '\u{feff}'], "")
}

/// Removes ANSI colour codes.
fn without_colours(text: String) -> String {
    if !text.contains("\u{1b}[") {
        return text;
    }
    let mut parts = text.split("\u{1b}[");
    let first = parts.next().unwrap_or_default().to_owned();
    let end =
        |part: &str| part.find(|c: char| c.is_ascii_alphabetic()).map_or(part.len(), |at| at + 1);
    parts.fold(first, |text, part| text + &part[end(part)..])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(bytes: &[u8]) -> (String, String) {
        let decoded = decode(bytes, None).unwrap();
        (decoded.encoding, decoded.text)
    }

    #[test]
    fn each_encoding_is_recognised_and_named() {
        let utf16: Vec<u8> = "ip,port\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
        let marked = [&[0xff, 0xfe][..], &utf16].concat();
        let big: Vec<u8> = "ip,port\n".encode_utf16().flat_map(u16::to_be_bytes).collect();
        for (bytes, encoding, text) in [
            ("ip,负责人\r\n".as_bytes(), "UTF-8", "ip,负责人\n"),
            (b"\xef\xbb\xbfip\ra\r", "UTF-8", "ip\na\n"),
            (b"\x1b[1;32m10.0.0.5\x1b[0m ok", "UTF-8", "10.0.0.5 ok"),
            (b"10.0.0.5,M\xfcller\n", "ISO-8859-1", "10.0.0.5,Müller\n"),
            (b"\xcd\xf3\xe4\xe5 \xd1\xe0\xf1\xe8\xf2\xf3\n", "windows-1251", "Нуде Саситу\n"),
            (&marked, "UTF-16LE", "ip,port\n"),
            (&utf16, "UTF-16LE", "ip,port\n"),
            (&big, "UTF-16BE", "ip,port\n"),
            (b"10.0.0.5,\xc0\xee\xc4\xc8\n", "GB18030", "10.0.0.5,李娜\n"),
            (
                b"10.0.0.5,M\xfcller\n10.0.0.6,Andr\xe9\n",
                "ISO-8859-1",
                "10.0.0.5,Müller\n10.0.0.6,André\n",
            ),
        ] {
            assert_eq!(read(bytes), (encoding.to_owned(), text.to_owned()));
        }
    }

    #[test]
    fn decomposed_accents_are_composed() {
        for (apart, whole) in [
            ("Mu\u{308}ller", "M\u{fc}ller"),
            ("Andre\u{301}", "Andr\u{e9}"),
            ("\u{1112}\u{1161}\u{11ab}", "\u{d55c}"),
            ("web\u{200b}01", "web01"),
            ("李娜", "李娜"),
        ] {
            assert_eq!(composed(apart.to_owned()), whole);
            assert_eq!(composed(whole.to_owned()), whole);
        }
    }

    #[test]
    fn binary_data_is_rejected_and_a_requested_encoding_wins() {
        assert!(decode(b"ab\n\0\0\x01cdefgh", None).is_err());
        assert_eq!(decode(b"a\n\xff\xff", Some("utf-8")).unwrap_err().0, 2);
        assert_eq!(decode(b"M\xfcller", Some("latin1")).unwrap().text, "Müller");
        assert!(decode(b"x", Some("klingon")).is_err());
    }
}
