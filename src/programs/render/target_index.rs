//! The few targets that need more than their line in a list, so that rendering does not read all others for them.

use crate::website_checks::MODULE_LABEL;
use std::{collections::BTreeSet, sync::Arc};
use watchkeep_model::{Kind, Name, cluster::DeclaredState};

#[derive(Default)]
pub(crate) struct TargetIndex {
    pub(crate) with_check: Vec<Name>,
    pub(crate) with_urls: Vec<Name>,
    /// The modules of `blackbox_exporter` that labels name.
    pub(crate) modules: BTreeSet<String>,
    pub(crate) names_shards: bool,
}

impl TargetIndex {
    pub(crate) fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(&[Kind::Target], |_| {
            let mut index = Self::default();
            for target in state.of(Kind::Target) {
                index
                    .with_check
                    .extend(target.spec["check"].is_object().then(|| target.name.clone()));
                index
                    .modules
                    .extend(target.spec["labels"][MODULE_LABEL].as_str().map(str::to_owned));
                index
                    .with_urls
                    .extend(target.spec["scrape"].is_object().then(|| target.name.clone()));
                index.names_shards |= target.spec.get("shard").is_some();
            }
            index
        })
    }
}
