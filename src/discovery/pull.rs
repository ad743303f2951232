//! One source, asked again and again: its list becomes targets, and how it went a row and a fault.

use super::{
    Puller, consul, dns,
    fetch::{FetchResponse, Server},
    list::{self, List},
    rows::{self, HELD, HeldRemoval, Pull, PullRequest, UNREADABLE},
    writes::{DEADLINE, Failure, begin, write},
};
use std::{future::pending, sync::Arc, time::Duration};
use tokio::time::sleep;
use watchkeep_admission::{
    Action, Request,
    kept_fault::{self, KeptFault},
    sync::{Changes, changes, may_remove},
};
use watchkeep_base::{clock::now_unix_ms, error_chain::ErrorChain};
use watchkeep_egress::outgoing::Guard;
use watchkeep_model::duration::parse_duration;
use watchkeep_model::{
    Kind, Name, Revision, UnixMs,
    resource::Key,
    spec::{Source, SourceType},
};
use watchkeep_store::{StoreError, command::Change};

/// Until it is asked again after it gave no list, if that is sooner than usual.
const AGAIN: Duration = Duration::from_secs(15);
/// Between two pulls, however often it changes.
const PAUSE: Duration = Duration::from_secs(1);
/// How often a list is merged anew because others change the same.
const ATTEMPTS: usize = 5;
/// Mistakes of a list that are told among the faults; more of them say nothing more.
const ERRORS: usize = 5;
/// Those that are kept, as of notes, and how many characters of each.
const KEPT: (usize, usize) = (50, 500);

/// What is wanted of a source.
pub(super) struct PullInput {
    /// Of the declared object.
    pub(super) revision: Revision,
    /// What it says.
    pub(super) source: Source,
    /// Somebody wants a pull now.
    pub(super) ask: Option<(Revision, PullRequest)>,
}

impl Puller {
    /// Asks a source until it is dropped.
    pub(super) async fn follow(self: Arc<Self>, name: Name, turn: PullInput) {
        let PullInput { source, mut ask, .. } = turn;
        let interval = parse_duration(&source.interval).unwrap_or(Duration::from_mins(1));
        loop {
            let answer = self.ask(&source).await;
            let index = answer.as_ref().ok().and_then(|answer| answer.index);
            let pulled = self.take_over(&name, &source, answer, ask.as_ref()).await;
            let is_read = match pulled {
                Ok(is_read) => {
                    ask = None;
                    is_read
                }
                Err(error) => {
                    let error = ErrorChain(&*error).to_string();
                    tracing::warn!(source = %name, error, "what a source says was not written");
                    false
                }
            };
            if !is_read {
                sleep(interval.min(AGAIN)).await;
                continue;
            }
            sleep(PAUSE).await;
            tokio::select! {
                () = sleep(interval.saturating_sub(PAUSE)) => {}
                () = self.change(&source, index, interval) => {}
            }
        }
    }

    async fn ask(&self, source: &Source) -> Result<FetchResponse, String> {
        if source.system == SourceType::Dns {
            return dns::ask(source).await;
        }
        let server = Server::of(source, self)?;
        if source.system == SourceType::Consul {
            return consul::ask(source, &server).await;
        }
        let (_, bytes) = server.get(server.url.clone(), Duration::ZERO).await?;
        Ok(FetchResponse { bytes, index: None })
    }

    /// Returns when a source says that it has changed; never, where it cannot say so.
    async fn change(&self, source: &Source, index: Option<u64>, patience: Duration) {
        if let (Some(index), Ok(server)) = (index, Server::of(source, self))
            && consul::change(source, &server, index, patience).await.is_ok()
        {
            return;
        }
        pending().await
    }

