//! Authentication, and the policies of routes.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_access::{
    Policy,
    policy::{self, Ownership},
};
use watchkeep_web::{auth::SocketPeer, testing::site::*};

#[tokio::test]
async fn signing_in_and_out_works_and_the_cookie_is_http_only() {
    let site = site().await;
    let response = site.sign_in("vera", PASSWORD, "10.0.0.1").await;
    assert_eq!(response.status, StatusCode::CREATED);
    assert_eq!(response.json()["role"], "viewer");
    let set = response.header("set-cookie");
    for part in ["wk_session=", "HttpOnly", "SameSite=Lax", "Path=/"] {
        assert!(set.contains(part), "{set}");
    }
    let cookie = site.cookie("vera").await;
    let me = site.call(&cookie, "GET", "/api/v1/session", Value::Null).await;
    assert_eq!((me.status, me.json()["user"].as_str()), (StatusCode::OK, Some("vera")));
    let out = site.call(&cookie, "DELETE", "/api/v1/session", Value::Null).await;
    assert_eq!(out.status, StatusCode::NO_CONTENT);
    let after = site.call(&cookie, "GET", "/api/v1/session", Value::Null).await;
    assert_eq!(
        (after.status, after.json()["code"].as_str()),
        (StatusCode::UNAUTHORIZED, Some("WK-2020"))
    );
}

#[tokio::test]
async fn wrong_password_and_unknown_user_get_the_same_response() {
    let site = site().await;
    let wrong = site.sign_in("vera", "not the password", "10.0.0.1").await;
    let unknown = site.sign_in("nobody", "not the password", "10.0.0.1").await;
    let malformed = site.sign_in("token/x", "not the password", "10.0.0.1").await;
    for response in [&wrong, &unknown, &malformed] {
        assert_eq!(response.status, StatusCode::UNAUTHORIZED);
        assert_eq!(response.json()["code"], "WK-2021");
        assert_eq!(response.json()["detail"], wrong.json()["detail"]);
        assert_eq!(response.header("set-cookie"), "");
    }
}

