//! Lists as people have them.

use super::super::{
    FileKind, FileRead, ImportOptions, Source,
    tests::{import_one, options, plan_file, shop},
};
use serde_json::json;
use watchkeep_model::{Kind, cluster::DeclaredState, spec::Target};

/// `name address,address label=value` for every target that a list gives.
fn read_in(state: &DeclaredState, text: &str) -> Vec<String> {
    let file = import_one("list", text.as_bytes(), state);
    assert_eq!(file.kind, FileKind::Targets, "{text}");
    let (objects, after) = plan_file(&file, state);
    let targets = objects.iter().filter(|object| object.key.kind == Kind::Target);
    let line = |name: &str| {
        let target: &Target = after.spec(name).unwrap();
        let labels = target.labels.iter().map(|(name, value)| format!(" {name}={value}"));
        format!("{name} {}{}", target.targets.join(","), labels.collect::<String>())
    };
    targets.map(|object| line(object.key.name.as_str())).collect()
}

fn read(text: &str) -> Vec<String> {
    read_in(&shop(), text)
}

/// The line of every problem.
fn problem_lines(text: &str) -> Vec<u32> {
    let file: FileRead = import_one("list", text.as_bytes(), &shop());
    file.problems.iter().map(|problem| problem.line.unwrap_or(0)).collect()
}

#[test]
fn lines_of_any_form() {
    let two = ["10-0-0-5-9100 10.0.0.5:9100", "10-0-0-6-9100 10.0.0.6:9100"];
    for text in [
        "10.0.0.5:9100\n10.0.0.6:9100\n",
        "10.0.0.5 9100\r\n10.0.0.6 9100",
        "10.0.0.5:9100, 10.0.0.6:9100",
        "10.0.0.5:9100;10.0.0.6:9100",
        "# hosts\n\n- 10.0.0.5   # the first\n- 10.0.0.6\n",
        "10.0.0.5，10.0.0.6",
        "[\"10.0.0.5:9100\", \"10.0.0.6:9100\"]",
        "- '10.0.0.5:9100'\n- '10.0.0.6:9100'\n",
        "http://10.0.0.5:9100/metrics\nhttp://10.0.0.6:9100/metrics\n",
        "ip port\n10.0.0.5 9100\n10.0.0.6 9100\n",
        "| ip | port |\n|----|------|\n| 10.0.0.5 | 9100 |\n| 10.0.0.6 | 9100 |\n",
        "sep=;\nip;port\n10.0.0.5;9100\n10.0.0.6;9100\n",
        "Servers of the shop,\n\nIP,Port\n10.0.0.5,9100\n10.0.0.6,\"9,100\"\n,\n",
        "ip\n10.0.0.5\n10.0.0.6",
        "#ip,port\n10.0.0.5,9100\n10.0.0.6,9100\n",
        "[{\"ip\": \"10.0.0.5\", \"port\": 9100}, {\"ip\": \"10.0.0.6\", \"port\": \"9100\"}]",
        "{\"data\": [{\"ip\": \"10.0.0.5\"}, {\"ip\": \"10.0.0.6\"}], \"total\": 2}",
        // As people post them.
        "1. 10.0.0.5\n2. 10.0.0.6\n",
        "> 10.0.0.5:9100\n> 10.0.0.6:9100\n",
        "- [ ] 10.0.0.5\n- [x] 10.0.0.6\n",
        "`10.0.0.5:9100`, `10.0.0.6:9100`",
        "10.0.0.5:9100 and 10.0.0.6:9100",
        "Please watch these\n10.0.0.5\n10.0.0.6\n",
        "Server: 10.0.0.5\nServer: 10.0.0.6\n",
        "10.0.0.5:9100/metrics\n10.0.0.6:9100/metrics\n",
        "10.0.0.5/24\n10.0.0.6/24\n",
        "10．0．0．5：9100\n10．0．0．6：9100\n",
        "10.0.0.5\u{a0}9100\n10.0.0.6\u{2009}9100\n",
        "[\n  // web\n  {\"targets\": [\"10.0.0.5:9100\"]},\n  // db\n  {\"targets\": [\"10.0.0.6:9100\"]}\n]\n",
        // As spreadsheets and other programs save them.
        "Ziel\n10.0.0.5:9100\n10.0.0.6:9100\n",
        "IP:Port\n10.0.0.5:9100\n10.0.0.6:9100\n",
        ",ip,port\n0,10.0.0.5,9100\n1,10.0.0.6,9100\n",
        "#;IP;Port\n1;10.0.0.5;9.100\n2;10.0.0.6;9.100\n",
        "ip,port\n=\"10.0.0.5\",'9100\n=\"10.0.0.6\",'9100\n",
        "ip,port\nWeb servers,\n10.0.0.5,9100\nOthers in Rome,\n10.0.0.6,9100\nTotal,2\n",
    ] {
        assert_eq!(read(text), two, "{text}");
    }
}

