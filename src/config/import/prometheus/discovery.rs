//! Service discovery by Consul, DNS and HTTP → sources, which the cluster polls itself.

use super::{
    MetaLabels, Reader, exporter, items, job::Job, logins::Holder, old_host, plain, rules, text,
};
use crate::{names, report::put};
use serde_json::{Map, Value, json};
use watchkeep_admission::{
    code::Code,
    document::{
        Positions,
        raw::{Raw, RawValue},
    },
    request::Put,
};
use watchkeep_model::{
    Kind, Name,
    label::Labels,
    spec::{ImportedDiscovery, Source},
};
use watchkeep_render::PROBER;

/// Holds the label `job` of a discovered target, which no target can declare.
pub const LISTED_JOB: &str = "__meta_listed_job";
/// The supported mechanisms: Prometheus' name, and `spec.type` of the source.
const SYSTEMS: [(&str, &str); 3] = [("consul", "consul"), ("dns", "dns"), ("http", "http-sd")];
/// Fields that do not affect which targets are discovered.
const IGNORED: [&str; 3] = ["allow_stale", "enable_http2", "follow_redirects"];
const USE_LABELS: &str = "is done by the host's agent, so remove this job. Add the machine with `watchkeep host add \
    --containers`, and give each container the labels `prometheus.io/scrape=true`, `prometheus.io/port` and, unless it is \
    /metrics, `prometheus.io/path`. Rules then select `container=\"NAME\"` instead of this job: see `watchkeep manual application`";

