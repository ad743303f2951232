//! Plays a story in real time, notes when each event took place, and has the inbox judged.

use super::{
    agent::{self, Agent},
    cluster::RunningNodes,
    estate::{self, Estate},
    flood,
    inbox::Inboxes,
    routing,
    rules::Rules,
    sources::Sources,
    tolerances::tolerances,
};
use crate::harness::{
    clock, needs,
    site::{
        Site,
        program::{ALERTING, Program::BlackboxExporter},
    },
};
use std::{
    cell::RefCell,
    fs,
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::time::sleep;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_story::{Action, Event, Kind, Message, Ms, Receiver, Story, Verdict, judge};

async fn enrol_agents(plan: &Story, cluster: &RunningNodes, dir: &Path) -> Vec<Agent> {
    agent::add_check(&agent::home(dir, 0), "steady");
    let mut count = 1;
    for (index, monitor) in plan.monitors.iter().enumerate() {
        if let Kind::Check { agent } = monitor.kind {
            agent::add_check(&agent::home(dir, agent), &estate::name(plan, index));
            count = count.max(agent + 1);
        }
    }
    let token = cluster.cli(&format!("token new --role host --uses {count}")).await;
    (0..count).map(|agent| Agent::enrol(dir, agent, &token)).collect()
}

/// Events of one lane happen one after the other; a slow one holds up no other lane.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Lane {
    Cluster,
    Agents,
    Outside,
}

struct Recorder<'a> {
    plan: &'a Story,
    /// The Unix time of the story's time 0.
    start: Ms,
    events: RefCell<Vec<Event>>,
}

impl Recorder<'_> {
    fn now(&self) -> Ms {
        now_unix_ms() - self.start
    }

    fn lane(&self, action: Action) -> Lane {
        match action {
            Action::StopAgent(_) | Action::StartAgent(_) => Lane::Agents,
            Action::BreakChannel(_) | Action::MendChannel(_) | Action::Flood | Action::EndFlood => {
                Lane::Outside
            }
            _ if action.monitor().is_none() || self.plan.needs_cluster(action) => Lane::Cluster,
            _ => Lane::Outside,
        }
    }

    async fn run(&self, lane: Lane, mut act: impl AsyncFnMut(Action)) {
        for event in self.plan.events.iter().filter(|it| self.lane(it.action) == lane) {
            sleep(Duration::from_millis(event.at.saturating_sub(self.now()))).await;
            let at = self.now();
            act(event.action).await;
            self.events.borrow_mut().push(Event { at, done: self.now(), action: event.action });
        }
    }

    fn story(&self) -> Story {
        let mut events = self.events.borrow().clone();
        events.sort_by_key(|event| event.at);
        Story { monitors: self.plan.monitors.clone(), events }
    }
}

