//! Translates the text of an alert into another language, and puts in the titles of monitors.
//!
//! A rule is stored in one language, and Prometheus fills in its templates. The text is written anew from the other
//! language's template and the alert's labels. `$value` and the results of queries exist only in Prometheus' text, so they
//! are read from there. A text that fits no template of its alert was edited by somebody, and is left alone.

use super::annotation::{Branch, Template};
use std::collections::HashMap;
use watchkeep_model::{
    label::Labels,
    language::{Language, Text},
};
use watchkeep_text::{LANGUAGES, t};

/// Each block doubles the variants of a text. Further blocks keep the language of the stored rule.
const MAX_BLOCKS: usize = 4;

/// By the name of their alert.
#[derive(Debug, Default)]
pub struct Translations(HashMap<String, Vec<Variant>>);

/// One form that a text can take, in every language.
#[derive(Debug)]
struct Variant(Vec<Wording>);

#[derive(Debug)]
struct Wording {
    language: Language,
    template: Template,
    without_machine: Template,
}

/// How a text names what its alert is about.
#[derive(Debug, Default)]
pub struct Naming {
    /// Shown in place of the values of these labels.
    pub titles: Labels,
    /// Rules take `instance` for a machine. For an exporter on the nodes it is the monitor itself.
    pub is_on_nodes: bool,
}

#[derive(Debug)]
pub struct Translated {
    pub text: String,
    pub language: Language,
}

impl Translations {
    pub fn add(&mut self, alert: &str, text: &Text) {
        let mut wordings = LANGUAGES.map(|language| Wording {
            language,
            template: Template::parse(text.of(language)),
            without_machine: Template::parse(&without_machine(text.of(language))),
        });
        // The first wording that fits says a text's language, and a user's pack may have only a Chinese one.
        if text.en == text.zh && !text.zh.is_ascii() {
            wordings.sort_by_key(|it| it.language != Language::Zh);
        }
        Variant(wordings.into()).expand(MAX_BLOCKS, self.0.entry(alert.to_owned()).or_default());
    }

    /// Without a `language` the text keeps its own. `None` if it fits no template of the alert.
    #[must_use]
    pub fn translate(
        &self,
        text: &str,
        labels: &Labels,
        naming: &Naming,
        language: Option<Language>,
    ) -> Option<Translated> {
        self.0.get(labels.get("alertname")?)?.iter().find_map(|Variant(wordings)| {
            let (stored, outputs) =
                wordings.iter().find_map(|it| Some((it, it.template.outputs(text, labels)?)))?;
            let language = language.unwrap_or(stored.language);
            let wanted = wordings.iter().find(|it| it.language == language)?;
            let template =
                if naming.is_on_nodes { &wanted.without_machine } else { &wanted.template };
            let text = template
                .fill(&outputs, |name| naming.titles.get(name).or_else(|| labels.get(name)));
            Some(Translated { text, language })
        })
    }
}

impl Variant {
    /// Adds a variant for each choice of branches, so that the words in blocks are translated too. The text with its
    /// blocks whole comes last: it fits whatever they have written, also in an earlier release.
    fn expand(self, max_blocks: usize, into: &mut Vec<Self>) {
        into.extend(self.branches(max_blocks).into_iter().flatten());
        into.push(self);
    }

    /// `None` if it has no block that all languages share.
    fn branches(&self, max_blocks: usize) -> Option<Vec<Self>> {
        let remaining = max_blocks.checked_sub(1)?;
        let mut all = Vec::new();
        for branch in [Branch::Then, Branch::Else] {
            let taken = self.taking(branch)?;
            all.extend(taken.branches(remaining).unwrap_or_else(|| vec![taken]));
        }
        Some(all)
    }

