//! Finds what the cluster still uses on the machine of the old Prometheus. Pure.

use super::{server::Target, targets::is_local};
use reqwest::Url;
use std::collections::BTreeSet;
use watchkeep_import::host;
use watchkeep_model::{Kind, cluster::DeclaredState};

#[derive(Default)]
pub(super) struct OldMachine {
    /// The hosts that have replaced `localhost` in the addresses of targets.
    hosts: BTreeSet<String>,
    /// The addresses of the probers that are not local to the nodes.
    probers: BTreeSet<String>,
}

impl OldMachine {
    pub(super) fn of(pairs: &[[&Target; 2]]) -> Self {
        let mut found = Self::default();
        for pair in pairs {
            let [Ok(old), Ok(new)] = pair.map(|it| Url::parse(&it.scrape_url)) else { continue };
            if !is_local(&new) {
                let probes = new.query_pairs().any(|(name, _)| name == "target");
                found.probers.extend(probes.then(|| new.origin().ascii_serialization()));
                found.hosts.extend(is_local(&old).then(|| host(new.as_str()).to_owned()));
            }
        }
        found
    }

    pub(super) fn note(&self, prometheus: &Url, state: &DeclaredState) -> Option<String> {
        let is_there =
            |it: &str| host(it) == host(prometheus.as_str()) || self.hosts.contains(host(it));
        let objects = state.of(Kind::Source).chain(state.of(Kind::Channel)).filter(|it| {
            ["url", "host"].iter().any(|field| it.spec[*field].as_str().is_some_and(is_there))
        });
        let mut names: Vec<String> = objects.map(|it| it.key().to_string()).collect();
        let probers = self.probers.iter().filter(|it| is_there(it.as_str()));
        names.extend(probers.map(|it| format!("the prober {it}")));
        let names = names.join(", ");
        (!names.is_empty()).then(|| format!("keep the old machine running, or move these: {names}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn sources_channels_and_probers_on_the_old_machine_are_named() {
        let mut state = crate::check::empty_state();
        for object in [
            json!({"kind": Kind::Source, "name": "list", "spec": {"url": "http://old:81/"}}),
            json!({"kind": Kind::Channel, "name": "mail", "spec": {"host": "192.0.2.1"}}),
            json!({"kind": Kind::Channel, "name": "chat", "spec": {"url": "http://chat/old"}}),
        ] {
            state.suppose(&serde_json::from_value(object).unwrap());
        }
        let pair = ["localhost", "192.0.2.1"].map(|it| Target {
            scrape_url: format!("http://{it}:9115/probe?target=web"),
            ..Target::default()
        });
        let note = OldMachine::of(&[pair.each_ref()]).note(&"http://old".parse().unwrap(), &state);
        assert!(
            note.unwrap()
                .ends_with(": source/list, channel/mail, the prober http://192.0.2.1:9115")
        );
    }
}
