//! Tests against a fake written from Tencent Cloud's documentation.

use crate::{
    cause::Cause,
    outcome::Class,
    testing::{
        messages::{alert, message},
        services::{
            tencent::{KEY, SECRET},
            tencent_voice::{self, APP, TEMPLATE},
        },
    },
    tests::open_channel,
};
use serde_json::json;

#[tokio::test]
async fn a_call_fills_the_variables_of_its_template() {
    let service = tencent_voice::start().await;
    let mut spec = json!({"type": "tencent-voice", "url": service.url(""), "key_id": KEY,
        "key_secret": "key", "app_id": APP, "template": TEMPLATE, "params": ["name", "count"],
        "to": ["13800000000"]});
    let mut message = message(vec![alert("DiskFullSoon", "critical"), alert("Slow", "warning")]);
    message.data.to = "13800000000".to_owned();
    let open = open_channel(spec.clone(), service.addr, &[("key", SECRET)]);
    let outcome = open.send(&message).await;
    assert_eq!(outcome.class, Class::Accepted, "{outcome:?}");
    assert_eq!(outcome.reason, "the telephone rings (CallId c)");
    let shown = service.shown().remove(0);
    assert_eq!(shown["CalledNumber"], "+8613800000000");
    assert_eq!(shown["TemplateParamSet"], json!(["DiskFullS +1", "2"]));
    for (field, value, secret, cause) in [
        ("template", "7", SECRET, Cause::Template),
        ("app_id", "1", SECRET, Cause::Permission),
        ("key_id", KEY, "another-secret", Cause::Credentials),
    ] {
        let before = std::mem::replace(&mut spec[field], value.into());
        let outcome =
            open_channel(spec.clone(), service.addr, &[("key", secret)]).send(&message).await;
        assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(cause)), "{outcome:?}");
        assert!(!outcome.reason.contains("another-secret"));
        spec[field] = before;
    }
}
