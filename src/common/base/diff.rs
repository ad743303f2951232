//! Differences of texts, line by line, as `diff -u` writes them.

use similar::TextDiff;
use std::time::Duration;

/// Unified diff of two texts; empty when they are equal. `names` go in the header. After `timeout`
/// it settles for a coarser diff.
pub fn unified(
    (before, after): (&str, &str),
    names: Option<(&str, &str)>,
    timeout: Option<Duration>,
) -> String {
    let mut config = TextDiff::configure();
    if let Some(timeout) = timeout {
        config.timeout(timeout);
    }
    let diff = config.diff_lines(before, after);
    let mut unified = diff.unified_diff();
    if let Some((old, new)) = names {
        unified.header(old, new);
    }
    unified.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_texts_have_no_difference_and_no_names() {
        assert_eq!(unified(("a\nb", "a\nb"), Some(("a/x", "b/x")), None), "");
    }

    #[test]
    fn a_missing_final_newline_is_marked() {
        let shown = unified(("a\nb\n", "a\nb"), Some(("a/x", "b/x")), None);
        let expected =
            "--- a/x\n+++ b/x\n@@ -1,2 +1,2 @@\n a\n-b\n+b\n\\ No newline at end of file\n";
        assert_eq!(shown, expected);
    }
}
