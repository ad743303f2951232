//! What the old Prometheus says about itself, and which of its targets and series end with it.

use super::server::{Rule, Server, Target};
use crate::exit::Stop;
use promql_parser::{
    label::{MatchOp, Matcher},
    parser::{Expr, value::ValueType},
};
use reqwest::Url;
use serde_json::Value;
use watchkeep_admission::document;
use watchkeep_import::OldSystem;
use watchkeep_model::{UnixMs, label::Labels, promql};

/// Probes that keep their prober's `instance` usually differ in `target`.
const IDENTITY: [&str; 3] = ["instance", "target", "job"];
/// The paths of the old programs that are scraped or probed.
const PAGES: [&str; 5] = ["", "/metrics", "/graph", "/-/healthy", "/-/ready"];

pub(super) struct Old<'a> {
    pub(super) server: &'a Server,
    pub(super) alertmanagers: Vec<Url>,
    pub(super) config: Value,
    pub(super) external_labels: Labels,
    /// The targets that are this Prometheus or its Alertmanagers, or probes of them.
    pub(super) own_targets: Vec<Target>,
    /// Matchers that exclude their series.
    exclusions: Vec<Matcher>,
}

/// How a rule relies on the series of the old system.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reliance {
    None,
    AmongOthers,
    Alone,
    FiresWithout,
}

fn address(url: &Url) -> Option<String> {
    Some(format!("{}:{}", url.host_str()?, url.port_or_known_default()?))
}

/// Whether it scrapes or probes one of `programs`, of which the first is Prometheus.
fn leads_to(scrape_url: &Url, programs: &[&Url]) -> bool {
    let addresses = programs.iter().copied().filter_map(address).collect();
    let system = OldSystem::new(programs.first().and_then(|it| it.host_str()), addresses);
    // Behind a reverse proxy, other paths of the same address are other programs.
    let is_page = |url: &Url| {
        let path = url.path().trim_end_matches('/');
        let mut pages = programs.iter().filter_map(|it| path.strip_prefix(base_path(it)));
        address(url).is_some_and(|it| system.contains(&it)) && pages.any(|it| PAGES.contains(&it))
    };
    match scrape_url.query_pairs().find(|(name, _)| name == "target") {
        Some((_, probed)) => {
            system.contains(&probed) || Url::parse(&probed).is_ok_and(|it| is_page(&it))
        }
        None => is_page(scrape_url),
    }
}

fn is_of(target: &Target, series: &Labels) -> bool {
    IDENTITY.iter().all(|it| series.get(*it) == target.labels.get(*it))
}

fn matcher(target: &Target, name: &str, op: MatchOp) -> Matcher {
    Matcher::new(op, name, target.labels.get(name).map_or("", String::as_str))
}

fn with_matchers(query: &str, matchers: &[Matcher]) -> String {
    let mut add = |node: &mut Expr| {
        if let Some(selector) = promql::selector_mut(node) {
            selector.matchers.matchers.extend_from_slice(matchers);
        }
    };
    promql::edited(query, &mut add).unwrap_or_else(|| query.to_owned())
}

