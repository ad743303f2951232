//! The programs that a site can run.

use crate::harness::{bundle, needs, unpacked};
use std::path::Path;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Program {
    Prometheus,
    Alertmanager,
    NodeExporter,
    BlackboxExporter,
    Thanos,
    Garage,
}

pub const ALERTING: &[Program] = &[Program::Prometheus, Program::Alertmanager];
/// All that a node runs of the usual bundle.
pub const ALL_PROGRAMS: &[Program] =
    &[Program::Prometheus, Program::Alertmanager, Program::NodeExporter, Program::BlackboxExporter];

impl Program {
    pub fn name(self) -> &'static str {
        match self {
            Self::Prometheus => "prometheus",
            Self::Alertmanager => "alertmanager",
            Self::NodeExporter => "node_exporter",
            Self::BlackboxExporter => "blackbox_exporter",
            Self::Thanos => "thanos",
            Self::Garage => "garage",
        }
    }
}

/// The value of `[components] off`. A program that is only missing from the bundle would be a fault.
pub(super) fn switched_off(wanted: &[Program]) -> Vec<&'static str> {
    ALL_PROGRAMS.iter().copied().filter(|it| !wanted.contains(it)).map(Program::name).collect()
}

pub(super) fn provide_unpacked(wanted: &[Program], data_dir: &Path) {
    unpacked::provide(&bundle(), data_dir);
    if wanted.contains(&Program::Thanos) {
        unpacked::provide_with_bundle(&needs::thanos(), data_dir);
    }
    if wanted.contains(&Program::Garage) {
        unpacked::provide_with_bundle(&needs::garage(), data_dir);
    }
}
