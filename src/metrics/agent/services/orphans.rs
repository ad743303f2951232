//! Finds exporters whose container is gone for good, or has completed. Only time in which the engine responds counts, so neither a
//! reboot nor an outage removes a monitor. A container that did not return from a reboot is a fault, not a removal.

use super::{
    ENGINE_TIMEOUT, Reading, Services, Subjects,
    inventory::{Completions, Inventory},
};
use crate::checks::containers::unit_state;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};
use tokio::{task::spawn_blocking, time::Instant};
use watchkeep_base::{atomic_file, timings::Timings};

pub(super) struct Orphans {
    file: PathBuf,
    /// The monitored services that have existed. A misspelt name must stay down instead of being removed.
    seen: BTreeMap<String, LastSeen>,
    /// By exporter.
    missing_since: BTreeMap<String, Instant>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct LastSeen {
    unit: Option<String>,
    socket_created: Option<i64>,
    #[serde(default)]
    completed: Completions,
}

impl Orphans {
    pub(super) async fn load(file: PathBuf) -> Self {
        let bytes = tokio::fs::read(&file).await.unwrap_or_default();
        let seen = serde_json::from_slice(&bytes).unwrap_or_default();
        Self { file, seen, missing_since: BTreeMap::new() }
    }

    pub(super) fn completions(&self) -> Completions {
        self.seen.values().flat_map(|it| it.completed.clone()).collect()
    }

    pub(super) fn restart_timers(&mut self) {
        self.missing_since.clear();
    }

    /// The names of the exporters. The inventory must be complete.
    pub(super) async fn find(&mut self, services: &Services, now: Instant) -> Vec<String> {
        let subjects = services.0.subjects.borrow().clone();
        let Some(subjects) = subjects else { return Vec::new() };
        let before = self.seen.clone();
        self.update(&subjects, &mut services.inventory(), now);
        if self.seen != before {
            self.save().await;
        }
        let mut orphans = Vec::new();
        for (name, subject) in subjects {
            let Some(since) = self.missing_since.get(&name).copied() else { continue };
            if now.duration_since(since) < Timings::get().container_removed {
                continue;
            }
            if self.is_expected(&subject.service).await {
                self.missing_since.remove(&name);
            } else {
                orphans.push(name);
            }
        }
        orphans
    }

    fn update(&mut self, subjects: &Subjects, inventory: &mut Inventory, now: Instant) {
        self.seen.retain(|service, _| subjects.values().any(|it| it.service == *service));
        let before = std::mem::take(&mut self.missing_since);
        let socket_created = inventory.socket_created;
        inventory.removed.clear();
        for (name, subject) in subjects {
            let service = &subject.service;
            if let Some(container) = inventory.containers_of(service).next() {
                let unit = container.unit().map(str::to_owned);
                let completed = inventory.completions_of(service);
                self.seen.insert(service.clone(), LastSeen { unit, socket_created, completed });
            }
            let is_application = subject.reading == Reading::Application;
            let exists = inventory
                .containers_of(service)
                .any(|it| !is_application || (it.is_application() && !it.has_completed));
            // A short-lived application may be gone before its exporter is declared.
            let is_removable = self
                .seen
                .get(service)
                .map_or(is_application, |it| it.socket_created == socket_created);
            if !exists && is_removable && !inventory.must_run(service) {
                self.missing_since.insert(name.clone(), before.get(name).copied().unwrap_or(now));
                if self.seen.get(service).is_some_and(|it| it.unit.is_none()) {
                    inventory.removed.insert(service.clone());
                }
            }
        }
    }

    /// A unit removes its container after a crash, too.
    async fn is_expected(&self, service: &str) -> bool {
        let Some(LastSeen { unit: Some(unit), .. }) = self.seen.get(service) else { return false };
        match unit_state(unit, ENGINE_TIMEOUT).await.as_deref() {
            // podman-compose names a unit even where there is no systemd.
            None | Some("") => Path::new("/run/systemd/system").exists(),
            Some(state) => ["failed", "activating"].contains(&state),
        }
    }

    async fn save(&self) {
        let file = self.file.clone();
        let bytes = serde_json::to_vec(&self.seen).unwrap_or_default();
        if let Ok(Err(error)) =
            spawn_blocking(move || atomic_file::write(&file, &bytes, 0o600)).await
        {
            tracing::warn!(%error, "cannot save which containers are known");
        }
    }
}
