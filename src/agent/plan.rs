//! What a host is told to run, and the paths on which it asks.

use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize, Serializer};
use sha2::{Digest as _, Sha256};
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_base::redact::Secret;
use watchkeep_bundle::{Arch, Item};
use watchkeep_model::spec::{AGENT_PROGRAMS, CHECK_PARAMETER, HOST_EXPORTER};

/// `GET`: the plan, held back while it is the one in `If-None-Match`. `?arch=amd64&declared=true`
pub(super) const PLAN: &str = "/host/v1/plan";
/// `POST` with the public key: a new certificate for it.
pub(super) const CERTIFICATE: &str = "/host/v1/certificate";
/// In responses: the id of the cluster, which a restore changes.
pub(super) const CLUSTER_HEADER: &str = "x-wk-cluster";
/// In responses: the tag of the CAs that the node trusts, which a replacement changes.
pub(super) const TRUST_HEADER: &str = "x-wk-trust";
/// `POST` of a [`Report`](watchkeep_model::host::Report): how the host is.
pub(super) const REPORT: &str = "/host/v1/report";
/// `GET`: the time of the node that answers, for comparing clocks.
pub(super) const CLOCK: &str = "/host/v1/clock";

/// All that a host runs.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Plan {
    /// By name; without a program where the node that answers has none for this machine: what runs
    /// goes on then.
    pub(super) exporters: BTreeMap<String, Option<Item>>,
    /// What people declared, by the name of the object. `None` = nobody asked, or a node answers that
    /// does not know yet: what runs goes on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) declared: Option<BTreeMap<String, Order>>,
    /// It is scraped through tunnels.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) outbound: bool,
}

/// An exporter that somebody declared, as one host is to run it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Order {
    /// Name of the program in the bundles.
    pub(super) program: String,
    /// The build for this machine.
    pub(super) item: Option<Item>,
    /// On loopback; none = a free one.
    pub(super) port: Option<u16>,
    /// Flags without hyphens; an empty value is a switch.
    pub(super) parameters: BTreeMap<String, String>,
    pub(super) environment: BTreeMap<String, String>,
    /// Secrets in files, by the flag that names the file.
    pub(super) files: BTreeMap<String, Hidden>,
    /// Secrets in variables.
    pub(super) variables: BTreeMap<String, Hidden>,
    /// Where it answers for other machines, if it asks any.
    pub(super) asks: Option<String>,
    /// Why it cannot be run as it was declared: what runs goes on.
    pub(super) trouble: Option<String>,
}

impl Order {
    /// What holds once this was told: a host that can follow it no more goes on with what it had.
    pub(super) fn after(self, known: Option<&Self>) -> Self {
        let had = known.filter(|known| known.item.is_some() && known.program == self.program);
        match (self.trouble.is_some(), had) {
            (true, Some(known)) => Self { trouble: self.trouble, ..known.clone() },
            (true, None) => Self { item: None, ..self },
            (false, _) => self,
        }
    }

    /// The name of the host's own check, if it is one.
    pub(super) fn check(&self) -> Option<&str> {
        let name = self.parameters.get(CHECK_PARAMETER)?;
        AGENT_PROGRAMS.contains(&self.program.as_str()).then_some(name)
    }

    /// All secrets in it.
    pub(super) fn secrets(&self) -> impl Iterator<Item = &Hidden> {
        self.files.values().chain(self.variables.values())
    }
}

/// The value of a secret on its way to the host that needs it, and in that host's own file. It is
/// printed nowhere.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(from = "String")]
pub(super) struct Hidden(pub(super) Secret<String>);

impl From<String> for Hidden {
    fn from(value: String) -> Self {
        Self(Secret::new(value))
    }
}

impl Serialize for Hidden {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.0.expose())
    }
}

impl PartialEq for Hidden {
    fn eq(&self, other: &Self) -> bool {
        self.0.expose() == other.0.expose()
    }
}

impl Eq for Hidden {}

