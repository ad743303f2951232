//! Devices and virtual machines as NetBox's API lists them.

use super::{List, entry::Entry};
use crate::form::{find, get, list};
use watchkeep_admission::document::raw::{Raw, RawValue};

const ADDRESSES: [&str; 3] = ["primary_ip", "primary_ip4", "primary_ip6"];
/// Fields that become labels. Before version 3.6, a device had `device_role`.
const LABELS: [(&str, &str); 7] = [
    ("site", "site"),
    ("rack", "rack"),
    ("device_role", "role"),
    ("role", "role"),
    ("tenant", "tenant"),
    ("platform", "platform"),
    ("cluster", "cluster"),
];

/// Reads a response of the API, or its `results` alone; `None` for anything else.
pub(super) fn devices(document: &Raw, by_name: bool) -> Option<List> {
    let devices = match &document.value {
        RawValue::List(devices) => &devices[..],
        _ => list(document, "results"),
    };
    let is_device = |device: &Raw| {
        let mut addresses = ADDRESSES.iter().filter_map(|key| find(device, key));
        addresses.next().is_some_and(|it| matches!(it.value, RawValue::Null | RawValue::Map(_)))
    };
    if devices.is_empty() || !devices.iter().all(is_device) {
        return None;
    }
    let mut entries = Vec::new();
    let mut notes = Vec::new();
    for device in devices {
        match entry(device, by_name) {
            Ok(entry) => entries.push(entry),
            Err(reason) => {
                let name = get(device, "name").unwrap_or_else(|| "a device".to_owned());
                notes.push((device.place.0, format!("{name} is left out: {reason}")));
            }
        }
    }
    if get(document, "next").is_some() {
        let page = devices.len();
        let all = get(document, "count").unwrap_or_default();
        let fault = format!(
            "this is one page, with {page} of {all} devices: request all of them with `?limit=0`"
        );
        entries.push(Entry { line: document.place.0, fault: Some(fault), ..Entry::default() });
    }
    Some((entries, notes))
}

fn entry(device: &Raw, by_name: bool) -> Result<Entry, String> {
    let nested = |key: &str, field: &str| get(find(device, key)?, field);
    if let Some(status) = nested("status", "value").filter(|status| status != "active") {
        return Err(format!("its status is {status}"));
    }
    let address = ADDRESSES.iter().find_map(|key| nested(key, "address"));
    let address = address.ok_or("it has no primary IP address")?;
    // With its prefix length, the lower address of a /31 would be read as a network.
    let ip = address.split('/').next().unwrap_or_default();
    let ip = if ip.contains(':') { format!("[{ip}]") } else { ip.to_owned() };
    let mut entry = Entry::of_host(device.place.0, get(device, "name"), ip, by_name);
    let label = |(key, label): &(&str, &str)| Some(((*label).to_owned(), nested(key, "name")?));
    entry.labels.extend(LABELS.iter().filter_map(label));
    Ok(entry)
}
