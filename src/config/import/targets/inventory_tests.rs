//! Tests the exports of Ansible, NetBox, Zabbix and Uptime Kuma, and lists at the size limit.

use crate::{
    FileRead, ImportOptions, Source, read,
    tests::{import_one, options, plan_file, shop},
};
use serde_json::{Value, json};
use watchkeep_admission::Action;
use watchkeep_model::{Kind, spec::Target};

fn import(text: &str) -> FileRead {
    import_one("export", text.as_bytes(), &shop())
}

fn case(name: &str) -> FileRead {
    let cases = watchkeep_base::testing::required_path("WATCHKEEP_TEST_CASES");
    import(&std::fs::read_to_string(cases.join("move-in").join(name)).unwrap())
}

/// `name address label=value` for every target.
fn targets(file: &FileRead) -> Vec<String> {
    let puts = file.puts.iter().filter(|put| put.declared.kind == Kind::Target);
    puts.map(|put| {
        let target: Target = serde_json::from_value(put.declared.spec.clone()).unwrap();
        let labels = target.labels.iter().map(|(name, value)| format!(" {name}={value}"));
        format!("{} {}{}", put.declared.name, target.targets.join(","), labels.collect::<String>())
    })
    .collect()
}

fn has_note(file: &FileRead, part: &str) -> bool {
    file.notes.iter().any(|note| note.message.contains(part))
}

#[test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
fn case_16_has_neither_the_ssh_port_nor_a_password() {
    let file = case("16-inventory.ini");
    plan_file(&file, &shop());
    assert_eq!(
        targets(&file),
        [
            "web1-shop-example-9100 web1.shop.example:9100 group=web",
            "db1 192.0.2.15:9100 group=db hostname=db1"
        ]
    );
    assert!(has_note(&file, "2222 is the port of SSH") && !format!("{file:?}").contains("made-up"));
}

#[test]
fn only_an_inventory_has_ssh_ports() {
    for (text, address) in [
        ("[web]\nweb1:22\n", "web1:9100"),
        ("[web]\nweb1:9104\n", "web1:9104"),
        ("web1:9104 ansible_user=ops\n", "web1:9100"),
        ("[web]\nweb[1:2]:2222\n", "web1:9100,web2:9100"),
        ("[web]\n2001:db8::5\n", "[2001:db8::5]:9100"),
        ("all:\n  hosts:\n    web1:2222:\n", "web1:9100"),
        ("web1:2222\n", "web1:2222"),
    ] {
        assert_eq!(targets(&import(text))[0].split(' ').nth(1), Some(address), "{text}");
    }
}

#[test]
fn no_password_reaches_a_label_or_a_note() {
    for text in [
        "[db]\ndb1 dbpass='hush hush, (hush)' rack=a1\n",
        "[db]\ndb1 api_token=hush,hush;hush rack=a1\n",
        "[db]\ndb1 vault_db=\"hush \\\" hush\" ansible_ssh_pass=hush|hush rack=a1\n",
        "[db]\ndb1 dsn=mysql://u:hush@db/ snmp_community=hush ssh_key=hush rack=a1\n",
        "[db]\ndb1 rack=a1\n[all:vars]\nanything = hush\nother: hush\n",
        "10.0.0.5,rootPw=hush,rack=a1\n",
        "ip,DB Pass,labels\n10.0.0.5,hush,\"rack=a1,secret=hush\"\n",
        r#"[{"ip": "10.0.0.5", "rack": "a1", "vars": {"login": {"password": "hush"}}}]"#,
    ] {
        let file = import(text);
        assert!(
            file.problems.is_empty() && !format!("{file:?}").contains("hush"),
            "{text}: {file:?}"
        );
        let targets = targets(&file);
        assert!(targets.len() == 1 && targets[0].contains("rack=a1"), "{text}: {targets:?}");
    }
    assert!(targets(&import("[db]\ndb1 note='two words'\n"))[0].ends_with(" note=two words"));
}

