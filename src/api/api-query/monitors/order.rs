//! The order of the list of monitors.

use super::{
    figures::{Figure, Figures, Measure},
    list::natural,
};
use std::cmp::Ordering;
use watchkeep_health::monitor::{Status, load::Usage};
use watchkeep_web::error::Problem;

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

    /// What has to be queried for this order.
    pub(super) const fn measure(&self) -> Option<Measure> {
        match self.column {
            Column::Uptime => Some(Measure::Uptime),
            Column::Usage(_) => Some(Measure::Usage),
            _ => None,
        }
    }

    fn value(&self, figure: Figure) -> Option<f64> {
        match (self.column, figure) {
            (Column::Uptime, Figure::Uptime(uptime)) => uptime,
            (Column::Usage(read), Figure::Usage(usage)) => usage.and_then(read),
            _ => None,
        }
    }

    /// Only the first `count` are put in order.
    pub(super) fn sorted<'o>(
        &self,
        statuses: Vec<Status<'o>>,
        figures: Option<&Figures>,
        count: usize,
    ) -> Vec<Status<'o>> {
        type Row<'s> = (Status<'s>, Option<f64>);
        let row = |status: Status<'o>| {
            let value = figures.and_then(|it| self.value(it.of(&status.entry.monitor)));
            (status, value)
        };
        let mut rows: Vec<Row<'o>> = statuses.into_iter().map(row).collect();
        let compare = |(a, left): &Row<'o>, (b, right): &Row<'o>| {
            let first = &a.entry.monitor;
            let second = &b.entry.monitor;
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
