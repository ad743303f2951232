//! The alerting rules that watch a monitor, and which of them report it down. Pure: no program is queried.

use super::{ProbeFailure, Reason, Status};
use promql_parser::parser::Expr;
use std::{
    collections::HashMap,
    sync::{Arc, OnceLock},
};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    duration::duration_ms,
    label::Labels,
    language::Language,
    monitor::Monitor,
    promql,
    spec::{Rule, RuleGroup},
};
use watchkeep_observe::rules::observed::ExternalLabels;
use watchkeep_pack::{ENDPOINT, MonitorSeries, Outage, PACK, Pack, Packs};
use watchkeep_render::{
    exemptions::Exemptions,
    routing::Matching,
    thresholds::{AlertRule, Thresholds},
};

/// An enabled alerting rule, as it applies to one monitor.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WatchingRule {
    pub group: String,
    pub alert: String,
    /// The check's `alert_after`, else the rule's `for`.
    pub for_ms: u64,
    /// The labels of its alert about this monitor, as far as they are known before it fires.
    pub labels: Labels,
    /// It fires for the monitor's current outage. For a monitor that is up: it would fire for the usual kind of outage.
    pub reports_down: bool,
    /// A threshold switches it off for this monitor.
    pub never: bool,
}

impl WatchingRule {
    /// The names of the receivers that its alert can reach.
    #[must_use]
    pub fn receivers<'t>(&self, matching: &Matching<'t>) -> Vec<&'t str> {
        let is_template = |name: &str| self.labels.get(name).is_some_and(|it| it.contains("{{"));
        matching.possible_receivers(&self.labels, &is_template)
    }
}

/// Whether a monitor that is down raises an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OutageAlert {
    Present,
    /// By a `never` threshold, which is somebody's choice for this monitor.
    SwitchedOff,
    Missing,
}

/// The alerting rules of one state. Making it is cheap: what is parsed is cached with the state.
pub struct Rules {
    state: Arc<DeclaredState>,
    /// By the project whose series they read, so that a site-wide outage does not try every rule on every monitor.
    project_groups: HashMap<String, Vec<Group>>,
    /// Those that read all series.
    shared_groups: Vec<Group>,
    thresholds: Arc<Thresholds>,
    exemptions: Arc<Exemptions>,
    /// For each pack: the rules as they would be with the pack's missing alerts added, if any are missing.
    completed: Vec<(Arc<Pack>, Lazy<Self>)>,
}

type Lazy<T> = OnceLock<Option<Box<T>>>;

struct Group {
    parsed: Arc<ParsedGroup>,
    /// For each rule, once it is needed.
    alert_rules: Vec<Lazy<AlertRule>>,
}

struct ParsedGroup {
    name: String,
    pack: Option<String>,
    /// Without its rules; `None` if it is invalid.
    spec: Option<RuleGroup>,
    /// The enabled alerting ones.
    rules: Vec<(Rule, Expr)>,
}

impl ParsedGroup {
    fn of(object: &Resource) -> Self {
        let mut spec = object.spec::<RuleGroup>().cloned();
        let rules = spec.as_mut().map(|it| std::mem::take(&mut it.rules)).unwrap_or_default();
        let rules = rules.into_iter().filter(|rule| rule.alert.is_some() && !rule.disabled);
        let rules = rules.filter_map(|rule| promql::read(&rule.expr).ok().map(|tree| (rule, tree)));
        Self {
            name: object.name.to_string(),
            pack: object.labels.get(PACK).cloned(),
            spec,
            rules: rules.collect(),
        }
    }
}

impl Rules {
    /// Leaves the parsed rules with `state`, from which every later state inherits them.
    pub fn keep_parsed(state: &DeclaredState) {
        state.per_object(Kind::RuleGroup, ParsedGroup::of);
    }