impl Plan {
    /// For a machine of this architecture, from the programs that a node has, the first of each unless `versions`
    /// names another. `orders` are those that were declared for it.
    pub(super) fn of(
        programs: &[Item],
        arch: Arch,
        versions: &BTreeMap<String, String>,
        orders: Option<&BTreeMap<String, Arc<Order>>>,
    ) -> Self {
        let build = |name: &str| {
            let fits =
                |item: &&Item| item.name.as_str() == name && [arch, Arch::Any].contains(&item.arch);
            let all = || programs.iter().filter(fits);
            let wanted = versions.get(name);
            let named = all().find(|item| wanted == Some(&item.version));
            named.or_else(|| all().next()).cloned()
        };
        let order = |(name, order): (&String, &Arc<Order>)| {
            let (item, program) = (build(&order.program), &order.program);
            let missing = || {
                format!(
                    "no bundle contains {program} for {arch}; import one that does, unless it is being downloaded"
                )
            };
            let is_missing = item.is_none() && order.check().is_none();
            let trouble = order.trouble.clone().or_else(|| is_missing.then(missing));
            (name.clone(), Order { item, trouble, ..Order::clone(order) })
        };
        Self {
            exporters: BTreeMap::from([(HOST_EXPORTER.to_owned(), build(HOST_EXPORTER))]),
            declared: orders.map(|orders| orders.iter().map(order).collect()),
            outbound: false,
        }
    }

    /// For a host that is declared no more.
    pub(super) fn nothing() -> Self {
        Self { declared: Some(BTreeMap::new()), ..Self::default() }
    }

    /// Names this very plan, as an entity tag.
    pub(super) fn tag(&self) -> String {
        let text = serde_json::to_vec(self).unwrap_or_default();
        format!("\"{}\"", HEXLOWER.encode(&Sha256::digest(text)[..16]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_bundle::manifest::{Install, ItemKind, Source};

    fn order(variable: &str, trouble: Option<&str>) -> Order {
        let variables = BTreeMap::from([("REDIS_PASSWORD".to_owned(), variable.to_owned().into())]);
        let trouble = trouble.map(str::to_owned);
        Order { program: "redis_exporter".into(), variables, trouble, ..Order::default() }
    }

    #[test]
    fn a_plan_says_no_more_to_an_agent_that_does_not_ask() {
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
        let orders = BTreeMap::from([("redis".to_owned(), Arc::new(order("hunter2", None)))]);
        let plan = Plan::of(&[], Arch::Amd64, &BTreeMap::new(), Some(&orders));
        let sent = serde_json::to_string(&plan).unwrap();
        assert_eq!(serde_json::from_str::<Plan>(&sent).unwrap(), plan);
        assert!(sent.contains("hunter2") && !format!("{plan:?}").contains("hunter2"));
        let trouble = plan.declared.unwrap()["redis"].trouble.clone().unwrap();
        assert!(trouble.starts_with("no bundle contains redis_exporter for amd64; import one"));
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
        let orders = BTreeMap::from([("redis".to_owned(), Arc::new(order("", None)))]);
        let told = |named: &str| {
            let versions = [("redis_exporter".to_owned(), named.to_owned())].into();
            let programs = [item("2"), item("1")];
            let plan = Plan::of(&programs, Arch::Amd64, &versions, Some(&orders));
            plan.declared.unwrap()["redis"].item.clone().unwrap().version
        };
        assert_eq!([told("1"), told("2"), told("gone")], ["1", "2", "2"]);
    }

    #[test]
    fn what_cannot_be_followed_leaves_what_runs() {
        let item = item("1");
        let known = Order { item: Some(item), ..order("old", None) };
        let (bad, good) = (order("", Some("no value")), order("new", None));
        let after = bad.clone().after(Some(&known));
        assert_eq!(
            (&after.variables, after.trouble.as_deref()),
            (&known.variables, Some("no value"))
        );
        assert_eq!(bad.clone().after(None), bad);
        assert_eq!(good.clone().after(Some(&known)), good);
        let other = Order { program: "own_exporter".into(), ..bad.clone() };
        assert_eq!(other.clone().after(Some(&known)), other);
    }
}
