//! The order of the alert list.

use super::*;

#[test]
fn the_worst_comes_first() {
    let alert = |severity: &str| KnownAlert {
        state: AlertState::Firing,
        severity: severity.into(),
        ..KnownAlert::default()
    };
    let mut items = vec![alert("info"), alert("other"), alert("critical"), alert("warning")];
    sort(&mut items, None).unwrap();
    let order: Vec<&str> = items.iter().map(|alert| alert.severity.as_str()).collect();
    assert_eq!(order, ["critical", "warning", "info", "other"]);
    assert!(sort(&mut items, Some("colour")).is_err());
    // A silenced critical alert needs no attention, so firing ones come before it.
    items[0].state = AlertState::Silenced;
    items[1].state = AlertState::Pending;
    sort(&mut items, None).unwrap();
    let order: Vec<&str> = items.iter().map(|alert| alert.severity.as_str()).collect();
    assert_eq!(order, ["info", "other", "warning", "critical"]);
}
