//! The settings, channels, receivers and policies of a story, and their edits.

use super::{
    cluster::RunningNodes,
    estate::duration,
    inbox::{Inboxes, MONITOR_LABELS},
};
use serde_json::json;
use watchkeep_story::{Action, Ms, Project, Receiver};

/// The shortest that a policy accepts.
pub const STEP: Ms = 60_000;
pub const GROUP_WAIT: Ms = 1_000;
pub const GROUP_INTERVAL: Ms = 7_000;
/// Twice this is beyond the judge's tolerance, so a flush that is left out shows.
pub const LONG_GROUP_INTERVAL: Ms = 45_000;

pub async fn declare(cluster: &RunningNodes, inboxes: &Inboxes, interval: Ms) {
    let interval = duration(interval);
    let mut settings = json!({
        "outgoing": {"allow": inboxes.addresses()},
        // Sources that stop together would be blamed on the last change.
        "safety": {"undo": false},
        "prometheus": {
            "scrape_interval": interval, "scrape_timeout": interval, "evaluation_interval": interval,
            "max_target_series": super::flood::LIMIT,
        },
        "alertmanager": {
            "group_wait": duration(GROUP_WAIT), "group_interval": duration(GROUP_INTERVAL),
            "default_receiver": null,
        },
    });
    cluster.put("settings/default", settings.clone()).await;
    for receiver in Receiver::all() {
        let hook = json!({"type": "webhook", "url": inboxes.url(receiver)});
        cluster.put(&format!("channels/{}", receiver.name()), hook).await;
        if !matches!(receiver, Receiver::SecondChannel(_)) {
            put_receiver(cluster, receiver, receiver).await;
        }
    }
    settings["alertmanager"]["default_receiver"] = Receiver::Admins.name().into();
    cluster.put("settings/default", settings).await;
    for project in Project::ALL {
        cluster.put(&format!("projects/{}", project.name()), json!({})).await;
        put_policy(cluster, project, Receiver::Team(project)).await;
    }
}

pub async fn edit(cluster: &RunningNodes, action: Action) {
    use Receiver::{Deputy, SecondChannel, Team};
    match action {
        Action::SwapChannel(it) => put_receiver(cluster, Team(it), SecondChannel(it)).await,
        Action::SwapBack(it) => put_receiver(cluster, Team(it), Team(it)).await,
        Action::Reroute(it) => put_policy(cluster, it, Deputy(it)).await,
        Action::RouteBack(it) => put_policy(cluster, it, Team(it)).await,
        _ => unreachable!("{action:?}"),
    }
}

async fn put_receiver(cluster: &RunningNodes, receiver: Receiver, channel: Receiver) {
    let spec = json!({"channels": [channel.name()]});
    cluster.put(&format!("receivers/{}", receiver.name()), spec).await;
}

/// `receiver` gets what does not escalate.
async fn put_policy(cluster: &RunningNodes, project: Project, receiver: Receiver) {
    let team = Receiver::Team(project).name();
    let receiver = receiver.name();
    let steps =
        json!([{"after": duration(STEP), "receiver": Receiver::Escalation(project).name()}]);
    let escalating = |label| json!({"matchers": [format!("{label}=~\".*-step\"")], "receiver": team, "steps": steps});
    let mut lines = MONITOR_LABELS.map(escalating).to_vec();
    lines.push(json!({
        "matchers": ["instance=~\".*-slow\""], "receiver": receiver,
        "group_by": ["alertname", "instance"], "group_interval": duration(LONG_GROUP_INTERVAL),
    }));
    let policy = json!({"projects": [project.name()], "receiver": receiver, "lines": lines});
    cluster.put(&format!("policies/{}", project.name()), policy).await;
}
