//! `remote_write` and `remote_read` in Prometheus' configuration. Both replicas send the same series. The labels
//! `cluster` and `replica` identify the sender, so that the storage can deduplicate.

use crate::{Component, Context, RenderError, secrets, spec, thanos, yaml};
use serde_json::{Map, Value, json};
use watchkeep_model::{
    Kind,
    matcher::{Matcher, Op},
    re2,
    spec::{RemoteQueue, RemoteStorage},
};

/// Prometheus' lists, in the order of names.
#[derive(Default)]
pub(super) struct Remote {
    pub(super) write: Vec<Value>,
    pub(super) read: Vec<Value>,
}

pub(super) fn remote(context: &Context<'_>) -> Result<Remote, RenderError> {
    let mut remote = Remote::default();
    for resource in context.state.of(Kind::RemoteStorage) {
        let storage: &RemoteStorage = spec(resource)?;
        let name = resource.name.as_str();
        remote.write.push(write(context, name, storage));
        remote.read.extend(read(context, name, storage));
    }
    Ok(remote)
}

/// When a storage is changed or removed, Prometheus evaluates no rule and serves no query until it has flushed that
/// storage's samples and then its metadata. By default each of the two takes a minute if the storage is unreachable.
pub(super) fn limit_flush(context: &Context<'_>, component: &mut Component) {
    let deadline = "--storage.remote.flush-deadline=5s";
    component.process.start_args.push(deadline.to_owned());
    if context.state.of(Kind::RemoteStorage).next().is_some() {
        component.required_start_args.push(deadline);
    }
}

fn write(context: &Context<'_>, name: &str, it: &RemoteStorage) -> Value {
    let mut config = common_fields(context, name, &it.url, it);
    if it.protocol == 2 {
        config.insert("protobuf_message".to_owned(), json!("io.prometheus.write.v2.Request"));
    }
    config.insert("send_native_histograms".to_owned(), json!(true));
    let mut rules =
        if thanos::has_own_labels(context) { thanos::sent_relabeling(context) } else { Vec::new() };
    rules.extend(it.matchers.iter().map(|text| relabel_rule(text)));
    let own = it.write_relabel_configs.iter();
    rules.extend(own.map(|rule| yaml::sorted(&Value::Object(rule.clone()))));
    if !rules.is_empty() {
        config.insert("write_relabel_configs".to_owned(), rules.into());
    }
    config.insert("queue_config".to_owned(), queue(it.queue_config.clone().unwrap_or_default()));
    Value::Object(config)
}

/// `None` with Thanos or several shards: our external labels then differ from those that the storage got, so a read
/// would find nothing.
fn read(context: &Context<'_>, name: &str, it: &RemoteStorage) -> Option<Value> {
    let read = it.read.as_ref().filter(|_| !thanos::has_own_labels(context))?;
    let mut config = common_fields(context, name, &read.url, it);
    if read.read_recent {
        config.insert("read_recent".to_owned(), json!(true));
    }
    if !read.filter_external_labels {
        config.insert("filter_external_labels".to_owned(), json!(false));
    }
    Some(Value::Object(config))
}

/// The fields that remote write and remote read share.
fn common_fields(
    context: &Context<'_>,
    name: &str,
    url: &str,
    it: &RemoteStorage,
) -> Map<String, Value> {
    let mut config = Map::new();
    let mut set = |field: &str, value: Value| config.insert(field.to_owned(), value);
    set("name", json!(name));
    set("url", json!(url));
    if let Some(timeout) = &it.remote_timeout {
        set("remote_timeout", json!(timeout));
    }
    if !it.headers.is_empty() {
        set("headers", json!(it.headers));
    }
    if let Some(login) = &it.basic_auth {
        set("basic_auth", json!(login));
    }
    if let Some(login) = &it.authorization {
        set("authorization", json!(login));
    }
    if let Some(tls) = &it.tls_config {
        set("tls_config", json!(tls));
    }
    secrets::use_secret_files(&mut config, &context.facts.secrets_dir);
    config
}

