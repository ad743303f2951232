//! Expands networks and numeric ranges to addresses.

use super::address::{Endpoint, port_of, tidy};
use std::net::Ipv4Addr;

/// The most addresses that one text may expand to.
const MAX_ADDRESSES: usize = 1024;

/// Words and symbols that may separate the ends of a range written with spaces.
const BETWEEN: [&str; 7] = ["-", "~", "to", "through", "bis", "至", "到"];

/// `10.0.0.0/28`, `10.0.0.0/28:9100`: the hosts of a small network. `10.0.0.5/24` is one of them, with
/// the length of its network, as `ip addr` and inventories write it.
pub(super) fn network(text: &str) -> Option<Result<Vec<Endpoint>, String>> {
    let (base, rest) = text.split_once('/')?;
    let base: Ipv4Addr = base.parse().ok()?;
    let (bits, port) = rest.split_once(':').map_or((rest, None), |(bits, port)| (bits, Some(port)));
    let bits: u32 = bits.parse().ok().filter(|bits| *bits <= 32)?;
    let port = match port {
        Some(port) => Some(port_of(port)?),
        None => None,
    };
    let size = 1_u64 << (32 - bits);
    let own = u64::from(u32::from(base));
    if own % size != 0 {
        return Some(Ok(numbered(own..own + 1, port)));
    }
    if size > MAX_ADDRESSES as u64 {
        return Some(Err(format!(
            "`{text}` stands for {size} addresses; {MAX_ADDRESSES} at once are the most"
        )));
    }
    let hosts = if size > 2 { own + 1..own + size - 1 } else { own..own + size };
    Some(Ok(numbered(hosts, port)))
}

/// `10.0.0.5-9`, `10.0.0.5-10.0.1.9`, with a port behind or not.
pub(super) fn ip_range(text: &str) -> Option<Result<Vec<Endpoint>, String>> {
    let (low, rest) = text.split_once(['-', '~'])?;
    let low: Ipv4Addr = low.trim().parse().ok()?;
    let (high, port) = rest.split_once(':').map_or((rest, None), |(high, port)| (high, Some(port)));
    let high = high.trim();
    let high: Ipv4Addr = match high.parse::<u8>() {
        Ok(last) => {
            let [a, b, c, _] = low.octets();
            Ipv4Addr::new(a, b, c, last)
        }
        // A name may begin like an address, but not with numbers alone.
        Err(_) if high.bytes().all(|b| b.is_ascii_digit() || b == b'.') => match high.parse() {
            Ok(high) => high,
            Err(_) => return Some(Err(format!("`{text}` is a range without a valid end"))),
        },
        Err(_) => return None,
    };
    let port = match port {
        Some(port) => Some(port_of(port)?),
        None => None,
    };
    let from = u64::from(u32::from(low));
    let to = u64::from(u32::from(high));
    if to < from {
        return Some(Err(format!("`{text}` ends before it begins")));
    }
    if to - from >= MAX_ADDRESSES as u64 {
        return Some(Err(format!(
            "`{text}` stands for {} addresses; {MAX_ADDRESSES} at once are the most",
            to - from + 1
        )));
    }
    Some(Ok(numbered(from..to + 1, port)))
}

/// Joins ranges that were split at spaces: `10.0.0.5 - 10.0.0.9`.
pub(super) fn joined(parts: Vec<String>) -> Vec<String> {
    let is_end = |part: &String| {
        let part = tidy(part);
        part.split(':').next().is_some_and(|ip| ip.parse::<Ipv4Addr>().is_ok())
    };
    let mut kept: Vec<String> = Vec::new();
    let mut parts = parts.into_iter().peekable();
    while let Some(part) = parts.next() {
        let is_between = BETWEEN.contains(&tidy(&part).as_str())
            && kept.last().is_some_and(is_end)
            && parts.peek().is_some_and(is_end);
        match parts.next_if(|_| is_between) {
            None => kept.push(part),
            Some(end) => {
                let start = kept.pop().unwrap_or_default();
                kept.push(format!("{start}-{end}"));
            }
        }
    }
    kept
}

fn numbered(numbers: std::ops::Range<u64>, port: Option<u16>) -> Vec<Endpoint> {
    let ip = |number: u64| Ipv4Addr::from(u32::try_from(number).unwrap_or(u32::MAX));
    numbers.map(|number| Endpoint { host: ip(number).to_string(), port }).collect()
}

/// Expands `db[01-20].lan`, `db[01:20]` and `db{01..20}`, padding to the width of the first number.
pub(super) fn expand_brackets(text: &str) -> Result<Vec<String>, String> {
    let mut found = vec![text.to_owned()];
    while let Some((start, end, low, high)) = found.first().and_then(|text| brackets(text)) {
        let too_many = || format!("`{text}` stands for more than {MAX_ADDRESSES} addresses");
        let (first, last): (u64, u64) =
            (low.parse().map_err(|_| too_many())?, high.parse().map_err(|_| too_many())?);
        if last < first {
            return Err(format!("`{text}` has a range that ends before it begins"));
        }
        if (last - first).saturating_add(1).saturating_mul(found.len() as u64)
            > MAX_ADDRESSES as u64
        {
            return Err(too_many());
        }
        let width = low.len();
        let each = found.iter().flat_map(|text| {
            (first..=last).map(move |n| format!("{}{n:0width$}{}", &text[..start], &text[end..]))
        });
        found = each.collect();
    }
    Ok(found)
}

/// The first range in brackets: its start and end offsets, and its two numbers.
fn brackets(text: &str) -> Option<(usize, usize, String, String)> {
    let mut from = 0;
    while let Some(at) = text[from..].find(['[', '{']) {
        let start = from + at;
        let close = if text[start..].starts_with('[') { ']' } else { '}' };
        let length = text[start..].find(close)?;
        let inside = &text[start + 1..start + length];
        let parts = ["..", "-", ":"].iter().find_map(|sign| inside.split_once(sign));
        let is_number = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
        if let Some((low, high)) = parts.filter(|(low, high)| is_number(low) && is_number(high)) {
            return Some((start, start + length + 1, low.to_owned(), high.to_owned()));
        }
        from = start + 1;
    }
    None
}
