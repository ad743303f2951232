//! A list without headings: one or several hosts per line, possibly among other text.

use super::{
    Notes,
    address::{endpoints, looks_like_address, port_of, ports_of, tidy, url},
    entry::{Entry, HOST_LABEL, unquoted},
    inventory::{self, Section},
    likeness::LineKind,
    secrets::without_values,
    table::Row,
    words::{bare, is_list, is_word, words},
};
use std::net::IpAddr;
use watchkeep_model::label::is_label_name;

/// A line that may have hosts.
pub(super) struct Line {
    pub(super) number: u32,
    pub(super) words: Vec<String>,
    /// All of its words are separated by commas.
    pub(super) is_list: bool,
    /// Its inventory group.
    pub(super) group: Option<String>,
    /// It is written like a line of a configuration.
    pub(super) is_setting: bool,
}

/// The entries of a text, and notes about the lines that are not entries.
pub(super) fn read(text: &str) -> (Vec<Entry>, Notes) {
    let mut notes = Notes::new();
    let lines = lines(text, &mut notes);
    entries(lines, notes)
}

/// Like [`read`], for rows that are already split into cells.
pub(super) fn of_rows(rows: &[Row]) -> (Vec<Entry>, Notes) {
    let lines = rows.iter().map(|row| row.cells.join("\t").replace('\n', " "));
    let (entries, notes) = read(&lines.collect::<Vec<_>>().join("\n"));
    let line = |number: u32| {
        let at = usize::try_from(number).unwrap_or(0).saturating_sub(1);
        rows.get(at).map_or(number, |row| row.line)
    };
    let entries = entries.into_iter().map(|entry| Entry { line: line(entry.line), ..entry });
    (entries.collect(), notes.into_iter().map(|(number, text)| (line(number), text)).collect())
}

/// The entries of `lines`, and `notes` extended by notes about them.
pub(super) fn entries(lines: Vec<Line>, mut notes: Notes) -> (Vec<Entry>, Notes) {
    let has_addresses =
        lines.iter().any(|line| line.words.iter().any(|word| looks_like_address(word)));
    let is_only = lines.iter().filter(|line| line.words.len() > 1).count() == 1;
    let names = lines.iter().filter(|line| matches!(&line.words[..], [name] if is_word(name)));
    let stands_out = lines.len() > 2 && names.count() == 1;
    let mut entries = Vec::new();
    for line in &lines {
        if line.is_setting {
            let fault = Some("this line is a setting, not a host".to_owned());
            entries.push(Entry { line: line.number, fault, ..Entry::default() });
            continue;
        }
        match wording(line, has_addresses, is_only) {
            Wording::Name(_) if !has_addresses && !stands_out => {}
            Wording::None => {}
            Wording::Name(name) => {
                notes.push((line.number, format!("`{name}` is taken as a host name")));
            }
            Wording::Prose => {
                notes.push((line.number, "this line has no address and is left out".to_owned()));
                continue;
            }
            Wording::Unclear => {
                let fault = "cannot tell which of these words are hosts: write one host per line, \
                             or add column headings";
                let fault = Some(fault.to_owned());
                entries.push(Entry { line: line.number, fault, ..Entry::default() });
                continue;
            }
        }
        for mut entry in of_line(line, &mut notes) {
            if let Some(group) = &line.group {
                entry.labels.entry("group".to_owned()).or_insert_with(|| group.clone());
            }
            entries.push(entry);
        }
    }
    notes.sort_by_key(|(line, _)| *line);
    (entries, notes)
}

