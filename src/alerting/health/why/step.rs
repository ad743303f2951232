//! One step in the explanation of a notification, and its English text.

use watchkeep_model::UnixMs;

/// The name or detail of a step, in place of what the caller may not see.
pub(super) const HIDDEN: &str = "?";

/// Whether an alert got past a stage.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// It did.
    Passed,
    /// It did not, which is why some or all receivers were not notified.
    Stopped,
    /// The records no longer show it.
    Unknown,
}

/// The result of one stage.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// The key of its sentence; see [`Step::text`].
    pub what: &'static str,
    pub verdict: Verdict,
    /// Since when, where that is known.
    pub at: Option<UnixMs>,
    /// The object or person that it is about; may be empty.
    pub name: String,
    /// The second value in its sentence; may be empty.
    pub detail: String,
}

impl Step {
    pub(super) fn new(what: &'static str, verdict: Verdict) -> Self {
        Self { what, verdict, at: None, name: String::new(), detail: String::new() }
    }

    pub(super) fn about(self, name: impl Into<String>, detail: impl Into<String>) -> Self {
        Self { name: name.into(), detail: detail.into(), ..self }
    }

    pub(super) fn since(self, at: UnixMs) -> Self {
        Self { at: Some(at), ..self }
    }

    /// The sentence in English. The portal has its own translations.
    pub fn text(&self) -> String {
        let name = in_words(&self.name);
        let detail = in_words(&self.detail);
        let since = self.at.map(|at| format!(" since {at}")).unwrap_or_default();
        match self.what {
            "rule" => format!("rule {detail} of group {name} raises this alert"),
            "rule_dependency" => {
                "a dependency raises this alert while its parent is down".to_owned()
            }
            "rule_disabled" => format!("rule {detail} of group {name} is disabled"),
            "rule_missing" => format!("there is no rule called {name}"),
            "rule_unnamed" => "the labels do not say which alert it is (alertname)".to_owned(),
            "fired" if detail.is_empty() => format!("it was firing{since}"),
            "fired" => format!("it was firing{since}, and ended at {detail}"),
            "pending" => format!("its condition was true{since}, but not for long enough"),
            "over" => format!("it was not firing{since}"),
            "quiet" => "it was not firing".to_owned(),
            "forgotten" => "whether it was firing is no longer known".to_owned(),
            "ended_recovered" => "it recovered".to_owned(),
            "ended_gone" => "it ended because its series is no longer reported, and may still be failing".to_owned(),
            "ended_unmatched" => "it ended because its rule no longer applies, and may still be failing".to_owned(),
            "ended_paused" => "it ended because its monitor was paused".to_owned(),
            "ended_removed" => "it ended because its monitor or rule was removed".to_owned(),
            "ended_changed" => "it ended because its monitor, rule or threshold was changed".to_owned(),
            "ended_replaced" => "it was replaced by an alert with another severity or other labels".to_owned(),
            "open_no_data" => "it is open with no data, until its source reports again or is removed".to_owned(),
            "open_ending" => "its rule no longer reports it; the end is usually confirmed within five minutes".to_owned(),
            "silenced" => format!("silenced by {name}: {detail}"),
            "maintenance" => format!("its monitor was in maintenance{since}: {name}"),
            "parent_down" if self.name == HIDDEN => format!("suppressed by a dependency whose parent was down{since}"),
            "parent_down" => format!("suppressed because {name} was down{since}"),
            "inhibited" => format!("inhibited by {name}, because of {detail}"),
            "route" => format!("the receiver is {name}: {detail}"),
            "nobody" => "no policy, route or team leads to a receiver".to_owned(),
            "muted" => format!("receiver {name} is not notified during {detail}"),
            "outside" => format!("receiver {name} is only notified during {detail}"),
            "acknowledged" => format!("{name} was handling it{since}: it was not repeated"),
            "delivered" => format!("receiver {name} was notified over {detail}"),
            "merged" => format!("another message to {name} over {detail} included it"),
            "attempt_failed" => format!("an attempt to send over {name} failed: {detail}"),
            "failed" => format!("the notification of receiver {name} failed: {detail}"),
            "limited" => format!("{detail} accepts no further messages for now; {name} has to wait"),
            "quiet_hours" => format!("{name} has quiet hours, and is notified over {detail} later"),
            "waiting" => format!("the notification of {name} over {detail} is still pending"),
            "grouping" => "Alertmanager is still collecting alerts for its next message".to_owned(),
            "too_short" => "it ended before Alertmanager's next message".to_owned(),
            "unwatched" => "it began and ended while the cluster was restarting or had no quorum".to_owned(),
            "no_data" => "its source has no data, so it is not known whether it still fires".to_owned(),
            "outside_alertmanager" => "an Alertmanager outside of the cluster decides who is notified".to_owned(),
            "unexplained" => "no cause is known: unless a silence or maintenance was deleted since, this is a fault".to_owned(),
            "nothing_sent" => "no notification was created".to_owned(),
            "sent_forgotten" => "notifications of that time are no longer kept".to_owned(),
            "changed" => format!("changed since then, so this may have been different: {name}"),
            other => other.to_owned(),
        }
    }
}

fn in_words(value: &str) -> &str {
    if value == HIDDEN { "(outside of your scope)" } else { value }
}
