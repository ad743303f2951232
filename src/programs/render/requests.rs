//! The recording rules that turn the metrics of any library into those that the pack `requests` alerts on. `DESIGN.md`
//! has the reasons.
//!
//! ```text
//! counters  ─► responses ─► requests, errors ─► shares ─► SUSTAINED_ERRORS
//!                            └─► missing
//! durations ─► requests and time of each route ─► mean ─► usual ─► slowdown
//! ```

use super::{Context, File, RenderError, rules, thresholds::Thresholds, yaml};
use serde_json::{Value, json};
use watchkeep_model::{
    Kind,
    job::SENDER_POOL,
    label::{DIMENSIONS, Labels},
    level::MONITOR_LEVEL,
    matcher::{Matcher, Op},
    monitor::{MACHINE_JOBS, OWN_JOB},
};
use watchkeep_pack::{
    Packs, PacksInUse,
    requests::{Conventions, Outcome, REQUESTS, SOURCE, in_milliseconds},
};

/// The names of the groups begin with it. No declared group's can.
pub const GROUP: &str = "_requests";
/// Counters for each process and [`SOURCE`]. The first is also by status, and the last by route.
pub const RESPONSES: &str = "watchkeep:responses_total";
pub const ALL_REQUESTS: &str = "watchkeep:requests_total";
pub const ERRORS: &str = "watchkeep:errors_total";
pub const ROUTE_REQUESTS: &str = "watchkeep:route_requests_total";
/// Like the mean and the usual time, it has the unit of its source.
const ROUTE_TIME: &str = "watchkeep:route_time_total";
const ROUTE_USUAL: &str = "watchkeep:route_time:usual";
/// For each monitor.
pub(crate) const SUSTAINED_ERRORS: &str = "watchkeep:sustained_errors:ratio";
/// The label of a sender's alerts that has the `job` of the pushed series.
pub const APPLICATION: &str = "application";
/// The labels of what has one set of counters.
pub const PROCESS: &str = "project, job, instance, exporter, sender, container_number";
const TARGET: &str = "project, job, instance, exporter";

/// In ten minutes.
const FORGIVEN_ERRORS: u32 = 3;
/// For each process. Ids in paths would make them endless.
const MAX_ROUTES: u32 = 30;
/// With fewer in five minutes, a route's mean time is scaled down.
const MIN_ROUTE_REQUESTS: u32 = 20;
/// Nobody notices that a faster route has become three times slower.
const MIN_USUAL_MS: u32 = 100;

struct RuleFile {
    choices: Choices,
    file: File,
}

/// What thresholds say, as lists of matchers.
#[derive(PartialEq, Clone)]
struct Choices {
    ignored_counters: Vec<String>,
    watched_for_stopping: Vec<String>,
}

/// `None` for a site without applications.
pub(super) fn rule_file(context: &Context<'_>) -> Result<Option<(String, File)>, RenderError> {
    let state = context.state;
    if state.meta.feature_level < MONITOR_LEVEL || !PacksInUse::of(state).0.contains_key(REQUESTS) {
        return Ok(None);
    }
    let path = format!("{}/{GROUP}.yml", rules::DIR);
    let thresholds = Thresholds::cached(state);
    let choices = Choices {
        ignored_counters: thresholds.ignored_counters(),
        watched_for_stopping: thresholds.watched_for_stopping(),
    };
    let render = |_: Option<&RuleFile>| {
        let bytes = yaml::file(&path, &groups(&Packs::of(state), &choices))?;
        Ok::<_, RenderError>(RuleFile { choices: choices.clone(), file: File::new(bytes, None) })
    };
    let cached =
        state.cached_if(&[Kind::PackDefinition], |it: &RuleFile| it.choices == choices, render)?;
    Ok(Some((path, cached.file.clone())))
}

