//! The scenarios. Each has a project of its own, so only shared rules need metric names of their own.
//!
//! In an expression, `EVENT` becomes the Unix time of the event, and `own:` a prefix for the scenario's recordings.

use super::scenario::{
    EVER,
    Outcome::{AtOnce, Gone, Open, Paused, Recovered, Removed, Unmatched},
    Scenario, Source,
    Values::{self, Appears, Grows, GrowsThen, Is, Steps, Vanishes},
    Via::{Federation, Pushgateway, Sender},
    has, row,
};
use watchkeep_model::{fixture, language::Language};

const GAUGE: &str = "x > 5";
const SUM: &str = "sum(x) > 5";
const BAD: Values = Is(9);
const GOOD: Values = Is(1);
const MENDED: Values = Steps(9, 1);
const LOST: Values = Vanishes(9);

const RATE: &str = "rate(x[1m]) > 100";
const FLEET: &str = "sum(rate(x[1m])) > 100";
const FAST: Values = Grows(200, 200);
const AT_LIMIT: Values = Grows(103, 103);
const STOPS: Values = Grows(200, 0);

const SUBQUERY: &str = "avg_over_time(rate(x[15s])[45s:3s]) > 100";
const FORECAST: &str = "predict_linear(x[1m], 3600) < 0";
const QUANTILE: &str = "histogram_quantile(0.9, sum by (le, job) (rate(x_bucket[1m]))) > 1";
const ERROR_SHARE: &str = "sum(rate(x{code='500'}[1m])) / sum(rate(x[1m])) > 0.1";
const JOIN: &str = "x > on (k) group_left () y";
const INFO: &str = "x * on (instance) group_left (version) build > 5";
const RENAMED: &str = "label_replace(x, 'instance', 'host-$1', 'instance', '(.*)') > 5";
const UNLESS: &str = "x > 5 unless on (instance) paused == 1";

fn x(values: Values) -> Source {
    has("x", values)
}

fn five(values: Values) -> Source {
    ["x k=2", "x k=3", "x k=4", "x k=5"]
        .into_iter()
        .fold(has("x k=1", values), |source, series| source.and(series, values))
}

fn histogram(quick: Values, all: Values) -> Source {
    has("x_bucket le=1", quick).and("x_bucket le=5", all).and("x_bucket le=+Inf", all)
}

fn pack_rule(pack: &str, alert: &str) -> &'static str {
    let pack = watchkeep_pack::built_in::get(pack).unwrap();
    let objects = pack.missing_alerts(&fixture::empty(), Language::En).unwrap();
    let mut rules = objects.iter().filter_map(|it| it.spec["rules"].as_array()).flatten();
    let rule = rules.find(|it| it["alert"] == alert).unwrap();
    rule["expr"].as_str().unwrap().to_owned().leak()
}

fn mongodb_returns() -> Source {
    has("mongodb_up", Vanishes(0)).and("mongodb_up cluster_role=mongod", Appears(1))
}

