//! What the rest of the product has to know of a component: the build that it is made of, its ports, on
//! which nodes it is scraped, what others may ask of it. Each component says so itself, beside how it is
//! rendered, and stands in [`ALL`]; nowhere else are all of them named.

use super::{
    Context, Missing, RenderError, Rendered,
    alertmanager::ALERTMANAGER,
    blackbox_exporter::BLACKBOX_EXPORTER,
    garage::{self, GARAGE},
    grafana::GRAFANA,
    node_exporter::NODE_EXPORTER,
    prometheus::{PROMETHEUS, entry::PROMETHEUS_QUERY},
    thanos::{
        self, compact::THANOS_COMPACT, query::THANOS_QUERY, rule::THANOS_RULE,
        sidecar::THANOS_SIDECAR, store::THANOS_STORE,
    },
};
use http::Method;
use watchkeep_model::{
    Kind,
    cluster::{DeclaredState, Member, Ports},
    shard::Shard,
};
use watchkeep_scope::paths::{self, Path};

/// A component, whether it runs anywhere or not.
pub struct ComponentKind {
    /// What a node calls it: one name, or one for each shard, that of the first one first.
    pub names: &'static [&'static str],
    /// The build that it is made of, as bundles name it.
    pub build: &'static str,
    /// No cluster does without it. The others run where somebody brings them.
    pub is_needed: bool,
    /// It runs on one node at a time: on that which has its lease.
    pub is_singleton: bool,
    /// It is told by us who asks. The others take the node's password.
    pub knows_callers: bool,
    /// The ports that it takes on every node.
    pub ports: &'static [Port],
    /// Where the one of a shard listens on the loopback address of a node with these ports.
    pub port: fn(&Ports, Shard) -> u16,
    /// What people may ask of it through us, and so may nodes and their programs.
    pub api: &'static [Path],
    /// What it is told by nodes and their programs.
    pub told: &'static [ControlRequest],
    /// Kinds of objects that its files are made of, each of which can be left out when it turns bad.
    pub made_of: &'static [Kind],
    /// Whether a node has the one of a shard. It is scraped there, also while the node is gone: what is
    /// down should be seen as down.
    pub(super) is_on: fn(&Context<'_>, &Member, Shard) -> bool,
    /// Renders what of it belongs on the node. Those before it in [`ALL`] are rendered already.
    pub(super) add: fn(&Context<'_>, &mut Rendered) -> Result<(), RenderError>,
}

/// A port that a component takes on every node.
pub struct Port {
    /// As in the conf file.
    pub name: &'static str,
    /// Its number among those of a node.
    pub of: fn(&mut Ports) -> &mut u16,
    /// Other machines reach it; else it is on loopback.
    pub is_outward: bool,
    /// So many in a row, of which this is the first.
    pub row: u16,
}

/// Something that a component is told.
pub struct ControlRequest {
    /// `POST`, …
    pub method: &'static str,
    /// As in [`Path`].
    pub path: &'static str,
    /// By nodes alone, not by their programs.
    pub by_nodes_alone: bool,
}

/// All components, those first that are worth having first. What is made of one build stands together.
pub static ALL: [&ComponentKind; 12] = [
    &PROMETHEUS,
    &PROMETHEUS_QUERY,
    &ALERTMANAGER,
    &NODE_EXPORTER,
    &BLACKBOX_EXPORTER,
    &THANOS_SIDECAR,
    &THANOS_QUERY,
    &THANOS_RULE,
    &THANOS_STORE,
    &THANOS_COMPACT,
    &GRAFANA,
    &GARAGE,
];

/// The component that a node calls so.
#[must_use]
pub fn known(name: &str) -> Option<&'static ComponentKind> {
    ALL.into_iter().find(|known| known.names.contains(&name))
}

/// Names of the builds that components are made of, in the order of [`ALL`].
#[must_use]
pub fn builds() -> Vec<&'static str> {
    let mut builds: Vec<_> = ALL.iter().map(|known| known.build).collect();
    builds.dedup();
    builds
}

/// Whether anything is declared that a component is there for.
#[must_use]
pub fn is_wanted(component: &str, state: &DeclaredState) -> bool {
    match component {
        thanos::COMPACT => thanos::has_storage(state),
        thanos::RULE => crate::cross_target::has_evaluator(state),
        _ => true,
    }
}

/// Whether nodes and their programs may call `path`, as it is written, of a component. Never `/-/`,
/// admin or write.
#[must_use]
pub fn is_open(component: &str, method: &Method, path: &str) -> bool {
    known(component).is_some_and(|known| {
        known.is_asked(method, path) || known.is_told(method, path, |told| !told.by_nodes_alone)
    })
}

/// Whether nodes may call it besides, and nobody else.
#[must_use]
pub fn is_open_to_nodes(component: &str, method: &Method, path: &str) -> bool {
    known(component).is_some_and(|known| known.is_told(method, path, |_| true))
}

