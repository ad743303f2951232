//! Discovery by Consul, DNS and HTTP → sources, which the cluster asks itself.

use super::{Reader, is_local, logins::Holder, plain, text};
use serde_json::{Map, Value, json};
use watchkeep_admission::{
    code::Code,
    document::{
        Positions,
        raw::{Raw, RawValue},
    },
    request::{Expect, Put},
};
use watchkeep_model::{Kind, Name, label::Labels, resource::Declared};

/// What can be asked here, too: as it is called there, and `spec.type` of a source.
const SYSTEMS: [(&str, &str); 3] = [("consul", "consul"), ("dns", "dns"), ("http", "http-sd")];
/// Fields that say how Prometheus asks, and nothing of what.
const USUAL: [&str; 4] = ["allow_stale", "enable_http2", "follow_redirects", "tag_separator"];
/// Actions of rules that take targets or leave them.
const CHOOSING: [&str; 4] = ["keep", "drop", "keepequal", "dropequal"];
const CHOSEN: &str = "with rules that choose targets is not supported yet; declare a source with \
                      `services`, `tags` or `filter`";

impl Reader<'_> {
    /// Takes out the relabel rules that ask for what a discovery says of its targets: here they have no such
    /// labels, and none would be left. Whether a rule among them chose targets.
    pub(super) fn without_meta(
        &mut self,
        called: &str,
        spec: &mut Map<String, Value>,
        places: &Positions,
    ) -> bool {
        const LIST: &str = "relabel_configs";
        let Some(Value::Array(rules)) = spec.get_mut(LIST) else { return false };
        let is_meta = |text: &Value| text.as_str().is_some_and(|text| text.contains("__meta_"));
        let asks = |rule: &Value| {
            let labels = rule["source_labels"].as_array();
            is_meta(&rule["regex"]) || labels.is_some_and(|labels| labels.iter().any(is_meta))
        };
        let (gone, kept): (Vec<Value>, Vec<Value>) =
            std::mem::take(rules).into_iter().partition(asks);
        if kept.is_empty() {
            spec.remove(LIST);
        } else {
            *rules = kept;
        }
        if !gone.is_empty() {
            let line = places.at(&format!("spec/{LIST}")).map_or(0, |place| place.0);
            let message = format!(
                "job {called}: relabel rules that ask for `__meta_…` are not supported yet: {} of \
                 them",
                gone.len()
            );
            self.file.problem(line, Code::NotSupported, message);
        }
        gone.iter().any(|rule| rule["action"].as_str().is_some_and(|it| CHOOSING.contains(&it)))
    }

    /// A source for each system that a job has its targets from. `chooses`: its rules took some of them.
    pub(super) fn sources(&mut self, job: (&Name, &str), found: Vec<(String, Raw)>, chooses: bool) {
        let (name, called) = job;
        let mut names = (1..).map(|n| match n {
            1 => name.to_string(),
            n => format!("{name}-{n}"),
        });
        for (key, value) in found {
            let kind = key.trim_end_matches("_sd_configs");
            let why = match SYSTEMS.iter().find(|(known, _)| *known == kind) {
                Some((_, system)) if !chooses => {
                    let RawValue::List(configs) = value.value else { continue };
                    for config in configs {
                        if let Some(name) = names.next().and_then(|name| name.parse().ok()) {
                            self.source(name, system, job, config);
                        }
                    }
                    continue;
                }
                Some(_) => CHOSEN,
                None => "is not supported yet; import a list of its hosts",
            };
            let message = format!("job {called}: discovery by {kind} {why}");
            self.file.problem(value.place.0, Code::NotSupported, message);
        }
    }

    fn source(&mut self, name: Name, system: &str, (job, called): (&Name, &str), config: Raw) {
        let place = config.place;
        let RawValue::Map(pairs) = config.value else { return };
        let (mut spec, mut places) = (Map::new(), Positions::default());
        places.set("", place);
        let (mut scheme, mut server) = ("http".to_owned(), "localhost:8500".to_owned());
        for (key, value) in pairs {
            let (place, said) = (value.place, text(&value).unwrap_or_default());
            let (key, value) = match (system, key.as_str()) {
                ("consul", "scheme") => {
                    scheme = said;
                    continue;
                }
                ("consul", "server") => {
                    server = said;
                    continue;
                }
                ("consul", "datacenter" | "services" | "tags" | "filter")
                | ("dns", "names" | "port")
                | ("http-sd", "url") => (key, plain(&value)),
                ("dns", "type") => ("record".to_owned(), json!(said)),
                (_, "refresh_interval") => ("interval".to_owned(), json!(said)),
                ("consul", "token")
                | (_, "basic_auth" | "authorization" | "bearer_token" | "bearer_token_file") => {
                    let holder = Holder { kind: Kind::Source, name: &name, called };
                    let Some(login) = self.login_of_source(&holder, key, value) else { return };
                    login
                }
                (_, usual) if USUAL.contains(&usual) => continue,
                (_, other) => {
                    let message =
                        format!("job {called}: {other} of its discovery is not supported yet");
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
        let project = self.project_of_sources();
        if let Some(why) = hindrance(&spec, project.as_ref()) {
            self.file.problem(place.0, Code::NotSupported, format!("job {called}: {why}"));
            return;
        }
        spec.extend([
            ("type".to_owned(), json!(system)),
            ("job".to_owned(), json!(job)),
            ("project".to_owned(), json!(project)),
        ]);
        let spec = Value::Object(spec);
        let declared = Declared { kind: Kind::Source, name, labels: Labels::new(), spec };
        let put = Put { declared, expect: Expect::Any, places };
        self.state.suppose(&put.declared);
        self.file.puts.push(put);
    }

    /// A login as a source has it; `None` where sources cannot sign in so.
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
                format!("job {}: its discovery asks for `{scheme}`, {why}", holder.called);
            self.file.problem(value.place.0, Code::NotSupported, message);
            return None;
        }
        let key = if key == "token" { "bearer_token".to_owned() } else { key };
        let (key, (mut login, _)) = self.login(holder, key, value);
        Some(match key.as_str() {
            "basic_auth" => (key, login),
            _ => ("token_secret".to_owned(), login["credentials_secret"].take()),
        })
    }

    /// The one that was asked for, or the only one.
    fn project_of_sources(&self) -> Option<Name> {
        let mut all = self.state.of(Kind::Project);
        let found = match &self.options.project {
            Some(wanted) => self.state.get(Kind::Project, wanted),
            None => all.next().filter(|_| all.next().is_none()),
        };
        found.map(|project| project.name.clone())
    }
}

