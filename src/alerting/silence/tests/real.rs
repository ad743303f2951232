//! Three real Alertmanagers that gossip.

use super::super::{
    DeclaredSilence, RemoteSilence,
    remote::PATH,
    sync::{Alertmanagers, Syncer, read},
};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{Request, Response};
use serde_json::json;
use std::{
    collections::BTreeMap,
    net::{IpAddr, SocketAddr, TcpListener},
    path::PathBuf,
    process::{self, Child, Stdio},
    sync::Arc,
    time::{Duration, Instant},
};
use tempfile::TempDir;
use watchkeep_base::{
    atomic_file, clock::now_unix_ms, http_client::RequestError, shutdown::Shutdown,
};
use watchkeep_model::{Kind, NodeId, UnixMs, label::Labels, resource::Key, wall_clock};
use watchkeep_peer::testing::own_loopback;
use watchkeep_store::{
    Store,
    command::{Change, Command},
    testing::{self, PATIENCE},
};
use watchkeep_task::{Runner, TaskHealth, TaskSpec};

/// The binary, and the bind mounts (source, target) that it needs.
struct Program {
    path: PathBuf,
    binds: Vec<(PathBuf, PathBuf)>,
}

fn program() -> Program {
    let mut installed = watchkeep_bundle::unpacked::component("alertmanager");
    let path = installed.programs.remove("alertmanager").unwrap();
    let binds: Vec<_> =
        installed.binds.into_iter().map(|bind| (bind.source, bind.target)).collect();
    if !binds.is_empty() && !rustix::process::geteuid().is_root() {
        watchkeep_base::testing::skip(
            "root, for the mount namespace of this build of Alertmanager",
        );
    }
    Program { path, binds }
}

impl Program {
    /// A command that runs it with its bind mounts, in a private mount namespace.
    #[expect(clippy::disallowed_methods, reason = "a test; there is no supervisor here")]
    fn command(&self) -> process::Command {
        if self.binds.is_empty() {
            return process::Command::new(&self.path);
        }
        let mut script = String::from("set -e\n");
        for (source, target) in &self.binds {
            let source = source.display();
            let target = target.display();
            script.push_str(&format!(
                "[ -d {target} ] || {{ mount -t tmpfs none /usr/share; mkdir -p {target}; }}\n\
                 mount --bind {source} {target}\n"
            ));
        }
        script.push_str("exec \"$0\" \"$@\"\n");
        let mut command = process::Command::new("unshare");
        command.args(["--mount", "sh", "-c", &script]).arg(&self.path);
        command
    }
}

struct Three {
    dir: TempDir,
    program: Program,
    /// A loopback address of their own, so that nothing else takes their ports.
    address: IpAddr,
    /// Web and gossip ports by node, from 0.
    ports: Vec<(u16, u16)>,
    running: Vec<Child>,
    client: reqwest::Client,
}

impl Drop for Three {
    fn drop(&mut self) {
        self.kill();
    }
}

impl Three {
    fn start() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let program = program();
        let config = "route: {receiver: none}\nreceivers: [{name: none}]\n";
        atomic_file::write(&dir.path().join("am.yml"), config.as_bytes(), 0o644).unwrap();
        let address = own_loopback();
        let free = || TcpListener::bind((address, 0)).unwrap();
        let held: Vec<_> = (0..6).map(|_| free()).collect();
        let port = |n: usize| held[n].local_addr().unwrap().port();
        let ports = (0..3).map(|n| (port(n), port(n + 3))).collect();
        drop(held);
        let _ = rustls::crypto::ring::default_provider().install_default();
        let client = reqwest::Client::builder().no_proxy().build().unwrap();
        let mut three = Self { dir, program, address, ports, running: Vec::new(), client };
        three.run();
        three
    }

    fn run(&mut self) {
        let address = self.address;
        for (n, (web, gossip)) in self.ports.iter().enumerate() {
            let mut command = self.program.command();
            command
                .arg(format!("--config.file={}", self.dir.path().join("am.yml").display()))
                .arg(format!("--storage.path={}", self.data(n).display()))
                .arg(format!("--web.listen-address={address}:{web}"))
                .arg(format!("--cluster.listen-address={address}:{gossip}"))
                .arg(format!("--cluster.advertise-address={address}:{gossip}"))
                .stdout(Stdio::null())
                .stderr(Stdio::null());
            for (_, peer) in self.ports.iter().filter(|(other, _)| other != web) {
                command.arg(format!("--cluster.peer={address}:{peer}"));
            }
            self.running.push(command.spawn().unwrap());
        }
    }

    fn data(&self, n: usize) -> PathBuf {
        self.dir.path().join(format!("data{n}"))
    }

    /// SIGKILL.
    fn kill(&mut self) {
        for mut child in self.running.drain(..) {
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    fn handle(&self) -> Arc<Handle> {
        let web = self.ports.iter().map(|(web, _)| (self.address, *web).into()).collect();
        Arc::new(Handle { web, client: self.client.clone() })
    }
}

struct Handle {
    web: Vec<SocketAddr>,
    client: reqwest::Client,
}

impl Alertmanagers for Handle {
    fn nodes(&self) -> Vec<NodeId> {
        (1..=self.web.len() as u64).map(NodeId).collect()
    }

    fn send(
        &self,
        node: NodeId,
        request: Request<Bytes>,
    ) -> BoxFuture<'_, Result<Response<Bytes>, RequestError>> {
        let (parts, body) = request.into_parts();
        let address = self.web[usize::try_from(node.0).unwrap() - 1];
        let url = format!("http://{address}{}", parts.uri);
        Box::pin(async move {
            let sent = self.client.request(parts.method, url).headers(parts.headers).body(body);
            let response = sent.send().await.map_err(RequestError::new)?;
            let status = response.status();
            let body = response.bytes().await.map_err(RequestError::new)?;
            Ok(Response::builder().status(status).body(body).unwrap())
        })
    }
}

