//! Where a service's exporter runs: on hosts, or on the nodes.

use super::{Field, FieldKind, InputValue, Pack};
use serde::Deserialize as _;
use serde_json::Value;
use std::{collections::BTreeMap, net::IpAddr};
use watchkeep_model::{
    Kind, cluster::DeclaredState, host::CONTAINER_DOMAIN, monitor::host_of, spec::Exporter,
};

/// The flag that stands instead of the hosts.
pub(super) const CENTRAL: &str = "central";
/// The field with the server's address.
pub(super) const ADDRESS: &str = "address";
const LOOPBACK: &str = "127.0.0.1";
const NODE: &str = "${node}";

type Values = BTreeMap<String, InputValue>;

impl Pack {
    /// Whether its exporter can run on the nodes.
    #[must_use]
    pub fn offers_central(&self) -> bool {
        self.movable_hosts().is_some()
    }

    fn movable_hosts(&self) -> Option<&Field> {
        self.fields
            .iter()
            .find(|it| it.kind == FieldKind::Hosts && it.or.as_deref() == Some(CENTRAL))
    }

    /// The address of the server, or of the first device.
    #[must_use]
    pub fn address(&self, values: &Values) -> Option<String> {
        let field =
            self.fields.iter().find(|it| it.name == ADDRESS || it.kind == FieldKind::List)?;
        match values.get(&field.name)? {
            InputValue::One(text) if field.kind != FieldKind::List => Some(text.trim().to_owned()),
            list => list.clone().texts().into_iter().next(),
        }
    }

    /// An address that only names a machine gets the scheme, port and path of the default.
    pub fn complete_address(&self, values: &mut Values) {
        let default = self.field(ADDRESS).filter(|it| it.default != LOOPBACK);
        let Some((before, after)) = default.and_then(|it| it.default.split_once(LOOPBACK)) else {
            return;
        };
        let Some(InputValue::One(address)) = values.get_mut(ADDRESS) else { return };
        let machine = address.trim().trim_matches(['[', ']']);
        let is_name = machine.chars().all(|c| c.is_alphanumeric() || ".-_".contains(c));
        if machine.parse::<IpAddr>().is_ok_and(|it| it.is_ipv6()) {
            *address = format!("{before}[{machine}]{after}");
        } else if is_name && !machine.is_empty() {
            *address = format!("{before}{machine}{after}");
        }
    }

    /// For a new form that names no place: the host that has the address, or else the nodes.
    pub fn fill_place(&self, values: &mut Values, state: &DeclaredState) {
        let Some((hosts, address)) = self.movable_hosts().zip(self.address(values)) else { return };
        let machine = host_of(&address).to_lowercase();
        let is_local = ["", "localhost"].contains(&machine.as_str())
            || machine.ends_with(CONTAINER_DOMAIN)
            || machine.parse::<IpAddr>().is_ok_and(|it| it.is_loopback());
        if is_local || is_filled(values, &hosts.name) || is_filled(values, CENTRAL) {
            return;
        }
        let host = state
            .of(Kind::Host)
            .find(|it| it.name.as_str() == machine || it.spec["address"] == machine);
        let (field, value) =
            host.map_or((CENTRAL, "true"), |it| (hosts.name.as_str(), it.name.as_str()));
        values.insert(field.to_owned(), InputValue::One(value.to_owned()));
    }

    /// For a change that names one place: clears the other.
    pub(super) fn clear_other_place(&self, change: &mut Values) {
        let Some(hosts) = self.movable_hosts() else { return };
        let other = match change.get(CENTRAL) {
            Some(InputValue::One(flag)) if flag == "true" => hosts.name.as_str(),
            _ if is_filled(change, &hosts.name) => CENTRAL,
            _ => return,
        };
        change.entry(other.to_owned()).or_insert(InputValue::One(String::new()));
    }

    /// What gives these nodes access to the server. `${user}` is left for the form to fill in.
    #[must_use]
    pub fn account_for(&self, nodes: &[IpAddr]) -> String {
        let for_node = |line: &str, node: &IpAddr| {
            let bits = if node.is_ipv4() { "32" } else { "128" };
            line.replace(NODE, &node.to_string()).replace("${bits}", bits)
        };
        let lines = self.account.lines().flat_map(|line| match line.contains(NODE) {
            true => nodes.iter().map(|node| for_node(line, node)).collect::<Vec<_>>(),
            false => vec![line.to_owned()],
        });
        lines.collect::<Vec<_>>().join("\n")
    }
}

fn is_filled(values: &Values, field: &str) -> bool {
    values.get(field).is_some_and(|it| !it.is_empty())
}

/// Sets `moved_from` in an exporter that moves between one host and the nodes. Any other move starts new series.
pub(super) fn keep_identity(before: &Value, after: &mut Value) {
    let (Ok(old), Ok(new)) = (Exporter::deserialize(before), Exporter::deserialize(&*after)) else {
        return;
    };
    let has_moved = old.central != new.central || old.hosts != new.hosts;
    let Some(spec) = after.as_object_mut().filter(|_| has_moved) else { return };
    spec.remove("moved_labels");
    let first = old.series_host(old.hosts.first().map(String::as_str));
    let is_back = first == new.hosts.first().map(String::as_str);
    if old.central != new.central && old.has_one_place() && new.has_one_place() && !is_back {
        spec.insert("moved_from".to_owned(), first.unwrap_or_default().into());
    } else {
        spec.remove("moved_from");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bare_machine_gets_the_usual_port() {
        let form = |address: &str| {
            Values::from([(ADDRESS.to_owned(), InputValue::One(address.to_owned()))])
        };
        for (pack, given, expected) in [
            ("mysqld", "192.0.2.61", "192.0.2.61:3306"),
            ("mysqld", "db:3307", "db:3307"),
            ("mysqld", "", ""),
            ("postgres", "fd00::1", "[fd00::1]:5432"),
            ("kafka", "[fd00::1]:1", "[fd00::1]:1"),
            ("mongodb", "db", "mongodb://db:27017"),
            ("elasticsearch", "https://db", "https://db"),
        ] {
            let mut values = form(given);
            crate::built_in::get(pack).unwrap().complete_address(&mut values);
            assert_eq!(values, form(expected));
        }
    }
}
