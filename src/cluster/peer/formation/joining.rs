//! Joining with a node token. Such a machine never forms a cluster; it asks each entry in turn until one admits it.

use super::{
    FormationError,
    drive::{blocking, others},
    negotiation::{Negotiation, NegotiationError, Phase},
    record::Record,
    status::{LoggedStatus, Waiting},
};
use crate::join::{JoinClient, JoinResponse, NodeToken};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tracing::info;
use watchkeep_base::backoff::Backoff;

/// Runs until this node holds the record of the cluster that has admitted it.
pub(super) async fn to_member(
    negotiation: &Arc<Negotiation>,
    token: &NodeToken,
) -> Result<Record, FormationError> {
    let client = JoinClient::new(token.clone())?;
    let mut backoff = Backoff::new(Duration::from_millis(200), Duration::from_secs(3));
    let mut waiting = Waiting::default();
    let mut logged = LoggedStatus::default();
    loop {
        let mut problems = Vec::new();
        for entry in others(negotiation) {
            if let Phase::Committed(record) = negotiation.phase() {
                return Ok(record);
            }
            let problem = match client.request(&entry, negotiation.join_request()).await {
                Ok(response) => match apply_response(negotiation, response).await {
                    Ok(()) => continue,
                    Err(NegotiationError::Refused(reason)) => reason,
                    Err(NegotiationError::Failed(error)) => return Err(error),
                },
                Err(error) => error.to_string(),
            };
            problems.push((entry.to_string(), problem));
        }
        if let Phase::Committed(record) = negotiation.phase() {
            return Ok(record);
        }
        let text = waiting.text_with_prefix("joining through", &problems, Instant::now());
        if logged.should_log(&text) {
            info!(status = text, "joining");
        }
        negotiation.status.send_modify(|status| status.text = text);
        tokio::time::sleep(backoff.next_wait()).await;
    }
}

/// Stores the record if the cluster has admitted us.
pub(super) async fn apply_response(
    negotiation: &Arc<Negotiation>,
    response: JoinResponse,
) -> Result<(), NegotiationError> {
    match response {
        JoinResponse::Welcome(offer) => {
            blocking(negotiation, move |negotiation| negotiation.adopt(&offer)).await
        }
        JoinResponse::Wait { reason } => Err(NegotiationError::Refused(reason)),
        JoinResponse::Refused { reason } => {
            Err(NegotiationError::Refused(format!("refused: {reason}")))
        }
    }
}
