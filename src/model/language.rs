//! The languages that people are spoken to in, and texts that are said in all of them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// A language there are texts in.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Language {
    /// English.
    #[default]
    En,
    /// Chinese.
    Zh,
}

impl Language {
    /// Whether it is the one that need not be said.
    #[must_use]
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }

    /// Its tag: `en` or `zh`.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::En => "en",
            Self::Zh => "zh",
        }
    }

    /// JSON in which whatever is a text for people is `{"en": "…", "zh": "…"}`, with each of them in this
    /// language.
    #[must_use]
    pub fn spoken(self, value: &Value) -> Value {
        match value {
            Value::Object(fields) => match self.said(value) {
                Some(text) => text.into(),
                None => {
                    let field =
                        |(name, value): (&String, &Value)| (name.clone(), self.spoken(value));
                    Value::Object(fields.iter().map(field).collect())
                }
            },
            Value::Array(items) => items.iter().map(|item| self.spoken(item)).collect(),
            plain => plain.clone(),
        }
    }

    /// What `{"en": "…", "zh": "…"}` says.
    fn said(self, value: &Value) -> Option<&str> {
        let is_text = value.as_object()?.len() == 2
            && [Self::En, Self::Zh].iter().all(|language| value[language.as_str()].is_string());
        value[self.as_str()].as_str().filter(|_| is_text)
    }
}

/// A text in all languages: `{en: …, zh: …}`, or one string for both.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Value")]
pub struct Text {
    /// English.
    pub en: String,
    /// Chinese.
    pub zh: String,
}

impl TryFrom<Value> for Text {
    type Error = &'static str;

    fn try_from(value: Value) -> Result<Self, Self::Error> {
        let text = |language: Language| {
            let text = value.as_str().or_else(|| language.said(&value));
            text.map(str::to_owned)
                .ok_or("must be a text, or one for each language: {en: …, zh: …}")
        };
        Ok(Self { en: text(Language::En)?, zh: text(Language::Zh)? })
    }
}

impl Text {
    /// In one language.
    #[must_use]
    pub fn of(&self, language: Language) -> &str {
        match language {
            Language::En => &self.en,
            Language::Zh => &self.zh,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn texts_are_said_in_one_language_and_the_rest_stays() {
        let both = json!({
            "title": {"en": "Hosts", "zh": "主机"},
            "list": [{"en": "a", "zh": "b"}, 1],
            "en": {"en": "a", "zh": 2},
            "other": {"en": "a", "zh": "b", "de": "c"},
        });
        let zh = json!({"title": "主机", "list": ["b", 1], "en": {"en": "a", "zh": 2},
            "other": {"en": "a", "zh": "b", "de": "c"}});
        assert_eq!(Language::Zh.spoken(&both), zh);
        assert_eq!(Language::En.spoken(&both)["title"], "Hosts");
    }
}
