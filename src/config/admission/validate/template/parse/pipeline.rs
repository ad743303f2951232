//! The content of an action: declarations, commands separated by `|`, operands.

use super::Parser;
use crate::validate::template::lex::TokenKind;

/// Go's own functions.
const BUILT_IN: [&str; 19] = [
    "and", "call", "eq", "ge", "gt", "html", "index", "js", "le", "len", "lt", "ne", "not", "or",
    "print", "printf", "println", "slice", "urlquery",
];

/// Prometheus' functions. `now`, `toDuration` and `urlQueryEscape` came after 3.5; the checker of the
/// running build decides about those.
const PROMETHEUS: [&str; 29] = [
    "args",
    "externalURL",
    "first",
    "graphLink",
    "humanize",
    "humanize1024",
    "humanizeDuration",
    "humanizePercentage",
    "humanizeTimestamp",
    "label",
    "match",
    "now",
    "parseDuration",
    "pathPrefix",
    "query",
    "reReplaceAll",
    "safeHtml",
    "sortByLabel",
    "stripDomain",
    "stripPort",
    "strvalue",
    "tableLink",
    "title",
    "toDuration",
    "toLower",
    "toTime",
    "toUpper",
    "urlQueryEscape",
    "value",
];

/// The kind of an operand, which decides what may follow it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Operand {
    /// Has a value of its own and no fields.
    Constant,
    /// Also a constant, but for the dot in front of a field.
    Other,
}

impl<'a> Parser<'a> {
    /// Commands with `|` between them, up to and with `end`.
    pub(super) fn pipeline(&mut self, block: &str, end: TokenKind<'a>) -> Result<(), String> {
        self.declarations(block)?;
        let mut n_commands = 0;
        loop {
            match self.after_space() {
                Some(kind) if kind == end => {
                    if n_commands == 0 {
                        return self.fail("a value is missing");
                    }
                    self.next += 1;
                    return Ok(());
                }
                Some(
                    TokenKind::Constant
                    | TokenKind::Nil
                    | TokenKind::Dot
                    | TokenKind::Field
                    | TokenKind::Identifier(_)
                    | TokenKind::String(_)
                    | TokenKind::Variable(_)
                    | TokenKind::LeftParen,
                ) => {
                    let first = self.command()?;
                    if n_commands > 0 && first == Operand::Constant {
                        return self.fail("a constant cannot follow |");
                    }
                    n_commands += 1;
                }
                _ => return self.unexpected(),
            }
        }
    }

    /// `$x :=`, `$x =`, and in a range also `$i, $x :=`.
    fn declarations(&mut self, block: &str) -> Result<(), String> {
        let mut n_declared = 0;
        while let Some(TokenKind::Variable(name)) = self.after_space() {
            let back = self.next;
            self.next += 1;
            match self.after_space() {
                Some(TokenKind::Assign | TokenKind::Declare) => {
                    self.next += 1;
                    self.variables.push(name);
                    return Ok(());
                }
                Some(TokenKind::Sign(',')) => {
                    self.next += 1;
                    self.variables.push(name);
                    n_declared += 1;
                    if block != "range" || n_declared > 1 {
                        return self.fail("too many variables");
                    }
                    match self.after_space() {
                        Some(TokenKind::Variable(_) | TokenKind::Close | TokenKind::RightParen) => {
                        }
                        _ => return self.fail("a range can only set variables"),
                    }
                }
                _ => {
                    self.next = back;
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    /// Operands up to `|`, `)` or the end; gives the first.
    fn command(&mut self) -> Result<Operand, String> {
        let mut first = None;
        loop {
            self.after_space();
            if let Some(operand) = self.operand()? {
                first.get_or_insert(operand);
            }
            match self.peek() {
                Some(TokenKind::Space) => self.next += 1,
                Some(TokenKind::Pipe) => {
                    self.next += 1;
                    break;
                }
                Some(TokenKind::Close | TokenKind::RightParen) => break,
                _ => return self.unexpected(),
            }
        }
        first.map_or_else(|| self.fail("a command is missing"), Ok)
    }

    /// A term and the fields that follow it; `None` if there is no term.
    fn operand(&mut self) -> Result<Option<Operand>, String> {
        let Some(term) = self.term()? else { return Ok(None) };
        if self.peek() == Some(TokenKind::Field) && term == Operand::Constant {
            return self.fail("nothing can follow a constant with a dot");
        }
        while self.peek() == Some(TokenKind::Field) {
            self.next += 1;
        }
        Ok(Some(term))
    }

    fn term(&mut self) -> Result<Option<Operand>, String> {
        let term = match self.after_space() {
            Some(TokenKind::Identifier(name)) => {
                if !BUILT_IN.contains(&name) && !PROMETHEUS.contains(&name) {
                    return self.fail(&format!("there is no function `{name}`"));
                }
                Operand::Other
            }
            Some(TokenKind::Variable(name)) => {
                if !self.variables.contains(&name) {
                    return self.fail(&format!("there is no variable `{name}`"));
                }
                Operand::Other
            }
            Some(TokenKind::Field) => Operand::Other,
            Some(TokenKind::Dot | TokenKind::Nil | TokenKind::Constant | TokenKind::String(_)) => {
                Operand::Constant
            }
            Some(TokenKind::LeftParen) => {
                self.next += 1;
                self.deeper()?;
                self.pipeline("", TokenKind::RightParen)?;
                self.depth -= 1;
                return Ok(Some(Operand::Other));
            }
            _ => return Ok(None),
        };
        self.next += 1;
        Ok(Some(term))
    }
}
