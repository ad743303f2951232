//! The one settings object.

use super::{Code, Findings, duration, routing, sign_in, storage};
use crate::shards;
use ipnet::IpNet;
use std::{net::SocketAddr, time::Duration};
use watchkeep_bundle::PublicKey;
use watchkeep_model::{
    cluster::DeclaredState,
    spec::{OutgoingSettings, Settings, VirtualIp},
    wall_clock,
};
use watchkeep_pack::Packs;
use watchkeep_render::known;

pub(super) fn check(
    name: &str,
    settings: &Settings,
    state: &DeclaredState,
    findings: &mut Findings,
) {
    if name != "default" {
        let message = "there is only one settings object, named `default`";
        findings.object("name", Code::BadName, message);
    }
    if let Some(url) = &settings.public_url
        && !sign_in::is_address(url, &["https", "http"])
    {
        let message = "must be an address as https://monitoring.example".to_owned();
        findings.spec("public_url", Code::BadValue, message);
    }
    findings.check("time_zone", Code::BadValue, wall_clock::zone(&settings.time_zone).map(|_| ()));
    prometheus(settings, findings);
    shards::check_settings(settings, state, findings);
    storage::check(settings, findings);
    let alertmanager = &settings.alertmanager;
    routing::group_by(findings, "alertmanager/group_by", &alertmanager.group_by);
    for (field, text, min) in [
        ("group_wait", &alertmanager.group_wait, Duration::ZERO),
        ("group_interval", &alertmanager.group_interval, routing::MIN_GROUP_INTERVAL),
        ("repeat_interval", &alertmanager.repeat_interval, routing::MIN_REPEAT_INTERVAL),
    ] {
        duration::check(findings, &format!("alertmanager/{field}"), Some(text), min);
    }
    monitored(&settings.monitor, state, findings);
    for (position, key) in settings.bundles.trusted_keys.iter().enumerate() {
        if let Err(error) = key.parse::<PublicKey>() {
            let message = format!("{error}; `watchkeep bundle keygen` makes a pair");
            findings.spec(format_args!("bundles/trusted_keys/{position}"), Code::BadValue, message);
        }
    }
    downloads(settings.bundles.download.as_deref().unwrap_or_default(), findings);
    numbers(settings, findings);
    if let Some(summary) = &settings.daily_summary {
        findings.check("daily_summary/time", Code::BadValue, summary.clock().map(|_| ()));
        findings.check("daily_summary/location", Code::BadValue, summary.zone().map(|_| ()));
    }
    for (at, report) in settings.reports.iter().enumerate() {
        let time = wall_clock::time(&report.time).ok_or_else(|| "write it like 08:00".to_owned());
        findings.check(format!("reports/{at}/time"), Code::BadValue, time.map(|_| ()));
        let zone = wall_clock::zone(&report.location);
        findings.check(format!("reports/{at}/location"), Code::BadValue, zone.map(|_| ()));
    }
    sign_in::check(settings, findings);
    if let Some(virtual_ip) = &settings.virtual_ip {
        virtual_address(virtual_ip, state, findings);
    }
    outgoing(&settings.outgoing, findings);
}

fn downloads(names: &[String], findings: &mut Findings) {
    let builds = known::builds();
    for (position, name) in names.iter().enumerate() {
        if !builds.contains(&name.as_str()) {
            let message = format!("`{name}` is none of {}", builds.join(", "));
            findings.spec(format_args!("bundles/download/{position}"), Code::BadValue, message);
        }
    }
}

/// Checks the packs that are applied automatically to discovered services.
fn monitored(names: &[String], state: &DeclaredState, findings: &mut Findings) {
    for (position, name) in names.iter().enumerate() {
        let packs = Packs::of(state);
        if packs.get(name).is_some_and(|pack| pack.needs_no_input()) {
            continue;
        }
        let allowed = packs.iter().filter(|pack| pack.needs_no_input());
        let allowed: Vec<&str> = allowed.map(|pack| pack.name.as_str()).collect();
        let message =
            format!("must be one that needs nobody to fill it in: {}", allowed.join(", "));
        findings.spec(format_args!("monitor/{position}"), Code::BadValue, message);
    }
}

