//! Tests components that are switched off because the site runs its own.

use crate::{fixture, render};

#[test]
fn alerts_go_to_the_alertmanager_of_the_site_where_none_of_ours_runs() {
    let mut state = fixture::cluster(1);
    fixture::shop(&mut state);
    let mut facts = fixture::facts();
    facts.off.insert("alertmanager".to_owned());
    facts.alertmanagers.push("http://10.9.9.9:9093/am".to_owned());
    let node = *state.members.keys().next().unwrap();
    let rendered = render(&state, node, &facts).unwrap();
    assert!(!rendered.components.contains_key("alertmanager"));
    let missing = rendered.missing.iter().find(|it| it.name == "alertmanager").unwrap();
    assert!(missing.reason.contains("switched off") && missing.reason.contains("route"));

    let prometheus = &rendered.components["prometheus"];
    let config = String::from_utf8_lossy(&prometheus.files["prometheus.yml"].bytes);
    assert!(config.contains("10.9.9.9:9093") && config.contains("/am"), "{config}");
    assert!(!prometheus.files.keys().any(|path| path.contains("_heartbeat")));
    let scraped = prometheus.live_files.values();
    let scraped: Vec<_> = scraped.map(|file| String::from_utf8_lossy(&file.bytes)).collect();
    assert!(scraped.iter().any(|file| file.contains("node_exporter")));
    assert!(scraped.iter().all(|file| !file.contains("/components/alertmanager")), "{scraped:?}");
}
