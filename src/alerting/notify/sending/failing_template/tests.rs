use super::*;
use crate::testing::{Memory, Shared};
use serde_json::json;
use watchkeep_model::fixture::Declared;

fn failed(kind: Kind, name: &str) -> TemplateFailure {
    let fault = Fault { line: 2, reason: "undefined value".to_owned() };
    let alert = (kind == Kind::Receiver).then(|| "DiskFull".to_owned());
    TemplateFailure { kind, name: name.to_owned(), template: "{{ x }}".to_owned(), fault, alert }
}

#[test]
fn the_nearest_reachable_owner_is_notified() {
    let mut declared = Declared::new();
    let channels = ["a", "b", "c", "d", "e"];
    for name in channels {
        declared.put(Kind::Channel, name, json!({"type": "webhook", "url": "http://x/y"}));
    }
    // The fixture records `test` as the author of every object.
    declared.put(Kind::Contact, "test", json!({"channels": ["a"]}));
    declared.put(Kind::Contact, "olga", json!({"channels": ["b"]}));
    for (receiver, channel) in [("crew", "c"), ("everybody", "d")] {
        declared.put(Kind::Receiver, receiver, json!({"channels": [channel]}));
    }
    declared.put(Kind::Team, "shop", json!({"receiver": "crew"}));
    declared.put(Kind::Project, "shop", json!({"owner": "olga", "team": "shop"}));
    let settings = json!({"alertmanager": {"default_receiver": "everybody"}});
    declared.put(Kind::Settings, "default", settings);
    declared.put(Kind::Receiver, "ops", json!({"project": "shop", "channels": ["e"]}));
    let failed = failed(Kind::Receiver, "ops");
    let nearest = ["contact/test", "contact/olga", "crew", "everybody", "ops"];
    for (wanted, channel) in nearest.into_iter().zip(channels) {
        let (found, destinations) = owner(&declared.state(), "ops", &failed, UnixMs(0)).unwrap();
        let over: Vec<_> =
            destinations.iter().map(|destination| destination.channel.as_str()).collect();
        assert_eq!((found.as_str(), over), (wanted, vec![channel]));
        declared.remove(Kind::Channel, channel);
    }
    assert!(owner(&declared.state(), "ops", &failed, UnixMs(0)).is_none());
}

#[test]
fn a_failing_template_is_not_reported_over_its_own_channel() {
    let mut declared = Declared::new();
    for name in ["hook", "phone"] {
        declared.put(Kind::Channel, name, json!({"type": "webhook", "url": "http://x/y"}));
    }
    declared.put(Kind::Contact, "test", json!({"channels": ["hook", "phone"]}));
    let failed = failed(Kind::Channel, "hook");
    let (_, destinations) = owner(&declared.state(), "ops", &failed, UnixMs(0)).unwrap();
    assert_eq!(
        destinations.iter().map(|destination| destination.channel.as_str()).collect::<Vec<_>>(),
        ["phone"]
    );
}

#[test]
fn a_fault_is_there_for_as_long_as_the_template_is() {
    let mut declared = Declared::new();
    declared.put(Kind::Receiver, "ops", json!({"template": "{{ x }}"}));
    let shared = Shared::new(declared);
    let memory = Memory::node(&shared, 1);
    let failed = failed(Kind::Receiver, "ops");
    let template = failed.template.clone();
    let message = failed.message();
    let row = Row { v: 1, template, message, since: UnixMs(7) };
    let key = Bytes::from_static(b"notify/template/receiver/ops");
    shared.put(Change::PutRow(Space::Lease, key.clone(), encode(&row)));
    // An unrelated row that sorts after ours.
    shared.put(Change::PutRow(Space::Lease, Bytes::from_static(b"notify/waiting"), "{}".into()));
    let state = || shared.declared.lock().unwrap().state();
    let found = faults(&*memory, &state()).unwrap();
    assert_eq!((found.len(), found[0].object.as_str()), (1, "receiver/ops"));
    assert!(
        found[0].message.contains("for alert DiskFull in line 2: undefined value"),
        "{found:?}"
    );
    assert_eq!(past(&*memory, &state()).unwrap(), []);
    let other = json!({"template": "{{ y }}"});
    shared.declared.lock().unwrap().put(Kind::Receiver, "ops", other);
    assert_eq!(faults(&*memory, &state()).unwrap(), []);
    assert_eq!(past(&*memory, &state()).unwrap(), [(key, Revision(1))]);
}

#[test]
fn the_notice_names_the_error_and_its_place_in_the_owners_language() {
    for (kind, language, wanted) in [
        (Kind::Receiver, Language::En, "Line 2, alert DiskFull: undefined value."),
        (Kind::Channel, Language::En, "Line 2: undefined value."),
        (Kind::Receiver, Language::Zh, "第 2 行（告警 DiskFull）：undefined value。"),
        (Kind::Channel, Language::Zh, "第 2 行：undefined value。"),
    ] {
        let NoticeText { title, text } = failed(kind, "ops").text(language);
        assert!(title.contains("ops") && text.starts_with(wanted), "{title}: {text}");
    }
}
