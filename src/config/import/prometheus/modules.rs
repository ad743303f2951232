//! A module of a `blackbox.yml` → a module of the nodes' prober, or a website check.

use super::{items, pairs, text};
use crate::form::{find, get};
use watchkeep_admission::document::raw::{Raw, RawValue};
use watchkeep_model::{duration::duration_ms, spec::HttpCheck};
use watchkeep_render::has_module;

/// The timeout of the nodes' own modules.
const DEFAULT_TIMEOUT_MS: u64 = 5_000;

/// The feature level from which all nodes know other timeouts.
const TIMEOUT_LEVEL: u32 = 6;

/// Options with the value that the nodes' prober has, too.
const SAME: [(&str, &str); 9] = [
    ("fail_if_not_ssl", "false"),
    ("fail_if_ssl", "false"),
    ("follow_redirects", "true"),
    ("insecure_skip_verify", "false"),
    ("ip_protocol_fallback", "true"),
    ("method", "GET"),
    ("no_follow_redirects", "false"),
    ("tls", "false"),
    ("transport_protocol", "udp"),
];

pub(super) struct Module {
    /// Its name in the nodes' prober.
    pub(super) name: String,
    pub(super) check: Option<Box<HttpCheck>>,
    /// How it differs from the original.
    pub(super) note: Option<String>,
}

impl Module {
    /// Makes it wait as long as it did: `own_ms`, but no longer than the scrape. Earlier releases know no other timeouts.
    fn waiting(mut self, own_ms: Option<u64>, scrape_ms: u64, level: u32) -> Self {
        let ms = own_ms.filter(|ms| *ms > 0).map_or(scrape_ms, |ms| ms.min(scrape_ms));
        if ms == DEFAULT_TIMEOUT_MS.min(scrape_ms) {
            return self;
        }
        let timeout =
            if ms.is_multiple_of(1_000) { format!("{}s", ms / 1_000) } else { format!("{ms}ms") };
        match &mut self.check {
            _ if level < TIMEOUT_LEVEL => {
                self.note = Some(format!(
                    "its probes wait 5s instead of {timeout}: finish the upgrade, and import again"
                ));
            }
            Some(check) => check.timeout = Some(timeout),
            None => self.name = format!("{}@{timeout}", self.name),
        }
        self
    }
}

/// `config` has the `modules` of the `blackbox.yml`, if one is imported.
pub(super) fn translate(
    name: &str,
    config: Option<&Raw>,
    scrape_ms: u64,
    level: u32,
) -> Result<Module, String> {
    let missing = |why: String| format!("the nodes' prober has no module {name} ({why})");
    let Some(module) = config.and_then(|config| find(config, name)) else {
        if !has_module(name) {
            return Err(missing("import the blackbox.yml that defines it, too".to_owned()));
        }
        let note = format!("no blackbox.yml defines {name}, so the nodes' own {name} is used");
        return Ok(Module { name: name.to_owned(), check: None, note: Some(note) }
            .waiting(None, scrape_ms, level));
    };
    let prober = get(module, "prober").unwrap_or_default();
    let mut options = Vec::new();
    flatten(find(module, &prober), &mut options);
    let is_ipv4 =
        take(&mut options, "preferred_ip_protocol").and_then(text).is_none_or(|it| it == "ip4");
    if is_ipv4 {
        // Only a host without an IPv4 address can tell the difference.
        take(&mut options, "ip_protocol_fallback");
    }
    let note = options.iter().any(|(key, it)| {
        *key == "valid_http_versions"
            && !items(it).iter().any(|it| text(it).as_deref() == Some("HTTP/1.0"))
    });
    let note = note.then(|| format!("module {name} also accepts a response in HTTP/1.0"));
    let (ours, check) = match prober.as_str() {
        "http" => ("http_2xx".to_owned(), http(&mut options).map_err(missing)?),
        "tcp" if options.len() == 2 && options.iter().all(|(key, it)| is_tls(key, it)) => {
            options.clear();
            ("certificate".to_owned(), HttpCheck::default())
        }
        "tcp" => ("tcp_connect".to_owned(), HttpCheck::default()),
        "dns" => {
            let mut option = |key| take(&mut options, key).and_then(text).unwrap_or_default();
            (format!("dns:{}:{}", option("query_type"), option("query_name")), HttpCheck::default())
        }
        _ => (prober.clone(), HttpCheck::default()),
    };
    if let Some((key, _)) = options.first() {
        return Err(missing(format!("{prober}/{key} is not supported yet")));
    }
    if !is_ipv4 || !has_module(&ours) {
        return Err(missing(format!("this kind of {prober} probe is not supported yet")));
    }
    let check = Some(Box::new(check)).filter(|check| **check != HttpCheck::default());
    let timeout = get(module, "timeout").map(|it| {
        duration_ms(&it).ok_or_else(|| missing(format!("write its timeout {it} in whole units")))
    });
    Ok(Module { name: ours, check, note }.waiting(timeout.transpose()?, scrape_ms, level))
}

