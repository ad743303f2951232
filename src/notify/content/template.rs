//! What a receiver's own template says of alerts, in place of their usual texts. Where it fails the usual
//! ones are sent, the receipt says why, and so does `sending::failing_template`.

use watchkeep_channel::{
    alert::Status,
    message::{AlertView, Message},
};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    spec::Receiver,
    wall_clock,
    wording::{self, Fault, TemplateAlert},
};

/// A template that could not be filled in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct TemplateFailure {
    /// A receiver or a channel holds it.
    pub(crate) kind: Kind,
    /// Of that object.
    pub(crate) name: String,
    /// As it was when it failed.
    pub(crate) template: String,
    pub(crate) fault: Fault,
    /// The alert that it does not fit; `None` = it is of a whole message.
    pub(crate) alert: Option<String>,
}

/// A message about more is a list of names.
const AT_MOST: usize = 50;

/// Fills it in for each alert. Says what is wrong with it, where one keeps its usual text.
pub(crate) fn apply(message: &mut Message, state: &DeclaredState) -> Option<TemplateFailure> {
    let name = message.data.receiver.clone();
    let declared: Receiver = state.get(Kind::Receiver, &name)?.spec_as().ok()?;
    let template = declared.template?;
    // A template knows only two states, and would call every end a recovery.
    let alerts = message
        .data
        .alerts
        .iter_mut()
        .filter(|it| !it.extras.is_message && it.ended_without_recovery().is_none());
    let mut failed = None;
    for alert in alerts.take(AT_MOST) {
        match filled(&template, alert) {
            Ok(text) => alert.extras.text = Some(text),
            Err(fault) => {
                failed.get_or_insert_with(|| (fault, alert.labels.get("alertname").cloned()));
            }
        }
    }
    let (fault, alert) = failed?;
    Some(TemplateFailure { kind: Kind::Receiver, name, template, fault, alert })
}

fn filled(template: &str, alert: &AlertView) -> Result<String, Fault> {
    let status = match alert.status {
        Status::Firing => "firing",
        Status::Resolved => "resolved",
    };
    let since = wall_clock::written(alert.starts_at, alert.extras.time_zone.as_ref());
    let (labels, annotations) = (&alert.labels, &alert.annotations);
    wording::fill(template, TemplateAlert { status, since: &since, labels, annotations })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_channel::testing::messages::{alert, message, pushed};
    use watchkeep_model::fixture::Declared;

    /// The texts of its alerts, and what is wrong with it.
    fn said(
        template: &str,
        alerts: Vec<AlertView>,
    ) -> (Vec<Option<String>>, Option<TemplateFailure>) {
        let mut declared = Declared::new();
        declared.put(Kind::Receiver, "ops", json!({"channels": ["chat"], "template": template}));
        let mut message = message(alerts);
        let why = apply(&mut message, &declared.state());
        (message.data.alerts.into_iter().map(|alert| alert.extras.text).collect(), why)
    }

    #[test]
    fn each_alert_is_said_in_the_receivers_words_and_messages_in_their_own() {
        let alerts = vec![alert("DiskFull", "critical"), pushed("Backup done", "12 GB")];
        let (texts, why) = said("{{ labels.instance }} since {{ since }}", alerts);
        assert_eq!(texts, [Some("db-1:9100 since 2023-11-14T22:13:20Z".to_owned()), None]);
        assert_eq!(why, None);
        let mut there = alert("DiskFull", "critical");
        there.extras.time_zone = wall_clock::zone("Asia/Shanghai").ok();
        let (texts, _) = said("{{ since }}", vec![there]);
        assert_eq!(texts, [Some("2023-11-15T06:13:20+08:00".to_owned())]);
    }

    #[test]
    fn what_the_template_cannot_say_keeps_its_usual_text_and_the_reason_is_told() {
        let mut job = alert("NodeDown", "critical");
        job.labels.insert("job".to_owned(), "node".to_owned());
        let alerts = vec![alert("DiskFull", "critical"), job];
        let (texts, why) = said("{{ labels.job }}", alerts);
        assert_eq!(texts, [None, Some("node".to_owned())]);
        let failed = why.unwrap();
        assert_eq!((failed.name.as_str(), failed.alert.as_deref()), ("ops", Some("DiskFull")));
        assert!(failed.in_receipt().contains("(line 1: "), "{failed:?}");
        let (texts, why) = said(" {% if false %}x{% endif %}", vec![alert("DiskFull", "")]);
        assert_eq!((texts, why.unwrap().fault.reason.as_str()), (vec![None], "it says nothing"));
    }
}
