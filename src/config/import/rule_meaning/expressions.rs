//! Changes to one node of an expression: for renamed labels, and for Prometheus 3.

use crate::set_up::{PROJECT, SetUp};
use promql_parser::{
    label::{MatchOp, Matcher},
    parser::{Expr, LabelModifier, VectorMatchCardinality, token},
};
use std::{collections::BTreeSet, time::Duration};
use watchkeep_model::{
    label::{exported, normalised_bound},
    promql::{selector_mut, visit},
    re2,
};

/// What a range needs in Prometheus 3 to include a sample at its very start.
pub(super) const FIRST_MOMENT: Duration = Duration::from_millis(1);

impl SetUp {
    /// With `honor_labels`, a metric's own `project` is not kept apart if it is the name of the project.
    fn accept_own_project(&self, node: &mut Expr) {
        let name = exported(PROJECT);
        let is_home = |it: &&mut Matcher| {
            it.name == PROJECT && it.op == MatchOp::Equal && Some(&it.value) == self.home.as_ref()
        };
        let matchers = selector_mut(node).into_iter().flat_map(|it| &mut it.matchers.matchers);
        for matcher in matchers.filter(is_home).filter(|_| self.renamed.get(PROJECT) == Some(&name))
        {
            if let Ok(or_none) = Matcher::new_matcher(
                token::T_EQL_REGEX,
                name.clone(),
                format!("{}|", re2::quote(&matcher.value)),
            ) {
                *matcher = or_none;
            }
        }
    }

    pub(crate) fn rename_in(&self, node: &mut Expr) {
        self.accept_own_project(node);
        let names: Vec<&mut String> = match node {
            Expr::Aggregate(aggregate) => {
                let of_count_values = aggregate.param.as_deref_mut().and_then(literal);
                aggregate.modifier.iter_mut().flat_map(listed).chain(of_count_values).collect()
            }
            Expr::Binary(binary) => {
                let Some(modifier) = &mut binary.modifier else { return };
                let taken = match &mut modifier.card {
                    VectorMatchCardinality::ManyToOne(it)
                    | VectorMatchCardinality::OneToMany(it) => &mut it.labels[..],
                    _ => &mut [],
                };
                modifier.matching.iter_mut().flat_map(listed).chain(taken).collect()
            }
            Expr::Call(call) => {
                // The other arguments are series, a replacement or separator, and a pattern.
                let is_join = call.func.name == "label_join";
                let arguments = call.args.args.iter_mut().enumerate();
                let labels =
                    arguments.filter(|(at, _)| [1, 3].contains(at) || (is_join && *at > 3));
                labels.filter_map(|(_, it)| literal(it)).collect()
            }
            _ => selector_mut(node)
                .into_iter()
                .flat_map(|it| &mut it.matchers.matchers)
                .map(|it| &mut it.name)
                .collect(),
        };
        names.into_iter().for_each(|name| self.rename(name));
    }
}

pub(super) fn listed(modifier: &mut LabelModifier) -> &mut [String] {
    let (LabelModifier::Include(it) | LabelModifier::Exclude(it)) = modifier;
    &mut it.labels
}

pub(super) const fn literal(node: &mut Expr) -> Option<&mut String> {
    if let Expr::StringLiteral(it) = node { Some(&mut it.val) } else { None }
}

/// Prometheus 3 stores `le="1"` as `1.0`, and its ranges leave out a sample at their very start. Only series that the
/// same group records have one there.
pub(super) fn for_prometheus_3(node: &mut Expr, recorded: &BTreeSet<String>) {
    if let Expr::MatrixSelector(matrix) = node
        && matrix.vs.name.as_ref().is_some_and(|name| recorded.contains(name))
    {
        matrix.range += FIRST_MOMENT;
    }
    let matchers = selector_mut(node).into_iter().flat_map(|it| &mut it.matchers.matchers);
    for matcher in matchers.filter(|it| ["le", "quantile"].contains(&it.name.as_str())) {
        let name = &matcher.name;
        let value = &matcher.value;
        let pattern = match matcher.op {
            MatchOp::Re(_) | MatchOp::NotRe(_) => {
                Some(format!(r"(?:{value})(\.0)?")).filter(|_| !value.is_empty())
            }
            _ => normalised_bound(name, value)
                .map(|new| format!("{}|{}", re2::quote(value), re2::quote(&new))),
        };
        let is_positive = matches!(matcher.op, MatchOp::Equal | MatchOp::Re(_));
        let op = if is_positive { token::T_EQL_REGEX } else { token::T_NEQ_REGEX };
        if let Some(Ok(both)) = pattern.map(|it| Matcher::new_matcher(op, name.clone(), it)) {
            *matcher = both;
        }
    }
}

/// A subquery is evaluated at multiples of its step, so one inside it can have a point at its very start.
pub(super) fn extend_inner_subqueries(node: &mut Expr) {
    let Expr::Subquery(outer) = node else { return };
    visit(&mut outer.expr, &mut |node| match node {
        Expr::Subquery(inner) if inner.range.subsec_millis() == 0 => inner.range += FIRST_MOMENT,
        _ => {}
    });
}
