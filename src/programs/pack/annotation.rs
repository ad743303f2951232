//! The template of a rule's annotation, as far as a translation has to understand it.

use super::pattern::capture;
use watchkeep_model::label::Labels;

#[derive(Debug, Clone, PartialEq, Eq)]
enum Part {
    Literal(String),
    Label(String),
    /// Any other action, or a block up to its `{{ end }}`. Only Prometheus can fill it in.
    Action(String),
}

#[derive(Debug)]
pub(crate) struct Template(Vec<Part>);

/// What Prometheus has written for an action.
pub(crate) struct Output<'a> {
    pub(crate) action: &'a str,
    pub(crate) text: &'a str,
}

/// A side of an `if` or `with`.
#[derive(Clone, Copy)]
pub(crate) enum Branch {
    Then,
    Else,
}

impl Template {
    pub(crate) fn parse(text: &str) -> Self {
        let mut parts = Vec::new();
        let mut rest = text;
        while let Some(start) = rest.find("{{") {
            let Some(length) = action_length(&rest[start..]) else { break };
            let action = &rest[start..start + length];
            let label = action.strip_prefix("{{ $labels.").and_then(|it| it.strip_suffix(" }}"));
            parts.push(Part::Literal(rest[..start].to_owned()));
            parts.push(match label.filter(|it| !it.contains(' ')) {
                Some(name) => Part::Label(name.to_owned()),
                None => Part::Action(action.to_owned()),
            });
            rest = &rest[start + length..];
        }
        parts.push(Part::Literal(rest.to_owned()));
        Self(parts)
    }

    pub(crate) fn actions(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter_map(Part::action)
    }

    /// The `{{ if … }}` or `{{ with … }}` that opens its first block.
    pub(crate) fn first_condition(&self) -> Option<&str> {
        let block =
            self.actions().find(|it| it.starts_with("{{ if ") || it.starts_with("{{ with "))?;
        block.split_inclusive("}}").next()
    }

    /// The template with one branch in place of the block of `condition`. `None` if it has no such block, or one with
    /// more than a plain `{{ else }}`.
    pub(crate) fn taking(&self, condition: &str, branch: Branch) -> Option<Self> {
        let (at, body) = self.0.iter().enumerate().find_map(|(at, part)| {
            Some((at, part.action()?.strip_prefix(condition)?.strip_suffix("{{ end }}")?))
        })?;
        let body = Self::parse(body);
        if body.actions().any(|it| it.contains("else") && it != "{{ else }}") {
            return None;
        }
        let mut branches = body.0.split(|part| part.action() == Some("{{ else }}"));
        let taken = match branch {
            Branch::Then => branches.next(),
            Branch::Else => branches.nth(1),
        };
        // `{{ . }}` is another value in each block.
        let taken = taken.unwrap_or_default().iter().map(|part| match part {
            Part::Action(action) => Part::Action(format!("in {condition}: {action}")),
            other => other.clone(),
        });
        let mut parts = self.0.clone();
        parts.splice(at..=at, taken);
        Some(Self(parts))
    }

    /// `None` unless this template gives exactly `text` for these labels.
    pub(crate) fn outputs<'a>(&'a self, text: &'a str, labels: &Labels) -> Option<Vec<Output<'a>>> {
        let mut literals = Vec::new();
        let mut current = String::new();
        for part in &self.0 {
            match part {
                Part::Literal(text) => current.push_str(text),
                Part::Label(name) => current.extend(labels.get(name).map(String::as_str)),
                Part::Action(_) => literals.push(std::mem::take(&mut current)),
            }
        }
        literals.push(current);
        let texts = capture(&literals, text)?;
        Some(self.actions().zip(texts).map(|(action, text)| Output { action, text }).collect())
    }

    /// An action that differs between the languages gets its output by position.
    pub(crate) fn fill<'l>(
        &self,
        outputs: &[Output<'_>],
        label: impl Fn(&str) -> Option<&'l String>,
    ) -> String {
        let mut text = String::new();
        let mut in_order = outputs.iter();
        for part in &self.0 {
            match part {
                Part::Literal(literal) => text.push_str(literal),
                Part::Label(name) => text.extend(label(name).map(String::as_str)),
                Part::Action(action) => {
                    let same = outputs.iter().find(|it| it.action == action);
                    text.extend(same.or(in_order.next()).map(|it| it.text));
                }
            }
        }
        text
    }
}

impl Part {
    fn action(&self) -> Option<&str> {
        match self {
            Self::Action(action) => Some(action),
            _ => None,
        }
    }
}

/// The length of the action that `text` begins with, including the block that it opens.
fn action_length(text: &str) -> Option<usize> {
    let mut end = 0;
    let mut depth = 0usize;
    loop {
        let start = end + text[end..].find("{{")? + 2;
        end = start + text[start..].find("}}")? + 2;
        match text[start..end - 2].trim_matches([' ', '-']).split(' ').next() {
            Some("with" | "if" | "range") => depth += 1,
            Some("end") => depth = depth.checked_sub(1)?,
            _ => {}
        }
        if depth == 0 {
            return Some(end);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn any_template_is_parsed_without_losing_a_character(text in r"(\{\{|\}\}| with | end |\$labels\.a| |界){0,12}") {
            let whole: String = Template::parse(&text).0.into_iter().map(|part| match part {
                Part::Literal(text) | Part::Action(text) => text,
                Part::Label(name) => format!("{{{{ $labels.{name} }}}}"),
            }).collect();
            prop_assert_eq!(whole, text);
        }
    }
}
