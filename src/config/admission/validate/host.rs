//! Hosts. They may have any labels, but dimension labels decide who is notified, so a typo in one would
//! send a host's alerts to the wrong people.

use super::{Code, Findings, labels};
use std::{collections::BTreeSet, net::IpAddr};
use watchkeep_model::{
    HostId, Kind,
    cluster::DeclaredState,
    label::{DIMENSIONS, Labels},
    spec::Host,
};

pub(super) fn check(host: &Host, own: &Labels, state: &DeclaredState, findings: &mut Findings) {
    let agent = host.agent.parse::<HostId>().map(drop);
    findings.check("agent", Code::BadValue, agent.map_err(|error| error.to_string()));
    let address = host.address.parse::<IpAddr>().map(drop);
    let hint = |_| "is not an IP address like 10.0.0.21".to_owned();
    findings.check("address", Code::BadValue, address.map_err(hint));
    if host.port == 0 {
        findings.spec("port", Code::BadValue, "must be 1 to 65535");
    }
    let project = own.get("project").map(|name| state.project_labels(name)).unwrap_or_default();
    for (name, value) in own.iter().filter(|(name, _)| DIMENSIONS.contains(&name.as_str())) {
        let outcome = match project.get(name) {
            Some(of_project) if of_project == value => Ok(()),
            Some(_) => labels::is_free(name, &project),
            None => is_declared(name, value, state),
        };
        if let Err(message) = outcome {
            findings.object(&format!("labels/{name}"), Code::Label, message);
        }
    }
}

/// Whether a dimension has this value anywhere.
fn is_declared(name: &str, value: &str, state: &DeclaredState) -> Result<(), String> {
    let kind = match name {
        "project" => Kind::Project,
        "department" => Kind::Department,
        "owner" => Kind::Contact,
        _ => {
            let values = state.of(Kind::Project).filter_map(|project| project.spec[name].as_str());
            let values: BTreeSet<&str> = values.collect();
            if values.contains(value) {
                return Ok(());
            }
            let known: Vec<&str> = values.into_iter().take(10).collect();
            return Err(match known.join(", ").as_str() {
                "" => {
                    format!("no project has a `{name}`: set it in the project's own settings first")
                }
                known => format!("no project has the `{name}` \"{value}\"; there are: {known}"),
            });
        }
    };
    match state.get(kind, value) {
        Some(_) => Ok(()),
        None => Err(format!("there is no {kind} `{value}`")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::{fixture, resource::Key};

    fn invalid_labels(own: &[(&str, &str)]) -> Vec<String> {
        let mut state = fixture::empty();
        fixture::shop(&mut state);
        let host = json!({"agent": "0".repeat(32), "address": "10.0.0.21"});
        let own = own.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        let key = Key { kind: Kind::Host, name: "db-1".parse().unwrap() };
        let mut findings = Findings::of(&key);
        let host = serde_json::from_value(host).unwrap();
        check(&host, &own.collect(), &state, &mut findings);
        let errors = findings.into_errors().into_iter();
        errors.map(|error| error.path.replace("host/db-1/labels/", "")).collect()
    }

    #[test]
    fn a_dimension_must_have_a_declared_value() {
        for good in [
            &[("role", "anything")][..],
            &[("project", "web")],
            &[("project", "web"), ("environment", "production"), ("owner", "ann")],
            &[("project", "infra"), ("environment", "production"), ("department", "retail")],
        ] {
            assert_eq!(invalid_labels(good), [""; 0], "{good:?}");
        }
        for (bad, name) in [
            ([("project", "wbe")], "project"),
            ([("department", "web")], "department"),
            ([("owner", "bob")], "owner"),
            ([("environment", "prd")], "environment"),
            ([("module", "cart")], "module"),
        ] {
            assert_eq!(invalid_labels(&bad), [name]);
        }
    }

    #[test]
    fn a_host_does_not_contradict_its_project() {
        let other = [("project", "web"), ("department", "logistics")];
        assert_eq!(invalid_labels(&other), ["department"]);
    }
}
