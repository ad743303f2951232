//! The dashboards that come with the product: `assets/dashboards/*.json`, compiled in.
//!
//! One file has both languages: whatever is a text for people is `{"en": "…", "zh": "…"}` there, and
//! becomes one of the two when it is served. With a file a language every query and place would be said
//! twice. They are not declared objects, so that a release can mend them without asking whose version
//! counts; whoever wants one otherwise declares a copy.

use serde_json::Value;
use std::sync::LazyLock;
use watchkeep_model::language::Language;

const FILES: [(&str, &str); 5] = [
    ("machines", include_str!("../../assets/dashboards/machines.json")),
    ("probes", include_str!("../../assets/dashboards/probes.json")),
    ("prometheus", include_str!("../../assets/dashboards/prometheus.json")),
    ("alertmanager", include_str!("../../assets/dashboards/alertmanager.json")),
    ("watchkeep", include_str!("../../assets/dashboards/watchkeep.json")),
];

/// One that comes with the product.
#[derive(Debug)]
pub struct BuiltIn {
    /// Unique among them.
    pub name: &'static str,
    /// With texts in both languages.
    model: Value,
}

impl BuiltIn {
    /// The classic model with its texts in one language.
    #[must_use]
    pub fn model(&self, language: Language) -> Value {
        language.localized(&self.model)
    }
}

/// All of them, in the order in which they are shown.
#[must_use]
pub fn all() -> &'static [BuiltIn] {
    static READ: LazyLock<Vec<BuiltIn>> = LazyLock::new(|| {
        // A test reads each of them.
        let read = |(name, text)| Some(BuiltIn { name, model: serde_json::from_str(text).ok()? });
        FILES.into_iter().filter_map(read).collect()
    });
    &READ
}