fn lines(text: &str, notes: &mut Notes) -> Vec<Line> {
    let mut lines = Vec::new();
    let mut section = Section::None;
    let is_ansible = inventory::is_ansible_inventory(text);
    for (whole, number) in text.lines().zip(1_u32..) {
        let text = bare(whole);
        if text.is_empty() {
            continue;
        }
        if let Some(found) = Section::of(text) {
            section = found;
            continue;
        }
        if section == Section::Other {
            let name = text.split(['=', ':', ' ', '\t']).next().unwrap_or_default();
            let shown: String = name.chars().take(60).collect();
            notes.push((number, format!("`{shown}` is a setting of the inventory, not a host")));
            continue;
        }
        let text = without_values(text);
        let words = words(&text);
        if text.ends_with([':', '：']) && !words.iter().any(|word| looks_like_address(word)) {
            notes.push((number, "this line is a heading, not a host".to_owned()));
        } else if let Some(reason) = not_scraped(&words) {
            notes.push((number, reason));
        } else {
            let is_setting = LineKind::of(whole, &words) == LineKind::Setting;
            let is_list = is_list(&text);
            let group = section.group();
            lines.push(Line { number, words, is_list, group, is_setting });
        }
    }
    if section != Section::None || is_ansible {
        inventory::remove_ssh_ports(&mut lines, is_ansible, notes);
    }
    if section == Section::None { lines } else { inventory::merged(lines, notes) }
}

/// A note if this is a standard `/etc/hosts` line that is not another machine.
fn not_scraped(words: &[String]) -> Option<String> {
    let [first, others @ ..] = words else { return None };
    // `fe80::1%lo0` has a zone, so it is local to one interface.
    let (ip, has_zone) = first.split_once('%').map_or((first.as_str(), false), |it| (it.0, true));
    let ip: IpAddr = ip.parse().ok()?;
    let is_own = has_zone
        || ip.is_loopback()
        || ip.is_multicast()
        || ip.is_unspecified()
        || first == "255.255.255.255"
        || first.eq_ignore_ascii_case("fe00::0");
    let has_names = !others.is_empty()
        && others.iter().all(|it| it.parse::<u16>().is_err() && !it.contains(['=', ':']));
    (is_own && has_names).then(|| {
        format!("{first} ({}) is not the address of another machine and is left out", others[0])
    })
}

/// Classifies a line that has words but no address.
enum Wording {
    None,
    /// A single word, which could be a host or a heading.
    Name(String),
    /// Prose.
    Prose,
    /// Hosts among other words.
    Unclear,
}

/// `has_addresses`: there are addresses elsewhere. `is_only`: no other line has several words.
fn wording(line: &Line, has_addresses: bool, is_only: bool) -> Wording {
    let is_address_like = |word: &String| {
        looks_like_address(word) || port_of(word).is_some() || word.contains(['=', '＝', ':', '/'])
    };
    let n_plain_words = line.words.iter().filter(|word| is_word(word)).count();
    if n_plain_words == 0 || line.words.iter().any(is_address_like) {
        return Wording::None;
    }
    match line.words.as_slice() {
        _ if line.is_list && is_only => Wording::None,
        [name] if name.is_ascii() => Wording::Name(name.clone()),
        [_] if !has_addresses => Wording::None,
        words if has_addresses && words.len() == n_plain_words => Wording::Prose,
        _ => Wording::Unclear,
    }
}

/// The role of one word in a line.
enum Word {
    /// Certainly an address.
    Address(String),
    Port(u16),
    Label(String, String),
    /// A name of a host, perhaps.
    Host(String),
}

fn word(text: &str) -> Word {
    if let Some((name, value)) =
        text.split_once(['=', '＝']).filter(|(name, _)| is_label_name(name))
    {
        return Word::Label(name.to_owned(), unquoted(value).to_owned());
    }
    if let Some(port) = port_of(text).filter(|_| !text.contains(['.', ':'])) {
        return Word::Port(port);
    }
    if url(text).is_some() || looks_like_address(text) || text.contains(['[', '{', ':', '/']) {
        return Word::Address(text.to_owned());
    }
    Word::Host(text.to_owned())
}

/// A host and the ports that follow it.
type HostPorts = (String, Vec<u16>);

