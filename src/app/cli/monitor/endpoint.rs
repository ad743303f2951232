//! `watchkeep monitor endpoint ADDRESS`: declares a target, and its scrape job and project where they are missing.

use super::{MonitorArgs, form::pair, packs::service_id, passwords::read_secret};
use crate::{
    Common, account, api, apply,
    client::{self, Client},
    exit::{Outcome, Stop},
    output::{self, Format},
};
use anyhow::anyhow;
use reqwest::{Method, RequestBuilder, Url};
use serde_json::{Value, json};
use watchkeep_base::redact::Secret;
use watchkeep_model::{
    Kind, Name, Resource,
    host::CONTAINER_DOMAIN,
    spec::{self, ScrapeOptions, ScrapeUrl},
};

const JOB: &str = "endpoint";
const DEFAULT_PROJECT: &str = "default";
const LEVEL_TOO_LOW: &str = "WK-2012";

/// What `--set` and `--secret-file` say.
#[derive(Default)]
struct Access {
    login: Option<(String, Secret<String>)>,
    options: ScrapeOptions,
}

impl Access {
    fn read(args: &MonitorArgs) -> Result<Self, Stop> {
        let unknown = || {
            Stop::Usage("endpoint takes --set user=NAME, --secret-file password=FILE, --set ca=PEM and --set insecure=true".to_owned())
        };
        let mut access = Self::default();
        let mut user = None;
        for text in &args.set {
            match pair(text)? {
                ("user", name) => user = Some(name),
                ("ca", pem) => access.options.ca = Some(pem.to_owned()),
                ("insecure", flag) => {
                    access.options.insecure_skip_verify = flag.parse().map_err(|_| unknown())?
                }
                _ => return Err(unknown()),
            }
        }
        let password = match (user, &args.secret_file[..]) {
            (None, []) => return Ok(access),
            (Some(_), _) if args.dry_run => Secret::new("any".to_owned()),
            (Some(_), []) => account::ask_password("Password: ")?,
            (Some(_), [file]) => read_secret(file.strip_prefix("password=").ok_or_else(unknown)?)?,
            _ => return Err(unknown()),
        };
        access.login = user.map(|it| (it.to_owned(), password));
        Ok(access)
    }
}

pub(super) fn add(common: &Common, args: &MonitorArgs, client: &Client) -> Outcome {
    if args.nodes.central || !args.host.is_empty() {
        return Err(Stop::Usage(
            "an endpoint is scraped by the nodes, and takes neither --host nor --central"
                .to_owned(),
        ));
    }
    let access = Access::read(args)?;
    let mut target = target(&args.addresses, args.name.as_deref(), &access).map_err(Stop::Usage)?;
    if args.test {
        return test(common, args, client, &target["spec"]);
    }
    let name = target["name"].as_str().unwrap_or_default().to_owned();
    if names(client, Kind::Target)?.contains(&name) {
        return Err(Stop::Usage(format!("target/{name} exists already: choose another --name")));
    }
    let projects = names(client, Kind::Project)?;
    let mut documents = Vec::new();
    let project = match (&args.project, projects.as_slice()) {
        (Some(project), _) | (None, [project]) => project.as_str(),
        (None, _) => DEFAULT_PROJECT,
    };
    if project == DEFAULT_PROJECT && !projects.iter().any(|it| it == project) {
        documents.push(json!({"kind": "project", "name": project, "spec": {}}));
    }
    if !names(client, Kind::ScrapeJob)?.iter().any(|it| it == JOB) {
        documents.push(json!({"kind": "scrape-job", "name": JOB, "spec": {}}));
    }
    target["spec"]["project"] = json!(project);
    documents.push(target);
    let title = args.name.as_deref().unwrap_or(&name);
    let done =
        format!("now monitoring {title}; `watchkeep monitor endpoint --remove {name}` ends that");
    match submit(common, args, client, &documents, &done) {
        Err(Stop::Failed(error)) if client::is_refused(&error, LEVEL_TOO_LOW) => {
            let target = documents.last_mut().and_then(|it| it.get_mut("spec"));
            target.and_then(move_urls_into_labels).ok_or(error)?;
            submit(common, args, client, &documents, &done)
        }
        outcome => outcome,
    }
}

