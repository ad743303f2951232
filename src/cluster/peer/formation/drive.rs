//! The active half of formation: a loop that probes all entries, decides, and acts.

use super::{
    FormationError, PeerNote,
    channel::{self, ChannelError, Secure},
    decide::{Decision, Situation, View, decide},
    joining,
    message::{HelloPhase, Offer, Reply, Request},
    negotiation::{Negotiation, NegotiationError, Phase},
    record::Record,
    status::{LoggedStatus, Waiting},
};
use crate::{
    ConnectionError, data_key::DataKey, identity::IdentityError, join::JoinResponse,
    resolve::Endpoint, validity::EARLIEST,
};
use futures_util::future::join_all;
use std::{
    collections::BTreeMap,
    io,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::time::timeout;
use tracing::{info, warn};
use watchkeep_base::{backoff::Backoff, clock::now};
use watchkeep_model::{UnixMs, cluster::Member};

/// One connection with its request and reply, fsync on the other side included.
const EXCHANGE_TIMEOUT: Duration = Duration::from_secs(10);

/// Runs until this node holds a committed record.
pub(super) async fn to_commit(
    negotiation: &Arc<Negotiation>,
    secure: Option<&Secure>,
) -> Result<Record, FormationError> {
    let mut backoff = Backoff::new(Duration::from_millis(50), Duration::from_secs(1));
    let mut waiting = Waiting::default();
    let mut logged = LoggedStatus::default();
    loop {
        if let Phase::Committed(record) = negotiation.phase() {
            return Ok(record);
        }
        let views = probe_all(negotiation, secure).await;
        if note_seen(negotiation, &views) {
            backoff.reset();
        }
        let decision = {
            let own = negotiation.hello();
            let phase = negotiation.phase();
            decide(&Situation { own: &own, phase: &phase, views: &views })
        };
        let decision = wait_for_clock(decision, now());
        let text = describe(&decision, &mut waiting);
        if logged.should_log(&text) {
            info!(status = text, "formation");
        }
        publish(negotiation, &views, text);
        if act(negotiation, secure, decision, &mut logged).await? {
            backoff.reset();
            continue;
        }
        tokio::select! {
            () = negotiation.changed.notified() => {}
            () = tokio::time::sleep(backoff.next_wait()) => {}
        }
    }
}

/// The proposer makes the CA, which would have expired once the clock is set.
fn wait_for_clock(decision: Decision, now: UnixMs) -> Decision {
    match decision {
        Decision::Propose(..) if now < EARLIEST => Decision::Blocked(
            "waiting for the clock, which shows a date before this version was made: set it, or run \
             `timedatectl set-ntp true`"
                .to_owned(),
        ),
        other => other,
    }
}

/// Records which entries were reached and are blank. Returns whether that has changed.
fn note_seen(negotiation: &Negotiation, views: &BTreeMap<String, View>) -> bool {
    let blank = views.iter().filter_map(|(entry, view)| {
        let (hello, _) = view.as_ref().ok()?;
        (hello.phase == HelloPhase::Blank).then(|| (entry.clone(), hello.member.id))
    });
    negotiation.note_seen(blank.collect())
}

fn describe(decision: &Decision, waiting: &mut Waiting) -> String {
    match decision {
        Decision::Wait(problems) if problems.is_empty() => {
            "everybody is here; waiting for the node with the lowest id to propose".to_owned()
        }
        Decision::Wait(problems) => waiting.text(problems, Instant::now()),
        Decision::Blocked(reason) => reason.clone(),
        Decision::Join { entry, cluster } => {
            format!("joining the cluster {cluster} that {entry} is in")
        }
        Decision::Commit(_) | Decision::Adopt(_) => "taking the agreed record".to_owned(),
        Decision::Abandon(_) => "starting over: an earlier proposal lost a member".to_owned(),
        Decision::Propose(..) | Decision::ProposeAgain(_) => "proposing the cluster".to_owned(),
    }
}

fn publish(negotiation: &Negotiation, views: &BTreeMap<String, View>, text: String) {
    let peers = views
        .iter()
        .map(|(entry, view)| PeerNote {
            entry: entry.clone(),
            problem: view.as_ref().err().cloned(),
        })
        .collect();
    negotiation.status.send_modify(|status| {
        status.text = text;
        status.peers = peers;
    });
}

/// Carries out a decision. Returns whether the next round should follow at once.
async fn act(
    negotiation: &Arc<Negotiation>,
    secure: Option<&Secure>,
    decision: Decision,
    logged: &mut LoggedStatus,
) -> Result<bool, FormationError> {
    let outcome = match decision {
        Decision::Wait(_) | Decision::Blocked(_) => return Ok(false),
        Decision::Commit(cluster_id) => {
            blocking(negotiation, move |negotiation| negotiation.commit(&cluster_id)).await
        }
        Decision::Adopt(offer) => {
            blocking(negotiation, move |negotiation| negotiation.adopt(&offer)).await
        }
        Decision::Join { entry, cluster } => join(negotiation, secure, &entry, &cluster).await,
        Decision::Abandon(cluster_id) => {
            blocking(negotiation, move |negotiation| negotiation.abandon(&cluster_id)).await
        }
        Decision::Propose(members, level) => match new_offer(negotiation, members, level).await {
            Ok(offer) => propose(negotiation, secure, offer).await,
            Err(error) => Err(error),
        },
        Decision::ProposeAgain(record) => {
            let data_key = negotiation.keys.get(&record.cluster_id)?;
            propose(negotiation, secure, Offer { record: *record, data_key }).await
        }
    };
    match outcome {
        Ok(()) => Ok(true),
        Err(NegotiationError::Refused(reason)) => {
            if logged.should_log(&reason) {
                warn!(reason, "formation step not done");
            }
            negotiation.status.send_modify(|status| status.text = reason);
            Ok(false)
        }
        Err(NegotiationError::Failed(error)) => Err(error),
    }
}

/// Asks the committed node at `entry` to let us join.
async fn join(
    negotiation: &Arc<Negotiation>,
    secure: Option<&Secure>,
    entry: &str,
    cluster: &str,
) -> Result<(), NegotiationError> {
    let others = others(negotiation);
    let Some(known) = others.iter().find(|other| other.to_string() == entry) else {
        return Err(NegotiationError::Refused(format!("{entry} is not in the list")));
    };
    let not_joined = |reason: String| {
        NegotiationError::Refused(format!(
            "joining the cluster {cluster} that {entry} is in: {reason}"
        ))
    };
    match exchange(secure, known, &Request::Join(Box::new(negotiation.join_request())))
        .await
        .map_err(not_joined)?
    {
        Reply::Joining(JoinResponse::Refused { reason }) => Err(not_joined(format!(
            "refused: {reason}; or, if {entry} is to be part of a new cluster instead, stop it and \
             move its data directory away"
        ))),
        Reply::Joining(response) => {
            joining::apply_response(negotiation, response).await.map_err(|error| match error {
                NegotiationError::Refused(reason) => not_joined(reason),
                failed @ NegotiationError::Failed(_) => failed,
            })
        }
        Reply::Refused { reason } => Err(not_joined(reason)),
        Reply::Hello { .. } | Reply::Accepted => Err(not_joined("unexpected answer".to_owned())),
    }
}

type Step = Box<dyn FnOnce(&Negotiation) -> Result<(), NegotiationError> + Send>;

/// Not generic, so that tokio's task is compiled once.
pub(super) fn spawn_step(
    negotiation: &Arc<Negotiation>,
    step: Step,
) -> tokio::task::JoinHandle<Result<(), NegotiationError>> {
    let negotiation = Arc::clone(negotiation);
    tokio::task::spawn_blocking(move || step(&negotiation))
}

pub(super) async fn blocking(
    negotiation: &Arc<Negotiation>,
    step: impl FnOnce(&Negotiation) -> Result<(), NegotiationError> + Send + 'static,
) -> Result<(), NegotiationError> {
    let path = negotiation.dir.dir().to_owned();
    spawn_step(negotiation, Box::new(step)).await.unwrap_or_else(|error| {
        let source = io::Error::other(error);
        Err(NegotiationError::Failed(IdentityError::File { path, source }.into()))
    })
}

async fn new_offer(
    negotiation: &Arc<Negotiation>,
    members: Vec<Member>,
    level: u32,
) -> Result<Offer, NegotiationError> {
    let data_key = DataKey::mint().map_err(FormationError::from)?;
    let record = Record::propose(&negotiation.plan, members, level, &data_key);
    let record = record.map_err(FormationError::from)?;
    let offer = Offer { record, data_key };
    let own = offer.clone();
    blocking(negotiation, move |negotiation| negotiation.prepare(&own)).await?;
    Ok(offer)
}

/// All nodes acknowledge the offer, then we commit and notify them. A node that misses that finds out by probing.
async fn propose(
    negotiation: &Arc<Negotiation>,
    secure: Option<&Secure>,
    offer: Offer,
) -> Result<(), NegotiationError> {
    let cluster_id = offer.record.cluster_id.clone();
    let entries = others(negotiation);
    let request = Request::Propose(Box::new(offer));
    let requests =
        entries.iter().map(async |entry| match exchange(secure, entry, &request).await {
            Ok(Reply::Accepted) => Ok(()),
            Ok(Reply::Refused { reason }) => Err(format!("{entry}: {reason}")),
            Ok(Reply::Hello { .. } | Reply::Joining(_)) => {
                Err(format!("{entry}: unexpected answer"))
            }
            Err(reason) => Err(format!("{entry}: {reason}")),
        });
    for response in join_all(requests).await {
        response.map_err(NegotiationError::Refused)?;
    }
    let own = cluster_id.clone();
    blocking(negotiation, move |negotiation| negotiation.commit(&own)).await?;
    let request = Request::Commit { cluster_id };
    let notified = entries.iter().map(|entry| exchange(secure, entry, &request));
    let _ = timeout(Duration::from_secs(1), join_all(notified)).await;
    Ok(())
}

pub(super) fn others(negotiation: &Negotiation) -> Vec<Endpoint> {
    let entries = negotiation.plan.entries.iter().enumerate();
    entries
        .filter(|(position, _)| *position != negotiation.plan.own)
        .map(|(_, e)| e.clone())
        .collect()
}

async fn probe_all(negotiation: &Negotiation, secure: Option<&Secure>) -> BTreeMap<String, View> {
    let entries = others(negotiation);
    let request = Request::Probe(Box::new(negotiation.hello()));
    let requests = entries.iter().map(async |entry| {
        let view = match exchange(secure, entry, &request).await {
            Ok(Reply::Hello { hello, offer }) => Ok((*hello, offer.map(|offer| *offer))),
            Ok(Reply::Refused { reason }) => Err(reason),
            Ok(Reply::Accepted | Reply::Joining(_)) => Err("unexpected answer".to_owned()),
            Err(reason) => Err(reason),
        };
        (entry.to_string(), view)
    });
    join_all(requests).await.into_iter().collect()
}

/// One request and its reply on a connection of its own.
async fn exchange(
    secure: Option<&Secure>,
    entry: &Endpoint,
    request: &Request,
) -> Result<Reply, String> {
    let Some(secure) = secure else { return Err("there is no formation token here".to_owned()) };
    let attempt = async {
        let no_part = "it takes no part in formation";
        let stream = channel::connect(&secure.client, entry, None, no_part).await?;
        let mut stream = tokio_rustls::TlsStream::Client(stream);
        let reply = async {
            secure.prove_as_client(&mut stream).await?;
            channel::send(&mut stream, request).await?;
            channel::receive(&mut stream).await
        };
        reply.await.map_err(|error: ChannelError| match error {
            ChannelError::Io(io) => ConnectionError::Io(io),
            error => ConnectionError::Channel(error),
        })
    };
    let reply = timeout(EXCHANGE_TIMEOUT, attempt).await;
    reply.unwrap_or(Err(ConnectionError::Timeout("no answer"))).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_cluster_is_proposed_with_a_dead_clock_battery() {
        let at = |now| wait_for_clock(Decision::Propose(Vec::new(), 1), now);
        assert!(matches!(at(UnixMs::parse("2000-01-01T00:00:00Z").unwrap()), Decision::Blocked(_)));
        assert!(matches!(at(now()), Decision::Propose(..)));
    }
}
