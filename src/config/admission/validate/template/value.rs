//! Whether a template writes the value of its alert.

use super::lex::{self, Token, TokenKind};

/// A value that is only compared, or tested by an `if`, chooses among constants and is not written.
pub(crate) fn prints_value(text: &str) -> bool {
    let mut tokens = lex::tokens(text).unwrap_or_default();
    tokens.retain(|it| {
        !matches!(it.kind, TokenKind::Space | TokenKind::Open | TokenKind::Keyword("else"))
    });
    let mut variables = vec!["$value"];
    for action in tokens.split(|it| it.kind == TokenKind::Close) {
        let is_value = |token: &Token<'_>| match token.kind {
            TokenKind::Variable(name) => variables.contains(&name),
            // After a name or a variable other than `$`, it is a field of that: `$labels.Value`.
            TokenKind::Field => {
                let rest = text[token.at..].strip_prefix(".Value");
                rest.is_some_and(|it| !it.starts_with(lex::is_word))
                    && !text[..token.at].ends_with(lex::is_word)
            }
            _ => false,
        };
        if !action.iter().any(is_value) {
            continue;
        }
        match (action[0].kind, action.get(1).map(|it| it.kind)) {
            (
                TokenKind::Keyword("if")
                | TokenKind::Identifier("eq" | "ne" | "lt" | "le" | "gt" | "ge"),
                _,
            ) => {}
            (TokenKind::Variable(name), Some(TokenKind::Declare | TokenKind::Assign)) => {
                variables.push(name)
            }
            _ => return true,
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_that_is_written_differs_from_one_that_only_chooses() {
        for (text, expected) in [
            ("{{ $value }}", true),
            ("{{.Value}}", true),
            ("at {{- $.Value | humanize }}", true),
            ("{{ if gt $value 9.0 }}{{ printf `%.0f` $value }}{{ end }}", true),
            ("{{ with $value }}{{ . }}{{ end }}", true),
            ("{{ $v := $value }}{{ $v }}", true),
            ("{{ if gt $value 9.0 }}a{{ else if gt .Value 5.0 }}b{{ else }}c{{ end }}", false),
            ("{{ $v := $value }}{{ if gt $v 9.0 }}a{{ end }}", false),
            ("{{ gt $value 9.0 }}", false),
            ("$value {{/* $value */}}{{ `$value` }}", false),
            ("{{ $labels.Value }}{{ .Labels.Value }}{{ .Values }}", false),
            ("{{ $value", false),
        ] {
            assert_eq!(prints_value(text), expected, "{text}");
        }
    }
}
