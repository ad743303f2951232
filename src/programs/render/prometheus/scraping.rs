//! Prometheus' scrape jobs: the cluster's own programs, hosts, the node's exporters, declared jobs and regions.

use super::regions;
use crate::{
    CENTRAL_JOB, Context, EXPORTERS_JOB, HOSTS_JOB, OWN_JOB, PROMETHEUS, RenderError,
    blackbox_exporter,
    claims::Claims,
    limits::{self, Limits},
    process::socket,
    scrape_urls, secrets,
    share::Share,
    spec, targets, web_config, website_checks, yaml,
};
use serde_json::{Map, Value, json};
use std::path::{Path, PathBuf};
use watchkeep_model::{
    Kind, host, job,
    shard::Shard,
    spec::{Exporter, ScrapeJob},
};

pub(super) fn jobs(
    context: &Context<'_>,
    shard: Shard,
    live_dir: &Path,
) -> Result<Vec<Value>, RenderError> {
    if !shard.scrapes(context.state) {
        return Ok(Vec::new());
    }
    let share = Share::of(context, shard);
    let mut configs = vec![Value::Object(own_job(context, OWN_JOB, live_dir))];
    if context.state.of(Kind::Host).next().is_some() {
        let mut hosts = host_job(context, HOSTS_JOB, live_dir);
        let unowned = json!([{"action": "labeldrop", "regex": "project"}]);
        hosts.insert("metric_relabel_configs".to_owned(), unowned);
        configs.extend(share.part_of(hosts));
        let mut exporters = context.state.of(Kind::Exporter);
        let mut hosts = context.state.of(Kind::Host);
        if exporters.any(|it| it.spec["project"].is_string())
            || hosts.any(|it| it.labels.contains_key("project"))
        {
            let exporters = host_job(context, EXPORTERS_JOB, live_dir);
            configs.extend(share.part_of(exporters));
        }
    }
    configs.extend((shard == Shard::FIRST).then(|| central(context, live_dir)).flatten());
    if shard == Shard::FIRST {
        // Also without jobs: a removed pool gets no stale markers, and a restored job overwrites its state only once it reports.
        configs.push(Value::Object(own_job(context, job::POOL, live_dir)));
    }
    if takes_pushes(context, shard) {
        // The node has removed the dimensions from what was pushed, so those of the target apply.
        let mut senders = own_job(context, job::SENDER_POOL, live_dir);
        senders.insert("honor_labels".to_owned(), true.into());
        configs.push(Value::Object(senders));
    }
    configs.extend(declared(context, live_dir)?.into_iter().flat_map(|pool| share.part_of(pool)));
    if let Some(limits) = Limits::of(context.state) {
        for pool in &mut configs {
            limits::scraping::apply(&limits, pool);
        }
    }
    configs.extend(regions::jobs(context, shard)?);
    Ok(configs)
}

/// One shard has all series of a sender, so that its rules see them all.
pub(super) fn takes_pushes(context: &Context<'_>, shard: Shard) -> bool {
    shard == Shard::FIRST && context.state.of(Kind::Job).any(|it| job::is_sender(&it.spec))
}

/// The pools of all declared jobs, before they are divided among shards.
pub(crate) fn declared(
    context: &Context<'_>,
    live_dir: &Path,
) -> Result<Vec<Map<String, Value>>, RenderError> {
    let mut configs = Vec::new();
    let own = context.member;
    let prober = socket(own.loopback, own.ports.blackbox_exporter);
    let claims = Claims::of(context.state);
    // Prometheus 3 refuses metrics that come with a wrong content type, or none. Prometheus 2 reads them, and has no such field.
    let build = context.facts.builds.get(PROMETHEUS.build);
    let needs_fallback = build.is_some_and(|it| it.minor_version() >= (3, 0));
    let with_urls = scrape_urls::all(context.state);
    for resource in context.state.of(Kind::ScrapeJob) {
        let ScrapeJob(mut declared) = spec(resource).cloned()?;
        let name = resource.name.as_str();
        if needs_fallback {
            declared.entry("fallback_scrape_protocol").or_insert(json!("PrometheusText0.0.4"));
        }
        // Imported jobs have these fields. A Prometheus that lacks one already behaves as it says.
        for (field, value, since) in [
            ("metric_name_validation_scheme", "legacy", (3, 0)),
            ("metric_name_escaping_scheme", "underscores", (3, 4)),
        ] {
            if build.is_some_and(|it| it.minor_version() < since) {
                declared.retain(|key, it| key != field || *it != value);
            }
        }
        secrets::use_secret_files(&mut declared, &context.facts.secrets_dir);
        web_config::point_at_prober(&mut declared, &prober);
        let Value::Object(declared) = yaml::sorted(&Value::Object(declared)) else { continue };
        for target in with_urls.iter().filter(|it| it.job == name) {
            let mut config = head(&target.pool_name(), live_dir);
            config.extend(target.pool(context, &declared));
            configs.push(config);
        }
        let mut is_unsplit = true;
        for pool in claims.pools(name) {
            is_unsplit = false;
            let mut config = head(&pool.name(), live_dir);
            config.extend(declared.clone());
            pool.enforce_labels(&mut config);
            web_config::add_prober_login(context, &prober, &mut config);
            blackbox_exporter::send_encoded(context, &prober, &mut config);
            configs.push(config);
        }
        if is_unsplit {
            let mut config = head(name, live_dir);
            config.extend(declared);
            web_config::add_prober_login(context, &prober, &mut config);
            blackbox_exporter::send_encoded(context, &prober, &mut config);
            configs.push(config);
        }
    }
    configs.extend(check_pools(context, &prober, live_dir));
    Ok(configs)
}

