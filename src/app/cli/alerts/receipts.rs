//! `watchkeep receipts`: the outcomes of notifications.

use super::{
    super::{
        Common,
        client::{self, Client},
        exit::{Exit, Outcome},
        output::{self, Format},
    },
    query_pairs, rows,
};
use clap::Args;
use serde_json::Value;

/// Flags of `receipts`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep receipts --state failed")]
pub(crate) struct ReceiptsArgs {
    /// Only of this receiver
    #[arg(long, value_name = "NAME")]
    receiver: Option<String>,
    /// Only in this state: delivered, failed
    #[arg(long, value_name = "STATE")]
    state: Option<String>,
    /// Newest receipts to show
    #[arg(long, value_name = "N", default_value_t = 50)]
    limit: u16,
}

pub(crate) fn receipts(common: &Common, args: &ReceiptsArgs) -> Outcome {
    let client = Client::new(common)?;
    let limit = args.limit.to_string();
    let mut query = query_pairs(&[("receiver", &args.receiver), ("state", &args.state)]);
    query.push(("limit", &limit));
    let mut receipts = client::run(client.get("/api/v1/receipts", &query))?;
    if common.output == Format::Json {
        output::json(&receipts)?;
        return Ok(Exit::Done);
    }
    receipts["items"].as_array_mut().into_iter().flatten().for_each(explain_retry);
    let fields = ["at", "receiver", "channel", "to", "state", "n_attempts", "reason"];
    output::line(&output::table(&fields, &rows(&receipts["items"], &fields)))?;
    Ok(Exit::Done)
}

/// A delivery that is still retried has no reason of its own, so it gets the response to its last finished attempt.
fn explain_retry(receipt: &mut Value) {
    if receipt["reason"] != "" || receipt["state"] == "delivered" {
        return;
    }
    let attempts = receipt["attempts"].as_array().into_iter().flatten();
    let response = attempts.map(|it| &it["answer"]).rfind(|it| **it != "").cloned();
    receipt["reason"] = response.unwrap_or_default();
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_retried_delivery_shows_its_last_error() {
        let attempts = json!([{"answer": "timeout"}, {"answer": "UnknownIssuer"}, {"answer": ""}]);
        for (state, reason, shown) in [
            ("retrying", "", "UnknownIssuer"),
            ("failed", "gave up", "gave up"),
            ("delivered", "", ""),
        ] {
            let mut receipt = json!({"state": state, "reason": reason, "attempts": attempts});
            explain_retry(&mut receipt);
            assert_eq!(receipt["reason"], shown);
        }
    }
}
