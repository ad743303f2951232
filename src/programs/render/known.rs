//! Static descriptions of the components: build, ports, where each is scraped, and which requests it may get. Each
//! component declares its own beside its rendering. [`ALL`] is the only list of them.

use super::{
    Context, Missing, RenderError, Rendered,
    alertmanager::ALERTMANAGER,
    blackbox_exporter::BLACKBOX_EXPORTER,
    garage::{self, GARAGE},
    grafana::GRAFANA,
    node_exporter::NODE_EXPORTER,
    prometheus::{PROMETHEUS, entry::PROMETHEUS_QUERY},
    thanos::{
        self, compact::THANOS_COMPACT, query::THANOS_QUERY, regions::THANOS_REGIONS,
        rule::THANOS_RULE, sidecar::THANOS_SIDECAR, store::THANOS_STORE,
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
    /// Its component name, or one name for each shard, in the order of the shards.
    pub names: &'static [&'static str],
    /// The name of its build in bundles.
    pub build: &'static str,
    /// Every cluster needs it. Other components run only if they are installed.
    pub is_needed: bool,
    /// It runs on one node at a time: the holder of its lease.
    pub is_singleton: bool,
    /// We pass the caller's identity to it. Other components only get the node's password.
    pub knows_callers: bool,
    /// The ports that it takes on every node.
    pub ports: &'static [Port],
    /// Its loopback port for a shard.
    pub port: fn(&Ports, Shard) -> u16,
    /// The paths that users may call through us. Nodes and their programs may call them, too.
    pub api: &'static [Path],
    /// The further requests that only nodes and their programs may send.
    pub control: &'static [ControlRequest],
    /// The kinds of objects that its files are rendered from. A bad object of these kinds can be left out.
    pub source_kinds: &'static [Kind],
    /// Whether a member runs it for a shard. It is scraped there even while the member is gone, so that it shows as down.
    pub(super) is_on: fn(&Context<'_>, &Member, Shard) -> bool,
    /// Renders this node's instances. The components before it in [`ALL`] are rendered already.
    pub(super) add: fn(&Context<'_>, &mut Rendered) -> Result<(), RenderError>,
}

/// A port that a component takes on every node.
pub struct Port {
    /// As in the conf file.
    pub name: &'static str,
    /// Its field in a node's ports.
    pub of: fn(&mut Ports) -> &mut u16,
    /// Whether other machines connect to it. Otherwise it is on loopback.
    pub is_outward: bool,
    /// The number of consecutive ports, starting with this one.
    pub count: u16,
}

/// A request that nodes or their programs may send to a component, and users may not.
pub struct ControlRequest {
    /// `POST`, …
    pub method: &'static str,
    /// As in [`Path`].
    pub path: &'static str,
    /// Only nodes may send it, not their programs.
    pub nodes_only: bool,
}

/// All components, the most important first. Those of one build are adjacent.
pub static ALL: [&ComponentKind; 13] = [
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
    &THANOS_REGIONS,
    &GRAFANA,
    &GARAGE,
];

/// Looks a component up by any of its names.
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

/// Whether the declared state gives a component anything to do.
#[must_use]
pub fn is_wanted(component: &str, state: &DeclaredState) -> bool {
    match component {
        thanos::COMPACT => thanos::has_storage(state),
        thanos::RULE => crate::cross_target::has_evaluator(state),
        _ => true,
    }
}

/// Whether nodes and their programs may call `path` of a component. The path is not normalised. `/-/`, the admin API
/// and remote write are never open.
#[must_use]
pub fn is_open(component: &str, method: &Method, path: &str) -> bool {
    known(component).is_some_and(|known| {
        known.allows_api(method, path)
            || known.allows_control(method, path, |request| !request.nodes_only)
    })
}

/// Whether it is a control request, including those that only nodes may send.
#[must_use]
pub fn is_open_to_nodes(component: &str, method: &Method, path: &str) -> bool {
    known(component).is_some_and(|known| known.allows_control(method, path, |_| true))
}

impl ComponentKind {
    /// Its name; that of the first shard if it has several.
    #[must_use]
    pub fn name(&self) -> &'static str {
        self.names.first().copied().unwrap_or_default()
    }

    /// For a component that is switched off: reports the kinds of declared objects that have no effect.
    pub(super) fn unused_declarations(&self, state: &DeclaredState) -> Option<Missing> {
        let declared = self.source_kinds.iter().filter(|kind| state.of(**kind).next().is_some());
        let declared: Vec<&str> = declared.map(|kind| kind.singular()).collect();
        let reason = format!(
            "{} is switched off in the conf file of this node: what is declared for it has no effect ({})",
            self.build,
            declared.join(", ")
        );
        (!declared.is_empty() && is_wanted(self.name(), state))
            .then(|| Missing { name: self.name().to_owned(), reason })
    }

    /// Its name for each possible shard.
    pub fn each(&self) -> impl Iterator<Item = (Shard, &'static str)> + use<> {
        Shard::any().zip(self.names.iter().copied())
    }

    /// Whether a member runs it for a shard, and it is not switched off.
    pub(super) fn is_scraped(&self, context: &Context<'_>, member: &Member, shard: Shard) -> bool {
        !context.is_off(self) && (self.is_on)(context, member, shard)
    }

    /// Whether it takes the node's password as a bearer token, and not by basic authentication.
    #[must_use]
    pub fn takes_token(&self) -> bool {
        self.build == garage::NAME
    }

    fn allows_api(&self, method: &Method, path: &str) -> bool {
        paths::find(self.api, path)
            .is_some_and(|entry| method == Method::GET || (entry.form && method == Method::POST))
    }

    fn allows_control(
        &self,
        method: &Method,
        path: &str,
        accepts: impl Fn(&ControlRequest) -> bool,
    ) -> bool {
        let matches = |request: &ControlRequest| {
            method.as_str() == request.method
                && accepts(request)
                && paths::matches_pattern(request.path, path)
        };
        self.control.iter().any(matches)
    }
}

impl Port {
    /// A port that only programs on the same machine reach.
    pub(super) const fn on_loopback(name: &'static str, of: fn(&mut Ports) -> &mut u16) -> Self {
        Self { name, of, is_outward: false, count: 1 }
    }

    /// A port that other machines reach.
    pub(super) const fn outward(name: &'static str, of: fn(&mut Ports) -> &mut u16) -> Self {
        Self { name, of, is_outward: true, count: 1 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn no_two_components_share_a_name_or_a_port() {
        let standard = Ports::default();
        let mut names = BTreeSet::new();
        let mut listening = BTreeSet::new();
        let mut taken = BTreeSet::new();
        for known in ALL {
            for (shard, name) in known.each() {
                assert!(names.insert(name) && listening.insert((known.port)(&standard, shard)));
                assert_eq!(super::known(name).map(ComponentKind::name), Some(known.name()));
            }
            for port in known.ports {
                let first = *(port.of)(&mut Ports::default());
                assert!(
                    (first..first + port.count).all(|port| taken.insert(port)),
                    "{}",
                    port.name
                );
            }
        }
        assert!(listening.is_subset(&taken), "{listening:?} {taken:?}");
    }

    #[test]
    fn components_of_one_build_are_adjacent() {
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
    fn only_nodes_may_post_and_end_silences() {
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
    fn only_nodes_may_use_remote_read() {
        let read = "/api/v1/read";
        assert!(is_open_to_nodes("prometheus_1", &Method::POST, read));
        assert!(!is_open("prometheus_1", &Method::POST, read));
        assert!(!is_open_to_nodes("prometheus_query", &Method::POST, read));
    }
}
