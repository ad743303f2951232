//! The differences that were found, how noise is told from them, and the verdict.

use super::series::examples;
use crate::{
    Common,
    exit::Stop,
    output::{self, Format},
};
use serde_json::json;
use std::{collections::BTreeSet, fmt};
use watchkeep_model::label::Labels;

pub(super) const TOO_EARLY: &str =
    "its interval has not passed since the import: compare again later";
pub(super) const MISSING: &str = "is missing";
pub(super) const NOT_SCRAPED: &str = "is not scraped under these labels";
/// How many targets or rules a line names.
const MAX_NAMED: usize = 5;

/// `a, b and 7 more`
pub(super) fn some_of(names: &[&str]) -> String {
    match names.len().saturating_sub(MAX_NAMED) {
        0 => names.join(", "),
        more => format!("{} and {more} more", names[..MAX_NAMED].join(", ")),
    }
}

#[derive(Debug, Default)]
pub(super) struct Difference {
    /// The target, rule, silence or channel.
    pub(super) subject: String,
    pub(super) what: String,
    /// The series or alerts that `what` is about, if any.
    pub(super) series: BTreeSet<Labels>,
    pub(super) cause: Option<String>,
    /// Other series differed at another time.
    is_noisy: bool,
}

impl Difference {
    pub(super) fn new(
        subject: impl Into<String>,
        what: impl Into<String>,
        cause: Option<String>,
    ) -> Self {
        Self { subject: subject.into(), what: what.into(), cause, ..Self::default() }
    }

    fn text(&self) -> String {
        let series = examples(&self.series.iter().collect::<Vec<_>>());
        format!("{} {series}", self.what).trim_end().to_owned()
    }

    /// In how many rounds it has to appear. Among many noisy series, some differ several times by chance.
    pub(super) fn rounds(&self) -> usize {
        match (self.series.is_empty(), self.is_noisy) {
            (true, _) => 2,
            (false, false) => 3,
            (false, true) => 8,
        }
    }
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.subject, self.text())?;
        self.cause.iter().try_for_each(|cause| write!(f, "\n  likely cause: {cause}"))
    }
}

/// The differences of a new round, with only those series that have differed before.
pub(super) fn confirmed(before: &[Difference], mut now: Vec<Difference>) -> Vec<Difference> {
    now.retain_mut(|new| {
        let earlier: Vec<_> = before.iter().filter(|it| it.subject == new.subject).collect();
        let same: Vec<_> = earlier.iter().filter(|it| it.what == new.what).collect();
        // A difference without series, such as a rule that was not evaluated yet, may have hidden this one.
        if new.series.is_empty() || same.is_empty() {
            new.is_noisy = true;
            return earlier.iter().any(|it| it.series.is_empty() || new.series.is_empty());
        }
        new.is_noisy = same.iter().all(|it| it.is_noisy || it.series != new.series);
        new.series.retain(|labels| same.iter().any(|it| it.series.contains(labels)));
        !new.series.is_empty()
    });
    now
}

#[derive(Default)]
pub(super) struct Report {
    pub(super) n_targets: usize,
    pub(super) n_rules: usize,
    pub(super) differences: Vec<Difference>,
    /// The addresses of the old monitoring system itself, and the rules that have no use without it.
    pub(super) left_out: Vec<String>,
    /// What does not withhold the verdict.
    pub(super) notes: Vec<String>,
    pub(super) not_compared: Vec<String>,
}

impl Report {
    /// A confined user sees no shared routes, and cannot tell what is missing from what is outside their projects.
    pub(super) fn confine(&mut self, has_notifications: bool) {
        let unseen: Vec<_> = self
            .differences
            .extract_if(.., |it| it.what == MISSING || it.what == NOT_SCRAPED)
            .collect();
        let mut what = "cannot compare routes, nor targets and rules outside its projects: ask an operator for all projects".to_owned();
        if !unseen.is_empty() {
            let names: Vec<&str> = unseen.iter().map(|it| it.subject.as_str()).collect();
            what = format!("{what}. Outside them, or missing: {}", some_of(&names));
        }
        if has_notifications || !unseen.is_empty() {
            self.differences.push(Difference::new("this account", what, None));
        }
        self.not_compared.push("receivers, silences and deliveries".into());
    }

    pub(super) fn print(&self, common: &Common) -> Result<(), Stop> {
        let Self { n_targets, n_rules, differences, left_out, notes, not_compared } = self;
        if common.output == Format::Json {
            let item = |it: &Difference| json!({"subject": it.subject, "what": it.text(), "cause": it.cause});
            let differences: Vec<_> = differences.iter().map(item).collect();
            let document = json!({"targets": n_targets, "rules": n_rules, "differences": differences,
                "left_out": left_out, "notes": notes, "not_compared": not_compared});
            return Ok(output::json(&document)?);
        }
        let (early, real): (Vec<_>, Vec<_>) =
            differences.iter().partition(|it| it.cause.as_deref() == Some(TOO_EARLY));
        for difference in real.iter().chain(early.first()) {
            output::line(&difference.to_string())?;
        }
        if early.len() > 1 {
            output::line(&format!("  and so for {} more targets or rules", early.len() - 1))?;
        }
        for note in notes {
            output::line(&format!("note: {note}"))?;
        }
        let count = |n: usize, noun: &str| format!("{n} {noun}{}", if n == 1 { "" } else { "s" });
        let compared = format!("{} and {}", count(*n_targets, "target"), count(*n_rules, "rule"));
        let verdict = match differences.len() {
            0 => format!("No difference in {compared}: safe to switch the old one off."),
            n => format!("{} in {compared}: keep the old one running.", count(n, "difference")),
        };
        let mut rest = not_compared.clone();
        if !left_out.is_empty() {
            rest.push(format!("the old monitoring system itself ({})", left_out.join(", ")));
        }
        Ok(output::line(&format!("{verdict} Not compared: {}.", rest.join("; ")))?)
    }
}

#[cfg(test)]
mod tests {
    use super::{super::series::tests::labels, *};

    fn round(what: &str, series: &str) -> Vec<Difference> {
        let series = series.split_whitespace().map(labels).collect();
        vec![Difference { series, ..Difference::new("rule A", what, None) }]
    }

    #[test]
    fn a_series_counts_only_if_it_differs_in_the_same_way_each_time() {
        let first = round("lacks", "n=1 n=2");
        assert!(confirmed(&first, round("lacks", "n=3")).is_empty());
        assert!(confirmed(&first, round("adds", "n=1")).is_empty());
        let noisy = confirmed(&first, round("lacks", "n=2 n=3"));
        assert_eq!(noisy[0].to_string(), r#"rule A: lacks {n="2"}"#);
        let steady = confirmed(&first, round("lacks", "n=1 n=2"));
        assert!(confirmed(&noisy, round("lacks", "n=2"))[0].rounds() > steady[0].rounds());
        assert_eq!(confirmed(&round("was not evaluated", ""), first).len(), 1);
    }
}