#[test]
fn names_beside_addresses_become_labels() {
    let expected = ["web01 10.0.0.5:9100 hostname=web01", "web02 10.0.0.6:9100 hostname=web02"];
    for text in [
        "hostname,ip,port\nweb01,10.0.0.5,9100\nweb02,10.0.0.6,9100\n",
        "port,ip,hostname\n9100,10.0.0.5,web01\n9100,10.0.0.6,web02\n",
        "主机名\tIP地址\t端口\nweb01\t10.0.0.5\t9100\nweb02\t10.0.0.6\t9100\n",
        "127.0.0.1 localhost\n::1 ip6-localhost ip6-loopback\n10.0.0.5\tweb01 web01.lan\n10.0.0.6\tweb02\n",
        "web01,10.0.0.5,9100\nweb02,10.0.0.6,9100\n",
        "HOSTNAME   IP         PORT\nweb01      10.0.0.5   9100\nweb02      10.0.0.6   9100\n",
    ] {
        assert_eq!(read(text), expected, "{text}");
    }
    for text in [
        "web01 (10.0.0.5)\nweb02 (10.0.0.6)\n",
        "web01: 10.0.0.5\nweb02: 10.0.0.6\n",
        "host,port\nweb01 (10.0.0.5),9100\nweb02 (10.0.0.6),9100\n",
        "##\n# Host Database\n#\n127.0.0.1\tlocalhost\n255.255.255.255\tbroadcasthost\n::1             localhost\nfe80::1%lo0\tlocalhost\n10.0.0.5\tweb01\n10.0.0.6\tweb02 # db\n",
        "Shop,,\nas of 2026-05-01,,\n,,\nHost,Network,\n,IP,Port\nweb01,10.0.0.5,9100\nweb02,10.0.0.6,9100\n",
        "define host {\n  host_name  web01\n  address    10.0.0.5 ; old\n}\ndefine host{\n  host_name web02\n  address 10.0.0.6\n}\ndefine host {\n  name any\n  register 0\n}\n",
        "object Host \"web01\" {\n  address = \"10.0.0.5\"\n  vars.disks[\"/\"] = {\n  }\n}\nobject Host \"web02\" {\n  address = \"10.0.0.6\"\n}\n",
        "Host web01\n  HostName 10.0.0.5\n  User ops\n\nHost web02 db\n  HostName 10.0.0.6\n\nHost *\n  ForwardAgent no\n",
        "web01 ansible_host=10.0.0.5\nweb02 ansible_host=10.0.0.6\n\n[all]\nweb01\nweb02\n",
        "all:\n  hosts:\n    web01:\n      ansible_host: 10.0.0.5\n    web02: {ansible_host: 10.0.0.6, db_password: hush}\n",
    ] {
        assert_eq!(read(text), expected, "{text}");
    }
    let list = "\nName        : web01\nIPv4Address : 10.0.0.5\n\nName        : web02\nIPv4Address : 10.0.0.6\n";
    assert_eq!(read(list), ["web01 10.0.0.5:9100", "web02 10.0.0.6:9100"]);
    let zabbix = "zabbix_export:\n  version: '6.0'\n  groups:\n    - name: Linux\n  hosts:\n    - host: web01\n      groups:\n        - name: Linux\n      interfaces:\n        - ip: 10.0.0.5\n          port: '10050'\n";
    assert_eq!(read(zabbix), ["web01 10.0.0.5:9100 group=Linux hostname=web01"]);
    let inventory = "[web]\nweb01 ansible_host=10.0.0.5 ansible_user=ops\n[web:vars]\nx=1\n";
    assert_eq!(read(inventory), ["web01 10.0.0.5:9100 group=web hostname=web01"]);
}

