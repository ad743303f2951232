//! The hosts of a Zabbix export. Its ports are those of Zabbix's agent, which has no metrics for us.

use super::{List, entry::Entry};
use crate::form::{get, list};
use std::net::IpAddr;
use watchkeep_admission::document::raw::Raw;

/// Reads what is below `zabbix_export`. Exports since version 4.4 have words for numbers, and omit
/// default values.
pub(super) fn hosts(export: &Raw, by_name: bool) -> List {
    let hosts = list(export, "hosts");
    let Some(first) = hosts.first() else {
        let message = "this Zabbix export has no hosts; its templates are not imported";
        return (Vec::new(), vec![(0, message.to_owned())]);
    };
    let message = "of hosts from Zabbix, the name, the address and the first group are imported";
    let mut entries = Vec::new();
    let mut notes = vec![(first.place.0, message.to_owned())];
    for host in hosts {
        let line = host.place.0;
        let name = get(host, "host").unwrap_or_default();
        let interface = list(host, "interfaces").iter().min_by_key(|interface| {
            (!is_agent(interface), is_one_of(interface, "default", ["0", "NO"]))
        });
        let address = if is_one_of(host, "status", ["1", "DISABLED"]) {
            Err("it is disabled in Zabbix")
        } else {
            interface.ok_or("it has no interface").and_then(address)
        };
        match address {
            Err(reason) => notes.push((line, format!("{name} is left out: {reason}"))),
            Ok(address) => {
                if !interface.is_some_and(is_agent) {
                    let advice =
                        "if it runs no exporter, monitor it with the pack `snmp` or `icmp`";
                    notes.push((line, format!("{name} has no agent in Zabbix: {advice}")));
                }
                let mut entry = Entry::of_host(line, Some(name), address, by_name);
                let group = list(host, "groups").first().and_then(|group| get(group, "name"));
                entry.labels.extend(group.map(|group| ("group".to_owned(), group)));
                entries.push(entry);
            }
        }
    }
    (entries, notes)
}

fn address(interface: &Raw) -> Result<String, &'static str> {
    let field = |key| get(interface, key).filter(|text| !text.is_empty());
    let name = field("dns").filter(|_| is_one_of(interface, "useip", ["0", "NO"]));
    let is_local = |address: &String| {
        address == "localhost" || address.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
    };
    // The default of `ip` is 127.0.0.1.
    let address = name.or_else(|| field("ip")).filter(|address| !is_local(address));
    address.ok_or("its address is that of the Zabbix server itself; add it with its real address")
}

fn is_agent(interface: &Raw) -> bool {
    get(interface, "type").is_none() || is_one_of(interface, "type", ["1", "ZABBIX"])
}

fn is_one_of(value: &Raw, key: &str, texts: [&str; 2]) -> bool {
    get(value, key).is_some_and(|text| texts.contains(&text.as_str()))
}
