//! The dashboards that come with the product: `assets/dashboards/*.json`, compiled in.
//!
//! One file holds both languages, so that queries and layout are not duplicated: each display text is
//! `{"en": "…", "zh": "…"}`, and is resolved when the dashboard is served. They are not declared objects,
//! so that a release can fix them without conflicting with a user's edits. To change one, declare a copy.

use serde_json::Value;
use std::sync::LazyLock;
use watchkeep_model::language::Language;

const FILES: [(&str, &str); 6] = [
    ("machines", include_str!("../../../assets/dashboards/machines.json")),
    ("probes", include_str!("../../../assets/dashboards/probes.json")),
    ("prometheus", include_str!("../../../assets/dashboards/prometheus.json")),
    ("series", include_str!("../../../assets/dashboards/series.json")),
    ("alertmanager", include_str!("../../../assets/dashboards/alertmanager.json")),
    ("watchkeep", include_str!("../../../assets/dashboards/watchkeep.json")),
];

/// A dashboard that comes with the product.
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
    static PARSED: LazyLock<Vec<BuiltIn>> = LazyLock::new(|| {
        // A test makes sure that each of them parses.
        let read = |(name, text)| Some(BuiltIn { name, model: serde_json::from_str(text).ok()? });
        FILES.into_iter().filter_map(read).collect()
    });
    &PARSED
}
