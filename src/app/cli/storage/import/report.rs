//! The plan of an import of blocks, for people and as JSON. Pure.

use crate::{output, storage::size};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::UnixMs;
use watchkeep_tsdb::plan::{Action, Destination, Step};

const DAY_MS: u64 = 24 * 60 * 60 * 1000;

#[derive(Default)]
pub(super) struct Report {
    pub(super) destination: Destination,
    pub(super) steps: Vec<Step>,
    /// Ids of blocks that cannot be imported, with the reason.
    pub(super) unreadable: Vec<(String, String)>,
    /// The most series that each project has in one block; `""` for those of none.
    pub(super) series: BTreeMap<String, u64>,
    /// Labels that displace those of old series, each with an example.
    pub(super) displaced: BTreeMap<String, String>,
    /// The source has a write-ahead log, which is not imported.
    pub(super) has_wal: bool,
}

/// Formats a time to the minute, in UTC.
fn time(ms: i64) -> String {
    let text = UnixMs(u64::try_from(ms).unwrap_or_default()).to_string();
    format!("{} UTC", text.get(..16).unwrap_or(&text).replace('T', " "))
}

impl Report {
    pub(super) fn with(&self, action: Action) -> impl Iterator<Item = &Step> {
        self.steps.iter().filter(move |step| step.action == action)
    }

    pub(super) fn is_complete(&self) -> bool {
        self.unreadable.is_empty()
            && self
                .steps
                .iter()
                .all(|step| [Action::Import, Action::Present].contains(&step.action))
    }

    pub(super) fn json(&self) -> Value {
        let step = |Step { block, action, .. }: &Step| {
            json!({"id": block.meta.ulid, "action": action, "bytes": block.bytes(),
                "min_time": block.meta.min_time, "max_time": block.meta.max_time})
        };
        let unreadable = self
            .unreadable
            .iter()
            .map(|(id, why)| json!({"id": id, "action": "unreadable", "error": why}));
        let blocks: Vec<Value> = self.steps.iter().map(step).chain(unreadable).collect();
        json!({"long_term": self.destination.long_term, "blocks": blocks, "series": self.series, "notes": self.notes()})
    }

    pub(super) fn text(&self) -> String {
        let import = if self.destination.long_term {
            "import to long-term storage"
        } else {
            "import to each Prometheus"
        };
        let actions = [
            (Action::Import, import),
            (Action::Present, "already imported"),
            (Action::TooRecent, "left out: too recent"),
            (Action::NoRoom, "left out: no room"),
            (Action::TooOld, "left out: the retention would delete it"),
        ];
        let row = |(action, text): (Action, &str)| {
            let blocks = || self.with(action).map(|step| &step.block);
            Some(vec![
                text.to_owned(),
                blocks().count().to_string(),
                size(blocks().map(watchkeep_tsdb::block::Block::bytes).sum()),
                time(blocks().map(|block| block.meta.min_time).min()?),
                time(blocks().map(|block| block.meta.max_time).max()?),
            ])
        };
        let rows: Vec<_> = actions.into_iter().filter_map(row).collect();
        let mut parts = vec![output::table(&["plan", "blocks", "size", "from", "to"], &rows)];
        if !self.series.is_empty() {
            let row = |(project, count): (&String, &u64)| {
                vec![
                    if project.is_empty() { "(none)" } else { project }.to_owned(),
                    count.to_string(),
                ]
            };
            parts.push(output::table(
                &["project", "series"],
                &self.series.iter().map(row).collect::<Vec<_>>(),
            ));
        }
        parts.extend(
            self.unreadable
                .iter()
                .map(|(id, why)| format!("problem: block {id} is left out: {why}")),
        );
        parts.extend(self.notes().iter().map(|note| format!("note: {note}")));
        parts.join("\n")
    }

    fn label_notes(&self) -> Vec<String> {
        let declared = &self.destination.owners.projects;
        // An older server does not list its projects.
        let is_missing = |name: &&String| {
            !name.is_empty() && !declared.is_empty() && !declared.contains_key(*name)
        };
        let missing = self.series.keys().filter(is_missing).map(|name| {
            format!("there is no project {name:?}: until you create it, only those who see all projects see its series")
        });
        let displaced = self.displaced.iter().map(|(label, example)| {
            format!(
                "{label} replaces a label of some series, which keep their value, as in {example}"
            )
        });
        missing.chain(displaced).collect()
    }

    fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        let oldest = |action| self.with(action).map(|step| step.block.meta.min_time).min();
        if let Some(oldest) = oldest(Action::TooOld) {
            let days = now_unix_ms()
                .saturating_sub(u64::try_from(oldest).unwrap_or_default())
                .div_ceil(DAY_MS);
            notes.push(match self.destination.long_term {
                true => format!("to keep all, raise `storage.retention` in the settings above {days}d, and import again"),
                false => format!(
                    "to keep all, run `watchkeep settings set prometheus.retention_time={days}d` or more, or set up \
                     long-term storage, and import again"
                ),
            });
        }
        if oldest(Action::NoRoom).is_some() {
            let free = size(self.destination.free_bytes.unwrap_or_default());
            notes.push(format!(
                "Prometheus has room for {free} more; set up long-term storage, and import again"
            ));
        }
        if oldest(Action::TooRecent).is_some() {
            notes.push("recent blocks overlap what Prometheus holds in memory; import again in three hours".to_owned());
        }
        if let Some(since) = self.destination.raw_since
            && self.with(Action::Import).any(|step| step.block.meta.max_time <= since)
        {
            notes.push(format!(
                "`storage.retention.raw` deletes the raw samples before {}; only downsampled ones remain, \
                 and only of blocks that span 40 hours once they are merged",
                time(since)
            ));
        }
        notes.extend(self.label_notes());
        if self.series.contains_key("") {
            notes.push(
                "series without a project are shown only to those who see all projects, and that cannot be changed \
                 later: import prometheus.yml first and wait for one scrape, or give them one with `--project NAME`"
                    .to_owned(),
            );
        }
        if let Some(end) =
            self.steps.first().filter(|_| self.has_wal).map(|step| step.block.meta.max_time)
        {
            notes.push(format!(
                "samples after {} are only in the write-ahead log, which is not imported: let the old Prometheus run \
                 for three hours after the move, and import again",
                time(end)
            ));
        }
        notes
    }
}
