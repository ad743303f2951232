//! How far back an alert looks: as long as that a gap in what its Prometheus scraped may still raise it. Pure.

use std::collections::BTreeMap;
use watchkeep_channel::{alert::Alert, message::expression};
use watchkeep_model::duration::duration_ms;
use watchkeep_model::{Kind, cluster::DeclaredState, promql, spec::RuleGroup};

/// Of the rules of a state.
#[derive(Debug, Default)]
pub struct Lookback {
    /// By alert for how long it fires on when its expression is no more true, in milliseconds.
    kept: BTreeMap<String, u64>,
}

impl Lookback {
    /// Reads all rules.
    #[must_use]
    pub fn of(state: &DeclaredState) -> Self {
        let mut kept = BTreeMap::new();
        let groups = state.of(Kind::RuleGroup).filter_map(|it| it.spec_as::<RuleGroup>().ok());
        for rule in groups.flat_map(|group| group.rules) {
            if let (Some(alert), Some(keeps)) = (rule.alert, rule.keep_firing_for) {
                let keeps_ms = duration_ms(&keeps).unwrap_or(u64::MAX);
                let longest = kept.entry(alert).or_insert(0);
                *longest = keeps_ms.max(*longest);
            }
        }
        Self { kept }
    }

    /// How far back `alert` looks, in milliseconds; `None` where nobody can say.
    #[must_use]
    pub fn ms(&self, alert: &Alert) -> Option<u64> {
        let looks = promql::memory(&expression(&alert.generator_url)?)?;
        let kept_ms = self.kept.get(alert.label("alertname")).copied().unwrap_or_default();
        Some(u64::try_from(looks.as_millis()).ok()?.saturating_add(kept_ms))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{intake::payload::parse, testing::body};
    use serde_json::json;
    use watchkeep_model::{UnixMs, fixture::Declared};

    #[test]
    fn an_alert_looks_as_far_back_as_its_expression_and_for_as_long_as_it_is_kept() {
        let mut declared = Declared::new();
        let rules = json!([
            {"alert": "Kept", "expr": "up == 0", "keep_firing_for": "2m"},
            {"alert": "Plain", "expr": "up == 0"},
        ]);
        declared.put(Kind::RuleGroup, "shop", json!({"project": "shop", "rules": rules}));
        let memory = Lookback::of(&declared.state());
        let ms = |name: &str, link: &str| {
            let webhook = parse(&body(&[(name, "firing", 5)], ""), UnixMs(u64::MAX >> 1)).unwrap();
            let alert = Alert { generator_url: link.to_owned(), ..webhook.alerts[0].clone() };
            memory.ms(&alert)
        };
        let link = |expression: &str| format!("http://node/prometheus/graph?g0.expr={expression}");
        assert_eq!(ms("Plain", &link("up+%3D%3D+0")), Some(0));
        assert_eq!(ms("Kept", &link("up+%3D%3D+0")), Some(120_000));
        assert_eq!(ms("Plain", &link("rate(x%5B1m%5D)")), Some(60_000));
        assert_eq!(ms("Plain", &link("a%3Ab")), None);
        assert_eq!(ms("Plain", "http://ci/build/7"), None);
    }
}
