//! The stages that an alert comes by, in words.

use watchkeep_model::UnixMs;

/// Whether an alert got past a stage.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// It did.
    Passed,
    /// This is why nobody, or not everybody, was notified.
    Stopped,
    /// Nobody knows any more.
    Unknown,
}

/// One stage.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// Which sentence says it; see [`Step::words`].
    pub what: &'static str,
    pub verdict: Verdict,
    /// Since when, where that is known.
    pub at: Option<UnixMs>,
    /// Whom or what it is about; may be empty.
    pub name: String,
    /// What else there is to say; may be empty.
    pub more: String,
}

impl Step {
    pub(super) fn new(what: &'static str, verdict: Verdict) -> Self {
        Self { what, verdict, at: None, name: String::new(), more: String::new() }
    }

    pub(super) fn about(self, name: impl Into<String>, more: impl Into<String>) -> Self {
        Self { name: name.into(), more: more.into(), ..self }
    }

    pub(super) fn since(self, at: UnixMs) -> Self {
        Self { at: Some(at), ..self }
    }

    /// In English; the portal has its own.
    pub fn words(&self) -> String {
        let Self { name, more, .. } = self;
        let since = self.at.map(|at| format!(" since {at}")).unwrap_or_default();
        match self.what {
            "rule" => format!("rule {more} of group {name} raises this alert"),
            "rule_dependency" => {
                "a dependency raises this alert while its parent is down".to_owned()
            }
            "rule_disabled" => format!("rule {more} of group {name} is disabled"),
            "rule_missing" => format!("there is no rule called {name}"),
            "rule_unnamed" => "the labels do not say which alert it is (alertname)".to_owned(),
            "fired" => format!("it was firing{since}"),
            "pending" => format!("its condition was true{since}, but not for long enough"),
            "over" => format!("it was not firing{since}"),
            "quiet" => "it was not firing".to_owned(),
            "forgotten" => "whether it was firing is no longer known".to_owned(),
            "silenced" => format!("silenced by {name}: {more}"),
            "maintenance" => format!("its monitor was in maintenance{since}: {name}"),
            "parent_down" if name == "?" => format!("suppressed by a dependency whose parent was down{since}"),
            "parent_down" => format!("suppressed because {name} was down{since}"),
            "inhibited" => format!("inhibited by {name}, because of {more}"),
            "route" => format!("the receiver is {name}: {more}"),
            "nobody" => "no policy, route or team leads to a receiver".to_owned(),
            "muted" => format!("receiver {name} is not notified during {more}"),
            "outside" => format!("receiver {name} is only notified during {more}"),
            "acknowledged" => format!("{name} was handling it{since}: it was not repeated"),
            "delivered" => format!("receiver {name} was notified over {more}"),
            "merged" => format!("another message to {name} over {more} included it"),
            "failed" => format!("the notification of receiver {name} failed: {more}"),
            "limited" => format!("{more} accepts no further messages for now; {name} has to wait"),
            "quiet_hours" => format!("{name} has quiet hours, and is notified over {more} later"),
            "waiting" => format!("the notification of {name} over {more} is still pending"),
            "grouping" => "Alertmanager is still collecting alerts for its next message".to_owned(),
            "too_short" => "it ended before Alertmanager's next message".to_owned(),
            "unwatched" => "it began and ended while the cluster was restarting or had no quorum".to_owned(),
            "no_data" => "its target has no data, so it is not known whether it still fires".to_owned(),
            "outside_alertmanager" => "an Alertmanager outside of the cluster decides who is notified".to_owned(),
            "unexplained" => "no cause is known: unless a silence or maintenance was deleted since, this is a fault".to_owned(),
            "nothing_sent" => "no notification was created".to_owned(),
            "sent_forgotten" => "notifications of that time are no longer kept".to_owned(),
            "changed" => format!("changed since then, so this may have been different: {name}"),
            other => other.to_owned(),
        }
    }
}
