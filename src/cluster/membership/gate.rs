//! Admits new nodes: any member checks a join request and records the result.

use super::{
    Timeouts, command,
    judge::{Facts, Verdict, judge},
    rows,
};
use futures_util::future::BoxFuture;
use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::watch;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{
    NodeId, UnixMs,
    audit::{Note, Verb},
    cluster::{DeclaredState, JOIN_ORDER_LEVEL, Member},
    standing::{FORMATION_TOKEN_ID, JoinToken, Standing},
};
use watchkeep_peer::{
    data_key::DataKey,
    formation::{Current, Offer},
    join::{Credential, Gatekeeper, JoinConnection, JoinRequest, JoinResponse, token_hash},
};
use watchkeep_store::{Store, WriteError, command::Change};

/// For finding a quorum, and for the write.
const DEADLINE: Duration = Duration::from_secs(5);
/// Characters kept of text that a joining machine supplies.
const MAX_TEXT_CHARS: usize = 300;

/// How long a node has been silent; `None` = never heard from.
pub type SilenceOf = Arc<dyn Fn(NodeId) -> Option<Duration> + Send + Sync>;

/// Receives an audit note for every refused machine.
pub type Refused = Arc<dyn Fn(Note) + Send + Sync>;

/// Called with the local address at which an admitted machine reached this node, while this node is the only member.
/// Returns this node's corrected member row. Idempotent.
pub type ReachedAt = Arc<dyn Fn(IpAddr) -> Option<Member> + Send + Sync>;

/// Handles join requests on this member.
pub struct Gate {
    store: Store,
    silence_of: SilenceOf,
    current: watch::Receiver<Arc<Current>>,
    data_key: DataKey,
    timeouts: Timeouts,
    refused: Refused,
    reached_at: ReachedAt,
    started: Instant,
}

impl Gate {
    /// A new node receives the record in `current` and `data_key`.
    #[must_use]
    pub fn new(
        store: Store,
        silence_of: SilenceOf,
        current: watch::Receiver<Arc<Current>>,
        data_key: DataKey,
        timeouts: Timeouts,
        refused: Refused,
        reached_at: ReachedAt,
    ) -> Self {
        let started = Instant::now();
        Self { store, silence_of, current, data_key, timeouts, refused, reached_at, started }
    }

    async fn decide(
        &self,
        request: &JoinRequest,
        presented: (&str, &str),
        JoinConnection { from, at }: JoinConnection,
    ) -> anyhow::Result<Verdict> {
        self.store.barrier(DEADLINE).await?;
        loop {
            let state = self.store.state();
            if state.members.is_empty() {
                return Ok(Verdict::Wait("the cluster is still being formed".into()));
            }
            let unchanged = rows::standing_unchanged(&self.store, request.member.id)?;
            let token = rows::token(&self.store, presented.0)?;
            let standings = rows::standings(&self.store)?;
            let verdict = judge(&Facts {
                request,
                from: from.ip(),
                presented,
                token: token.as_ref().map(|(_, token)| token),
                meta: &state.meta,
                members: &state.members,
                standings: &standings,
                now: UnixMs(now_unix_ms()),
                silent: &|node| self.silent(node),
                timeouts: self.timeouts,
            });
            let (Verdict::Admit { token: after, replaces, drops }, Some((token_unchanged, _))) =
                (&verdict, token)
            else {
                return Ok(verdict);
            };
            let actor = format!("node/{}", request.member.id);
            let mut conditions = vec![token_unchanged, unchanged];
            let mut changes = joining(&state, request, (presented.0, after), *replaces)?;
            if let Some(old) = drops {
                conditions.push(rows::standing_unchanged(&self.store, *old)?);
                changes.push(leaving(*old, &actor)?);
            }
            if let Some(me) = self.corrected(&state, at) {
                changes.push(rows::put_member(&me)?);
            }
            let why = format!("joins with token {}", presented.0);
            changes.push((&join_note(request, from, &actor, &why)).into());
            let write = command(actor, why, conditions, changes)?;
            match self.store.write(write, DEADLINE).await {
                Ok(_) => return Ok(verdict),
                // A concurrent write won: check again.
                Err(WriteError::Precondition(_)) => {}
                Err(error) => return Err(error.into()),
            }
        }
    }

