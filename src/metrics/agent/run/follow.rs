//! Applies a plan: fetches its programs and runs the exporters.

use super::{Agent, PlanStatus};
use crate::{
    exporter,
    plan::Plan,
    states::{self, Processes},
};
use anyhow::Context as _;
use std::collections::BTreeMap;
use watchkeep_peer::host::HostClient;

impl Agent {
    /// Applies a plan and records any error for the next report. Returns whether nothing needs a retry.
    pub(super) async fn apply(&mut self, plan: Plan, nodes: &HostClient) -> anyhow::Result<bool> {
        let result = self.fetch_and_run(plan, nodes).await;
        let error = result.as_ref().err().map(|error| format!("{error:#}"));
        self.update_status(|status| status.error = error);
        result
    }

    fn update_status(&self, change: impl FnOnce(&mut PlanStatus)) {
        self.plan_status.send_if_modified(|status| {
            let before = status.clone();
            change(status);
            *status != before
        });
    }

    /// Fetches what the plan needs and runs it. The plan is saved only after that has succeeded.
    async fn fetch_and_run(&mut self, mut plan: Plan, nodes: &HostClient) -> anyhow::Result<bool> {
        // If nothing can be written, as on a full disk, fail before any running process is replaced.
        self.stored.save()?;
        for (name, item) in &mut plan.exporters {
            match item {
                Some(item) => self.programs.fetch(item, nodes).await?,
                // The node has no build, so keep the running one.
                None => *item = self.stored.plan.exporters.get(name).cloned().flatten(),
            }
        }
        let mut is_complete = true;
        match &mut plan.declared {
            Some(assignments) => {
                let previous = self.stored.plan.declared.as_ref();
                for (name, assignment) in assignments {
                    let wanted = assignment.item.as_ref().filter(|_| assignment.error.is_none());
                    if let Some(item) = wanted
                        && let Err(error) = self.programs.fetch(item, nodes).await
                    {
                        assignment.error = Some(format!("{error:#}"));
                        is_complete = false;
                    }
                    let previous = previous.and_then(|previous| previous.get(name));
                    *assignment = std::mem::take(assignment).or_previous(previous);
                }
            }
            None => {
                plan.declared.clone_from(&self.stored.plan.declared);
                plan.outbound = self.stored.plan.outbound;
            }
        }
        self.stored.plan = plan;
        is_complete &= self.run_exporters().await?;
        self.stored.save()?;
        Ok(is_complete)
    }

    /// Makes the running processes match the stored plan. Returns whether they do.
    pub(super) async fn run_exporters(&mut self) -> anyhow::Result<bool> {
        let plan = &self.stored.plan;
        self.update_status(|status| status.outbound = plan.outbound);
        let planned = plan.exporters.iter().filter(|(_, item)| item.is_some());
        let planned = planned.map(|(name, _)| (name.as_str(), None));
        let declared =
            plan.declared.iter().flatten().filter(|(_, assignment)| !assignment.is_built_in());
        let declared = declared.map(|(name, assignment)| (name.as_str(), assignment.port));
        let mut known = self.stored.ports.clone();
        let relays = self.relays.port_names(plan, &mut known);
        let relays = relays.iter().map(|name| (name.as_str(), None));
        let wanted: Vec<(&str, Option<u16>)> = planned.chain(declared).chain(relays).collect();
        let ports =
            exporter::ports(&known, &wanted, exporter::FIRST_PORT).context("no free port")?;
        if ports != self.stored.ports {
            self.stored.ports = ports;
            // Saved before use, so that an agent that dies now finds its exporters again.
            self.stored.save()?;
        }
        // First, since the checks of containers' logs add themselves to it.
        self.services.follow(&self.stored.plan);
        self.checks.follow(&self.stored.plan);
        let relayed =
            self.relays.follow(&self.stored.plan, &self.stored.ports, &self.services).await?;
        let instances = self.programs.run(&relayed, &self.stored.ports).await?;
        let planned_error =
            |name: &str| self.stored.plan.declared.as_ref()?.get(name)?.error.as_ref();
        let is_complete =
            instances.iter().all(|(name, instance)| instance.error.as_ref() == planned_error(name));
        self.update_status(|status| status.instances = instances);
        Ok(is_complete)
    }

    /// Ignores the states of processes, since the scrape table is not renewed when they change.
    pub(super) fn own_ports(&self) -> BTreeMap<String, u16> {
        states::own_ports(
            &self.stored.ports,
            &self.plan_status.borrow().instances,
            &Processes::new(),
        )
    }

    /// Exporters without a declared port whose current port another program has taken.
    pub(super) fn displaced(&self, processes: &Processes) -> Vec<String> {
        let has_declared_port = |name: &str| {
            let assignment =
                self.stored.plan.declared.as_ref().and_then(|assignments| assignments.get(name));
            assignment.is_some_and(|assignment| assignment.port.is_some())
        };
        let mut lost = states::displaced(&self.plan_status.borrow().instances, processes);
        lost.retain(|name| !has_declared_port(name));
        lost
    }
}
