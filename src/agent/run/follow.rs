//! Following a plan: its programs are fetched, then the exporters run as it says.

use super::{Agent, PlanStatus};
use crate::{
    exporter,
    plan::Plan,
    states::{self, Processes},
};
use anyhow::Context as _;
use watchkeep_peer::host::HostClient;

impl Agent {
    /// Follows a plan, and lets the nodes know when it cannot. Says whether nothing is left to be tried
    /// again.
    pub(super) async fn apply(&mut self, plan: Plan, nodes: &HostClient) -> anyhow::Result<bool> {
        let done = self.follow(plan, nodes).await;
        let trouble = done.as_ref().err().map(|error| format!("{error:#}"));
        self.update_status(|status| status.trouble = trouble);
        done
    }

    fn update_status(&self, change: impl FnOnce(&mut PlanStatus)) {
        self.plan_status.send_if_modified(|status| {
            let before = status.clone();
            change(status);
            *status != before
        });
    }

    /// Fetches what the plan needs, and runs it; what was told is kept once it can be done.
    async fn follow(&mut self, mut plan: Plan, nodes: &HostClient) -> anyhow::Result<bool> {
        // Where nothing can be written, as on a full disk, nothing that runs is stopped for another.
        self.kept.save()?;
        for (name, item) in &mut plan.exporters {
            match item {
                Some(item) => self.programs.fetch(item, nodes).await?,
                // No node that has it: what runs goes on.
                None => *item = self.kept.plan.exporters.get(name).cloned().flatten(),
            }
        }
        let mut is_whole = true;
        match &mut plan.declared {
            Some(orders) => {
                let known = self.kept.plan.declared.as_ref();
                for (name, order) in orders {
                    let wanted = order.item.as_ref().filter(|_| order.trouble.is_none());
                    if let Some(item) = wanted
                        && let Err(error) = self.programs.fetch(item, nodes).await
                    {
                        order.trouble = Some(format!("{error:#}"));
                        is_whole = false;
                    }
                    let known = known.and_then(|known| known.get(name));
                    *order = std::mem::take(order).after(known);
                }
            }
            None => {
                plan.declared.clone_from(&self.kept.plan.declared);
                plan.outbound = self.kept.plan.outbound;
            }
        }
        self.kept.plan = plan;
        is_whole &= self.run_exporters().await?;
        self.kept.save()?;
        Ok(is_whole)
    }

    /// Makes what runs match the plan that is kept. Says whether it does.
    pub(super) async fn run_exporters(&mut self) -> anyhow::Result<bool> {
        let plan = &self.kept.plan;
        self.update_status(|status| status.outbound = plan.outbound);
        let planned = plan.exporters.iter().filter(|(_, item)| item.is_some());
        let planned = planned.map(|(name, _)| (name.as_str(), None));
        let declared = plan.declared.iter().flatten().filter(|(_, order)| order.check().is_none());
        let declared = declared.map(|(name, order)| (name.as_str(), order.port));
        let wanted: Vec<(&str, Option<u16>)> = planned.chain(declared).collect();
        let ports = exporter::ports(&self.kept.ports, &wanted, exporter::FIRST_PORT)
            .context("no free port")?;
        if ports != self.kept.ports {
            self.kept.ports = ports;
            // Before they are used: an agent that dies now finds its exporters again.
            self.kept.save()?;
        }
        self.checks.follow(&self.kept.plan);
        let places = self.programs.run(&self.kept.plan, &self.kept.ports).await?;
        let told = |name: &str| self.kept.plan.declared.as_ref()?.get(name)?.trouble.as_ref();
        let is_whole = places.iter().all(|(name, place)| place.trouble.as_ref() == told(name));
        self.update_status(|status| status.places = places);
        Ok(is_whole)
    }

    /// Exporters whose port is any free one, and somebody else's now.
    pub(super) fn displaced(&self, processes: &Processes) -> Vec<String> {
        let has_own = |name: &str| {
            let order = self.kept.plan.declared.as_ref().and_then(|orders| orders.get(name));
            order.is_some_and(|order| order.port.is_some())
        };
        let mut lost = states::displaced(&self.plan_status.borrow().places, processes);
        lost.retain(|name| !has_own(name));
        lost
    }
}
