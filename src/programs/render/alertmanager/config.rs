//! `alertmanager.yml`: the tree of [`routing`], a webhook for each receiver, time intervals and
//! inhibitions.

use super::CONFIG;
use crate::{
    Context, RenderError, heartbeat,
    process::socket,
    routing::{self, InhibitRule, NOBODY, Timing, inhibit_rules},
    spec, yaml,
};
use serde::Serialize;
use serde_json::{Value, json};
use watchkeep_model::{
    Kind,
    duration::duration_ms,
    heartbeat::RECEIVER,
    label::CRITICAL_SEVERITIES,
    matcher::{Matcher, Op},
    person::{SUBSCRIBERS, has_subscribers},
    spec::TimeInterval,
};

#[derive(Serialize)]
struct Config<'a> {
    route: Branch<'a>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    inhibit_rules: Vec<InhibitRule>,
    receivers: Vec<Value>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    time_intervals: Vec<Value>,
}

#[derive(Serialize)]
pub(crate) struct Branch<'a> {
    receiver: &'a str,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    matchers: &'a [String],
    #[serde(skip_serializing_if = "std::ops::Not::not", rename = "continue")]
    continue_: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    group_by: &'a Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    group_wait: &'a Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    group_interval: &'a Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    repeat_interval: Option<String>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    active_time_intervals: &'a [String],
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    mute_time_intervals: &'a [String],
    #[serde(skip_serializing_if = "Vec::is_empty")]
    routes: Vec<Self>,
}

pub(super) fn file(context: &Context<'_>) -> Result<Vec<u8>, RenderError> {
    let mut tree = routing::tree(context.state)?;
    let own = own_branch(context, tree.receiver.clone(), std::mem::take(&mut tree.children));
    let subscribers = has_subscribers(context.state).then(|| subscribers_branch(context));
    tree.children =
        [heartbeat::branch(context)].into_iter().chain(subscribers).chain([own]).collect();
    let mut receivers = vec![
        json!({"name": NOBODY}),
        json!({"name": heartbeat::receiver(context), "webhook_configs": [webhook(context, RECEIVER)]}),
    ];
    let names = context.state.of(Kind::Receiver).map(|receiver| receiver.name.as_str());
    let names = names.chain(has_subscribers(context.state).then_some(SUBSCRIBERS));
    receivers.extend(
        names.map(|name| json!({"name": name, "webhook_configs": [webhook(context, name)]})),
    );
    let config = Config {
        route: branch(&tree),
        inhibit_rules: inhibit_rules(context.state, &context.facts.muted_parents)?,
        receivers,
        time_intervals: time_intervals(context)?,
    };
    yaml::file(CONFIG, &config)
}

/// A branch that takes every alert, with a matcher that differs from node to node. Matchers are part of the key under
/// which Alertmanagers gossip what they have sent, so each one goes only by its own notification log.
///
/// With one key for all, an Alertmanager that missed the start of an alert would report that nothing in the group fires
/// any more, and the others would then not send that alert's end. The notifier merges the three copies that it gets.
fn own_branch(
    context: &Context<'_>,
    receiver: Option<String>,
    children: Vec<routing::Branch>,
) -> routing::Branch {
    let always = Matcher::new("__alertmanager__", Op::NotEqual, context.member.id.to_string());
    routing::Branch {
        receiver,
        matchers: vec![always.to_string()],
        children,
        ..routing::Branch::default()
    }
}

/// Critical alerts for all subscribers. Inside the declared tree, a match would keep them from the default receiver.
fn subscribers_branch(context: &Context<'_>) -> routing::Branch {
    let mut branch = own_branch(context, Some(SUBSCRIBERS.to_owned()), Vec::new());
    branch.matchers.push(Matcher::any_of("severity", &CRITICAL_SEVERITIES).to_string());
    routing::Branch { continue_: true, ..branch }
}

pub(crate) fn branch(branch: &routing::Branch) -> Branch<'_> {
    with_inherited_timing(branch, &Timing::default())
}

fn with_inherited_timing<'a>(branch: &'a routing::Branch, inherited: &Timing) -> Branch<'a> {
    let own = &branch.timing;
    let timing = branch.timing.or(inherited);
    let has_intervals = own.group_interval.is_some() || own.repeat_interval.is_some();
    Branch {
        receiver: branch.receiver.as_deref().unwrap_or(NOBODY),
        matchers: &branch.matchers,
        continue_: branch.continue_,
        group_by: &own.group_by,
        group_wait: &own.group_wait,
        group_interval: &own.group_interval,
        repeat_interval: has_intervals.then(|| repeat_interval(&timing)).flatten(),
        active_time_intervals: &branch.active_time_intervals,
        mute_time_intervals: &branch.mute_time_intervals,
        routes: branch.children.iter().map(|child| with_inherited_timing(child, &timing)).collect(),
    }
}

/// Alertmanager repeats a group at every flush, so the notifier always knows who may be notified now. The notifier
/// decides for each alert whether it is new, or due for a repeat.
///
/// It counts from the end of the last notification, so a whole group interval would skip every second flush. It forgets
/// a notification after twice this time, so less than half would lose the ends of alerts from outside.
fn repeat_interval(timing: &Timing) -> Option<String> {
    let group_ms = timing.group_interval.as_deref().and_then(duration_ms);
    group_ms
        .map(|ms| format!("{}ms", (ms * 2).div_ceil(3)))
        .or_else(|| timing.repeat_interval.clone())
}

fn time_intervals(context: &Context<'_>) -> Result<Vec<Value>, RenderError> {
    let intervals = context.state.of(Kind::TimeInterval).map(|resource| {
        let declared: &TimeInterval = spec(resource)?;
        let intervals: Vec<Value> = declared
            .time_intervals
            .iter()
            .map(|it| yaml::sorted(&Value::Object(it.clone())))
            .collect();
        Ok(json!({"name": resource.name, "time_intervals": intervals}))
    });
    intervals.collect()
}

/// Sends all alerts of a group, resolved ones too: the notifier decides what to pass on.
fn webhook(context: &Context<'_>, receiver: &str) -> Value {
    let address = socket(context.member.loopback, context.member.ports.local);
    json!({
        "url": format!("http://{address}/notify/{receiver}"),
        "send_resolved": true,
        "max_alerts": 0,
        "http_config": {
            "authorization": {"credentials_file": context.facts.local_token_file},
            "follow_redirects": false,
        },
    })
}

#[cfg(test)]
mod tests {
    use crate::{fixture, render, surely_same};
    use serde_json::json;
    use watchkeep_model::{Kind, NodeId};

    #[test]
    fn only_the_first_subscriber_changes_the_configuration() {
        let mut state = fixture::cluster(1);
        for (name, is_same) in [("ann", false), ("bo", true)] {
            let before = state.clone();
            fixture::put(
                &mut state,
                Kind::Contact,
                name,
                json!({"subscriptions": {"alerts": "critical"}}),
            );
            let [old, new] =
                [&before, &state].map(|it| render(it, NodeId(1), &fixture::facts()).unwrap());
            assert_eq!((old == new, surely_same(&before, &state)), (is_same, is_same), "{name}");
        }
    }
}
