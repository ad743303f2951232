//! Picks single samples from a `/metrics` page in Prometheus's text format.

/// The value of the sample `name` without labels, if the text has it.
#[must_use]
pub fn sample(text: &str, name: &str) -> Option<f64> {
    text.lines().find_map(|line| {
        line.strip_prefix(name)?.strip_prefix(' ')?.split_whitespace().next()?.parse().ok()
    })
}

/// All samples `name{labels} value` of one metric, each as the unparsed text of its labels and its value.
pub fn samples<'a>(text: &'a str, name: &'a str) -> impl Iterator<Item = (&'a str, f64)> + 'a {
    text.lines().filter_map(move |line| {
        // A label's value may hold a brace; what follows the last one is the value.
        let (labels, value) = line.strip_prefix(name)?.strip_prefix('{')?.rsplit_once('}')?;
        Some((labels, value.split_whitespace().next()?.parse().ok()?))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sample_is_found_by_its_whole_name() {
        let text = "# TYPE a gauge\na_b 1\na 2.5 1700000000\n";
        assert_eq!(sample(text, "a"), Some(2.5));
        assert_eq!(sample(text, "b"), None);
        assert_eq!(sample("t 1.7e+09\n", "t"), Some(1.7e9));
    }

    #[test]
    fn samples_with_labels_are_returned_with_them() {
        let text = "a{f=\"x}y\"} 1\na{f=\"z\"} 2 1700\na_b{f=\"z\"} 3\na 4\n";
        let found: Vec<_> = samples(text, "a").collect();
        assert_eq!(found, [("f=\"x}y\"", 1.0), ("f=\"z\"", 2.0)]);
    }
}