/// The form that clusters below feature level 8 take. It has no login, and one scheme and path for all addresses.
fn move_urls_into_labels(spec: &mut Value) -> Option<()> {
    spec.as_object_mut()?.remove("scrape").filter(|it| *it == json!({}))?;
    let urls = spec["targets"].as_array()?.iter().map(|it| ScrapeUrl::parse(it.as_str()?).ok());
    let urls: Vec<ScrapeUrl> = urls.collect::<Option<_>>()?;
    let labels = &urls.first()?.labels;
    urls.iter().all(|it| it.labels == *labels && !it.server.contains('@')).then(|| {
        spec["labels"] = json!(labels);
        spec["targets"] = urls.iter().map(|it| it.server.as_str()).collect();
    })
}

fn test(common: &Common, args: &MonitorArgs, client: &Client, spec: &Value) -> Outcome {
    let mut n_failed = 0;
    for (shown, address) in
        args.addresses.iter().zip(spec["targets"].as_array().into_iter().flatten())
    {
        let body = json!({
            "address": address,
            "project": args.project.as_deref().unwrap_or_default(),
            "ca": spec["scrape"]["ca"].as_str().unwrap_or_default(),
            "insecure": spec["scrape"]["insecure_skip_verify"] == true,
        });
        let response =
            client.call(Method::POST, "/api/v1/endpoints/trial", &|it| it.json(&body))?;
        let result = describe(&api::read(&response)?);
        n_failed += usize::from(result.is_err());
        match common.output {
            Format::Table => output::line(&format!("{shown}: {}", result.unwrap_or_else(|it| it)))?,
            Format::Json => output::json(&response)?,
        }
    }
    match n_failed {
        0 => Ok(crate::exit::Exit::Done),
        _ => Err(anyhow!("it cannot be scraped like this").into()),
    }
}

/// An error if a scrape would fail.
fn describe(
    api::EndpointTrialResult { finding, detail, n_series }: &api::EndpointTrialResult,
) -> Result<String, String> {
    use api::EndpointFinding as Finding;
    match finding.known() {
        Some(Finding::Requests) => {
            Ok(format!("{n_series} series; requests are read from {detail}"))
        }
        Some(Finding::Metrics) => Ok(format!(
            "{n_series} series, but no counter of requests yet; see `watchkeep manual requests`"
        )),
        Some(Finding::Redirect) => Err(format!("it redirects to {detail}; use that URL")),
        Some(Finding::NotMetrics) => {
            Err("this page has no metrics in Prometheus' format; check the path".to_owned())
        }
        Some(Finding::Login) => {
            Err(format!("HTTP {detail}: it refuses this login, or needs one (--set user=NAME)"))
        }
        Some(Finding::Status) => Err(format!("HTTP {detail}; check the path")),
        Some(Finding::Blocked) => Err(format!("it cannot be tested: {detail}")),
        Some(Finding::Unreachable) | None => Err(format!("no response: {detail}")),
    }
}

/// The id of the endpoint with this id or title. Endpoints are plain targets, which the pack does not list.
pub(super) fn find(client: &Client, name: &str) -> Result<Option<String>, Stop> {
    find_in(&client::run(client.objects(Kind::Target))?, name)
}

fn find_in(targets: &[Resource], name: &str) -> Result<Option<String>, Stop> {
    let mut endpoints = Vec::new();
    for target in targets {
        let spec::Target { job, title, .. } = api::spec(&target.spec)?;
        if job == JOB {
            let name = target.name.to_string();
            endpoints.push(api::PackService { name, title, objects: Vec::new() });
        }
    }
    let id = service_id(&endpoints, name)?;
    Ok(endpoints.iter().any(|it| it.name == id).then(|| id.to_owned()))
}

pub(super) fn remove(common: &Common, args: &MonitorArgs, client: &Client, id: &str) -> Outcome {
    let document = json!({"kind": "target", "name": id, "delete": true});
    submit(common, args, client, &[document], "it is no longer monitored")
}

fn submit(
    common: &Common,
    args: &MonitorArgs,
    client: &Client,
    documents: &[Value],
    done: &str,
) -> Outcome {
    let fill =
        |request: RequestBuilder| request.query(&[("dry_run", args.dry_run)]).json(documents);
    let response = client.call(Method::POST, "/api/v1/apply", &fill)?;
    let exit = apply::print(common, &response, args.dry_run)?;
    if !args.dry_run {
        output::note(done);
    }
    Ok(exit)
}

fn names(client: &Client, kind: Kind) -> Result<Vec<String>, Stop> {
    Ok(client::run(client.objects(kind))?.iter().map(|it| it.name.to_string()).collect())
}

