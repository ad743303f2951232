//! Joining with a node token: such a machine never forms a cluster, it asks one entry after the
//! other to be let in until one does.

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

/// Goes on until this node holds the record of the cluster that has let it in.
pub(super) async fn to_member(
    negotiation: &Arc<Negotiation>,
    token: &NodeToken,
) -> Result<Record, FormationError> {
    let client = JoinClient::new(token.clone())?;
    let mut backoff = Backoff::new(Duration::from_millis(200), Duration::from_secs(3));
    let (mut waiting, mut told) = (Waiting::default(), LoggedStatus::default());
    loop {
        let mut problems = Vec::new();
        for entry in others(negotiation) {
            if let Phase::Committed(record) = negotiation.phase() {
                return Ok(record);
            }
            let problem = match client.ask(&entry, negotiation.ask()).await {
                Ok(answer) => match take(negotiation, answer).await {
                    Ok(()) => continue,
                    Err(NegotiationError::Refused(reason)) => reason,
                    Err(NegotiationError::Failed(error)) => return Err(error),
                },
                Err(reason) => reason,
            };
            problems.push((entry.to_string(), problem));
        }
        if let Phase::Committed(record) = negotiation.phase() {
            return Ok(record);
        }
        let text = waiting.said("joining through", &problems, Instant::now());
        if told.is_news(&text) {
            info!(status = text, "joining");
        }
        negotiation.status.send_modify(|status| status.text = text);
        tokio::time::sleep(backoff.next_wait()).await;
    }
}

/// Acts on an answer: writes the record of a cluster that has let us in.
pub(super) async fn take(
    negotiation: &Arc<Negotiation>,
    answer: JoinResponse,
) -> Result<(), NegotiationError> {
    match answer {
        JoinResponse::Welcome(offer) => {
            blocking(negotiation, move |negotiation| negotiation.adopt(&offer)).await
        }
        JoinResponse::Wait { reason } => Err(NegotiationError::Refused(reason)),
        JoinResponse::Refused { reason } => {
            Err(NegotiationError::Refused(format!("refused: {reason}")))
        }
    }
}
