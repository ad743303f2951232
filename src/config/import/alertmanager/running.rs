//! The routing of a running Alertmanager, from the configuration in its status.

use super::{
    channels, inhibitions, intervals, names::Names, reader::Reader, receivers, samples, tree::Tree,
};
use crate::set_up::SetUp;
use serde_json::Value;
use std::collections::BTreeMap;
use watchkeep_admission::document;
use watchkeep_model::{Kind, cluster::DeclaredState, label::Labels};
use watchkeep_render::routing::Branch;

/// Who an Alertmanager notifies.
pub struct RunningRouting {
    /// Its routes, with its own names of receivers.
    pub tree: Branch,
    /// The channels of each receiver.
    pub receivers: BTreeMap<String, Vec<RunningChannel>>,
    /// Its inhibitions and time intervals.
    pub objects: DeclaredState,
    /// For each route, the labels of an alert that ends there.
    pub samples: Vec<Labels>,
}

/// One entry of a receiver's `…_configs`.
pub struct RunningChannel {
    /// `pager (webhook)`
    pub title: String,
    /// The name that the import gives it, before it adds a number.
    pub name: String,
    /// Null if Watchkeep has no such channel.
    pub spec: Value,
}

impl RunningRouting {
    /// Stands for a webhook's URL, which Alertmanager masks since 0.26.
    pub const MASKED_URL: &str = "http://masked.invalid/";

    /// `objects` is an empty state. Findings are ignored, since Alertmanager has accepted the text.
    #[must_use]
    pub fn read(text: &str, mut objects: DeclaredState) -> Option<Self> {
        let (mut config, places) = document::parse_one(text).ok()?;
        remove_defaults(config.get_mut("receivers")?);
        let reader = &mut Reader::new(places, &SetUp::default(), &objects);
        let intervals = intervals::read(reader, config.as_object()?);
        let global = channels::global(reader, config.get("global"));
        let receivers = receivers::read(reader, config.get("receivers"), &global);
        let tree = Tree::read(reader, config.get("route"), &receivers, &intervals)?;
        let in_file = receivers.in_file().clone();
        let inhibitions = inhibitions::read(reader, config.get("inhibit_rules"));
        for put in [inhibitions, intervals.into_puts(), receivers.into_puts()].iter().flatten() {
            objects.suppose(&put.declared);
        }
        let mut receivers = BTreeMap::new();
        for (receiver, channels) in in_file {
            let name = Names::default().allocate(&receiver, "channel");
            let channels = channels.into_iter().map(|it| {
                let object = it.imported.and_then(|it| objects.get(Kind::Channel, it.as_str()));
                let spec = object.map_or(Value::Null, |it| (*it.spec).clone());
                RunningChannel { title: it.title, name: name.to_string(), spec }
            });
            receivers.insert(receiver, channels.collect());
        }
        let samples = samples::of(&tree, reader).into_iter().filter_map(|it| it.alert).collect();
        Some(Self { tree: branch(tree), receivers, objects, samples })
    }
}

/// The status spells out empty fields and default templates.
fn remove_defaults(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_defaults),
        Value::Object(fields) => {
            let is_default = |it: &str| {
                it.is_empty() || it.starts_with("{{ template") && it.contains(".default.")
            };
            fields.retain(|_, it| !it.as_str().is_some_and(is_default));
            if let Some(url) = fields.get_mut("url").filter(|it| it.as_str() == Some("<secret>")) {
                *url = RunningRouting::MASKED_URL.into();
            }
            fields.values_mut().for_each(remove_defaults);
        }
        _ => {}
    }
}

fn branch(tree: Tree) -> Branch {
    Branch {
        receiver: Some(tree.receiver),
        matchers: tree.matchers.iter().map(ToString::to_string).collect(),
        continue_: tree.continue_,
        active_time_intervals: tree.active,
        mute_time_intervals: tree.mute,
        children: tree.children.into_iter().map(branch).collect(),
        ..Branch::default()
    }
}