    #[must_use]
    pub fn of(state: Arc<DeclaredState>) -> Self {
        let mut project_groups = HashMap::<_, Vec<_>>::new();
        let mut shared_groups = Vec::new();
        for parsed in state.per_object(Kind::RuleGroup, ParsedGroup::of).values.values() {
            let groups = match parsed.spec.as_ref().and_then(RuleGroup::confined_to) {
                Some(project) => project_groups.entry(project.to_owned()).or_default(),
                None => &mut shared_groups,
            };
            let alert_rules = parsed.rules.iter().map(|_| OnceLock::new()).collect();
            groups.push(Group { parsed: parsed.clone(), alert_rules });
        }
        Self {
            project_groups,
            shared_groups,
            thresholds: Thresholds::cached(&state),
            exemptions: Exemptions::of(&state),
            completed: Packs::of(&state).iter().map(|it| (it.clone(), OnceLock::new())).collect(),
            state,
        }
    }

    /// The rules of its pack, and all others that read whether it is up.
    #[must_use]
    pub fn watching(&self, status: &Status<'_>) -> Vec<WatchingRule> {
        self.find(status, false)
    }

    /// The part of [`Self::watching`] that reports the monitor down. If there are several rules, one may inhibit or
    /// exclude another, so an alert is certain only after the longest `for_ms`.
    #[must_use]
    pub fn reporting_down(&self, status: &Status<'_>) -> Vec<WatchingRule> {
        self.find(status, true)
    }

    #[must_use]
    pub fn outage_alert(&self, status: &Status<'_>) -> OutageAlert {
        match self.reporting_down(status).iter().map(|it| it.never).min() {
            Some(false) => OutageAlert::Present,
            Some(true) => OutageAlert::SwitchedOff,
            None => OutageAlert::Missing,
        }
    }

    /// The pack whose missing alerts would report it down.
    #[must_use]
    pub fn offered_pack(&self, status: &Status<'_>) -> Option<&Pack> {
        let own = status.pack.map(|pack| pack.name.as_str());
        own.into_iter().chain([ENDPOINT]).find_map(|name| {
            let (pack, rules) = self.completed.iter().find(|(it, _)| it.name.as_str() == name)?;
            let rules = rules.get_or_init(|| self.with_alerts_of(pack)).as_ref()?;
            rules.reporting_down(status).iter().any(|rule| !rule.never).then_some(&**pack)
        })
    }

    /// The alerts of its pack that it goes without, because it was imported with rules or is older than they are.
    #[must_use]
    pub fn withheld(&self, status: &Status<'_>) -> Vec<String> {
        let Some(pack) = status.pack else { return Vec::new() };
        let is_imported = self.exemptions.is_imported(status.labels());
        let groups = || {
            self.shared_groups
                .iter()
                .filter(|it| it.parsed.pack.as_deref() == Some(pack.name.as_str()))
        };
        let is_withheld = |alert: &&str| {
            let mut exemptions =
                groups().map(|it| self.exemptions.find(&it.parsed.name, alert, status.labels()));
            !pack.is_outage_alert(alert) && (is_imported || exemptions.any(|it| it.is_some()))
        };
        pack.alert_names().filter(is_withheld).map(str::to_owned).collect()
    }

    fn with_alerts_of(&self, pack: &Pack) -> Option<Box<Self>> {
        let missing =
            pack.missing_alerts(&self.state, Language::En).ok().filter(|it| !it.is_empty())?;
        let mut state = DeclaredState::clone(&self.state);
        missing.iter().for_each(|object| state.suppose(object));
        Some(Box::new(Self::of(Arc::new(state))))
    }