    /// Makes targets what an answer says. Gives whether there was a list.
    async fn take_over(
        &self,
        name: &Name,
        source: &Source,
        answer: Result<FetchResponse, String>,
        wish: Option<&(Revision, PullRequest)>,
    ) -> Result<bool, Failure> {
        // What a leader before has written of it counts.
        self.store.barrier(DEADLINE).await?;
        let before = rows::pulled(&self.store, name.as_str())?.unwrap_or_default();
        let now = UnixMs(now_unix_ms());
        let pull = match answer {
            Ok(answer) => {
                self.merged(name, source, answer, wish.map(|(_, ask)| ask), &before).await?
            }
            Err(error) => unread(error, before),
        };
        let (errors, notes) = (kept(&pull.errors), kept(&pull.notes));
        let pull = Pull { at: now, errors, notes, ..pull };
        let mut changes = self.faults(name, &pull)?;
        changes.push(pull.put(name.as_str())?);
        // A newer wish is still to be carried out.
        let still = wish.map(|(revision, _)| PullRequest::at(name.as_str(), *revision));
        changes.extend(wish.map(|_| PullRequest::done(name.as_str())));
        write(&self.store, "a source was asked", still, changes).await?;
        Ok(pull.is_read)
    }

    /// Merges a list with what is there, anew whenever others have changed that meanwhile.
    async fn merged(
        &self,
        name: &Name,
        source: &Source,
        answer: FetchResponse,
        ask: Option<&PullRequest>,
        before: &Pull,
    ) -> Result<Pull, Failure> {
        let answer = Arc::new(answer);
        for _ in 0..ATTEMPTS {
            let merged = self.merge(name, source, Arc::clone(&answer), ask, before.clone());
            if let Some(pull) = merged.await? {
                return Ok(pull);
            }
        }
        Err("others change the same targets all the time".into())
    }

    /// `None` = others were faster.
    async fn merge(
        &self,
        name: &Name,
        source: &Source,
        answer: Arc<FetchResponse>,
        ask: Option<&PullRequest>,
        before: Pull,
    ) -> Result<Option<Pull>, Failure> {
        let (store, called, asked) = (self.store.clone(), name.clone(), source.clone());
        // A hundred thousand hosts take a while.
        let read = tokio::task::spawn_blocking(move || {
            let known = rows::known(&store, &rows::prefix(&called, Kind::Target))?;
            let (state, count) = (store.state(), known.len());
            let list = list::read(&called, &asked, &answer, &known, &Guard::of(&state), &state);
            let read = list.map(|list| {
                // Half of a list does not say what there is not.
                let prune = asked.prune && list.errors.is_empty();
                let changes = changes(Kind::Target, &state, &known, &list.said, prune);
                (list, changes, count)
            });
            Ok::<_, StoreError>(read)
        });
        let (list, changes, count) = match read.await?? {
            Ok(read) => read,
            Err(error) => return Ok(Some(unread(error, before))),
        };
        let left_out = list.inside.len() + list.strangers.len();
        let found = list.said.len() + list.elsewhere + left_out;
        let most = if ask.is_some_and(|ask| ask.let_pass) { 100 } else { source.max_removed };
        let inside = list.inside.iter().map(|address| {
            format!(
                "{address} leads, or may lead, to loopback, link-local or the cluster's own addresses; an \
                 admin can allow it in settings.outgoing.allow"
            )
        });
        let strangers = list.strangers.iter().map(|(address, job)| {
            format!(
                "scrape job {job} would show its password to {address}: if that is right, name the job in `job` of \
                 the source, or in `services` of a Consul"
            )
        });
        let errors = list.errors.iter().cloned().chain(inside).chain(strangers).collect();
        let notes = list.notes.clone();
        let pull = Pull { found, held: None, is_read: true, errors, notes, ..before };
        let all = count - changes.gone;
        if !may_remove(changes.left_out, all, most) {
            let held = Some(HeldRemoval { gone: changes.left_out, of: all });
            return Ok(Some(Pull { held, ..pull }));
        }
        if found == 0 && count == 0 {
            return Ok(Some(Pull { errors: vec!["it names no targets".to_owned()], ..pull }));
        }
        self.carry_out(name, ask, list, changes, pull).await
    }

