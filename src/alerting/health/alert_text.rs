//! Rewrites an alert's annotations in the reader's language, with the monitor's title in place of its address. Pure.

use crate::monitor::with_detail;
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_admission::built_in;
use watchkeep_channel::message::expression;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    dependency,
    label::Labels,
    language::{Language, Text},
    limits::{Excess, Usage},
    monitor::{self, Monitor, Monitors, Paused},
    promql,
    threshold::split,
};
use watchkeep_pack::{CheckText, Naming, Packs, Translations};
use watchkeep_render::limits::describe;
use watchkeep_text::{LANGUAGES, t};

/// Cheap to make: its parts are cached with the state.
pub struct AlertTexts {
    monitors: Arc<Monitors>,
    paused: Arc<Paused>,
    translations: Arc<Translations>,
    packs: Arc<Packs>,
    usage: Option<Arc<Usage>>,
}

impl AlertTexts {
    #[must_use]
    pub fn of(state: &DeclaredState) -> Self {
        let translations = state.cached(&[Kind::PackDefinition], |_| {
            let mut translations = Packs::of(state).translations();
            built_in::add_translations(&mut translations);
            add_parent_summaries(&mut translations);
            translations
        });
        Self {
            monitors: monitor::all(state),
            paused: Paused::of(state),
            translations,
            packs: Packs::of(state),
            usage: state.meta.usage.clone(),
        }
    }

    #[must_use]
    pub fn monitor(&self, labels: &Labels) -> Option<&Monitor> {
        self.monitors.of_alert(labels, &self.paused)
    }

    /// Without a `language`, each text keeps its own. If the summary is still the one that came with its rule, returns
    /// the language that it now has.
    pub fn rewrite(
        &self,
        labels: &Labels,
        annotations: &mut BTreeMap<String, String>,
        language: Option<Language>,
    ) -> Option<Language> {
        let mut naming = self.naming(labels);
        let usage = language.and_then(|language| Some(describe(self.excess(labels)?, language)));
        naming.titles.extend(usage.map(|text| ("usage".to_owned(), text)));
        let mut stock_language = None;
        for (name, text) in annotations {
            if let Some(translated) = self.translations.translate(text, labels, &naming, language) {
                *text = translated.text;
                if name == "summary" {
                    stock_language = Some(translated.language);
                }
            } else if name == "summary" && let Some(address) = labels.get("instance") && let Some(title) = naming.titles.get("instance")
                // A plain name could be a part of any word.
                && address.contains(':')
            {
                *text = text.replace(address, title);
            }
        }
        stock_language
    }

    /// A pack's words for the alert's rule: `Website is down`, or those of [`Self::threshold`].
    #[must_use]
    pub fn condition(&self, labels: &Labels, link: &str, language: Language) -> Option<String> {
        let text = self.check_text(labels)?.text.of(language);
        if text.contains("{}") {
            self.threshold(labels, link, language)
        } else {
            Some(text.to_owned())
        }
    }

    /// For a pack's alert that has lost its texts with its data, before anybody was notified: `Shop: Website is down`.
    /// Returns whether it was added. Any other alert goes by its name, like one whose rule has no texts.
    pub(crate) fn add_missing_summary(
        &self,
        labels: &Labels,
        annotations: &mut BTreeMap<String, String>,
        language: Option<Language>,
    ) -> bool {
        let language = language.unwrap_or_default();
        let monitor = self.monitor(labels).filter(|_| annotations.is_empty());
        let Some(monitor) = monitor else { return false };
        let Some(condition) = self.condition(labels, "", language) else { return false };
        let summary = with_detail(language, &monitor.title, Some(&condition));
        annotations.insert("summary".to_owned(), summary);
        true
    }

    /// `Disk more than 70% full`. The intake has put the threshold that applies into the alert's `link`.
    pub(crate) fn threshold(
        &self,
        labels: &Labels,
        link: &str,
        language: Language,
    ) -> Option<String> {
        let text = self.check_text(labels).filter(|it| it.text.en.contains("{}"))?;
        let expression = expression(link).filter(|it| promql::check(it).is_ok())?;
        Some(text.sentence(split(&expression).threshold?.value, language))
    }

    fn check_text(&self, labels: &Labels) -> Option<&CheckText> {
        let name = labels.get("alertname")?;
        self.packs.iter().find_map(|pack| pack.checks.get(name.as_str()))
    }