    fn find(&self, status: &Status<'_>, only_down: bool) -> Vec<WatchingRule> {
        let declared = &*status.entry.monitor;
        let scraped = Monitor { labels: status.labels().clone(), ..declared.clone() };
        let pack = status.pack.map(|it| it.name.as_str());
        let thresholds = &self.thresholds;
        let mut found = Vec::new();
        let own = self.project_groups.get(scraped.project()).into_iter().flatten();
        for Group { parsed: group, alert_rules } in own.chain(&self.shared_groups) {
            let Some(spec) = &group.spec else { continue };
            let series = MonitorSeries {
                labels: status.labels(),
                up_metric: status.up_metric,
                has_all_metrics: pack.is_some() && group.pack.as_deref() == pack,
            };
            let outage = outage(status.reason).unwrap_or_else(|| series.usual_outage());
            for ((rule, tree), parsed) in group.rules.iter().zip(alert_rules) {
                let reports_down = series.is_reported_by(tree, outage);
                if !reports_down && (only_down || !series.is_read_by(tree)) {
                    continue;
                }
                let alert = rule.alert.as_deref().unwrap_or_default();
                if self.exemptions.find(&group.name, alert, status.labels()).is_some() {
                    continue;
                }
                let parsed =
                    parsed.get_or_init(|| AlertRule::new(&self.state, spec, rule).map(Box::new));
                let Some(parsed) = parsed.as_deref().filter(|it| it.can_be_about(&scraped)) else {
                    continue;
                };
                let delay = thresholds.delay(parsed, declared).or(rule.for_.as_deref());
                let mut own = thresholds.of_monitor(parsed, declared).into_iter();
                let whole = own.find(|(_, parts)| parts.is_empty());
                found.push(WatchingRule {
                    group: group.name.clone(),
                    alert: alert.to_owned(),
                    for_ms: delay.and_then(duration_ms).unwrap_or_default(),
                    labels: self.alert_labels(status, spec, rule),
                    reports_down,
                    never: whole.is_some_and(|(threshold, _)| threshold.spec.never),
                });
            }
        }
        found.sort_by(|a, b| a.group.cmp(&b.group));
        found
    }

    fn alert_labels(&self, status: &Status<'_>, group: &RuleGroup, rule: &Rule) -> Labels {
        let mut labels = ExternalLabels::of(&self.state).add(Labels::new());
        labels.extend(status.labels().clone());
        labels.extend(crate::receivers::alert_labels(group, rule).unwrap_or_default());
        labels
    }
}

