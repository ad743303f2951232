//! What a story is to have.

use crate::Ms;

/// What a story may have besides sites that fail and recover.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Feature {
    Checks,
    Jobs,
    Maintenances,
    Silences,
    Dependencies,
    Thresholds,
    Acknowledgements,
    Steps,
    Labels,
    Removals,
    AgentRestarts,
    NodeRestarts,
    ClusterRestarts,
    RecordedSeries,
    FederatedSeries,
    PushedSeries,
    QueryOffsets,
    Aggregations,
    WantedDown,
    SharedNames,
    SourceOutages,
    LongGroupIntervals,
    ChannelFailures,
    RuleEdits,
    RouteEdits,
    ReceiverEdits,
    QuorumLoss,
    Restore,
    /// Damaged files, stepped clocks and a flood. Not in [`Feature::ALL`], since only real nodes have these.
    Damage,
}

impl Feature {
    pub const ALL: [Self; 28] = [
        Self::Checks,
        Self::Jobs,
        Self::Maintenances,
        Self::Silences,
        Self::Dependencies,
        Self::Thresholds,
        Self::Acknowledgements,
        Self::Steps,
        Self::Labels,
        Self::Removals,
        Self::AgentRestarts,
        Self::NodeRestarts,
        Self::ClusterRestarts,
        Self::RecordedSeries,
        Self::FederatedSeries,
        Self::PushedSeries,
        Self::QueryOffsets,
        Self::Aggregations,
        Self::WantedDown,
        Self::SharedNames,
        Self::SourceOutages,
        Self::LongGroupIntervals,
        Self::ChannelFailures,
        Self::RuleEdits,
        Self::RouteEdits,
        Self::ReceiverEdits,
        Self::QuorumLoss,
        Self::Restore,
    ];
}

#[derive(Debug, Clone)]
pub struct Options {
    /// By then every monitor has recovered, nothing is suppressed, and everything runs.
    pub length: Ms,
    pub monitors: usize,
    pub agents: usize,
    /// Most outages and suppressions last one to two times this; some are much shorter. It should be longer than
    /// the judge's tolerances, or little is demanded. At least 100.
    pub period: Ms,
    /// Some monitors are repaired under a suppression that goes on for so long, and fail again after it.
    pub long_suppression: Option<Ms>,
    pub features: Vec<Feature>,
}
