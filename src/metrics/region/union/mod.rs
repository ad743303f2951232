//! Carries Thanos' Store API between clusters, for a query over all regions. The crate's DESIGN.md has the way.

mod copies;
mod frames;
mod messages;
mod origins;
mod relabel;
mod series_list;
mod server;
mod sources;
#[cfg(test)]
mod tests;

pub use messages::Call;
pub use relabel::{LABEL, exported};
pub use series_list::restore_warnings;

use crate::{
    duplicates::remove_duplicates,
    obstacle::{MissingRegion, RegionObstacle},
    watch::Regions,
};
use axum::body::Body;
use copies::{Federation, OwnSeries};
use frames::{Chunks, Items, Sender};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use messages::Item;
use origins::Origins;
use std::{
    future::ready,
    sync::{Arc, LazyLock},
};
use watchkeep_model::{Kind, NodeId, cluster::DeclaredState};
use watchkeep_peer::cluster::Cluster;

/// Chooses this cluster and all its regions. No region can have this name.
pub const ALL: &str = "_all";
/// The method by which a centre learns whether a region can take part.
pub const INFO: &str = "Info";

/// The value of [`LABEL`] on this cluster's own series.
#[must_use]
pub fn own_name(state: &DeclaredState) -> String {
    let name = &state.meta.name;
    if state.get(Kind::Region, name).is_some() { format!("{name} (centre)") } else { name.clone() }
}

/// The series of this cluster and of its regions. Cheap to clone.
#[derive(Clone)]
pub struct Union {
    pub regions: Arc<Regions>,
    pub cluster: Arc<dyn Cluster>,
    pub me: NodeId,
}

impl Union {
    /// The response to a centre. It leaves out this cluster's own regions, so nothing arrives twice or goes in a circle.
    pub fn respond_to_centre(&self, call: Call) -> Body {
        let items = self.read_own(&self.regions.store.state(), call);
        frames::body(items.chain(stream::iter([Item::End(true)])).boxed())
    }

    /// The items of all clusters that `call` selects, as they arrive. Thanos sorts them.
    fn read_all(&self, call: &Call) -> Items {
        let state = self.regions.store.state();
        let names = state.of(Kind::Region).map(|it| it.name.as_str());
        let mut names: Vec<&str> = names.filter(|name| call.selects(LABEL, name)).collect();
        let observations = self.regions.observations();
        let duplicates = remove_duplicates(&mut names, &observations);
        let own = own_name(&state);
        let origins = Origins::new(&own, &state.meta.cluster_id, observations);
        let request = |name: &str| origins.confine(name, relabel::request(call));
        let mut all: Vec<Items> =
            names.iter().map(|name| self.read_region(name, call, request(name))).collect();
        all.extend(
            duplicates.iter().map(|it| stream::iter([Item::Warning(it.to_string())]).boxed()),
        );
        if let Some(totals) = copies::totals_request(call, &names) {
            let items = sources::read(&*self.cluster, self.me, &state, totals);
            all.push(items.filter_map(|item| ready(copies::as_original(item))).boxed());
        }
        if call.selects(LABEL, &own) {
            let items = self.read_own(&state, request(&own));
            let call = call.clone();
            all.push(items.map(move |item| relabel::result(&call, &own, item)).boxed());
        }
        stream::select_all(all).boxed()
    }

    fn read_own(&self, state: &Arc<DeclaredState>, call: Call) -> Items {
        let observations = self.regions.observations();
        let federations = state.of(Kind::Region).filter_map(|region| {
            let name = region.name.as_str();
            let status = observations.get(name).and_then(|it| it.last_status.as_ref());
            let cluster = status.map(|(_, figures)| figures.cluster.clone());
            Some(Federation::new(name, state.spec(name)?, cluster))
        });
        let federations: Vec<Federation> = federations.collect();
        let items = sources::read(&*self.cluster, self.me, state, call);
        let state = Arc::clone(state);
        // It reads all monitors, and few queries need it.
        let own = LazyLock::new(move || OwnSeries::of(&state));
        items
            .filter(move |item| ready(!copies::is_copy(&federations, item, |it| own.contains(it))))
            .boxed()
    }

    fn read_region(&self, name: &str, call: &Call, request: Call) -> Items {
        let name = name.to_owned();
        let call = call.clone();
        let response = send(Arc::clone(&self.regions), name.clone(), request);
        let items = frames::read(stream::once(response).try_flatten().boxed(), Sender::Region);
        let items = items.map(move |item| match item {
            Ok(item) => relabel::result(&call, &name, item),
            Err(obstacle) => {
                Item::Warning(MissingRegion { name: name.clone(), obstacle }.to_string())
            }
        });
        items.boxed()
    }
}

async fn send(regions: Arc<Regions>, name: String, call: Call) -> Result<Chunks, RegionObstacle> {
    if let Some(obstacle) = regions.obstacle(&name) {
        return Err(obstacle);
    }
    let (_, client) = regions.client(&regions.store.state(), &name)?;
    let response = client.store_api(call.method.as_str(), call.encode().into()).await?;
    let chunks = response.bytes_stream().map_err(|error| {
        if error.is_timeout() { RegionObstacle::Slow } else { RegionObstacle::Lost }
    });
    Ok(chunks.boxed())
}
