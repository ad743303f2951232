//! The stable error codes for declarations. Each has a help page.

use serde::{Serialize, Serializer};

/// `WK-1xxx`. Numbers are part of the API: never reuse one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Code {
    /// Not YAML or JSON, or not an object with kind, name and spec.
    Malformed,
    /// No such kind.
    UnknownKind,
    /// A field the kind does not know.
    UnknownField,
    /// Not a name.
    BadName,
    /// Wrong type, missing, or a value that is not allowed there.
    BadValue,
    /// Names an object that does not exist.
    MissingReference,
    /// Cannot be deleted while other objects refer to it.
    StillReferenced,
    /// Belongs to another project, or to a project when it should be shared.
    OthersObject,
    /// `PromQL` that does not parse.
    PromQl,
    /// Not a matcher.
    Matcher,
    /// Not a duration.
    Duration,
    /// A label name or value that is not allowed.
    Label,
    /// Unbalanced template.
    Template,
    /// Not `host:port`.
    TargetAddress,
    /// Not a regular expression.
    Regex,
    /// Not a URL.
    Url,
    /// Prometheus' or Alertmanager's own checker rejects it.
    Refused,
    /// A test of rules does not pass.
    RuleTest,
    /// Each shard evaluates rules by itself, and this one needs the targets of all.
    NeedsAllShards,
    /// More than one shard without Thanos, while some node may have an older version.
    NeedsThanos,
    /// No target exposes this metric and no rule records it: a warning.
    UnknownMetric,
    /// The type of the metric does not fit what is done with it: a warning.
    MetricUse,
    /// An inhibition lets an alert of one project hold back those of another: a warning.
    AcrossProjects,
    /// A shared rule drops the label `project`: a warning.
    LosesProject,
    /// A project's rule selects series that it cannot read: a warning.
    OutsideProject,
    /// A label of an alert contains its value: a warning.
    ValueInLabel,
    /// A part of an imported file that is not supported yet.
    NotSupported,
    /// A decision that an import made: a note.
    Choice,
    /// An import would not do what the imported configuration did.
    Differs,
    /// Something that belonged to a monitor does not follow its change: a warning.
    Detached,
    /// A monitor has no alert for its outage: a warning.
    NoOutageAlert,
    /// An address has a password, or had one until this write: a warning.
    AddressPassword,
}

impl Code {
    /// Whether a warning ends with a code that names only what its request's author sees.
    #[must_use]
    pub fn is_for_any_author(warning: &str) -> bool {
        let codes =
            [Self::ValueInLabel, Self::Detached, Self::NoOutageAlert, Self::AddressPassword];
        codes.iter().any(|it| warning.ends_with(&format!(" ({})", it.as_str())))
    }

    /// The code as shown to users.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Malformed => "WK-1001",
            Self::UnknownKind => "WK-1002",
            Self::UnknownField => "WK-1003",
            Self::BadName => "WK-1004",
            Self::BadValue => "WK-1005",
            Self::MissingReference => "WK-1010",
            Self::StillReferenced => "WK-1011",
            Self::OthersObject => "WK-1012",
            Self::PromQl => "WK-1020",
            Self::Matcher => "WK-1021",
            Self::Duration => "WK-1022",
            Self::Label => "WK-1023",
            Self::Template => "WK-1024",
            Self::TargetAddress => "WK-1025",
            Self::Regex => "WK-1026",
            Self::Url => "WK-1027",
            Self::Refused => "WK-1030",
            Self::RuleTest => "WK-1031",
            Self::NeedsAllShards => "WK-1032",
            Self::NeedsThanos => "WK-1033",
            Self::UnknownMetric => "WK-1040",
            Self::MetricUse => "WK-1041",
            Self::AcrossProjects => "WK-1042",
            Self::LosesProject => "WK-1043",
            Self::OutsideProject => "WK-1046",
            Self::ValueInLabel => "WK-1049",
            Self::NotSupported => "WK-1050",
            Self::Choice => "WK-1051",
            Self::Differs => "WK-1052",
            Self::Detached => "WK-1060",
            Self::NoOutageAlert => "WK-1061",
            Self::AddressPassword => "WK-1062",
        }
    }
}

impl Serialize for Code {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}
