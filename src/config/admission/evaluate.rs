//! Evaluates a request: plans it, runs the programs' own checkers, and runs the affected rule tests.

use super::{
    admit::{Admission, Outcome, SubmitError},
    affected::{Affected, difference},
    blame,
    checker::CheckFailure,
    field_error::FieldError,
    missing_hosts,
    plan::{Action, ObjectPlan, plan},
    preexisting_errors,
    prepare::{PreparedRequest, prepare},
    recipients, references,
    request::{Put, Request},
    rule_checks, settings, shards, site_storage, succession,
};
use std::{collections::BTreeSet, sync::Arc};
use watchkeep_model::{
    Kind, Name, NodeId,
    cluster::DeclaredState,
    resource::Key,
    shard::{Shard, Spread},
};
use watchkeep_render::{
    NOT_READ, NodeFacts, Placement, RenderError, Rendered, render, surely_same,
};
use watchkeep_store::command::Space;

impl Admission {
    /// Prepares, plans and checks.
    pub(super) async fn evaluate(&self, mut request: Request) -> Result<Outcome, SubmitError> {
        let state = self.store.state();
        request.puts.iter_mut().for_each(Put::add_legacy_fields);
        self.find_passwords(&state, &mut request)?;
        self.find_newer_promql(&state, &mut request).await;
        let (request, mut prepared) = if is_trivial(&request) {
            let prepared = prepare(&state, &mut request);
            (request, prepared)
        } else {
            let state = Arc::clone(&state);
            let work = move || {
                let prepared = prepare(&state, &mut request);
                (request, prepared)
            };
            tokio::task::spawn_blocking(work).await.map_err(SubmitError::Planning)?
        };
        let mut outcome = self.check(&state, request, &mut prepared).await?;
        let is_planned = |key: &Key| outcome.plan.objects.iter().any(|object| object.key == *key);
        prepared.warnings.retain(|(key, _)| is_planned(key));
        prepared.narrowings.retain(|narrowing| is_planned(&narrowing.key));
        outcome.warnings.splice(0..0, prepared.warnings.into_iter().map(|(_, text)| text));
        outcome.narrowings = prepared.narrowings;
        Ok(outcome)
    }

    /// With `partial`, objects that the checkers refuse are left out, too.
    async fn check(
        &self,
        state: &Arc<DeclaredState>,
        mut request: Request,
        prepared: &mut PreparedRequest,
    ) -> Result<Outcome, SubmitError> {
        let mut refused = std::mem::take(&mut prepared.errors);
        let mut may_set_default = request.by_admin && !request.is_undo;
        loop {
            let mut outcome = self.planned(state, &request).await?;
            // Only the plan says which receivers are valid.
            if std::mem::take(&mut may_set_default)
                && let Some(warning) =
                    settings::set_default_receiver(state, &outcome.plan, &mut request)
            {
                prepared.warnings.push(warning);
                continue;
            }
            outcome.plan.errors.extend(refused.iter().cloned());
            if !request.partial && !refused.is_empty() {
                outcome.plan.objects.clear();
                outcome.plan.command = None;
                outcome.plan.candidate = DeclaredState::clone(state);
            }
            if outcome.plan.command.is_none() {
                return Ok(outcome);
            }
            let (mut blamed, mut errors): (Vec<_>, Vec<_>) =
                self.unmet(state, &outcome).into_iter().unzip();
            if errors.is_empty() {
                (blamed, errors) = self.deep_check(state, &mut outcome).await?;
            }
            if errors.is_empty() {
                (blamed, errors) = self.run_due_tests(&mut outcome).await?;
            }
            if errors.is_empty() {
                return Ok(outcome);
            }
            for put in request.puts.iter().filter(|put| blamed.contains(&put.key())) {
                let prefix = format!("{}/spec/", put.key());
                errors
                    .iter_mut()
                    .filter(|it| it.path.starts_with(&prefix))
                    .for_each(|it| super::plan::locate(it, put));
            }
            let before = request.puts.len();
            request.puts.retain(|put| !blamed.contains(&put.key()));
            if !request.partial || request.puts.len() == before {
                outcome.plan.errors.extend(errors);
                outcome.plan.command = None;
                return Ok(outcome);
            }
            refused.extend(errors);
        }
    }

    /// If the request changes accounts, records which accounts have no password.
    fn find_passwords(
        &self,
        state: &DeclaredState,
        request: &mut Request,
    ) -> Result<(), SubmitError> {
        let keys = request.puts.iter().map(Put::key);
        let keys = keys.chain(request.deletes.iter().map(|delete| delete.key.clone()));
        let mut users: BTreeSet<Name> =
            keys.filter(|key| key.kind == Kind::User).map(|key| key.name).collect();
        if users.is_empty() {
            return Ok(());
        }
        users.extend(state.of(Kind::User).map(|user| user.name.clone()));
        for user in users {
            let row = self.store.row(Space::Credential, user.as_str().as_bytes());
            if row.map_err(SubmitError::Read)?.is_none() {
                request.without_password.insert(user);
            }
        }
        Ok(())
    }

