use super::*;
use serde_json::{Value, json};

fn minimal_spec(kind: ChannelKind) -> Value {
    let mut spec = match kind {
        ChannelKind::Webhook => json!({"url": "http://x/y"}),
        ChannelKind::Mail => json!({"host": "mx", "from": "a@b"}),
        ChannelKind::DingtalkRobot | ChannelKind::Bark | ChannelKind::Pagerduty => {
            json!({"token_secret": "t"})
        }
        ChannelKind::WecomRobot
        | ChannelKind::FeishuRobot
        | ChannelKind::Slack
        | ChannelKind::Teams
        | ChannelKind::Discord => json!({"address_secret": "a"}),
        ChannelKind::Telegram => json!({"token_secret": "t", "chat": "-100123"}),
        ChannelKind::Ntfy => json!({"topic": "ops"}),
        ChannelKind::Gotify => json!({"url": "http://push/", "token_secret": "t"}),
        ChannelKind::Syslog => json!({"host": "logs.example.org"}),
        ChannelKind::Exec => json!({"program": "call-gate.sh"}),
        ChannelKind::WecomApp => {
            json!({"corp_id": "ww01", "agent_id": 1_000_002, "app_secret": "s", "tags": [3]})
        }
        ChannelKind::DingtalkApp => {
            json!({"app_id": "ding01", "app_secret": "s", "agent_id": 7, "to": ["manager01"]})
        }
        ChannelKind::FeishuApp => {
            json!({"app_id": "cli_01", "app_secret": "s", "to": ["oc_01"]})
        }
        ChannelKind::Wechat => {
            json!({"app_id": "wx01", "app_secret": "s", "template": "t", "to": ["o-01"]})
        }
        ChannelKind::AliyunVoice => json!({"key_id": "k", "key_secret": "s",
                "template": "TTS_1", "to": ["13800000000"]}),
        ChannelKind::TencentVoice => json!({"key_id": "k", "key_secret": "s",
                "app_id": "1400000000", "template": "1", "to": ["13800000000"]}),
        ChannelKind::AliyunSms => json!({"key_id": "k", "key_secret": "s", "sign_name": "值守",
                "template": "SMS_1", "to": ["13800000000"]}),
        ChannelKind::TwilioSms | ChannelKind::TwilioVoice => json!({
                "account": "AC0123456789abcdef0123456789abcdef",
                "token_secret": "t", "from": "+15551234567", "to": ["+15557654321"]}),
        ChannelKind::TencentSms => {
            json!({"key_id": "k", "key_secret": "s", "app_id": "1400000000",
                "sign_name": "值守", "template": "1234567", "contacts": ["li"]})
        }
    };
    spec["type"] = kind.as_str().into();
    spec
}

#[test]
fn every_kind_is_read_by_its_name_and_written_as_it_was() {
    for kind in ChannelKind::ALL.iter().copied() {
        let channel: Channel = serde_json::from_value(minimal_spec(kind)).unwrap();
        assert_eq!((channel.kind(), ChannelKind::of(kind.as_str())), (kind, Some(kind)));
        assert_eq!(channel.faults(), Faults::new(), "{kind:?}");
        let mut whole = minimal_spec(kind);
        let calls = [ChannelKind::AliyunVoice, ChannelKind::TencentVoice, ChannelKind::TwilioVoice];
        whole["send_resolved"] = (!calls.contains(&kind)).into();
        whole["timeout_seconds"] = 30.into();
        if kind == ChannelKind::Mail {
            whole["port"] = 587.into();
            whole["tls"] = "starttls".into();
        }
        assert_eq!(serde_json::to_value(&channel).unwrap(), whole);
        let mut odd = minimal_spec(kind);
        odd["colour"] = "red".into();
        let refused = serde_json::from_value::<Channel>(odd).unwrap_err().to_string();
        assert!(refused.starts_with("unknown field `colour`"), "{refused}");
    }
    assert_eq!(ChannelKind::of("pigeon"), None);
}

