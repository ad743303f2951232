//! Derives object names from arbitrary text.

use crate::names;
use std::collections::BTreeSet;
use watchkeep_model::Name;

/// The names allocated so far.
#[derive(Default)]
pub(super) struct Names(pub(super) BTreeSet<Name>);

impl Names {
    /// An unused name derived from `text`, or from `fallback` if `text` has no usable characters.
    pub(super) fn allocate(&mut self, text: &str, fallback: &str) -> Name {
        let slug = names::slug_with(text, "._");
        let slug = if slug.is_empty() { fallback.to_owned() } else { slug };
        let name = names::free(&[slug], |it| !self.0.contains(it));
        self.0.insert(name.clone());
        name
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_text_gives_a_unique_name() {
        let mut names = Names::default();
        let given: Vec<String> = ["Web Team", "web/team", "web.hook", "值班", "值班", "_x-"]
            .iter()
            .map(|text| names.allocate(text, "receiver").to_string())
            .collect();
        assert_eq!(given, ["web-team", "web-team-2", "web.hook", "receiver", "receiver-2", "x"]);
    }
}
