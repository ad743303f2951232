use super::*;
use crate::conf::ConfFile;
use futures_util::future::BoxFuture;
use watchkeep_admission::{CheckFailure, Checker};
use watchkeep_bundle::SecretKey;
use watchkeep_membership::{self as membership, rows};
use watchkeep_model::NodeId;
use watchkeep_render::{Component, fixture};
use watchkeep_store::testing;

fn with_conf(conf: Option<&FirstConf>) -> FirstOptions<'_> {
    FirstOptions { conf, trust: &[], online_without: None }
}

fn first(lines: &str) -> anyhow::Result<First> {
    let conf = ConfFile::parse(&format!("[first]\n{lines}"))?;
    First::read(with_conf(conf.first.as_ref()))
}

#[test]
fn keys_of_the_founders_are_the_clusters_unless_its_settings_name_some() {
    let dir = tempfile::tempdir().unwrap();
    let key = SecretKey::generate().unwrap().public().to_string();
    let other = SecretKey::generate().unwrap().public().to_string();
    let keys = |conf: Option<&FirstConf>| {
        let trust = [key.clone(), key.clone()];
        let puts =
            First::read(FirstOptions { conf, trust: &trust, online_without: None }).unwrap().puts;
        puts[0].declared.spec["bundles"]["trusted_keys"].clone()
    };
    assert_eq!(keys(None), json!([key]));
    let file = dir.path().join("a.yaml");
    let text =
        format!("kind: settings\nname: default\nspec: {{bundles: {{trusted_keys: [{other}]}}}}\n");
    atomic_file::write(&file, text.as_bytes(), 0o600).unwrap();
    let conf = ConfFile::parse(&format!("[first]\nresources = {file:?}\n")).unwrap().first;
    assert_eq!(keys(conf.as_ref()), json!([other]));
    assert!(First::read(with_conf(None)).unwrap().puts.is_empty());
}

#[test]
fn the_section_wins_over_the_settings_in_its_files() {
    let dir = tempfile::tempdir().unwrap();
    let text = "kind: settings\nname: default\nspec: {site: Old, prometheus: {retention_time: 3d}}\n\
                ---\nkind: project\nname: shop\nspec: {}\n";
    atomic_file::write(&dir.path().join("a.yaml"), text.as_bytes(), 0o600).unwrap();
    let lines = format!("site = \"Plant 7\"\nlanguage = \"zh\"\nresources = {:?}\n", dir.path());
    let puts = first(&lines).unwrap().puts;
    assert_eq!(puts.len(), 2);
    let spec = &puts[0].declared.spec;
    assert_eq!([&spec["site"], &spec["language"]], ["Plant 7", "zh"]);
    assert_eq!(spec["prometheus"]["retention_time"], "3d");
}

#[test]
fn objects_changed_by_users_are_not_overwritten() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("a.yaml");
    let text = "kind: project\nname: shop\nspec: {}\n---\nkind: project\nname: bank\nspec: {}\n";
    atomic_file::write(&file, text.as_bytes(), 0o600).unwrap();
    let puts = first(&format!("resources = {file:?}\n")).unwrap().puts;
    let mut state = fixture::empty();
    fixture::put(&mut state, Kind::Project, "shop", json!({}));
    let projects = state.resources.get_mut(&Kind::Project).unwrap();
    Arc::make_mut(projects.get_mut("shop").unwrap()).by = "ann".to_owned();
    let left: Vec<String> =
        without_user_changes(&puts, &state).iter().map(|put| put.key().to_string()).collect();
    assert_eq!(left, ["project/bank"]);
}

#[test]
fn errors_are_reported_before_formation() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("a.yaml");
    let bad = b"kind: rule-group\nname: web\nspec: {project: none, rules: []}\n";
    atomic_file::write(&file, bad, 0o600).unwrap();
    for (lines, named) in [
        (format!("resources = {file:?}\n"), "none"),
        ("resources = \"/nowhere.yaml\"\n".to_owned(), "/nowhere.yaml"),
        ("password_hash_file = \"/nowhere.hash\"\n".to_owned(), "/nowhere.hash"),
        (format!("password_hash_file = {file:?}\n"), "hash-password"),
        ("public_url = \"x\"\n".to_owned(), "public_url"),
    ] {
        let error = format!("{:#}", first(&lines).unwrap_err());
        assert!(error.contains(named), "{error}");
    }
}

/// Knows the programs of its node once they are unpacked.
struct FakeChecker {
    called: watch::Sender<bool>,
    facts: watch::Receiver<Option<Arc<NodeFacts>>>,
}