#[test]
fn pictures_are_on_by_default_where_a_service_takes_them() {
    let pictures = |kind, more: &[(&str, Value)]| {
        let mut spec = minimal_spec(kind);
        more.iter().for_each(|(field, value)| spec[*field] = value.clone());
        serde_json::from_value::<Channel>(spec).unwrap().pictures()
    };
    let with = ChannelKind::ALL.iter().filter(|kind| pictures(**kind, &[]).is_some());
    let kinds = [
        ChannelKind::Mail,
        ChannelKind::WecomRobot,
        ChannelKind::Telegram,
        ChannelKind::Discord,
        ChannelKind::FeishuApp,
    ];
    assert!(with.eq(&kinds));
    let bot = [("token_secret", json!("t")), ("chat", json!("C1"))];
    assert_eq!(pictures(ChannelKind::Slack, &bot), Some(Language::En));
    let mail = ChannelKind::Mail;
    let zh = ("language", json!("zh"));
    assert_eq!(pictures(mail, std::slice::from_ref(&zh)), Some(Language::Zh));
    assert_eq!(pictures(mail, &[zh, ("picture", json!(false))]), None);
}

#[test]
fn recipients_and_ids_are_validated_for_each_service() {
    for (kind, field, good, bad) in [
        (ChannelKind::Exec, "program", json!("a_1.sh"), json!("../sh")),
        (ChannelKind::Exec, "project", json!(null), json!("shop")),
        (ChannelKind::WecomApp, "users", json!(["zhang.san", "all"]), json!(["<@all>"])),
        (ChannelKind::WecomApp, "tags", json!([1]), json!([])),
        (ChannelKind::WecomApp, "corp_id", json!("ww02"), json!("")),
        (ChannelKind::DingtalkApp, "to", json!(["manager4220"]), json!(["li na"])),
        (ChannelKind::DingtalkApp, "agent_id", json!(2_483_549_301_u64), json!(null)),
        (ChannelKind::DingtalkApp, "robot_code", json!(null), json!("ding02")),
        (ChannelKind::FeishuApp, "to", json!(["ou_1", "li@corp.example"]), json!([])),
        (ChannelKind::Wechat, "to", json!(["o-1_a"]), json!(["li na"])),
        (ChannelKind::AliyunSms, "to", json!(["+8613800000000"]), json!(["138-0000"])),
        (ChannelKind::TencentSms, "contacts", json!(["li"]), json!([])),
        (ChannelKind::TwilioSms, "from", json!("Watchkeep"), json!("Watchkeep of the shop")),
        (ChannelKind::TwilioVoice, "from", json!("+15551234567"), json!("Watchkeep")),
        (
            ChannelKind::TwilioSms,
            "account",
            json!("AC0123456789ABCDEF0123456789abcdef"),
            json!("ops"),
        ),
    ] {
        for (value, is_good) in [(good, true), (bad, false)] {
            let mut spec = minimal_spec(kind);
            spec[field] = value;
            let channel: Channel = serde_json::from_value(spec).unwrap();
            assert_eq!(channel.faults().is_empty(), is_good, "{kind:?} {field}");
        }
    }
}

#[test]
fn mentions_are_validated_for_each_service() {
    for (kind, good, bad) in [
        (ChannelKind::DingtalkRobot, "+86-13800000000", "a b"),
        (ChannelKind::WecomRobot, "zhang.san", "<@all>"),
        (ChannelKind::FeishuRobot, "ou_0123456789abcdef", "13800000000"),
        (ChannelKind::Slack, "U012AB3CD", "@ann"),
        (ChannelKind::Telegram, "ann_lee", "@ann"),
        (ChannelKind::Teams, "ann@corp.example", "ann"),
        (ChannelKind::Discord, "&80351110224678912", "ann"),
    ] {
        for (who, is_good) in [(good, true), (bad, false)] {
            let mut spec = minimal_spec(kind);
            spec["mention"] = json!(["all", who]);
            if !matches!(
                kind,
                ChannelKind::DingtalkRobot | ChannelKind::WecomRobot | ChannelKind::FeishuRobot
            ) {
                spec["mention"] = json!([who]);
            }
            let channel: Channel = serde_json::from_value(spec).unwrap();
            assert_eq!(channel.faults().is_empty(), is_good, "{kind:?} {who}");
        }
    }
}
