//! Renders a receiver's template in place of the alerts' usual texts. If it fails, the usual texts are sent, and
//! the receipt and `sending::failing_template` report why.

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
    /// The object's name.
    pub(crate) name: String,
    /// The text of the template when it failed.
    pub(crate) template: String,
    pub(crate) fault: Fault,
    /// The alert that it failed on; `None` if the template is for a whole message.
    pub(crate) alert: Option<String>,
}

/// A message with more alerts only lists their names.
const MAX_ALERTS: usize = 50;

/// Renders the template for each alert, and returns the first failure. An alert that fails keeps its usual text.
pub(crate) fn apply(message: &mut Message, state: &DeclaredState) -> Option<TemplateFailure> {
    let name = message.data.receiver.clone();
    let template = state.spec::<Receiver>(&name)?.template.clone()?;
    // A template knows only two states, and would call every end a recovery.
    let alerts = message
        .data
        .alerts
        .iter_mut()
        .filter(|it| !it.extras.is_message && it.ended_without_recovery().is_none());
    let mut failed = None;
    for alert in alerts.take(MAX_ALERTS) {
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
    let since = wall_clock::rfc3339(alert.since(), alert.extras.time_zone.as_ref());
    let labels = &alert.labels;
    let annotations = &alert.annotations;
    wording::fill(template, TemplateAlert { status, since: &since, labels, annotations })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_channel::testing::messages::{alert, message, pushed};
    use watchkeep_model::fixture::Declared;

    /// The rendered texts of its alerts, and the template's error.
    fn render(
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
    fn the_template_applies_to_alerts_but_not_to_pushed_messages() {
        let alerts = vec![alert("DiskFull", "critical"), pushed("Backup done", "12 GB")];
        let (texts, why) = render("{{ labels.instance }} since {{ since }}", alerts);
        assert_eq!(texts, [Some("db-1:9100 since 2023-11-14T22:13:20Z".to_owned()), None]);
        assert_eq!(why, None);
        let mut there = alert("DiskFull", "critical");
        there.extras.time_zone = wall_clock::zone("Asia/Shanghai").ok();
        let (texts, _) = render("{{ since }}", vec![there]);
        assert_eq!(texts, [Some("2023-11-15T06:13:20+08:00".to_owned())]);
    }

    #[test]
    fn a_failing_template_keeps_the_usual_text_and_reports_why() {
        let mut job = alert("NodeDown", "critical");
        job.labels.insert("job".to_owned(), "node".to_owned());
        let alerts = vec![alert("DiskFull", "critical"), job];
        let (texts, why) = render("{{ labels.job }}", alerts);
        assert_eq!(texts, [None, Some("node".to_owned())]);
        let failed = why.unwrap();
        assert_eq!((failed.name.as_str(), failed.alert.as_deref()), ("ops", Some("DiskFull")));
        assert!(failed.in_receipt().contains("(line 1: "), "{failed:?}");
        let (texts, why) = render(" {% if false %}x{% endif %}", vec![alert("DiskFull", "")]);
        assert_eq!((texts, why.unwrap().fault.reason.as_str()), (vec![None], "it says nothing"));
    }
}
