//! What the demo declares, looked at without a cluster.

use crate::{Request, document, plan};
use watchkeep_model::{UnixMs, fixture, label::Labels};
use watchkeep_render::routing;

#[test]
fn the_demo_is_valid_and_routes_every_alert() {
    let text = include_str!("../../../app/demo/sample.yaml").replace("INBOX", "127.0.0.1:9");
    let parsed = document::parse_yaml(&text);
    assert!(parsed.errors.is_empty(), "{:?}", parsed.errors);
    let request = Request { puts: parsed.puts, ..Request::default() };
    let planned = plan(&fixture::cluster(3), &request);
    assert!(planned.errors.is_empty(), "{:?}", planned.errors);
    let state = planned.candidate;
    let tree = routing::tree(&state).unwrap();
    // A Sunday, outside of all office hours.
    let at = UnixMs::parse("2026-11-22T03:00:00Z").unwrap();
    let route_of = |project: &str, severity: &str| {
        let mut labels: Labels = state.project_labels(project);
        labels.insert("severity".to_owned(), severity.to_owned());
        routing::explain(&state, &tree, &labels, at).unwrap().describe()
    };
    assert_eq!(route_of("web-shop", "info"), "policy Retail → receiver team-retail");
    assert_eq!(
        route_of("payments", "critical"),
        "policy Retail → line Critical at any time → receiver on-call"
    );
    assert_eq!(
        route_of("payments", "warning"),
        "policy Retail → line Warnings in office hours → receiver team-retail (only within office-hours)"
    );
    assert_eq!(
        route_of("base", "critical"),
        "team Platform (project base) → receiver team-platform"
    );
}
