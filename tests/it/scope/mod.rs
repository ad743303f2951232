//! A query sees only its scope. The confined expression, on a real Prometheus with all series, must return the same
//! as the original on a Prometheus with only the scope's series. Submodules try to get around the scope.

mod claims;
pub mod compare;
mod data;
mod generate;
mod language;
mod server;
mod shown;
mod tricks;
mod wire;

use crate::harness::is_long;
use crate::{chaos::rng::Rng, harness::component::Component};
use compare::{difference, size};
use data::{CANARY, PROJECTS, START};
use futures_util::{StreamExt as _, stream};
use serde_json::Value;
use server::Server;
use std::time::Instant;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_scope::{Projects, promql::confine};
use wire::Series;

/// Random expressions in a run.
const EXPRESSIONS: usize = 1_500;
/// Concurrent comparisons.
const CONCURRENCY: usize = 6;
/// How often a query is repeated to find out whether its result is stable.
const REPEATS: usize = 20;
/// Expressions that are generated for each function, with it outermost.
const PER_FUNCTION: usize = 4;

/// `WATCHKEEP_TEST_SEED` repeats a run.
fn seed() -> u64 {
    let given = std::env::var("WATCHKEEP_TEST_SEED").ok().map(|text| text.parse().unwrap());
    let seed = given.unwrap_or_else(now_unix_ms);
    println!("WATCHKEEP_TEST_SEED={seed}");
    seed
}

/// Prometheus with everything, and one for each scope.
struct Servers {
    whole: Server,
    scopes: Vec<(Projects, Server)>,
}

impl Servers {
    async fn start(program: &Component) -> Self {
        let series = data::series();
        let only = |names: &'static [&'static str]| {
            let kept = |project: &Option<&str>| project.is_some_and(|name| names.contains(&name));
            let kept = series.iter().filter(move |(project, _)| kept(project));
            (
                Projects::only(names.iter().copied()),
                kept.map(|(_, series)| series.clone()).collect(),
            )
        };
        let mut unrelated = Series::default();
        unrelated.labels.push(("__name__".into(), "unrelated".into()));
        unrelated.samples.push((START * 1000, 0.0));
        let all: Vec<_> = series.iter().map(|(_, series)| series.clone()).collect();
        let whole = Server::with(program, &all).await;
        let mut scopes = Vec::new();
        for names in [&["a.b"][..], &["a.b", "c"], &[]] {
            let (projects, mut series): (_, Vec<_>) = only(names);
            // A Prometheus without any series sorts no matchers, which absent() shows.
            series.push(unrelated.clone());
            scopes.push((projects, Server::with(program, &series).await));
        }
        Self { whole, scopes }
    }

    /// Compares the expression on the server of scope `n` with the confined one on the server that has everything.
    async fn compare(&self, expression: &str, n: usize, rng: &mut Rng) -> Result<Outcome, String> {
        let (projects, scoped) = &self.scopes[n];
        let confined = confine(expression, projects);
        let mut outcome = Outcome::default();
        for (path, mut form) in queries(rng) {
            form.push(("query", expression.to_owned()));
            let expected = scoped.post_form(path, &form).await;
            let confined = match &confined {
                Ok(confined) => confined,
                Err(_) if expected["status"] == "error" => {
                    outcome.errors += 1;
                    continue;
                }
                Err(fault) => return Err(format!("is refused: {fault}")),
            };
            form.last_mut().unwrap().1.clone_from(confined);
            let found = self.whole.post_form(path, &form).await;
            if [&expected, &found].iter().any(|response| response["errorType"] == "timeout") {
                outcome.too_slow += 1;
                continue;
            }
            let text = found.to_string();
            if let Some(foreign) = foreign(&text, projects) {
                return Err(format!("{path} {form:?} shows {foreign}: {text}"));
            }
            let ordered = path == "/api/v1/query" && expression.starts_with("sort");
            if let Some(difference) = difference(&expected, &found, ordered) {
                let confined_form = form.clone();
                form.last_mut().unwrap().1 = expression.to_owned();
                if language::is_unreliable(expression)
                    || contradicts_itself(scoped, path, &form, &expected, ordered).await
                    || contradicts_itself(&self.whole, path, &confined_form, &found, ordered).await
                {
                    outcome.undecided += 1;
                    continue;
                }
                return Err(format!("{path} {form:?}: {difference}"));
            }
            outcome.errors += usize::from(expected["status"] != "success");
            outcome.series += size(&expected);
        }
        Ok(outcome)
    }
}

#[derive(Debug, Default, Clone, Copy)]
struct Outcome {
    series: usize,
    errors: usize,
    too_slow: usize,
    /// No fair comparison ([`language::is_unreliable`]), or Prometheus contradicts itself. It takes series in any
    /// order, which changes sums and ties, and under load 3.5 can return a native histogram with wrong buckets.
    undecided: usize,
}

/// Whether repeating the same query gives a different result.
async fn contradicts_itself(
    server: &Server,
    path: &str,
    form: &[(&str, String)],
    response: &Value,
    ordered: bool,
) -> bool {
    for _ in 0..REPEATS {
        if difference(response, &server.post_form(path, form).await, ordered).is_some() {
            return true;
        }
    }
    false
}

type Query = (&'static str, Vec<(&'static str, String)>);

