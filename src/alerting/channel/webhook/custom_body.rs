//! Renders the channel's own body template, and defines the variables that it can use.

use super::super::{
    markup::Markup,
    text::{Room, fit},
    text_format::{TextFormat, bytes, plain},
};
use crate::{
    alert::Severity,
    message::{MAX_ITEMS, Message},
};
use serde_json::Value;
use watchkeep_model::{
    body::{self, Fault},
    language::Language,
};

/// The most entries in `alerts`. Further alerts appear only in `text`.
const MAX_ALERTS: usize = 100;

/// More than anyone reads.
const ROOM: Room = Room { all: 20_000, paragraph: 10, line: 2, link: 3, alerts: MAX_ITEMS };

const FORMAT: TextFormat = TextFormat { escape: plain, size: bytes };

pub(super) fn fill(
    template: &str,
    content_type: &str,
    message: &Message,
    language: Language,
) -> Result<Vec<u8>, Fault> {
    body::fill(template, content_type, &variables(message, language))
}

/// The template's variables: `data` of the standard body, and the message as text.
fn variables(message: &Message, language: Language) -> Value {
    let data = &message.data;
    let content = fit(super::wording::draft(data, language), data, language, FORMAT, ROOM, false);
    let mut variables = serde_json::to_value(data).unwrap_or_default();
    if let Some(alerts) = variables["alerts"].as_array_mut() {
        alerts.truncate(MAX_ALERTS);
    }
    let severity = match content.severity() {
        Some(Severity::Critical) => "critical",
        Some(Severity::Warning) => "warning",
        Some(Severity::Info) => "info",
        None => "",
    };
    variables["severity"] = severity.into();
    variables["count"] = (data.alerts.len() as u64 + data.omitted + data.truncated_alerts).into();
    variables["link"] = content.first_link().unwrap_or_default().into();
    variables["text"] = Markup::none(FORMAT).below_title(&content).into();
    variables["title"] = content.title.into();
    variables
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::{alert, message};
    use serde_json::json;
    use std::collections::BTreeSet;

    #[test]
    fn title_and_text_stay_as_programs_know_them() {
        let variables = variables(&message(vec![alert("DiskFull", "critical")]), Language::En);
        assert_eq!(variables["title"], "FIRING: DiskFull");
        let text = "FIRING: 1 alert for ops (cluster lab)\n\n\
                    DiskFull FIRING, critical, since 2023-11-14 22:13:20 UTC\n\
                    DiskFull is wrong\nlabels: instance=db-1:9100\n\
                    Graph: http://node/graph?g0.expr=up%28%29&x=1";
        assert_eq!(variables["text"], text);
    }

    #[test]
    fn the_variables_match_the_sample_that_validates_templates() {
        let mut message = message(vec![alert("DiskFull", "critical"), alert("Slow", "info")]);
        message.data.test = true;
        let variables = variables(&message, Language::Zh);
        let names = |of: &Value| of.as_object().unwrap().keys().cloned().collect::<BTreeSet<_>>();
        let sample = body::sample();
        assert_eq!(names(&variables), names(&sample));
        let of_sample = names(&sample["alerts"][0]);
        assert!(names(&variables["alerts"][0]).is_subset(&of_sample));
        assert_eq!((&variables["severity"], &variables["count"]), (&json!("critical"), &json!(2)));
        assert!(variables["title"].as_str().unwrap().contains("DiskFull"));
        assert!(variables["text"].as_str().unwrap().contains("Slow is wrong"), "{variables}");
    }
}