#[test]
fn tables_keep_every_cell() {
    assert_eq!(
        read(
            "address,port,owner,note\n10.0.0.5,9100,\"ops; night\",\"two\nlines\"\n10.0.0.6,9100.0,ops,\n"
        ),
        [
            "10-0-0-5-9100 10.0.0.5:9100 note=two\nlines owner=ops; night",
            "10-0-0-6-9100 10.0.0.6:9100 owner=ops"
        ]
    );
    assert_eq!(
        read("targets,labels\n10.0.0.5:9100,\"rack=a1,env=prod\"\n"),
        ["10-0-0-5-9100 10.0.0.5:9100 env=prod rack=a1"]
    );
    assert_eq!(
        read("ip,port,rack\n2001:db8::11,9100,a1\n"),
        ["2001-db8-11-9100 [2001:db8::11]:9100 rack=a1"]
    );
    assert_eq!(
        read("name,ip,port\nWeb-01,10.0.0.5,9100\nDB_01,10.0.0.6,9104\n"),
        ["web-01 10.0.0.5:9100 name=Web-01", "db-01 10.0.0.6:9104 name=DB_01"]
    );
    assert_eq!(
        read("ip,机房,盘点\n10.0.0.5,上海,x\n"),
        ["10-0-0-5-9100 10.0.0.5:9100 column_3=x datacenter=上海"]
    );
    assert_eq!(
        read(r#"[{"targets":["10.0.0.5:9100","10.0.0.6:9100"],"labels":{"rack":"a1"}}]"#),
        ["10-0-0-5-9100 10.0.0.5:9100,10.0.0.6:9100 rack=a1"]
    );
}

#[test]
fn every_bad_line_is_named_and_only_those() {
    assert_eq!(problem_lines("10.0.0.5\n10.0.0.300\nok:1\nbad:99999\n"), [2, 4]);
    assert_eq!(problem_lines("ip,port\n10.0.0.5,9100\n\n10.0.0.6,x\n,9100\n"), [4, 5]);
    assert_eq!(problem_lines("ip,port\n10.0.0.5,\"80,8080\"\n10.0.0.6,\"22,443\"\n"), [3]);
    assert_eq!(problem_lines("ip,note\n10.0.0.5,\"open\n10.0.0.6,b\n"), [2]);
    assert_eq!(problem_lines("ip,port\ndhcp,9100\n10.0.0.5,9100\n"), [2]);
    assert_eq!(problem_lines("10.0.0.5\nadd web01 please\n10.0.0.6,99999\n"), [2, 3]);
    assert_eq!(problem_lines("10.0.0.5 web01 10.0.0.6 web02\n"), [1]);
    assert_eq!(problem_lines("web01,Rome\nweb02,Bern\n"), [1, 2]);
    assert_eq!(problem_lines("<?xml version=\"1.0\"?>\n<a><ip>10.0.0.5</ip></a>\n"), [1]);
}

#[test]
fn a_missing_project_is_reported_once() {
    let options = ImportOptions { project: None, ..options() };
    let source = Source { name: "list".into(), bytes: "10.0.0.5\n10.0.0.6\n10.0.0.300\n".into() };
    let mut state = shop();
    watchkeep_model::fixture::put(&mut state, Kind::Project, "bank", json!({}));
    let file = super::super::read(&[source], &options, &state).remove(0);
    let lines: Vec<_> = file.problems.iter().map(|problem| problem.line.unwrap()).collect();
    assert_eq!((lines, file.puts.len()), (vec![1, 3], 0), "{file:?}");
    assert!(file.problems[0].message.contains("--project"), "{file:?}");
}

/// The notes on a list that has no problems.
fn notes(text: &str) -> String {
    let file = import_one("list", text.as_bytes(), &shop());
    assert_eq!(file.problems, [], "{text}");
    file.notes.iter().map(|note| format!("{} {}\n", note.line.unwrap_or(0), note.message)).collect()
}

#[test]
fn unknown_columns_are_detected_by_their_values() {
    for (text, expected, expected_note) in [
        (
            "hostname,Netz\nweb01,10.0.0.5\n",
            "web01 10.0.0.5:9100 hostname=web01",
            "1 `Netz` is taken as the address column",
        ),
        (
            "Maschine;Netz;Port\nweb01;10.0.0.5;9104\n",
            "10-0-0-5-9104 10.0.0.5:9104 maschine=web01",
            "1 `Netz` is taken",
        ),
        (
            "[{\"vm\": \"web01\", \"netz\": \"10.0.0.5\"}]",
            "10-0-0-5-9100 10.0.0.5:9100 vm=web01",
            "0 `netz` is taken",
        ),
        // One of several would be a guess.
        (
            "hostname,LAN,SAN\nweb01,10.0.0.5,10.1.0.5\n",
            "web01-9100 web01:9100 lan=10.0.0.5 san=10.1.0.5",
            "1 `LAN` and `SAN` both contain addresses",
        ),
        (
            "url,Resolver\nhttp://web01.lan/metrics,10.0.0.1\n",
            "web01-lan-80 web01.lan:80 resolver=10.0.0.1",
            "",
        ),
        (
            "hostname,Gateway,Public IP\nweb01,10.0.0.1,203.0.113.5\n",
            "web01-9100 web01:9100 gateway=10.0.0.1 public_ip=203.0.113.5",
            "",
        ),
        (
            "Name,Public IP,Version\nweb01,203.0.113.5,1.2.3.4\n",
            "web01 203.0.113.5:9100 version=1.2.3.4",
            "1 `Public IP` is taken",
        ),
    ] {
        assert_eq!(read(text), [expected], "{text}");
        assert!(notes(text).contains(expected_note), "{text}: {}", notes(text));
    }
    let file = import_one("list", b"Name,LAN,SAN\nweb01,10.0.0.5,10.1.0.5\n", &shop());
    assert_eq!((file.problems.len(), file.puts.len()), (1, 0), "{file:?}");
    let problem = &file.problems[0];
    assert!(problem.line == Some(1) && problem.message.contains("`LAN` and `SAN`"), "{problem:?}");
}

#[test]
fn ambiguous_input_gets_a_note() {
    for (text, expected_note) in [
        ("10.0.0.5/24", "10.0.0.5/24, is one host"),
        ("localhost:9100", "localhost is each node"),
        ("10.0.0.5\ngateway\n", "2 `gateway` is taken as a host name"),
        ("Rechner\ndb1.lan\ndb2.lan\n", "1 `Rechner` is taken as a host name"),
        ("10.0.0.5\nthe new ones\n10.0.0.6 web\n", "2 this line has no address"),
        ("rack;ip\na1;10.0.0.5\n;10.0.0.6\n", "3 `rack` is empty in 1 of 2 rows"),
        ("ipv4,ipv6\n10.0.0.5,2001:db8::5\n", "`ipv4` and `ipv6` both contain addresses"),
        ("[web]\nweb01\n[prod]\nweb01\n", "4 web01 is also in the group prod"),
        ("ip,root password\n10.0.0.5,hush\n", "`root password` is left out"),
        ("10.0.0.5 db_password=hush\n", "`db_password` is left out"),
    ] {
        let notes = notes(text);
        assert!(notes.contains(expected_note) && !notes.contains("hush"), "{text}: {notes}");
        let targets = read(text);
        assert!(!targets.concat().contains("hush"), "{targets:?}");
    }
    // A host may have the same name as a heading.
    let hosts = ["web01-9100 web01:9100", "server-9100 server:9100", "web02-9100 web02:9100"];
    assert_eq!(read("web01\nserver\nweb02\n"), hosts);
    assert_eq!(read("10.0.0.5 – 10.0.0.6\n"), ["10-0-0-5-9100 10.0.0.5:9100,10.0.0.6:9100"]);
    assert_eq!(
        read("Rechner;IP-Adresse;Port;Standort\nweb01;10.0.0.5;9.100;\"Köln; Süd\"\n"),
        ["10-0-0-5-9100 10.0.0.5:9100 rechner=web01 standort=Köln; Süd"]
    );
    assert_eq!(
        read("ip, port, note\n10.0.0.5, 9100, \"old, slow\"\n"),
        ["10-0-0-5-9100 10.0.0.5:9100 note=old, slow"]
    );
    assert_eq!(read("10.0.0.5 rack＝a1"), ["10-0-0-5-9100 10.0.0.5:9100 rack=a1"]);
}

#[test]
fn existing_targets_are_recognised_and_never_moved() {
    let state = shop();
    let (_, state) = plan_file(&import_one("a", b"10.9.0.5:9100\n", &state), &state);
    assert_eq!(read_in(&state, "10.9.0.5:9100\n"), ["10-9-0-5-9100 10.9.0.5:9100"]);
    let a = "address,port,job\nweb.example,443,site-a\n";
    let (_, state) = plan_file(&import_one("a", a.as_bytes(), &state), &state);
    let b = import_one("b", a.replace("site-a", "site-b").as_bytes(), &state);
    assert!(b.notes.iter().any(|note| note.message.contains("site-a")), "{:?}", b.notes);
    let (_, state) = plan_file(&b, &state);
    assert_eq!(state.get(Kind::Target, "web-example-443").unwrap().spec["job"], "site-a");
    assert_eq!(state.get(Kind::Target, "site-b-web-example-443").unwrap().spec["job"], "site-b");
}

#[test]
fn a_url_is_for_the_job_that_probes() {
    let mut state = shop();
    assert_eq!(
        read("https://10.0.0.5:8443/app/metrics?x=1"),
        ["10-0-0-5-8443 10.0.0.5:8443 __metrics_path__=/app/metrics __param_x=1 __scheme__=https"]
    );
    let relabel = json!([{"target_label": "__address__", "replacement": "127.0.0.1:9115"}]);
    fixture_job(&mut state, json!({"relabel_configs": relabel}));
    let url = "http://shop.example/login?a=b";
    assert_eq!(read_in(&state, url), [format!("http-shop-example-login-a-b {url}")]);
}

fn fixture_job(state: &mut DeclaredState, spec: serde_json::Value) {
    watchkeep_model::fixture::put(state, Kind::ScrapeJob, "node", spec);
}

#[test]
fn a_gateway_is_not_scraped_in_place_of_its_host() {
    assert_eq!(
        read("网关IP,IP地址,BMC IP地址\n10.0.0.1,10.0.0.5,10.1.0.5\n"),
        ["10-0-0-5-9100 10.0.0.5:9100 bmc_ip=10.1.0.5 column_1=10.0.0.1"]
    );
    assert_eq!(read("BMC IP地址\n10.1.0.5\n"), ["10-1-0-5-9100 10.1.0.5:9100"]);
}