type Options<'r> = Vec<(&'r str, &'r Raw)>;

/// The options of a prober and its `tls_config` that change anything.
fn flatten<'r>(section: Option<&'r Raw>, options: &mut Options<'r>) {
    for (key, value) in section.map_or(&[][..], pairs) {
        let is_empty = match &value.value {
            RawValue::Null => true,
            RawValue::List(items) => items.is_empty(),
            _ => text(value).is_some_and(|it| SAME.contains(&(key.as_str(), it.as_str()))),
        };
        if key == "tls_config" {
            flatten(Some(value), options);
        } else if !is_empty {
            options.push((key, value));
        }
    }
}

fn take<'r>(options: &mut Options<'r>, key: &str) -> Option<&'r Raw> {
    let at = options.iter().position(|(name, _)| *name == key)?;
    Some(options.remove(at).1)
}

fn is_tls(key: &str, value: &Raw) -> bool {
    ["tls", "insecure_skip_verify"].contains(&key) && text(value).is_some_and(|it| it == "true")
}

fn http(options: &mut Options<'_>) -> Result<HttpCheck, String> {
    let mut texts = |key| -> Vec<String> {
        take(options, key).map_or(&[][..], items).iter().filter_map(text).collect()
    };
    let versions = texts("valid_http_versions");
    if !versions.is_empty() && !versions.iter().any(|it| it == "HTTP/1.1") {
        return Err("http/valid_http_versions is not supported yet".to_owned());
    }
    let status = texts("valid_status_codes");
    let contains = literal(&texts("fail_if_body_not_matches_regexp"))?;
    let excludes = literal(&texts("fail_if_body_matches_regexp"))?;
    let headers = take(options, "headers").map_or(&[][..], pairs);
    let is_secret = |name: &str| watchkeep_admission::validate::is_secretive_header(name);
    if let Some((name, _)) = headers.iter().find(|(name, _)| is_secret(name)) {
        return Err(format!("the header {name} may be a secret"));
    }
    let headers = headers.iter().filter_map(|(name, value)| Some((name.clone(), text(value)?)));
    Ok(HttpCheck {
        status,
        contains,
        excludes,
        headers: headers.collect(),
        method: take(options, "method").and_then(text),
        body: take(options, "body").and_then(text),
        insecure_skip_verify: take(options, "insecure_skip_verify").is_some(),
        ..HttpCheck::default()
    })
}

/// The text that one regular expression without special characters finds.
fn literal(patterns: &[String]) -> Result<Option<String>, String> {
    let is_special = |c: char| r"\.+*?()|[]{}^$".contains(c);
    match patterns {
        [] => Ok(None),
        [text] if !text.contains(is_special) => Ok(Some(text.clone())),
        _ => Err("a check searches the body for one text, not for regular expressions".to_owned()),
    }
}