/// Selects the series of the monitor or alert with these labels, and of its `replicas`, which differ in `instance`.
#[must_use]
pub fn monitor_matchers(labels: &Labels, replicas: &[&str]) -> Vec<Matcher> {
    let label = |name: &str| labels.get(name).map_or("", String::as_str);
    let equal = |name: &str, from: &str| Matcher::new(name, Op::Equal, label(from));
    let mut matchers = vec![equal("project", "project")];
    if label("job") == SENDER_POOL {
        matchers.push(equal("sender", "instance"));
        matchers.extend(labels.contains_key(APPLICATION).then(|| equal("job", APPLICATION)));
    } else {
        matchers.extend(["job", "exporter"].map(|name| equal(name, name)));
        matchers.push(Matcher::any_of("instance", &[&[label("instance")], replicas].concat()));
    }
    matchers
}

/// The share of failed requests in five minutes, of each scraped monitor with these matchers.
#[must_use]
pub fn failed_share(conventions: &Conventions<'_>, matchers: &str) -> String {
    let share = |matchers: &str| {
        let [errors, requests] =
            [ERRORS, ALL_REQUESTS].map(|it| increase(&format!("{it}{{{matchers}}}"), "5m"));
        format!("max without ({SOURCE}) ({errors} / ({requests} > 0))")
    };
    let known = Matcher::any_of(SOURCE, &conventions.counters());
    format!("{} or {}", share(&format!("{matchers},{known}")), share(matchers))
}

/// About what the alert about failures compares, from the rates of an application's own series. So it reaches back to
/// before the recording began.
#[must_use]
pub fn sustained_errors_of(all: &str, failed: &str) -> String {
    let sum = |series, window| format!("sum(increase({series}[{window}]))");
    let errors = format!("({} or 0 * {})", sum(failed, "10m"), sum(all, "10m"));
    let long =
        format!("clamp_min({errors} - {FORGIVEN_ERRORS}, 0) / clamp_min({}, 1)", sum(all, "10m"));
    format!("({} / {} < {long} or {long})", sum(failed, "2m"), sum(all, "2m"))
}

/// How many times slower than usual each route is, of the series with these matchers.
#[must_use]
pub fn slowdown(matchers: &str) -> String {
    let time = increase(&format!("{ROUTE_TIME}{{{matchers}}}"), "5m");
    let requests = increase(&format!("{ROUTE_REQUESTS}{{{matchers}}}"), "5m");
    format!(
        "{time} / clamp_min({requests}, {MIN_ROUTE_REQUESTS}) / last_over_time({ROUTE_USUAL}{{{matchers}}}[1h])"
    )
}

fn groups(packs: &Packs, choices: &Choices) -> Value {
    // Naming the jobs of applications instead would change the rules with every new job, and miss what is pushed.
    let others = packs.iter().filter(|it| !it.is_application()).filter_map(|it| it.job());
    let others: Vec<&str> = others.chain(MACHINE_JOBS).chain([OWN_JOB]).collect();
    let jobs = Matcher { op: Op::NotRegex, ..Matcher::any_of("job", &others) };
    let generator = Generator { conventions: Conventions::of(packs), jobs, choices };
    let mut each_minute = generator.routes();
    each_minute.extend(generator.missing());
    json!({"groups": [
        {"name": GROUP, "interval": "30s", "rules": generator.errors()},
        {"name": format!("{GROUP}_routes"), "interval": "1m", "rules": each_minute},
        {"name": format!("{GROUP}_usual"), "interval": "30m", "rules": [generator.usual()]},
    ]})
}

struct Generator<'p> {
    conventions: Conventions<'p>,
    /// Selects those of applications.
    jobs: Matcher,
    choices: &'p Choices,
}

