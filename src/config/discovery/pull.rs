//! Polls one source: its list becomes targets, and the result is stored as a row and, on errors, a fault.

use super::{
    Puller, consul, dns,
    fetch::{FetchResponse, Server},
    list::{self, List},
    rows::{self, HELD, HeldRemoval, Pull, PullRequest, UNREADABLE},
    writes::{DEADLINE, Failure, begin, write},
};
use std::{collections::BTreeMap, future::pending, sync::Arc, time::Duration};
use tokio::time::sleep;
use watchkeep_admission::{
    Action, Request,
    kept_fault::{self, KeptFault},
    sync::{Changes, changes, may_remove},
    sync_export,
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

/// Retry delay after a failed pull, if shorter than the interval.
const RETRY_DELAY: Duration = Duration::from_secs(15);
/// Minimum time between two pulls.
const PAUSE: Duration = Duration::from_secs(1);
/// Merge attempts when concurrent changes conflict.
const MAX_ATTEMPTS: usize = 5;
/// List errors shown in a fault.
const MAX_FAULT_ERRORS: usize = 5;
/// How many errors or notes are stored, and how many characters of each.
const STORED_MESSAGES: (usize, usize) = (50, 500);

pub(super) struct PullInput {
    /// Revision of the source object.
    pub(super) revision: Revision,
    pub(super) source: Source,
    /// A pending request to pull now.
    pub(super) pull_request: Option<(Revision, PullRequest)>,
}

impl Puller {
    /// Polls a source until the future is dropped.
    pub(super) async fn poll(self: Arc<Self>, name: Name, input: PullInput) {
        let PullInput { source, mut pull_request, .. } = input;
        let interval = parse_duration(&source.interval).unwrap_or(Duration::from_mins(1));
        loop {
            let response = self.fetch(&source).await;
            let index = response.as_ref().ok().and_then(|response| response.index);
            let pulled = self.apply(&name, &source, response, pull_request.as_ref()).await;
            let is_read = match pulled {
                Ok(is_read) => {
                    pull_request = None;
                    is_read
                }
                Err(error) => {
                    let error = ErrorChain(&*error).to_string();
                    tracing::warn!(source = %name, error, "what a source says was not written");
                    false
                }
            };
            if !is_read {
                sleep(interval.min(RETRY_DELAY)).await;
                continue;
            }
            sleep(PAUSE).await;
            tokio::select! {
                () = sleep(interval.saturating_sub(PAUSE)) => {}
                () = self.wait_for_change(&source, index, interval) => {}
            }
        }
    }

    async fn fetch(&self, source: &Source) -> Result<FetchResponse, String> {
        if source.system == SourceType::Dns {
            return dns::fetch(source).await;
        }
        let server = Server::of(source, self)?;
        if source.system == SourceType::Consul {
            return consul::fetch(source, &server).await;
        }
        let (_, bytes) = server.get(server.url.clone(), Duration::ZERO).await?;
        Ok(FetchResponse { bytes, index: None })
    }

    /// Returns when the source reports a change; never, if it cannot report changes.
    async fn wait_for_change(&self, source: &Source, index: Option<u64>, max_wait: Duration) {
        if let (Some(index), Ok(server)) = (index, Server::of(source, self))
            && consul::wait_for_change(source, &server, index, max_wait).await.is_ok()
        {
            return;
        }
        pending().await
    }

    /// Applies a response to the targets. Returns whether it contained a list.
    async fn apply(
        &self,
        name: &Name,
        source: &Source,
        response: Result<FetchResponse, String>,
        pending_request: Option<&(Revision, PullRequest)>,
    ) -> Result<bool, Failure> {
        // The previous leader's writes must be visible.
        self.store.barrier(DEADLINE).await?;
        let before = rows::pulled(&self.store, name.as_str())?.unwrap_or_default();
        let now = UnixMs(now_unix_ms());
        let pull = match response {
            Ok(response) => {
                self.merge_with_retries(
                    name,
                    source,
                    response,
                    pending_request.map(|(_, pull_request)| pull_request),
                    &before,
                )
                .await?
            }
            Err(error) => failed_pull(error, before),
        };
        let errors = truncated(&pull.errors);
        let notes = truncated(&pull.notes);
        let pull = Pull { at: now, errors, notes, ..pull };
        let mut changes = self.faults(name, &pull)?;
        changes.push(pull.put(name.as_str())?);
        // A newer request must still be carried out.
        let unchanged =
            pending_request.map(|(revision, _)| PullRequest::at(name.as_str(), *revision));
        changes.extend(pending_request.map(|_| PullRequest::done(name.as_str())));
        write(&self.store, "a source was asked", unchanged, changes).await?;
        Ok(pull.is_read)
    }

    /// Merges a list with the existing targets, retrying on conflicts.
    async fn merge_with_retries(
        &self,
        name: &Name,
        source: &Source,
        response: FetchResponse,
        pull_request: Option<&PullRequest>,
        before: &Pull,
    ) -> Result<Pull, Failure> {
        let response = Arc::new(response);
        for _ in 0..MAX_ATTEMPTS {
            let merged =
                self.merge(name, source, Arc::clone(&response), pull_request, before.clone());
            if let Some(pull) = merged.await? {
                return Ok(pull);
            }
        }
        Err("others change the same targets all the time".into())
    }

    /// `None` = a concurrent change conflicted.
    async fn merge(
        &self,
        name: &Name,
        source: &Source,
        response: Arc<FetchResponse>,
        pull_request: Option<&PullRequest>,
        before: Pull,
    ) -> Result<Option<Pull>, Failure> {
        let store = self.store.clone();
        let name_copy = name.clone();
        let source_copy = source.clone();
        let limit = if pull_request.is_some_and(|pull_request| pull_request.let_pass) {
            100
        } else {
            source.max_removed
        };
        let held_of = before.held.map_or(usize::MAX, |it| it.of);
        // 100,000 hosts take a while.
        let read = tokio::task::spawn_blocking(move || {
            let mut known = rows::known(&store, &rows::prefix(&name_copy, Kind::Target))?;
            let state = store.state();
            let mut adopted =
                if known.is_empty() { list::orphans(&name_copy, &state) } else { BTreeMap::new() };
            // A target that a list has adopted still has this source's label.
            for owner in sync_export::owners(&store, Kind::Target, &adopted)? {
                adopted.remove(&owner.object.name);
            }
            known.extend(adopted.clone());
            let count = known.len();
            let list =
                list::read(&name_copy, &source_copy, &response, &known, &Guard::of(&state), &state);
            let read = list.map(|list| {
                // An incomplete list does not show which targets are gone.
                let prune = source_copy.prune && list.errors.is_empty();
                let all = changes(Kind::Target, &state, &known, &list.targets, prune);
                // What was added while a removal is held does not make that smaller.
                let of = held_of.min(count - all.gone).max(all.left_out);
                let removal = HeldRemoval { gone: all.left_out, of };
                if may_remove(removal.gone, removal.of, limit) {
                    return (list, all.with_adopted(adopted), None, count);
                }
                let without_removals = changes(Kind::Target, &state, &known, &list.targets, false);
                (list, without_removals.with_adopted(adopted), Some(removal), count)
            });
            Ok::<_, StoreError>(read)
        });
        let (list, changes, held, count) = match read.await?? {
            Ok(read) => read,
            Err(error) => return Ok(Some(failed_pull(error, before))),
        };
        let left_out = list.blocked.len() + list.untrusted.len();
        let found = list.targets.len() + list.elsewhere + left_out;
        let blocked = list.blocked.iter().map(|address| {
            format!(
                "{address} leads, or may lead, to loopback, link-local or the cluster's own addresses; an \
                 admin can allow it in settings.outgoing.allow"
            )
        });
        let untrusted = list.untrusted.iter().map(|(address, job)| {
            format!(
                "scrape job {job} would show its password to {address}: if that is right, name the job in `job` of \
                 the source, or in `services` of a Consul"
            )
        });
        let reserved = list.reserved.iter().map(|label| {
            if label == "project" {
                return "a label `project` names none of `imported.projects`, so it is target_project, which rules and routes \
                        do not read: move one target of that project to `static_configs`, and import again"
                    .to_owned();
            }
            format!(
                "Watchkeep sets the label {label}, so that of the list is target_{label}: change the rules and routes that \
                 read it, then add `{label}: target_{label}` to `imported.renamed` of the source"
            )
        });
        let errors =
            list.errors.iter().cloned().chain(blocked).chain(untrusted).chain(reserved).collect();
        let notes = list.notes.clone();
        let pull = Pull { found, held, is_read: true, errors, notes, ..before };
        if found == 0 && count == 0 {
            return Ok(Some(Pull { errors: vec!["it names no targets".to_owned()], ..pull }));
        }
        self.write_changes(name, pull_request, list, changes, pull).await
    }

    /// Writes the changes and the new sync records.
    async fn write_changes(
        &self,
        name: &Name,
        pull_request: Option<&PullRequest>,
        list: List,
        changes: Changes,
        mut pull: Pull,
    ) -> Result<Option<Pull>, Failure> {
        pull.stays = changes.stays.len();
        let mut records = rows::record_changes(&rows::prefix(name, Kind::Target), &changes.known)?;
        if !records.is_empty() {
            // The records are found through this row once the source is deleted.
            let at = UnixMs(now_unix_ms());
            records.push(Pull { at, ..pull.clone() }.put(name.as_str())?);
        }
        let why = match pull_request.filter(|pull_request| pull_request.let_pass) {
            Some(pull_request) => format!("as source {name} says; let pass by {}", pull_request.by),
            None => format!("as source {name} says"),
        };
        let mut puts = list.dependencies;
        puts.extend(changes.puts);
        if puts.is_empty() && changes.deletes.is_empty() {
            if !records.is_empty() {
                write(&self.store, &why, None, records).await?;
            }
            return Ok(Some(pull));
        }
        let (base, note) = begin(why);
        let at = base.at;
        let rows = [(&note).into()].into_iter().chain(records).collect();
        let request = Request { puts, deletes: changes.deletes, rows, partial: true, ..base };
        let outcome = self.admission.submit(request, DEADLINE).await?;
        if !outcome.plan.conflicts.is_empty() {
            return Ok(None);
        }
        let refused = outcome.plan.errors.iter().map(|it| format!("{}: {}", it.path, it.message));
        pull.errors.extend(refused);
        if outcome.written.is_none() {
            return Ok(Some(pull));
        }
        for warning in watchkeep_admission::recipients::detached(&outcome.base_state, &outcome.plan)
        {
            tracing::warn!(source = name.as_str(), warning, "a sync changed who is notified");
            pull.notes.insert(0, warning);
        }
        let n = |wanted: Action| {
            let done = outcome.plan.objects.iter().filter(|it| it.action == wanted);
            done.filter(|it| it.key.kind == Kind::Target).count()
        };
        (pull.added, pull.changed, pull.removed) =
            (n(Action::Create), n(Action::Update), n(Action::Delete));
        Ok(Some(Pull { changed_at: Some(at), ..pull }))
    }

    /// Changes to the source's stored faults.
    fn faults(&self, name: &Name, pull: &Pull) -> Result<Vec<Change>, Failure> {
        let object = Key { kind: Kind::Source, name: name.clone() }.to_string();
        let held = pull.held.map(|HeldRemoval { gone, of }| {
            format!(
                "the new list leaves out {gone} of {of} targets, so none was removed. If that is right, let \
                 it pass: `watchkeep source pull {name} --let-pass`"
            )
        });
        let errors =
            pull.errors.iter().take(MAX_FAULT_ERRORS).cloned().collect::<Vec<_>>().join("; ");
        let unreadable = (!errors.is_empty()).then(|| match pull.is_read {
            true => format!("a part of its list was not taken: {errors}"),
            false => format!("there is no list, so nothing was changed: {errors}"),
        });
        let stored = kept_fault::all(&self.store)?.0;
        let mut changes = Vec::new();
        for (code, message) in [(HELD, held), (UNREADABLE, unreadable)] {
            let existing = stored.iter().find(|fault| fault.code == code && fault.object == object);
            match (message, existing) {
                (Some(message), Some(existing)) if existing.message == message => {}
                (Some(message), existing) => {
                    let since = existing.map_or(UnixMs(now_unix_ms()), |existing| existing.since);
                    let code = code.to_owned();
                    let object = object.clone();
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

/// A pull that returned no list.
fn failed_pull(error: String, before: Pull) -> Pull {
    Pull { errors: vec![error], notes: Vec::new(), is_read: false, ..before }
}

fn truncated(messages: &[String]) -> Vec<String> {
    let (limit, max_chars) = STORED_MESSAGES;
    messages.iter().take(limit).map(|it| it.chars().take(max_chars).collect()).collect()
}
