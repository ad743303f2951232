//! Three nodes read a real MariaDB and a real Redis, on a machine without an agent.

use super::chat::{Chat, monitor_is, replicas_have, value};
use crate::harness::{
    machine::Machine,
    needs,
    node::TIMEOUT,
    site::{Site, machines::MachineSite, program::ALERTING},
    wait::{always, eventually},
};
use serde_json::json;
use std::{fs, time::Duration};

const MYSQL: &str = "watchkeep monitor mysqld --name orders --set address=10.0.0.11:3306 --secret-file password=password";
const REDIS: &str = "watchkeep monitor redis --central --name cache --set address=redis://10.0.0.11:6379 --secret-file password=password";
const START_REDIS: &str =
    "redis-server --requirepass canary-7 --save '' --daemonize yes --pidfile $PWD/redis.pid";
const SQL: &str = "mariadb --no-defaults -uroot -S /run/db.sock";
const DOWN: &str = "down: The exporter cannot connect or log in to the server";
const REFUSED: &str = "dial tcp 10.0.0.11:6379: connect: connection refused";
const CANNOT_READ: &str = "WatchkeepNodeCannotRead";
const WARNINGS: [&str; 2] =
    ["WatchkeepNodeCannotRead orders firing", "WatchkeepNodeCannotRead orders resolved"];

#[tokio::test(flavor = "multi_thread")]
async fn three_nodes_read_a_mariadb_and_a_redis_through_wrong_accounts_outages_and_a_dead_node() {
    let site = Site::builder().nodes(3).programs(ALERTING).start_on_machines().await;
    let chat = Chat::open(&site).await;
    let db = site.host("db1", "10.0.0.11");
    start_servers(&site, &db);
    a_wrong_account_is_not_saved(&site, &db).await;
    for pack in ["mysqld", "redis"] {
        // Longer than a node takes to report the exporter's words.
        let rules = site.on_node(&format!("watchkeep get rule-group {pack}"));
        site.apply(&rules.replace("for: 2m", "for: 20s")).await;
    }

    site.run(&db, "kill $(cat redis.pid)");
    monitor_is(&site, "cache", &format!("{DOWN}: {REFUSED}")).await;
    chat.receives("RedisDown", &["RedisDown cache firing"]).await;
    assert!(json!(chat.alerts()).to_string().contains(REFUSED));
    moves_keep_the_series(&site, &db).await;
    site.run(&db, START_REDIS);
    let of_redis = ["RedisDown cache firing", "RedisDown cache resolved"];
    chat.receives("RedisDown", &of_redis).await;

    let locked = one_node_without_an_account_is_a_warning(&site, &db, &chat).await;

    // A server that hangs is like a machine that is switched off: nothing refuses the connection.
    site.run(&db, "kill -STOP $(cat db.pid)");
    chat.receives("MysqlDown", &["MysqlDown orders firing"]).await;
    monitor_is(&site, "orders", &format!("{DOWN}: timed out: the server does not respond")).await;
    site.run(&db, "kill -CONT $(cat db.pid)");
    let mut of_mysql = vec!["MysqlDown orders firing", "MysqlDown orders resolved"];
    chat.receives("MysqlDown", &of_mysql).await;

    // The outage has not ended the warning. Only the account does.
    chat.receives(CANNOT_READ, &WARNINGS[..1]).await;
    site.run(&db, &format!("{SQL} -e \"ALTER USER {locked} ACCOUNT UNLOCK\""));
    chat.receives(CANNOT_READ, &WARNINGS).await;

    a_dead_node_pages_nobody(&site, &chat).await;
    site.run(
        &db,
        &format!(
            "{SQL} -e \"DROP USER exporter@'10.0.0.1', exporter@'10.0.0.2', exporter@'10.0.0.3'\""
        ),
    );
    of_mysql.push("MysqlDown orders firing");
    chat.receives("MysqlDown", &of_mysql).await;
    chat.receives("RedisDown", &of_redis).await;
    let messages = json!(chat.alerts()).to_string();
    assert!(
        messages.contains("is not allowed to connect") && !messages.contains("canary-7"),
        "{messages}"
    );
}

fn start_servers(site: &MachineSite, db: &Machine) {
    let usr = needs::daemons().join("usr");
    let common = format!("--no-defaults --basedir={} --datadir=$PWD/db --user=root", usr.display());
    let script = format!(
        "set -e; {START_REDIS}
        mariadb-install-db {common} --auth-root-authentication-method=normal --skip-test-db
        mariadbd {common} --socket=/run/db.sock --pid-file=$PWD/db.pid --skip-name-resolve \
          --innodb-buffer-pool-size=16M >db.log 2>&1 &"
    );
    site.run(db, &script);
}