/// The document, without its project. The server moves the password from the URLs into a secret.
fn target(addresses: &[String], name: Option<&str>, access: &Access) -> Result<Value, String> {
    let mut urls: Vec<Url> = addresses.iter().map(|it| parse(it)).collect::<Result<_, _>>()?;
    let server = |url: &Url| {
        format!(
            "{}:{}",
            url.host_str().unwrap_or_default(),
            url.port_or_known_default().unwrap_or_default()
        )
    };
    let first = urls.first().ok_or("an address is missing")?;
    let path = if has_usual_path(first) { "" } else { first.path() };
    let is_separator = |c: char| !c.is_ascii_alphanumeric() && c != '.';
    let derived =
        format!("{JOB}-{}{}", server(first), path.to_ascii_lowercase()).replace(is_separator, "-");
    let is_plain =
        |url: &Url| url.scheme() == "http" && has_usual_path(url) && url.query().is_none();
    let mut spec = json!({"job": JOB});
    if urls.iter().all(is_plain) && access.login.is_none() {
        spec["targets"] = urls.iter().map(server).collect();
    } else {
        for url in &mut urls {
            let Some((user, password)) = &access.login else { break };
            // `Url` would leave a `%` as it is.
            url.set_username(&client::encode_segment(user))
                .and(url.set_password(Some(&client::encode_segment(password.expose()))))
                .map_err(|()| "this address takes no login")?;
        }
        spec["targets"] = urls.iter().map(Url::as_str).collect();
        spec["scrape"] = json!(access.options);
    }
    if let Some(name) = name {
        spec["title"] = json!(name);
    }
    let id = name
        .filter(|it| it.parse::<Name>().is_ok())
        .unwrap_or_else(|| derived.trim_end_matches(['-', '.']));
    Ok(json!({"kind": "target", "name": id, "spec": spec}))
}

fn has_usual_path(url: &Url) -> bool {
    ["/", "/metrics"].contains(&url.path())
}

/// Errors omit the address, which may have a password.
fn parse(address: &str) -> Result<Url, &'static str> {
    const FORM: &str = "an address must be like app:8080 or https://app/metrics; give a login with --set user=NAME";
    let scheme = if address.contains("://") { "" } else { "http://" };
    let url = Url::parse(&format!("{scheme}{address}")).map_err(|_| FORM)?;
    let is_plain = ["http", "https"].contains(&url.scheme())
        && url.username().is_empty()
        && url.password().is_none();
    if url.host_str().filter(|_| is_plain).ok_or(FORM)?.ends_with(CONTAINER_DOMAIN) {
        return Err("a container is scraped by its labels: see `watchkeep manual application`");
    }
    Ok(url)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_endpoint_is_found_by_its_id_or_title() {
        let targets = [("endpoint-a-80", JOB), ("web", "java")].map(|(name, job)| {
            let spec = json!({"title": "My shop", "job": job, "project": "shop", "targets": []});
            api::sample_object("target", name, spec)
        });
        for name in ["endpoint-a-80", "My shop"] {
            assert!(matches!(find_in(&targets, name), Ok(Some(id)) if id == "endpoint-a-80"));
        }
        assert!(matches!(find_in(&targets, "web"), Ok(None)));
    }

    #[test]
    fn an_address_or_url_becomes_a_target() {
        let mut access = Access::default();
        let plain =
            target(&["App:8080".into(), "http://b/metrics".into()], Some("商店"), &access).unwrap();
        assert_eq!(plain["name"], "endpoint-app-8080");
        assert_eq!(
            plain["spec"],
            json!({"job": JOB, "title": "商店", "targets": ["app:8080", "b:80"]})
        );
        let url = target(&["https://gateway/Cart/?a=1".into()], None, &access).unwrap();
        assert_eq!(url["name"], "endpoint-gateway-443-cart");
        assert_eq!(
            url["spec"],
            json!({"job": JOB, "targets": ["https://gateway/Cart/?a=1"], "scrape": {}})
        );
        access.login = Some(("ann".to_owned(), Secret::new("5%41@/".to_owned())));
        let with_login = target(&["app:8080".into()], None, &access).unwrap();
        assert_eq!(with_login["spec"]["targets"][0], "http://ann:5%2541%40%2F@app:8080/");
        for wrong in ["ftp://a", "ann:hunter2@a", "a:port", "web.container:80"] {
            assert!(!parse(wrong).unwrap_err().contains("hunter2"));
        }
    }
}
