//! The texts of a page, in English and Chinese. Nothing here is escaped.

use crate::view::{Page, Uptime};
use jiff::{Timestamp, civil::Date, tz::TimeZone};
use watchkeep_health::monitor::State;
use watchkeep_model::{UnixMs, language::Language, spec::NoteStatus};

#[derive(Clone, Copy)]
pub(crate) struct Words(pub(crate) Language);

impl Words {
    pub(super) fn pick<T>(self, en: T, zh: T) -> T {
        match self.0 {
            Language::En => en,
            Language::Zh => zh,
        }
    }

    pub(super) fn state(self, state: State) -> &'static str {
        match state {
            State::Up => self.pick("Operational", "正常"),
            State::Down => self.pick("Down", "故障"),
            State::Degraded => self.pick("Degraded", "降级"),
            State::Unknown => self.pick("Unknown", "未知"),
            State::Maintenance => self.pick("Maintenance", "维护中"),
            State::Paused => self.pick("Paused", "已暂停"),
        }
    }

    pub(super) fn note(self, status: NoteStatus) -> &'static str {
        match status {
            NoteStatus::Investigating => self.pick("Investigating", "调查中"),
            NoteStatus::Identified => self.pick("Identified", "已定位"),
            NoteStatus::Monitoring => self.pick("Monitoring", "观察中"),
            NoteStatus::Resolved => self.pick("Resolved", "已解决"),
            NoteStatus::Info => self.pick("Info", "公告"),
        }
    }

    /// The state of the whole page in one sentence.
    pub(crate) fn summary(self, page: &Page) -> String {
        let state = page.state();
        let affected: Vec<_> = page.services().filter(|it| it.state == state).collect();
        let count = affected.len();
        let is_all = count == page.services().count();
        let (who, verb) = match affected.as_slice() {
            [only] => (only.name.clone(), "is"),
            _ => (format!("{count} {}", self.pick("services", "项服务")), "are"),
        };
        // Chinese sets a space after a word in another script.
        let gap = if who.ends_with(|c: char| c < '\u{2e80}') { self.pick("", " ") } else { "" };
        let who = format!("{who}{gap}");
        match state {
            State::Up => self.pick("All systems operational", "所有服务运行正常").into(),
            State::Paused if is_all => self.pick("Monitoring is paused", "监控已暂停").into(),
            State::Paused => {
                self.pick(format!("Monitoring of {who} is paused"), format!("{who}的监控已暂停"))
            }
            State::Unknown if is_all => {
                self.pick("The current status is unknown", "当前状态未知").into()
            }
            State::Unknown => {
                self.pick(format!("The status of {who} is unknown"), format!("{who}状态未知"))
            }
            State::Down => self.pick(format!("{who} {verb} down"), format!("{who}发生故障")),
            State::Degraded => self.pick(format!("{who} {verb} degraded"), format!("{who}已降级")),
            State::Maintenance => {
                self.pick(format!("{who} {verb} under maintenance"), format!("{who}正在维护"))
            }
        }
    }

    pub(super) fn uptime(self, uptime: Uptime) -> String {
        let percent = match uptime.basis_points() {
            None => return self.pick("No data", "无数据").into(),
            Some(10_000) => "100".to_owned(),
            Some(points) => format!("{}.{:02}", points / 100, points % 100),
        };
        self.pick(format!("{percent}% uptime"), format!("可用率 {percent}%"))
    }

    pub(super) fn downtime(self, down_ms: u64) -> String {
        let seconds = down_ms.div_ceil(1000);
        let [h, min, s] = self.pick(["h", "min", "s"], ["小时", "分钟", "秒"]);
        let length = match (seconds / 3600, seconds / 60 % 60) {
            (0, 0) => format!("{seconds} {s}"),
            (0, minutes) => format!("{minutes} {min}"),
            (hours, minutes) => format!("{hours} {h} {minutes} {min}"),
        };
        format!("{} {length}", self.pick("Down for", "故障"))
    }

    pub(super) fn date(self, date: Date) -> String {
        match self.0 {
            Language::En => format!("{} {}", date.day(), date.strftime("%b %Y")),
            Language::Zh => format!("{}年{}月{}日", date.year(), date.month(), date.day()),
        }
    }

    /// With the offset, since abbreviations such as CST are ambiguous.
    pub(super) fn time(self, at: UnixMs, zone: &TimeZone) -> String {
        let instant = i64::try_from(at.0).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
        let local = instant.unwrap_or(Timestamp::MAX).to_zoned(zone.clone());
        let time = local.strftime("%H:%M UTC%:z").to_string();
        format!(
            "{}{}{}",
            self.date(local.date()),
            self.pick(", ", " "),
            time.trim_end_matches("+00:00")
        )
    }
}
