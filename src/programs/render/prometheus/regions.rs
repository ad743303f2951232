//! Federation from other clusters: one job for each region, scraped through the node's loopback port, which proxies the
//! request. A region is a single target, and the first shard scrapes all of them.

use crate::{Context, OWN_JOB, RenderError, process::socket, spec};
use serde_json::{Value, json};
use watchkeep_model::{Kind, shard::Shard, spec::Region};

pub(super) fn jobs(context: &Context<'_>, shard: Shard) -> Result<Vec<Value>, RenderError> {
    if shard != Shard::FIRST {
        return Ok(Vec::new());
    }
    let regions = context.state.of(Kind::Region);
    regions.map(|it| Ok(job(context, it.name.as_str(), spec(it)?))).collect()
}

fn job(context: &Context<'_>, name: &str, region: &Region) -> Value {
    let own = context.member;
    json!({
        // No declared job can have this name.
        "job_name": format!("{OWN_JOB}:region:{name}"),
        "honor_labels": true,
        "metrics_path": format!("/region/{name}/federate"),
        "scrape_interval": region.interval(),
        "authorization": {"credentials_file": context.facts.local_token_file},
        "static_configs": [{
            "targets": [socket(own.loopback, own.ports.local)],
            "labels": {"instance": name, "region": name},
        }],
        "metric_relabel_configs": [
            // Either of the region's replicas may respond, and both must give the same series.
            {"action": "labeldrop", "regex": "replica|watchkeep_.+"},
            // Queries about this cluster's own programs must not match those of a region.
            {"action": "replace", "source_labels": ["job"], "regex": OWN_JOB, "target_label": "job",
                "replacement": format!("{OWN_JOB}:region:{name}")},
        ],
    })
}

#[cfg(test)]
mod tests {
    use crate::{
        Placement,
        fixture::{cluster, facts, put, two_shards, with_thanos},
        render,
    };
    use serde_json::{Value, json};
    use watchkeep_model::{Kind, NodeId};

    const EU: &str = "watchkeep:region:eu";

    #[test]
    fn a_region_is_scraped_through_the_loopback_port_and_its_token_is_in_no_file() {
        let mut state = cluster(1);
        let eu = json!({"servers": ["https://mon1.eu:8420"], "token_secret": "of-eu"});
        put(&mut state, Kind::Region, "eu", eu);
        let rendered = render(&state, NodeId(1), &facts()).unwrap();
        let prometheus = &rendered.components["prometheus"];
        let config = &prometheus.files["prometheus.yml"].bytes;
        let config: Value = serde_saphyr::from_slice(config).unwrap();
        let jobs = config["scrape_configs"].as_array().unwrap();
        let job = jobs.iter().find(|job| job["job_name"] == EU).unwrap();
        assert_eq!((&job["honor_labels"], &job["scrape_interval"]), (&json!(true), &json!("30s")));
        assert_eq!(job["metrics_path"], "/region/eu/federate");
        assert_eq!(job["static_configs"][0]["labels"]["region"], "eu");
        assert!(!prometheus.secrets.contains("of-eu"));
    }

    #[test]
    fn of_several_shards_one_has_the_regions() {
        let mut state = two_shards();
        let eu = json!({"servers": ["https://mon1.eu:8420"], "token_secret": "of-eu"});
        put(&mut state, Kind::Region, "eu", eu);
        for ((shard, _), node) in Placement::of(&state).prometheus {
            let rendered = render(&state, node, &with_thanos()).unwrap().components;
            let config = &rendered[shard.prometheus()].files["prometheus.yml"].bytes;
            let has_it = String::from_utf8_lossy(config).contains(EU);
            assert_eq!(has_it, shard.number() == 0);
        }
    }
}
