//! What a user who is confined to one project may change.

use crate::tests::{tenants::*, *};
use serde_json::json;
use watchkeep_model::{Kind, spec::RoleName};

#[tokio::test]
async fn a_developer_changes_what_is_in_scope_and_nothing_else() {
    let tenants = Tenants::new().await;
    let before = all_objects(&tenants);
    let rules = |project: &str| json!({"project": project, "rules": [{"alert": "Mine", "expr": "up == 0 or absent(up{project=\"bank\"})"}]});
    let bank_rules = named(Kind::RuleGroup, CANARY);
    for (path, spec, status) in [
        ("/api/v1/rule-groups/new".to_owned(), rules("bank"), 403),
        (format!("/api/v1/rule-groups/{bank_rules}"), rules("bank"), 403),
        (format!("/api/v1/rule-groups/{bank_rules}"), rules("shop"), 403),
        (
            "/api/v1/silences/wide".into(),
            silence(json!([{"name": "alertname", "value": "x"}])),
            403,
        ),
        (
            "/api/v1/silences/both".into(),
            silence(json!([{"name": "project", "value": "shop|bank", "isRegex": true}])),
            403,
        ),
        (
            "/api/v1/rule-tests/mine".into(),
            json!({"rule_groups": [bank_rules], "tests": [{}]}),
            403,
        ),
        ("/api/v1/projects/shop".into(), json!({"title": "x"}), 403),
        (
            "/api/v1/targets/t".into(),
            json!({"job": "of-shop-job", "project": "shop", "targets": []}),
            403,
        ),
    ] {
        let response = tenants.put(&path, spec).await;
        assert_eq!(
            response.status.as_u16(),
            status,
            "{path}: {}",
            String::from_utf8_lossy(&response.body)
        );
    }
    for kind in [Kind::RuleGroup, Kind::Silence, Kind::Target, Kind::Route, Kind::User] {
        let path = format!("/api/v1/{}/{}", kind.plural(), named(kind, CANARY));
        let response = tenants.site.bearer(&tenants.developer, "DELETE", &path, Value::Null).await;
        assert!(matches!(response.status.as_u16(), 403 | 404), "{path}: {}", response.status);
    }
    let reverted = "/api/v1/history/30/revert?force=true";
    let response = tenants.site.bearer(&tenants.developer, "POST", reverted, Value::Null).await;
    assert!(response.status.is_client_error(), "{}", response.status);
    assert_eq!(before, all_objects(&tenants), "nothing has changed");
    let with_query = json!({"project": "shop", "rules": [{"alert": "Asks", "expr": "up == 0",
        "annotations": {"summary": "{{ query \"up{project='bank'}\" | first | value }}"}}]});
    let refused = tenants.put("/api/v1/rule-groups/mine", with_query).await;
    assert_eq!(refused.status, 422, "{}", String::from_utf8_lossy(&refused.body));
    let path = refused.json()["errors"][0]["path"].clone();
    assert_eq!(path, "rule-group/mine/spec/rules/0/annotations/summary");
    // Go reads a comment, then an action with a query. A parser that ends the comment early would see only a string.
    let hidden = r#"{{/*/}}{{ "*/}}{{ range query `up` }}{{ .Value }}{{ end }}" }}"#;
    for (labels, annotations) in
        [(json!({}), json!({ "summary": hidden })), (json!({ "department": "finance" }), json!({}))]
    {
        let rule =
            json!({"alert": "A", "expr": "up", "labels": labels, "annotations": annotations});
        let spec = json!({"project": "shop", "rules": [rule]});
        let refused = tenants.put("/api/v1/rule-groups/mine", spec).await;
        assert_eq!(refused.status, 422, "{}", String::from_utf8_lossy(&refused.body));
    }
    let created = tenants.put("/api/v1/rule-groups/mine", rules("shop")).await;
    assert_eq!(created.status, 201, "{}", String::from_utf8_lossy(&created.body));
    let expr = created.json()["spec"]["rules"][0]["expr"].as_str().unwrap().to_owned();
    assert_eq!(expr.matches(r#"project=~"shop""#).count(), 2, "confined as stored: {expr}");
    let again = tenants.put("/api/v1/rule-groups/mine", created.json()["spec"].clone()).await;
    assert_eq!(again.json()["spec"], created.json()["spec"], "confined once");
    let mine =
        json!([{"name": "project", "value": "shop"}, {"name": "alertname", "value": "Mine"}]);
    let created = tenants.put("/api/v1/silences/mine", silence(mine)).await;
    assert_eq!(created.status, 201, "{}", String::from_utf8_lossy(&created.body));
}

#[tokio::test]
async fn a_developers_change_confines_the_whole_group_and_keeps_its_other_fields() {
    let tenants = Tenants::new().await;
    // An earlier release let an operator read `up` of all projects, also in a template.
    let theirs = json!([
        {"alert": "Own", "expr": "up{job=\"node\", project=\"shop\"} == 1\n"},
        {"alert": "Wide", "expr": "up   ==   0", "labels": {"environment": "night"},
            "annotations": {"summary": "{{ query `up` }}"}},
    ]);
    let group = |rules: &Value| json!({"project": "shop", "interval": "1s", "rules": rules});
    tenants.site.put(Kind::RuleGroup, "both", group(&theirs)).await;
    let mut rules = theirs.clone();
    let added = json!({"alert": "Mine", "expr": "load{project=\"shop\"} > up"});
    rules.as_array_mut().unwrap().push(added);
    let path = "/api/v1/rule-groups/both";
    let refused = tenants.put(path, group(&rules)).await;
    let errors = refused.json()["errors"].clone();
    assert_eq!(errors.as_array().map(Vec::len), Some(1), "{errors}");
    assert_eq!(errors[0]["path"], "rule-group/both/spec/rules/1/annotations/summary");
    rules[1]["annotations"]["summary"] = json!("down");
    let created = tenants.put(path, group(&rules)).await;
    assert_eq!(created.status, 200, "{}", String::from_utf8_lossy(&created.body));
    let stored = created.json()["spec"]["rules"].clone();
    assert_eq!((&stored[0], &stored[1]["labels"]), (&theirs[0], &theirs[1]["labels"]));
    assert_eq!(stored[1]["expr"], r#"up{project=~"shop"} == 0"#);
    assert_eq!(stored[2]["expr"], r#"load{project="shop"} > up{project=~"shop"}"#);
    // A rule that is changed must stay within the scope.
    rules[1]["annotations"]["summary"] = json!("{{ query `down` }}");
    let refused = tenants.put(path, group(&rules)).await;
    let errors = refused.json()["errors"].clone();
    assert_eq!(errors.as_array().map(Vec::len), Some(1), "{errors}");
    assert_eq!(errors[0]["path"], "rule-group/both/spec/rules/1/annotations/summary");
    let moved = json!({"project": "shop", "rules": [theirs[1]]});
    assert_eq!(tenants.put("/api/v1/rule-groups/other", moved).await.status, 422);
}

#[tokio::test]
async fn a_developer_adds_rules_and_their_tests_at_once() {
    let tenants = Tenants::new().await;
    let batch = |project: &str, of: &str| {
        let rules = json!({"project": project, "rules": [{"alert": "Mine", "expr": "up == 0"}]});
        let test = json!({"rule_groups": [of], "tests": [{}]});
        json!([
            {"kind": "rule-test", "name": "t", "spec": test},
            {"kind": "rule-group", "name": "mine", "spec": rules},
        ])
    };
    let theirs = named(Kind::RuleGroup, CANARY);
    for (project, of, status) in
        [("bank", "mine", 403), ("shop", &*theirs, 403), ("shop", "mine", 200)]
    {
        let body = batch(project, of);
        let response = tenants.site.bearer(&tenants.developer, "POST", "/api/v1/apply", body).await;
        let notified = String::from_utf8_lossy(&response.body);
        assert_eq!(response.status, status, "rules of {project}, a test of {of}: {notified}");
    }
}

#[tokio::test]
async fn a_hidden_object_cannot_be_referred_to() {
    let tenants = Tenants::new().await;
    let operator = create_token(&tenants.site, "op", RoleName::Operator, &[MATCHER]).await;
    let put = async |receiver: &str| {
        let spec = json!({"project": "shop", "receiver": receiver});
        let path = "/api/v1/routes/mine";
        tenants.site.bearer(&operator, "PUT", path, json!({ "spec": spec })).await
    };
    let hidden = put(&named(Kind::Receiver, CANARY)).await;
    let missing = put("nobody").await;
    assert_eq!((hidden.status.as_u16(), missing.status.as_u16()), (422, 422));
    assert_eq!(hidden.json()["errors"][0]["code"], missing.json()["errors"][0]["code"]);
    assert_eq!(put(&named(Kind::Receiver, "of-shop")).await.status, 201);
}

#[tokio::test]
async fn deleting_a_hidden_object_looks_like_deleting_a_missing_one() {
    let tenants = Tenants::new().await;
    let delete = async |name: &str| {
        let batch = json!([{"kind": "rule-group", "name": name, "delete": true}]);
        let mut responses = Vec::new();
        for query in ["", "?dry_run=true", "?partial=true"] {
            let path = format!("/api/v1/apply{query}");
            let response =
                tenants.site.bearer(&tenants.developer, "POST", &path, batch.clone()).await;
            let text = String::from_utf8_lossy(&response.body).replace(name, "NAME");
            responses.push((response.status, text));
        }
        let batch = json!([{"kind": "rule-group", "name": name, "delete": true, "if_match": "7"}]);
        let path = "/api/v1/apply";
        let response = tenants.site.bearer(&tenants.developer, "POST", path, batch).await;
        responses
            .push((response.status, response.json()["detail"].to_string().replace(name, "NAME")));
        responses
    };
    let before = all_objects(&tenants);
    let hidden = delete(&named(Kind::RuleGroup, CANARY)).await;
    assert_eq!(hidden, delete("nothing-here").await);
    assert_eq!((hidden[0].0.as_u16(), hidden[3].0.as_u16()), (200, 412), "{hidden:?}");
    assert_eq!(before, all_objects(&tenants), "nothing has changed");
}

#[tokio::test]
async fn scoped_rules_have_a_minimum_interval_and_a_size_limit() {
    let tenants = Tenants::new().await;
    let put = async |interval: &str, text: String| {
        let rule = json!({"alert": "A", "expr": "up == 0", "annotations": {"summary": text}});
        let spec = json!({"project": "shop", "interval": interval, "rules": [rule]});
        tenants.put("/api/v1/rule-groups/mine", spec).await
    };
    for (interval, bytes, wrong) in
        [("4999ms", 10, "interval"), ("1m", 16 * 1024 + 1, "rules/0/annotations/summary")]
    {
        let refused = put(interval, "x".repeat(bytes)).await;
        assert_eq!(refused.status, 422, "{interval} {bytes}");
        assert!(refused.json()["errors"][0]["path"].as_str().unwrap().ends_with(wrong));
    }
    assert_eq!(put("5s", "x".repeat(16 * 1024)).await.status, 201);
    assert_eq!(put("0s", String::new()).await.status, 200, "the global interval");
}

#[tokio::test]
async fn a_batch_is_refused_with_the_invalid_fields_of_all_its_objects() {
    let tenants = Tenants::new().await;
    let before = all_objects(&tenants);
    let group = |name: &str, spec: Value| json!({"kind": "rule-group", "name": name, "spec": spec});
    let rules = json!([{"alert": "A", "expr": "up == 0"}]);
    let mut batch = vec![
        group("fast", json!({"project": "shop", "interval": "1s", "rules": rules})),
        group("claims", json!({"project": "shop", "labels": {"owner": "x"}, "rules": rules})),
    ];
    let apply = async |batch: Value| {
        tenants.site.bearer(&tenants.developer, "POST", "/api/v1/apply", batch).await
    };
    let problem = apply(json!(batch)).await.json();
    let errors = problem["errors"].as_array().unwrap();
    let paths: Vec<_> = errors.iter().map(|error| error["path"].as_str().unwrap()).collect();
    assert_eq!(paths, ["rule-group/fast/spec/interval", "rule-group/claims/spec/labels/owner"]);
    // A forbidden object takes precedence, wherever it is in the batch.
    batch.push(group("theirs", json!({"project": "bank", "rules": rules})));
    assert_eq!(apply(json!(batch)).await.status, StatusCode::FORBIDDEN);
    assert_eq!(all_objects(&tenants), before);
}
