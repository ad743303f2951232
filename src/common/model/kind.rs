//! The kinds of declared resources.

use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};

macro_rules! kinds {
    ($($since:literal $variant:ident $singular:literal $plural:literal $doc:literal),* $(,)?) => {
        /// What a resource is. Kebab-case singular in documents, plural in paths.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[serde(rename_all = "kebab-case")]
        pub enum Kind { $(#[doc = $doc] $variant),* }

        impl Kind {
            /// Every kind, in the order in which a batch is applied and shown.
            pub const ALL: &[Self] = &[$(Self::$variant),*];

            /// `rule-group`
            #[must_use]
            pub const fn singular(self) -> &'static str {
                match self { $(Self::$variant => $singular),* }
            }

            /// `rule-groups`, as in `/api/v1/rule-groups`
            #[must_use]
            pub const fn plural(self) -> &'static str {
                match self { $(Self::$variant => $plural),* }
            }

            /// One sentence on what it is for.
            #[must_use]
            pub const fn about(self) -> &'static str {
                match self { $(Self::$variant => $doc),* }
            }

            /// Lowest feature level at which every member knows it: an older binary has to stop at
            /// an entry with a kind that it cannot read.
            #[must_use]
            pub const fn since_level(self) -> u32 {
                match self { $(Self::$variant => $since),* }
            }
        }
    };
}

// First the feature level from which on a kind may be written: `level::FEATURE_LEVEL` for a new one.
kinds! {
    1 Department "department" "departments" "A department: the coarsest dimension.",
    1 Contact "contact" "contacts" "A person, with the addresses under which they are reached.",
    1 Team "team" "teams" "People who look after projects together.",
    1 Project "project" "projects" "A project with its owner and the dimension labels its series carry.",
    5 PackDefinition "pack-definition" "pack-definitions" "A pack that came from a file or a bundle, in the version that its objects were made with.",
    3 Host "host" "hosts" "A monitored machine that runs the agent.",
    3 Exporter "exporter" "exporters" "An exporter out of the bundle, and the hosts that run it.",
    1 ScrapeJob "scrape-job" "scrape-jobs" "How a group of targets is scraped (Prometheus' scrape_config).",
    1 Target "target" "targets" "Addresses to scrape for a job and a project (one file_sd entry).",
    5 Job "job" "jobs" "A job that reports when it has run, such as a backup.",
    4 Source "source" "sources" "Another system that says which targets there are: Consul, DNS, HTTP SD, or a list at an address.",
    3 RemoteStorage "remote-storage" "remote-storages" "Storage elsewhere that gets all series, too (Prometheus' remote_write).",
    4 Region "region" "regions" "Another Watchkeep cluster that this one, its centre, looks at.",
    1 RuleGroup "rule-group" "rule-groups" "Alerting and recording rules of a project (Prometheus' rule group).",
    1 RuleTest "rule-test" "rule-tests" "What rules must do on given series (promtool's test file).",
    5 Threshold "threshold" "thresholds" "Another threshold of an alert for some monitors.",
    3 Dashboard "dashboard" "dashboards" "Graphs of a project, or for everybody (Grafana's classic dashboard model).",
    1 Secret "secret" "secrets" "A password or key for a channel; its value is set apart and never shown.",
    1 Channel "channel" "channels" "One way to reach somebody.",
    3 Rotation "rotation" "rotations" "People who take turns at being on call.",
    1 Receiver "receiver" "receivers" "Who is notified, over which channels.",
    1 Route "route" "routes" "Which alerts go to which receiver.",
    1 TimeInterval "time-interval" "time-intervals" "Times of the week or year (Alertmanager's time interval).",
    1 Policy "policy" "policies" "Who is notified of the alerts of projects or departments, by severity and time.",
    1 Inhibition "inhibition" "inhibitions" "Alerts that hold back others (Alertmanager's inhibition rule).",
    1 Silence "silence" "silences" "Alerts held back for a time (Alertmanager's silence).",
    5 Maintenance "maintenance" "maintenances" "Times in which monitors notify nobody: once, weekly or monthly.",
    7 Pause "pause" "pauses" "A monitor that is neither checked nor alerted on.",
    5 Dependency "dependency" "dependencies" "Monitors whose alerts are held back while the one they depend on is down.",
    7 StatusPage "status-page" "status-pages" "A public page with the state of chosen monitors.",
    1 Settings "settings" "settings" "The one object `default` with the settings of the cluster.",
    2 Role "role" "roles" "A role beside the built-in ones: what a built-in one may do, and changing some kinds more.",
    1 User "user" "users" "A local account.",
    1 Token "token" "tokens" "An API token; its secret is shown once.",
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.singular())
    }
}

/// An unknown kind. The message lists the known ones.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("unknown kind `{text}`; known kinds: {}", known())]
pub struct UnknownKind {
    /// The text that was given.
    pub text: String,
}

fn known() -> String {
    Kind::ALL.iter().map(|kind| kind.singular()).collect::<Vec<_>>().join(", ")
}

impl FromStr for Kind {
    type Err = UnknownKind;
    /// Takes the singular and the plural.
    fn from_str(text: &str) -> Result<Self, UnknownKind> {
        Self::ALL
            .iter()
            .copied()
            .find(|kind| kind.singular() == text || kind.plural() == text)
            .ok_or_else(|| UnknownKind { text: text.chars().take(80).collect() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn singular_is_what_serde_writes_and_both_forms_parse() {
        for kind in Kind::ALL {
            assert_eq!(serde_json::to_value(kind).unwrap(), kind.singular());
            assert_eq!(kind.singular().parse::<Kind>().unwrap(), *kind);
            assert_eq!(kind.plural().parse::<Kind>().unwrap(), *kind);
        }
    }
}
