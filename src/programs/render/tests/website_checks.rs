//! Website checks, run by the real `blackbox_exporter` against local servers.

use super::{
    checkers::{install, real},
    servers::{Program, serve},
};
use crate::{
    Rendered,
    checkers::{programs, run},
    fixture::{self, put},
    render,
};
use serde_json::{Value, json};
use std::{net::SocketAddr, path::Path, thread};
use watchkeep_base::atomic_file;
use watchkeep_model::{Kind, NodeId, cluster::DeclaredState};

const PASSWORD: &str = "hunter-2";

fn site() -> DeclaredState {
    let mut state = fixture::cluster(1);
    let steps = json!([
        {"source_labels": ["__address__"], "target_label": "__param_target"},
        {"source_labels": ["__param_target"], "target_label": "instance"},
        {"source_labels": ["kind"], "regex": "(.+)", "target_label": "__param_module"},
        {"target_label": "__address__", "replacement": "blackbox_exporter"},
    ]);
    put(
        &mut state,
        Kind::ScrapeJob,
        "http",
        json!({"metrics_path": "/probe", "relabel_configs": steps}),
    );
    for project in ["shop", "bank"] {
        put(&mut state, Kind::Project, project, json!({}));
        put(&mut state, Kind::Secret, project, json!({"project": project}));
    }
    state
}

fn put_check(state: &mut DeclaredState, name: &str, url: &str, check: &Value) {
    let target = json!({"job": "http", "project": "shop", "targets": [url], "check": check});
    put(state, Kind::Target, name, target);
}

fn installed(state: &DeclaredState, home: &Path) -> Rendered {
    let mut facts = real(fixture::facts(), home, &programs());
    facts.secrets_dir = home.join("secrets");
    let rendered = render(state, NodeId(1), &facts).unwrap();
    rendered.components.values().for_each(install);
    rendered
}

#[test]
fn the_last_check_leaves_its_pool_in_place() {
    let prometheus = |state: &DeclaredState| {
        let rendered = render(state, NodeId(1), &fixture::facts()).unwrap();
        let component = &rendered.components["prometheus"];
        let lists: Vec<String> = component.live_files.keys().cloned().collect();
        (component.files["prometheus.yml"].bytes.clone(), lists)
    };
    let mut with_check = site();
    put_check(&mut with_check, "shop", "http://127.0.0.1:1/", &json!({"contains": "OK"}));
    assert_eq!(prometheus(&with_check), prometheus(&site()));
}

fn save(path: &Path, text: &str) {
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    atomic_file::write(path, text.as_bytes(), 0o600).unwrap();
}

