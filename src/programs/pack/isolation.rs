//! Finds places where a pack's rules would let one project's series make them fail, suppress another project's alerts,
//! or read its texts. All projects share these rules, and each project chooses the labels of its own series. Pure.

use super::{Declaration, Pack};
use promql_parser::{
    parser::{
        AggregateExpr, BinaryExpr, Expr, LabelModifier, VectorMatchCardinality, token::T_LAND,
    },
    util::{ExprVisitor, walk_expr},
};
use serde_json::Value;
use std::{collections::BTreeSet, convert::Infallible};
use watchkeep_model::{Kind, language::Language, promql};

const PROJECT: &str = "project";

impl Pack {
    /// Each problem begins with the name of its rule. Clusters do not refuse such packs, since they may hold some already.
    #[must_use]
    pub fn isolation_problems(&self) -> BTreeSet<String> {
        let declare = |language| self.declare(&self.name, self.example(true).ok()?, language).ok();
        let declarations = [Language::En, Language::Zh].into_iter().filter_map(declare);
        let objects =
            declarations.flat_map(|Declaration { own, shared, .. }| own.into_iter().chain(shared));
        let mut problems = BTreeSet::new();
        for group in objects.filter(|it| it.kind == Kind::RuleGroup) {
            let is_confined = group.spec[PROJECT].as_str().is_some_and(|it| !it.is_empty())
                && group.spec["read_all_projects"] != true;
            for rule in
                group.spec["rules"].as_array().into_iter().flatten().filter(|_| !is_confined)
            {
                let name = rule["alert"].as_str().or(rule["record"].as_str()).unwrap_or_default();
                problems.extend(of_rule(rule).into_iter().map(|it| format!("{name}: {it}")));
            }
        }
        problems
    }
}

fn of_rule(rule: &Value) -> Vec<String> {
    let mut found = Crossings(Vec::new());
    if let Ok(tree) = promql::read(rule["expr"].as_str().unwrap_or_default()) {
        let Ok(_) = walk_expr(&mut found, &tree);
    }
    let texts = ["labels", "annotations"].into_iter().filter_map(|it| rule[it].as_object());
    let actions =
        texts.flatten().filter_map(|(_, it)| it.as_str()).flat_map(|it| it.split("{{").skip(1));
    for action in actions.map(|it| it.split_once("}}").map_or(it, |(action, _)| action)) {
        let has_query = action.split(|c: char| " |()".contains(c)).any(|word| word == "query");
        if has_query && !(action.contains("project=") && action.contains("$labels.project")) {
            found.0.push(
                "`query` reads all projects: select `project=%q` with `$labels.project`".into(),
            );
        }
    }
    found.0
}

struct Crossings(Vec<String>);

impl ExprVisitor for Crossings {
    type Error = Infallible;

    fn pre_visit(&mut self, expr: &Expr) -> Result<bool, Infallible> {
        self.0.extend(match expr {
            Expr::Aggregate(AggregateExpr { op, modifier, .. })
                if !modifier.as_ref().is_some_and(|it| keeps(it, PROJECT)) =>
            {
                Some(format!("`{op}` mixes projects: keep the label `project`"))
            }
            Expr::Call(call)
                if ["scalar", "absent", "absent_over_time"].contains(&call.func.name) =>
            {
                Some(format!("`{}()` depends on the series of all projects", call.func.name))
            }
            Expr::Binary(binary) => of_join(binary),
            _ => None,
        });
        Ok(true)
    }
}

fn of_join(BinaryExpr { op, lhs, rhs, modifier }: &BinaryExpr) -> Option<String> {
    let modifier = modifier.as_ref()?;
    let matching = modifier.matching.as_ref()?;
    // More series on the right of `and` suppress nothing, so an author may say which projects count there.
    let is_deliberate = || {
        let selectors = promql::selectors(rhs);
        op.id() == T_LAND
            && selectors.iter().all(|it| it.matchers.matchers.iter().any(|it| it.name == PROJECT))
    };
    if !keeps(matching, PROJECT) && !is_deliberate() {
        return Some(format!("`{op}` joins series of different projects: match on `project`"));
    }
    let is_safe = match modifier.card {
        _ if op.is_set_operator() => true,
        VectorMatchCardinality::ManyToOne(_) => is_unique(rhs, matching),
        VectorMatchCardinality::OneToMany(_) => is_unique(lhs, matching),
        _ => is_unique(lhs, matching) && is_unique(rhs, matching),
    };
    let advice = "aggregate that side, or use `topk(1, …)`, by the labels that are matched";
    (!is_safe).then(|| format!("`{op}` fails for all projects if two series match alike: {advice}"))
}

/// Whether there is at most one series for each combination of the labels that are matched.
fn is_unique(side: &Expr, matching: &LabelModifier) -> bool {
    match side {
        Expr::Paren(paren) => is_unique(&paren.expr, matching),
        Expr::Aggregate(AggregateExpr { param, modifier: Some(grouping), .. }) => {
            let is_one = |it: &Expr| matches!(it, Expr::NumberLiteral(it) if it.val <= 1.0);
            param.as_deref().is_none_or(is_one)
                && match (grouping, matching) {
                    (LabelModifier::Include(kept), _) => {
                        kept.labels.iter().all(|it| keeps(matching, it))
                    }
                    (_, LabelModifier::Exclude(ignored)) => {
                        ignored.labels.iter().all(|it| !keeps(grouping, it))
                    }
                    _ => false,
                }
        }
        _ => false,
    }
}

fn keeps(modifier: &LabelModifier, label: &str) -> bool {
    match modifier {
        LabelModifier::Include(names) => names.labels.iter().any(|it| it == label),
        LabelModifier::Exclude(names) => names.labels.iter().all(|it| it != label),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn joins_aggregations_and_queries_keep_to_one_project() {
        for (expr, expected) in [
            ("a / b > 1 unless c", None),
            ("a unless on (instance, project) b", None),
            (r#"a and on (instance) b{project=~".*"}"#, None),
            ("a * on (instance, project) group_left (v) topk by (instance, project) (1, b)", None),
            ("max without (x) (a) - ignoring (x) group_right () b", None),
            ("a unless on (instance) b", Some("different projects")),
            (r#"a unless on (instance) b{project=~".*"}"#, Some("different projects")),
            ("a and ignoring (project) b", Some("different projects")),
            ("a * on (instance, project) group_left (v) b", Some("match alike")),
            ("sum by (instance) (a) < 1", Some("mixes projects")),
            ("absent(a)", Some("all projects")),
        ] {
            let found = of_rule(&json!({"expr": expr}));
            assert_eq!(found.len(), usize::from(expected.is_some()), "{expr}: {found:?}");
            assert!(expected.is_none_or(|words| found[0].contains(words)), "{expr}: {found:?}");
        }
        let summary = "a query: {{ printf `text{instance=%q}` $labels.instance | query }}";
        assert_eq!(of_rule(&json!({"expr": "a", "annotations": {"summary": summary}})).len(), 1);
    }

    #[test]
    fn the_built_in_packs_keep_projects_apart() {
        for pack in crate::built_in::all() {
            assert_eq!(pack.isolation_problems(), BTreeSet::new(), "{}", pack.name);
        }
    }
}
