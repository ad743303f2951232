//! Compares the targets of both sides: whether they are there, their health, and their number of samples. Pure.

use super::{Difference, series, server::Target};
use reqwest::Url;
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};
use watchkeep_model::{duration::duration_ms, label::Labels};
use watchkeep_observe::prometheus::Health;

/// Two scrapes of a busy exporter differ by less than this share of their samples.
const SAMPLES_TOLERANCE: f64 = 0.1;

/// The nodes' prober is newer, and has a few more metrics.
const NEWER_SAMPLES: f64 = 3.0;

/// A target, with the number of samples that its last scrape has stored.
pub(super) type Scraped = (Target, Option<f64>);

/// Takes the targets that are the old system out of `new`. Each is a difference, since it ends with the switch.
pub(super) fn of_old_system(
    own: &[Target],
    new: &mut Vec<Scraped>,
    projects: &BTreeSet<String>,
) -> Vec<Difference> {
    let own: Vec<&Labels> = own.iter().map(|it| &it.labels).collect();
    let scraped = new.extract_if(.., |(target, _)| {
        target.labels.get("project").is_some_and(|it| projects.contains(it))
            && series::pair(&own, &[&target.labels]).iter().any(Option::is_some)
    });
    let what = "is the old monitoring system, and will be down after the switch";
    let cause =
        "the import did not recognise it: remove it from the files and import with `--prune`";
    scraped.map(|it| Difference::new(name(&it.0.labels), what, Some(cause.into()))).collect()
}

pub(super) fn is_local(url: &Url) -> bool {
    url.host_str().is_some_and(|host| {
        ["localhost", "[::1]", "0.0.0.0"].contains(&host) || host.starts_with("127.")
    })
}

pub(super) fn name(labels: &Labels) -> String {
    let label = |name: &str| labels.get(name).map_or("", String::as_str);
    let probed = labels.get("target").map(|it| format!(" ({it})")).unwrap_or_default();
    format!("target {}{probed} of job {}", label("instance"), label("job"))
}

/// Puts the project that has most of the old targets first. Its targets are then paired, if another team has some of them too.
pub(super) fn sort_by_likeness(old: &[Scraped], new: &mut [Scraped]) {
    let old: Vec<&Labels> = old.iter().map(|it| &it.0.labels).collect();
    let mut by_project: BTreeMap<Option<String>, Vec<&Labels>> = BTreeMap::new();
    for (target, _) in &*new {
        by_project.entry(target.labels.get("project").cloned()).or_default().push(&target.labels);
    }
    let n_paired = |labels: Vec<&Labels>| series::pair(&old, &labels).into_iter().flatten().count();
    let counts: BTreeMap<_, _> =
        by_project.into_iter().map(|(project, it)| (project, n_paired(it))).collect();
    new.sort_by_cached_key(|(target, _)| {
        let project = target.labels.get("project").cloned();
        (Reverse(counts[&project]), project)
    });
}

/// The old targets that have arrived, each with what it has become.
pub(super) fn pairs<'a>(old: &'a [Scraped], new: &'a [Scraped]) -> Vec<[&'a Target; 2]> {
    let labels = [old, new].map(|all| all.iter().map(|it| &it.0.labels).collect::<Vec<_>>());
    let positions = series::pair(&labels[0], &labels[1]);
    old.iter().zip(positions).filter_map(|(old, at)| Some([&old.0, &new[at?].0])).collect()
}

/// The projects that the old targets have arrived in.
pub(super) fn projects(old: &[Scraped], new: &[Scraped]) -> BTreeSet<String> {
    pairs(old, new).iter().filter_map(|it| it[1].labels.get("project").cloned()).collect()
}

pub(super) fn differences(old: &[Scraped], new: &[Scraped]) -> Vec<Difference> {
    let [old_labels, new_labels] =
        [old, new].map(|all| all.iter().map(|it| &it.0.labels).collect::<Vec<_>>());
    let pairs = series::pair(&old_labels, &new_labels);
    let of_pair = |(old, position): (&Scraped, &Option<usize>)| {
        let (what, cause) = match position {
            Some(position) => of_same(old, &new[*position])?,
            None => (super::NOT_SCRAPED.to_owned(), why_missing(&old.0, new)),
        };
        Some(Difference::new(name(&old.0.labels), what, cause))
    };
    let mut found: Vec<Difference> = old.iter().zip(&pairs).filter_map(of_pair).collect();
    let projects = projects(old, new);
    // Targets of other jobs and projects are the cluster's own, or of other teams.
    let jobs: BTreeSet<_> = old_labels.iter().map(|it| it.get("job")).collect();
    let extra = series::unpaired(&old_labels, &new_labels).1.into_iter().filter(|it| {
        jobs.contains(&it.get("job")) && it.get("project").is_some_and(|it| projects.contains(it))
    });
    let cause = "it is left from an earlier import, was added since, or has other labels now";
    found.extend(
        extra.map(|it| {
            Difference::new(name(it), "is scraped only by Watchkeep", Some(cause.into()))
        }),
    );
    found
}