fn page(request: &str, elsewhere: SocketAddr) -> (String, &'static str) {
    let has = |text: &str| request.contains(text);
    let (head, body) = match request.split(' ').nth(1).unwrap() {
        "/down" => ("200 OK", "state: DOWN (a+b)"),
        "/json" => ("200 OK", r#"{"db": {"status": "UP", "n": 3, "a\"b": true}, "list": ["x"]}"#),
        "/login" if has("Basic YW5uOmh1bnRlci0y") || has("Bearer hunter-2") => ("200 OK", ""),
        "/login" => ("401 Unauthorized", ""),
        "/post" if request.starts_with("POST") && has("X-Probe: 1") && has("\r\nping") => {
            ("200 OK", "")
        }
        "/away" => return (format!("302 Found\r\nLocation: http://{elsewhere}/"), ""),
        _ => ("404 Not Found", ""),
    };
    (head.to_owned(), body)
}

/// An HTTPS server, and the certificate that signed its own.
fn intranet(home: &Path) -> (Program, String) {
    let key = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let tls = json!({"tls_server_config": {"cert": key.cert.pem(), "key": key.signing_key.serialize_pem()}});
    let web = home.join("intranet-web.yml");
    let config = home.join("intranet.yml");
    save(&web, &tls.to_string());
    save(&config, "modules: {}");
    let args = [
        format!("--web.config.file={}", web.display()),
        format!("--config.file={}", config.display()),
    ];
    (Program::start("blackbox_exporter", &args), key.cert.pem())
}

/// Path, check, and whether the site is up.
fn cases(ca: &str) -> Vec<(&'static str, Value, bool)> {
    let login =
        |secret: &str| json!({"basic_auth": {"username": "ann", "password_secret": secret}});
    let value = |path: &str, equals: &str| json!({"json": {"path": path, "equals": equals}});
    vec![
        ("/down", json!({}), true),
        ("/down", json!({"excludes": "DOWN"}), false),
        ("/down", json!({"excludes": "D.WN", "contains": "(a+b)"}), true),
        ("/down", json!({"contains": "OK"}), false),
        ("/json", value("db.status", "UP"), true),
        ("/json", value("db.status", "\" || true || \""), false),
        ("/json", value("db.n", "3"), true),
        ("/json", value("db.n", "4"), false),
        ("/json", value("db.a\"b", "true"), true),
        ("/json", value("list.0", "x"), true),
        ("/json", value("cache.status", "UP"), false),
        ("/login", json!({}), false),
        ("/login", json!({"status": ["200-299", "401"]}), true),
        ("/login", login("shop"), true),
        ("/login", login("bank"), false),
        ("/login", json!({"authorization": {"credentials_secret": "shop"}}), true),
        ("/post", json!({"method": "POST", "headers": {"X-Probe": "1"}, "body": "ping"}), true),
        ("/away", login("shop"), false),
        ("/away", json!({"headers": {"X-Probe": "1"}}), false),
        ("/away", json!({"method": "POST"}), false),
        ("/away", json!({"status": ["302"]}), true),
        ("/away", json!({}), true),
        ("/away", json!({"contains": "elsewhere"}), false),
        ("https", json!({}), false),
        ("https", json!({"ca": ca}), true),
        ("https", json!({"insecure_skip_verify": true}), true),
    ]
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn a_site_is_up_as_its_check_says_and_a_login_follows_no_redirect() {
    let home = tempfile::tempdir().unwrap();
    let (elsewhere, redirected) = serve([127, 0, 0, 2], |_| ("200 OK".to_owned(), "elsewhere"));
    let (server, _) = serve([127, 0, 0, 1], move |request| page(request, elsewhere));
    let (intranet, ca) = intranet(home.path());
    let url = |path: &str| match path {
        "https" => format!("https://{}/", intranet.address),
        path => format!("http://{server}{path}"),
    };
    let mut state = site();
    let cases = cases(&ca);
    for (n, (path, check, _)) in cases.iter().enumerate() {
        put_check(&mut state, &format!("site-{n}"), &url(path), check);
    }
    let exporter = &installed(&state, home.path()).components["blackbox_exporter"];
    assert_eq!(exporter.secret_projects, [("shop".to_owned(), "shop".to_owned())].into());
    for secret in ["shop", "bank"] {
        save(&exporter.secrets_dir.as_ref().unwrap().join(secret), PASSWORD);
    }
    let config = format!("--config.file={}/blackbox.yml", exporter.config_dir.display());
    let exporter = Program::start("blackbox_exporter", &[config]);
    for (n, (path, check, is_up)) in cases.iter().enumerate() {
        let metrics = exporter.get(&format!("/probe?module=check:site-{n}&target={}", url(path)));
        let expected = format!("\nprobe_success {}", u8::from(*is_up));
        assert!(metrics.contains(&expected), "{path} {check}: {metrics}");
    }
    assert_eq!(redirected.try_iter().count(), 1, "only the plain request follows the redirect");
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn a_check_is_scraped_in_its_job_and_nothing_else_can_name_its_module() {
    let home = tempfile::tempdir().unwrap();
    let mut state = site();
    put_check(&mut state, "own", "http://own/", &json!({"interval": "5s"}));
    for (name, project, url, labels) in [
        ("plain", "bank", "http://own/", json!({})),
        ("same", "shop", "http://own/", json!({})),
        ("by-label", "bank", "http://other/", json!({"__param_module": "check:own"})),
        ("by-job", "bank", "http://other/", json!({"kind": "check:own"})),
    ] {
        let target = json!({"job": "http", "project": project, "targets": [url], "labels": labels});
        put(&mut state, Kind::Target, name, target);
    }
    let mut job = (*state.get(Kind::ScrapeJob, "http").unwrap().spec).clone();
    job["params"] = json!({"module": ["check:own"]});
    put(&mut state, Kind::ScrapeJob, "by-params", job);
    let prometheus = &installed(&state, home.path()).components["prometheus"];
    let file = prometheus.config_dir.join("prometheus.yml");
    let discover = |pool: &str| -> Vec<Value> {
        let mut check = prometheus.checks[0].run_once(&prometheus.config_dir);
        let command = ["check", "service-discovery", "--timeout=3s", file.to_str().unwrap(), pool];
        check.args = command.map(str::to_owned).to_vec();
        let targets: Vec<Value> = serde_json::from_slice(&run(&check).stdout).unwrap();
        let fields = ["job", "project", "instance", "__param_module", "__scrape_interval__"];
        let kept = targets.iter().filter(|it| it["labels"]["job"].is_string());
        kept.map(|it| json!(fields.map(|name| &it["labels"][name]))).collect()
    };
    let (mut plain, checks) = thread::scope(|scope| {
        let plain = scope.spawn(|| discover("http"));
        let checks = discover("http@:checks");
        (plain.join().unwrap(), checks)
    });
    assert_eq!(checks, [json!(["http", "shop", "http://own/", "check:own", "5s"])]);
    plain.sort_by_key(Value::to_string);
    assert_eq!(plain, ["bank", "shop"].map(|it| json!(["http", it, "http://own/", null, "15s"])));
    let config: Value =
        serde_saphyr::from_slice(&prometheus.files["prometheus.yml"].bytes).unwrap();
    let jobs = config["scrape_configs"].as_array().unwrap().iter();
    let with_password: Vec<_> =
        jobs.filter(|it| it["basic_auth"].is_object()).map(|it| &it["job_name"]).collect();
    assert_eq!(with_password, ["http", "http@:checks"]);
}

#[test]
fn a_plain_probe_and_a_check_of_one_address_each_have_their_own_series() {
    let mut state = site();
    let list = json!({"job": "http", "project": "shop", "targets": ["http://a/", "http://b/"]});
    put(&mut state, Kind::Target, "list", list);
    let scraped = |state: &DeclaredState| {
        let rendered = render(state, NodeId(1), &fixture::facts()).unwrap();
        let files = rendered.components["prometheus"].live_files.iter();
        let files = files.filter(|(name, _)| name.starts_with("http"));
        let entries =
            files.flat_map(|(_, it)| serde_json::from_slice::<Vec<Value>>(&it.bytes).unwrap());
        entries.map(|it| json!([it["targets"], it["labels"]["probe"]])).collect::<Value>()
    };
    let alone = scraped(&state);
    put_check(&mut state, "text", "http://a/", &json!({"contains": "Cart"}));
    assert_eq!(
        scraped(&state),
        json!([[["http://a/"], "plain"], [["http://b/"], null], [["http://a/"], null]])
    );
    let monitors = watchkeep_model::monitor::all(&state);
    assert_eq!(monitors.iter().map(|it| it.label("probe")).collect::<Vec<_>>(), ["plain", "", ""]);
    for monitor in monitors.iter() {
        assert_eq!(monitors.iter().filter(|it| it.owns(&monitor.labels)).count(), 1);
    }
    let text = state.get(Kind::Target, "text").unwrap().key();
    assert_eq!(scraped(&state.without(&[text])), alone);
}
