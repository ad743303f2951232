//! A picture in the thread of a bot's message. Slack takes a file in three calls: it names a place for it, has it
//! there, and is told where it belongs.

use super::super::{
    caller::{Call, OpenSecrets},
    form_data::FILE,
    http::{Reply, below, read_url},
};
use bytes::Bytes;
use reqwest::Url;
use serde_json::{Value, json};
use watchkeep_model::spec::channel::Slack;

/// The call after those that were answered `so_far`; `named` is the message, by its channel and time.
pub(super) fn next(
    slack: &Slack,
    picture: &Bytes,
    named: &str,
    so_far: &[Reply],
    secrets: &OpenSecrets,
) -> Option<Call> {
    let (chat, at) = named.split_once('/')?;
    let token = slack.token_secret.as_deref()?;
    let by_bot = |method: &str, body: Value| {
        let headers = vec![("authorization", format!("Bearer {}", secrets.of(token)))];
        Some(Call { headers, ..Call::new(below(&slack.url, &["api", method]).ok()?, body) })
    };
    match so_far {
        [] => {
            let length = picture.len().to_string();
            let form = vec![("filename", FILE.to_owned()), ("length", length)];
            let call = by_bot("files.getUploadURLExternal", Value::Null)?;
            Some(Call { form, ..call })
        }
        [place] => {
            let picture = Some(("filename", picture.clone()));
            Some(Call { picture, ..Call::new(offered(place)?.1, json!({})) })
        }
        [place, taken] if taken.status.is_success() => {
            let files = json!([{"id": offered(place)?.0, "title": FILE}]);
            let body = json!({"files": files, "channel_id": chat, "thread_ts": at});
            by_bot("files.completeUploadExternal", body)
        }
        _ => None,
    }
}

/// What the file is called there, and where it is taken.
fn offered(place: &Reply) -> Option<(String, Url)> {
    let answer: Value = serde_json::from_slice(&place.body).ok()?;
    Some((answer["file_id"].as_str()?.to_owned(), read_url(answer["upload_url"].as_str()?).ok()?))
}