#[test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
fn case_20_devices_of_netbox_become_targets() {
    let file = case("20-netbox.json");
    plan_file(&file, &shop());
    assert_eq!(targets(&file), ["edge-1 192.0.2.19:9100 hostname=edge-1 site=Cellar"]);
    let device = |name, status, address: Value| {
        json!({"name": name, "status": {"value": status}, "primary_ip": address,
               "config_context": {"password": "hush"}})
    };
    let results = [
        device("a", "active", json!({"address": "10.0.0.4/31"})),
        device("b", "active", json!({"address": "2001:db8::5/64"})),
        device("panel", "active", Value::Null),
        device("next", "planned", json!({"address": "10.0.0.9/24"})),
    ];
    let file =
        import(&json!({"count": 60, "next": "https://n.example/", "results": results}).to_string());
    assert_eq!(targets(&file), ["a 10.0.0.4:9100 hostname=a", "b [2001:db8::5]:9100 hostname=b"]);
    assert!(has_note(&file, "panel is left out") && has_note(&file, "its status is planned"));
    assert!(file.problems[0].message.contains("4 of 60 devices"), "{:?}", file.problems);
}

const ZABBIX: &str = r#"<?xml version="1.0" encoding="UTF-8"?>
<zabbix_export><version>6.0</version>
<groups><group><name>Other</name></group></groups>
<hosts>
  <host><host>web01</host><groups><group><name>R&amp;D &#252;</name></group></groups>
    <interfaces>
      <interface><type>IPMI</type><ip>10.1.0.5</ip></interface>
      <interface><ip>10.0.0.5</ip><dns/><port>10050</port></interface>
    </interfaces>
    <macros><macro><macro>{$PASSWORD}</macro><value>hush</value></macro></macros></host>
  <host><host>db</host><interfaces><interface><type>1</type><useip>0</useip><ip>10.0.0.6</ip>
    <dns><![CDATA[db.example]]></dns></interface></interfaces></host>
  <host><host>old</host><status>DISABLED</status></host>
  <host><host>Zabbix server</host><interfaces><interface><interface_ref>if1</interface_ref></interface></interfaces></host>
</hosts></zabbix_export>
"#;

#[test]
fn hosts_of_zabbix_in_xml_become_targets() {
    let file = import(ZABBIX);
    plan_file(&file, &shop());
    assert_eq!(
        targets(&file),
        ["web01 10.0.0.5:9100 group=R&D ü hostname=web01", "db db.example:9100 hostname=db"]
    );
    let left_out = file.notes.iter().filter(|note| note.message.contains("is left out"));
    assert_eq!(left_out.map(|note| note.line.unwrap()).collect::<Vec<_>>(), [13, 14]);
    for broken in [&ZABBIX[..400], &ZABBIX.replace("&amp;", "&own;")] {
        let file = import(broken);
        assert!(
            file.puts.is_empty() && file.problems[0].message.contains("well-formed"),
            "{file:?}"
        );
    }
}

fn backup(monitors: &Value) -> String {
    json!({"version": "1.23.0", "notificationList": [{"config": "hush"}], "monitorList": monitors})
        .to_string()
}

