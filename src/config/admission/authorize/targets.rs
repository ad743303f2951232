//! Restricts the targets of authors who are not global operators. Prometheus scrapes from inside the
//! cluster and for all projects, so their targets must not point at the cluster's own machines or at
//! another project's targets, and their labels must not redirect the request. `authorize` calls it only
//! for such authors.
//!
//! What the stored object already has, with the same job, project and check, is accepted: an authorized
//! user declared it.

use serde_json::Value;
use std::{
    collections::{BTreeSet, HashSet},
    net::SocketAddr,
};
use watchkeep_egress::{
    outgoing::Guard,
    target_address::{ends_in_number, is_loopback, numeric, parts},
};
use watchkeep_model::{Kind, cluster::DeclaredState, resource::Declared};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_scope::Projects;

/// The data to check an author's targets against, built once per request.
pub(super) struct Confinement<'a> {
    state: &'a DeclaredState,
    guard: Guard,
    /// Host names of the cluster's machines.
    members: BTreeSet<String>,
    /// The addresses of other projects' targets.
    taken: HashSet<Address>,
}

/// A normalized target address.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum Address {
    /// A lower-case name or a canonical IP; port 0 = no port.
    Host(String, u16),
    /// For an exporter that probes.
    Url(String),
}

impl<'a> Confinement<'a> {
    /// `own_projects` are the projects whose targets the author may change.
    pub(super) fn new(state: &'a DeclaredState, own_projects: &Projects) -> Self {
        let others = state.of(Kind::Target).filter(|target| {
            target.spec["project"].as_str().is_some_and(|project| !own_projects.holds(project))
        });
        let mut taken = HashSet::new();
        for target in others {
            taken.extend(addresses(&target.spec).filter_map(normalize));
            // One page of metrics has many URLs, so the whole server is taken.
            let urls = addresses(&target.spec).filter(|_| target.spec["scrape"].is_object());
            taken.extend(urls.filter_map(parts).map(|(host, port)| host_address(host, port)));
        }
        let members = state.members.values().flat_map(|member| {
            let url_host = parts(&member.url).map(|(host, _)| host);
            url_host.into_iter().chain([member.name.to_ascii_lowercase()])
        });
        Self { state, guard: Guard::of(state), members: members.collect(), taken }
    }

    /// Returns the fields of a target that the author may not declare.
    pub(super) fn check(&self, declared: &Declared) -> Vec<ProblemItem> {
        let stored = self.state.get(declared.kind, declared.name.as_str()).filter(|stored| {
            ["job", "project", "check", "scrape"]
                .iter()
                .all(|field| stored.spec[*field] == declared.spec[*field])
        });
        let before = stored.map_or(&Value::Null, |stored| &stored.spec);
        let field_path =
            |field: String| format!("{}/{}/spec/{field}", declared.kind, declared.name);
        let mut errors = Vec::new();
        for (name, value) in declared.spec["labels"].as_object().into_iter().flatten() {
            // Labels that begin with `__` change the scrape request. `instance` and `job` could make the series pass for
            // those of another target.
            let is_reserved = name.starts_with("__") || name == "instance" || name == "job";
            if is_reserved && before["labels"][name] != *value {
                let message = format!("`{name}` decides what is scraped, or who seems to respond");
                errors.push(ProblemItem::new(
                    field_path(format!("labels/{name}")),
                    "WK-1028",
                    message,
                ));
            }
        }
        let known: BTreeSet<&str> = addresses(before).collect();
        for (position, address) in addresses(&declared.spec).enumerate() {
            if known.contains(address) {
                continue;
            }
            let reads_body = ["check", "scrape"].iter().any(|it| declared.spec[*it].is_object());
            if let Err((code, message)) = self.check_address(address, reads_body) {
                errors.push(ProblemItem::new(
                    field_path(format!("targets/{position}")),
                    code,
                    message,
                ));
            }
        }
        errors
    }

    fn check_address(&self, address: &str, reads_body: bool) -> Result<(), (&'static str, String)> {
        let refuse = |reason: &str| Err(("WK-1028", reason.to_owned()));
        let Some((host, port)) = parts(address) else {
            return refuse(
                "it is unclear where this leads; write it like web-1:9100, or a website like https://shop.example/",
            );
        };
        let is_cluster_machine = is_loopback(&host) || self.members.contains(&host);
        match numeric(&host) {
            Some(ip) => {
                if let Err(refused) = self.guard.check(SocketAddr::new(ip, port)) {
                    return refuse(&refused.to_string());
                }
            }
            None if is_cluster_machine => return refuse("it is one of the cluster's own machines"),
            // `127.1`, `2130706433`, `0x7f.1`: some resolvers read them as addresses.
            None if ends_in_number(&host) => {
                return refuse("write the address with four decimal numbers");
            }
            None => {}
        }
        // Its URL must not lead to another project's exporter.
        let server = reads_body.then(|| host_address(host, port));
        if normalize(address).into_iter().chain(server).any(|it| self.taken.contains(&it)) {
            let message =
                "another project already scrapes this address; an operator of both can share it";
            return Err(("WK-1029", message.to_owned()));
        }
        Ok(())
    }
}

/// The strings in `spec.targets`. Validation reports other values.
fn addresses(spec: &Value) -> impl Iterator<Item = &str> {
    spec["targets"].as_array().into_iter().flatten().filter_map(Value::as_str)
}

fn normalize(address: &str) -> Option<Address> {
    if address.contains("://") {
        return Some(Address::Url(address.to_ascii_lowercase()));
    }
    parts(address).map(|(host, port)| host_address(host, port))
}

