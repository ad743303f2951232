//! Sends a picture into the thread of a bot's message. Slack needs three requests: get an upload URL, upload the
//! file, and attach it to the thread.

use super::super::{
    caller::{Call, OpenSecrets},
    form_data::FILE,
    http::{Reply, join_url, read_url},
};
use bytes::Bytes;
use reqwest::Url;
use serde_json::{Value, json};
use watchkeep_model::spec::channel::Slack;

/// The next request, given the `replies` to the earlier ones. `message_id` is `channel/timestamp`.
pub(super) fn next(
    slack: &Slack,
    picture: &Bytes,
    message_id: &str,
    replies: &[Reply],
    secrets: &OpenSecrets,
) -> Option<Call> {
    let (chat, at) = message_id.split_once('/')?;
    let token = slack.token_secret.as_deref()?;
    let bot_call = |method: &str, body: Value| {
        let headers = vec![("authorization", format!("Bearer {}", secrets.of(token)))];
        Some(Call { headers, ..Call::new(join_url(&slack.url, &["api", method]).ok()?, body) })
    };
    match replies {
        [] => {
            let length = picture.len().to_string();
            let form = vec![("filename", FILE.to_owned()), ("length", length)];
            let call = bot_call("files.getUploadURLExternal", Value::Null)?;
            Some(Call { form, ..call })
        }
        [target] => {
            let picture = Some(("filename", picture.clone()));
            Some(Call { picture, ..Call::new(upload_target(target)?.1, json!({})) })
        }
        [target, uploaded] if uploaded.status.is_success() => {
            let files = json!([{"id": upload_target(target)?.0, "title": FILE}]);
            let body = json!({"files": files, "channel_id": chat, "thread_ts": at});
            bot_call("files.completeUploadExternal", body)
        }
        _ => None,
    }
}

/// The file's ID and its upload URL.
fn upload_target(target: &Reply) -> Option<(String, Url)> {
    let response: Value = serde_json::from_slice(&target.body).ok()?;
    Some((
        response["file_id"].as_str()?.to_owned(),
        read_url(response["upload_url"].as_str()?).ok()?,
    ))
}
