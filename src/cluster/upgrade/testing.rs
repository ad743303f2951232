//! For tests.

use crate::rows::{Build, Plan};
use crate::{Intake, files::Files};
use std::{path::Path, sync::Arc};
use watchkeep_bundle::Trust;
use watchkeep_model::NodeId;
use watchkeep_model::UnixMs;

/// The intake of a node that takes unsigned bundles.
pub fn intake(data_dir: &Path) -> Intake {
    let current_trust = || Trust { keys: Vec::new(), allow_unsigned: true };
    let files = Files::new(data_dir, NodeId(1));
    Intake::new(files, data_dir, Arc::new(current_trust), Arc::default())
}

pub fn build(version: &str) -> Build {
    let sha256 = watchkeep_bundle::sum::of_bytes(version.as_bytes());
    let arch = watchkeep_bundle::manifest::Arch::current();
    Build { sha256, size: 1, version: version.to_owned(), level: 3, arch }
}

pub fn a_plan(id: &str) -> Plan {
    Plan {
        id: id.to_owned(),
        to: build("2.0.0"),
        back: Some(build("1.0.0")),
        signer: None,
        rehearsal: false,
        by: "ann".to_owned(),
        at: UnixMs(1),
        turn: None,
        end: None,
    }
}
