//! The order of the list of monitors.

use super::{list::natural, metrics_problem};
use std::{cmp::Ordering, iter};
use watchkeep_base::clock::now;
use watchkeep_health::monitor::{Observation, Status, history::History, load::Usage};
use watchkeep_web::{deps::Deps, error::Problem};

#[derive(Clone, Copy)]
enum Column {
    State,
    Name,
    Type,
    Project,
    Uptime,
    Usage(fn(Usage) -> Option<f64>),
}

pub(super) struct Order {
    column: Column,
    is_reversed: bool,
}

impl Order {
    pub(super) fn parse(sort: Option<&str>) -> Result<Self, Problem> {
        let text = sort.filter(|text| !text.is_empty()).unwrap_or("state");
        let column = match text.strip_prefix('-').unwrap_or(text) {
            "state" => Column::State,
            "name" => Column::Name,
            "type" => Column::Type,
            "project" => Column::Project,
            "uptime" => Column::Uptime,
            "cpu" => Column::Usage(|it| it.cpu),
            "memory" => Column::Usage(|it| it.memory),
            "disk" => Column::Usage(|it| it.disk),
            _ => {
                return Err(Problem::bad_query(
                    "`sort` must be state, name, type, project, uptime, cpu, memory or disk",
                ));
            }
        };
        Ok(Self { column, is_reversed: text.starts_with('-') })
    }

    /// The measured value of each monitor; empty for other columns, and while no Prometheus responds.
    pub(super) async fn values(
        &self,
        deps: &Deps,
        observation: &Observation,
        statuses: &[Status<'_>],
    ) -> Result<Vec<Option<f64>>, Problem> {
        let (state, replicas) = (deps.unconfined_state(), deps.replicas());
        let history = History { replicas: &replicas, state: &state, catalog: &observation.catalog };
        let statuses: Vec<&Status<'_>> = statuses.iter().collect();
        Ok(match observation.scrapes.as_of.and(Some(self.column)) {
            Some(Column::Uptime) => {
                let days = history.day(&statuses, now()).await.map_err(metrics_problem)?;
                days.into_iter().map(|it| it.availability).collect()
            }
            Some(Column::Usage(read)) => {
                let usage = history.usage(&statuses).await.map_err(metrics_problem)?;
                usage.into_iter().map(|it| it.and_then(read)).collect()
            }
            _ => Vec::new(),
        })
    }

    /// Only the first `count` are put in order.
    pub(super) fn sorted<'o>(
        &self,
        statuses: Vec<Status<'o>>,
        values: Vec<Option<f64>>,
        count: usize,
    ) -> Vec<Status<'o>> {
        type Row<'s> = (Status<'s>, Option<f64>);
        let mut rows: Vec<Row<'o>> =
            statuses.into_iter().zip(values.into_iter().chain(iter::repeat(None))).collect();
        let compare = |(a, left): &Row<'o>, (b, right): &Row<'o>| {
            let (first, second) = (&a.entry.monitor, &b.entry.monitor);
            let order = match self.column {
                Column::State => a.state().cmp(&b.state()),
                Column::Name => Ordering::Equal,
                Column::Type => a.monitor_type().cmp(&b.monitor_type()),
                Column::Project => first.project().cmp(second.project()),
                Column::Uptime | Column::Usage(_) => {
                    left.unwrap_or(0.0).total_cmp(&right.unwrap_or(0.0))
                }
            };
            let order = order.then_with(|| natural(&first.title, &second.title));
            let order = if self.is_reversed { order.reverse() } else { order };
            left.is_none().cmp(&right.is_none()).then(order).then_with(|| first.id.cmp(&second.id))
        };
        let head = if count < rows.len() {
            rows.select_nth_unstable_by(count, compare).0
        } else {
            &mut rows[..]
        };
        head.sort_unstable_by(compare);
        rows.into_iter().map(|(status, _)| status).collect()
    }
}
