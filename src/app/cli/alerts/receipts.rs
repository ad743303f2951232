//! `watchkeep receipts`: the outcomes of notifications.

use super::{
    super::{
        Common,
        client::{self, Client},
        exit::{Exit, Outcome},
        output::{self, Format},
    },
    query_pairs,
};
use crate::{api, table::cells};
use clap::Args;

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
    let json = client::run(client.get("/api/v1/receipts", &query))?;
    if common.output == Format::Json {
        output::json(&json)?;
        return Ok(Exit::Done);
    }
    let receipts: api::Receipts = api::read(&json)?;
    let headings = ["at", "receiver", "channel", "to", "state", "n_attempts", "reason"];
    output::line(&output::table_of(&headings, &receipts.items, &|it| {
        cells![it.at, it.receiver, it.channel, it.to, it.state, it.n_attempts, reason(it)]
    }))?;
    Ok(Exit::Done)
}

/// A delivery that is still retried has no reason of its own, so it gets the response to its last finished attempt.
fn reason(receipt: &api::Receipt) -> &str {
    if !receipt.reason.is_empty() || receipt.state == api::ReceiptState::Delivered {
        return &receipt.reason;
    }
    receipt.attempts.iter().rfind(|it| !it.answer.is_empty()).map_or("", |it| &it.answer)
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
            let receipt =
                api::sample(json!({"state": state, "reason": reason, "attempts": attempts}));
            assert_eq!(super::reason(&receipt), shown);
        }
    }
}
