//! One URL is one monitor, also if many were added together.

use super::{Author::*, *};

const URLS: [&str; 3] = ["https://a.example/", "https://b.example/", "https://c.example/"];

/// In the order of their addresses.
async fn websites(cluster: &Cluster, fields: &[&str]) -> Vec<Value> {
    let mut all = accepted(&cluster.get("/api/v1/monitors?type=website").await)["items"]
        .as_array()
        .unwrap()
        .clone();
    all.sort_by_key(|it| it["address"].to_string());
    all.iter().map(|it| fields.iter().map(|field| it.pointer(field).cloned()).collect()).collect()
}

#[tokio::test]
async fn one_address_of_a_list_is_edited_moved_and_given_recipients_alone() {
    for (author, hosts) in [(Developer, ""), (Admin, "first")] {
        let cluster = Cluster::at_level(8).await;
        kinds::prepare(&cluster.site).await;
        cluster
            .site
            .put(
                Kind::Channel,
                "chat",
                json!({"type": "webhook", "url": "http://chat.example/", "project": "shop"}),
            )
            .await;
        let values = json!({"targets": URLS, "project": "shop", "user": "probe", "hosts": hosts});
        let form =
            json!({"name": "http-all", "values": values, "secrets": {"password": "the-password"}});
        accepted(&cluster.post(author, "/api/v1/packs/http/services", form).await);
        let kind = if hosts.is_empty() { "target" } else { "exporter" };
        let choice = json!({"subject": format!("{kind}/http-all"), "recipients": {"first": ["channel/pager"]}});
        cluster
            .apply(
                Admin,
                json!([object("maintenance", "night", maintenance(Some("shop"), &URLS)), choice]),
            )
            .await;
        let ids = websites(&cluster, &["/id"]).await;
        let kept = websites(&cluster, &["/id", "/state"]).await;
        let change = async |at: usize, mut body: Value| {
            body["monitors"] = ids[at].clone();
            let applied = accepted(&cluster.post(author, CHANGES, body).await);
            assert_eq!(websites(&cluster, &["/id", "/state"]).await, kept);
            applied
        };
        let shown =
            async || json!(websites(&cluster, &["/title", "/project", "/notifies/0/title"]).await);

        change(1, json!({"action": "edit", "title": "Cart"})).await;
        change(1, json!({"action": "edit", "address": "https://b.example/health"})).await;
        let moved = change(1, json!({"action": "move", "project": "bank"})).await;
        assert_eq!(
            shown().await,
            json!([
                [URLS[0], "shop", "pager"],
                ["Cart", "bank", "pager"],
                [URLS[2], "shop", "pager"]
            ])
        );
        let password =
            (cluster.site.state.deps().unwrap().secret_value)("http-all-2-password").unwrap();
        assert_eq!(password.expose(), "the-password");
        let form = accepted(&cluster.get("/api/v1/packs/http/services/http-all-2").await);
        assert_eq!(
            json!([form["title"], form["values"]["targets"]]),
            json!(["Cart", ["https://b.example/health"]])
        );

        accepted(&cluster.undo(author, &moved).await);
        change(2, json!({"action": "notify", "recipients": {"first": ["channel/chat"]}})).await;
        assert_eq!(
            shown().await,
            json!([
                [URLS[0], "shop", "pager"],
                ["Cart", "shop", "pager"],
                [URLS[2], "shop", "chat"]
            ])
        );

        let before = shown().await;
        change(1, json!({"action": "edit", "address": "https://ann:other@b.example/inside"})).await;
        assert_eq!(shown().await, before);
    }
}

#[tokio::test]
async fn a_password_is_copied_to_another_project_only_by_whoever_may_send_it_there() {
    let cluster = Cluster::at_level(8).await;
    let form = json!({"values": {"targets": URLS, "project": "shop", "user": "probe"}, "secrets": {"password": "the-password"}});
    accepted(&cluster.post(Admin, "/api/v1/packs/http/services", form).await);
    let ids = &websites(&cluster, &["/id"]).await[0];
    let refused = cluster
        .post(Developer, CHANGES, json!({"monitors": ids, "action": "move", "project": "bank"}))
        .await;
    assert_eq!(refused.status, 403);
    accepted(
        &cluster.post(Developer, CHANGES, json!({"monitors": ids, "action": "separate"})).await,
    );
}

#[tokio::test]
async fn a_pasted_list_of_urls_gives_websites_with_their_names() {
    let cluster = Cluster::at_level(8).await;
    let list = "name,url,project\nWeb shop,https://a.example/,shop\n网上银行,https://b.example/health,bank\ndb,http://db.example:9100/metrics,shop\n";
    let import =
        async || accepted(&cluster.post_text(Developer, "/api/v1/import", list.as_bytes()).await);
    let report = import().await;
    cluster.add_pack_alerts().await;
    let expected =
        json!([["Web shop", "shop", "WebsiteDown"], ["网上银行", "bank", "WebsiteDown"]]);
    assert_eq!(
        json!(websites(&cluster, &["/title", "/project", "/down_alerts/0"]).await),
        expected,
        "{report}"
    );
    assert_eq!(cluster.monitor("db").await["type"], "machine");
    assert_eq!(import().await["index"], Value::Null);
}

#[tokio::test]
async fn a_name_that_has_the_address_follows_it() {
    let cluster = Cluster::at_level(8).await;
    let form = json!({"title": "Shop", "values": {"targets": URLS, "project": "shop"}});
    accepted(&cluster.post(Admin, "/api/v1/packs/http/services", form).await);
    let id = &websites(&cluster, &["/id"]).await[0];
    for change in [
        json!({"monitors": id, "action": "move", "project": "bank"}),
        json!({"monitors": id, "action": "edit", "address": "https://a.example/new"}),
    ] {
        accepted(&cluster.post(Admin, CHANGES, change).await);
    }
    assert_eq!(websites(&cluster, &["/title"]).await[0], json!(["Shop (https://a.example/new)"]));
}
