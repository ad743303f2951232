//! Compares a program that keeps failing with its archive, and unpacks it again if it is damaged. Comparing all programs
//! at each start would cost every start many seconds. Its own files are left to [`program_files`].

use super::{INTERVAL, program_files};
use crate::status::StatusSource;
use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
};
use watchkeep_base::repairs::{self, Repaired};
use watchkeep_bundle::{Library, Trust};
use watchkeep_model::{heartbeat::STORES_NOTHING, observed::NodeStatus};
use watchkeep_render::known;
use watchkeep_task::{RoundResult, Task, async_trait};

/// A program is compared after this many rounds with a fault, and again whenever their number has doubled.
const FIRST_AFTER_ROUNDS: u32 = 4;

pub(crate) struct ProgramRepair {
    pub(crate) status: StatusSource,
    pub(crate) data_dir: PathBuf,
    pub(crate) trust: Trust,
}

#[async_trait]
impl Task for ProgramRepair {
    /// For how many rounds each program has had a fault.
    type State = BTreeMap<&'static str, u32>;

    async fn wait(&mut self, _: &mut Self::State) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, rounds: &mut Self::State) -> RoundResult {
        let NodeStatus { faults, components, .. } = self.status.now();
        for component in components.into_iter().filter(|it| it.error.is_some()) {
            let data_dir = self.data_dir.clone();
            tokio::task::spawn_blocking(move || program_files::repair(&data_dir, &component))
                .await??;
        }
        let components = faults
            .iter()
            .filter(|it| it.code != STORES_NOTHING)
            .filter_map(|it| it.object.strip_prefix("component/"));
        let failing: BTreeSet<&'static str> =
            components.filter_map(known::known).map(|it| it.build).collect();
        rounds.retain(|program, _| failing.contains(program));
        for program in failing {
            let count = rounds.entry(program).or_default();
            *count = count.saturating_add(1);
            if *count < FIRST_AFTER_ROUNDS || !count.is_power_of_two() {
                continue;
            }
            let data_dir = self.data_dir.clone();
            let trust = self.trust.clone();
            let repair = move || -> anyhow::Result<()> {
                if !repairs::is_disk_suspect(&repairs::all(&data_dir))
                    && Library::open(&data_dir, trust)?.repair(program)?
                {
                    repairs::record(&data_dir, Repaired::Program, program)?;
                }
                Ok(())
            };
            tokio::task::spawn_blocking(repair).await??;
        }
        Ok(())
    }
}
