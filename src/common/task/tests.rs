//! On Tokio's paused clock, so that sleeping takes no time and the order of events is fixed.

use super::*;
use std::sync::{Arc, Mutex};
use tokio::{sync::watch, time::sleep};
use watchkeep_base::shutdown::Shutdown;

const INTERVAL: Duration = Duration::from_secs(60);

#[derive(Clone, Copy, Default)]
enum Behaviour {
    #[default]
    Succeed,
    Fail,
    Hang,
    Panic,
}

/// Logs the number of each round since its state began, and each stop as 0.
#[derive(Clone, Default)]
struct Counter(Arc<Mutex<(Behaviour, Vec<u32>)>>);

impl Counter {
    fn set(&self, behaviour: Behaviour) {
        self.0.lock().unwrap().0 = behaviour;
    }

    fn take(&self) -> Vec<u32> {
        std::mem::take(&mut self.0.lock().unwrap().1)
    }
}

#[async_trait]
impl Task for Counter {
    type State = u32;

    async fn wait(&mut self, _: &mut u32) {
        sleep(INTERVAL).await;
    }

    async fn round(&mut self, count: &mut u32) -> RoundResult {
        *count += 1;
        self.0.lock().unwrap().1.push(*count);
        let behaviour = self.0.lock().unwrap().0;
        match behaviour {
            Behaviour::Succeed => Ok(()),
            Behaviour::Fail => Err("the disk is full".into()),
            Behaviour::Hang => std::future::pending().await,
            Behaviour::Panic => panic!("index out of bounds"),
        }
    }

    async fn stop(&mut self, _: u32) {
        self.0.lock().unwrap().1.push(0);
    }
}

fn start(spec: TaskSpec) -> (Runner, watch::Sender<bool>, Counter) {
    let leads = watch::Sender::new(false);
    let task = Counter::default();
    let runner = Runner::new(TaskHealth::default(), Shutdown::new());
    let runner = runner.group(leads.subscribe(), |leads| *leads);
    runner.spawn(spec, task.clone());
    (runner, leads, task)
}

async fn pass(seconds: u64) {
    sleep(Duration::from_secs(seconds)).await;
}

fn messages(runner: &Runner, has_quorum: bool) -> Vec<String> {
    runner.health().faults(has_quorum).into_iter().map(|it| it.message).collect()
}

#[tokio::test(start_paused = true)]
async fn a_leader_task_starts_afresh_in_each_term_and_its_round_is_cancelled() {
    let (runner, leads, task) = start(TaskSpec::leader("t"));
    pass(200).await;
    assert_eq!(task.take(), [0_u32; 0]);
    leads.send_replace(true);
    pass(61).await;
    task.set(Behaviour::Hang);
    pass(600).await;
    assert_eq!(messages(&runner, true), ["hangs: a round has taken more than 300 s"]);
    leads.send_replace(false);
    pass(200).await;
    assert_eq!((task.take(), messages(&runner, true)), (vec![1, 2, 0], vec![]));
    leads.send_replace(true);
    pass(61).await;
    runner.shutdown().cancel();
    runner.stopped().await;
    assert_eq!(task.take(), [1, 0]);
}

#[tokio::test(start_paused = true)]
async fn failing_rounds_back_off_and_are_a_fault_only_when_they_last_with_a_quorum() {
    let (runner, _leads, task) = start(TaskSpec::every_node("t").vital());
    task.set(Behaviour::Fail);
    pass(60 + 290).await;
    let rounds = task.take().len();
    assert!((58..=125).contains(&rounds), "{rounds}");
    assert_eq!(messages(&runner, true), [""; 0]);
    pass(20).await;
    assert_eq!(messages(&runner, true), ["keeps failing: the disk is full"]);
    assert_eq!(messages(&runner, false), [""; 0]);
    assert_eq!(runner.health().vital_task_down(), None);
    task.set(Behaviour::Succeed);
    pass(6).await;
    assert_eq!(messages(&runner, true), [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_task_that_panics_is_down_until_it_has_run_again_for_a_while() {
    let (runner, _leads, task) = start(TaskSpec::every_node("t").vital());
    task.set(Behaviour::Panic);
    pass(61).await;
    for _ in 0..300 {
        assert_eq!(runner.health().vital_task_down(), Some("t"));
        pass(1).await;
    }
    let log = task.take();
    assert!(log.chunks(2).all(|it| it == [1, 0]) && (10..=60).contains(&log.len()), "{log:?}");
    task.set(Behaviour::Succeed);
    pass(41).await;
    assert_eq!(runner.health().vital_task_down(), None);
    assert_eq!(messages(&runner, true), ["was restarted: it panicked: index out of bounds"]);
    pass(3_600).await;
    assert_eq!(messages(&runner, true), [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_loop_that_returns_early_is_restarted_and_may_finish_its_work_at_shutdown() {
    let runner = Runner::new(TaskHealth::default(), Shutdown::new());
    let log = Arc::new(Mutex::new(Vec::new()));
    let mut starts = 0;
    let own_log = log.clone();
    runner.serve(TaskSpec::every_node("t"), move |signal| {
        starts += 1;
        let log = own_log.clone();
        async move {
            if starts > 1 {
                signal.cancelled().await;
                pass(5).await;
            }
            log.lock().unwrap().push(starts);
        }
    });
    pass(20).await;
    assert_eq!(messages(&runner, true), ["was restarted: it returned early"]);
    runner.shutdown().cancel();
    runner.stopped().await;
    assert_eq!(*log.lock().unwrap(), [1, 2]);
    let crashes = runner.health().metrics(true).remove(2);
    assert_eq!((crashes.name, crashes.samples[0].1), ("watchkeep_task_crashes", 1.0));
}
