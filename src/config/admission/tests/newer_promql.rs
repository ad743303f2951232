//! Expressions that only the running Prometheus can read.

use super::{messages, request, writing::store};
use crate::{Admission, CheckFailure, Checker, Request};
use futures_util::future::BoxFuture;
use std::sync::Arc;
use watchkeep_model::{Kind, NodeId};
use watchkeep_render::{Component, NodeFacts, ScratchCheck, fixture};
use watchkeep_store::testing::PATIENCE;

/// A promtool that calculates with times, and still wants brackets to be closed.
struct Newer;

impl Checker for Newer {
    fn node_facts(&self) -> Option<(NodeId, NodeFacts)> {
        Some((NodeId(1), fixture::facts()))
    }

    fn check<'a>(&'a self, _: &'a Component) -> BoxFuture<'a, Result<(), CheckFailure>> {
        Box::pin(std::future::ready(Ok(())))
    }

    fn try_out<'a>(
        &'a self,
        trial: &'a ScratchCheck,
    ) -> BoxFuture<'a, Result<String, CheckFailure>> {
        let text = String::from_utf8_lossy(&trial.files["expressions.yml"].bytes).into_owned();
        let is_good = text.matches('[').count() == text.matches(']').count();
        let refused = || CheckFailure::Refused { check: String::new(), output: String::new() };
        Box::pin(std::future::ready(is_good.then(String::new).ok_or_else(refused)))
    }
}

fn group(name: &str, expr: &str) -> String {
    format!(
        "kind: rule-group\nname: {name}\nspec: {{rules: [{{alert: A, expr: '{expr}'}}]}}\n---\n"
    )
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn expressions_that_only_prometheus_parses_are_accepted() {
    let dir = tempfile::tempdir().unwrap();
    let store = store(dir.path()).await;
    let admission = Admission::new(store.clone(), Arc::new(Newer));
    let text = group("newer", "rate(x[2 * 5m]) > 0") + &group("broken", "rate(x[5m) > 0");
    let outcome = admission.dry_run(request(&text)).await.unwrap();
    assert_eq!(messages(&outcome.plan), ["rule-group/broken/spec/rules/0/expr: WK-1020"]);
    let partial = Request { partial: true, ..request(&text) };
    let written = admission.submit(partial, PATIENCE).await.unwrap().written.unwrap();
    assert_eq!(written.changed.len(), 1);
    assert!(store.state().get(Kind::RuleGroup, "newer").is_some());

    // What we cannot parse, we cannot confine to a project.
    let of_project = group("own", "rate(x[2 * 5m]) > 0").replace("{rules", "{project: web, rules");
    let outcome = admission.dry_run(request(&of_project)).await.unwrap();
    assert_eq!(messages(&outcome.plan), ["rule-group/own/spec/rules/0/expr: WK-1020"]);
    assert!(outcome.plan.errors[0].message.contains("read_all_projects"));
    assert_eq!(outcome.plan.command, None);
    store.close().await.unwrap();
}