impl Reader<'_> {
    /// Whether the job discovers targets that are treated like static ones. Sources of earlier releases keep their series.
    pub(super) fn converts_discovered(&self, job: &Job) -> bool {
        let mut stored =
            self.state.of(Kind::Source).filter(|it| it.spec["job"] == job.name.as_str());
        !job.discovery.is_empty() && stored.all(|it| it.spec["imported"].is_object())
    }

    /// A list may have the label `job`, and addresses without a port, which need a job with a scheme.
    pub(super) fn prepare_for_lists(&self, job: &mut Job) {
        if self.converts_discovered(job) && job.discovery.iter().any(|it| it.0 == "http_sd_configs")
        {
            let first =
                json!({"source_labels": [LISTED_JOB], "regex": "(.+)", "target_label": "job"});
            let steps = [first].into_iter().chain(rules(&job.spec).iter().cloned()).collect();
            job.spec.insert("relabel_configs".to_owned(), steps);
            job.spec.entry("scheme").or_insert(json!("http"));
        }
    }

    fn conversion(&self, job: &Job) -> ImportedDiscovery {
        // For an exporter on another machine, `localhost` is that machine.
        let is_meant = |old: &String| {
            exporter(&job.spec).is_none_or(|it| it == PROBER || old_host::host(it) == old.as_str())
        };
        ImportedDiscovery {
            old_host: self.options.old_host.clone().filter(is_meant),
            default_ports: self.adds_default_ports(job),
            renamed: self.options.upload.set_up.renamed.clone(),
            projects: Vec::new(),
            old_system: self.globals.old_system.addresses.clone(),
        }
    }

    /// Declares a source for each system that a job has its targets from. Returns one of them, and labels that a
    /// target of it could have.
    pub(super) fn sources(&mut self, job: &Job, meta: &MetaLabels) -> Option<(Name, Labels)> {
        let mut sources = Vec::new();
        let job_name = &job.job_name;
        for (key, value) in job.discovery.iter().filter(|(_, it)| !items(it).is_empty()) {
            let kind = key.trim_end_matches("_sd_configs");
            let mut not_compared =
                format!("job {job_name}: the targets that it discovers by {kind}");
            if let Some((_, system)) = SYSTEMS.iter().find(|(known, _)| *known == kind) {
                for config in items(value) {
                    let name = self.source_name(&job.name, &sources);
                    sources.extend(self.source(name, system, job, config.clone()));
                }
                not_compared.push_str(", except for a sample");
            } else {
                let why = match kind {
                    "docker" => USE_LABELS.to_owned(),
                    "dockerswarm" | "kubernetes" => {
                        format!("is not supported yet. {}", super::USE_AN_AGENT)
                    }
                    _ => "is not supported yet; import a list of its hosts".to_owned(),
                };
                let message = format!("job {job_name}: discovery by {kind} {why}");
                self.file.problem(value.place.0, Code::NotSupported, message);
            }
            self.file.baseline.not_compared.push(not_compared);
        }
        if let Some(source) = sources.first() {
            let note = format!(
                "job {job_name}: new addresses are scraped at once. If over {} % of its targets go at one time, they stay \
                 until `watchkeep source pull {source} --let-pass`; `max_removed` of source/{source} changes that",
                Source::MAX_REMOVED
            );
            self.file.note(job.line, note);
        }
        Some((sources.into_iter().next()?, sample_labels(job, meta)))
    }

    /// Named after its job. An existing source is reused only if it belongs to that job.
    fn source_name(&self, job: &Name, taken: &[Name]) -> Name {
        names::free(&[job.to_string()], |text| {
            let stored = self.state.get(Kind::Source, text);
            !taken.iter().any(|name| name.as_str() == text)
                && stored.is_none_or(|stored| {
                    stored.spec["job"] == job.as_str()
                        && !self.options.upload.set_up.is_foreign(stored)
                })
        })
    }

    /// An address or URL of the file as the nodes reach it; a problem if that is not known.
    pub(super) fn reachable(&mut self, address: &str, holder: &str, line: u32) -> Option<String> {
        let relocated = old_host::relocated(address, self.options.old_host.as_deref());
        if relocated.is_none() {
            let message = format!("{holder}: {}", old_host::advice(address));
            self.file.problem(line, Code::TargetAddress, message);
        }
        relocated
    }

    fn source(&mut self, name: Name, system: &str, job: &Job, config: Raw) -> Option<Name> {
        let place = config.place;
        let job_name = job.job_name.as_str();
        let RawValue::Map(pairs) = config.value else { return None };
        let mut spec = Map::new();
        let mut places = Positions::default();
        places.set("", place);
        let mut scheme = "http".to_owned();
        let mut server = "localhost:8500".to_owned();
        for (key, value) in pairs {
            let place = value.place;
            let value_text = text(&value).unwrap_or_default();
            let (key, value) = match (system, key.as_str()) {
                ("consul", "scheme") => {
                    scheme = value_text;
                    continue;
                }
                ("consul", "server") => {
                    server = value_text;
                    continue;
                }
                ("consul", "datacenter" | "services" | "tags" | "filter")
                | ("dns", "names" | "port")
                | ("http-sd", "url") => (key, plain(&value)),
                ("dns", "type") => ("record".to_owned(), json!(value_text)),
                (_, "refresh_interval") => ("interval".to_owned(), json!(value_text)),
                ("consul", "token")
                | (_, "basic_auth" | "authorization" | "bearer_token" | "bearer_token_file") => {
                    let holder =
                        Holder { kind: Kind::Source, name: &name, original_name: job_name };
                    self.login_of_source(&holder, key, value)?
                }
                ("consul", "tag_separator") if value_text == "," => continue,
                (_, ignored) if IGNORED.contains(&ignored) => continue,
                (_, other) => {
                    let message =
                        format!("job {job_name}: {other} of its discovery is not supported yet");
                    self.file.problem(place.0, Code::NotSupported, message);
                    continue;
                }
            };
            places.set(&format!("spec/{key}"), place);
            spec.insert(key, value);
        }
        if system == "consul" {
            spec.insert("url".to_owned(), json!(format!("{scheme}://{server}")));
        }
        if let Some(Value::String(url)) = spec.get_mut("url") {
            *url = self.reachable(url, &format!("job {job_name}"), place.0)?;
        }
        let project = self.project(None, place.0)?;
        let mut spec = Value::Object(spec);
        (spec["type"], spec["job"], spec["project"]) =
            (json!(system), json!(job.name), json!(project));
        if self.converts_discovered(job) {
            spec["imported"] = json!(self.conversion(job));
        } else {
            let differences = "it drops the labels `project` and `job`, and ignores `--old-host` and default ports";
            self.file.note(place.0, format!("source/{name} keeps its series: {differences}"));
        }
        let put = Put { places, ..put(Kind::Source, name.clone(), spec) };
        self.state.suppose(&put.declared);
        self.file.puts.push(put);
        Some(name)
    }

    /// Converts credentials to a source's fields; `None` if sources do not support their scheme.
    fn login_of_source(
        &mut self,
        holder: &Holder<'_>,
        key: String,
        value: Raw,
    ) -> Option<(String, Value)> {
        let scheme = plain(&value)["type"].as_str().unwrap_or_default().to_owned();
        if !["", "bearer"].contains(&scheme.to_lowercase().as_str()) {
            let why = "with which sources cannot sign in yet; import a list of its hosts";
            let message =
                format!("job {}: its discovery asks for `{scheme}`, {why}", holder.original_name);
            self.file.problem(value.place.0, Code::NotSupported, message);
            return None;
        }
        let key = if key == "token" { "bearer_token".to_owned() } else { key };
        let (key, mut login) = self.login(holder, key, value);
        Some(match key.as_str() {
            "basic_auth" => (key, login),
            _ => ("token_secret".to_owned(), login["credentials_secret"].take()),
        })
    }
}

