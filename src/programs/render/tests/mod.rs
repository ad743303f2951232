//! Tests of rendering as a whole.

mod checkers;
mod dependencies;
mod exemptions;
mod golden;
mod off;
mod probes;
mod properties;
mod requests;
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

/// The cases for the golden files and for the real checkers.
fn cases() -> Vec<Case> {
    let mut shop = fixture::cluster(3);
    fixture::shop(&mut shop);
    let mut on_call = fixture::cluster(1);
    fixture::shop(&mut on_call);
    fixture::on_call(&mut on_call);
    let mut single = fixture::cluster(1);
    fixture::shop(&mut single);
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
        Case { name: "who-is-told", state: on_call, facts: fixture::facts() },
        Case { name: "shop-single-upstream", state: single, facts: upstream },
        Case { name: "remote-storage", state: sending, facts: fixture::facts() },
        Case { name: "thanos", state: fixture::cluster(1), facts: fixture::with_thanos() },
        Case { name: "two-shards", state: fixture::two_shards(), facts: fixture::with_thanos() },
        Case { name: "object-storage", state: stored, facts: fixture::leading_compact() },
    ]
}