/// Why a source would not work from here.
fn hindrance(spec: &Map<String, Value>, project: Option<&Name>) -> Option<String> {
    let address = spec.get("url").and_then(Value::as_str).and_then(|url| url.split_once("://"));
    if let Some((_, local)) = address.filter(|(_, address)| is_local(address)) {
        let why = "is the machine that the old Prometheus runs on: write its address";
        return Some(format!("{local} {why}"));
    }
    project.is_none().then(|| {
        "say whose the targets of its discovery are: `--project NAME`, of a project that is there"
            .to_owned()
    })
}

#[cfg(test)]
mod tests {
    use crate::tests::{one, shop};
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
    fn discovery_becomes_sources_that_the_cluster_asks_itself() {
        let state = shop();
        let file = one("prometheus.yml", JOBS.as_bytes(), &state);
        assert!(!format!("{file:?}").contains("hush"), "{file:?}");
        let problems: Vec<String> =
            file.problems.iter().map(|it| format!("{} {}", it.line.unwrap(), it.message)).collect();
        let expected = [
            "9 job cmdb: relabel rules that ask for `__meta_…`",
            "12 job chosen: relabel rules that ask for `__meta_…`",
            "11 job chosen: discovery by consul with rules that choose targets",
            "14 job near: localhost:8500 is the machine that the old Prometheus runs on",
        ];
        assert_eq!(problems.len(), expected.len(), "{problems:#?}");
        for (problem, start) in problems.iter().zip(expected) {
            assert!(problem.starts_with(start), "{problem}");
        }
        let planned = plan(&state, &Request { puts: file.puts, ..Request::default() });
        assert_eq!(planned.errors, []);
        let after = planned.candidate;
        let spec = |kind, name| Value::clone(&after.get(kind, name).unwrap().spec);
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
        assert_eq!(after.of(Kind::Source).count(), 3);
        assert_eq!(spec(Kind::ScrapeJob, "chosen"), json!({}));
    }

    #[test]
    fn a_discovery_that_asks_for_another_login_becomes_no_source() {
        let job = r#"
scrape_configs:
  - job_name: netbox
    http_sd_configs:
      - url: "http://netbox.example/sd"
        authorization: {type: Token, credentials: hush}
"#;
        let file = one("prometheus.yml", job.as_bytes(), &shop());
        assert!(!format!("{file:?}").contains("hush"), "{file:?}");
        assert_eq!(file.problems.len(), 1, "{:?}", file.problems);
        assert!(file.problems[0].message.contains("`Token`"), "{:?}", file.problems);
        let kinds: Vec<Kind> = file.puts.iter().map(|put| put.declared.kind).collect();
        assert_eq!(kinds, [Kind::ScrapeJob]);
    }
}
