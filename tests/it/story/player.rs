//! Plays a story in real time, notes when each event took place, and has the inbox judged.

use super::{
    agent::{self, Agent},
    cluster::RunningNodes,
    estate::{self, CHECK_DELAY, Estate, GROUP_INTERVAL, GROUP_WAIT, STEP},
    inbox,
};
use crate::harness::{
    needs,
    network::SERVER,
    site::{
        Site,
        program::{ALERTING, Program::BlackboxExporter},
    },
};
use axum::{Router, extract, http::StatusCode, routing::get};
use std::{
    cell::RefCell,
    collections::HashSet,
    fs,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::{net::TcpListener, time::sleep};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_demo::inbox::Inbox;
use watchkeep_story::{
    Action, Event, Kind, Message, Ms, RuleTimes, Story, Tolerances, Verdict, judge,
};

/// For a machine that is busy with other tests.
const MARGIN: Ms = 8_000;
const ALL_NODES: [usize; 3] = [0, 1, 2];

/// `interval` is that of scrapes and of evaluations.
fn tolerances(story: &Story, interval: Ms) -> Tolerances {
    let evaluated = 2 * interval;
    let sent = evaluated + GROUP_WAIT + GROUP_INTERVAL + MARGIN;
    // In a cluster with dependencies, an Alertmanager that has started waits for Prometheus to resend.
    let events = story.events.iter().map(|it| it.action);
    let mut later = events.skip_while(|it| !matches!(it, Action::AddDependency { .. }));
    let start_delay =
        if later.any(|it| it == Action::StartCluster) { 65_000 + interval } else { 0 };
    Tolerances {
        site: RuleTimes::default(),
        check: RuleTimes { delay: CHECK_DELAY + interval, hold: 0 },
        job: RuleTimes { delay: 0, hold: 3 * interval + GROUP_WAIT.max(GROUP_INTERVAL) },
        dependency: RuleTimes { delay: 60_000, hold: 180_000 },
        step: STEP,
        // Prometheus takes new targets every five seconds.
        apply: 5_000 + MARGIN,
        notice: evaluated + MARGIN,
        notify: sent,
        resolve: sent,
        failover: 10_000,
        cluster_start: 10_000 + 2 * evaluated + MARGIN + start_delay,
        agent_start: evaluated + MARGIN,
        // A node without a quorum says so after a minute.
        self_alert: 50_000,
    }
}

/// The names of the sites that fail.
type Failing = Arc<Mutex<HashSet<String>>>;

async fn serve_sites(failing: Failing) -> String {
    let listener = TcpListener::bind(format!("{SERVER}:0")).await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let respond = move |extract::Path(name): extract::Path<String>| {
        let fails = failing.lock().unwrap().contains(&name);
        async move { if fails { StatusCode::SERVICE_UNAVAILABLE } else { StatusCode::OK } }
    };
    tokio::spawn(axum::serve(listener, Router::new().route("/{name}", get(respond))).into_future());
    url
}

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
    let failing = Failing::default();
    let sites = serve_sites(failing.clone()).await;
    let mut cluster = RunningNodes::take_from(&mut site);
    estate::declare_routing(&cluster, &site.inbox, interval).await;
    let mut agents = enrol_agents(plan, &cluster, site.dir()).await;
    let mut estate = Estate::declare(plan, &cluster, sites).await;

    let recorder = Recorder { plan, start: now_unix_ms(), events: RefCell::default() };
    let in_cluster = recorder.run(Lane::Cluster, async |action| match action {
        Action::StopNode(node) => cluster.stop(&[node]).await,
        Action::StartNode(node) => cluster.start(&[node]).await,
        Action::StopCluster => cluster.stop(&ALL_NODES).await,
        Action::StartCluster => cluster.start(&ALL_NODES).await,
        request => estate.act(&cluster, request).await,
    });
    let of_agents = recorder.run(Lane::Agents, async |action| match action {
        Action::StopAgent(agent) => agents[agent].stop().await,
        Action::StartAgent(agent) => agents[agent].start(),
        _ => unreachable!("{action:?}"),
    });
    let outside = recorder.run(Lane::Outside, async |action| {
        let monitor = action.monitor().unwrap();
        let (name, fails) = (estate::name(plan, monitor), action == Action::Fail(monitor));
        match plan.monitors[monitor].kind {
            Kind::Check { agent } => {
                agent::set_check(&agent::home(site.dir(), agent), &name, fails)
            }
            _ if fails => _ = failing.lock().unwrap().insert(name),
            _ => _ = failing.lock().unwrap().remove(&name),
        }
    });
    tokio::join!(Box::pin(in_cluster), of_agents, outside);

    let story = recorder.story();
    let (messages, verdict) = listen(&recorder, &story, &site.inbox, interval).await;
    drop((agents, cluster));
    let Verdict { violations, demanded } = verdict;
    let (events, count) = (story.events.len(), messages.len());
    println!("{events} events, {count} messages, {demanded} outages that had to be notified");
    if !violations.is_empty() {
        let kept = keep(site.dir(), &recorder, &messages, &site.inbox);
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
    inbox: &Inbox,
    interval: Ms,
) -> (Vec<Message>, Verdict) {
    let tolerances = tolerances(story, interval);
    loop {
        let (now, messages) = (recorder.now(), inbox::read(inbox, recorder.start));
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
fn keep(dir: &Path, recorder: &Recorder<'_>, messages: &[Message], inbox: &Inbox) -> PathBuf {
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
    fs::write(kept.join("inbox.json"), serde_json::to_vec(&inbox.messages(0)).unwrap()).unwrap();
    kept
}
