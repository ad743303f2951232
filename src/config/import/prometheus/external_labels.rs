//! `external_labels` are not imported. That matters only where something reads them.

use super::{Reader, items, list, pairs, text};
use crate::form::{Form, find};
use watchkeep_admission::{code::Code, document::raw::Raw};
use watchkeep_model::matcher::Matcher;

impl Reader<'_> {
    pub(super) fn external_labels(&mut self, document: &Raw) {
        let section = find(document, "global").and_then(|it| find(it, "external_labels"));
        let Some(section) = section else { return };
        let files = self.options.upload.files().iter();
        let routing = files.filter(|file| file.form() == Form::Alertmanager);
        let routing: Vec<&Raw> = routing.filter_map(|file| file.document.as_ref().ok()).collect();
        let writes = !list(document, "remote_write").is_empty();
        let mut unread = Vec::new();
        for (name, value) in pairs(section) {
            let is_routed = |file: &&Raw| {
                let parts = ["route", "inhibit_rules"].into_iter().filter_map(|it| find(file, it));
                parts.into_iter().any(|part| matches_on(part, name))
            };
            let effect = if routing.iter().any(is_routed) {
                "a route or inhibition matches on it; put it on the project or the targets"
            } else if writes && !name.contains("replica") {
                "remote_write sends it with every series; add it in write_relabel_configs"
            } else {
                unread.push(name.as_str());
                continue;
            };
            let message = format!("external_labels: {name} is not imported, but {effect}");
            self.file.problem(value.place.0, Code::NotSupported, message);
        }
        if !unread.is_empty() {
            let message = format!(
                "external_labels: alerts will not have {} of this file; no route, inhibition or remote write \
                 of this import depends on that",
                unread.join(", ")
            );
            self.file.note(section.place.0, message);
        }
    }
}

/// Whether a route, an inhibition or anything below has a matcher on `label`.
fn matches_on(part: &Raw, label: &str) -> bool {
    let names_label = |matchers: String| {
        let mut each = matchers.trim().trim_matches(['{', '}']).split(',');
        each.any(|it| match Matcher::parse(it.trim()) {
            Ok(matcher) => matcher.name == label,
            Err(_) => it.contains(label),
        })
    };
    let in_field = |(key, value): &(String, Raw)| {
        if key.ends_with("matchers") {
            items(value).iter().filter_map(text).any(names_label)
        } else if key.ends_with("match") || key.ends_with("match_re") {
            find(value, label).is_some()
        } else {
            matches_on(value, label)
        }
    };
    items(part).iter().any(|it| matches_on(it, label)) || pairs(part).iter().any(in_field)
}
