//! Decides which containers have failed. Pure.
//!
//! A crash and a deliberate stop leave the same state, and a container with `--rm` leaves none. So the engine's events
//! count, too, and what was seen is remembered by name, which outlives a container's re-creation.

use super::{
    engine::{Event, Inspection},
    image::Images,
};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

const UNIT_LABEL: &str = "PODMAN_SYSTEMD_UNIT";
const ONE_OFF_LABEL: &str = "com.docker.compose.oneoff";
/// A name that is gone is kept this long after its last event: the window of `ContainerRestarting`.
const KEPT_NANOS: u64 = 15 * 60 * 1_000_000_000;
const TERMINATED: i32 = 143;
const KILLED: i32 = 137;

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::checks) struct History {
    /// The time of the last event, in nanoseconds; `None` before the first read.
    pub(super) cursor: Option<u64>,
    /// The ids of containers that were stopped on purpose.
    stopped: BTreeSet<String>,
    /// The ids of those that have not run since the first read.
    dormant: BTreeSet<String>,
    /// The ids of those that ran at the last read, or until the machine began to shut down.
    running: BTreeSet<String>,
    /// The ids of those that ran before the engine restarted, and not since.
    interrupted: BTreeSet<String>,
    /// The ids of those that have run out of memory since their start.
    out_of_memory: BTreeSet<String>,
    socket_created: Option<i64>,
    /// The names whose last result of a health check was bad.
    pub(super) unhealthy: BTreeSet<String>,
    pub(super) names: BTreeMap<String, Record>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Record {
    pub(super) is_running: bool,
    pub(super) has_failed: bool,
    pub(super) restarts: u32,
    pub(super) exit_code: Option<i32>,
    pub(super) cause: Option<Cause>,
    /// The systemd unit whose container has crashed and is gone.
    pub(super) unit: Option<String>,
    pub(super) images: Images,
    /// It ran at two reads in a row.
    is_established: bool,
    restart_count: Option<u32>,
    last_event: u64,
    /// In bytes, or 0; `None` if it was never inspected.
    memory_limit: Option<i64>,
}

/// Why a container does not run or last ended, where its exit code does not say so.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Cause {
    MemoryLimit,
    EngineRestart,
    Paused,
}

impl Record {
    fn set_exit(&mut self, code: Option<i32>, is_out_of_memory: bool) {
        let is_at_limit = is_out_of_memory && code == Some(KILLED) && self.memory_limit != Some(0);
        (self.exit_code, self.cause) = (code, is_at_limit.then_some(Cause::MemoryLimit));
    }
}

/// One read of an engine.
#[derive(Default)]
pub(super) struct Reading<'a> {
    pub(super) now: u64,
    pub(super) is_podman: bool,
    /// Changes with each boot.
    pub(super) socket_created: Option<i64>,
    /// Shows a restart of an engine whose socket systemd keeps open.
    pub(super) has_stream_ended: bool,
    /// A stop by the machine's shutdown looks like one on purpose.
    pub(super) is_shutting_down: bool,
    pub(super) containers: Vec<&'a Inspection>,
    /// Ids and names of those that could not be inspected. They keep their state.
    pub(super) unreadable: Vec<(&'a str, &'a str)>,
    /// Read after the containers, so that they explain each state.
    pub(super) events: Vec<Event>,
}

impl History {
    /// Whether one of them has ended since the last read.
    pub(super) fn has_new_exit(&self, containers: &[&Inspection]) -> bool {
        containers.iter().any(|it| !it.is_running() && self.running.contains(&it.id))
    }