#[rustfmt::skip]
pub fn scenarios() -> Vec<Scenario> {
    vec![
        row("gauge-mended", GAUGE, AtOnce, [x(MENDED)]),
        row("gauge-dies", GAUGE, Open, [x(BAD).dies()]),
        row("gauge-returns-bad", GAUGE, Open, [x(BAD).down(0..80)]).with("for", "15s"),
        row("gauge-returns-mended", GAUGE, Recovered, [x(MENDED).down(0..80)]).not_before(80),
        row("gauge-deleted", GAUGE, Removed, [x(BAD).deleted()]),
        row("gauge-rarely-scraped", GAUGE, Recovered, [x(MENDED).every(24)]),
        row("state-vanishes", "x{state='failed'} > 0", Gone, [has("x state=failed", LOST).and("x state=ok", Appears(1))]),
        row("one-name-vanishes", "{__name__=~'x|y'} > 5", Gone, [x(LOST).and("y", GOOD)]).accept(Recovered),
        row("bool-mended", "(x > bool 5) == 1", AtOnce, [x(MENDED)]),
        row("bool-dies", "x > bool 5", Open, [x(BAD).dies()]),
        row("threshold-mended", GAUGE, AtOnce, [x(Steps(30, 10))]).threshold(20),
        row("threshold-dies", GAUGE, Open, [x(Is(30)).dies()]).threshold(20),

        // Three of each, since they depend on how a scrape falls between two evaluations.
        row("timeout-a", "sum(x) > 15", Open, [x(BAD).hangs(), x(BAD)]),
        row("timeout-b", "sum(x) > 15", Open, [x(BAD).hangs(), x(BAD)]),
        row("timeout-c", "sum(x) > 15", Open, [x(BAD).hangs(), x(BAD)]),
        row("slow-return-a", GAUGE, Open, [x(BAD).down(0..30).slow()]),
        row("slow-return-b", GAUGE, Open, [x(BAD).down(0..30).slow()]),
        row("slow-return-c", GAUGE, Open, [x(BAD).down(0..30).slow()]),

        row("exposed-page-closed", "probe_success == 1", AtOnce, [has("probe_success", Steps(1, 0))]),
        row("rare-probe-fails", "max_over_time(probe_success[22s]) == 1", Recovered, [has("probe_success", Steps(1, 0)).every(15)]),
        row("closing-time", "probe_success == 0 and on () vector(time()) < EVENT", Unmatched, [has("probe_success", Is(0))]),
        row("failing-site-dies", "status >= 500", Open, [has("status", Steps(503, 0)).and("probe_success", Is(0))]),
        row("slow-site-dies", "seconds > 2", Open, [has("seconds", Steps(3, 0)).and("probe_success", Steps(1, 0))]),
        row("database-dies", GAUGE, Open, [x(LOST).and("mysql_up", Steps(1, 0))]),
        row("dead-target-returns", "up == 0", AtOnce, [x(GOOD).down(-EVER..0)]),
        row("dead-target-deleted", "up == 0", Removed, [x(GOOD).down(-EVER..EVER).deleted()]),

        row("mongodb-returns", pack_rule("mongodb", "MongodbDown"), AtOnce, [mongodb_returns()]),
        row("mongodb-exporter-dies", pack_rule("mongodb", "MongodbDown"), Open, [has("mongodb_up", Is(0)).dies()]),
        row("mongodb-elects", pack_rule("mongodb", "MongodbNoPrimary"), AtOnce, [mongodb_returns()
            .and("mongodb_rs_members_health member_state=SECONDARY", Vanishes(1))
            .and("mongodb_rs_members_health member_state=PRIMARY", Appears(1))]),
        row("search-node-returns", pack_rule("elasticsearch", "ElasticsearchDown"), AtOnce,
            [has("elasticsearch_scrape_success", Vanishes(0))
                .and("elasticsearch_scrape_success collector=cluster-info", Appears(1))]),

        row("rate-mended", RATE, Recovered, [x(STOPS)]),
        row("rate-rarely-scraped", RATE, Recovered, [x(STOPS).every(12)]),
        row("rate-dies", RATE, Open, [x(FAST).dies()]),
        row("rate-at-limit-dies", RATE, Open, [x(AT_LIMIT).dies()]),
        row("rate-returns-bad", RATE, Open, [x(FAST).down(0..80)]),
        row("rate-with-gap", RATE, Open, [x(FAST).down(0..40)]),
        row("rate-returns-mended", RATE, Recovered, [x(STOPS).down(0..80)]).not_before(80),
        row("rate-mended-by-restart", RATE, Recovered, [x(GrowsThen(200, Some(0))).down(0..6)]),
        row("two-windows-mended", "rate(x[2m]) > 100 and rate(x[15s]) > 100", Recovered, [x(Grows(500, 0))]),
        row("subquery-mended", SUBQUERY, Recovered, [x(STOPS)]),
        row("subquery-dies", SUBQUERY, Open, [x(FAST).dies()]),
        row("subquery-returns-bad", SUBQUERY, Open, [x(FAST).down(0..80)]),
        row("forecast-mended", FORECAST, Recovered, [x(GrowsThen(-1, Some(5000)))]),
        row("forecast-dies", FORECAST, Open, [x(Grows(-1, -1)).dies()]),

        row("quantile-mended", QUANTILE, Recovered, [histogram(Grows(100, 200), FAST)]),
        row("quantile-dies", QUANTILE, Open, [histogram(Grows(100, 100), FAST).dies(), histogram(FAST, FAST)]),
        row("quantile-idle", QUANTILE, Unmatched, [histogram(Grows(100, 0), STOPS)]),
        row("ratio-idle", "rate(x[1m]) / rate(y[1m]) > 0.1", Unmatched, [x(Grows(100, 0)).and("y", STOPS)]),
        row("guarded-ratio-idle", "rate(x[1m]) / (rate(y[1m]) > 0) > 0.1", Unmatched, [x(Grows(100, 0)).and("y", STOPS)])
            .accept(Recovered),
        row("errors-vanish", ERROR_SHARE, Recovered, [has("x code=500", GrowsThen(200, None)).and("x code=200", FAST)])
            .accept(Gone),

        row("or-dies", "max(x) > 5 or max(y) > 5", Open, [x(BAD).dies(), has("y", GOOD)]),
        row("or-vanishes", "x > 5 or y > 5", Gone, [x(LOST).and("y", GOOD)]),
        row("or-one-sided-mended", "x > 5 or y > 5", AtOnce, [x(MENDED)]),
        row("or-zero-dies", "(sum(x) or vector(0)) > 5", Open, [x(BAD).dies()]),
        row("or-zero-returns", "(sum(x) or vector(0)) < 5", Recovered, [x(BAD).down(-EVER..0)]),
        row("or-up-vanishes", "(x or up * 0) > 0", AtOnce, [x(LOST)]),
        row("or-other-name-vanishes", "(x or y) > 5", Gone, [x(LOST)]),
        row("or-up-dies", "(x or up * 0) > 0", Open, [x(BAD).dies()]),
        row("or-absent-dies", "x > 5 or absent(x)", Open, [x(BAD).dies()]),
        row("absent-appears", "absent(x{job='app'})", AtOnce, [x(Appears(1))]),
        row("absent-window-appears", "absent_over_time(x[30s])", Recovered, [x(Appears(1))]),
        row("unless-mended", UNLESS, AtOnce, [x(MENDED)]),
        row("unless-paused", UNLESS, Unmatched, [x(BAD).and("paused", Appears(1))]),
        row("wanted-appears", "wanted unless x", AtOnce, [x(Appears(1)).and("wanted", Is(1))]),
        row("guard-dies", "x > 5 and on () guard == 1", Open, [x(BAD), has("guard", Is(1)).dies()]),
        row("guard-first-mended", "guard == 1 and x > 5", Recovered, [x(MENDED).and("guard", Is(1))]).accept(Unmatched),

        row("sum-culprit-dies", SUM, Open, [x(BAD).dies(), x(GOOD)]),
        row("sum-culprit-paused", SUM, Paused, [x(BAD).paused(), x(GOOD)]),
        row("sum-one-long-dead", SUM, Recovered, [x(MENDED), x(GOOD).down(-80..EVER)]),
        row("sum-redeployed-bad", SUM, Open, [x(BAD).dies().deleted(), x(BAD).added().down(0..25), x(GOOD)]),
        row("second-culprit-dead", "max(x) > 5", Open, [x(MENDED), x(BAD).down(-40..EVER)]),
        row("count-mended", "count(x == 0) > 3", AtOnce, [five(Steps(0, 1))]),
        row("count-dies", "count(x == 0) > 3", Open, [five(Is(0)).dies(), x(GOOD)]),
        row("top-mended", "topk(1, x > 5)", AtOnce, [x(MENDED), x(GOOD)]),
        row("top-displaced", "topk(1, x) > 5", Unmatched, [x(BAD), x(Steps(1, 20))]),
        row("without-mended", "sum without (k) (x) > 5", AtOnce,
            [has("x k=1", MENDED).and("x k=2", GOOD), has("x k=1", GOOD).dies()]),
        row("without-dies", "sum without (instance) (x) > 5", Open, [x(BAD).dies(), x(GOOD)]),
        row("fleet-redeployed", FLEET, Recovered, [x(FAST).dies().deleted(), x(Is(0)).added()]),
        row("fleet-shrinks", FLEET, Recovered, [x(STOPS), x(Is(0)).deleted()]),
        row("fleet-bystander-dies", FLEET, Recovered, [x(STOPS), x(Is(0)).dies()]).accept(Open),

        row("join-mended", JOIN, Recovered, [has("x k=1", MENDED), has("y k=1", Is(5)).every(24)]),
        row("join-limit-dies", JOIN, Open, [has("x k=1", BAD), has("y k=1", Is(5)).dies()]),
        row("one-to-one-mended", "x > on (k) y", AtOnce, [has("x k=1", MENDED), has("y k=1", Is(5))]),
        row("scalar-dies", "x > scalar(y)", Open, [x(BAD), has("y", Is(5)).dies()]),
        row("renamed-mended", RENAMED, AtOnce, [x(MENDED), x(GOOD)]),
        row("renamed-paused", RENAMED, Paused, [x(BAD).paused(), x(GOOD)]),
        row("renamed-dies", RENAMED, Open, [x(BAD).dies(), x(GOOD)]),
        row("renamed-vanishes", RENAMED, Gone, [x(LOST), x(GOOD)]),
        row("info-mended", INFO, AtOnce, [has("x k=1", MENDED).and("build version=1", Is(1))]),
        row("info-changes", INFO, Gone,
            [has("x k=1", BAD).and("build version=1", Vanishes(1)).and("build version=2", Appears(1))]),
        row("info-outside-mended", "(x > 5) * on (instance) group_left (version) build", AtOnce,
            [has("x k=1", MENDED).and("build version=1", Is(1))]),

        row("offset-mended", "x - x offset 80s > 40", Recovered, [x(Grows(1, 0))]),
        row("offset-reaches-gap", "x offset 90s > 5", Open, [x(BAD).down(-80..0)]),
        row("query-offset-mended", GAUGE, Recovered, [x(MENDED)]).query_offset("12s"),
        row("query-offset-gap", GAUGE, Open, [x(BAD).down(0..7)]).query_offset("12s"),
        row("kept-mended", GAUGE, Recovered, [x(MENDED)]).with("keep_firing_for", "30s"),
        row("kept-dies", SUM, Open, [x(BAD).dies(), x(GOOD)]).with("keep_firing_for", "30s"),
        row("age-mended", "time() - x > 500", AtOnce, [x(Steps(0, 9_000_000_000))]),
        row("age-dies", "time() - x > 500", Open, [x(Is(0)).dies()]),
        row("age-passes", "time() - x < EVENT", AtOnce, [x(Is(0))]),
        row("clock-passes", "vector(time()) < EVENT", Recovered, []),

        row("recorded-mended", "own:x > 5", Recovered, [x(MENDED)]).record("own:x", "x", 24),
        row("recorded-gap", "own:x > 5", Open, [x(BAD).down(0..30)]).record("own:x", "x", 24),
        row("recorded-sum-gap", "own:x > 5", Open, [x(BAD).down(0..30), x(GOOD)]).record("own:x", "sum(x)", 24),
        row("recorded-other-part-dies", r#"sum(own:x{part="a"}) > 5"#, Recovered,
            [has("x part=a", MENDED), has("x part=b", BAD).dies()]).record("own:x", "sum by (part) (x)", 3),
        row("recorded-rate-mended", "own:x > 100", Recovered, [x(STOPS)]).record("own:x", "rate(x[1m])", 12),
        row("recorded-rate-dies", "own:x > 100", Open, [x(FAST).dies()]).record("own:x", "rate(x[1m])", 3),
        row("recorded-twice-returns-bad", "own:sum > 100", Open, [x(FAST).down(0..80), x(Grows(10, 10))])
            .record("own:x", "rate(x[1m])", 12).record("own:sum", "sum(own:x)", 12),
        row("recorded-filter-mended", "own:x > 0", Recovered, [x(Steps(0, 1))])
            .record("own:x", "count(x == 0)", 3).accept(Gone),
        row("recorded-limit-mended", "x > on () group_left () own:limit", Recovered, [x(MENDED)])
            .record("own:limit", "vector(5)", 24),
        row("recording-fails", "own:x > 5", Open, [x(BAD).and("y k=1", Is(1)).and("y k=2", Appears(1))])
            .record("own:x", "x * on (instance) group_left () y", 3),

        row("federated-mended", GAUGE, Recovered, [x(MENDED).via(Federation)]),
        row("federated-vanishes", GAUGE, Gone, [x(LOST).via(Federation)]),
        row("federated-relay-dies", GAUGE, Open, [x(BAD).and("up", Is(1)).via(Federation).dies()]),
        row("federated-origin-dies", GAUGE, Open, [x(LOST).and("up", Steps(1, 0)).via(Federation)]),
        row("federated-origin-stays-dead", "up{job='origin'} == 0", Open, [has("up", Is(0)).via(Federation)]),
        row("federated-rate-mended", RATE, Recovered, [x(STOPS).via(Federation)]),
        row("federated-rate-dies", RATE, Open, [x(FAST).via(Federation).dies()]),
        row("gateway-dies", GAUGE, Open, [x(BAD).via(Pushgateway).dies()]),
        row("gateway-stale", GAUGE, Open, [x(BAD).via(Pushgateway)]),
        row("gateway-stale-rate", RATE, Open, [x(STOPS).via(Pushgateway)]).accept(Recovered),
        row("pushed-mended", GAUGE, AtOnce, [x(MENDED).via(Sender)]),
        row("pushed-dies", GAUGE, Open, [x(BAD).and("up", Is(1)).via(Sender).dies()]),
        row("pushed-at-limit-dies", RATE, Open, [x(AT_LIMIT).via(Sender).dies()]),
        row("pushed-rate-gap", RATE, Open, [x(FAST).via(Sender).down(0..40)]),
        row("pushed-rarely-mended", "last_over_time(x[200s]) > 5", Recovered, [x(MENDED).via(Sender).every(90)]),

        row("copied-label-mended", GAUGE, AtOnce, [has("x queue=a", MENDED).and("x queue=b", BAD)])
            .label("queue", "{{ $labels.queue }}", "a"),
        row("templated-label-mended", GAUGE, Recovered, [has("x queue=a", MENDED).and("x queue=b", BAD)])
            .label("queue", "q-{{ $labels.queue }}", "q-a"),
        row("value-label-moves", GAUGE, Unmatched, [x(Steps(9, 8))]).label("level", "{{ $value }}", "9"),
        row("mended-beside-namesake", GAUGE, AtOnce, [x(MENDED).and("y", BAD)]).namesake("y > 5"),
        row("bad-beside-namesake", GAUGE, Open, [x(BAD).and("y", MENDED)]).namesake("y > 5"),

        row("shared-mended", "a > 5", AtOnce, [has("a", MENDED), has("a", BAD).dies().in_other_project()]).shared(),
        row("shared-dies", "b > 5", Open, [has("b", BAD).dies(), has("b", MENDED).in_other_project()]).shared(),
        row("shared-vanishes", "c > 5", Gone, [has("c", LOST), has("c", BAD).dies().in_other_project()]).shared(),
        row("shared-sum-mended", "sum by (project) (d) > 5", AtOnce,
            [has("d", MENDED), has("d", BAD).dies().in_other_project()]).shared(),
    ]
}
