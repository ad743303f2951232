//! The plan of an import: which objects are valid, what writing them would change, and whether the client has
//! confirmed that.

use super::{comparison::ImportComparison, secret_values::NewValue};
use axum::http::StatusCode;
use serde_json::Value;
use sha2::{Digest as _, Sha256};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use watchkeep_admission::{Action, Delete, Expect, ObjectPlan, Put, Request, pack_alerts};
use watchkeep_import::{FileKind, FileRead};
use watchkeep_model::{
    cluster::DeclaredState,
    resource::{Declared, Key},
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_web::{
    change::{self, Author, action_text},
    deps::{Deps, off_runtime},
    error::Problem,
};
use watchkeep_web_alerts::unrouted;

pub(super) struct ImportPlan {
    pub(super) files: Vec<FileRead>,
    pub(super) partial: bool,
    /// Validation errors, by file.
    pub(super) refused: Vec<Vec<ProblemItem>>,
    /// Objects that failed validation.
    pub(super) invalid: BTreeSet<Key>,
    /// Action, spec and diff of each valid object.
    pub(super) outcome: BTreeMap<Key, (Action, Value, String)>,
    /// New values for secrets that are already declared.
    pub(super) values: BTreeMap<Key, NewValue>,
    pub(super) warnings: Vec<String>,
    pub(super) comparison: Option<ImportComparison>,
}

impl ImportPlan {
    pub(super) fn new(files: Vec<FileRead>, partial: bool) -> Self {
        let refused = files.iter().map(|_| Vec::new()).collect();
        let invalid = BTreeSet::new();
        let outcome = BTreeMap::new();
        let warnings = Vec::new();
        Self {
            files,
            partial,
            refused,
            invalid,
            outcome,
            values: BTreeMap::new(),
            warnings,
            comparison: None,
        }
    }

    pub(super) fn is_left_out(&self, at: usize) -> bool {
        !self.partial && (!self.files[at].problems.is_empty() || !self.refused[at].is_empty())
    }

    /// The objects to write, each once: several files may need the same new project.
    fn puts(&self) -> Vec<Put> {
        let mut puts: Vec<Put> = Vec::new();
        let mut known: BTreeMap<Key, usize> = BTreeMap::new();
        let files = self.files.iter().enumerate().filter(|(at, _)| !self.is_left_out(*at));
        for (_, file) in files {
            for put in file.puts.iter().filter(|put| !self.invalid.contains(&put.key())) {
                match known.get(&put.key()) {
                    None => {
                        known.insert(put.key(), puts.len());
                        puts.push(put.clone());
                    }
                    // An object that a target list only implies gives way to one that another file declares.
                    Some(at) if file.kind != FileKind::Targets => puts[*at] = put.clone(),
                    Some(_) => {}
                }
            }
        }
        puts
    }

    /// Nothing is deleted while a file has problems, since its replacement might be missing.
    fn deletes(&self, state: &DeclaredState) -> Vec<Delete> {
        if self.refused.iter().any(|it| !it.is_empty())
            || self.files.iter().any(|it| !it.problems.is_empty())
        {
            return Vec::new();
        }
        let keys = self.files.iter().flat_map(|file| &file.deletes);
        let stored = keys.filter_map(|key| state.get(key.kind, key.name.as_str()));
        stored.map(|it| Delete { key: it.key(), expect: Expect::Revision(it.revision) }).collect()
    }

    /// Drops invalid objects, and then those that depend on them, until the rest is valid. Returns the resulting state.
    pub(super) async fn validate(
        &mut self,
        deps: &Deps,
        author: &Author,
    ) -> Result<DeclaredState, Problem> {
        (self.outcome, self.warnings) = Default::default();
        // Files of other systems have no labels of objects, so importing them again removes none.
        let state = deps.state();
        for put in self.files.iter_mut().flat_map(|file| &mut file.puts) {
            let Declared { kind, name, labels, .. } = &mut put.declared;
            if let Some(stored) = state.get(*kind, name.as_str()).filter(|_| labels.is_empty()) {
                labels.clone_from(&stored.labels);
            }
        }
        loop {
            let mut puts = self.puts();
            pack_alerts::replace_packs(&state, &mut puts);
            let deletes = self.deletes(&state);
            if puts.is_empty() && deletes.is_empty() {
                return Ok(DeclaredState::clone(&state));
            }
            let request = Request { puts, deletes, partial: true, ..author.request("imported") };
            let (errors, outcome) = match change::dry_run(deps, author, request).await {
                Ok(outcome) => {
                    (outcome.plan.errors.iter().map(change::item).collect(), Some(outcome))
                }
                Err(problem) if !problem.errors.is_empty() => (problem.errors, None),
                Err(problem) => return Err(problem),
            };
            let before = (self.invalid.len(), self.left_out());
            self.assign_errors(errors)?;
            if let Some(outcome) = outcome
                && before == (self.invalid.len(), self.left_out())
            {
                let deps = deps.clone();
                let after = outcome.plan.candidate.clone();
                (self.warnings, self.outcome) = off_runtime(move || {
                    let unrouted = unrouted::lines(&deps, &outcome);
                    let unalerted = watchkeep_web_alerts::unalerted::warnings(&deps, &outcome);
                    let mut warnings = outcome.warnings;
                    warnings.extend(unalerted);
                    warnings.extend(unrouted.into_iter().map(|line| line.message));
                    (warnings, outcome.plan.objects.into_iter().map(outcome_entry).collect())
                })
                .await?;
                return Ok(after);
            }
        }
    }

    pub(super) fn left_out(&self) -> usize {
        (0..self.files.len()).filter(|at| self.is_left_out(*at)).count()
    }

    /// Assigns each error to the file that its object came from.
    fn assign_errors(&mut self, errors: Vec<ProblemItem>) -> Result<(), Problem> {
        let mut owners = HashMap::new();
        for (at, file) in self.files.iter().enumerate() {
            for put in &file.puts {
                let key = put.key();
                let line = put.places.at("").map(|place| place.0);
                owners.entry(key.to_string()).or_insert((at, key, line));
            }
        }
        let mut unassigned = Vec::new();
        let mut seen = HashSet::new();
        for error in errors {
            let Some((at, key, line)) = owners.get(object(&error.path)) else {
                unassigned.push(error);
                continue;
            };
            // That an object refers to a refused one of its file says nothing new.
            let missing =
                error.message.strip_suffix(" does not exist").and_then(|it| owners.get(it));
            let follows =
                missing.is_some_and(|(file, key, _)| file == at && self.invalid.contains(key));
            self.invalid.insert(key.clone());
            if !follows
                && seen.insert((error.path.clone(), error.code.clone(), error.message.clone()))
            {
                let line = error.line.or(*line);
                self.refused[*at].push(ProblemItem { line, ..error });
            }
        }
        // An error about an object in none of the files means that the import as a whole would break it.
        if unassigned.is_empty() { Ok(()) } else { Err(Problem::invalid(unassigned)) }
    }

    /// A hash of the planned changes and the revisions that they replace.
    pub(super) fn id(&self, state: &DeclaredState) -> String {
        let mut hash = Sha256::new();
        for (key, (action, spec, _)) in &self.outcome {
            let before = state.get(key.kind, key.name.as_str()).map(|it| it.revision.to_string());
            let line =
                format!("{key} {} {} {spec}\n", action_text(*action), before.unwrap_or_default());
            hash.update(line.as_bytes());
        }
        for (key, value) in self.new_values() {
            hash.update(format!("{key} {}\n", value.fingerprint).as_bytes());
        }
        data_encoding::HEXLOWER.encode(&hash.finalize()[..12])
    }

    pub(super) async fn write(
        &mut self,
        deps: &Deps,
        author: &Author,
        id: &str,
        confirmed: Option<&str>,
    ) -> Result<Option<String>, Problem> {
        let state = deps.unconfined_state();
        let is_update = |(_, it): &(&Key, &(Action, Value, String))| {
            [Action::Update, Action::Delete].contains(&it.0)
        };
        let updates = self.outcome.iter().filter(is_update).map(|(key, _)| key);
        let replaced = self.new_values().filter(|(_, value)| value.replaces).map(|(key, _)| key);
        let updates: BTreeSet<String> = updates.chain(replaced).map(Key::to_string).collect();
        if confirmed.is_some_and(|confirmed| confirmed != id)
            || (confirmed.is_none() && !updates.is_empty())
        {
            return Err(not_confirmed(&updates, confirmed.is_some()));
        }
        let mut puts = self.puts();
        pack_alerts::replace_packs(&deps.state(), &mut puts);
        puts.retain(|put| self.outcome.get(&put.key()).is_some_and(|it| it.0 != Action::Unchanged));
        let mut deletes = self.deletes(&state);
        deletes.retain(|it| self.outcome.contains_key(&it.key));
        if puts.is_empty() && deletes.is_empty() {
            return Ok(None);
        }
        for put in &mut puts {
            let existing = state.get(put.declared.kind, put.declared.name.as_str());
            put.expect = existing.map_or(Expect::Absent, |it| Expect::Revision(it.revision));
        }
        let names: Vec<&str> = self.files.iter().map(|file| file.file.as_str()).take(3).collect();
        let why = format!("imported {}", names.join(", "));
        let mut request = Request { puts, deletes, ..author.request(&why) };
        request.rows.extend(pack_alerts::offer_for_import(&deps.store, &request.puts)?);
        let outcome = change::submit(deps, author, request).await?;
        Ok(outcome.written.map(|written| written.index.to_string()))
    }
}

fn outcome_entry(object: ObjectPlan) -> (Key, (Action, Value, String)) {
    let diff = object.diff();
    let spec = object.after.map(|it| it.spec).unwrap_or_default();
    (object.key, (object.action, spec, diff))
}

/// The object in an error's path: `target/web` of `target/web/spec/job`.
fn object(path: &str) -> &str {
    path.match_indices('/').nth(1).map_or(path, |(end, _)| &path[..end])
}

fn not_confirmed(updates: &BTreeSet<String>, was_shown: bool) -> Problem {
    let detail = if was_shown {
        "the plan has changed since it was shown: review it again".to_owned()
    } else {
        let shown = updates.iter().take(5).cloned().collect::<Vec<_>>().join(", ");
        format!(
            "{} existing objects would change ({shown}): review the plan (`dry_run=true`) and send \
             its ID as `plan`",
            updates.len()
        )
    };
    Problem::new(StatusCode::CONFLICT, "WK-2008", detail)
}
