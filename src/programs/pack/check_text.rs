//! The key `checks` of a pack: each alerting rule as a sentence, with the unit of its number.

use serde::Deserialize;
use watchkeep_model::{
    UnixMs,
    language::{Language, Text},
};
use watchkeep_text::t;

const DAY_SECONDS: f64 = 86_400.0;

/// `Disk more than {} full`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CheckText {
    /// `{}` stands for the rule's number with its unit.
    pub text: Text,
    /// The unit of the rule's number.
    #[serde(default)]
    pub unit: Unit,
    /// The sentence shows 100% minus the number: the rule compares what is free, but people think of what is used.
    #[serde(default)]
    pub inverted: bool,
    /// The label that names a part of a monitor, such as `mountpoint`.
    #[serde(default)]
    pub part: Option<String>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Unit {
    #[default]
    Count,
    /// 0 to 100.
    Percent,
    /// 0 to 1; shown in percent.
    Ratio,
    Seconds,
    /// The number is days from now, and the series is a Unix time.
    DaysLeft,
    Celsius,
}

impl CheckText {
    /// People see `offset + scale * number`.
    #[must_use]
    pub fn offset_and_scale(&self) -> (f64, f64) {
        let scale = if self.unit == Unit::Ratio { 100.0 } else { 1.0 };
        if self.inverted { (100.0, -scale) } else { (0.0, scale) }
    }

    /// What follows a number.
    #[must_use]
    pub const fn suffix(&self, language: Language) -> &'static str {
        match self.unit {
            Unit::Count => "",
            Unit::Percent | Unit::Ratio => "%",
            Unit::Seconds => t!(language, alert.seconds_suffix),
            Unit::DaysLeft => t!(language, alert.days_suffix),
            Unit::Celsius => " °C",
        }
    }

    /// A sample of the rule's series, in the terms of the rule's number.
    #[must_use]
    pub fn comparable(&self, sample: f64, now: UnixMs) -> f64 {
        let now = std::time::Duration::from_millis(now.0).as_secs_f64();
        if self.unit == Unit::DaysLeft { (sample - now) / DAY_SECONDS } else { sample }
    }

    #[must_use]
    pub fn sentence(&self, number: f64, language: Language) -> String {
        let (offset, scale) = self.offset_and_scale();
        // 100 - 0.9 * 100 is not exactly 10.
        let shown = (scale.mul_add(number, offset) * 1e6).round() / 1e6;
        self.text.of(language).replace("{}", &format!("{shown}{}", self.suffix(language)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::built_in;

    #[test]
    fn a_number_is_shown_in_the_terms_of_its_sentence() {
        for (pack, alert, number, sentence) in [
            ("node", "HostDiskAlmostFull", 10.0, "Disk more than 90% full"),
            ("redis", "RedisMemoryFull", 0.9, "More than 90% of maxmemory used"),
            ("icmp", "PingLoss", 0.9, "Packet loss above 10%"),
            ("http", "WebsiteCertificateEnds", 14.0, "Certificate expires within 14 days"),
        ] {
            assert_eq!(
                built_in::get(pack).unwrap().checks[alert].sentence(number, Language::En),
                sentence
            );
        }
    }

    #[test]
    fn every_built_in_alert_has_a_sentence() {
        for pack in built_in::all() {
            for alert in pack.rules().filter_map(|rule| rule["alert"].as_str()) {
                let text = &pack.checks.get(alert).unwrap_or_else(|| panic!("{alert}")).text;
                assert_eq!(text.en.contains("{}"), text.zh.contains("{}"), "{alert}");
            }
        }
    }
}