fn numbers(settings: &Settings, findings: &mut Findings) {
    let safety = &settings.safety;
    let audit = &settings.audit;
    for (field, value, allowed) in [
        ("safety/drop_percent", safety.drop_percent, 1..=100),
        ("safety/drop_targets", safety.drop_targets, 1..=u32::MAX),
        ("safety/watch_seconds", safety.watch_seconds, 10..=600),
        ("audit/days", audit.days, 1..=3650),
        ("audit/records", audit.records, 1_000..=2_000_000),
    ] {
        if !allowed.contains(&value) {
            let min = allowed.start();
            let max = allowed.end();
            let message = format!("{value} is not between {min} and {max}");
            findings.spec(field, Code::BadValue, message);
        }
    }
}

fn outgoing(outgoing: &OutgoingSettings, findings: &mut Findings) {
    for (position, entry) in outgoing.allow.iter().enumerate() {
        if entry.parse::<SocketAddr>().is_err() {
            let message = format!("`{entry}` is not address:port, with a numeric address");
            findings.spec(format_args!("outgoing/allow/{position}"), Code::BadValue, message);
        }
    }
    if outgoing.proxy.as_deref().is_some_and(|url| !sign_in::is_address(url, &["http"])) {
        let message = "must be http://HOST[:PORT], without a name or password".to_owned();
        findings.spec("outgoing/proxy", Code::BadValue, message);
    }
    sign_in::certificates("outgoing/ca", outgoing.ca.as_deref(), findings);
}

fn virtual_address(declared: &VirtualIp, state: &DeclaredState, findings: &mut Findings) {
    const PATH: &str = "virtual_ip/address";
    let Ok(network) = declared.address.parse::<IpNet>() else {
        let message = "must be an address with the length of its network, as 10.0.0.10/24";
        return findings.spec(PATH, Code::BadValue, message);
    };
    let address = network.addr();
    let is_odd = address.is_loopback() || address.is_multicast() || address.is_unspecified();
    let is_whole = network.prefix_len() < network.max_prefix_len().saturating_sub(1)
        && [network.network(), network.broadcast()].contains(&address);
    if is_odd || is_whole {
        let message = format!("{address} is not an address that a machine can have in a network");
        findings.spec(PATH, Code::BadValue, message);
    }
    if let Some(member) = state.members.values().find(|member| member.address == address) {
        let message = format!("{address} is that of node {}; take a free one", member.name);
        findings.spec(PATH, Code::BadValue, message);
    }
    // The kernel's rules for interface names.
    let is_name = |name: &str| {
        (1..16).contains(&name.len()) && !name.contains(|c: char| c == '/' || c.is_whitespace())
    };
    if declared.interface.as_deref().is_some_and(|name| !is_name(name)) {
        let message = "must be the name of a network interface, as eth0";
        findings.spec("virtual_ip/interface", Code::BadValue, message);
    }
}

fn prometheus(settings: &Settings, findings: &mut Findings) {
    let prometheus = &settings.prometheus;
    let mut field = |name: &str, text: &str, min: Duration| {
        duration::check(findings, &format!("prometheus/{name}"), Some(text), min)
    };
    let min = Duration::from_millis(1);
    let interval = field("scrape_interval", &prometheus.scrape_interval, min);
    let timeout = field("scrape_timeout", &prometheus.scrape_timeout, min);
    field("evaluation_interval", &prometheus.evaluation_interval, min);
    field("retention_time", &prometheus.retention_time, Duration::from_hours(1));
    if let Some(overlap) = &prometheus.shard_overlap {
        field("shard_overlap", overlap, Duration::from_secs(1));
    }
    if let (Some(interval), Some(timeout)) = (interval, timeout)
        && timeout > interval
    {
        let message = format!("must not be above scrape_interval ({})", prometheus.scrape_interval);
        findings.spec("prometheus/scrape_timeout", Code::Duration, message);
    }
    for (name, limit, min) in [
        ("max_series", prometheus.max_series, 10_000),
        ("max_target_series", prometheus.max_target_series, 1_000),
        ("max_rule_alerts", prometheus.max_rule_alerts, 10),
        ("max_query_samples", prometheus.max_query_samples, 100_000),
    ] {
        if limit.is_some_and(|it| it < min) {
            findings.spec(
                format_args!("prometheus/{name}"),
                Code::BadValue,
                format!("must be at least {min}"),
            );
        }
    }
}
