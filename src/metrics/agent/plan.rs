//! The plan of what a host runs, and the endpoints that hosts call.

use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize, Serializer};
use sha2::{Digest as _, Sha256};
use std::{collections::BTreeMap, net::IpAddr, sync::Arc};
use watchkeep_base::redact::Secret;
use watchkeep_bundle::{Arch, Item};
use watchkeep_model::{
    host::ContainerAddress,
    spec::{
        AGENT_PROGRAMS, APPLICATION_PROGRAM, CHECK_PARAMETER, CONTAINER_PARAMETER, HOST_EXPORTER,
    },
};

/// `GET`: the plan. Long-polls while it matches `If-None-Match`. `?arch=amd64&declared=true`
pub(super) const PLAN: &str = "/host/v1/plan";
/// `POST` with the public key: a new certificate for it.
pub(super) const CERTIFICATE: &str = "/host/v1/certificate";
/// In responses: the id of the cluster, which a restore changes.
pub(super) const CLUSTER_HEADER: &str = "x-wk-cluster";
/// In responses: the tag of the CAs that the node trusts, which a replacement changes.
pub(super) const TRUST_HEADER: &str = "x-wk-trust";
/// `POST` of a [`Report`](watchkeep_model::host::Report).
pub(super) const REPORT: &str = "/host/v1/report";
/// `POST` of the host's addresses: a [`Confirmation`].
pub(super) const CONFIRMATION: &str = "/host/v1/confirmation";
/// `GET`: the node's time, for comparing clocks.
pub(super) const CLOCK: &str = "/host/v1/clock";

/// Everything that a host must run.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Plan {
    /// By name. `None` if the responding node has no build for this machine; the running one is then kept.
    pub(super) exporters: BTreeMap<String, Option<Item>>,
    /// Declared exporters by object name. `None` if the agent did not request them or the node does not support them;
    /// the running ones are then kept.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) declared: Option<BTreeMap<String, Assignment>>,
    /// The host is scraped through tunnels.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) outbound: bool,
    /// The address that its certificate must be valid for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) address: Option<IpAddr>,
}

/// A node's response to the installer.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Confirmation {
    /// Of the host.
    pub(super) name: String,
    /// Why the machine is not monitored, and what to do.
    pub(super) problem: Option<String>,
}

/// A declared exporter, as one host must run it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Assignment {
    /// Name of the program in the bundles.
    pub(super) program: String,
    /// The build for this machine.
    pub(super) item: Option<Item>,
    /// On loopback; `None` = any free port.
    pub(super) port: Option<u16>,
    /// Flags without hyphens; an empty value is a switch.
    pub(super) parameters: BTreeMap<String, String>,
    pub(super) environment: BTreeMap<String, String>,
    /// Secrets in files, by the flag that names the file.
    pub(super) files: BTreeMap<String, SecretValue>,
    /// Secrets in variables.
    pub(super) variables: BTreeMap<String, SecretValue>,
    /// The path at which it probes other machines, if it does.
    #[serde(rename = "asks")]
    pub(super) probe_path: Option<String>,
    /// Why it cannot run as declared; the running process is then kept.
    #[serde(rename = "trouble")]
    pub(super) error: Option<String>,
}

impl Assignment {
    /// The assignment that takes effect: if this one cannot be followed, the host keeps the previous one.
    pub(super) fn or_previous(self, previous: Option<&Self>) -> Self {
        let previous = previous.filter(|it| it.item.is_some() && it.program == self.program);
        match (self.error.is_some(), previous) {
            (true, Some(previous)) => Self { error: self.error, ..previous.clone() },
            (true, None) => Self { item: None, ..self },
            (false, _) => self,
        }
    }

    /// The name of the host's own check, if it is one.
    pub(super) fn check(&self) -> Option<&str> {
        let name = self.parameters.get(CHECK_PARAMETER)?;
        self.is_built_in().then_some(name)
    }

    /// Whether it runs within the agent.
    pub(super) fn is_built_in(&self) -> bool {
        AGENT_PROGRAMS.contains(&self.program.as_str())
    }

    /// The service that the agent scrapes for it, if it is an application.
    pub(super) fn application(&self) -> Option<&str> {
        let name = self.parameters.get(CONTAINER_PARAMETER)?;
        (self.program == APPLICATION_PROGRAM).then_some(name.as_str())
    }

    pub(super) fn container_address(&self) -> Option<ContainerAddress> {
        let mut values = self.parameters.values().chain(self.environment.values());
        values.find_map(|it| ContainerAddress::within(it))
    }

    pub(super) fn secrets(&self) -> impl Iterator<Item = &SecretValue> {
        self.files.values().chain(self.variables.values())
    }
}

/// A secret's value, as sent to the host that needs it and stored in that host's file. It is never printed.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(from = "String")]
pub(super) struct SecretValue(pub(super) Secret<String>);

impl From<String> for SecretValue {
    fn from(value: String) -> Self {
        Self(Secret::new(value))
    }
}

impl Serialize for SecretValue {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.0.expose())
    }
}

impl PartialEq for SecretValue {
    fn eq(&self, other: &Self) -> bool {
        self.0.expose() == other.0.expose()
    }
}

impl Eq for SecretValue {}