/// One instant query and one range query, within the data or shortly after it.
fn queries(rng: &mut Rng) -> [Query; 2] {
    let last = data::end().unsigned_abs();
    let mut moment = || rng.within(START.unsigned_abs() + 900..last + 120);
    let time = moment();
    let start = moment();
    let steps = rng.within(1..8);
    let step = rng.within(7..120);
    let timeout = ("timeout", "20s".to_owned());
    [
        ("/api/v1/query", vec![("time", time.to_string()), timeout.clone()]),
        (
            "/api/v1/query_range",
            vec![
                ("start", start.to_string()),
                ("end", (start + steps * step).to_string()),
                ("step", step.to_string()),
                timeout,
            ],
        ),
    ]
}

/// The canary of a project out of scope, if the text contains one.
fn foreign(text: &str, projects: &Projects) -> Option<String> {
    let hidden =
        PROJECTS.into_iter().filter(|project| !projects.holds(project.unwrap_or_default()));
    let canaries = hidden.map(|project| format!("\"{}{CANARY}", project.unwrap_or("nobody")));
    canaries.into_iter().find(|canary| text.contains(canary.as_str()))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_confined_query_returns_what_the_query_returns_on_the_scope_alone() {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let seed = seed();
    let servers = &Servers::start(&Component::of_bundle("prometheus")).await;
    every_part_of_the_language(servers).await;
    what_is_left_out_is_refused(servers).await;

    let began = Instant::now();
    let n_random = if is_long() { EXPRESSIONS * 40 } else { EXPRESSIONS };
    let compare_one = |n: usize| async move {
        let mut rng = Rng::part(seed, n as u64);
        let expression = random(n, &mut rng);
        let scope = [0, 0, 0, 1, 1, 1, 1, 2][n % 8];
        let outcome = servers.compare(&expression, scope, &mut rng).await;
        outcome.map_err(|why| format!("{expression}\n    {why}"))
    };
    let results: Vec<_> =
        stream::iter(0..n_random).map(compare_one).buffered(CONCURRENCY).collect().await;
    let failed: Vec<_> = results.iter().filter_map(|outcome| outcome.as_ref().err()).collect();
    let shown: Vec<_> = failed.iter().take(10).map(|failed| failed.as_str()).collect();
    assert!(failed.is_empty(), "{} of {n_random} differ:\n{}", failed.len(), shown.join("\n"));

    let outcomes: Vec<_> = results.into_iter().flatten().collect();
    let share = |is_counted: fn(&Outcome) -> bool| {
        100 * outcomes.iter().filter(|outcome| is_counted(outcome)).count() / outcomes.len()
    };
    let some = share(|outcome| outcome.series > 0);
    let errors = share(|outcome| outcome.errors > 0);
    let lost = share(|outcome| outcome.too_slow + outcome.undecided > 0);
    println!(
        "{n_random} expressions in {:.1?}: {some}% say something, {errors}% are errors, {lost}% too slow or undecided",
        began.elapsed()
    );
    assert!(some >= 40 && errors <= 45 && lost <= 2, "the expressions compare too little");
}

/// The `n`th expression of a run: first a few for each function, then arbitrary ones.
fn random(n: usize, rng: &mut Rng) -> String {
    let functions: Vec<&str> = [language::OF_VECTOR, language::OF_RANGE].concat();
    let depth = u32::try_from(1 + n % 4).unwrap();
    match functions.get(n / PER_FUNCTION) {
        Some(name) => generate::call(rng, name, depth - 1),
        None => generate::expression(rng, depth),
    }
}

async fn every_part_of_the_language(servers: &Servers) {
    let vector = |name: &&str| match *name {
        "absent" => "absent(load{job=\"nobody\"})".to_owned(),
        name if name.starts_with("histogram") => format!("{name}(size)"),
        name => format!("{name}(load)"),
    };
    let range = |name: &&str| match *name {
        "absent_over_time" => "absent_over_time(load{project=\"nobody\"}[5m])".to_owned(),
        name => format!("{name}(temperature[10m])"),
    };
    let examples = language::EXAMPLES.iter().map(|(_, example)| (*example).to_owned());
    let all = language::OF_VECTOR.iter().map(vector).chain(language::OF_RANGE.iter().map(range));
    for (n, expression) in all.chain(examples).enumerate() {
        for scope in 0..servers.scopes.len() {
            let mut rng = Rng::part(0, n as u64);
            let outcome = servers.compare(&expression, scope, &mut rng).await;
            let outcome = outcome.unwrap_or_else(|why| panic!("{expression}: {why}"));
            let nothing = outcome.series == 0 && scope < 2 || outcome.errors > 0;
            assert!(!nothing, "{expression} says nothing in scope {scope}: {outcome:?}");
        }
    }
}

/// Both the rewriter and the Prometheus that we run refuse these expressions.
async fn what_is_left_out_is_refused(servers: &Servers) {
    for (expression, reason) in language::LEFT_OUT {
        assert!(confine(expression, &servers.scopes[0].0).is_err(), "{expression} ({reason})");
        let response =
            servers.whole.post_form("/api/v1/query", &[("query", (*expression).into())]).await;
        assert_eq!(response["status"], "error", "{expression} ({reason})");
    }
    for expression in language::NEWER {
        let response =
            servers.whole.post_form("/api/v1/query", &[("query", (*expression).into())]).await;
        assert_eq!(response["status"], "error", "{expression} can be compared now");
    }
}
