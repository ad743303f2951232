use super::*;
use serde_json::json;
use watchkeep_model::fixture;

fn site() -> DeclaredState {
    let mut state = fixture::empty();
    for (kind, name, spec) in [
        (Kind::Project, "shop", json!({})),
        (Kind::Target, "web", json!({"job": "app", "project": "shop", "targets": ["web:80"]})),
        (
            Kind::Maintenance,
            "patches",
            json!({"project": "shop", "monitors": ["web:80"], "starts": "2030-01-01T11:00", "duration": "2h"}),
        ),
        (
            Kind::Silence,
            "noise",
            json!({"matchers": [{"name": "alertname", "value": "Slow"}],
            "startsAt": "2030-01-01T10:00:00Z", "endsAt": "2030-01-01T12:00:00Z", "comment": "known"}),
        ),
        (
            Kind::Inhibition,
            "down",
            json!({"source_matchers": ["alertname=~Down|Dead"], "target_matchers": ["job=app"]}),
        ),
    ] {
        fixture::put(&mut state, kind, name, spec);
    }
    state
}

/// `PROJECT/NAME`, and a `?` after one without data.
fn labels(alert: &str) -> Labels {
    let (project, name) = alert.trim_end_matches('?').split_once('/').unwrap();
    serde_json::from_value(
        json!({"alertname": name, "project": project, "job": "app", "instance": "web:80"}),
    )
    .unwrap()
}

#[test]
fn every_reason_is_named() {
    let state = site();
    for (hour, other, alert, expected) in [
        (9, "shop/Full", "shop/Slow", ""),
        (10, "shop/Full", "shop/Slow", "noise"),
        (11, "shop/Down", "shop/Slow", "noise, patches, down by Down"),
        (12, "shop/Full", "shop/Slow?", "patches"),
        (12, "shop/Down", "bank/Slow", ""),
        (13, "shop/Down", "shop/Dead", ""),
        (13, "shop/Down", "shop/Slow?", "down by Down"),
        (13, "shop/Down?", "shop/Slow?", "down by Down"),
        (13, "shop/Down?", "shop/Slow", ""),
    ] {
        let at = UnixMs::parse(&format!("2030-01-01T{hour:02}:00:00Z")).unwrap();
        let source = Firing { labels: &labels(other), has_data: !other.ends_with('?') };
        let own = Firing { labels: &labels(alert), has_data: !alert.ends_with('?') };
        let suppression = Suppression::at(&state, at).with_firings(&[own, source]);
        let reasons = suppression.reasons(own).map(|reason| match reason {
            Reason::Silence(silence) => silence.name.clone(),
            Reason::Maintenance { maintenance, .. } => maintenance.title().to_owned(),
            Reason::Inhibition { name, source } => format!("{name} by {}", source["alertname"]),
            Reason::ParentDown { .. } => "parent".to_owned(),
        });
        assert_eq!(
            reasons.collect::<Vec<_>>().join(", "),
            expected,
            "{alert} beside {other} at {hour}"
        );
    }
}