    /// With `branch` in place of its first block.
    fn taking(&self, branch: Branch) -> Option<Self> {
        let condition = self.0.first()?.template.first_condition()?;
        let taking = |it: &Wording| {
            Some(Wording {
                language: it.language,
                template: it.template.taking(condition, branch)?,
                without_machine: it.without_machine.taking(condition, branch)?,
            })
        };
        self.0.iter().map(taking).collect::<Option<_>>().map(Self)
    }
}

/// `Redis on INSTANCE` becomes `Redis (INSTANCE)`.
fn without_machine(template: &str) -> String {
    let instance = "{{ $labels.instance }}";
    let exporter = "{{ $labels.exporter }}";
    LANGUAGES.into_iter().fold(template.to_owned(), |template, language| {
        template
            .replace(&t!(language, alert.exporter_on_machine, exporter, instance), instance)
            .replace(
                &t!(language, alert.on_machine, instance),
                &t!(language, alert.of_monitor, instance),
            )
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Packs, annotation::Output};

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
        let naming = Naming { titles, is_on_nodes: false };
        let translate =
            |text, language| all.translate(text, &alert, &naming, language).map(|it| it.text);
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
        for (alert, variants) in Packs::default().translations().0 {
            for Variant(wordings) in variants {
                let values = wordings[0].template.actions().zip(["<1>", "<2>", "<3>"]);
                let outputs: Vec<_> =
                    values.map(|(action, text)| Output { action, text }).collect();
                for template in wordings.iter().flat_map(|it| [&it.template, &it.without_machine]) {
                    let text = template.fill(&outputs, |_| None);
                    assert!(outputs.iter().all(|it| text.contains(it.text)), "{alert}: {text}");
                    assert!(template.outputs(&text, &Labels::new()).is_some(), "{alert}: {text}");
                }
            }
        }
    }

    #[test]
    fn the_words_in_blocks_are_translated() {
        let all = Packs::default().translations();
        let alert = labels(&[("alertname", "ContainerStopped"), ("instance", "a"), ("name", "b")]);
        let translate = |text: &str, to| {
            all.translate(text, &alert, &Naming::default(), Some(to)).unwrap().text
        };
        for (en, zh) in [
            ("", ""),
            (" (exit code 1)", "（退出码 1）"),
            (": killed at its memory limit", "：因达到内存上限而被终止"),
            (
                " (exit code 137): killed at its memory limit",
                "（退出码 137）：因达到内存上限而被终止",
            ),
            (", in earlier words", ", in earlier words"),
        ] {
            let en = format!("Container b on a has stopped{en}");
            let zh = format!("a 上的容器 b 已停止{zh}");
            assert_eq!(translate(&en, Language::Zh), zh);
            assert_eq!(translate(&zh, Language::En), en);
        }
    }

    #[test]
    fn blocks_of_a_users_pack_lose_no_value() {
        let many = "{{ if a }}x{{ end }}".repeat(64);
        for [en, zh, stored, expected] in [
            [
                "{{ with a }}<{{ . }}>{{ end }}{{ with b }}[{{ . }}]{{ end }}",
                "{{ with b }}乙{{ . }}{{ end }}{{ with a }}甲{{ . }}{{ end }}",
                "<1>[2]",
                "乙2甲1",
            ],
            ["{{ if a }}x{{ else }}y{{ end }}", "{{ if a }}甲{{ else }}乙{{ end }}", "y", "乙"],
            ["is {{ if a }}x{{ end }}", "是 {{ if b }}甲{{ end }}", "is x", "是 x"],
            [
                "is {{ if a }}x{{ else if b }}y{{ end }}",
                "是 {{ if a }}甲{{ else if b }}乙{{ end }}",
                "is y",
                "是 y",
            ],
            [many.as_str(), many.as_str(), "xxxx", "xxxx"],
        ] {
            let mut all = Translations::default();
            all.add("A", &Text { en: en.into(), zh: zh.into() });
            let alert = labels(&[("alertname", "A")]);
            let translated = all.translate(stored, &alert, &Naming::default(), Some(Language::Zh));
            assert_eq!(translated.unwrap().text, expected);
        }
    }
}
