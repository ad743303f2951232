//! The route tree of the file, read with Alertmanager's rules.

use super::{
    inhibitions,
    intervals::Intervals,
    reader::{Reader, child_path},
    receivers::Receivers,
};
use crate::set_up::SetUp;
use serde_json::{Map, Value};
use std::collections::BTreeSet;
use std::time::Duration;
use watchkeep_admission::code::Code;
use watchkeep_admission::validate::MIN_GROUP_INTERVAL;
use watchkeep_model::duration::duration_ms;
use watchkeep_model::{label::is_label_name, matcher::Matcher};
use watchkeep_render::routing::Timing;

const FIELDS: [&str; 12] = [
    "receiver",
    "group_by",
    "match",
    "match_re",
    "matchers",
    "mute_time_intervals",
    "active_time_intervals",
    "continue",
    "routes",
    "group_wait",
    "group_interval",
    "repeat_interval",
];

/// A route with its descendants.
pub(super) struct Tree {
    pub(super) path: String,
    /// As the file names it; inherited where a route names none.
    pub(super) receiver: String,
    pub(super) matchers: Vec<Matcher>,
    pub(super) timing: Timing,
    pub(super) mute: Vec<String>,
    pub(super) active: Vec<String>,
    pub(super) continue_: bool,
    pub(super) children: Vec<Self>,
    /// One of its own matchers is not supported.
    pub(super) inexpressible: bool,
}

impl Tree {
    /// The root; `None` and an error where there is none.
    pub(super) fn read(
        reader: &mut Reader,
        value: Option<&Value>,
        receivers: &Receivers,
        intervals: &Intervals,
    ) -> Option<Self> {
        let Some(fields) = reader.map("route", value) else {
            reader.bad("route", "no routes provided");
            return None;
        };
        let tree = Self::node(reader, "route", fields, "", receivers, intervals);
        if tree.receiver.is_empty() {
            reader.bad("route", "root route must specify a default receiver");
        }
        if ["match", "match_re", "matchers"].iter().any(|field| filled(fields.get(*field))) {
            reader.bad("route", "root route must not have any matchers");
        }
        if !tree.mute.is_empty() {
            reader.bad("route", "root route must not have any mute time intervals");
        }
        if !tree.active.is_empty() {
            reader.bad("route", "root route must not have any active time intervals");
        }
        if tree.continue_ {
            reader.bad("route", "cannot have continue in root route");
        }
        Some(tree)
    }

    pub(super) fn rename_labels(&mut self, set_up: &SetUp) {
        let of_matchers = self.matchers.iter_mut().map(|it| &mut it.name);
        of_matchers
            .chain(self.timing.group_by.iter_mut().flatten())
            .for_each(|name| set_up.rename(name));
        self.children.iter_mut().for_each(|child| child.rename_labels(set_up));
    }

    fn node(
        reader: &mut Reader,
        path: &str,
        fields: &Map<String, Value>,
        parent_receiver: &str,
        receivers: &Receivers,
        intervals: &Intervals,
    ) -> Self {
        reader.known_fields(path, fields, &FIELDS);
        let own = reader.text(&child_path(path, "receiver"), fields.get("receiver"));
        let own = own.filter(|name| !name.is_empty());
        if let Some(name) = own.as_ref().filter(|name| !receivers.has(name)) {
            let message = format!("undefined receiver `{name}` used in route");
            reader.error(&child_path(path, "receiver"), Code::MissingReference, message);
        }
        let receiver = own.unwrap_or_else(|| parent_receiver.to_owned());
        let before = reader.left_out.len();
        let matchers =
            inhibitions::read_matchers(reader, path, fields, ["match", "match_re", "matchers"]);
        let timing = timing(reader, path, fields);
        let inexpressible = reader.left_out.len() > before;
        let mut names = |field: &str| {
            let path = child_path(path, field);
            let names = reader.texts(&path, fields.get(field));
            intervals.resolve(reader, &path, &names)
        };
        let mute = names("mute_time_intervals");
        let active = names("active_time_intervals");
        let mut children = Vec::new();
        let routes_path = child_path(path, "routes");
        for (n, child) in reader.list(&routes_path, fields.get("routes")).iter().enumerate() {
            let path = child_path(&routes_path, n);
            let Some(fields) = reader.map(&path, Some(child)) else {
                reader.bad(&path, "must be a map");
                continue;
            };
            children.push(Self::node(reader, &path, fields, &receiver, receivers, intervals));
        }
        Self {
            path: path.to_owned(),
            matchers,
            timing,
            mute,
            active,
            continue_: reader.boolean(&child_path(path, "continue"), fields.get("continue"), false),
            children,
            inexpressible,
            receiver,
        }
    }
}

fn filled(value: Option<&Value>) -> bool {
    match value {
        Some(Value::Array(items)) => !items.is_empty(),
        Some(Value::Object(map)) => !map.is_empty(),
        _ => false,
    }
}

fn timing(reader: &mut Reader, path: &str, fields: &Map<String, Value>) -> Timing {
    let group_by = fields.get("group_by").filter(|it| !it.is_null());
    let group_by = group_by.map(|value| {
        let path = child_path(path, "group_by");
        let names = reader.texts(&path, Some(value));
        check_group_by(reader, &path, &names);
        names
    });
    let mut duration = |field: &str, allows_zero: bool| {
        let path = child_path(path, field);
        let text = reader.duration(&path, fields.get(field))?;
        let is_zero = text.bytes().all(|byte| byte == b'0' || byte.is_ascii_alphabetic());
        if is_zero && !allows_zero {
            reader.error(&path, Code::Duration, format!("{field} cannot be zero"));
        }
        let is_short =
            duration_ms(&text).is_some_and(|ms| Duration::from_millis(ms) < MIN_GROUP_INTERVAL);
        if field == "group_interval" && is_short && !is_zero {
            let shortest = format!("{}s", MIN_GROUP_INTERVAL.as_secs());
            reader.note(
                &path,
                format!("{text} becomes {shortest}, the shortest that Watchkeep takes"),
            );
            return Some(shortest);
        }
        Some(text)
    };
    Timing {
        group_by,
        group_wait: duration("group_wait", true),
        group_interval: duration("group_interval", false),
        repeat_interval: duration("repeat_interval", false),
    }
}

fn check_group_by(reader: &mut Reader, path: &str, names: &[String]) {
    let mut seen = BTreeSet::new();
    for (n, name) in names.iter().enumerate() {
        if name == "..." && names.len() > 1 {
            let message = "cannot have wildcard group_by (`...`) and other labels at the same time";
            reader.error(&child_path(path, n), Code::Label, message);
        } else if name.is_empty() {
            reader.error(&child_path(path, n), Code::Label, "invalid label name in group_by");
        } else if name != "..." && !is_label_name(name) {
            reader
                .left_out(&child_path(path, n), format!("the label `{name}` cannot be used here"));
        } else if !seen.insert(name) {
            reader.error(
                &child_path(path, n),
                Code::Label,
                format!("duplicated label `{name}` in group_by"),
            );
        }
    }
}