#[test]
fn monitors_of_uptime_kuma_become_those_of_the_packs() {
    let text = backup(&json!([
        {"name": "Shop", "type": "keyword", "url": "https://shop.example/", "keyword": "Cart",
         "method": "GET", "interval": 600, "maxretries": 2, "retryInterval": 30, "active": 1,
         "ignoreTls": true, "accepted_statuscodes": ["200-299", "401"], "authMethod": "basic",
         "basic_auth_user": "probe", "basic_auth_pass": "hush"},
        {"name": "Shop", "type": "json-query", "url": "https://api.shop.example/", "method": "POST",
         "body": "{}", "jsonPath": "$.db.status", "expectedValue": "UP", "authMethod": null,
         "headers": "{\"Authorization\": \"Bearer hush\"}"},
        {"name": "Mail", "type": "port", "hostname": "mx.example", "port": 25, "url": "https://"},
        {"name": "Router", "type": "ping", "hostname": "10.0.0.1"},
        {"name": "Names", "type": "dns", "hostname": "shop.example", "port": 53,
         "dns_resolve_server": "10.0.0.2", "dns_resolve_type": "MX"},
        {"name": "Old", "type": "ping", "hostname": "10.0.0.9", "active": false},
        {"name": "All", "type": "group"},
    ]));
    let file = import(&text);
    let (_, after) = plan_file(&file, &shop());
    let spec = |name: &str| &*after.get(Kind::Target, name).unwrap().spec;
    assert_eq!(
        spec("shop")["check"],
        json!({"status": ["200-299", "401"], "contains": "Cart", "insecure_skip_verify": true,
               "basic_auth": {"username": "probe", "password_secret": "shop-password"},
               "interval": "240s", "alert_after": "60s"})
    );
    assert_eq!(
        spec("shop-2")["check"],
        json!({"json": {"path": "db.status", "equals": "UP"}, "method": "POST", "body": "{}",
               "headers": {"Content-Type": "application/json"},
               "authorization": {"credentials_secret": "shop-2-token"}})
    );
    for (name, job, address) in [
        ("mail", "blackbox-tcp", "mx.example:25"),
        ("router", "blackbox-icmp", "10.0.0.1"),
        ("names", "blackbox-dns", "10.0.0.2:53"),
    ] {
        assert_eq!((&spec(name)["job"], &spec(name)["targets"]), (&json!(job), &json!([address])));
        assert!(after.get(Kind::RuleGroup, job).is_some());
    }
    assert_eq!((after.of(Kind::Target).count(), file.values.len()), (5, 2));
    assert!(
        has_note(&file, "Old is left out") && has_note(&file, "notifications are not imported")
    );
    assert!(!format!("{file:?}").contains("hush"));
    let (again, _) = plan_file(&import_one("again", text.as_bytes(), &after), &after);
    assert!(again.iter().all(|object| object.action == Action::Unchanged), "{again:?}");
}

#[test]
fn monitors_that_would_check_something_else_are_named_and_not_imported() {
    let site = |field: &str, value: Value| {
        let mut monitor = json!({"name": "Site", "type": "http", "url": "https://a.example/"});
        monitor[field] = value;
        monitor
    };
    let file = import(&backup(&json!([
        site("type", json!("push")),
        site("upsideDown", json!(true)),
        site("proxyId", json!(1)),
        site("authMethod", json!("ntlm")),
        site("url", json!("https://u:hush@a.example/")),
        site("body", json!("{\"password\": \"hush\"}")),
        site("headers", json!("{\"X-Api-Key\": \"hush\"}")),
    ])));
    assert_eq!((file.problems.len(), file.puts.len()), (7, 0), "{file:?}");
    assert!(!format!("{file:?}").contains("hush"));
}

#[test]
fn lists_beyond_the_limit_are_refused_as_a_whole() {
    let counts = |texts: &[&str]| -> Vec<(usize, bool)> {
        let source = |text: &&str| Source { name: "list".into(), bytes: text.as_bytes().into() };
        let sources: Vec<Source> = texts.iter().map(source).collect();
        let files = read(&sources, &ImportOptions { max_hosts: Some(4), ..options() }, &shop());
        let is_refused =
            |file: &FileRead| file.problems.iter().any(|it| it.message.contains("at most 4 hosts"));
        files.iter().map(|file| (file.puts.len(), is_refused(file))).collect()
    };
    assert_eq!(counts(&["ip\n10.0.0.1\n10.0.0.2\n10.0.0.3\n10.0.0.4\n"]), [(4, false)]);
    assert_eq!(counts(&["10.0.0.1\n10.0.1.0/24\n"]), [(0, true)]);
    assert_eq!(counts(&[&"10.0.0.1\n".repeat(100)]), [(0, true)]);
    assert_eq!(counts(&["10.0.0.1-3\n", "10.0.1.1-3\n"]), [(1, false), (0, true)]);
}

#[test]
fn many_targets_of_one_address_are_recognised_again() {
    let rows: Vec<String> =
        (0..30).map(|n| format!("http://app.example:8080/app{n}/metrics\n")).collect();
    let (first, after) = plan_file(&import(&rows.concat()), &shop());
    let (again, _) = plan_file(&import_one("again", rows.concat().as_bytes(), &after), &after);
    assert_eq!((first.len(), again.len()), (30, 30));
    assert!(again.iter().all(|object| object.action == Action::Unchanged));
}