/// One for each job that can have website checks.
fn check_pools(context: &Context<'_>, prober: &str, live_dir: &Path) -> Vec<Map<String, Value>> {
    let pools = website_checks::jobs(context.state).map(|job| {
        let mut pool = head(&website_checks::pool_name(job.name.as_str()), live_dir);
        pool.extend(website_checks::pool(context, &job.spec, prober));
        pool
    });
    pools.collect()
}

/// Every job begins with its name and the file with its targets.
fn head(job: &str, live_dir: &Path) -> Map<String, Value> {
    let file: PathBuf = live_dir.join(targets::file_name(job));
    let mut head = Map::new();
    head.insert("job_name".to_owned(), json!(job));
    head.insert(
        "file_sd_configs".to_owned(),
        json!([{"files": [file], "refresh_interval": "30s"}]),
    );
    head
}

/// The exporters of this node, if there are any.
fn central(context: &Context<'_>, live_dir: &Path) -> Option<Value> {
    let exporters = context.state.of(Kind::Exporter).filter(|it| it.spec["central"] == true);
    let exporters: Vec<_> = exporters.collect();
    let has_project = |it: &Exporter| {
        it.project.is_some() || it.inherited_labels(None, context.state).contains_key("project")
    };
    let unowned = exporters.iter().filter(|it| !it.spec::<Exporter>().is_some_and(has_project));
    let unowned: Vec<String> = unowned.map(|it| it.name.as_str().replace('.', "\\.")).collect();
    let mut job = own_job(context, CENTRAL_JOB, live_dir);
    if !unowned.is_empty() {
        // An exporter without a project must not claim one. For the machines that it queries, its name is in `via`.
        let none = |label: &str| {
            json!({"source_labels": [label], "regex": unowned.join("|"), "target_label": "project",
                "replacement": ""})
        };
        job.insert("metric_relabel_configs".to_owned(), json!([none("exporter"), none("via")]));
    }
    (!exporters.is_empty()).then_some(Value::Object(job))
}

/// Outbound hosts are scraped through this node.
fn host_job(context: &Context<'_>, name: &str, live_dir: &Path) -> Map<String, Value> {
    let mut job = own_job(context, name, live_dir);
    if context.state.of(Kind::Host).any(host::is_outbound) {
        let through_node = json!({
            "source_labels": ["__metrics_path__"],
            "regex": format!("{}.+", host::TUNNEL_PATH),
            "target_label": "__address__",
            "replacement": socket(context.member.address, context.member.ports.scrape),
        });
        job.insert("relabel_configs".to_owned(), json!([through_node]));
    }
    job
}

/// A job that scrapes through scrape ports: our own components on nodes, exporters on hosts. A port presents its
/// machine's own certificate, which is valid for the address that is dialled.
fn own_job(context: &Context<'_>, name: &str, live_dir: &Path) -> Map<String, Value> {
    let tls = &context.facts.component_tls;
    let mut job = head(name, live_dir);
    job.insert("scheme".to_owned(), json!("https"));
    job.insert(
        "tls_config".to_owned(),
        json!({
            "ca_file": tls.ca,
            "cert_file": tls.cert,
            "key_file": tls.key,
        }),
    );
    job
}
