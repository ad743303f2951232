//! The spec of each kind, as types. Unknown fields are errors. Where Prometheus or Alertmanager has
//! a format, its field names are used and nested parts stay untyped JSON, which that program's
//! checker validates. Our own fields are snake_case.

mod accounts;
mod backups;
pub mod channel;
mod daily_summary;
mod dashboard;
mod exporter;
mod http_check;
mod job;
mod notification;
mod on_call;
mod organisation;
mod pack;
mod region;
mod remote_storage;
mod report;
mod routing;
mod rules;
mod scrape_url;
mod scraping;
mod settings;
mod sign_in;
mod source;
mod status_page;
mod storage;
mod stored;
mod tuning;

pub use accounts::{Grant, NoWallPage, Role, RoleName, RoleRef, Token, User, Wall, WallPage};
pub use backups::BackupSettings;
pub use channel::{Channel, ChannelKind, MailTls};
pub use daily_summary::{DailySummary, InvalidTime};
pub use dashboard::Dashboard;
pub use exporter::{
    AGENT_PROGRAMS, APPLICATION_PROGRAM, CHECK_PARAMETER, CHECK_PROGRAM, CONTAINER_PARAMETER,
    Exporter, ExporterSecret, RemoteTargets,
};
pub use http_check::{HttpCheck, JsonCondition};
pub use job::{Job, JobPush};
pub use notification::{Receiver, Secret};
pub use on_call::{OnCallDays, QuietHours, QuietSeverity, Rotation, TurnLength};
pub use organisation::{
    AlertSubscription, Contact, Department, ExternalAccount, Project, Subscriptions, Team,
};
pub use pack::PackDefinition;
pub use region::Region;
pub use remote_storage::{
    BasicLogin, RemoteQueue, RemoteRead, RemoteStorage, RemoteTls, TokenLogin,
};
pub use report::{ReportGrouping, ReportSchedule, ScheduledReport};
pub use routing::{
    Inhibition, Policy, PolicyLine, PolicyStep, Route, Silence, SilenceMatcher, TimeInterval,
};
pub use rules::{Fallback, JobsByProject, Rule, RuleGroup, RuleTest};
pub use scrape_url::{ScrapeOptions, ScrapeUrl};
pub use scraping::{HOST_EXPORTER, Host, ScrapeJob, Target, host_and_port};
pub use settings::{
    AlertmanagerSettings, AuditSettings, BundleSettings, HeartbeatMethod, HeartbeatSettings,
    OutgoingSettings, PrometheusSettings, SafetySettings, Settings, VirtualIp,
};
pub use sign_in::{GroupGrant, LdapSettings, OidcSettings, SignInSettings};
pub use source::{ImportedDiscovery, RecordType, Source, SourceType};
pub use status_page::{NoteStatus, StatusGroup, StatusNote, StatusPage, StatusService};
pub use storage::{
    DirectoryPlace, S3Encryption, S3Place, SitePlace, StoragePlace, StorageRetention,
    StorageSettings,
};
pub use stored::{KindSpec, StoredSpec};
pub use tuning::{Dependency, Maintenance, Pause, Recurrence, Threshold, Weekday};

const fn yes() -> bool {
    true
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde gives a reference")]
const fn is_yes(value: &bool) -> bool {
    *value
}
