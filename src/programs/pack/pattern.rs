//! Extracts the values that were substituted into a template from the resulting text.

/// The parts of `text` between its `literals`; there is one more literal than parts. Each part is as long as possible,
/// from the left, since an address may contain the slash that follows it.
pub(crate) fn capture<'t>(literals: &[impl AsRef<str>], text: &'t str) -> Option<Vec<&'t str>> {
    let (first, others) = literals.split_first()?;
    let rest = text.strip_prefix(first.as_ref())?;
    let Some((last, middle)) = others.split_last() else { return rest.is_empty().then(Vec::new) };
    let mut rest = rest.strip_suffix(last.as_ref())?;
    let mut parts = Vec::new();
    for literal in middle.iter().rev() {
        let (before, part) = rest.rsplit_once(literal.as_ref())?;
        parts.push(part);
        rest = before;
    }
    parts.push(rest);
    parts.reverse();
    Some(parts)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn parts_are_captured_only_from_text_that_matches_the_template() {
        assert_eq!(
            capture(&["", "/", "?mode=", ""], "db:1/shop?mode=off"),
            Some(vec!["db:1", "shop", "off"])
        );
        assert_eq!(capture(&["a"], "a"), Some(vec![]));
        for text in ["ab", "b", "aa"] {
            assert_eq!(capture(&["a"], text), None);
        }
        assert_eq!(capture(&["xy", "yx"], "xyx"), None);
    }

    fn fill(literals: &[String], parts: &[impl AsRef<str>]) -> String {
        let parts = parts.iter().map(AsRef::as_ref).chain([""]);
        literals.iter().zip(parts).flat_map(|(literal, part)| [literal, part]).collect()
    }

    proptest! {
        #[test]
        fn filling_the_template_with_the_captured_parts_restores_the_text(
            literals in proptest::collection::vec("[a/界]{0,2}", 1..5),
            parts in proptest::collection::vec("[ab/界]{0,4}", 4),
        ) {
            let text = fill(&literals, &parts[..literals.len() - 1]);
            prop_assert_eq!(fill(&literals, &capture(&literals, &text).unwrap()), text);
        }
    }
}
