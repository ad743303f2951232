//! The GSM alphabet (3GPP TS 23.038). A text with any other character is billed in parts of 67 characters, not 153.

/// Besides ASCII.
const LETTERS: &str = "£¥èéùìòÇØøÅåΔΦΓΛΩΠΨΣΘΞÆæßÉ¤¡ÄÖÑÜ§¿äöñüà€";
/// These count twice.
const EXTENDED: &str = "^{}\\[~]|€";

fn is_gsm(c: char) -> bool {
    c == '\n' || (c != '`' && (' '..='~').contains(&c)) || LETTERS.contains(c)
}

/// `text` in the GSM alphabet if only typography keeps it out, or else as it is.
pub(super) fn prefer_gsm(text: &str) -> String {
    let plain: String = text
        .replace('…', "...")
        .chars()
        .map(|c| match c {
            '‘' | '’' | '`' => '\'',
            '“' | '”' | '„' => '"',
            '–' | '—' | '−' | '·' => '-',
            '\u{a0}' | '\u{2009}' | '\u{202f}' => ' ',
            'µ' | 'μ' => 'u',
            '×' => 'x',
            c => c,
        })
        .collect();
    if plain.chars().all(is_gsm) { plain } else { text.to_owned() }
}

/// Whether `text` is as short as a message about one alert should be: two parts in the GSM alphabet. Other texts get
/// four, because a link alone fills more than one.
pub(super) fn is_short(text: &str) -> bool {
    let text = prefer_gsm(text);
    match text.chars().all(is_gsm) {
        true => {
            text.chars().count() + text.matches(|c: char| EXTENDED.contains(c)).count() <= 2 * 153
        }
        false => text.encode_utf16().count() <= 4 * 67,
    }
}
