//! Translates the text of an alert into another language, and puts in the titles of monitors.
//!
//! A rule is stored in one language, and Prometheus fills in its templates. A text that fits one of the known templates
//! is taken apart again, so this needs nothing stored, and leaves texts alone that people have edited.

use super::pattern::capture;
use std::collections::HashMap;
use watchkeep_model::{
    label::Labels,
    language::{Language, Text},
};

#[derive(Debug, Clone, PartialEq, Eq)]
enum Part {
    Literal(String),
    Label(String),
    /// Any other action, or a block up to its `{{ end }}`.
    Action(String),
}

#[derive(Debug)]
struct Template(Vec<Part>);

/// Templates in English and Chinese, by the name of their alert.
#[derive(Debug, Default)]
pub struct Translations(HashMap<String, Vec<[Template; 2]>>);

impl Translations {
    pub fn add(&mut self, alert: &str, text: &Text) {
        let both = [&text.en, &text.zh].map(|it| Template::parse(it));
        self.0.entry(alert.to_owned()).or_default().push(both);
    }

    /// `titles` replace the values of some labels. Without a `language` the text keeps its own. `None` if it fits no
    /// template of the alert.
    #[must_use]
    pub fn translate(
        &self,
        text: &str,
        labels: &Labels,
        titles: &Labels,
        language: Option<Language>,
    ) -> Option<String> {
        self.0.get(labels.get("alertname")?)?.iter().find_map(|both| {
            let (own, values) = both.iter().find_map(|it| Some((it, it.values(text, labels)?)))?;
            let wanted = language.map_or(own, |it| &both[usize::from(it == Language::Zh)]);
            Some(wanted.fill(&values, |name| titles.get(name).or_else(|| labels.get(name))))
        })
    }
}

impl Template {
    fn parse(text: &str) -> Self {
        let (mut parts, mut rest) = (Vec::new(), text);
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

    fn actions(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter_map(|part| match part {
            Part::Action(action) => Some(action.as_str()),
            _ => None,
        })
    }

    /// The text that each template action produced in `text`.
    fn values<'a>(&'a self, text: &'a str, labels: &Labels) -> Option<Vec<(&'a str, &'a str)>> {
        let (mut literals, mut current) = (Vec::new(), String::new());
        for part in &self.0 {
            match part {
                Part::Literal(text) => current.push_str(text),
                Part::Label(name) => current.extend(labels.get(name).map(String::as_str)),
                Part::Action(_) => literals.push(std::mem::take(&mut current)),
            }
        }
        literals.push(current);
        Some(self.actions().zip(capture(&literals, text)?).collect())
    }

    /// A block may have words of its own in each language, and is then found by its position.
    fn fill<'l>(
        &self,
        values: &[(&str, &str)],
        label: impl Fn(&str) -> Option<&'l String>,
    ) -> String {
        let (mut text, mut in_order) = (String::new(), values.iter());
        for part in &self.0 {
            match part {
                Part::Literal(literal) => text.push_str(literal),
                Part::Label(name) => text.extend(label(name).map(String::as_str)),
                Part::Action(action) => {
                    let same = values.iter().find(|(it, _)| it == action);
                    text.extend(same.or(in_order.next()).map(|(_, value)| *value));
                }
            }
        }
        text
    }
}

/// The length of the action that `text` begins with, including the block that it opens.
fn action_length(text: &str) -> Option<usize> {
    let (mut end, mut depth) = (0, 0usize);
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
    use crate::Packs;
    use proptest::prelude::*;

    fn labels(pairs: &[(&str, &str)]) -> Labels {
        pairs.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
    }

    #[test]
    fn a_known_text_is_translated_and_names_its_monitor() {
        let all = Packs::default().translations();
        let alert = labels(&[
            ("alertname", "HostDiskAlmostFull"),
            ("instance", "a:1"),
            ("mountpoint", "/"),
        ]);
        let titles = labels(&[("instance", "Web {{ 1 }}")]);
        let translate = |text, language| all.translate(text, &alert, &titles, language);
        assert_eq!(
            translate("a:1: 8.2% free on /", Some(Language::Zh)).unwrap(),
            "Web {{ 1 }} 的 / 仅剩 8.2%"
        );
        assert_eq!(
            translate("a:1 的 / 仅剩 8.2%", Some(Language::En)).unwrap(),
            "Web {{ 1 }}: 8.2% free on /"
        );
        assert_eq!(translate("a:1 的 / 仅剩 8.2%", None).unwrap(), "Web {{ 1 }} 的 / 仅剩 8.2%");
        assert_eq!(translate("call the storage team", Some(Language::Zh)), None);
    }

    #[test]
    fn every_text_of_a_pack_is_translated_with_its_values() {
        for (alert, templates) in Packs::default().translations().0 {
            for [en, zh] in templates {
                let values: Vec<(&str, &str)> = en.actions().zip(["<1>", "<2>", "<3>"]).collect();
                let [en, zh] = [&en, &zh].map(|it| (it, it.fill(&values, |_| None)));
                let read = |(template, text): &(&Template, String)| {
                    let mut found: Vec<_> = template
                        .values(text, &Labels::new())
                        .unwrap()
                        .iter()
                        .map(|it| it.1.to_owned())
                        .collect();
                    found.sort();
                    found
                };
                assert_eq!(read(&en), read(&zh), "{alert}");
            }
        }
    }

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