/// Panics at a violation. Returns how many outages had to be notified or escalated.
pub async fn play(plan: &Story, interval: Ms) -> usize {
    needs::namespaces();
    let mut site = Site::builder()
        .nodes(3)
        .programs(ALERTING)
        .programs(&[BlackboxExporter])
        .real_timers()
        .start()
        .await;
    let sources = Sources::new(plan);
    let inboxes = Inboxes::start().await;
    let sites = sources.serve_sites(plan).await;
    let mut cluster = RunningNodes::take_from(&mut site);
    routing::declare(&cluster, &inboxes, interval).await;
    let n_series = flood::declare(&cluster).await;
    let mut agents = enrol_agents(plan, &cluster, site.dir()).await;
    let mut rules = Rules::declare(plan, &cluster, &sources, &sites, interval).await;
    let mut estate = Estate::declare(plan, &cluster, sites).await;
    rules.wait_until_evaluated(&cluster).await;

    let recorder = Recorder { plan, start: now_unix_ms(), events: RefCell::default() };
    let in_cluster = recorder.run(Lane::Cluster, async |action| match action {
        Action::StopNode(node) => cluster.stop(&[node]).await,
        Action::StartNode(node) => cluster.start(&[node]).await,
        Action::Damage(node, damage) => cluster.damage(node, damage),
        Action::StepClock(node) => cluster.step_clock(node, 2 * clock::DAY_S),
        Action::ReturnClock(node) => cluster.step_clock(node, 0),
        Action::StopCluster => cluster.stop(&[0, 1, 2]).await,
        Action::LoseQuorum => cluster.lose_quorum().await,
        Action::StartCluster | Action::RegainQuorum => cluster.start_stopped().await,
        Action::BackUp => cluster.back_up().await,
        Action::RestoreBackup => cluster.restore().await,
        Action::EditRule(monitor) => rules.edit(&cluster, monitor).await,
        edit if edit.monitor().is_none() => routing::edit(&cluster, edit).await,
        request => estate.act(&cluster, request).await,
    });
    let of_agents = recorder.run(Lane::Agents, async |action| match action {
        Action::StopAgent(agent) => agents[agent].stop().await,
        Action::StartAgent(agent) => agents[agent].start(),
        _ => unreachable!("{action:?}"),
    });
    let outside = recorder.run(Lane::Outside, async |action| match action {
        Action::Flood => n_series.send(2 * flood::LIMIT).unwrap(),
        Action::EndFlood => n_series.send(1).unwrap(),
        Action::BreakChannel(project) => inboxes.respond_with(Receiver::Team(project), 503),
        Action::MendChannel(project) => inboxes.respond_with(Receiver::Team(project), 200),
        _ => {
            let monitor = action.monitor().unwrap();
            let Kind::Check { agent } = plan.monitors[monitor].kind else {
                return sources.act(action);
            };
            let name = estate::name(plan, monitor);
            let fails = action == Action::Fail(monitor);
            agent::set_check(&agent::home(site.dir(), agent), &name, fails);
        }
    });
    tokio::join!(Box::pin(in_cluster), of_agents, outside);

    let story = recorder.story();
    let (messages, verdict) = listen(&recorder, &story, &inboxes, interval).await;
    drop((agents, cluster));
    let Verdict { violations, demanded } = verdict;
    let events = story.events.len();
    let count = messages.len();
    println!("{events} events, {count} messages, {demanded} outages that had to be notified");
    if !violations.is_empty() {
        let kept = keep(site.dir(), &recorder, &messages, &inboxes);
        let all: Vec<String> = violations.iter().map(|it| it.explain(&story, &messages)).collect();
        panic!(
            "{}\n\n{} violations; the logs are in {}",
            all.join("\n\n"),
            all.len(),
            kept.display()
        );
    }
    demanded
}

/// Listens for as long as a late "firing" may take, and then until nothing more is due.
async fn listen(
    recorder: &Recorder<'_>,
    story: &Story,
    inboxes: &Inboxes,
    interval: Ms,
) -> (Vec<Message>, Verdict) {
    let tolerances = tolerances(story, interval);
    loop {
        let now = recorder.now();
        let messages = inboxes.read(recorder.start);
        let verdict = judge(story, &messages, &tolerances);
        let is_final = now >= story.end() + tolerances.resolve
            && verdict.violations.iter().all(|it| it.at <= now);
        if is_final || now >= tolerances.settled_at(story) {
            return (messages, verdict);
        }
        sleep(Duration::from_secs(1)).await;
    }
}

/// Copies the logs, and writes the story and the inbox beside them.
fn keep(dir: &Path, recorder: &Recorder<'_>, messages: &[Message], inboxes: &Inboxes) -> PathBuf {
    let kept = std::env::temp_dir().join(format!("watchkeep-story-{}", recorder.start));
    fs::create_dir_all(&kept).unwrap();
    for home in fs::read_dir(dir).unwrap().flatten() {
        let name = home.file_name().into_string().unwrap();
        let _ = fs::copy(home.path().join("log"), kept.join(format!("{name}.log")));
        for log in fs::read_dir(home.path().join("data/logs")).into_iter().flatten().flatten() {
            let _ =
                fs::copy(log.path(), kept.join(format!("{name}-{}", log.file_name().display())));
        }
    }
    let events = recorder.story().events.into_iter().map(|it| (it.at, it.to_string()));
    let mut lines: Vec<_> =
        events.chain(messages.iter().map(|it| (it.at, it.to_string()))).collect();
    lines.sort_by_key(|(at, _)| *at);
    let start = format!("time 0 is {}", watchkeep_model::UnixMs(recorder.start));
    let text = lines.into_iter().fold(start, |text, (_, line)| text + "\n" + &line);
    fs::write(kept.join("story.txt"), text).unwrap();
    fs::write(kept.join("inbox.json"), serde_json::to_vec(&inboxes.webhooks()).unwrap()).unwrap();
    kept
}