    /// What the label `usage` describes in the site's language, as long as the target is at its limit.
    fn excess(&self, labels: &Labels) -> Option<&Excess> {
        let label = labels.get("usage")?;
        let usage = self.usage.as_deref()?;
        usage
            .over
            .iter()
            .chain(&usage.near)
            .filter(|it| it.target.get("instance") == labels.get("instance"))
            .find(|it| LANGUAGES.into_iter().any(|language| describe(it, language) == *label))
    }

    fn naming(&self, labels: &Labels) -> Naming {
        let monitor = self.monitor(labels);
        let titles = self.titles(monitor, labels);
        let instance = titles.get("instance").or_else(|| labels.get("instance"));
        let exporter = monitor.filter(|it| !it.label("exporter").is_empty());
        let is_on_nodes =
            exporter.is_some_and(|it| it.machine.is_none() && instance == Some(&it.title));
        Naming { titles, is_on_nodes }
    }

    /// The titles that replace the values of `instance` and `exporter`.
    fn titles(&self, monitor: Option<&Monitor>, labels: &Labels) -> Labels {
        let titles = match monitor {
            // Its `instance` is the host that runs the exporter.
            Some(monitor) if !monitor.label("exporter").is_empty() => {
                let host = monitor.machine.iter().map(|name| format!("host:{name}"));
                let host = self.monitors.select(None, &host.collect::<Vec<_>>());
                let own = (monitor.title != monitor.name).then_some(monitor.title.as_str());
                let on_nodes = own.filter(|_| monitor.machine.is_none());
                [
                    ("instance", host.first().map(|it| it.title.as_str()).or(on_nodes)),
                    ("exporter", own),
                ]
            }
            Some(monitor) => [("instance", Some(monitor.title.as_str())), ("", None)],
            None => [("instance", monitor::place(labels)), ("", None)],
        };
        titles
            .into_iter()
            .filter_map(|(label, title)| Some((label.to_owned(), title?.to_owned())))
            .collect()
    }
}

