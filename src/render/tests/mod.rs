//! Tests of rendering as a whole.

mod checkers;
mod dependencies;
mod golden;
mod off;
mod probes;
mod properties;
mod routing;
mod scoped_requests;
mod servers;
mod templates;
mod thresholds;
mod website_checks;

use crate::{NodeFacts, fixture};
use watchkeep_model::{Kind, cluster::DeclaredState};

/// One state on one kind of machine.
struct Case {
    name: &'static str,
    state: DeclaredState,
    facts: NodeFacts,
}

/// What the golden files show and the real checkers judge.
fn cases() -> Vec<Case> {
    let mut shop = fixture::cluster(3);
    fixture::shop(&mut shop);
    let mut told = fixture::cluster(1);
    fixture::shop(&mut told);
    fixture::on_call(&mut told);
    let mut lonely = fixture::cluster(1);
    fixture::shop(&mut lonely);
    let mut sending = fixture::cluster(1);
    fixture::remote_storages(&mut sending);
    let mut stored = fixture::cluster(1);
    fixture::put(&mut stored, Kind::Settings, "default", fixture::with_bucket());
    let mut upstream = fixture::facts();
    for (name, version) in [("prometheus", "3.14.0"), ("alertmanager", "0.34.1")] {
        upstream.builds.get_mut(name).unwrap().version = version.to_owned();
    }
    vec![
        Case { name: "empty-single", state: fixture::cluster(1), facts: fixture::facts() },
        Case { name: "shop-ha", state: shop, facts: fixture::facts() },
        Case { name: "who-is-told", state: told, facts: fixture::facts() },
        Case { name: "shop-single-upstream", state: lonely, facts: upstream },
        Case { name: "remote-storage", state: sending, facts: fixture::facts() },
        Case { name: "thanos", state: fixture::cluster(1), facts: fixture::with_thanos() },
        Case { name: "two-shards", state: fixture::two_shards(), facts: fixture::with_thanos() },
        Case { name: "object-storage", state: stored, facts: fixture::leading_compact() },
    ]
}