fn of_same(
    (old, old_samples): &Scraped,
    (new, new_samples): &Scraped,
) -> Option<(String, Option<String>)> {
    let before = &old.scrape_interval;
    let now = &new.scrape_interval;
    if duration_ms(before).zip(duration_ms(now)).is_some_and(|(before, now)| now > before) {
        return Some((format!("is scraped every {now} instead of {before}"), None));
    }
    match (old.health, new.health) {
        (Health::Unknown, _) | (_, Health::Unknown) => {
            Some(("has not been scraped yet".into(), Some(super::TOO_EARLY.into())))
        }
        (Health::Up, Health::Down) => {
            Some(("is down, and was up".into(), Some(new.last_error.clone())))
        }
        (Health::Down, Health::Up) => Some((
            "is up, and was down".into(),
            Some(format!("the old server says: {}", old.last_error)),
        )),
        (Health::Up, Health::Up) => {
            let (before, now) = old_samples.zip(*new_samples)?;
            let cause = "the nodes get another response, other relabelling applies, or a probe fails, which counts as 0";
            (before - now > before * SAMPLES_TOLERANCE
                || now - before > (before * SAMPLES_TOLERANCE).max(NEWER_SAMPLES))
            .then(|| (format!("has {now} samples instead of {before}"), Some(cause.into())))
        }
        _ => None,
    }
}

fn why_missing(old: &Target, new: &[Scraped]) -> Option<String> {
    let job = old.labels.get("job");
    let mut of_job = new.iter().map(|it| &it.0).filter(|it| it.labels.get("job") == job).peekable();
    if of_job.peek().is_none() {
        return Some("its job was not imported, or its discovery has delivered nothing: see `watchkeep status`".into());
    }
    if Url::parse(&old.scrape_url).is_ok_and(|url| is_local(&url)) {
        return Some("--old-host has changed its address, and with it the label `instance`".into());
    }
    let host = |it: &Target| {
        Some(it.labels.get("instance")?.trim_end_matches(":80").trim_end_matches(":443").to_owned())
    };
    if of_job
        .clone()
        .any(|it| host(it) == host(old) && it.labels.get("instance") != old.labels.get("instance"))
    {
        return Some("Prometheus 2 adds the port to `instance`, and 3 does not: import with the right `--old-version`".into());
    }
    let same = of_job.find(|it| it.scrape_url == old.scrape_url)?;
    let (name, value) =
        old.labels.iter().find(|(name, value)| same.labels.get(*name) != Some(value))?;
    Some(format!(
        "its label {name} was {value:?}, and is {:?}",
        same.labels.get(name).map_or("", String::as_str)
    ))
}

#[cfg(test)]
mod tests {
    use super::{series::tests::labels, *};

    fn target(instance: &str, more: &str, health: Health, samples: f64) -> Scraped {
        let labels = labels(&format!("job=a instance={instance} {more}"));
        let scrape_url = format!("http://{instance}/metrics");
        (
            Target {
                labels,
                scrape_url,
                health,
                last_error: "refused".into(),
                ..Target::default()
            },
            Some(samples),
        )
    }

    #[test]
    fn health_samples_and_labels_are_compared() {
        let old = [
            target("same", "", Health::Up, 100.0),
            target("off", "", Health::Down, 0.0),
            target("cut", "", Health::Up, 100.0),
            target("thin", "", Health::Up, 100.0),
            target("renamed", "project=own", Health::Up, 100.0),
        ];
        let new = [
            target("same", "project=site", Health::Up, 105.0),
            target("off", "project=site", Health::Down, 0.0),
            target("cut", "project=site", Health::Down, 0.0),
            target("thin", "project=site", Health::Up, 80.0),
            target("renamed", "project=site", Health::Up, 100.0),
            target("other", "job=b", Health::Up, 1.0),
        ];
        let found: Vec<String> = differences(&old, &new).iter().map(ToString::to_string).collect();
        assert_eq!(found.len(), 4, "{found:#?}");
        assert_eq!(found[0], "target cut of job a: is down, and was up\n  likely cause: refused");
        assert!(found[1].starts_with("target thin of job a: has 80 samples instead of 100"));
        assert!(found[2].ends_with(r#"its label project was "own", and is "site""#));
        assert!(found[3].starts_with("target renamed of job a: is scraped only by Watchkeep"));
    }

    #[test]
    fn only_a_longer_interval_is_a_difference() {
        let every = |it: &str| {
            (Target { scrape_interval: it.into(), health: Health::Up, ..Target::default() }, None)
        };
        assert_eq!(
            of_same(&every("15s"), &every("1h")).unwrap().0,
            "is scraped every 1h instead of 15s"
        );
        assert_eq!(of_same(&every("1m"), &every("15s")), None);
        // Prometheus before 2.30 reports none.
        assert_eq!(of_same(&every(""), &every("15s")), None);
    }

    #[test]
    fn a_target_that_two_teams_have_is_paired_within_the_right_project() {
        let up = |instance, more| target(instance, more, Health::Up, 1.0);
        let old = [up("common", ""), up("own", "")];
        let mut new = [
            up("common", "project=a"),
            up("theirs", "project=a"),
            up("common", "project=b"),
            up("own", "project=b"),
        ];
        sort_by_likeness(&old, &mut new);
        assert!(differences(&old, &new).is_empty());
    }

    #[test]
    fn the_old_system_is_a_difference_where_its_own_project_still_scrapes_it() {
        let up = |instance, more| target(instance, more, Health::Up, 1.0);
        let mut new = vec![up("old", "project=a"), up("old", "project=b"), up("db", "project=b")];
        let found = of_old_system(&[up("old", "").0], &mut new, &["b".to_owned()].into());
        assert_eq!((found.len(), new.len()), (1, 2));
        assert_eq!(found[0].subject, "target old of job a");
    }
}