/// The nodes fill in name and count when they render the rule. Here these stand as actions, so that any values fit.
fn add_parent_summaries(translations: &mut Translations) {
    let name = "{{ $name }}";
    let of_one = LANGUAGES.map(|it| t!(it, alert.parent_of_one, name));
    let of_many = LANGUAGES.map(|it| t!(it, alert.parent_of_many, name, n = "{{ $count }}"));
    for [en, zh] in [of_one, of_many] {
        translations.add(dependency::ALERT, &Text { en, zh });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use watchkeep_model::{UnixMs, fixture, limits::LimitKind};

    fn summary(labels: Value, text: &str, language: Language) -> String {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Project, "p", json!({}));
        let site = json!({"title": "商店", "job": "blackbox-http", "project": "p", "targets": ["http://a/"]});
        fixture::put(&mut state, Kind::Target, "site", site);
        fixture::put(
            &mut state,
            Kind::Host,
            "db-1",
            json!({"agent": "a", "address": "10.0.0.1", "title": "Main"}),
        );
        fixture::put(
            &mut state,
            Kind::Exporter,
            "cache",
            json!({"program": "redis_exporter", "hosts": ["db-1"]}),
        );
        let central = json!({"program": "redis_exporter", "central": true, "title": "Cart"});
        fixture::put(&mut state, Kind::Exporter, "cart", central);
        let excess = Excess {
            target: Labels::from([("instance".to_owned(), "app".to_owned())]),
            scrape_job: "apps".to_owned(),
            kind: LimitKind::Series,
            amount: 900,
            limit: 500,
            dropped_by_job: 0,
            metric: None,
            label: None,
            since: UnixMs(0),
        };
        state.meta.usage = Some(Arc::new(Usage { over: vec![excess], ..Usage::default() }));
        let mut annotations = BTreeMap::from([("summary".to_owned(), text.to_owned())]);
        AlertTexts::of(&state).rewrite(
            &serde_json::from_value(labels).unwrap(),
            &mut annotations,
            Some(language),
        );
        annotations.remove("summary").unwrap()
    }

    #[test]
    fn monitors_and_nodes_are_called_by_their_names_in_the_readers_language() {
        let site = |name| json!({"alertname": name, "project": "p", "job": "blackbox-http", "instance": "http://a/"});
        assert_eq!(summary(site("WebsiteDown"), "http://a/ is down", Language::Zh), "商店 不可用");
        assert_eq!(summary(site("Mine"), "look at http://a/", Language::Zh), "look at 商店");
        assert_eq!(
            summary(
                site("DependencyDown"),
                "商店 is down; 12 monitors behind it are affected",
                Language::Zh
            ),
            "商店 已中断，依赖它的 12 个监控对象受到影响"
        );
        let redis = json!({"alertname": "RedisSaveFailed", "job": "redis_exporter", "instance": "db-1", "exporter": "cache"});
        assert_eq!(
            summary(redis, "db-1 上的 Redis 未能将数据保存到磁盘", Language::En),
            "Redis on Main could not save its data to disk"
        );
        let node = |name| json!({"alertname": name, "job": "watchkeep", "instance": "10.0.0.3:8422", "node": "vm3"});
        assert_eq!(
            summary(node("WatchkeepNodeDown"), "Node vm3 is down", Language::Zh),
            "节点 vm3 不可用"
        );
        assert_eq!(
            summary(node("HostCpuBusy"), "10.0.0.3:8422: CPU at 99%", Language::En),
            "vm3: CPU at 99%"
        );
    }

    #[test]
    fn an_alert_belongs_to_the_duplicate_that_is_not_paused() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Project, "shop", json!({}));
        for name in ["cart", "cart-2"] {
            let spec = json!({"job": "probes", "project": "shop", "targets": ["cart:80"]});
            fixture::put(&mut state, Kind::Target, name, spec);
        }
        let all = monitor::all(&state);
        let first = &all.shared()[0];
        fixture::put(
            &mut state,
            Kind::Pause,
            "cart",
            json!({"project": "shop", "monitor": first.id}),
        );
        let texts = AlertTexts::of(&state);
        assert_eq!(texts.monitor(&first.labels).unwrap().id, all.shared()[1].id);
    }

    #[test]
    fn a_monitor_on_the_nodes_is_not_called_a_machine() {
        let labels = |name| json!({"alertname": name, "job": "redis_exporter", "instance": "cart", "exporter": "cart"});
        let down = |language| {
            summary(
                labels("WatchkeepExporterDown"),
                "The exporter of cart on cart is down",
                language,
            )
        };
        assert_eq!(down(Language::En), "The exporter of Cart is down");
        assert_eq!(down(Language::Zh), "Cart 的采集器不可用");
        assert_eq!(
            summary(
                labels("RedisDown"),
                "Redis on cart is down or refuses the login",
                Language::En
            ),
            "Redis (Cart) is down or refuses the login"
        );
    }

    #[test]
    fn a_limit_and_a_full_disk_are_wholly_chinese() {
        let usage = "900 series, limit 500";
        let labels =
            json!({"alertname": "WatchkeepTargetOverLimit", "instance": "app", "usage": usage});
        assert_eq!(
            summary(labels, &format!("The metrics of app are dropped: {usage}"), Language::Zh),
            "app 的指标已被丢弃：900 条序列，上限 500"
        );
        let labels = json!({"alertname": "WatchkeepNodeDown", "node": "vm3"});
        assert_eq!(
            summary(labels, "Node vm3 is down: its disk is full", Language::Zh),
            "节点 vm3 不可用：磁盘已满"
        );
    }

    #[test]
    fn a_value_is_not_reworded() {
        let labels = json!({"alertname": "RedisReplicationStopped", "job": "redis_exporter", "instance": "cart",
            "exporter": "cart", "master_host": "db on Cart"});
        assert_eq!(
            summary(labels, "Replication from db on Cart to cart has stopped", Language::En),
            "Replication from db on Cart to Cart has stopped"
        );
    }

    #[test]
    fn a_chinese_name_does_not_make_a_summary_chinese() {
        let labels = json!({"alertname": "WebsiteDown", "instance": "http://商店/"});
        let labels = serde_json::from_value(labels).unwrap();
        let texts = AlertTexts::of(&fixture::empty());
        for (text, language) in [
            ("http://商店/ is down", Some(Language::En)),
            ("http://商店/ 不可用", Some(Language::Zh)),
            ("call the shop", None),
        ] {
            let mut annotations = BTreeMap::from([("summary".to_owned(), text.to_owned())]);
            assert_eq!(texts.rewrite(&labels, &mut annotations, None), language);
        }
    }
}
