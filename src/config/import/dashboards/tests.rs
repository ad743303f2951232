//! Exports in, objects out.

use crate::{
    FileKind, FileRead, ImportOptions, Source, read,
    tests::{import_one, options, plan_file, shop},
};
use serde_json::{Value, json};
use watchkeep_admission::Action;
use watchkeep_model::{Kind, cluster::DeclaredState, fixture};

fn titled(title: &str, uid: Option<&str>) -> Value {
    json!({"title": title, "uid": uid, "panels": [{"id": 1, "type": "stat"}]})
}

fn names(file: &FileRead) -> Vec<&str> {
    file.puts.iter().map(|put| put.declared.name.as_str()).collect()
}

#[test]
fn titles_give_unique_names() {
    let files = [
        ("a/node.json", titled("Web & Shop", None)),
        ("b/node.json", titled("Web: Shop", None)),
        ("主机.json", titled("主机", None)),
        ("磁盘.json", titled("磁盘", None)),
        ("net.json", titled("网络", None)),
        ("x.json", titled("数据库", Some("mYsql_1"))),
    ];
    let source = |(name, model): (&str, Value)| Source {
        name: name.to_owned(),
        bytes: model.to_string().into_bytes(),
    };
    let read = read(&files.map(source), &options(), &shop());
    let names: Vec<&str> = read.iter().flat_map(names).collect();
    assert_eq!(names, ["web-shop", "web-shop-2", "dashboard", "dashboard-2", "net", "mysql-1"]);
}

#[test]
fn a_dashboard_is_matched_by_uid_or_else_by_title() {
    let import = |model: &Value, state: &DeclaredState| {
        let file = import_one("x.json", model.to_string().as_bytes(), state);
        assert_eq!((file.kind, file.problems.len()), (FileKind::Dashboard, 0), "{file:#?}");
        let (plans, after) = plan_file(&file, state);
        (format!("{:?} {}", plans[0].action, plans[0].key.name), after)
    };
    let state = shop();
    let (first, state) = import(&titled("Orders", Some("abc")), &state);
    assert_eq!(first, "Create orders");
    assert_eq!(state.get(Kind::Dashboard, "orders").unwrap().spec["project"], "shop");
    assert_eq!(import(&titled("Orders", Some("abc")), &state).0, "Unchanged orders");
    assert_eq!(import(&titled("All orders", Some("abc")), &state).0, "Update orders");
    assert_eq!(import(&titled("Orders", Some("def")), &state).0, "Create orders-2");
    let (plain, state) = import(&titled("Orders", None), &state);
    assert_eq!(plain, "Create orders-2");
    assert_eq!(import(&json!({"title": "Orders", "panels": []}), &state).0, "Update orders-2");
}

#[test]
fn dashboards_are_found_within_other_files() {
    let [one_panel, none] = [titled("Node", None), json!({"title": "Node", "panels": []})];
    let map = |name: &str, model: &Value| {
        format!(
            "- apiVersion: v1\n  kind: ConfigMap\n  metadata: {{name: {name}}}\n  data:\n    \
             {name}.json: |\n      {model}\n"
        )
    };
    let first = map("a", &one_panel);
    let second = map("b", &none);
    let list = format!("apiVersion: v1\nkind: ConfigMapList\nitems:\n{first}{second}");
    let resource = "apiVersion: dashboard.grafana.app/v1\nkind: Dashboard\nmetadata: {name: \
                    n}\nspec:\n  title: Node\n  panels: []\n  refresh: 1m\n  version: 3\n  \
                    editable: true\n";
    let fenced = format!("```json\n{one_panel}\n```\n");
    for (text, expected) in [
        (list.as_str(), &["node", "node-2"][..]),
        (resource, &["node"]),
        (fenced.as_str(), &["node"]),
    ] {
        let file = import_one("x.yaml", text.as_bytes(), &shop());
        assert_eq!(
            (file.kind, names(&file)),
            (FileKind::Dashboard, expected.to_vec()),
            "{file:#?}"
        );
        let (_, after) = plan_file(&file, &shop());
        if text == resource {
            let spec = &after.get(Kind::Dashboard, "node").unwrap().spec;
            let expected = json!({"title": "Node", "panels": [], "refresh": "1m", "version": 3,
                "editable": true, "uid": "n", "project": "shop"});
            assert_eq!(**spec, expected);
        }
    }
}

#[test]
fn the_project_comes_from_the_file_or_the_options() {
    let mut state = shop();
    let project_of = |options: &ImportOptions, model: Value, state: &DeclaredState| {
        let source = Source { name: "x.json".into(), bytes: model.to_string().into_bytes() };
        let file = read(&[source], options, state).remove(0);
        let put = file.puts.first().map(|put| put.declared.spec["project"].clone());
        put.ok_or_else(|| file.problems[0].message.clone())
    };
    let none = ImportOptions::default();
    let named = titled("A", None);
    let everybody = ImportOptions { may_share: true, ..ImportOptions::default() };
    assert_eq!(
        project_of(&none, named.clone(), &state),
        Ok(json!("shop")),
        "the only one there is"
    );
    fixture::put(&mut state, Kind::Project, "bank", json!({}));
    assert!(project_of(&none, named.clone(), &state).unwrap_err().contains("--project"));
    assert_eq!(project_of(&everybody, named.clone(), &state), Ok(Value::Null));
    assert_eq!(project_of(&options(), named, &state), Ok(json!("shop")));
    let of = |project: &str| json!({"title": "A", "panels": [], "project": project});
    assert_eq!(project_of(&options(), of("bank"), &state), Ok(json!("bank")), "it says so itself");
    assert_eq!(project_of(&options(), of("elsewhere"), &state), Ok(json!("shop")));
    assert_eq!(
        project_of(&everybody, of("elsewhere"), &state),
        Ok(json!("elsewhere")),
        "refused later"
    );
}

#[test]
fn unsupported_panels_and_formats_are_reported() {
    let model =
        json!({"title": "A", "panels": [{"type": "geomap", "title": "Map"}, {"type": "stat"}]});
    let file = import_one("x.json", model.to_string().as_bytes(), &shop());
    let note = "1 of 2 panels are not drawn as in Grafana: \"Map\" (panels of type `geomap` are \
                not supported)";
    assert_eq!(file.notes.iter().map(|it| it.message.as_str()).collect::<Vec<_>>(), [note]);
    let (plans, _) = plan_file(&file, &shop());
    assert_eq!(plans[0].action, Action::Create);
    for (text, expected_text) in [
        (r#"{"title": "A", "panels": [{"type": "stat"}"#, ""),
        (r#"{"kind": "Dashboard", "spec": {"panels": {}, "layouts": []}}"#, "Perses"),
        (
            r#"{"kind": "Dashboard", "apiVersion": "dashboard.grafana.app/v9", "spec": {"panels": []}}"#,
            "v9",
        ),
    ] {
        let file = import_one("x.json", text.as_bytes(), &shop());
        assert_eq!(
            (file.kind, file.puts.len(), file.problems.len()),
            (FileKind::Dashboard, 0, 1),
            "{text}"
        );
        assert!(file.problems[0].message.contains(expected_text), "{file:#?}");
    }
}