    /// A record with a `unit` has failed if systemd says so, which the caller has to find out.
    pub(super) fn update(&mut self, reading: &Reading<'_>, must_run: &[String]) {
        let Reading { now, containers, unreadable, .. } = reading;
        let is_first = self.cursor.is_none();
        let ran = std::mem::take(&mut self.running);
        if reading.has_stream_ended || self.socket_created != reading.socket_created {
            self.interrupted.extend(ran.iter().cloned());
        }
        self.socket_created = reading.socket_created;
        self.running.extend(unreadable.iter().filter_map(|(id, _)| ran.get(*id).cloned()));
        if reading.is_shutting_down {
            self.running.extend(ran);
        }
        for container in containers {
            if container.is_running() {
                self.running.insert(container.id.clone());
                self.interrupted.remove(&container.id);
                self.stopped.remove(&container.id);
                self.dormant.remove(&container.id);
                self.names.entry(container.name().to_owned()).or_default().unit = None;
            } else if is_first {
                self.dormant.insert(container.id.clone());
            }
        }
        let mut crashes = self.apply_events(reading);
        self.cursor = reading.events.iter().map(|it| it.nanos).max().or(self.cursor).or(Some(*now));
        for container in containers {
            let has_failed = self.has_failed(container) && !has_replacement(container, containers);
            self.apply_state(container, has_failed, crashes.remove(container.name()).unwrap_or(0));
            let record = self.names.entry(container.name().to_owned()).or_default();
            record.images.record(container, *now as f64 / 1e9);
        }
        let listed: Vec<_> = containers
            .iter()
            .map(|it| (it.id.as_str(), it.name()))
            .chain(unreadable.iter().copied())
            .collect();
        let (ids, names): (BTreeSet<&str>, BTreeSet<&str>) = listed.into_iter().unzip();
        for set in
            [&mut self.stopped, &mut self.dormant, &mut self.interrupted, &mut self.out_of_memory]
        {
            set.retain(|id| ids.contains(id.as_str()));
        }
        self.names.retain(|name, record| {
            if !names.contains(name.as_str()) {
                record.restarts += crashes.remove(name).unwrap_or(0);
                (record.is_running, record.has_failed, record.restart_count) = (false, false, None);
            }
            names.contains(name.as_str())
                || record.unit.is_some()
                || now.saturating_sub(record.last_event) < KEPT_NANOS
        });
        self.unhealthy.retain(|name| self.names.contains_key(name));
        for name in must_run {
            let record = self.names.entry(name.clone()).or_default();
            record.has_failed |= !record.is_running;
        }
    }

    fn apply_state(&mut self, container: &Inspection, has_failed: bool, crashes: u32) {
        let state = &container.state;
        let name = container.name();
        let record = self.names.entry(name.to_owned()).or_default();
        // The engine's own count covers restarts whose events were lost, and those after exit code 0.
        let count = container.restart_count;
        let restarts =
            count.saturating_sub(record.restart_count.replace(count).unwrap_or(count)).max(crashes);
        record.restarts += restarts;
        let keeps_running = record.is_running && container.is_running();
        record.is_established |= keeps_running;
        // A start is no recovery until the container has lasted from one read to the next.
        let is_unproven = ["running", "restarting", "removing"].contains(&state.status.as_str())
            && (!keeps_running || restarts > 0);
        record.has_failed = has_failed || (record.has_failed && is_unproven);
        record.is_running = container.is_running();
        record.memory_limit = Some(container.host_config.memory);
        if self.interrupted.contains(&container.id) {
            (record.exit_code, record.cause) = (None, Some(Cause::EngineRestart));
        } else if state.status == "paused" {
            (record.exit_code, record.cause) = (None, Some(Cause::Paused));
        } else if !container.is_running() {
            let code = Some(state.exit_code).filter(|code| *code != 0 || state.status != "created");
            record.set_exit(code, state.oom_killed || self.out_of_memory.contains(&container.id));
        }
        record.cause.take_if(|it| *it == Cause::Paused && record.is_running);
        match container.is_unhealthy() {
            Some(true) => _ = self.unhealthy.insert(name.to_owned()),
            Some(false) => _ = self.unhealthy.remove(name),
            None => {}
        }
    }

    /// Returns the number of crashes by name.
    fn apply_events(
        &mut self,
        Reading { events, is_podman, .. }: &Reading<'_>,
    ) -> BTreeMap<String, u32> {
        let mut crashes = BTreeMap::new();
        for (at, event) in events.iter().enumerate() {
            let (id, Some(name)) = (&event.actor.id, event.attribute("name")) else { continue };
            match event.action.as_str() {
                "start" => {
                    self.stopped.remove(id);
                    self.dormant.remove(id);
                    self.interrupted.remove(id);
                    self.out_of_memory.remove(id);
                }
                "oom" => _ = self.out_of_memory.insert(id.clone()),
                _ if event.is_stop() => _ = self.stopped.insert(id.clone()),
                _ if event.is_exit() => {
                    let code = event.attribute("exitCode").or(event.attribute("containerExitCode"));
                    let code = code.and_then(|it| it.parse().ok()).unwrap_or(0);
                    let unit = event.attribute(UNIT_LABEL);
                    let later = events[at..]
                        .iter()
                        .filter(|it| it.actor.id == *id)
                        .take_while(|it| it.action != "start");
                    let is_next = |action: &str| later.clone().any(|it| it.action == action);
                    // Podman 4.3 has no event for `stop` or `rm -f`.
                    let is_removed = code == KILLED && unit.is_none() && is_next("remove");
                    if is_next("stop") || (*is_podman && (code == TERMINATED || is_removed)) {
                        self.stopped.insert(id.clone());
                    }
                    let is_crash = code != 0 && !self.stopped.contains(id);
                    let record = self.names.entry(name.to_owned()).or_default();
                    record.last_event = event.nanos;
                    record.set_exit(Some(code), self.out_of_memory.contains(id) || is_next("oom"));
                    record.unit = unit.filter(|_| is_crash).map(str::to_owned);
                    *crashes.entry(name.to_owned()).or_default() += u32::from(is_crash);
                }
                _ => {}
            }
        }
        crashes
    }