/// Keeps the series that a matcher selects. Admission refuses invalid matchers; if one gets here anyway, nothing is
/// sent rather than everything.
fn relabel_rule(text: &str) -> Value {
    let Ok(Matcher { name, op, value }) = Matcher::parse(text) else {
        return json!({"action": "drop"});
    };
    let pattern = if op.is_regex() { value } else { re2::quote(&value) };
    let action = match op {
        Op::Equal | Op::Regex => "keep",
        Op::NotEqual | Op::NotRegex => "drop",
    };
    json!({"source_labels": [name], "regex": pattern, "action": action})
}

/// By default, Prometheus drops samples that a storage refuses with 429. It also drops what it cannot send within the
/// flush deadline whenever it changes the number of shards, as it does when a storage is slow. So that number is fixed.
fn queue(declared: RemoteQueue) -> Value {
    let shards = declared.max_shards.or(Some(RemoteQueue::MAX_SHARDS));
    json!(RemoteQueue {
        max_shards: shards,
        min_shards: shards,
        retry_on_http_429: declared.retry_on_http_429.or(Some(true)),
        ..declared
    })
}

#[cfg(test)]
mod tests {
    use crate::{
        NodeFacts,
        fixture::{cluster, facts, put, with_thanos},
        render,
    };
    use serde_json::{Value, json};
    use watchkeep_model::{Kind, NodeId};

    /// Prometheus' configuration with a storage that has these fields.
    fn rendered_config(more: Value, facts: &NodeFacts) -> Value {
        let mut spec = json!({"url": "https://mimir.example/api/v1/push"});
        spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let mut state = cluster(1);
        put(&mut state, Kind::RemoteStorage, "mimir", spec);
        let rendered = render(&state, NodeId(1), facts).unwrap();
        let prometheus = &rendered.components["prometheus"];
        let deadline = "--storage.remote.flush-deadline=5s".to_owned();
        assert!(prometheus.process.start_args.contains(&deadline));
        serde_saphyr::from_slice(&prometheus.files["prometheus.yml"].bytes).unwrap()
    }

    #[test]
    fn matchers_select_what_is_sent() {
        let matchers = json!([r#"__name__=~"job:.*""#, r#"project="a.b""#, r#"env!="test""#]);
        let own = json!([{"action": "labeldrop", "regex": "pod"}]);
        let fields = json!({"matchers": matchers, "write_relabel_configs": own});
        let rules = json!([
            {"source_labels": ["__name__"], "regex": "job:.*", "action": "keep"},
            {"source_labels": ["project"], "regex": "a\\.b", "action": "keep"},
            {"source_labels": ["env"], "regex": "test", "action": "drop"},
            {"action": "labeldrop", "regex": "pod"},
        ]);
        assert_eq!(
            rendered_config(fields, &facts())["remote_write"][0]["write_relabel_configs"],
            rules
        );
    }

    #[test]
    fn throttled_samples_are_retried_by_default() {
        let limits =
            |more| rendered_config(more, &facts())["remote_write"][0]["queue_config"].clone();
        assert_eq!(
            limits(json!({})),
            json!({"max_shards": 20, "min_shards": 20, "retry_on_http_429": true})
        );
        let given =
            json!({"capacity": 500, "max_shards": 4, "min_shards": 1, "retry_on_http_429": false});
        let expected =
            json!({"capacity": 500, "max_shards": 4, "min_shards": 4, "retry_on_http_429": false});
        assert_eq!(limits(json!({"queue_config": given})), expected);
    }

    #[test]
    fn with_thanos_the_storage_gets_the_same_labels_and_is_not_read() {
        let read = json!({"read": {"url": "https://mimir.example/prometheus/api/v1/read"}});
        assert_eq!(rendered_config(read.clone(), &facts())["remote_read"][0]["name"], "mimir");
        let config = rendered_config(read, &with_thanos());
        assert_eq!(config.get("remote_read"), None);
        let rules = &config["remote_write"][0]["write_relabel_configs"];
        let set: Vec<&Value> = (0..2).map(|n| &rules[n]["target_label"]).collect();
        assert_eq!(set, ["cluster", "replica"]);
        assert_eq!(
            rules[2],
            json!({"action": "labeldrop", "regex": "watchkeep_replica|watchkeep_origin"})
        );
    }
}