fn host_address(host: String, port: u16) -> Address {
    Address::Host(numeric(&host).map_or(host, |ip| ip.to_canonical().to_string()), port)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::collections::BTreeMap;
    use watchkeep_model::{Name, fixture};

    fn declared(name: &str, spec: Value) -> Declared {
        let name: Name = name.parse().unwrap();
        Declared { kind: Kind::Target, name, labels: BTreeMap::new(), spec }
    }

    fn errors(state: &DeclaredState, it: &Declared) -> Vec<(String, String)> {
        let confinement = Confinement::new(state, &Projects::only(["shop"]));
        confinement.check(it).into_iter().map(|error| (error.path, error.code)).collect()
    }

    fn error_codes(state: &DeclaredState, address: &str) -> Vec<String> {
        let spec = json!({"job": "node", "project": "shop", "targets": [address]});
        errors(state, &declared("new", spec)).into_iter().map(|(_, code)| code).collect()
    }

    #[test]
    fn the_clusters_own_machines_are_refused_in_every_spelling() {
        let mut state = fixture::cluster(2);
        let allow = json!({"outgoing": {"allow": ["127.0.0.1:9999"]}});
        fixture::put(&mut state, Kind::Settings, "default", allow);
        let member = state.members.values().next().unwrap().clone();
        for forbidden in [
            "127.0.0.1:9090",
            "127.9.9.9:9999",
            "0.0.0.0:9090",
            "169.254.169.254:80",
            "[::1]:9090",
            "[::]:9090",
            "[fe80::1]:9090",
            "[::ffff:127.0.0.1]:9090",
            "[::ffff:7f00:1]:9090",
            "[0:0:0:0:0:0:0:1]:9090",
            "localhost:9090",
            "LocalHost.:9090",
            "a.localhost:9090",
            "localhost.localdomain:9090",
            "127.1:9090",
            "2130706433:9090",
            "0x7f.0x1:9090",
            "0177.0.0.1:9090",
            "0:9090",
            "http://127.0.0.1:9090/federate?match[]=x",
            "http://user@web-1:9090/",
            "http://127.0.0.1\\@web-1/",
            "gopher://web-1/",
            "127.0.0.1",
            &format!("{}:9100", member.address),
            &format!("{}:9100", member.name.to_uppercase()),
        ] {
            assert_eq!(error_codes(&state, forbidden), ["WK-1028"], "{forbidden}");
        }
        for allowed in [
            "web-1:9100",
            "10.1.2.3:9100",
            "[2001:db8::1]:9100",
            "https://shop.example/a?b=c",
            "127.0.0.1:9999",
        ] {
            assert_eq!(error_codes(&state, allowed), Vec::<String>::new(), "{allowed}");
        }
    }

    #[test]
    fn an_address_of_another_project_is_refused_however_it_is_written() {
        let mut state = fixture::cluster(1);
        let theirs = json!({"job": "node", "project": "bank", "targets": ["Vault:9100", "[2001:db8::1]:9100"]});
        fixture::put(&mut state, Kind::Target, "theirs", theirs);
        let own = json!({"job": "node", "project": "shop", "targets": ["till:9100"]});
        fixture::put(&mut state, Kind::Target, "own", own);
        let body_check = json!({"job": "node", "project": "shop", "targets": ["http://vault:9100/metrics"], "check": {"contains": "x"}});
        assert_eq!(errors(&state, &declared("new", body_check))[0].1, "WK-1029");
        for taken in ["vault:9100", "VAULT.:9100", "[2001:DB8:0::1]:9100"] {
            assert_eq!(error_codes(&state, taken), ["WK-1029"], "{taken}");
        }
        let url = |project, url| json!({"job": "app", "project": project, "targets": [url], "scrape": {}});
        fixture::put(&mut state, Kind::Target, "url", url("bank", "https://gateway/bank/metrics"));
        for taken in ["http://vault:9100/x", "https://Gateway:443//bank/metrics?a=1"] {
            assert_eq!(errors(&state, &declared("new", url("shop", taken)))[0].1, "WK-1029");
        }
        for free in ["vault:9101", "till:9100"] {
            assert_eq!(error_codes(&state, free), Vec::<String>::new(), "{free}");
        }
    }

    #[test]
    fn reserved_labels_are_refused_unless_already_stored() {
        let mut state = fixture::cluster(1);
        let labels = json!({"__metrics_path__": "/m", "rack": "a"});
        let spec = |labels: &Value| json!({"job": "node", "project": "shop", "targets": ["127.0.0.1:80"], "labels": labels});
        fixture::put(&mut state, Kind::Target, "old", spec(&labels));
        let mut other = labels.clone();
        other["rack"] = json!("b");
        assert_eq!(errors(&state, &declared("old", spec(&other))), []);
        other["__metrics_path__"] = json!("/probe");
        let refused = |path: &str| (format!("target/old/spec/{path}"), "WK-1028".to_owned());
        let found = errors(&state, &declared("old", spec(&other)));
        assert_eq!(found, [refused("labels/__metrics_path__")]);
        let mut moved = spec(&labels);
        let mut with_post_check = spec(&labels);
        with_post_check["check"] = json!({"method": "POST"});
        assert!(errors(&state, &declared("old", with_post_check)).contains(&refused("targets/0")));
        moved["job"] = json!("other");
        let found = errors(&state, &declared("old", moved));
        assert_eq!(found, [refused("labels/__metrics_path__"), refused("targets/0")]);
        for name in ["__param_target", "__scheme__", "__scrape_interval__", "instance", "job"] {
            let mut labels = json!({});
            labels[name] = json!("x");
            let mut spec = spec(&labels);
            spec["targets"] = json!(["web-1:9100"]);
            let found = errors(&state, &declared("new", spec));
            assert_eq!(found.len(), 1, "{name}: {found:?}");
        }
    }
}
