//! Settings of the daily summary.

use crate::{
    language::Language,
    wall_clock::{self, InvalidZone},
};
use jiff::{civil::Time, tz::TimeZone};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Part of [`super::Settings`]: a daily message that lists the critical alerts of the last day,
/// how long they fired, and who acknowledged them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DailySummary {
    /// Name of a receiver.
    pub receiver: String,
    /// Time of day: `08:00`.
    #[serde(default = "morning")]
    pub time: String,
    /// Time zone of `time`: `Asia/Shanghai`. None = UTC.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub location: String,
    /// Send it also on days without critical alerts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub always: bool,
    /// Language of the message.
    #[serde(default, skip_serializing_if = "Language::is_default")]
    pub language: Language,
}

pub(super) fn morning() -> String {
    "08:00".to_owned()
}

/// A text that is not a time of day.
#[derive(Debug, thiserror::Error)]
#[error("write it like 08:00")]
pub struct InvalidTime;

impl DailySummary {
    /// Parses `time`.
    pub fn clock(&self) -> Result<Time, InvalidTime> {
        Time::strptime("%H:%M", &self.time).map_err(|_| InvalidTime)
    }

    /// Parses `location`.
    pub fn zone(&self) -> Result<TimeZone, InvalidZone> {
        wall_clock::zone(&self.location)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_the_receiver_is_required_and_time_and_zone_are_validated() {
        let of = |spec| serde_json::from_value::<DailySummary>(spec).unwrap();
        let minimal = of(json!({"receiver": "managers"}));
        assert_eq!(minimal.clock().unwrap().to_string(), "08:00:00");
        assert_eq!(minimal.zone().unwrap(), TimeZone::UTC);
        for (time, location, is_valid) in [
            ("17:30", "Asia/Shanghai", [true, true]),
            ("24:00", "Shanghai", [false, false]),
            ("8", "Local", [false, false]),
            ("08:00 ", "asia/shanghai", [false, false]),
        ] {
            let it = of(json!({"receiver": "managers", "time": time, "location": location}));
            assert_eq!([it.clock().is_ok(), it.zone().is_ok()], is_valid, "{time} {location}");
        }
    }
}