    /// This node's corrected row, if it was reached at a different address than the row says. The new node must be
    /// able to reach this one, or nothing can be written.
    fn corrected(&self, state: &DeclaredState, at: Option<IpAddr>) -> Option<Member> {
        let at = at.filter(|_| state.members.len() == 1)?;
        let me = (self.reached_at)(at)?;
        state.members.get(&me.id).is_some_and(|known| *known != me).then_some(me)
    }

    /// How long `node` has been silent; counted from this node's start if it was never heard from.
    fn silent(&self, node: NodeId) -> Duration {
        (self.silence_of)(node).unwrap_or_else(|| self.started.elapsed())
    }
}

/// The audit note for a join request.
fn join_note(request: &JoinRequest, from: SocketAddr, actor: &str, why: &str) -> Note {
    let done = Note::done(UnixMs(now_unix_ms()), actor, Verb::MemberJoin);
    let why = sanitise(why);
    let note = Note { from: Some(from.ip().to_canonical().to_string()), why, ..done };
    note.about(sanitise(&format!("node/{} ({})", request.member.id, request.member.name)))
}

/// Truncates untrusted text and removes control characters.
fn sanitise(text: &str) -> String {
    text.chars().filter(|c| !c.is_control()).take(MAX_TEXT_CHARS).collect()
}

/// The rows for an admitted machine. `after` is the token's new state.
fn joining(
    state: &DeclaredState,
    request: &JoinRequest,
    (token, after): (&str, &JoinToken),
    replaces: Option<NodeId>,
) -> serde_json::Result<Vec<Change>> {
    let since = UnixMs(now_unix_ms());
    let joining = Standing::Joining { since, token: token.to_owned(), replaces };
    let last = state.members.values().filter_map(|member| member.join_order).max().unwrap_or(0);
    let join_order = (state.meta.feature_level >= JOIN_ORDER_LEVEL).then_some(last + 1);
    Ok(vec![
        rows::put_token(token, after)?,
        rows::put_member(&Member { join_order, former_ids: Vec::new(), ..request.member.clone() })?,
        rows::put_standing(request.member.id, Some(&joining))?,
    ])
}

fn leaving(node: NodeId, by: &str) -> serde_json::Result<Change> {
    let leaving = Standing::Leaving { since: UnixMs(now_unix_ms()), by: by.to_owned() };
    rows::put_standing(node, Some(&leaving))
}

impl Gatekeeper for Gate {
    fn admit(
        &self,
        request: JoinRequest,
        credential: Credential,
        connection: JoinConnection,
    ) -> BoxFuture<'_, JoinResponse> {
        Box::pin(async move {
            let (id, hash) = match credential {
                Credential::Token { id, secret } => (id, token_hash(secret.expose())),
                Credential::Formation { hash } => (FORMATION_TOKEN_ID.to_owned(), hash),
            };
            let node = request.member.id;
            let from = connection.from;
            match self.decide(&request, (&id, &hash), connection).await {
                Ok(Verdict::AlreadyAdmitted | Verdict::Admit { .. }) => {
                    tracing::info!(%node, %from, token = id, "a machine joins the cluster");
                    let members: Vec<Member> =
                        self.store.state().members.values().cloned().collect();
                    let record = self.current.borrow().record.for_joiner(members);
                    JoinResponse::Welcome(Box::new(Offer {
                        record,
                        data_key: self.data_key.clone(),
                    }))
                }
                Ok(Verdict::Wait(reason)) => JoinResponse::Wait { reason },
                Ok(Verdict::Refuse(reason)) => {
                    tracing::warn!(%node, %from, reason, "a machine may not join");
                    // The machine's identity is unverified, so the note has no actor.
                    (self.refused)(join_note(&request, from, "", &reason));
                    JoinResponse::Refused { reason }
                }
                Err(error) => JoinResponse::Wait {
                    reason: format!("it cannot accept nodes at the moment: {error:#}"),
                },
            }
        })
    }
}
