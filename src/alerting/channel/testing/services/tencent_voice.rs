//! Tencent Cloud's calls: requests are signed like those of its text messages, for another service. This account
//! has variables of twelve characters.

use super::{FakeRequest, Reply, StandIn, tencent::signed};
use serde_json::json;

pub const APP: &str = "1400006666";
pub const TEMPLATE: &str = "4321";

pub async fn start() -> StandIn {
    StandIn::start("Tencent's calls", handle).await
}

fn handle(request: &FakeRequest) -> Reply {
    let refuse = |code: &str| {
        let error = json!({"Code": code, "Message": "no"});
        Reply::not_shown(200, json!({"Response": {"Error": error, "RequestId": "r"}}))
    };
    let header = |name: &str| request.headers.get(name).map_or("", |it| it.to_str().unwrap());
    let at = header("x-tc-timestamp").parse().unwrap_or(0);
    if header("authorization") != signed(request, at, "vms") {
        return refuse("AuthFailure.SignatureFailure");
    }
    let expected = ("SendTtsVoice", "2020-09-02", "ap-guangzhou");
    if (header("x-tc-action"), header("x-tc-version"), header("x-tc-region")) != expected {
        return refuse("InvalidAction");
    }
    let body = &request.body;
    if body["VoiceSdkAppid"] != APP {
        return refuse("UnauthorizedOperation.VoiceSdkAppidVerifyFail");
    }
    if body["TemplateId"] != TEMPLATE || !body["TemplateParamSet"].is_array() {
        return refuse("FailedOperation.TemplateIncorrectOrUnapproved");
    }
    let mut variables = body["TemplateParamSet"].as_array().unwrap().iter();
    if variables.any(|text| text.as_str().unwrap().chars().count() > 12) {
        return refuse("InvalidParameterValue.ContentLengthLimit");
    }
    if !body["CalledNumber"].as_str().is_some_and(|number| number.starts_with("+86")) {
        return refuse("InvalidParameterValue.CalledNumberVerifyFail");
    }
    let status = json!({"CallId": "c", "SessionContext": body["SessionContext"]});
    Reply::shown(200, json!({"Response": {"SendStatus": status, "RequestId": "r"}}))
}
