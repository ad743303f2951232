//! Escaping for HTML and XML.

/// Escapes text for an element or a quoted attribute.
#[must_use]
pub fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '"' => out.push_str("&quot;"),
            '\'' => out.push_str("&#39;"),
            other => push_text(other, &mut out),
        }
    }
    out
}

/// Escapes the text of an element, as [`push_text`] does.
#[must_use]
pub fn escape_text(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    text.chars().for_each(|c| push_text(c, &mut out));
    out
}

/// Appends a character of an element's text. Quotes stay as they are: Slack decodes only these three entities.
pub fn push_text(c: char, out: &mut String) {
    match c {
        '&' => out.push_str("&amp;"),
        '<' => out.push_str("&lt;"),
        '>' => out.push_str("&gt;"),
        other => out.push(other),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn text_cannot_leave_its_element_or_attribute() {
        assert_eq!(super::escape("<a b='&'>\"é"), "&lt;a b=&#39;&amp;&#39;&gt;&quot;é");
        assert_eq!(super::escape_text("<a b='&'>"), "&lt;a b='&amp;'&gt;");
    }
}