impl Checker for FakeChecker {
    fn node_facts(&self) -> Option<(NodeId, NodeFacts)> {
        self.called.send_replace(true);
        Some((NodeId(1), self.facts.borrow().as_deref().cloned()?))
    }

    fn check<'a>(&'a self, _: &'a Component) -> BoxFuture<'a, Result<(), CheckFailure>> {
        Box::pin(std::future::ready(Ok(())))
    }
}

#[tokio::test]
async fn a_node_that_lost_the_race_to_form_the_cluster_declares_nothing_after_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::create_dir(dir.path().join("run")).unwrap();
    let conf = ConfFile::parse("[first]\nsite = \"Mine\"\n").unwrap().first;
    let store = testing::single(dir.path()).await;
    let (_facts, facts_receiver) = watch::channel(Some(Arc::new(fixture::with_thanos())));
    let member = fixture::cluster(1).members.into_values().next().unwrap();
    let checker = FakeChecker { called: watch::Sender::new(false), facts: facts_receiver.clone() };
    let admission = Admission::new(store.clone(), Arc::new(checker));
    for (mark, site) in [("theirs", None), ("mine", Some("Mine"))] {
        First::read(with_conf(conf.as_ref())).unwrap().mark_pending(dir.path(), "mine").unwrap();
        let rows = vec![formed_by_row(mark), rows::put_member(&member).unwrap()];
        let write = membership::command("test".into(), String::new(), Vec::new(), rows).unwrap();
        store.write(write, testing::PATIENCE).await.unwrap();
        let facts = facts_receiver.clone();
        let shutdown = Shutdown::new();
        let declared =
            declare(with_conf(conf.as_ref()), dir.path(), &store, &admission, facts, &shutdown);
        declared.await.unwrap();
        let state = store.state();
        let settings = state.get(Kind::Settings, SETTINGS);
        assert_eq!(settings.and_then(|it| it.spec["site"].as_str()), site, "{mark}");
        assert!(!dir.path().join(PENDING).exists());
    }
    store.close().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_object_that_needs_a_program_waits_until_it_is_unpacked() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("a.yaml");
    let shards = b"kind: settings\nname: default\nspec: {prometheus: {shards: 2}}\n";
    atomic_file::write(&file, shards, 0o600).unwrap();
    let conf = ConfFile::parse(&format!("[first]\nresources = {file:?}\n")).unwrap().first;
    std::fs::create_dir(dir.path().join("run")).unwrap();
    First::read(with_conf(conf.as_ref())).unwrap().mark_pending(dir.path(), "mine").unwrap();
    let store = testing::single(dir.path()).await;
    let member = fixture::cluster(1).members.into_values().next().unwrap();
    let member = vec![rows::put_member(&member).unwrap(), formed_by_row("mine")];
    let write = membership::command("test".into(), String::new(), Vec::new(), member).unwrap();
    store.write(write, testing::PATIENCE).await.unwrap();

    let facts = watch::Sender::new(None);
    let called = watch::Sender::new(false);
    let mut was_called = called.subscribe();
    let checker = FakeChecker { called, facts: facts.subscribe() };
    let admission = Admission::new(store.clone(), Arc::new(checker));
    let unpacked = async {
        was_called.wait_for(|called| *called).await.unwrap();
        facts.send_replace(Some(Arc::new(fixture::with_thanos())));
    };
    let shutdown = Shutdown::new();
    let facts_receiver = facts.subscribe();
    let declared = declare(
        with_conf(conf.as_ref()),
        dir.path(),
        &store,
        &admission,
        facts_receiver,
        &shutdown,
    );
    tokio::join!(declared, unpacked).0.unwrap();
    let state = store.state();
    let settings = state.get(Kind::Settings, SETTINGS).unwrap();
    assert_eq!(settings.spec["prometheus"]["shards"], 2);
    assert!(!dir.path().join(PENDING).exists());
    store.close().await.unwrap();
}

#[test]
fn a_new_online_cluster_downloads_the_optional_programs_that_are_not_left_out() {
    let download = |off: &[&str]| {
        let off = off.iter().map(|name| (*name).to_owned()).collect();
        let options = FirstOptions { online_without: Some(&off), ..with_conf(None) };
        First::read(options).unwrap().puts[0].declared.spec["bundles"]["download"].clone()
    };
    assert_eq!(download(&[]).as_array().unwrap().len(), 2);
    assert_eq!(download(&["grafana"]), json!(["thanos"]));
}
