//! Crashes and lost disks at every write of a formation.

use super::*;

/// Which node crashes at which step, and what happens to its disk.
#[derive(Debug, Clone, Copy)]
struct Death {
    of_proposer: bool,
    step: i64,
    wipes_disk: bool,
}

impl Death {
    fn victim(self) -> usize {
        usize::from(!self.of_proposer)
    }
}

/// Three running machines, sorted by ID, with the victim's crash armed.
async fn doomed(death: Death) -> (Vec<Machine>, Vec<Process>) {
    let mut machines = machines(3).await;
    machines.sort_by_key(Machine::id);
    let processes = start_all(&mut machines).await;
    processes[death.victim()].formation.negotiation.crash.arm(death.step);
    (machines, processes)
}

/// One node crashes and restarts while the others keep running. Returns whether the crash step was reached.
async fn one_dies(death: Death) -> bool {
    let (mut machines, mut processes) = doomed(death).await;
    let victim = processes.remove(death.victim());
    let dead = victim.dead();
    let victim_lives = async {
        let first_life = victim.formed_unless(&dead).await;
        drop(victim);
        if let Some(formed) = first_life {
            return formed;
        }
        let machine = &mut machines[death.victim()];
        if death.wipes_disk {
            machine.wipe();
        }
        let second_life = machine.start().await;
        let formed = second_life.formed().await;
        // Keep it up until the end of the test, since the others may still send requests.
        tokio::spawn(async move { timeout(LIMIT, second_life.power.cancelled()).await });
        formed
    };
    let others = join_all(processes.iter().map(Process::formed));
    let (formed, mut all) = tokio::join!(victim_lives, others);
    all.push(formed);
    assert_one_cluster(&all);
    dead.is_cancelled()
}

/// One node crashes, then all lose power and restart. Returns whether the crash step was reached.
async fn all_die(death: Death) -> bool {
    let (mut machines, mut processes) = doomed(death).await;
    let dead = processes[death.victim()].dead();
    let lives = processes.iter().map(|process| process.formed_unless(&dead));
    timeout(LIMIT, join_all(lives)).await.unwrap();
    processes.clear();
    let processes = start_all(&mut machines).await;
    assert_one_cluster(&join_all(processes.iter().map(Process::formed)).await);
    dead.is_cancelled()
}

/// Writes of a formation, each with a step before and one after it: key, proposal, commit,
/// cluster id, certificate.
const STEPS: i64 = 10;

fn deaths(steps: i64, wipes_disk: bool) -> impl Iterator<Item = Death> {
    (0..steps)
        .flat_map(|step| [true, false].map(|of_proposer| (step, of_proposer)))
        .map(move |(step, of_proposer)| Death { of_proposer, step, wipes_disk })
}

async fn count_deaths(
    lives: impl Iterator<Item = impl Future<Output = bool> + Send + 'static>,
) -> usize {
    let lives: Vec<_> = lives.map(tokio::spawn).collect();
    join_all(lives).await.into_iter().filter(|died| *died.as_ref().unwrap()).count()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn death_of_one_node_at_any_write_gives_exactly_one_cluster() {
    assert_eq!(count_deaths(deaths(STEPS + 1, false).map(one_dies)).await, 20);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn loss_of_power_at_any_write_gives_exactly_one_cluster() {
    assert_eq!(count_deaths(deaths(STEPS + 1, false).map(all_die)).await, 20);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_disk_lost_before_anybody_heard_of_a_commit_gives_one_cluster_with_the_new_node() {
    // A follower's first four steps come before its acknowledgement, so there is no commit yet.
    let followers = deaths(4, true).filter(|death| !death.of_proposer);
    // The proposer's first six come before it announces the commit.
    let proposers = deaths(6, true).filter(|death| death.of_proposer);
    assert_eq!(count_deaths(followers.chain(proposers).map(one_dies)).await, 10);
}
