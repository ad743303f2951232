//! `install --ssh`, `--cluster` and `--online`: from bare machines to running nodes.

use super::{
    Inspection, InstallArgs, OWN_EXE,
    machine::Machine,
    plan, ports,
    progress::{self, NodeState, Progress},
    setup::{Setup, usable_proxy},
    step::Step,
};
use crate::{
    Common,
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    ssh::{Logins, OwnBinary, targets},
    token::NEW_NODE_NOTE,
};
use anyhow::anyhow;
use futures_util::future::join_all;
use serde_json::json;
use std::{
    path::Path,
    time::{Duration, Instant},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_bundle::{build::ServerUrl, embed};
use watchkeep_peer::token::{FormationToken, Token};

const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// Between two lines about one machine.
const LINE_INTERVAL: Duration = Duration::from_secs(6);
/// How long nodes may wait for each other and for their programs, while no download advances.
const TIMEOUT: Duration = Duration::from_mins(10);

/// A machine that has been inspected.
pub(super) type Node<'a> = (&'a Machine, &'a Inspection);

pub(super) async fn install(common: &Common, args: &InstallArgs) -> Outcome {
    let machines = machines(args).await?;
    let setup = setup(common, args, &machines)?;
    let token = given_token(args, &setup)?;
    let outcome = install_on(common, args.dry_run, &machines, (&setup, token)).await;
    join_all(machines.into_iter().map(Machine::close)).await;
    outcome
}

async fn machines(args: &InstallArgs) -> Result<Vec<Machine>, Stop> {
    if args.ssh.is_empty() {
        let name = rustix::system::uname().nodename().to_string_lossy().into_owned();
        return all(vec![Machine::local(name)], UNCHANGED);
    }
    let targets = targets::all(&args.ssh, None)?;
    let logins = Logins::new(args.accept_new_keys);
    all(join_all(targets.iter().map(|it| Machine::at(it, &logins))).await, UNCHANGED)
}

pub(super) const UNCHANGED: &str = "nothing was changed";
pub(super) const CONTINUE: &str = "the same command continues from here";

/// The results of all machines, or the errors of all that failed.
pub(super) fn all<T>(results: Vec<Result<T, String>>, advice: &str) -> Result<Vec<T>, Stop> {
    let errors: Vec<&str> =
        results.iter().filter_map(|it| it.as_ref().err()).map(String::as_str).collect();
    if !errors.is_empty() {
        return Err(Stop::Failed(anyhow!("{}\n{advice}", errors.join("\n"))));
    }
    Ok(results.into_iter().flatten().collect())
}

fn setup(common: &Common, args: &InstallArgs, machines: &[Machine]) -> Result<Setup, Stop> {
    let mut cluster = args.cluster.clone();
    if cluster.is_empty() {
        cluster.extend(machines.iter().map(|it| it.name.clone()));
    }
    if !args.ssh.is_empty() && cluster.len() != machines.len() {
        return Err(Stop::Usage("--cluster needs one entry for each machine of --ssh".into()));
    }
    let mirror = args.mirror.clone().or_else(|| std::env::var("WATCHKEEP_MIRROR").ok());
    let mirror = mirror.filter(|url| args.online && !url.is_empty());
    for (name, url) in [("mirror", &mirror), ("proxy", &args.proxy)] {
        if let Some(Err(error)) = url.clone().map(ServerUrl::try_from) {
            return Err(Stop::Usage(format!("the {name}: {error}")));
        }
    }
    let uses_env = args.online && mirror.is_none() && args.proxy.is_none();
    Ok(Setup {
        cluster: if cluster.len() > 1 { cluster } else { Vec::new() },
        data_dir: common.data_dir.as_ref().map(std::path::absolute).transpose()?,
        is_online: args.online,
        mirror,
        proxy: args.proxy.clone(),
        env_proxy: if uses_env { env_proxy(machines) } else { None },
        without: args.without.clone(),
    })
}

fn env_proxy(machines: &[Machine]) -> Option<String> {
    let read =
        |name: &'static str| Some((name, std::env::var(name).ok().filter(|it| !it.is_empty())?));
    let (name, text) =
        ["HTTPS_PROXY", "https_proxy", "ALL_PROXY", "all_proxy"].into_iter().find_map(read)?;
    let proxy = usable_proxy(&text, machines.iter().any(|it| !it.is_local));
    if let Err(reason) = &proxy {
        output::note(&format!("warning: {name} is not used, since {reason}; --proxy sets one"));
    }
    proxy.ok()
}

fn given_token(args: &InstallArgs, setup: &Setup) -> Result<Option<String>, Stop> {
    let Some(file) = &args.token_file else {
        if args.ssh.is_empty() && !setup.cluster.is_empty() {
            return Err(Stop::Usage(
                "`--cluster` needs `--token-file`, with the same token on every machine: \
                 `watchkeep token new --formation` makes one"
                    .into(),
            ));
        }
        return Ok(None);
    };
    let text = Token::read_text(file)?;
    Ok(Some(text.expose().trim().to_owned()))
}

async fn install_on(
    common: &Common,
    is_dry_run: bool,
    machines: &[Machine],
    (setup, token): (&Setup, Option<String>),
) -> Outcome {
    let is_complete = machines.len() >= setup.cluster.len();
    if is_complete && lacks_programs(machines, setup).await? {
        let bare = Inspection::default();
        let named: Vec<_> = machines.iter().map(|it| (it.name.as_str(), &bare)).collect();
        return print_checks(common, &named, &[plan::NO_PROGRAMS.into()]);
    }
    let binary = OwnBinary::read(|file| Ok(file.metadata()?.len()))?;
    all(join_all(machines.iter().map(|it| it.prepare(&binary))).await, UNCHANGED)?;
    let inspections = all(join_all(machines.iter().map(|it| inspect(it, setup))).await, UNCHANGED)?;
    let nodes: Vec<Node<'_>> = machines.iter().zip(&inspections).collect();
    let named: Vec<_> = nodes.iter().map(|(machine, it)| (machine.name.as_str(), *it)).collect();
    let mut problems = plan::problems(&named, is_complete);
    if nodes.len() > 1 {
        problems.extend(ports::check(&nodes).await?);
    }
    if !problems.is_empty() {
        return print_checks(common, &named, &problems);
    }
    for (machine, it) in &nodes {
        it.warnings
            .iter()
            .chain(&it.network_problems)
            .chain(it.port_warnings.iter().filter(|_| !is_complete))
            .for_each(|it| machine.show(&format!("warning: {it}")));
        machine.show(if it.membership.is_some() {
            "is a member already"
        } else {
            "passed the checks"
        });
    }
    if is_dry_run {
        return print_checks(common, &named, &[]);
    }

    let (members, others): (Vec<Node<'_>>, Vec<Node<'_>>) =
        nodes.iter().partition(|(_, it)| it.membership.is_some());
    start(&members, setup, None).await?;
    if !others.is_empty() {
        let token = match token {
            None if !setup.cluster.is_empty() => Some(new_token(&members, &others).await?),
            given => given,
        };
        start(&others, setup, token).await?;
        if !members.is_empty() {
            output::note(NEW_NODE_NOTE);
        }
    }
    let states = wait_until_ready(&nodes, is_complete).await?;
    if !is_complete {
        ports::check_running(nodes[0], &states[0]).await?;
    }
    print_result(common, &states, &inspections[0]).await
}

/// Whether it is clear before any upload that the nodes would have no programs.
async fn lacks_programs(machines: &[Machine], setup: &Setup) -> Result<bool, Stop> {
    if setup.is_online || embed::of(Path::new(OWN_EXE))?.is_some() {
        return Ok(false);
    }
    let bare = all(join_all(machines.iter().map(|it| it.is_bare(setup))).await, UNCHANGED)?;
    Ok(!bare.contains(&false))
}

fn print_checks(common: &Common, machines: &[plan::Machine<'_>], problems: &[String]) -> Outcome {
    if common.output == Format::Json {
        let machine = |(name, it): &plan::Machine<'_>| json!({"name": name, "member": it.membership.is_some(), "warnings": it.warnings});
        let machines: Vec<_> = machines.iter().map(machine).collect();
        output::json(&json!({"machines": machines, "problems": problems}))?;
    }
    problems.iter().for_each(|it| output::note(it));
    output::note(UNCHANGED);
    Ok(if problems.is_empty() { Exit::Done } else { Exit::Problems })
}

async fn inspect(machine: &Machine, setup: &Setup) -> Result<Inspection, String> {
    let found: Inspection = machine.run(&Step::Inspect(setup.clone())).await?;
    Ok(Inspection { clock_ms: found.clock_ms - now_unix_ms().cast_signed(), ..found })
}

async fn start(nodes: &[Node<'_>], setup: &Setup, token: Option<String>) -> Result<(), Stop> {
    let step = Step::Install { setup: setup.clone(), token };
    let start = async |(machine, _): &Node<'_>| {
        machine
            .run::<()>(&step)
            .await
            .inspect(|()| machine.show("the service runs, and starts at boot"))
    };
    all(join_all(nodes.iter().map(start)).await, CONTINUE).map(drop)
}

/// A token of the cluster that exists, or else a formation token. That of an interrupted run is used again, since its
/// machines may form the cluster at any moment.
async fn new_token(members: &[Node<'_>], others: &[Node<'_>]) -> Result<String, Stop> {
    if members.is_empty() {
        let earlier = others.iter().find_map(|(_, it)| it.formation_token.clone());
        return Ok(earlier.unwrap_or(FormationToken::mint()?.reveal().expose().clone()));
    }
    let mut errors = Vec::new();
    for (machine, it) in members {
        match machine
            .run(&Step::NewToken { data_dir: it.data_dir.clone(), uses: others.len() })
            .await
        {
            Ok(token) => return Ok(token),
            Err(error) => errors.push(error),
        }
    }
    Err(Stop::Failed(anyhow!(
        "{}\nNo machine can join without a majority of the members. If most are lost, run `watchkeep recover` first",
        errors.join("\n")
    )))
}

async fn wait_until_ready(nodes: &[Node<'_>], is_complete: bool) -> Result<Vec<NodeState>, Stop> {
    let mut deadline = Instant::now() + TIMEOUT;
    let mut lines: Vec<Option<(String, Instant)>> = vec![None; nodes.len()];
    loop {
        let state = async |(machine, it): &Node<'_>| {
            machine.run(&Step::State { data_dir: it.data_dir.clone() }).await
        };
        let states: Vec<NodeState> = all(join_all(nodes.iter().map(state)).await, CONTINUE)?;
        let mut waiting = Vec::new();
        for (((machine, it), state), line) in nodes.iter().zip(&states).zip(&mut lines) {
            let progress =
                if is_complete { progress::of(state, it) } else { progress::of_cluster(state, it) };
            let text = match &progress {
                Progress::Failed(error) => {
                    return Err(anyhow!("{}: {error}\n{CONTINUE}", machine.name).into());
                }
                Progress::Waiting(text) | Progress::Downloading(text) => {
                    waiting.push(format!("{}: {text}", machine.name));
                    text
                }
                Progress::Ready => "ready",
            };
            let is_due =
                |at: &Instant| progress == Progress::Ready || at.elapsed() >= LINE_INTERVAL;
            if line.as_ref().is_none_or(|(last, at)| last != text && is_due(at)) {
                machine.show(text);
                *line = Some((text.to_owned(), Instant::now()));
                if matches!(progress, Progress::Downloading(_)) {
                    deadline = Instant::now() + TIMEOUT;
                }
            }
        }
        if waiting.is_empty() {
            return Ok(states);
        }
        if Instant::now() >= deadline {
            let advice = "the nodes go on trying, and `watchkeep status` shows why they wait";
            return Err(
                anyhow!("not ready after ten minutes\n{}\n{advice}", waiting.join("\n")).into()
            );
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

async fn print_result(common: &Common, states: &[NodeState], first: &Inspection) -> Outcome {
    let mut url = "";
    let mut password = None;
    let admin = &first.admin;
    for state in states {
        if let NodeState::Serving { portal, first_password, .. } = state {
            (url, password) = (portal, password.or(first_password.as_deref()));
        }
    }
    for (program, message) in states[0].failed_downloads() {
        output::note(&format!("warning: the cluster runs without {program}, which {message}"));
    }
    if !ports::reaches(url).await {
        output::note(&format!(
            "warning: the portal cannot be reached from here. If the nodes' firewall blocks it, run on each as root: `{}`",
            first.firewall_command
        ));
    }
    if states[0].faults().iter().any(|it| it.code != "WK-3021") {
        output::note("warning: the cluster has faults; `watchkeep status` on a node shows them");
    }
    if common.output == Format::Json {
        output::json(&json!({"portal": url, "user": admin, "password": password}))?;
        return Ok(Exit::Done);
    }
    let sign_in =
        password.map(|it| format!("\n  user     {admin}\n  password {it}")).unwrap_or_default();
    output::line(&format!("\nThe cluster is running.\n  portal   {url}{sign_in}"))?;
    Ok(Exit::Done)
}