#[tokio::test]
async fn a_new_password_ends_all_sessions_and_renews_the_one_that_set_it() {
    let site = site().await;
    let one = site.cookie("vera").await;
    let other = site.cookie("vera").await;
    let path = "/api/v1/users/vera/password";
    let wrong = json!({"password": "a new long password", "current": "wrong"});
    let refused = site.call(&one, "POST", path, wrong).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN);
    let weak = json!({"password": "short", "current": PASSWORD});
    assert_eq!(site.call(&one, "POST", path, weak).await.status, StatusCode::UNPROCESSABLE_ENTITY);
    let right = json!({"password": "a new long password", "current": PASSWORD});
    let set = site.call(&one, "POST", path, right).await;
    assert_eq!(set.status, StatusCode::NO_CONTENT, "{}", String::from_utf8_lossy(&set.body));
    let renewed = set.header("set-cookie").split(';').next().unwrap().to_owned();
    for (cookie, status) in [
        (&one, StatusCode::UNAUTHORIZED),
        (&other, StatusCode::UNAUTHORIZED),
        (&renewed, StatusCode::OK),
    ] {
        let response = site.call(cookie, "GET", "/api/v1/session", Value::Null).await;
        assert_eq!(response.status, status);
    }
    assert_eq!(site.sign_in("vera", PASSWORD, "10.0.0.1").await.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn only_an_admin_sets_another_users_password() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let path = "/api/v1/users/vera/password";
    let refused = site.call(&olga, "POST", path, json!({"password": "a new long password"})).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN);
    let admin = site.cookie("admin").await;
    let created = site.call(&admin, "POST", path, json!({})).await;
    assert_eq!(created.status, StatusCode::OK);
    let password = created.json()["password"].as_str().unwrap().to_owned();
    assert_eq!(site.sign_in("vera", &password, "10.0.0.1").await.status, StatusCode::CREATED);
    let nobody = site.call(&admin, "POST", "/api/v1/users/nobody/password", json!({})).await;
    assert_eq!(nobody.status, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn a_disabled_account_loses_access_at_once() {
    let site = site().await;
    let cookie = site.cookie("olga").await;
    site.put(watchkeep_model::Kind::User, "olga", json!({"role": "operator", "disabled": true}))
        .await;
    let response = site.call(&cookie, "GET", "/api/v1/session", Value::Null).await;
    assert_eq!(response.status, StatusCode::UNAUTHORIZED);
    assert_eq!(site.sign_in("olga", PASSWORD, "10.0.0.1").await.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn a_token_works_until_it_is_revoked_and_its_secret_cannot_be_read() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let new = json!({"name": "ci", "role": "viewer"});
    let created = site.call(&admin, "POST", "/api/v1/tokens", new.clone()).await;
    assert_eq!(created.status, StatusCode::CREATED);
    let token = created.json()["token"].as_str().unwrap().to_owned();
    assert!(token.starts_with("wka1.cahash.ci."));
    let again = site.call(&admin, "POST", "/api/v1/tokens", new).await;
    assert_eq!(
        (again.status, again.json()["code"].as_str()),
        (StatusCode::CONFLICT, Some("WK-2008"))
    );
    let me = site.bearer(&token, "GET", "/api/v1/session", Value::Null).await;
    assert_eq!(me.json()["user"], "token/ci");
    let secret = token.rsplit('.').next().unwrap();
    for path in ["/api/v1/tokens", "/api/v1/tokens/ci", "/api/v1/history"] {
        let response = site.call(&admin, "GET", path, Value::Null).await;
        assert_eq!(response.status, StatusCode::OK, "{path}");
        assert!(!String::from_utf8_lossy(&response.body).contains(secret), "{path}");
    }
    for bad in [&token[..token.len() - 1], "wka1.cahash.other.x", "nonsense"] {
        let response = site.bearer(bad, "GET", "/api/v1/status", Value::Null).await;
        assert_eq!(response.status, StatusCode::UNAUTHORIZED, "{bad}");
    }
    let gone = watchkeep_model::resource::Key {
        kind: watchkeep_model::Kind::Token,
        name: "ci".parse().unwrap(),
    };
    let delete = watchkeep_store::command::Change::Delete(gone);
    let deps = site.state.deps().unwrap();
    deps.write("system", "revoked", Vec::new(), vec![delete]).await.unwrap();
    let after = site.bearer(&token, "GET", "/api/v1/status", Value::Null).await;
    assert_eq!(after.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn an_expired_token_is_refused_and_none_can_be_created_with_a_past_expiry() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    for (expires, status) in [
        ("2001-01-01T00:00:00Z", StatusCode::UNPROCESSABLE_ENTITY),
        ("tomorrow", StatusCode::UNPROCESSABLE_ENTITY),
        ("2999-01-01T00:00:00Z", StatusCode::CREATED),
    ] {
        let new = json!({"name": "t", "role": "viewer", "expires": expires});
        let created = site.call(&admin, "POST", "/api/v1/tokens", new).await;
        assert_eq!(created.status, status, "{expires}");
        if created.status == StatusCode::CREATED {
            let token = created.json()["token"].as_str().unwrap().to_owned();
            let past = json!({"role": "viewer", "expires": "2001-01-01T00:00:00Z"});
            site.put(watchkeep_model::Kind::Token, "t", past).await;
            let response = site.bearer(&token, "GET", "/api/v1/status", Value::Null).await;
            assert_eq!(response.status, StatusCode::UNAUTHORIZED);
            assert!(response.json()["detail"].as_str().unwrap().contains("expired"));
        }
    }
}

#[tokio::test]
async fn a_change_with_a_cookie_from_another_site_is_refused() {
    let site = site().await;
    let cookie = site.cookie("vera").await;
    for headers in [
        vec![("origin", "http://mon1:8420")],
        vec![("x-wk-request", "1")],
        vec![("x-wk-request", "1"), ("origin", "http://mon1:8430")],
        vec![("x-wk-request", "1"), ("sec-fetch-site", "cross-site")],
    ] {
        let mut request = Request::delete("/api/v1/session")
            .header("host", "mon1:8420")
            .header("cookie", &cookie);
        for (name, value) in &headers {
            request = request.header(*name, *value);
        }
        let response = send(&site.router, request.body(Body::empty()).unwrap()).await;
        assert_eq!(response.status, StatusCode::FORBIDDEN, "{headers:?}");
        assert_eq!(response.json()["code"], "WK-2023");
    }
    let still = site.call(&cookie, "GET", "/api/v1/session", Value::Null).await;
    assert_eq!(still.status, StatusCode::OK);
}

/// Every declared route × anonymous, viewer and operator.
#[tokio::test]
async fn every_route_refuses_roles_below_its_policy() {
    let site = site().await;
    let declared = crate::build(&site.state).declared;
    let cookies = [
        ("vera", site.cookie("vera").await, watchkeep_model::spec::RoleName::Viewer),
        ("olga", site.cookie("olga").await, watchkeep_model::spec::RoleName::Operator),
    ];
    let mut n_refused = 0;
    for route in &declared {
        let path = route.path.replace(['{', '}', '*'], "");
        let lowest = match route.policy {
            Policy::Open | Policy::Link => continue,
            Policy::SignedIn => watchkeep_model::spec::RoleName::Viewer,
            Policy::Role(role) | Policy::Within(role) | Policy::Program(role) => role,
            Policy::Read(kind) => policy::read_role(kind, Ownership::Projects),
            Policy::Write(kind) => policy::write_role(kind, Ownership::Projects),
            Policy::WriteSome => watchkeep_model::spec::RoleName::Developer,
        };
        let nobody = Request::builder().method(route.method.as_str()).uri(&path);
        let response = send(&site.router, nobody.body(Body::empty()).unwrap()).await;
        // Consul clients expect 403.
        let refused =
            if path.starts_with("/v1/") { StatusCode::FORBIDDEN } else { StatusCode::UNAUTHORIZED };
        assert_eq!(response.status, refused, "{} {path}", route.method);
        for (name, cookie, role) in &cookies {
            if *role < lowest || matches!(route.policy, Policy::Program(_)) {
                let response = site.call(cookie, &route.method, &path, Value::Null).await;
                assert_eq!(
                    response.status,
                    StatusCode::FORBIDDEN,
                    "{name} {} {path}",
                    route.method
                );
                n_refused += 1;
            }
        }
    }
    assert!(n_refused > 5, "only {n_refused} refusals were seen");
}

#[tokio::test]
async fn the_socket_grants_admin_only_to_root_and_the_nodes_own_user() {
    let site = site().await;
    let own = rustix::process::getuid().as_raw();
    let cases = [(0, StatusCode::OK), (own, StatusCode::OK), (own + 77, StatusCode::FORBIDDEN)];
    for (uid, status) in cases {
        let mut request = Request::get("/api/v1/users").body(Body::empty()).unwrap();
        request.extensions_mut().insert(SocketPeer { uid });
        assert_eq!(send(&site.router, request).await.status, status, "uid {uid}");
    }
}

#[test]
fn the_strict_cookie_name_is_used_where_browsers_accept_it() {
    let name = |tls, base_path: &str| {
        Settings { tls, base_path: base_path.into(), ..settings() }.cookie_name()
    };
    assert_eq!(name(true, "/"), "__Host-wk");
    assert_eq!((name(true, "/wk/"), name(false, "/")), ("wk_session", "wk_session"));
}

#[tokio::test]
async fn the_sweep_removes_only_ended_sessions_and_counters() {
    use watchkeep_access::housekeeping::sweep;
    use watchkeep_store::command::Space;
    let site = site().await;
    let rows = |space| site.store.rows(space, b"", 100).unwrap().len();
    let _vera = site.cookie("vera").await;
    let admin = site.cookie("admin").await;
    let wrong = site.sign_in("olga", "not the password", "10.0.3.1").await;
    assert_eq!(wrong.status, StatusCode::UNAUTHORIZED);
    assert_eq!((rows(Space::Session), rows(Space::Login)), (2, 3), "two sources, one account");
    let now = watchkeep_base::clock::now();
    assert_eq!(sweep(&site.store, now).await.unwrap(), 0);

    // A new password ends the sessions that were opened with the old one.
    let changed = json!({"password": "another horse battery"});
    let response = site.call(&admin, "POST", "/api/v1/users/vera/password", changed).await;
    assert!(response.status.is_success(), "{}", String::from_utf8_lossy(&response.body));
    sweep(&site.store, now).await.unwrap();
    assert_eq!(rows(Space::Session), 1);
    let me = site.call(&admin, "GET", "/api/v1/session", Value::Null).await;
    assert_eq!(me.status, StatusCode::OK);

    let next_week = watchkeep_model::UnixMs(now.0 + watchkeep_access::session::LIFETIME_MS);
    sweep(&site.store, next_week).await.unwrap();
    assert_eq!((rows(Space::Session), rows(Space::Login)), (0, 0));
}

#[tokio::test]
async fn an_account_that_is_enabled_again_does_not_get_its_old_sessions_back() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let vera = site.cookie("vera").await;
    let path = "/api/v1/users/vera";
    let me =
        async |cookie: &str| site.call(cookie, "GET", "/api/v1/session", Value::Null).await.status;
    for disabled in [true, false] {
        let body = json!({"spec": {"role": "viewer", "disabled": disabled}});
        let put = site.call(&admin, "PUT", path, body).await;
        assert_eq!(put.status, StatusCode::OK, "{}", String::from_utf8_lossy(&put.body));
        assert_eq!(me(&vera).await, StatusCode::UNAUTHORIZED, "disabled: {disabled}");
    }
    let again = site.cookie("vera").await;
    // Other changes of the account end nothing.
    let body = json!({"spec": {"role": "developer", "title": "Vera"}});
    site.call(&admin, "PUT", path, body).await;
    assert_eq!((me(&again).await, me(&vera).await), (StatusCode::OK, StatusCode::UNAUTHORIZED));
}

#[tokio::test]
async fn two_authorization_headers_are_rejected() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let created =
        site.call(&admin, "POST", "/api/v1/tokens", json!({"name": "t", "role": "viewer"}));
    let token = format!("Bearer {}", created.await.json()["token"].as_str().unwrap());
    for others in [&[][..], &["Bearer x"], &[token.as_str()]] {
        let mut request = Request::get("/api/v1/session").header("authorization", &token);
        for other in others {
            request = request.header("authorization", *other);
        }
        let response = send(&site.router, request.body(Body::empty()).unwrap()).await;
        let expected = if others.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
        assert_eq!(response.status, expected, "{others:?}");
    }
}

async fn over_socket(site: &Site, method: &str, path: &str) -> TestResponse {
    let mut request = Request::builder().method(method).uri(path).body(Body::empty()).unwrap();
    request.extensions_mut().insert(SocketPeer { uid: 0 });
    send(&site.router, request).await
}

async fn admin_token(site: &Site, name: &str) -> String {
    let admin = site.cookie("admin").await;
    let new = json!({"name": name, "role": "admin"});
    let created = site.call(&admin, "POST", "/api/v1/tokens", new).await;
    created.json()["token"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn the_last_admin_who_can_sign_in_is_not_deleted_by_token_or_socket() {
    let site = site().await;
    let token = admin_token(&site, "t").await;
    let path = "/api/v1/users/admin";
    let delete = async || {
        let by_token = site.bearer(&token, "DELETE", path, Value::Null).await;
        let by_socket = over_socket(&site, "DELETE", path).await;
        for response in [by_token, by_socket] {
            assert_eq!(response.status, StatusCode::UNPROCESSABLE_ENTITY);
            assert_eq!(response.json()["errors"][0]["path"], "user/admin");
        }
    };
    delete().await;
    // An admin without a password cannot sign in.
    site.put(watchkeep_model::Kind::User, "ann", json!({"role": "admin"})).await;
    delete().await;
    let set = json!({"password": "a new long password"});
    site.bearer(&token, "POST", "/api/v1/users/ann/password", set).await;
    let disabled = json!({"role": "admin", "disabled": true});
    site.put(watchkeep_model::Kind::User, "ann", disabled).await;
    delete().await;
    site.put(watchkeep_model::Kind::User, "ann", json!({"role": "admin"})).await;
    let gone = site.bearer(&token, "DELETE", path, Value::Null).await;
    assert_eq!(gone.status, StatusCode::NO_CONTENT, "{}", String::from_utf8_lossy(&gone.body));
    assert_eq!(site.sign_in("admin", PASSWORD, "10.0.9.1").await.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn two_admins_cannot_delete_each_other() {
    let site = site().await;
    let token = admin_token(&site, "t").await;
    site.put(watchkeep_model::Kind::User, "vera", json!({"role": "admin"})).await;
    let delete = async |name: &str| {
        let path = format!("/api/v1/users/{name}");
        site.bearer(&token, "DELETE", &path, Value::Null).await.status
    };
    let (one, other) = tokio::join!(delete("admin"), delete("vera"));
    let mut both = [one, other];
    both.sort();
    assert_eq!(both, [StatusCode::NO_CONTENT, StatusCode::UNPROCESSABLE_ENTITY]);
}
