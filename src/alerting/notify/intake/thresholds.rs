//! Gives an alert the link with the threshold that applies to it. Messages and their pictures read it from there.

use watchkeep_channel::alert::Alert;
use watchkeep_model::cluster::DeclaredState;
use watchkeep_render::thresholds::{Thresholds, link};

pub(super) fn apply(alerts: &mut [Alert], state: &DeclaredState) {
    let is_needed = |name: &str| alerts.iter().any(|alert| alert.label("alertname") == name);
    let thresholds = Thresholds::for_links(state, is_needed);
    for alert in alerts {
        let changed = link::with_number(&alert.generator_url, &alert.labels, &thresholds);
        let Some((link, is_replaced)) = changed else { continue };
        alert.generator_url = link;
        if is_replaced {
            // It names the rule's own number.
            alert.annotations.remove("threshold");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::intake::payload::parse;
    use serde_json::json;
    use watchkeep_channel::message::expression;
    use watchkeep_model::{Kind, UnixMs, fixture, threshold::split};

    #[test]
    fn an_alert_links_to_its_own_threshold_and_to_no_other_monitor() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Project, "shop", json!({}));
        let target = json!({"job": "node", "project": "shop", "targets": ["a:1", "b:1"]});
        fixture::put(&mut state, Kind::Target, "machines", target);
        let threshold =
            json!({"alert": "Full", "project": "shop", "monitors": ["a:1"], "value": 5});
        fixture::put(&mut state, Kind::Threshold, "a", threshold);
        let link = format!(
            "http://node/graph?g0.expr=%28vector%280%29+%3E+1+or+%28free+%3C+10+and+ro+%3D%3D+0%29+or+\
             vector%280%29+%3E+1%29+unless+%28free%7Binstance%3D%22{}%22%7D%29&g0.tab=1",
            "bank".repeat(2_000)
        );
        let alert = |instance: &str| {
            json!({"status": "firing", "generatorURL": link, "annotations": {"threshold": "10 %"},
                "labels": {"alertname": "Full", "project": "shop", "job": "node", "instance": instance}})
        };
        let body = json!({"version": "4", "alerts": [alert("a:1"), alert("b:1")]}).to_string();
        let mut alerts = parse(body.as_bytes(), UnixMs(1)).unwrap().alerts;
        apply(&mut alerts, &state);
        for (alert, (number, has_annotation)) in alerts.iter().zip([(5.0, false), (10.0, true)]) {
            let drawn = split(&expression(&alert.generator_url).unwrap());
            assert_eq!(drawn.series, "(free and ro == 0)");
            assert_eq!(drawn.threshold.map(|it| it.value), Some(number));
            assert_eq!(alert.annotations.contains_key("threshold"), has_annotation);
            assert!(!alert.truncated);
        }
    }
}
