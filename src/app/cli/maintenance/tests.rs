//! The commands against a real server.

use super::*;
use crate::{Cli, Command, client::own_uid};
use clap::Parser as _;
use watchkeep_base::shutdown::Shutdown;
use watchkeep_model::Kind;
use watchkeep_web::socket;

#[tokio::test]
async fn add_saves_the_schedule_in_the_monitors_project_and_refuses_a_typing_error() {
    let site = watchkeep_api::testing::site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Target, "web", json!({"job": "app", "project": "shop", "targets": ["web:80"]}))
        .await;
    let dir = tempfile::tempdir().unwrap();
    let path = watchkeep_protocol::socket::path_for(dir.path(), own_uid());
    let listener = socket::bind(&path, own_uid()).unwrap();
    tokio::spawn(socket::serve(listener, site.router.clone(), Shutdown::new()));
    let client = Client::of_node(dir.path()).unwrap();
    let add = async |monitor: &str| {
        let line = "watchkeep maintenance add --at 22:00 --for 2h --zone Europe/Berlin --monthly";
        let cli = Cli::parse_from(line.split(' ').chain(["second tuesday", monitor]));
        let Command::Maintenance(MaintenanceArgs { command: MaintenanceCommand::Add(args) }) =
            cli.command
        else {
            panic!("another command");
        };
        create(&client, &args.scope, args.spec().unwrap()).await
    };
    let Err(Stop::Failed(error)) = add("wbe:80").await else { panic!("it was accepted") };
    assert!(error.to_string().starts_with("no monitor is called `wbe:80`"), "{error}");
    let name = add("web:80").await.unwrap();
    let state = site.store.state();
    assert_eq!(state.of(Kind::Maintenance).count(), 1);
    let spec = &state.get(Kind::Maintenance, &name).unwrap().spec;
    assert_eq!(spec["project"], "shop");
    assert_eq!(spec["repeat"], json!({"weekdays": ["tuesday"], "week": 2}));
    assert!(spec["starts"].as_str().unwrap().ends_with("T22:00"), "{spec}");
    let listed = client.get(LIST, &[]).await.unwrap();
    assert_eq!(row(&api::items(&listed).unwrap()[0])[4], "web:80");

    site.put(Kind::Target, "db", json!({"job": "app", "project": "shop", "targets": ["db:80"]}))
        .await;
    site.put(Kind::Dependency, "web", json!({"parent": "web:80", "monitors": ["db:80"]})).await;
    let listed = client.get(LIST, &[]).await.unwrap();
    assert_eq!(row(&api::items(&listed).unwrap()[0])[4], "web:80 (1 behind)");
}