    async fn planned(
        &self,
        state: &Arc<DeclaredState>,
        request: &Request,
    ) -> Result<Outcome, SubmitError> {
        let base_state = Arc::clone(state);
        let mut planned = {
            let state = Arc::clone(state);
            let mut request = request.clone();
            let facts = Arc::clone(&self.facts);
            move || {
                if request.puts.iter().any(|put| put.declared.kind == Kind::RuleGroup) {
                    // The candidate inherits this cache; its own is dropped with it.
                    crate::rules::lint::recorded(&state);
                }
                let succession = succession::keep_ids(&state, &mut request);
                let followed = references::follow(&state, &mut request, &succession);
                recipients::follow(&state, &mut request);
                let mut plan = plan(&state, &request);
                plan.objects.retain(|it| !followed.hidden.contains(&it.key));
                let mut warnings = rule_checks::warnings(&plan, &*facts);
                warnings.extend(followed.warnings.into_iter().filter(|_| plan.command.is_some()));
                warnings.extend(recipients::detached(&state, &plan));
                warnings.extend(missing_hosts::warnings(&state, &plan));
                (plan, warnings)
            }
        };
        let (plan, warnings) = if is_trivial(request) {
            planned()
        } else {
            tokio::task::spawn_blocking(planned).await.map_err(SubmitError::Planning)?
        };
        Ok(Outcome {
            plan,
            affected: Vec::new(),
            shifts: Vec::new(),
            warnings,
            narrowings: Vec::new(),
            written: None,
            base_state,
        })
    }

    /// What the cluster lacks for the shards or the object store that are planned.
    fn unmet(&self, state: &DeclaredState, outcome: &Outcome) -> Vec<(Key, FieldError)> {
        let candidate = &outcome.plan.candidate;
        if let Some(refused) = site_storage::without_nodes(state, candidate) {
            return vec![refused];
        }
        if Spread::of(candidate).scraping() < 2 {
            return Vec::new();
        }
        let facts = self.checker().node_facts().map(|(_, facts)| facts);
        shards::unmet(state, &outcome.plan, facts.as_ref())
    }

    /// Renders both states and checks the components whose files change. Returns the objects to blame
    /// and the errors.
    async fn deep_check(
        &self,
        state: &Arc<DeclaredState>,
        outcome: &mut Outcome,
    ) -> Result<(Vec<Key>, Vec<FieldError>), SubmitError> {
        let Some((node, facts)) = self.checker().node_facts() else {
            outcome.warnings.push("no component is installed yet: not checked by one".to_owned());
            return Ok((Vec::new(), Vec::new()));
        };
        let candidate = &outcome.plan.candidate;
        if surely_same(state, candidate) {
            return Ok((Vec::new(), Vec::new()));
        }
        let render_both = {
            let state = state.clone();
            let candidate = candidate.clone();
            let facts = facts.clone();
            move || render_both(&state, &candidate, node, &facts)
        };
        let both = tokio::task::spawn_blocking(render_both).await.map_err(SubmitError::Planning)?;
        let NodeCandidate { node, before, after, affected } = both.map_err(SubmitError::Render)?;
        outcome.affected = affected;
        for missing in &after.missing {
            outcome.warnings.push(format!("{}: {}", missing.name, missing.reason));
        }
        let mut blamed = Vec::new();
        let mut errors = Vec::new();
        for (name, component) in &after.components {
            if before.components.get(name).is_some_and(|old| old.files == component.files) {
                continue;
            }
            match self.checker().check(component).await {
                Ok(()) => {}
                Err(CheckFailure::Refused { check, output }) => {
                    let output = format!("{check}: {output}");
                    let changed = changed(&outcome.plan.objects);
                    let refused = preexisting_errors::RefusedChange {
                        before: state,
                        after: candidate,
                        node,
                        facts: &facts,
                        component: name,
                        changed: &changed,
                    };
                    if let Some(others) =
                        refused.preexisting_causes(self.checker(), output.clone()).await
                    {
                        outcome.warnings.extend(others.into_iter().map(preexisting_warning));
                        continue;
                    }
                    let (keys, complaints) = blame::errors(component, &output);
                    blamed.extend(keys);
                    errors.extend(complaints);
                }
                Err(failure @ CheckFailure::NotRun { .. }) => {
                    outcome.warnings.push(failure.to_string());
                }
            }
        }
        Ok((blamed, errors))
    }
}

/// Whether the request is one object that nothing is rendered from. Planning that is faster than waking a thread.
fn is_trivial(request: &Request) -> bool {
    let [put] = &request.puts[..] else { return false };
    request.deletes.is_empty() && NOT_READ.contains(&put.declared.kind)
}

fn preexisting_warning((key, output): (Key, String)) -> String {
    format!("{key} is not valid any more: {output}")
}

/// The keys of the objects that change.
fn changed(objects: &[ObjectPlan]) -> BTreeSet<Key> {
    let changed = objects.iter().filter(|object| object.action != Action::Unchanged);
    changed.map(|object| object.key.clone()).collect()
}

/// A change as a node would run it.
struct NodeCandidate {
    node: NodeId,
    before: Rendered,
    after: Rendered,
    affected: Vec<Affected>,
}

/// Takes a second with a hundred thousand targets.
fn render_both(
    state: &DeclaredState,
    candidate: &DeclaredState,
    node: NodeId,
    facts: &NodeFacts,
) -> Result<NodeCandidate, RenderError> {
    let (node, before) = render_with_rules(state, node, facts);
    let before = before.unwrap_or_default();
    let after = render(candidate, node, facts)?;
    let affected = difference(candidate, node, &before, &after);
    Ok(NodeCandidate { node, before, after, affected })
}

/// This node's rendering, or that of the node with the first Prometheus where this one has none of the first shard:
/// rules must be checked wherever the request arrives. The builds are this node's.
fn render_with_rules(
    state: &DeclaredState,
    node: NodeId,
    facts: &NodeFacts,
) -> (NodeId, Result<Rendered, RenderError>) {
    let placement = Placement::of(state);
    let first = placement.prometheus.values().next().copied();
    let stand_in = first.filter(|_| !placement.has(node, Shard::FIRST)).unwrap_or(node);
    (stand_in, render(state, stand_in, facts))
}