impl Plan {
    /// The plan for a machine of this architecture. It uses the first build of each program in `programs`, unless
    /// `versions` names another. `assignments` are the exporters declared for the host.
    pub(super) fn of(
        programs: &[Item],
        arch: Arch,
        versions: &BTreeMap<String, String>,
        assignments: Option<&BTreeMap<String, Arc<Assignment>>>,
    ) -> Self {
        let build = |name: &str| {
            let fits =
                |item: &&Item| item.name.as_str() == name && [arch, Arch::Any].contains(&item.arch);
            let all = || programs.iter().filter(fits);
            let wanted = versions.get(name);
            let named = all().find(|item| wanted == Some(&item.version));
            named.or_else(|| all().next()).cloned()
        };
        let assignment = |(name, assignment): (&String, &Arc<Assignment>)| {
            let item = build(&assignment.program);
            let program = &assignment.program;
            let missing = || {
                format!(
                    "no bundle contains {program} for {arch}; import one that does, unless it is being downloaded"
                )
            };
            let is_missing = item.is_none() && !assignment.is_built_in();
            let error = assignment.error.clone().or_else(|| is_missing.then(missing));
            (name.clone(), Assignment { item, error, ..Assignment::clone(assignment) })
        };
        Self {
            exporters: BTreeMap::from([(HOST_EXPORTER.to_owned(), build(HOST_EXPORTER))]),
            declared: assignments.map(|assignments| assignments.iter().map(assignment).collect()),
            outbound: false,
            address: None,
        }
    }

    /// The plan of a deleted host, which runs nothing.
    pub(super) fn nothing() -> Self {
        Self { declared: Some(BTreeMap::new()), ..Self::default() }
    }

    /// The plan's entity tag.
    pub(super) fn tag(&self) -> String {
        let text = serde_json::to_vec(self).unwrap_or_default();
        format!("\"{}\"", HEXLOWER.encode(&Sha256::digest(text)[..16]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_bundle::manifest::{Install, ItemKind, Source};

    fn assignment(variable: &str, error: Option<&str>) -> Assignment {
        let variables = BTreeMap::from([("REDIS_PASSWORD".to_owned(), variable.to_owned().into())]);
        let error = error.map(str::to_owned);
        Assignment { program: "redis_exporter".into(), variables, error, ..Assignment::default() }
    }

    #[test]
    fn declared_exporters_are_omitted_unless_requested() {
        let plan = Plan::of(&[], Arch::Amd64, &BTreeMap::new(), None);
        assert_eq!(
            serde_json::to_string(&plan).unwrap(),
            r#"{"exporters":{"node_exporter":null}}"#
        );
        let old: Plan = serde_json::from_str(r#"{"exporters":{}}"#).unwrap();
        assert_eq!(old.declared, None);
    }

    #[test]
    fn secrets_arrive_and_are_printed_nowhere() {
        let assignments =
            BTreeMap::from([("redis".to_owned(), Arc::new(assignment("hunter2", None)))]);
        let plan = Plan::of(&[], Arch::Amd64, &BTreeMap::new(), Some(&assignments));
        let sent = serde_json::to_string(&plan).unwrap();
        assert_eq!(serde_json::from_str::<Plan>(&sent).unwrap(), plan);
        assert!(sent.contains("hunter2") && !format!("{plan:?}").contains("hunter2"));
        let error = plan.declared.unwrap()["redis"].error.clone().unwrap();
        assert!(error.starts_with("no bundle contains redis_exporter for amd64; import one"));
    }

    fn item(version: &str) -> Item {
        Item {
            name: "redis_exporter".parse().unwrap(),
            version: version.into(),
            arch: Arch::Any,
            kind: ItemKind::Exporter,
            size: 1,
            sha256: "ab".into(),
            licence: "MIT".into(),
            source: Source::Path { file: "x".into() },
            path: String::new(),
            install: Install::default(),
        }
    }

    #[test]
    fn a_host_gets_the_version_that_is_named_for_it_where_there_is_one() {
        let assignments = BTreeMap::from([("redis".to_owned(), Arc::new(assignment("", None)))]);
        let chosen_version = |named: &str| {
            let versions = [("redis_exporter".to_owned(), named.to_owned())].into();
            let programs = [item("2"), item("1")];
            let plan = Plan::of(&programs, Arch::Amd64, &versions, Some(&assignments));
            plan.declared.unwrap()["redis"].item.clone().unwrap().version
        };
        assert_eq!(
            [chosen_version("1"), chosen_version("2"), chosen_version("gone")],
            ["1", "2", "2"]
        );
    }

    #[test]
    fn a_broken_assignment_keeps_the_previous_one() {
        let item = item("1");
        let previous_assignment = Assignment { item: Some(item), ..assignment("old", None) };
        let bad = assignment("", Some("no value"));
        let good = assignment("new", None);
        let kept = bad.clone().or_previous(Some(&previous_assignment));
        assert_eq!(
            (&kept.variables, kept.error.as_deref()),
            (&previous_assignment.variables, Some("no value"))
        );
        assert_eq!(bad.clone().or_previous(None), bad);
        assert_eq!(good.clone().or_previous(Some(&previous_assignment)), good);
        let other = Assignment { program: "own_exporter".into(), ..bad.clone() };
        assert_eq!(other.clone().or_previous(Some(&previous_assignment)), other);
    }
}