async fn a_wrong_account_is_not_saved(site: &MachineSite, db: &Machine) {
    let form = json!({"values": {"address": "10.0.0.11:3306"}, "secrets": {"password": "none"}, "try_login": true});
    eventually("both nodes to reach MariaDB", TIMEOUT, || async {
        let path = "/api/v1/packs/mysqld/services?dry_run=true";
        let logins = site.client.request("POST", path, form.clone()).await?["logins"].to_string();
        if logins.matches("is not allowed to connect").count() == 2 { Ok(()) } else { Err(logins) }
    })
    .await;
    let refusal = site.on_node(&format!("echo mistyped >password; ! {REDIS} 2>&1"));
    assert!(refusal.contains("WRONGPASS"), "{refusal}");
    the_proposed_redis_account_survives_a_restart(site, db);
    let refusal = site.on_node(&format!("echo canary-7 >password; ! {MYSQL} 2>&1"));
    let account: String = refusal.lines().filter(|it| it.ends_with(';')).collect();
    fs::write(db.home.join("account.sql"), account.replace("PASSWORD", "canary-7")).unwrap();
    site.run(db, &format!("{SQL} <account.sql"));
    let saved = site.on_node(&format!("{MYSQL} 2>&1 && {REDIS} 2>&1"));
    assert_eq!(saved.matches("can read the server").count(), 4, "{saved}");
    replicas_have(site, "sum(mysql_up) + sum(redis_up)", "2").await;
}

fn the_proposed_redis_account_survives_a_restart(site: &MachineSite, db: &Machine) {
    let start = "redis-server $PWD/second.conf --port 6380 --save '' --daemonize yes
        timeout 30 sh -c 'until redis-cli -p 6380 ping; do sleep 0.1; done'";
    site.run(db, &format!("touch second.conf; {start}"));
    let add = "watchkeep monitor redis --central --name second --set address=10.0.0.11:6380 --secret-file password=password";
    let refusal = site.on_node(&format!(": >password; ! {add} 2>&1"));
    assert!(refusal.contains("protected mode"), "{refusal}");

    site.run(db, "redis-cli -p 6380 config set protected-mode no");
    let add = format!("echo canary-7 >password; {add} --set user=exporter 2>&1");
    let refusal = site.on_node(&format!("{add} || true"));
    let commands = refusal.lines().filter(|it| it.starts_with("ACL ") || it.starts_with("CONFIG "));
    let commands = Vec::from_iter(commands).join("\n").replace("PASSWORD", "canary-7");
    fs::write(db.home.join("account.redis"), commands + "\nSHUTDOWN\n").unwrap();
    site.run(db, &format!("redis-cli -p 6380 <account.redis; {start}"));
    site.on_node(&format!("set -e; {add}; watchkeep monitor redis --remove second"));
}

/// Returns the account that it has locked.
async fn one_node_without_an_account_is_a_warning(
    site: &MachineSite,
    db: &Machine,
    chat: &Chat,
) -> String {
    // Longer than `MysqlDown` waits here.
    site.on_node(&format!(
        "watchkeep get rule-group watchkeep | sed '/alert: {CANNOT_READ}/,/for:/s/for: 5m/for: 25s/' | watchkeep apply -f -"
    ));
    let reader = site.nodes().iter().position(|it| value(it, "mysql_up").is_ok()).unwrap();
    let address = format!("10.0.0.{}", reader + 1);
    let account = format!("exporter@'{address}'");
    site.run(db, &format!("{SQL} -e \"ALTER USER {account} ACCOUNT LOCK\""));
    chat.receives(CANNOT_READ, &WARNINGS[..1]).await;
    let messages = json!(chat.alerts()).to_string();
    assert!(messages.contains(&format!("check the account for {address}")), "{messages}");
    chat.receives("MysqlDown", &[]).await;
    replicas_have(site, "min_over_time(mysql_up[20s])", "1").await;
    account
}

/// To the machine and back, while its alert is open.
async fn moves_keep_the_series(site: &MachineSite, db: &Machine) {
    site.on_node("watchkeep host add --ssh root@db1");
    let back = "--central --set address=redis://10.0.0.11:6379 --no-login-test";
    for (place, is_on_host) in [("--host db1", true), (back, false)] {
        site.on_node(&format!("watchkeep monitor redis --edit cache {place}"));
        eventually("the exporter to move", TIMEOUT, || async {
            let found = site.exporter(db, "redis_exporter");
            if found.is_ok() == is_on_host { Ok(()) } else { Err(format!("{found:?}")) }
        })
        .await;
        monitor_is(site, "cache", &format!("{DOWN}: {REFUSED}")).await;
    }
    replicas_have(site, "count(count_over_time(redis_up[1h]))", "1").await;
}

async fn a_dead_node_pages_nobody(site: &MachineSite, chat: &Chat) {
    let count = || chat.alerts().iter().filter(|it| it["labels"]["exporter"].is_string()).count();
    let before = count();
    site.power_off(site.others.iter().find(|it| value(it, "mysql_up").is_ok()).unwrap());
    // Longer than `WatchkeepExporterDown` waits.
    always("no message about the servers", Duration::from_secs(150), || async {
        if count() == before { Ok(()) } else { Err(format!("{:?}", chat.alerts())) }
    })
    .await;
    monitor_is(site, "orders", "up: Responds").await;
}
