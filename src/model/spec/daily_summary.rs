//! What is told once a day.

use crate::{language::Language, wall_clock};
use jiff::{civil::Time, tz::TimeZone};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Part of [`super::Settings`]: once a day a receiver is told what was critical since the day before,
/// for how long, and who took it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DailySummary {
    /// Name of a receiver.
    pub receiver: String,
    /// When: `08:00`.
    #[serde(default = "morning")]
    pub time: String,
    /// Time zone of `time`: `Asia/Shanghai`. None = UTC.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub location: String,
    /// Also on days on which nothing was critical.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub always: bool,
    /// What it is written in.
    #[serde(default, skip_serializing_if = "Language::is_default")]
    pub language: Language,
}

pub(super) fn morning() -> String {
    "08:00".to_owned()
}

impl DailySummary {
    /// `time` as one.
    ///
    /// # Errors
    /// What would be right.
    pub fn clock(&self) -> Result<Time, String> {
        Time::strptime("%H:%M", &self.time).map_err(|_| "write it like 08:00".to_owned())
    }

    /// `location` as a zone.
    ///
    /// # Errors
    /// What would be right.
    pub fn zone(&self) -> Result<TimeZone, String> {
        wall_clock::zone(&self.location)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_receiver_is_enough_and_times_and_zones_are_judged() {
        let of = |spec| serde_json::from_value::<DailySummary>(spec).unwrap();
        let least = of(json!({"receiver": "managers"}));
        assert_eq!(least.clock().unwrap().to_string(), "08:00:00");
        assert_eq!(least.zone().unwrap(), TimeZone::UTC);
        for (time, location, is_good) in [
            ("17:30", "Asia/Shanghai", [true, true]),
            ("24:00", "Shanghai", [false, false]),
            ("8", "Local", [false, false]),
            ("08:00 ", "asia/shanghai", [false, false]),
        ] {
            let it = of(json!({"receiver": "managers", "time": time, "location": location}));
            assert_eq!([it.clock().is_ok(), it.zone().is_ok()], is_good, "{time} {location}");
        }
    }
}