/// A value for each label that the job reads; one that passes a simple `keep` rule, so that the sample is scraped.
fn sample_labels(job: &Job, meta: &MetaLabels) -> Labels {
    let mut labels: Labels =
        meta.named.iter().map(|name| (name.clone(), "sample".to_owned())).collect();
    for rule in rules(&job.spec).iter().filter(|rule| rule["action"] == "keep") {
        let label = rule["source_labels"][0].as_str().and_then(|name| labels.get_mut(name));
        let (Some(value), Some(regex)) = (label, rule["regex"].as_str()) else { continue };
        let first = regex.split('|').next().unwrap_or_default();
        *value = first.replace(".*", "").replace(['(', ')', '\\', '^', '$', '+'], "");
    }
    labels
}

#[cfg(test)]
mod tests {
    use crate::tests::{import_one, shop};
    use serde_json::{Value, json};
    use watchkeep_admission::{Request, plan};
    use watchkeep_model::Kind;

    const JOBS: &str = r#"
scrape_configs:
  - job_name: web
    consul_sd_configs:
      - {server: "consul.example:8500", tags: [web], token: hush-1, refresh_interval: 30s}
    dns_sd_configs: [{names: [db.example], type: A, port: 9104}]
  - job_name: cmdb
    http_sd_configs: [{url: "http://cmdb.example/sd", basic_auth: {username: u, password: hush-2}}]
    relabel_configs: [{source_labels: [__meta_url], target_label: from}]
  - job_name: chosen
    consul_sd_configs: [{server: "consul.example:8500"}]
    relabel_configs: [{source_labels: [__meta_consul_tags], regex: ".*,web,.*", action: keep}]
  - job_name: near
    consul_sd_configs: [{}]
"#;

    #[test]
    fn service_discovery_becomes_sources() {
        let state = shop();
        let file = import_one("prometheus.yml", JOBS.as_bytes(), &state);
        assert!(!format!("{file:?}").contains("hush"), "{file:?}");
        let problems: Vec<String> =
            file.problems.iter().map(|it| format!("{} {}", it.line.unwrap(), it.message)).collect();
        let expected = ["14 job near: localhost is the machine that the old Prometheus runs on"];
        assert_eq!(problems.len(), expected.len(), "{problems:#?}");
        for (problem, start) in problems.iter().zip(expected) {
            assert!(problem.starts_with(start), "{problem}");
        }
        let planned = plan(&state, &Request { puts: file.puts, ..Request::default() });
        assert_eq!(planned.errors, []);
        let after = planned.candidate;
        let spec = |kind, name| {
            let mut spec = Value::clone(&after.get(kind, name).unwrap().spec);
            assert_eq!(
                spec.as_object_mut().unwrap().remove("imported").is_some(),
                kind == Kind::Source
            );
            spec
        };
        assert_eq!(
            spec(Kind::Source, "web"),
            json!({"type": "consul", "url": "http://consul.example:8500", "tags": ["web"], "interval": "30s",
                   "token_secret": "scrape-web", "job": "web", "project": "shop"})
        );
        assert_eq!(
            spec(Kind::Source, "web-2"),
            json!({"type": "dns", "names": ["db.example"], "record": "A", "port": 9104, "job": "web",
                   "project": "shop"})
        );
        assert_eq!(
            spec(Kind::Source, "cmdb"),
            json!({"type": "http-sd", "url": "http://cmdb.example/sd", "job": "cmdb", "project": "shop",
                   "basic_auth": {"username": "u", "password_secret": "scrape-cmdb"}})
        );
        assert_eq!(after.of(Kind::Source).count(), 4);
        assert_eq!(spec(Kind::ScrapeJob, "chosen")["relabel_configs"][0]["action"], "keep");
    }

    #[test]
    fn an_unsupported_login_scheme_gives_no_source() {
        let job = r#"
scrape_configs:
  - job_name: netbox
    http_sd_configs:
      - url: "http://netbox.example/sd"
        authorization: {type: Token, credentials: hush}
"#;
        let file = import_one("prometheus.yml", job.as_bytes(), &shop());
        assert!(!format!("{file:?}").contains("hush"), "{file:?}");
        assert_eq!(file.problems.len(), 1, "{:?}", file.problems);
        assert!(file.problems[0].message.contains("`Token`"), "{:?}", file.problems);
        let kinds: Vec<Kind> = file.puts.iter().map(|put| put.declared.kind).collect();
        assert_eq!(kinds, [Kind::ScrapeJob]);
    }
}