    fn has_failed(&self, container: &Inspection) -> bool {
        let state = &container.state;
        let is_always = container.host_config.restarts_always();
        let has_policy = is_always || container.restart_policy() == "on-failure";
        let has_ended = state.has_ended();
        let has_run = self.names.get(container.name()).is_some_and(|it| it.is_established);
        let is_service = match container.label(ONE_OFF_LABEL) {
            Some(is_one_off) => !is_one_off.eq_ignore_ascii_case("true"),
            None => has_run && !container.host_config.auto_remove && !container.config.open_stdin,
        };
        if self.interrupted.contains(&container.id) {
            return has_policy || is_service;
        }
        if has_ended && has_policy {
            return is_always || state.exit_code != 0;
        }
        if self.dormant.contains(&container.id) || self.stopped.contains(&container.id) {
            return false;
        }
        match state.status.as_str() {
            "paused" => is_always,
            // Podman keeps no error of a start that has failed.
            "created" | "configured" => {
                has_policy || (is_service && (has_run || !state.error.is_empty()))
            }
            _ => has_ended && is_service && state.exit_code != 0,
        }
    }
}

/// Compose 1 renames a container to `ID_NAME` while it replaces it, and leaves it so if the new one cannot start.
fn has_replacement(container: &Inspection, all: &[&Inspection]) -> bool {
    container.name().split_once('_').is_some_and(|(prefix, name)| {
        container.id.get(..12) == Some(prefix) && all.iter().any(|it| it.name() == name)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn container(id: &str, status: &str, code: i32, more: &Value) -> Inspection {
        let mut fields =
            json!({"Id": id, "Name": "/db", "State": {"Status": status, "ExitCode": code}});
        fields.as_object_mut().unwrap().extend(more.as_object().cloned().unwrap_or_default());
        serde_json::from_value(fields).unwrap()
    }

    /// `events` are like `kill:signal=1 die:exitCode=3`, of the container `1`.
    fn read(history: &mut History, containers: &[Inspection], events: &str) {
        let event = |text: &str| {
            let mut parts = text.split(':');
            let action = parts.next();
            let attributes: BTreeMap<_, _> =
                parts.filter_map(|it| it.split_once('=')).chain([("name", "db")]).collect();
            let event = json!({"Action": action, "Actor": {"ID": "1", "Attributes": attributes}, "timeNano": 1});
            serde_json::from_value(event).unwrap()
        };
        let events = events.split_whitespace().map(event).collect();
        history.update(
            &Reading { containers: containers.iter().collect(), events, ..Reading::default() },
            &[],
        );
        // The agent may restart at any time.
        *history = serde_json::from_value(json!(history)).unwrap();
    }

    fn after_running(more: &Value) -> History {
        let mut history = History::default();
        (0..2).for_each(|_| read(&mut history, &[container("1", "running", 0, more)], ""));
        history
    }

    #[test]
    fn only_a_service_that_was_not_stopped_on_purpose_has_failed() {
        let plain = json!({});
        let always = json!({"HostConfig": {"RestartPolicy": {"Name": "always"}}});
        let shell = json!({"Config": {"OpenStdin": true}});
        let one_off = json!({"Config": {"Labels": {ONE_OFF_LABEL: "True"}}});
        for (more, (id, status, code), events, has_failed) in [
            (&plain, ("1", "exited", 137), "die:exitCode=137", true),
            (&plain, ("1", "exited", 1), "kill:signal=1 die:exitCode=1", true),
            (
                &plain,
                ("1", "exited", 1),
                "kill:signal=15 die:exitCode=143 stop start die:exitCode=1",
                true,
            ),
            (&plain, ("2", "created", 0), "kill:signal=15 die:exitCode=143", true),
            (&always, ("1", "paused", 0), "", true),
            (&always, ("1", "exited", 0), "stop", true),
            (&plain, ("1", "exited", 137), "die:exitCode=137 stop", false),
            (&plain, ("1", "exited", 0), "die:exitCode=0", false),
            (&shell, ("1", "exited", 130), "die:exitCode=130", false),
            (&one_off, ("1", "exited", 1), "die:exitCode=1", false),
        ] {
            let mut history = after_running(more);
            for events in [events, ""] {
                read(&mut history, &[container(id, status, code, more)], events);
                assert_eq!(history.names["db"].has_failed, has_failed, "{more} {status} {events}");
            }
            read(&mut history, &[], "");
            assert!(history.names.values().all(|it| !it.has_failed), "it was removed");
        }
    }

    #[test]
    fn what_died_before_the_first_read_is_quiet_until_it_dies_again() {
        let dead =
            [container("1", "exited", 1, &json!({"Config": {"Labels": {ONE_OFF_LABEL: "False"}}}))];
        let mut history = History::default();
        (0..2).for_each(|_| read(&mut history, &dead, ""));
        assert!(!history.names["db"].has_failed);
        read(&mut history, &dead, "start die:exitCode=1");
        assert!(history.names["db"].has_failed);
    }

    #[test]
    fn a_service_that_is_not_back_after_a_restart_of_the_engine_has_failed_until_it_lasts() {
        let plain = json!({});
        let [ended, running] = ["exited", "running"].map(|it| [container("1", it, 0, &plain)]);
        for (socket_created, has_stream_ended) in [(Some(1), false), (None, true)] {
            let containers = vec![&ended[0]];
            let restart =
                Reading { socket_created, has_stream_ended, containers, ..Reading::default() };
            let mut history = after_running(&plain);
            history.update(&restart, &[]);
            read(&mut history, &ended, "kill:signal=15 die:exitCode=0 stop");
            assert_eq!(history.names["db"].cause, Some(Cause::EngineRestart));
            for events in ["start", "die:exitCode=1 start", ""] {
                assert!(history.names["db"].has_failed, "before {events}");
                read(&mut history, &running, events);
            }
            assert!(!history.names["db"].has_failed);

            read(&mut history, &ended, "stop");
            history.update(&restart, &[]);
            assert!(!history.names["db"].has_failed, "it was stopped before");
        }
    }

    #[test]
    fn a_read_during_the_shutdown_hides_no_service_that_is_not_back() {
        let ended = container("1", "exited", 0, &json!({}));
        let reading = || Reading { containers: vec![&ended], ..Reading::default() };
        for is_shutting_down in [false, true] {
            let mut history = after_running(&json!({}));
            for _ in 0..2 {
                history.update(&Reading { is_shutting_down, ..reading() }, &[]);
                assert_eq!(history.has_new_exit(&[&ended]), is_shutting_down);
                assert!(!history.names["db"].has_failed);
            }
            history.update(&Reading { socket_created: Some(1), ..reading() }, &[]);
            assert_eq!(history.names["db"].has_failed, is_shutting_down);
        }
    }

    #[test]
    fn a_paused_container_has_no_exit_code() {
        let plain = json!({});
        let mut history = after_running(&plain);
        for (status, cause) in [("paused", Some(Cause::Paused)), ("running", None)] {
            read(&mut history, &[container("1", status, 0, &plain)], "");
            assert_eq!((history.names["db"].exit_code, history.names["db"].cause), (None, cause));
        }
    }

    #[test]
    fn a_restart_keeps_the_last_health() {
        let mut history = History::default();
        for (status, health, is_unhealthy) in [
            ("running", "starting", false),
            ("running", "unhealthy", true),
            ("exited", "unhealthy", true),
            ("running", "starting", true),
            ("running", "healthy", false),
            ("exited", "unhealthy", false),
        ] {
            let state = json!({"State": {"Status": status, "Health": {"Status": health}}});
            read(&mut history, &[container("1", status, 0, &state)], "");
            assert_eq!(history.unhealthy.contains("db"), is_unhealthy, "{state}");
        }
    }

    #[test]
    fn only_a_kill_at_the_memory_limit_is_named_so() {
        for (limit, events, cause) in [
            (9, "oom die:exitCode=137 start", Some(Cause::MemoryLimit)),
            (9, "oom die:exitCode=137 start die:exitCode=137 start", None),
            (9, "oom die:exitCode=1 start", None),
            (0, "oom die:exitCode=137 start", None),
        ] {
            let more = json!({"HostConfig": {"Memory": limit}});
            let mut history = after_running(&more);
            read(&mut history, &[container("1", "running", 0, &more)], events);
            assert_eq!(history.names["db"].cause, cause, "{limit} {events}");
        }
    }

    #[test]
    fn crashes_count_by_name_and_leave_their_unit() {
        let mut history = after_running(&json!({}));
        // It crashes between the list and the events.
        read(
            &mut history,
            &[container("1", "running", 0, &json!({}))],
            "die:exitCode=3:PODMAN_SYSTEMD_UNIT=db.service",
        );
        assert!(history.names["db"].unit.is_some());
        let crash = "start die:exitCode=3:PODMAN_SYSTEMD_UNIT=db.service remove ";
        read(&mut history, &[], crash);
        let record = &history.names["db"];
        assert_eq!(
            (record.restarts, record.exit_code, record.unit.as_deref()),
            (2, Some(3), Some("db.service"))
        );
        read(
            &mut history,
            &[],
            "start kill:signal=9 die:exitCode=137:PODMAN_SYSTEMD_UNIT=db.service",
        );
        assert_eq!((history.names["db"].restarts, &history.names["db"].unit), (2, &None));
    }
}