impl Generator<'_> {
    fn errors(&self) -> Vec<Value> {
        let conventions = &self.conventions;
        let total = |outcome| {
            let alternatives = conventions.alternatives(outcome).into_iter();
            let selectors: Vec<_> = alternatives.map(|it| format!("{RESPONSES}{{{it}}}")).collect();
            format!("sum by ({PROCESS}, {SOURCE}) ({})", selectors.join(" or "))
        };
        let [errors, requests] = [ERRORS, ALL_REQUESTS].map(|it| increase(it, "1m"));
        let [long_errors, long_requests] = [ERRORS, ALL_REQUESTS].map(|it| increase(it, "10m"));
        let short = "watchkeep:errors:ratio1m";
        let long = "watchkeep:errors:ratio10m";
        let held = "watchkeep:errors:held_ratio";
        let previous = format!("last_over_time({held}[1h])");
        // The share rises only as far as ten minutes support it, and falls only with requests that succeed. Without
        // requests it stays. `long` exists as long as there is data.
        let limit = format!("({previous} > {long} or {long})");
        let next = format!(
            "{short} < {limit} or ({limit} and {short}) or ({previous} and {long}) or {long}"
        );
        let known = Matcher::any_of(SOURCE, &conventions.counters());
        let preferred = format!("{held}{{{known}}} or on ({PROCESS}) {held}");
        vec![
            record(
                RESPONSES,
                &self.sum(&conventions.any_counter(), &conventions.status_labels(), ""),
            ),
            record(ALL_REQUESTS, &(total(Outcome::Any) + &self.unless_ignored())),
            // Libraries have no series of failures before the first, whose increase would be missed.
            record(
                ERRORS,
                &format!("{} and {ALL_REQUESTS} or {ALL_REQUESTS} * 0", total(Outcome::Failed)),
            ),
            record(short, &format!("{errors} / ({requests} > 0)")),
            record(
                long,
                &format!(
                    "clamp_min({long_errors} - {FORGIVEN_ERRORS}, 0) / clamp_min({long_requests}, 1)"
                ),
            ),
            record(held, &next),
            record("watchkeep:errors:target_ratio", &format!("max by ({PROCESS}) ({preferred})")),
            record(SUSTAINED_ERRORS, &self.by_monitor("watchkeep:errors:target_ratio")),
        ]
    }

    fn unless_ignored(&self) -> String {
        match &self.choices.ignored_counters[..] {
            [] => String::new(),
            lists => format!(" unless on ({PROCESS}, {SOURCE}) ({})", any_of(RESPONSES, lists)),
        }
    }

    /// How many requests are usual, for the monitors that had none in ten minutes; else 0. Usual is the lower of the hour
    /// before and of this time last week, when traffic must also have gone on. So an office's evening is no outage.
    fn missing(&self) -> Vec<Value> {
        let watched = &self.choices.watched_for_stopping;
        if watched.is_empty() {
            return Vec::new();
        }
        let count = |range: &str| {
            format!(
                "max without ({SOURCE}) (sum without (container_number) (increase({ALL_REQUESTS}{range})))"
            )
        };
        let recent = count("[10m]");
        let hour = count("[1h] offset 10m");
        let last_week = count("[10m] offset 1w");
        let later = count("[10m] offset 6d23h30m");
        let usual = format!("({hour} / 6 < {last_week} or {last_week} and {hour}) and {later} > 0");
        let of_target = "watchkeep:requests:target_missing";
        let of_monitor = "watchkeep:requests:monitor_missing";
        // It is held, or the alert would end once the hour before is empty too.
        let missing = format!(
            "((last_over_time({of_target}[1h]) > 0 or {usual}) and {recent} == 0 or {recent} * 0) and on ({TARGET}) {ALL_REQUESTS}"
        );
        vec![
            record(of_target, &missing),
            record(of_monitor, &self.by_monitor(of_target)),
            record("watchkeep:requests:missing", &any_of(of_monitor, watched)),
        ]
    }

    fn routes(&self) -> Vec<Value> {
        let unread = format!("{RESPONSES} unless on ({PROCESS}) {ALL_REQUESTS}");
        let unless_unread = match self.choices.ignored_counters.is_empty() {
            true => String::new(),
            false => format!(" unless on ({TARGET}) ({unread})"),
        };
        let labels = self.conventions.route_labels();
        let sum = |suffix| self.sum(&self.conventions.any_duration(suffix), &labels, suffix);
        let [time, requests] = [ROUTE_TIME, ROUTE_REQUESTS].map(|it| increase(it, "10m"));
        vec![
            record(
                ROUTE_REQUESTS,
                &format!("topk by ({PROCESS}, {SOURCE}) ({MAX_ROUTES}, {})", sum("_count")),
            ),
            record(ROUTE_TIME, &format!("{} and {ROUTE_REQUESTS}", sum("_sum"))),
            record("watchkeep:route_time:mean10m", &format!("{time} / ({requests} > 0)")),
            record(
                "watchkeep:slowdown:target_max",
                &format!("max by ({PROCESS}) ({}){unless_unread}", slowdown("")),
            ),
            record("watchkeep:slowdown:max", &self.by_monitor("watchkeep:slowdown:target_max")),
        ]
    }

    /// A route without a usual time is not judged.
    fn usual(&self) -> Value {
        let median = |op| {
            let unit = Matcher::new(SOURCE, op, in_milliseconds());
            format!("quantile_over_time(0.5, watchkeep:route_time:mean10m{{{unit}}}[1d])")
        };
        let all = format!(
            "clamp_min({}, {MIN_USUAL_MS}) or clamp_min({}, {MIN_USUAL_MS} / 1000)",
            median(Op::Regex),
            median(Op::NotRegex)
        );
        let known = Matcher::any_of(SOURCE, &self.conventions.durations());
        let preferred = format!("{ROUTE_REQUESTS}{{{known}}} or on ({PROCESS}) {ROUTE_REQUESTS}");
        // The mean of a whole application rises with every nightly batch.
        let no_route: Vec<_> =
            self.conventions.route_labels().iter().map(|it| format!(r#"{it}="""#)).collect();
        let judged = format!("({preferred}) unless {ROUTE_REQUESTS}{{{}}}", no_route.join(","));
        record(ROUTE_USUAL, &format!("({all}) and ignoring (container_number) ({judged})"))
    }

    /// Sums the applications' own series for each process, with the metric's name in [`SOURCE`].
    fn sum(&self, names: &str, labels: &[&str], suffix: &str) -> String {
        let series =
            format!("{{{names},{},{}}}", self.jobs, self.conventions.without_health_checks());
        let sum = format!("sum by (__name__, {PROCESS}, {}) ({series})", labels.join(", "));
        format!(r#"label_replace({sum}, "{SOURCE}", "$1", "__name__", "(.+){suffix}")"#)
    }

    /// Gives a metric the labels of the monitors, by which alerts are routed and muted. What was pushed belongs to its sender.
    fn by_monitor(&self, metric: &str) -> String {
        let scraped = format!(
            r#"max by ({TARGET}) ({metric}{{sender=""}}) * on ({TARGET}) group_right () up{{{},sender=""}} ^ 0"#,
            self.jobs
        );
        let pushed = format!(r#"max by (project, job, sender) ({metric}{{sender!=""}})"#);
        let pushed = format!(
            r#"label_join(label_join({pushed}, "{APPLICATION}", "", "job"), "instance", "", "sender")"#
        );
        let senders = format!(r#"topk by (project, instance) (1, up{{job="{SENDER_POOL}"}}) ^ 0"#);
        let dimensions: Vec<&str> = DIMENSIONS.into_iter().filter(|it| *it != "project").collect();
        format!(
            "{scraped} or {pushed} * on (project, instance) group_left (job, {}) {senders}",
            dimensions.join(", ")
        )
    }
}

/// The replicas of a container are one monitor.
fn increase(counter: &str, window: &str) -> String {
    format!("sum without (container_number) (increase({counter}[{window}]))")
}

fn any_of(metric: &str, matcher_lists: &[String]) -> String {
    Vec::from_iter(matcher_lists.iter().map(|it| format!("{metric}{{{it}}}"))).join(" or ")
}

fn record(name: &str, expression: &str) -> Value {
    json!({"record": name, "expr": expression})
}
