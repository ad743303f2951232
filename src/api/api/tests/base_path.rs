//! The portal behind a reverse proxy: with a base path, and with another product name.

use super::{TestResponse, get, settings};
use crate::testing::service;
use axum::http::StatusCode;
use tokio::sync::watch;
use watchkeep_api_accounts::session::set_cookie;
use watchkeep_web::{AppState, Settings, brand::Brand};

fn with_base_path(brand: Brand) -> AppState {
    let (_, waiting) = watch::channel("starting".to_owned());
    AppState::new(Settings { base_path: "/a/b/".into(), brand, ..settings() }, waiting)
}

fn text(response: &TestResponse) -> String {
    String::from_utf8_lossy(&response.body).into_owned()
}

#[tokio::test]
async fn paths_work_with_and_without_the_base_path() {
    let router = service(&with_base_path(Brand::default()));
    for path in ["/a/b/-/healthy", "/-/healthy", "/a/b", "/a/b/", "/a/b/alerts", "/alerts"] {
        assert_eq!(get(&router, path).await.status, StatusCode::OK, "{path}");
    }
    for path in ["/a/b/api/nothing", "/api/nothing", "/a/b/brand/logo"] {
        assert_eq!(get(&router, path).await.status, StatusCode::NOT_FOUND, "{path}");
    }
}

#[tokio::test]
async fn pages_use_the_sites_product_name() {
    let brand = Brand::read(Some("Acme <Watch>"), None).unwrap();
    let router = service(&with_base_path(brand));
    let page = text(&get(&router, "/a/b/").await);
    assert!(page.contains("Acme &lt;Watch&gt;") || page.contains("Acme \\u003cWatch"), "{page}");
    assert!(!page.contains("<Watch>"), "{page}");
    let manifest = get(&router, "/a/b/brand/manifest").await.json();
    assert_eq!([&manifest["name"], &manifest["start_url"]], ["Acme <Watch>", "/a/b/"]);
}

#[test]
fn a_session_cookie_replaces_one_that_an_older_release_set_for_the_base_path() {
    let set = |value, max_age| {
        let cookies = set_cookie(&with_base_path(Brand::default()), value, max_age);
        let cookies = cookies.get_all("set-cookie").iter().map(|it| it.to_str().unwrap());
        cookies.map(str::to_owned).collect::<Vec<_>>()
    };
    let opened = set("new", 9);
    assert_eq!(opened.len(), 2, "{opened:?}");
    assert!(opened[0].starts_with("wk_session=new; Path=/; "), "{opened:?}");
    let is_ended =
        |it: &str| it.starts_with("wk_session=; Path=/a/b/; ") && it.contains("Max-Age=0");
    assert!(is_ended(&opened[1]) && is_ended(&set("", 0)[1]), "{opened:?}");
}
