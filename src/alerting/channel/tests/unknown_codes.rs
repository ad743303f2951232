//! No list of a vendor's codes is complete, so an unknown code must not lose a message.

use super::{robot, robots};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
    testing::{
        faulty::{FakeResponse, Faulty},
        messages::{alert, message},
    },
};
use serde_json::{Value, json};
use watchkeep_model::spec::ChannelKind;

/// A refusal in the service's own format, with the status that such refusals have.
fn unknown_refusal(kind: ChannelKind) -> (u16, Value) {
    use ChannelKind as K;
    match kind {
        K::DingtalkRobot | K::DingtalkApp | K::WecomRobot | K::WecomApp | K::Wechat => {
            (200, json!({"errcode": 987_654, "errmsg": "novel"}))
        }
        K::FeishuRobot | K::FeishuApp => (400, json!({"code": 987_654, "msg": "novel"})),
        K::Slack => (200, json!({"ok": false, "error": "novel"})),
        K::Telegram => (400, json!({"ok": false, "error_code": 400, "description": "novel"})),
        K::Teams => (400, json!({"error": {"code": "Novel"}})),
        K::Discord => (403, json!({"code": 987_654, "message": "novel"})),
        K::Ntfy => (400, json!({"code": 40_099, "error": "novel"})),
        K::Gotify => (409, json!({"error": "Conflict", "errorDescription": "novel"})),
        K::Bark => (400, json!({"code": 400, "message": "novel"})),
        K::Pagerduty => (400, json!({"status": "novel", "message": "novel"})),
        K::AliyunSms | K::AliyunVoice => (200, json!({"Code": "isv.NOVEL", "Message": "novel"})),
        K::TencentSms | K::TencentVoice => {
            (200, json!({"Response": {"Error": {"Code": "FailedOperation.Novel"}}}))
        }
        K::TwilioSms | K::TwilioVoice => (400, json!({"code": 987_654, "message": "novel"})),
        // Mail has its table in `mail::tests`. The others are no vendor's.
        K::Mail | K::Webhook | K::Syslog | K::Exec => unreachable!("{kind:?} is no HTTP service"),
    }
}

fn response(status: u16, body: &Value) -> FakeResponse {
    FakeResponse::with(status, "Connection: close\r\n", &body.to_string())
}

/// The outcome of an attempt after `tries` others, and the requests that it made.
async fn send(
    kind: ChannelKind,
    tries: u32,
    responses: Vec<FakeResponse>,
) -> (Outcome, Vec<String>) {
    let server = Faulty::start(responses).await;
    let mut message = message(vec![alert("DiskFull", "critical")]);
    (message.data.to, message.data.tries) = ("13800000000".to_owned(), tries);
    let outcome = robot(kind, server.addr).unwrap().send(&message).await;
    (outcome, server.requests())
}

#[tokio::test]
async fn an_unknown_code_is_never_final_and_http_5xx_and_429_are_blamed_on_the_service() {
    let token = json!({"errcode": 0, "code": 0, "access_token": "t", "tenant_access_token": "t"});
    for (kind, _) in robots("127.0.0.1:1".parse().unwrap()) {
        let (usual, body) = unknown_refusal(kind);
        let signs_in = matches!(
            kind,
            ChannelKind::WecomApp
                | ChannelKind::DingtalkApp
                | ChannelKind::FeishuApp
                | ChannelKind::Wechat
        );
        let cases = [
            (usual, Class::Retry, Cause::Refused),
            (429, Class::Limited, Cause::TooMany),
            (503, Class::Retry, Cause::Busy),
        ];

        for (status, class, cause) in cases {
            let mut scripts = vec![vec![response(status, &body)]];
            if signs_in {
                scripts.push(vec![response(200, &token), response(status, &body)]);
            }
            for script in scripts {
                let n_responses = script.len();
                let (outcome, requests) = send(kind, 0, script).await;
                let case = format!("{kind:?}, HTTP {status} to request {n_responses}: {outcome:?}");
                assert_eq!((outcome.class, outcome.cause), (class, Some(cause)), "{case}");
                assert_eq!(requests.len(), n_responses, "{case}");
            }
        }
    }
}

#[tokio::test]
async fn an_unknown_code_in_a_delivery_report_is_not_final() {
    let aliyun = json!({"Code": "OK", "BizId": "1", "CallId": "1"});
    let detail = json!({"SmsSendDetailDTO": [{"SendStatus": 2, "ErrCode": "NOVEL"}]});
    for (kind, queued, report) in [
        (ChannelKind::AliyunSms, &aliyun, json!({"Code": "OK", "SmsSendDetailDTOs": detail})),
        (ChannelKind::AliyunVoice, &aliyun, json!({"Data": r#"{"state":"987654"}"#})),
        (
            ChannelKind::TwilioSms,
            &json!({"sid": "SM1"}),
            json!({"status": "failed", "error_code": 987_654}),
        ),
    ] {
        let (outcome, _) = send(kind, 0, vec![response(200, queued), response(200, &report)]).await;
        assert!(outcome.is_soft_refusal(), "{kind:?}: {outcome:?}");
    }
}

#[tokio::test]
async fn a_retry_that_is_refused_for_an_unknown_reason_goes_by_name_alone() {
    let (status, body) = unknown_refusal(ChannelKind::WecomRobot);
    let responses = vec![response(status, &body), response(200, &json!({"errcode": 0}))];
    let (outcome, requests) = send(ChannelKind::WecomRobot, 1, responses).await;
    assert_eq!(outcome.class, Class::Delivered);
    assert!(outcome.reason.contains("by name alone") && outcome.reason.contains("987654"));
    assert!(requests[0].contains("is wrong") && !requests[1].contains("is wrong"), "{requests:?}");
    assert!(requests[1].contains("DiskFull"), "{requests:?}");
}
