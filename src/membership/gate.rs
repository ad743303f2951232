//! Lets machines in: judges who asks and writes it down, on any member.

use super::{
    Patience, command,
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
/// Longest text of a machine's own that is kept, in characters.
const TEXT_MAX: usize = 300;

/// For how long a node has not been heard; `None` = it was never heard of.
pub type SilenceOf = Arc<dyn Fn(NodeId) -> Option<Duration> + Send + Sync>;

/// Hears of every machine that was refused, for the audit.
pub type Refused = Arc<dyn Fn(Note) + Send + Sync>;

/// Told at which address of ours a machine has come that may join, while this node is alone; gives
/// our own row as it should be. Asked again it says the same.
pub type ReachedAt = Arc<dyn Fn(IpAddr) -> Option<Member> + Send + Sync>;

/// Decides for this member.
pub struct Gate {
    store: Store,
    heard: SilenceOf,
    current: watch::Receiver<Arc<Current>>,
    data_key: DataKey,
    patience: Patience,
    refused: Refused,
    reached_at: ReachedAt,
    started: Instant,
}

impl Gate {
    /// The record in `current` and `data_key` are what a new node is given.
    #[must_use]
    pub fn new(
        store: Store,
        heard: SilenceOf,
        current: watch::Receiver<Arc<Current>>,
        data_key: DataKey,
        patience: Patience,
        refused: Refused,
        reached_at: ReachedAt,
    ) -> Self {
        let started = Instant::now();
        Self { store, heard, current, data_key, patience, refused, reached_at, started }
    }

    async fn decide(
        &self,
        ask: &JoinRequest,
        shown: (&str, &str),
        JoinConnection { from, at }: JoinConnection,
    ) -> anyhow::Result<Verdict> {
        self.store.barrier(DEADLINE).await?;
        loop {
            let state = self.store.state();
            if state.members.is_empty() {
                return Ok(Verdict::Wait("the cluster is still being formed".into()));
            }
            let unchanged = rows::standing_unchanged(&self.store, ask.member.id)?;
            let token = rows::token(&self.store, shown.0)?;
            let standings = rows::standings(&self.store)?;
            let verdict = judge(&Facts {
                ask,
                from: from.ip(),
                shown,
                token: token.as_ref().map(|(_, token)| token),
                meta: &state.meta,
                members: &state.members,
                standings: &standings,
                now: UnixMs(now_unix_ms()),
                silent: &|node| self.silent(node),
                patience: self.patience,
            });
            let (Verdict::LetIn { token: after, replaces, drops }, Some((same, _))) =
                (&verdict, token)
            else {
                return Ok(verdict);
            };
            let actor = format!("node/{}", ask.member.id);
            let mut conditions = vec![same, unchanged];
            let mut changes = joining(&state, ask, (shown.0, after), *replaces)?;
            if let Some(old) = drops {
                conditions.push(rows::standing_unchanged(&self.store, *old)?);
                changes.push(leaving(*old, &actor)?);
            }
            if let Some(me) = self.corrected(&state, at) {
                changes.push(rows::put_member(&me)?);
            }
            let why = format!("joins with token {}", shown.0);
            changes.push((&joins(ask, from, &actor, &why)).into());
            let write = command(actor, why, conditions, changes)?;
            match self.store.write(write, DEADLINE).await {
                Ok(_) => return Ok(verdict),
                // Somebody else was faster: judge anew.
                Err(WriteError::Precondition(_)) => {}
                Err(error) => return Err(error.into()),
            }
        }
    }

    /// Our own row, if we are reached at another address than it says. Who comes in must find us to write
    /// anything.
    fn corrected(&self, state: &DeclaredState, at: Option<IpAddr>) -> Option<Member> {
        let at = at.filter(|_| state.members.len() == 1)?;
        let me = (self.reached_at)(at)?;
        state.members.get(&me.id).is_some_and(|known| *known != me).then_some(me)
    }

    /// For how long this node has not heard of `node`; of one never heard of, since our start.
    fn silent(&self, node: NodeId) -> Duration {
        (self.heard)(node).unwrap_or_else(|| self.started.elapsed())
    }
}

/// What the audit says of a machine that is let in.
fn joins(ask: &JoinRequest, from: SocketAddr, actor: &str, why: &str) -> Note {
    let done = Note::done(UnixMs(now_unix_ms()), actor, Verb::MemberJoin);
    let why = short(why);
    let said = Note { from: Some(from.ip().to_canonical().to_string()), why, ..done };
    said.about(short(&format!("node/{} ({})", ask.member.id, ask.member.name)))
}

/// Text of somebody who may be nobody: short, and without control characters.
fn short(text: &str) -> String {
    text.chars().filter(|c| !c.is_control()).take(TEXT_MAX).collect()
}

/// The rows of a machine that is let in with a token, which is `after` afterwards.
fn joining(
    state: &DeclaredState,
    ask: &JoinRequest,
    (token, after): (&str, &JoinToken),
    replaces: Option<NodeId>,
) -> serde_json::Result<Vec<Change>> {
    let since = UnixMs(now_unix_ms());
    let joining = Standing::Joining { since, token: token.to_owned(), replaces };
    let last = state.members.values().filter_map(|member| member.join_order).max().unwrap_or(0);
    let join_order = (state.meta.feature_level >= JOIN_ORDER_LEVEL).then_some(last + 1);
    Ok(vec![
        rows::put_token(token, after)?,
        rows::put_member(&Member { join_order, ..ask.member.clone() })?,
        rows::put_standing(ask.member.id, Some(&joining))?,
    ])
}

fn leaving(node: NodeId, by: &str) -> serde_json::Result<Change> {
    let leaving = Standing::Leaving { since: UnixMs(now_unix_ms()), by: by.to_owned() };
    rows::put_standing(node, Some(&leaving))
}

impl Gatekeeper for Gate {
    fn admit(
        &self,
        ask: JoinRequest,
        credential: Credential,
        way: JoinConnection,
    ) -> BoxFuture<'_, JoinResponse> {
        Box::pin(async move {
            let (id, hash) = match credential {
                Credential::Token { id, secret } => (id, token_hash(secret.expose())),
                Credential::Formation { hash } => (FORMATION_TOKEN_ID.to_owned(), hash),
            };
            let (node, from) = (ask.member.id, way.from);
            match self.decide(&ask, (&id, &hash), way).await {
                Ok(Verdict::Again | Verdict::LetIn { .. }) => {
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
                    // Who it is, is only what it says: nobody's name stands for it.
                    (self.refused)(joins(&ask, from, "", &reason));
                    JoinResponse::Refused { reason }
                }
                Err(error) => JoinResponse::Wait {
                    reason: format!("it cannot accept nodes at the moment: {error:#}"),
                },
            }
        })
    }
}
