//! Derives object names from arbitrary text.

use std::collections::BTreeSet;
use watchkeep_model::Name;

/// The names allocated so far.
#[derive(Default)]
pub(super) struct Names(pub(super) BTreeSet<Name>);

impl Names {
    /// An unused name derived from `text`, or from `fallback` if `text` has no usable characters.
    pub(super) fn allocate(&mut self, text: &str, fallback: &str) -> Name {
        let slug = slug(text);
        let slug = if slug.is_empty() { fallback.to_owned() } else { slug };
        let candidates = (1..).map(|n| if n == 1 { slug.clone() } else { format!("{slug}-{n}") });
        let free = candidates.filter_map(|text| text.parse::<Name>().ok());
        #[expect(clippy::expect_used, reason = "a slug is a name, and there are numbers enough")]
        let name = free.into_iter().find(|name| !self.0.contains(name)).expect("a free number");
        self.0.insert(name.clone());
        name
    }
}

/// Keeps the characters that a name may have, and replaces runs of others with a hyphen.
fn slug(text: &str) -> String {
    let mut slug = String::new();
    for c in text.to_lowercase().chars().take(200) {
        if c.is_ascii_alphanumeric() || matches!(c, '.' | '_') && !slug.is_empty() {
            slug.push(c);
        } else if !slug.is_empty() && !slug.ends_with('-') {
            slug.push('-');
        }
    }
    slug.trim_end_matches(['.', '_', '-']).to_owned()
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
