//! `watchkeep monitor endpoint ADDRESS`: declares a target, and its scrape job and project where they are missing.

use super::{MonitorArgs, packs::service_id};
use crate::{
    Common, api, apply,
    client::{self, Client},
    exit::{Outcome, Stop},
    output,
};
use reqwest::{Method, RequestBuilder, Url};
use serde_json::{Value, json};
use watchkeep_model::{Kind, Name, Resource, host::CONTAINER_DOMAIN, spec};

const JOB: &str = "endpoint";
const DEFAULT_PROJECT: &str = "default";

pub(super) fn add(common: &Common, args: &MonitorArgs, client: &Client) -> Outcome {
    if args.nodes.central
        || [&args.host, &args.set, &args.secret_file].iter().any(|it| !it.is_empty())
    {
        return Err(Stop::Usage("endpoint takes only addresses, --name and --project".to_owned()));
    }
    let mut target = target(&args.addresses, args.name.as_deref()).map_err(Stop::Usage)?;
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
    submit(common, args, client, &documents, &done)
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

/// The document, without its project.
fn target(addresses: &[String], name: Option<&str>) -> Result<Value, String> {
    let parsed: Vec<(String, Value)> =
        addresses.iter().map(|it| parse(it)).collect::<Result<_, _>>()?;
    let (first, labels) = parsed.first().ok_or("an address is missing")?;
    if parsed.iter().any(|(_, other)| other != labels) {
        return Err("the addresses must have the same scheme and path".to_owned());
    }
    let targets: Vec<&String> = parsed.iter().map(|(address, _)| address).collect();
    let mut spec = json!({"job": JOB, "targets": targets, "labels": labels});
    if let Some(name) = name {
        spec["title"] = json!(name);
    }
    let derived =
        format!("{JOB}-{}", first.replace(|c: char| !c.is_ascii_alphanumeric() && c != '.', "-"));
    let id = name.filter(|it| it.parse::<Name>().is_ok()).unwrap_or(&derived);
    Ok(json!({"kind": "target", "name": id, "spec": spec}))
}

/// `host:port`, and the labels that give Prometheus the rest. Errors omit the address, which may have a password.
fn parse(address: &str) -> Result<(String, Value), String> {
    const FORM: &str = "an address must be like app:8080 or https://app/metrics, without a login";
    let scheme = if address.contains("://") { "" } else { "http://" };
    let url = Url::parse(&format!("{scheme}{address}")).map_err(|_| FORM)?;
    let is_plain = ["http", "https"].contains(&url.scheme())
        && url.username().is_empty()
        && url.password().is_none();
    let (host, port) =
        url.host_str().zip(url.port_or_known_default()).filter(|_| is_plain).ok_or(FORM)?;
    if host.ends_with(CONTAINER_DOMAIN) {
        return Err(
            "a container is scraped by its labels: see `watchkeep manual application`".to_owned()
        );
    }
    let mut labels = json!({});
    if url.scheme() == "https" {
        labels["__scheme__"] = json!("https");
    }
    if !["/", "/metrics"].contains(&url.path()) {
        labels["__metrics_path__"] = json!(url.path());
    }
    for (name, value) in url.query_pairs() {
        labels[format!("__param_{name}")] = json!(value);
    }
    Ok((format!("{host}:{port}"), labels))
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
        let plain = target(&["App:8080".into(), "http://b/metrics".into()], Some("商店")).unwrap();
        assert_eq!(plain["name"], "endpoint-app-8080");
        assert_eq!(
            plain["spec"],
            json!({"job": JOB, "title": "商店", "targets": ["app:8080", "b:80"], "labels": {}})
        );
        let labels = json!({"__scheme__": "https", "__metrics_path__": "/m", "__param_a": "1"});
        assert_eq!(parse("https://[fd00::1]/m?a=1"), Ok(("[fd00::1]:443".to_owned(), labels)));
        assert!(target(&["a/x".into(), "b/y".into()], None).is_err());
        for wrong in ["ftp://a", "ann:hunter2@a", "a:port", "web.container:80"] {
            assert!(!parse(wrong).unwrap_err().contains("hunter2"));
        }
    }
}
