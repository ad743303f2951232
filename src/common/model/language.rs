//! The supported languages, and texts that exist in each of them.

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
    /// Whether it is the default, which is not serialised.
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

    /// Replaces every `{"en": "…", "zh": "…"}` in a JSON value by its text in this language.
    #[must_use]
    pub fn localized(self, value: &Value) -> Value {
        match value {
            Value::Object(fields) => match self.pick(value) {
                Some(text) => text.into(),
                None => {
                    let field =
                        |(name, value): (&String, &Value)| (name.clone(), self.localized(value));
                    Value::Object(fields.iter().map(field).collect())
                }
            },
            Value::Array(items) => items.iter().map(|item| self.localized(item)).collect(),
            plain => plain.clone(),
        }
    }

    /// This language's text, if `value` is `{"en": "…", "zh": "…"}`.
    fn pick(self, value: &Value) -> Option<&str> {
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
            let text = value.as_str().or_else(|| language.pick(&value));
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
    fn texts_are_localized_and_other_values_stay() {
        let both = json!({
            "title": {"en": "Hosts", "zh": "主机"},
            "list": [{"en": "a", "zh": "b"}, 1],
            "en": {"en": "a", "zh": 2},
            "other": {"en": "a", "zh": "b", "de": "c"},
        });
        let zh = json!({"title": "主机", "list": ["b", 1], "en": {"en": "a", "zh": 2},
            "other": {"en": "a", "zh": "b", "de": "c"}});
        assert_eq!(Language::Zh.localized(&both), zh);
        assert_eq!(Language::En.localized(&both)["title"], "Hosts");
    }
}
