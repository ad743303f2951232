//! The body that the channel's own template makes: what it knows of a message.

use super::super::{
    markup::Markup,
    script::{Script, bytes, plain},
    text::{Room, fit},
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

/// A message about more names the others in its text alone.
const AT_MOST: usize = 100;

/// As much as anybody reads.
const ROOM: Room = Room { all: 20_000, apart: 10, line: 2, link: 3, alerts: MAX_ITEMS };

const SCRIPT: Script = Script { put: plain, size: bytes };

pub(super) fn fill(
    template: &str,
    content_type: &str,
    message: &Message,
    language: Language,
) -> Result<Vec<u8>, Fault> {
    body::fill(template, content_type, &about(message, language))
}

/// What stands in `data` of the usual body, and the message in words.
fn about(message: &Message, language: Language) -> Value {
    let data = &message.data;
    let said = fit(super::wording::draft(data, language), data, language, SCRIPT, ROOM, false);
    let mut about = serde_json::to_value(data).unwrap_or_default();
    if let Some(alerts) = about["alerts"].as_array_mut() {
        alerts.truncate(AT_MOST);
    }
    let severity = match said.severity() {
        Some(Severity::Critical) => "critical",
        Some(Severity::Warning) => "warning",
        Some(Severity::Info) => "info",
        None => "",
    };
    about["severity"] = severity.into();
    about["count"] = (data.alerts.len() as u64 + data.omitted + data.truncated_alerts).into();
    about["link"] = said.first_link().unwrap_or_default().into();
    about["text"] = Markup::none(SCRIPT).below_title(&said).into();
    about["title"] = said.title.into();
    about
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::{alert, message};
    use serde_json::json;
    use std::collections::BTreeSet;

    #[test]
    fn title_and_text_stay_as_programs_know_them() {
        let about = about(&message(vec![alert("DiskFull", "critical")]), Language::En);
        assert_eq!(about["title"], "FIRING: DiskFull");
        let text = "FIRING: 1 alert for ops (cluster lab)\n\n\
                    DiskFull FIRING, critical, since 2023-11-14 22:13:20 UTC\n\
                    DiskFull is wrong\nlabels: instance=db-1:9100\n\
                    Graph: http://node/graph?g0.expr=up%28%29&x=1";
        assert_eq!(about["text"], text);
    }

    #[test]
    fn templates_know_what_they_are_tried_with() {
        let mut message = message(vec![alert("DiskFull", "critical"), alert("Slow", "info")]);
        message.data.test = true;
        let about = about(&message, Language::Zh);
        let names = |of: &Value| of.as_object().unwrap().keys().cloned().collect::<BTreeSet<_>>();
        let sample = body::sample();
        assert_eq!(names(&about), names(&sample));
        let of_sample = names(&sample["alerts"][0]);
        assert!(names(&about["alerts"][0]).is_subset(&of_sample));
        assert_eq!((&about["severity"], &about["count"]), (&json!("critical"), &json!(2)));
        assert!(about["title"].as_str().unwrap().contains("DiskFull"));
        assert!(about["text"].as_str().unwrap().contains("Slow is wrong"), "{about}");
    }
}