const fn outage(reason: Reason<'_>) -> Option<Outage> {
    match reason {
        Reason::ScrapeFailed => Some(Outage::Scrape),
        Reason::ProbeFailed(ProbeFailure::JobFailed(_)) => Some(Outage::JobFailed),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::{super::*, *};
    use serde_json::{Value, json};
    use watchkeep_model::fixture;

    fn shop() -> DeclaredState {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Project, "example", json!({}));
        let host = json!({"agent": "a", "address": "10.0.0.1"});
        fixture::put(&mut state, Kind::Host, "example", host);
        state
    }

    fn add_alerts(state: &mut DeclaredState, pack: &Pack) {
        pack.missing_alerts(state, Language::En).unwrap().iter().for_each(|it| state.suppose(it));
    }

    /// The rules that report the last monitor down, as `NAME FOR`, and the pack that is offered.
    fn of_last(
        state: &DeclaredState,
        adjust: impl Fn(&mut Status<'_>),
    ) -> (Vec<String>, Option<String>) {
        let observation = Observation {
            catalog: Arc::new(Catalog::of(state)),
            scrapes: Arc::new(ObservedScrapes::read(&[])),
            signals: Arc::default(),
            past_signals: Arc::default(),
        };
        let mut status = observation.statuses(None, UnixMs(0)).pop().unwrap();
        adjust(&mut status);
        let rules = Rules::of(Arc::new(state.clone()));
        let down = rules.reporting_down(&status);
        assert!(down.iter().all(|rule| rules.watching(&status).contains(rule)));
        let text = |it: &WatchingRule| {
            format!(
                "{} {}",
                it.alert,
                if it.never { "never".into() } else { (it.for_ms / 1000).to_string() }
            )
        };
        (down.iter().map(text).collect(), rules.offered_pack(&status).map(|it| it.name.to_string()))
    }

    #[test]
    fn each_pack_is_offered_for_its_monitors_and_alone_reports_them_down() {
        let all = watchkeep_pack::built_in::all();
        // A failed unit is no outage of its monitor; the other two have no form that declares one.
        for pack in
            all.iter().filter(|it| !["systemd", ENDPOINT, "requests"].contains(&it.name.as_str()))
        {
            let mut state = shop();
            let declared =
                pack.declare(&pack.name, pack.example(true).unwrap(), Language::En).unwrap();
            declared
                .own
                .iter()
                .filter(|it| it.kind != Kind::RuleGroup)
                .for_each(|it| state.suppose(it));
            assert_eq!(of_last(&state, |_| ()), (vec![], Some(pack.name.to_string())));
            all.iter().for_each(|pack| add_alerts(&mut state, pack));
            let (down, offered) = of_last(&state, |_| ());
            let names: Vec<_> = down.iter().filter_map(|it| it.split(' ').next()).collect();
            assert_eq!((names, offered), (vec![pack.monitor.alert.as_str()], None));
        }
    }

    #[test]
    fn a_website_that_a_host_checks_is_reported_down() {
        let mut state = shop();
        let asks = json!({"path": "/probe", "targets": ["http://intranet.example"]});
        let exporter = json!({"program": "blackbox_exporter", "hosts": ["example"], "asks": asks});
        let packs = Packs::default();
        add_alerts(&mut state, packs.of_object(Kind::Exporter, &exporter).unwrap());
        fixture::put(&mut state, Kind::Exporter, "office-sites", exporter);
        assert_eq!(of_last(&state, |_| ()).0, ["ProbeFails 120"]);
    }

    #[test]
    fn a_monitor_has_the_rules_of_its_project_and_those_that_read_all_projects() {
        let mut state = shop();
        fixture::put(&mut state, Kind::Project, "bank", json!({}));
        let target = json!({"job": "cart", "project": "example", "targets": ["a:80"]});
        fixture::put(&mut state, Kind::Target, "cart", target);
        for (name, project, all) in
            [("a", "bank", true), ("b", "example", false), ("c", "bank", false)]
        {
            let rules = json!([{"alert": name, "expr": "up == 0"}]);
            let spec = json!({"project": project, "read_all_projects": all, "rules": rules});
            fixture::put(&mut state, Kind::RuleGroup, name, spec);
        }
        assert_eq!(of_last(&state, |_| ()).0, ["a 0", "b 0"]);
    }

    #[test]
    fn a_rule_must_match_the_monitor_and_its_kind_of_outage() {
        let pack = |name| watchkeep_pack::built_in::get(name).unwrap();
        let mut state = shop();
        let target = |check: Value| json!({"job": "cart", "project": "example", "targets": ["a:80"], "check": check});
        fixture::put(&mut state, Kind::Target, "cart", target(Value::Null));
        fixture::put(&mut state, Kind::Project, "bank", json!({}));
        let rules = json!([{"alert": "Theirs", "expr": "up == 0"}]);
        fixture::put(
            &mut state,
            Kind::RuleGroup,
            "bank",
            json!({"project": "bank", "rules": rules}),
        );
        let rules = json!([{"alert": "Off", "expr": "up == 0", "disabled": true},
            {"alert": "Total", "expr": "sum(up) == 0"}]);
        fixture::put(&mut state, Kind::RuleGroup, ENDPOINT, json!({"rules": rules}));
        add_alerts(&mut state, pack("node"));
        assert_eq!(of_last(&state, |_| ()), (vec![], Some(ENDPOINT.to_owned())));
        add_alerts(&mut state, pack(ENDPOINT));
        assert_eq!(of_last(&state, |_| ()).0, ["EndpointDown 120"]);

        fixture::put(&mut state, Kind::Target, "cart", target(json!({"alert_after": "5m"})));
        let probe = |it: &mut Status<'_>| it.up_metric = Some("probe_success");
        assert_eq!(of_last(&state, probe).0, ["ProbeFails 300"]);
        fixture::put(
            &mut state,
            Kind::Threshold,
            "off",
            json!({"alert": "ProbeFails", "never": true}),
        );
        assert_eq!(of_last(&state, probe), (vec!["ProbeFails never".to_owned()], None));

        fixture::put(
            &mut state,
            Kind::Job,
            "backup",
            json!({"project": "example", "schedule": "1d"}),
        );
        add_alerts(&mut state, pack("job"));
        let failed =
            |it: &mut Status<'_>| it.reason = Reason::ProbeFailed(ProbeFailure::JobFailed(1.0));
        assert_eq!(of_last(&state, failed).0, ["JobFailed 0"]);
    }
}