impl<'a> Old<'a> {
    pub(super) async fn read(server: &'a Server, url: &Url) -> Result<Self, Stop> {
        let targets = server.targets().await?;
        // A proxy or a compatible server may lack these. The verdict then says what is missing.
        let get = async |path: &str| server.get(path).await.unwrap_or_default();
        let listed = get("alertmanagers").await;
        let status = get("status/config").await;
        let listed = listed["activeAlertmanagers"].as_array().into_iter().flatten();
        let alertmanagers: Vec<Url> =
            listed.filter_map(|it| it["url"].as_str()?.parse().ok()).collect();
        let config = status["yaml"].as_str().and_then(|it| document::parse_one(it).ok());
        let config = config.map(|it| it.0).unwrap_or_default();
        let external_labels =
            serde_json::from_value(config["global"]["external_labels"].clone()).unwrap_or_default();

        // Under whatever address it scrapes itself, that target reports the same time of the last reload.
        let runtime = get("status/runtimeinfo").await;
        let reloaded = UnixMs::parse(runtime["lastConfigTime"].as_str().unwrap_or_default());
        let seconds = reloaded.unwrap_or_default().0 / 1000;
        let query =
            format!("floor(prometheus_config_last_reload_success_timestamp_seconds) == {seconds}");
        let itself = server.query(&query).await?;
        let programs: Vec<&Url> = [url].into_iter().chain(&alertmanagers).collect();
        let (own_targets, others): (Vec<_>, Vec<_>) = targets.into_iter().partition(|target| {
            Url::parse(&target.scrape_url).is_ok_and(|it| leads_to(&it, &programs))
                || itself.iter().any(|it| is_of(target, &it.metric))
        });
        // Relabelling may give all programs of a machine one `instance`.
        let exclusion = |own: &Target| {
            let is_unique = |name: &&str| {
                let value = own.labels.get(*name);
                value.is_some() && others.iter().all(|it| it.labels.get(*name) != value)
            };
            matcher(own, IDENTITY.into_iter().find(is_unique).unwrap_or("job"), MatchOp::NotEqual)
        };
        let exclusions = own_targets.iter().map(exclusion).collect();
        Ok(Self { server, alertmanagers, config, external_labels, own_targets, exclusions })
    }

    pub(super) fn owns(&self, series: &Labels) -> bool {
        self.own_targets.iter().any(|it| is_of(it, series))
    }

    /// The query without the series of the old system.
    pub(super) fn excluded_from(&self, query: &str) -> String {
        with_matchers(query, &self.exclusions)
    }

    pub(super) async fn reliance(&self, rule: &Rule) -> Result<Reliance, Stop> {
        let Ok(expr) = promql::read(&rule.query) else { return Ok(Reliance::None) };
        let selectors = promql::selectors(&expr)
            .into_iter()
            .filter_map(|it| promql::print(&Expr::VectorSelector(it)).ok());
        let any = selectors.map(|it| format!("count({it})")).collect::<Vec<_>>().join(" or ");
        let of_target = |it: &Target| {
            with_matchers(&any, &IDENTITY.map(|name| matcher(it, name, MatchOp::Equal)))
        };
        let own: Vec<String> = self.own_targets.iter().map(of_target).collect();
        let returns = async |query: String| self.server.count(&query).await.map(|it| it > 0.0);
        let can_fire =
            rule.is_alert() && rule.health != "err" && expr.value_type() == ValueType::Vector;
        let more = format!("({}) unless ({})", self.excluded_from(&rule.query), rule.query);
        Ok(if any.is_empty() || own.is_empty() || !returns(own.join(" or ")).await? {
            Reliance::None
        } else if can_fire && returns(more).await? {
            Reliance::FiresWithout
        } else if returns(self.excluded_from(&any)).await? {
            Reliance::AmongOthers
        } else {
            Reliance::Alone
        })
    }
}

/// The path under which a program is served, from its address or that of its API.
pub(super) fn base_path(url: &Url) -> &str {
    url.path().rsplit_once("/api/v").map_or(url.path(), |it| it.0).trim_end_matches('/')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn probes_of_the_old_system_end_with_it() {
        let programs = ["http://old:9090", "http://localhost:9093/api/v2/alerts"]
            .map(|it| Url::parse(it).unwrap());
        for (url, expected) in [
            ("http://localhost:9090/metrics", true),
            ("http://old:9090/node/metrics", false),
            ("http://prober/probe?target=http%3A%2F%2Fprometheus%3A9090", true),
            ("http://prober/probe?target=http://old:9093/-/healthy", true),
            ("http://prober/probe?target=old:9093", true),
            ("http://prober/probe?target=http://old:3000", false),
            ("http://prober/probe?target=old", false),
        ] {
            assert_eq!(leads_to(&url.parse().unwrap(), &programs.each_ref()), expected, "{url}");
        }
    }
}
