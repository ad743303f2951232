use super::{
    MonitorArgs,
    form::{default_address, inherit_project, require, values},
    packs::{find, table},
    passwords::secrets,
};
use crate::{api, exit::Stop};
use serde_json::{Value, json};

fn packs() -> Vec<api::PackLine> {
    let field = |name: &str, of_type: &str| json!({"name": name, "type": of_type, "title": name});
    api::sample(json!([
        {"name": "mysqld", "title": "MySQL", "services": [{"name": "a"}, {"name": "b"}],
            "fields": [field("hosts", "hosts"), field("user", "text"), field("password", "secret")]},
        {"name": "http", "title": "Websites", "services": [],
            "fields": [field("targets", "list"), field("project", "project")]},
    ]))
}

fn refused<T>(outcome: Result<T, Stop>) -> String {
    match outcome {
        Err(Stop::Usage(text)) => text,
        _ => panic!("it was taken"),
    }
}

#[test]
fn a_website_is_asked_for_a_password_only_with_a_user() {
    let secret = |name: &str| json!({"name": name, "type": "secret", "advanced": true});
    let pack = api::sample(json!({"fields": [secret("password"), secret("token")]}));
    for (set, expected) in [("contains=OK", vec![]), ("user=ann", vec!["password"])] {
        let args = MonitorArgs { set: vec![set.into()], dry_run: true, ..MonitorArgs::default() };
        let Ok(prompted) = secrets(&pack, &args) else { panic!("it is refused") };
        assert_eq!(prompted.iter().map(|(field, _)| *field).collect::<Vec<_>>(), expected);
    }
}

#[test]
fn a_device_is_asked_for_its_community_or_for_the_passwords_of_its_user() {
    let secret =
        |name: &str| json!({"name": name, "type": "secret", "advanced": name != "community"});
    let pack =
        api::sample(json!({"fields": (["community", "password", "priv_password"].map(secret))}));
    for (set, expected) in [("project=a", "community"), ("user=ann", "password priv_password")] {
        let args = MonitorArgs { set: vec![set.into()], dry_run: true, ..MonitorArgs::default() };
        let Ok(prompted) = secrets(&pack, &args) else { panic!("it is refused") };
        assert_eq!(
            prompted.iter().map(|(field, _)| *field).collect::<Vec<_>>().join(" "),
            expected
        );
    }
}

#[test]
fn flags_fill_in_the_fields_of_their_type() {
    let packs = packs();
    let args = MonitorArgs {
        host: vec!["db-1".into(), "db-2".into()],
        set: vec!["user=a=b".into()],
        ..MonitorArgs::default()
    };
    let Ok(mysqld) = find(&packs, "mysqld") else { panic!("it is there") };
    let Ok(taken) = values(mysqld, &args) else { panic!("it is refused") };
    assert_eq!(Value::from(taken), json!({"hosts": ["db-1", "db-2"], "user": "a=b"}));
    let Ok(http) = find(&packs, "http") else { panic!("it is there") };
    assert_eq!(refused(values(http, &args)), "http does not take --host");
    assert_eq!(refused(find(&packs, "x")), "`x` is not one of mysqld, http");
    assert!(table(&packs).contains("a, b"));
}

#[test]
fn a_job_defaults_to_the_project_of_its_host() {
    let hosts = json!({"/api/v1/hosts/app": {"labels": {"project": "shop"}}});
    for (mut form, expected) in [
        (json!({"host": "app"}), Some("shop")),
        (json!({"host": "app", "project": "bank"}), Some("bank")),
        (json!({"host": "hidden"}), None),
        (json!({}), None),
    ] {
        inherit_project(form.as_object_mut().unwrap(), |path| {
            api::sample(hosts[path]["labels"].clone())
        });
        assert_eq!(form["project"].as_str(), expected);
    }
}

#[test]
fn a_missing_value_is_named_by_its_flag() {
    let packs = packs();
    let missing = |values: Value| require(&packs[0], values.as_object().unwrap());
    assert!(refused(missing(json!({}))).starts_with("mysqld needs --host;"));
    assert!(refused(missing(json!({"hosts": ["a"]}))).contains("needs --set user=VALUE"));
    assert!(missing(json!({"hosts": ["a"], "user": "b"})).is_ok());
}

#[test]
fn an_address_that_was_not_given_is_shown_with_its_help() {
    let pack = api::sample(
        json!({"fields": [{"name": "address", "default": "a:1", "help": "Needs stub_status."}]}),
    );
    let line = |values: Value| default_address(&pack, values.as_object().unwrap());
    assert!(line(json!({})).is_some_and(|it| it.contains("a:1") && it.contains("stub_status")));
    assert_eq!(line(json!({"address": "b:2"})), None);
}

#[test]
fn a_password_comes_from_a_file_and_never_from_an_argument() {
    let packs = packs();
    let Ok(mysqld) = find(&packs, "mysqld") else { panic!("it is there") };
    let args = MonitorArgs { set: vec!["password=x".into()], ..MonitorArgs::default() };
    assert!(refused(values(mysqld, &args)).contains("--secret-file password=FILE"));
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("password");
    watchkeep_base::atomic_file::write(&file, b" pass word \n", 0o600).unwrap();
    let given = |field: &str| MonitorArgs {
        secret_file: vec![format!("{field}={}", file.display())],
        ..MonitorArgs::default()
    };
    let Ok(secrets_of) = secrets(mysqld, &given("password")) else { panic!("it is refused") };
    assert_eq!(secrets_of[0].1.expose(), " pass word ");
    let Ok(http) = find(&packs, "http") else { panic!("it is there") };
    assert_eq!(
        refused(secrets(http, &given("password"))),
        "`password` is not a password field of this form"
    );
}

#[test]
fn an_address_as_an_argument_is_pointed_to_its_field() {
    let pack =
        api::sample(json!({"name": "mysqld", "fields": [{"name": "address", "type": "text"}]}));
    let args = MonitorArgs { addresses: vec!["db".into()], ..MonitorArgs::default() };
    assert!(refused(values(&pack, &args)).ends_with("use --set address=…"));
}
