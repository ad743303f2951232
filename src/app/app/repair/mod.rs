//! Repairs of the data directory that need several parts of the node. `DESIGN.md` lists all repairs.

mod member_list;
mod program_files;
mod programs;
mod rejoin;
mod report;

pub(crate) use member_list::MemberList;
pub(crate) use programs::ProgramRepair;
pub(crate) use rejoin::Rejoin;
pub(crate) use report::RepairReporter;

use std::{path::Path, time::Duration};
use watchkeep_base::repairs::{self, Repaired};
use watchkeep_peer::identity::{IdentityError, NodeDir};
use watchkeep_store::verified;

const INTERVAL: Duration = Duration::from_secs(3);

/// Makes a damaged node.json anew, since the store's files have the id too. Blocking.
pub(crate) fn open_node_dir(data_dir: &Path) -> anyhow::Result<NodeDir> {
    match NodeDir::open(data_dir) {
        Err(error @ IdentityError::Damaged { .. }) => {
            let owner = verified::owner(data_dir).ok_or(error)?;
            repairs::record(data_dir, Repaired::File, "node.json")?;
            Ok(NodeDir::restore(data_dir, owner)?)
        }
        opened => Ok(opened?),
    }
}
