//! Rewrites an alert's annotations in the reader's language, with the monitor's title in place of its address. Pure.

use std::{collections::BTreeMap, sync::Arc};
use watchkeep_admission::built_in;
use watchkeep_channel::message::expression;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    dependency,
    label::Labels,
    language::{Language, Text},
    monitor::{self, Monitor, Monitors, Paused},
    promql,
    threshold::split,
};
use watchkeep_pack::{CheckText, Packs, Translations};

/// Cheap to make: its parts are cached with the state.
pub struct AlertTexts {
    monitors: Arc<Monitors>,
    paused: Arc<Paused>,
    translations: Arc<Translations>,
    packs: Arc<Packs>,
}

impl AlertTexts {
    #[must_use]
    pub fn of(state: &DeclaredState) -> Self {
        let translations = state.cached(&[Kind::PackDefinition], |_| {
            let mut translations = Packs::of(state).translations();
            built_in::add_translations(&mut translations);
            for [en, zh] in dependency::SUMMARIES.map(|both| both.map(str::to_owned)) {
                translations.add(dependency::ALERT, &Text { en, zh });
            }
            translations
        });
        Self {
            monitors: monitor::all(state),
            paused: Paused::of(state),
            translations,
            packs: Packs::of(state),
        }
    }

    #[must_use]
    pub fn monitor(&self, labels: &Labels) -> Option<&Monitor> {
        self.monitors.of_alert(labels, &self.paused)
    }

    /// Without a `language`, each text keeps its own. Returns whether the summary is still the one that came with its rule.
    pub fn rewrite(
        &self,
        labels: &Labels,
        annotations: &mut BTreeMap<String, String>,
        language: Option<Language>,
    ) -> bool {
        let (titles, mut is_stock) = (self.titles(labels), false);
        let on_nodes = self
            .monitor(labels)
            .filter(|it| it.machine.is_none() && !it.label("exporter").is_empty());
        for (name, text) in annotations {
            if let Some(translated) = self.translations.translate(text, labels, &titles, language) {
                (*text, is_stock) = (translated, is_stock || name == "summary");
                if let Some(monitor) = on_nodes {
                    *text = without_machine(text, &monitor.title);
                }
            } else if let ("summary", Some((address, title))) =
                (name.as_str(), labels.get("instance").zip(titles.get("instance")))
                // A plain name could be a part of any word.
                && address.contains(':')
            {
                *text = text.replace(address, title);
            }
        }
        is_stock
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

    /// The titles that replace the values of `instance` and `exporter`.
    fn titles(&self, labels: &Labels) -> Labels {
        let titles = match self.monitor(labels) {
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

/// Stock texts take `instance` for a machine. For an exporter on the nodes it is the monitor itself.
fn without_machine(text: &str, title: &str) -> String {
    text.replace(&format!("{title} on {title}"), title)
        .replace(&format!(" on {title}"), &format!(" ({title})"))
        .replace(&format!("{title} 上 {title}"), title)
        .replace(&format!("{title} 上的"), &format!("{title} 的"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use watchkeep_model::fixture;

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
}
