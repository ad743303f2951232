//! Reads phone numbers as people type them.

/// A phone number without its separators.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Phone {
    /// E.164: `+49301234567`.
    International(String),
    /// A mobile number of China, without the country code.
    Chinese(String),
    /// Its country is unknown.
    Ambiguous,
}

/// `None` if it is no phone number. `in_china` decides for eleven digits that are valid in North America, too.
#[must_use]
pub fn parse(text: &str, in_china: bool) -> Option<Phone> {
    // Address books copy numbers with typographic dashes and marks for the direction of text.
    let is_separator = |c: char| {
        c.is_whitespace()
            || "-./()（）".contains(c)
            || matches!(c, '\u{200e}'..='\u{2015}' | '\u{202a}'..='\u{202e}')
    };
    let compact = text.replace("(0)", "").replace(is_separator, "");
    let prefixed = compact.strip_prefix(['+', '＋']).or_else(|| compact.strip_prefix("00"));
    let digits = prefixed.unwrap_or(&compact);
    if !(6..=15).contains(&digits.len()) || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let is_american =
        matches!(digits.as_bytes(), [b'1', b'2'..=b'9', _, _, b'2'..=b'9', _, _, _, _, _, _]);
    let has_country = prefixed.is_some()
        || digits.strip_prefix("86").is_some_and(is_chinese)
        || (is_american && !is_chinese(digits));
    Some(if has_country && !digits.starts_with('0') {
        Phone::International(format!("+{digits}"))
    } else if is_chinese(digits) && (in_china || !is_american) {
        Phone::Chinese(digits.to_owned())
    } else {
        Phone::Ambiguous
    })
}

fn is_chinese(digits: &str) -> bool {
    digits.len() == 11 && matches!(digits.as_bytes(), [b'1', b'3'..=b'9', ..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn usual_spellings_are_read() {
        for (text, expected) in [
            ("+86 138 0000 0000", "+8613800000000"),
            ("0086-138-0000-0000", "+8613800000000"),
            ("8613800000000", "+8613800000000"),
            ("+1 (646) 555-0123", "+16465550123"),
            ("+49 (0)30 1234567", "+49301234567"),
        ] {
            assert_eq!(parse(text, false), Some(Phone::International(expected.into())), "{text}");
        }
        assert_eq!(parse("call 5550123", false), None);
    }

    #[test]
    fn a_country_is_never_guessed() {
        for text in ["646 555 0123", "030 1234567", "13125550123", "+008613800000000"] {
            assert_eq!(parse(text, false), Some(Phone::Ambiguous), "{text}");
        }
        assert_eq!(parse("131 2555 0123", true), Some(Phone::Chinese("13125550123".into())));
    }
}