/// Waits until every Alertmanager has exactly these unexpired silences of ours: name, comment, end.
async fn all_have(handle: &Handle, wanted: &[(&str, &str, UnixMs)]) -> Vec<RemoteSilence> {
    let until = Instant::now() + PATIENCE;
    loop {
        let instances = read(handle).await;
        let ours = |held: &&RemoteSilence| held.is_alive() && held.object().is_some();
        let has = |all: &[RemoteSilence]| {
            let mut unexpired: Vec<_> = all
                .iter()
                .filter(ours)
                .map(|held| (held.object().unwrap(), held.ends_at, held.comment.as_str()))
                .collect();
            unexpired.sort();
            unexpired.len() == wanted.len()
                && unexpired.iter().zip(wanted).all(|(is, (name, comment, ends))| {
                    is.0 == *name && is.1 == *ends && is.2.starts_with(comment)
                })
        };
        if instances.len() == 3 && instances.iter().all(|instance| has(&instance.held)) {
            return instances[0].held.iter().filter(ours).cloned().collect();
        }
        assert!(Instant::now() < until, "{wanted:?}: {instances:#?}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

async fn write(store: &Store, change: Change) {
    let mut request = [0_u8; 16];
    getrandom::fill(&mut request).unwrap();
    let command = Command {
        request: u128::from_ne_bytes(request),
        actor: "ann".into(),
        why: String::new(),
        at: UnixMs(now_unix_ms()),
        preconditions: Vec::new(),
        changes: vec![change],
    };
    store.write(command, testing::PATIENCE).await.unwrap();
}

fn silence(name: &str, comment: &str, ends: UnixMs) -> Change {
    let spec = json!({"matchers": [{"name": "project", "value": "shop"}], "comment": comment,
                      "startsAt": "2026-01-01T00:00:00Z", "endsAt": ends.to_string()});
    Change::Put { kind: Kind::Silence, name: name.parse().unwrap(), labels: Labels::new(), spec }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the real programs: run scripts/test"]
async fn a_declared_silence_survives_the_loss_of_every_alertmanager_and_all_their_data() {
    let mut three = Three::start();
    let dir = tempfile::tempdir().unwrap();
    let store = testing::single(dir.path()).await;
    let handle = three.handle();
    let shutdown = Shutdown::new();
    let syncer = Syncer { store: store.clone(), alertmanagers: handle.clone() };
    let runner = Runner::new(TaskHealth::default(), shutdown.clone());
    runner.spawn(TaskSpec::every_node("silences"), syncer);
    let ends = UnixMs(now_unix_ms() + 3_600_000);

    write(&store, silence("work", "planned", ends)).await;
    all_have(&handle, &[("work", "planned", ends)]).await;

    // Extended and reworded: still one, everywhere.
    let later = UnixMs(ends.0 + 3_600_000);
    write(&store, silence("work", "takes longer", later)).await;
    all_have(&handle, &[("work", "takes longer", later)]).await;

    // Expired directly in Alertmanager: it is declared, so it comes back.
    let held = all_have(&handle, &[("work", "takes longer", later)]).await;
    let path = super::super::remote::path_of(&held[0].id);
    let end = Request::delete(path).body(Bytes::new()).unwrap();
    assert!(handle.send(NodeId(2), end).await.unwrap().status().is_success());
    // One may still show the old silence until gossip reaches it.
    let is_back = async {
        while all_have(&handle, &[("work", "takes longer", later)]).await[0].id == held[0].id {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    tokio::time::timeout(PATIENCE, is_back).await.expect("a new one in its place");

    // All three killed, their data deleted.
    three.kill();
    for n in 0..3 {
        std::fs::remove_dir_all(three.data(n)).unwrap();
    }
    three.run();
    all_have(&handle, &[("work", "takes longer", later)]).await;

    // A foreign silence is left alone; ours is expired when its object is deleted.
    let foreign = json!({"matchers": [{"name": "a", "value": "b", "isRegex": false}],
                         "startsAt": "2026-01-01T00:00:00Z", "endsAt": later.to_string(),
                         "createdBy": "bob", "comment": "by hand"});
    let post = Request::post(PATH)
        .header("content-type", "application/json")
        .body(serde_json::to_vec(&foreign).unwrap().into())
        .unwrap();
    assert!(handle.send(NodeId(1), post).await.unwrap().status().is_success());
    let key = Key { kind: Kind::Silence, name: "work".parse().unwrap() };
    write(&store, Change::Delete(key)).await;
    all_have(&handle, &[]).await;
    let alive = read(&*handle).await[0].held.iter().filter(|held| held.is_alive()).count();
    assert_eq!(alive, 1);
    assert!(DeclaredSilence::all(&store.state()).is_empty());
    shutdown.cancel();
    runner.stopped().await;
}

/// Posts an alert for each `project/job/instance`, and returns those that Alertmanager does not silence.
async fn unsilenced(handle: &Handle, alerts: &[&str]) -> Vec<String> {
    let alert = |text: &&str| {
        let pairs = ["project", "job", "instance"].into_iter().zip(text.split('/'));
        let labels = pairs.chain([("alertname", *text)]).filter(|(_, value)| !value.is_empty());
        json!({"labels": labels.collect::<BTreeMap<_, _>>()})
    };
    let body = serde_json::to_vec(&alerts.iter().map(alert).collect::<Vec<_>>()).unwrap();
    let post = Request::post("/api/v2/alerts").header("content-type", "application/json");
    assert!(
        handle
            .send(NodeId(1), post.body(body.into()).unwrap())
            .await
            .unwrap()
            .status()
            .is_success()
    );
    let get = Request::get("/api/v2/alerts?silenced=false").body(Bytes::new()).unwrap();
    let response = handle.send(NodeId(1), get).await.unwrap();
    let active: Vec<serde_json::Value> = serde_json::from_slice(response.body()).unwrap();
    let name =
        |alert: &serde_json::Value| alert["labels"]["alertname"].as_str().unwrap().to_owned();
    let mut names: Vec<String> = active.iter().map(name).collect();
    names.sort();
    names
}

/// Waits until every Alertmanager has these numbers of active and pending silences.
async fn wait_for_silences(handle: &Handle, active: usize, pending: usize) {
    let until = Instant::now() + PATIENCE;
    loop {
        let instances = read(handle).await;
        let count = |held: &[RemoteSilence], state: &str| {
            held.iter().filter(|it| it.status.state == state).count()
        };
        let has = |held: &[RemoteSilence]| {
            (count(held, "active"), count(held, "pending")) == (active, pending)
        };
        if instances.len() == 3 && instances.iter().all(|instance| has(&instance.held)) {
            return;
        }
        assert!(Instant::now() < until, "{active} active, {pending} pending: {instances:#?}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the real programs: run scripts/test"]
async fn a_maintenance_silences_exactly_its_monitors_and_posts_its_next_windows_ahead() {
    let three = Three::start();
    let dir = tempfile::tempdir().unwrap();
    let store = testing::single(dir.path()).await;
    let handle = three.handle();
    let put = async |kind, name: &str, spec| {
        write(
            &store,
            Change::Put { kind, name: name.parse().unwrap(), labels: Labels::new(), spec },
        )
        .await;
    };
    for project in ["shop", "bank"] {
        put(Kind::Project, project, json!({})).await;
    }
    for (name, project, job, targets) in [
        ("machines", "shop", "node", json!(["a:9100", "b:9100"])),
        ("pings", "shop", "ping", json!(["a", "b"])),
        ("foreign", "bank", "ping", json!(["a"])),
    ] {
        put(Kind::Target, name, json!({"job": job, "project": project, "targets": targets})).await;
    }
    let days = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
    let starts = wall_clock::rfc3339(UnixMs(now_unix_ms()), None).replace('Z', "");
    let mut spec = json!({"project": "shop", "monitors": ["a:9100"], "starts": starts,
        "duration": "1h", "repeat": {"weekdays": days}});
    put(Kind::Maintenance, "nightly", spec.clone()).await;
    // The first round posts them, which takes an Alertmanager that responds.
    wait_for_silences(&handle, 0, 0).await;
    let shutdown = Shutdown::new();
    let syncer = Syncer { store: store.clone(), alertmanagers: handle.clone() };
    let runner = Runner::new(TaskHealth::default(), shutdown.clone());
    runner.spawn(TaskSpec::every_node("silences"), syncer);

    wait_for_silences(&handle, 2, 4).await;
    let covered = ["shop//a:9100", "shop/node/a:9100", "shop/ping/a"];
    let others =
        ["bank/ping/a", "shop/node/a", "shop/node/b:9100", "shop/ping/a:9100", "shop/ping/b"];
    let all = [&covered[..], &others[..]].concat();
    assert_eq!(unsilenced(&handle, &all).await, others);

    spec["ended_early"] = json!([UnixMs(now_unix_ms())]);
    put(Kind::Maintenance, "nightly", spec).await;
    wait_for_silences(&handle, 0, 4).await;
    assert_eq!(unsilenced(&handle, &all).await.len(), all.len());
    shutdown.cancel();
    runner.stopped().await;
}