impl ComponentKind {
    /// What a node calls it, or the first one of several.
    #[must_use]
    pub fn name(&self) -> &'static str {
        self.names.first().copied().unwrap_or_default()
    }

    /// What is declared for it and does nothing where it is switched off.
    pub(super) fn left_alone(&self, state: &DeclaredState) -> Option<Missing> {
        let declared = self.made_of.iter().filter(|kind| state.of(**kind).next().is_some());
        let declared: Vec<&str> = declared.map(|kind| kind.singular()).collect();
        let reason = format!(
            "{} is switched off in the conf file of this node: what is declared for it has no effect ({})",
            self.build,
            declared.join(", ")
        );
        (!declared.is_empty() && is_wanted(self.name(), state))
            .then(|| Missing { name: self.name().to_owned(), reason })
    }

    /// Each that a node may run, by its shard.
    pub fn each(&self) -> impl Iterator<Item = (Shard, &'static str)> + use<> {
        Shard::any().zip(self.names.iter().copied())
    }

    /// Whether a member has the one of a shard, and we run it at all.
    pub(super) fn is_scraped(&self, context: &Context<'_>, member: &Member, shard: Shard) -> bool {
        !context.is_off(self) && (self.is_on)(context, member, shard)
    }

    /// It takes the node's password as a token. The others take it with a user's name.
    #[must_use]
    pub fn takes_token(&self) -> bool {
        self.build == garage::NAME
    }

    fn is_asked(&self, method: &Method, path: &str) -> bool {
        paths::find(self.api, path)
            .is_some_and(|entry| method == Method::GET || (entry.form && method == Method::POST))
    }

    fn is_told(&self, method: &Method, path: &str, by: impl Fn(&ControlRequest) -> bool) -> bool {
        let is_it = |told: &ControlRequest| {
            method.as_str() == told.method && by(told) && paths::is_one_of(told.path, path)
        };
        self.told.iter().any(is_it)
    }
}

impl Port {
    /// One that only programs of the same machine reach.
    pub(super) const fn on_loopback(name: &'static str, of: fn(&mut Ports) -> &mut u16) -> Self {
        Self { name, of, is_outward: false, row: 1 }
    }

    /// One that other machines reach.
    pub(super) const fn outward(name: &'static str, of: fn(&mut Ports) -> &mut u16) -> Self {
        Self { name, of, is_outward: true, row: 1 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn no_two_components_share_a_name_or_a_port() {
        let standard = Ports::default();
        let (mut names, mut listening, mut taken) =
            (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
        for known in ALL {
            for (shard, name) in known.each() {
                assert!(names.insert(name) && listening.insert((known.port)(&standard, shard)));
                assert_eq!(super::known(name).map(ComponentKind::name), Some(known.name()));
            }
            for port in known.ports {
                let first = *(port.of)(&mut Ports::default());
                assert!((first..first + port.row).all(|port| taken.insert(port)), "{}", port.name);
            }
        }
        assert!(listening.is_subset(&taken), "{listening:?} {taken:?}");
    }

    #[test]
    fn what_is_made_of_one_build_stands_together() {
        let builds = builds();
        assert_eq!(builds.iter().collect::<BTreeSet<_>>().len(), builds.len(), "{builds:?}");
    }

    #[test]
    fn the_query_api_and_alerts_pass_and_nothing_else() {
        let get = |path| is_open("prometheus", &Method::GET, path);
        for path in [
            "/api/v1/query",
            "/api/v1/label/job/values",
            "/api/v1/targets",
            "/federate",
            "/api/v1/rules",
        ] {
            assert!(get(path), "{path}");
        }
        assert!(is_open("prometheus", &Method::POST, "/api/v1/query_range"));
        assert!(is_open("prometheus_1", &Method::GET, "/api/v1/rules"));
        assert!(is_open("alertmanager", &Method::POST, "/api/v2/alerts"));
        assert!(is_open("alertmanager", &Method::GET, "/api/v2/silence/0a-1b"));
        assert!(is_open("thanos_query", &Method::POST, "/api/v1/query_range"));
        assert!(is_open("prometheus_query", &Method::POST, "/api/v1/query_range"));
        assert!(!is_open("prometheus_query", &Method::GET, "/api/v1/series"));
        for path in [
            "",
            "/",
            "/-/reload",
            "/-/quit",
            "/api/v1/admin/tsdb/snapshot",
            "/api/v1/write",
            "/api/v1/query/",
            "api/v1/query",
            "//api/v1/query",
            "/api/v1//query",
            "/api/v1/query/../admin/tsdb/snapshot",
            "/api/v1/label/../../../-/reload/values",
            "/api/v1/label/%2e%2e%2f%2e%2e/values",
            "/api/v1/%71uery",
            "/%2d/reload",
            "/api/v1/label/a/b/values",
            "/debug/pprof/heap",
            "/api/v1/status/config",
        ] {
            assert!(!get(path), "{path}");
            assert!(!is_open("thanos_query", &Method::GET, path), "{path}");
        }
        assert!(!is_open("prometheus", &Method::POST, "/api/v1/targets"));
        assert!(!is_open("prometheus", &Method::DELETE, "/api/v1/series"));
        assert!(!is_open("alertmanager", &Method::GET, "/api/v2/silence/../status"));
        assert!(!is_open("thanos_query", &Method::GET, "/api/v1/stores"));
        assert!(!is_open("thanos_query", &Method::POST, "/api/v1/label/job/values"));
        assert!(!is_open("thanos_sidecar", &Method::GET, "/api/v1/query"));
        assert!(!is_open("nobody", &Method::GET, "/api/v1/query"));
    }

    #[test]
    fn silences_are_posted_and_ended_by_nodes_alone() {
        for (method, path) in
            [(Method::POST, "/api/v2/silences"), (Method::DELETE, "/api/v2/silence/0a-1b")]
        {
            assert!(!is_open("alertmanager", &method, path), "{method} {path}");
            assert!(is_open_to_nodes("alertmanager", &method, path), "{method} {path}");
            assert!(!is_open_to_nodes("prometheus", &method, path), "{method} {path}");
        }
        assert!(!is_open_to_nodes("alertmanager", &Method::DELETE, "/api/v2/silence/../status"));
    }

    #[test]
    fn whole_series_are_read_by_nodes_alone() {
        let read = "/api/v1/read";
        assert!(is_open_to_nodes("prometheus_1", &Method::POST, read));
        assert!(!is_open("prometheus_1", &Method::POST, read));
        assert!(!is_open_to_nodes("prometheus_query", &Method::POST, read));
    }
}