    /// Writes what changes, with what is known from then on.
    async fn carry_out(
        &self,
        name: &Name,
        ask: Option<&PullRequest>,
        list: List,
        changes: Changes,
        mut pull: Pull,
    ) -> Result<Option<Pull>, Failure> {
        pull.stays = changes.stays.len();
        let mut learnt = rows::learnt(&rows::prefix(name, Kind::Target), &changes.known)?;
        if !learnt.is_empty() {
            // By this they are found when the source is gone.
            let at = UnixMs(now_unix_ms());
            learnt.push(Pull { at, ..pull.clone() }.put(name.as_str())?);
        }
        let why = match ask.filter(|ask| ask.let_pass) {
            Some(ask) => format!("as source {name} says; let pass by {}", ask.by),
            None => format!("as source {name} says"),
        };
        let mut puts = list.beside;
        puts.extend(changes.puts);
        if puts.is_empty() && changes.deletes.is_empty() {
            if !learnt.is_empty() {
                write(&self.store, &why, None, learnt).await?;
            }
            return Ok(Some(pull));
        }
        let (named, note) = begin(why);
        let at = named.at;
        let rows = [(&note).into()].into_iter().chain(learnt).collect();
        let request = Request { puts, deletes: changes.deletes, rows, partial: true, ..named };
        let outcome = self.admission.submit(request, DEADLINE).await?;
        if !outcome.plan.conflicts.is_empty() {
            return Ok(None);
        }
        let refused = outcome.plan.errors.iter().map(|it| format!("{}: {}", it.path, it.message));
        pull.errors.extend(refused);
        if outcome.written.is_none() {
            return Ok(Some(pull));
        }
        let n = |wanted: Action| {
            let done = outcome.plan.objects.iter().filter(|it| it.action == wanted);
            done.filter(|it| it.key.kind == Kind::Target).count()
        };
        (pull.added, pull.changed, pull.removed) =
            (n(Action::Create), n(Action::Update), n(Action::Delete));
        Ok(Some(Pull { changed_at: Some(at), ..pull }))
    }

    /// What changes of the faults that are kept of a source.
    fn faults(&self, name: &Name, pull: &Pull) -> Result<Vec<Change>, Failure> {
        let object = Key { kind: Kind::Source, name: name.clone() }.to_string();
        let held = pull.held.map(|HeldRemoval { gone, of }| {
            format!(
                "the new list leaves out {gone} of {of} targets, so nothing was changed. If that is right, let \
                 it pass: `watchkeep source pull {name} --let-pass`"
            )
        });
        let errors = pull.errors.iter().take(ERRORS).cloned().collect::<Vec<_>>().join("; ");
        let unreadable = (!errors.is_empty()).then(|| match pull.is_read {
            true => format!("a part of its list was not taken: {errors}"),
            false => format!("there is no list, so nothing was changed: {errors}"),
        });
        let kept = kept_fault::all(&self.store)?.0;
        let mut changes = Vec::new();
        for (code, message) in [(HELD, held), (UNREADABLE, unreadable)] {
            let there = kept.iter().find(|fault| fault.code == code && fault.object == object);
            match (message, there) {
                (Some(message), Some(there)) if there.message == message => {}
                (Some(message), there) => {
                    let since = there.map_or(UnixMs(now_unix_ms()), |there| there.since);
                    let (code, object) = (code.to_owned(), object.clone());
                    let fault = KeptFault { code, object, message, since, gone: false };
                    changes.push(fault.put()?);
                }
                (None, Some(_)) => changes.push(kept_fault::remove(code, &object)),
                (None, None) => {}
            }
        }
        Ok(changes)
    }
}

/// A pull that gave no list.
fn unread(error: String, before: Pull) -> Pull {
    Pull { errors: vec![error], notes: Vec::new(), is_read: false, ..before }
}

fn kept(said: &[String]) -> Vec<String> {
    let (most, longest) = KEPT;
    said.iter().take(most).map(|it| it.chars().take(longest).collect()).collect()
}