fn of_line(line: &Line, notes: &mut Notes) -> Vec<Entry> {
    let mut all = Entry { line: line.number, ..Entry::default() };
    let mut addresses = Vec::<HostPorts>::new();
    let mut hosts = Vec::<HostPorts>::new();
    // In the order of the line, for a port behind a name.
    let mut last_is_host = false;
    for text in &line.words {
        match word(text) {
            Word::Host(text) if text.bytes().all(|b| b.is_ascii_digit()) => {
                all.fault = Some(format!("`{text}` is not a port from 1 to 65535"));
            }
            Word::Address(text) => {
                addresses.push((text, Vec::new()));
                last_is_host = false;
            }
            Word::Host(text) => {
                hosts.push((text, Vec::new()));
                last_is_host = true;
            }
            Word::Port(port) => {
                let list =
                    if last_is_host || addresses.is_empty() { &mut hosts } else { &mut addresses };
                match list.last_mut() {
                    Some((_, ports)) => ports.push(port),
                    None => {
                        all.fault = Some(format!("the port {port} has no address in front of it"))
                    }
                }
            }
            Word::Label(name, value) => set(&mut all, name, value, notes),
        }
    }
    // `ansible_host=10.0.0.5` is the address of the line's host.
    if let Some(ip) = all.addresses.pop() {
        addresses = vec![(ip, Vec::new())];
    }
    if addresses.len() > 1 && !line.is_list {
        hosts = hosts_among_words(addresses.len(), hosts, &mut all, notes);
    }
    if let ([(_, ports)], [(first, behind), others @ ..]) = (&mut addresses[..], &hosts[..]) {
        // One address with its names, as in a hosts file.
        ports.extend(behind);
        left_out(line.number, others, notes);
        ports.extend(others.iter().flat_map(|(_, ports)| ports));
        all.name.get_or_insert_with(|| first.clone());
        all.labels.entry(HOST_LABEL.to_owned()).or_insert_with(|| first.clone());
        all.has_name_and_address = true;
        hosts.clear();
    }
    let found: Vec<_> = addresses.into_iter().chain(hosts).collect();
    if found.is_empty() {
        all.fault.get_or_insert_with(|| "this line has no address".to_owned());
    }
    if all.fault.is_some() {
        return vec![all];
    }
    let entry = |(text, own): HostPorts| {
        let ports = if own.is_empty() { all.ports.clone() } else { own };
        Entry { addresses: vec![text], ports, ..all.clone() }
    };
    found.into_iter().map(entry).collect()
}

/// Keeps the likely hosts among the words next to several addresses, when there are no commas.
fn hosts_among_words(
    n_addresses: usize,
    hosts: Vec<HostPorts>,
    all: &mut Entry,
    notes: &mut Notes,
) -> Vec<HostPorts> {
    let (words, hosts): (Vec<HostPorts>, Vec<HostPorts>) =
        hosts.into_iter().partition(|(text, ports)| ports.is_empty() && is_word(text));
    left_out(all.line, &words, notes);
    if n_addresses == hosts.len() {
        let fault = "names and addresses are mixed: write one host per line";
        all.fault = Some(fault.to_owned());
    }
    hosts
}

fn left_out(line: u32, words: &[HostPorts], notes: &mut Notes) {
    let words: Vec<&str> = words.iter().map(|(text, _)| text.as_str()).collect();
    if !words.is_empty() {
        notes.push((line, format!("the remaining words are left out: {}", words.join(", "))));
    }
}

/// Applies a `name=value` of a line, as a field of the entry or as a label.
fn set(entry: &mut Entry, name: String, value: String, notes: &mut Notes) {
    match name.as_str() {
        "job" => entry.job = Some(value),
        "project" => entry.project = Some(value),
        "name" => entry.name = Some(value),
        "port" => match ports_of(&value) {
            Ok(ports) => entry.ports.extend(ports),
            Err(fault) => entry.fault = Some(fault),
        },
        "ansible_host" | "ansible_ssh_host" if endpoints(&tidy(&value)).is_ok() => {
            entry.addresses = vec![value]
        }
        _ if name.starts_with("ansible_") => {
            notes.push((entry.line, format!("`{name}` is for Ansible: left out")));
        }
        _ => drop(entry.labels.insert(name, value)),
    }
}
