//! Findings as sentences. They state what was measured, and never call it the cause. Pure.

use watchkeep_growth::{
    Change, ChangeKind, Consumer, Finding, Growth, Kill, Outage, OutageKind, Resource,
};
use watchkeep_model::language::Language;
use watchkeep_text::t;

#[derive(Clone, Copy)]
pub(super) struct Wording {
    pub(super) language: Language,
    /// Paths can name people.
    pub(super) has_paths: bool,
}

/// `container shop`, for a list.
#[must_use]
pub fn name(consumer: &Consumer, language: Language) -> String {
    Wording { language, has_paths: true }.name(consumer)
}

/// With paths.
#[must_use]
pub fn growth_sentence(growth: &Growth, language: Language) -> String {
    Wording { language, has_paths: true }.growth_alone(growth)
}

impl Wording {
    /// The findings of one alert.
    pub(super) fn of_all(self, findings: &[Finding]) -> String {
        let language = self.language;
        let mut sentences = Vec::new();
        let mut changes = Vec::new();
        for finding in findings {
            match finding {
                Finding::Growth(it) => sentences.push(self.growth_alone(it)),
                Finding::GrowthBeforeKill(it) => {
                    sentences.push(t!(language, growth.before_that, growth = self.growth(it)));
                }
                Finding::Kill(it) => sentences.insert(0, self.kill(it)),
                Finding::Outage(it) => sentences.push(self.outage(it)),
                Finding::Change(it) => changes.push(it),
                Finding::Usage(_) => {}
            }
        }
        changes.sort_by_key(|it| it.change);
        let mut changes: Vec<String> = changes.into_iter().map(|it| self.change(it)).collect();
        changes.dedup();
        if !changes.is_empty() {
            let changes = changes.join(t!(language, common.semicolon));
            sentences.push(t!(language, growth.since_good_start, changes));
        }
        self.join(&sentences)
    }

    fn join(self, sentences: &[String]) -> String {
        sentences.join(if self.language == Language::Zh { "" } else { " " })
    }

    fn name(self, consumer: &Consumer) -> String {
        let language = self.language;
        let file =
            |path: &str| if self.has_paths { path } else { t!(language, growth.a_file) }.to_owned();
        match consumer {
            Consumer::Service(name) | Consumer::Program(name) => name.clone(),
            Consumer::Container(name) => t!(language, growth.container, name),
            Consumer::File(path) => file(path),
            Consumer::DeletedFile(path) => t!(language, growth.deleted, name = file(path)),
            Consumer::Folder(path) if self.has_paths => path.clone(),
            Consumer::Folder(_) => t!(language, growth.a_folder).to_owned(),
            Consumer::Kernel => t!(language, growth.kernel).to_owned(),
            Consumer::SharedMemory => t!(language, growth.shared_memory).to_owned(),
        }
    }

    /// With a capital, unless it begins with a name.
    fn growth_alone(self, found: &Growth) -> String {
        let mut text = self.growth(found);
        let is_name = matches!(found.consumer, Consumer::Service(_) | Consumer::Program(_));
        if let Some(first) = text.get_mut(..1).filter(|_| !is_name) {
            first.make_ascii_uppercase();
        }
        text
    }

    fn growth(self, found: &Growth) -> String {
        let language = self.language;
        let name = self.name(&found.consumer);
        let time = rough_duration(language, found.seconds);
        let growth = size(found.growth);
        let grew = match found.resource {
            Resource::Cpu => {
                t!(language, growth.cpu, name, cores = format!("{:.1}", found.growth), time)
            }
            Resource::Inodes => t!(language, growth.files, name, files = count(found.growth), time),
            _ if size(found.amount) == growth => t!(language, growth.bytes, name, growth, time),
            _ => t!(language, growth.bytes_to, name, growth, time, amount = size(found.amount)),
        };
        let writer =
            found.writer.iter().map(|it| t!(language, growth.writer, name = self.name(it)));
        self.join(&Vec::from_iter([grew].into_iter().chain(writer)))
    }

    fn kill(self, kill: &Kill) -> String {
        let language = self.language;
        let is_evident = matches!(kill.consumer, Consumer::Program(_))
            || kill.limit_of.as_ref() == Some(&kill.consumer);
        let victim = match is_evident {
            true => kill.victim.clone(),
            false => t!(
                language,
                common.with_remark,
                text = kill.victim,
                remark = self.name(&kill.consumer)
            ),
        };
        match kill.limit_bytes > 0.0 {
            true => t!(language, growth.killed_at, victim, limit = size(kill.limit_bytes)),
            false => t!(language, growth.killed, victim),
        }
    }

    fn change(self, change: &Change) -> String {
        let language = self.language;
        let name = change.changed.as_deref().unwrap_or_default();
        match (change.change, &change.before, &change.after) {
            (ChangeKind::Image, Some(before), Some(after)) if before != after => {
                t!(language, growth.image, before, after)
            }
            (ChangeKind::Image, _, image) => {
                t!(language, growth.image_rebuilt, name = image.as_deref().unwrap_or_default())
            }
            (ChangeKind::Package, Some(before), Some(after)) => {
                t!(language, growth.package, name, before, after)
            }
            (ChangeKind::Program, ..) if !self.has_paths => t!(language, growth.program).to_owned(),
            (ChangeKind::Configuration, ..) if !self.has_paths => {
                t!(language, growth.configuration).to_owned()
            }
            _ => t!(language, growth.changed, name),
        }
    }

    fn outage(self, outage: &Outage) -> String {
        let language = self.language;
        match outage.outage {
            OutageKind::ShutDown => t!(language, growth.shut_down).to_owned(),
            OutageKind::Reset => t!(language, growth.reset).to_owned(),
            OutageKind::Unreachable => t!(language, growth.unreachable).to_owned(),
            OutageKind::AgentStopped => t!(language, growth.agent_stopped).to_owned(),
            OutageKind::Stalled => {
                let percent = format!("{:.1}", outage.available_ratio * 100.0);
                match &outage.consumer {
                    Some(it) => t!(language, growth.stalled_after, percent, name = self.name(it)),
                    None => t!(language, growth.stalled, percent),
                }
            }
        }
    }
}

/// In the portal's units, with two or three digits: `4.1 GiB`, `512 MiB`.
fn size(bytes: f64) -> String {
    let mut amount = bytes / 1024.0;
    let mut units = ["MiB", "GiB", "TiB"].into_iter();
    let mut unit = "KiB";
    while amount >= 1000.0
        && let Some(next) = units.next()
    {
        amount /= 1024.0;
        unit = next;
    }
    format!("{amount:.*} {unit}", usize::from(amount < 9.95))
}

/// `90,000`
fn count(n: f64) -> String {
    let mut digits = format!("{n:.0}");
    for at in (1..digits.len()).rev().skip(2).step_by(3) {
        digits.insert(at, ',');
    }
    digits
}

/// Snapshots lie far apart, so a second unit would claim too much.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it saturates")]
fn rough_duration(language: Language, seconds: f64) -> String {
    let unit = [86_400.0, 3_600.0, 60.0].into_iter().find(|unit| seconds >= 2.0 * unit);
    let n = (seconds / unit.unwrap_or(1.0)).round().max(1.0) as u64;
    match unit {
        Some(86_400.0) => t!(language, common.days, n),
        Some(3_600.0) => t!(language, common.hours, n),
        Some(_) => t!(language, common.minutes, n),
        None => t!(language, common.seconds, n),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, from_value, json};

    fn text(findings: &Value, language: Language, has_paths: bool) -> String {
        Wording { language, has_paths }
            .of_all(&from_value::<Vec<Finding>>(findings.clone()).unwrap())
    }

    #[test]
    fn a_path_is_named_only_where_it_may_be() {
        let log = json!([{"finding": "growth", "resource": "disk", "consumer": "deleted_file:/data/a.log",
            "writer": "service:nginx.service", "growth": 1.72e10, "amount": 1.72e10, "seconds": 151_000}]);
        assert_eq!(
            text(&log, Language::En, true),
            "/data/a.log (deleted, but still open) grew by 16 GiB in 42 hours. Written by nginx.service."
        );
        assert_eq!(
            text(&log, Language::Zh, false),
            "一个文件（已删除但仍被打开） 在 42 小时内增长了 16 GiB。写入者是 nginx.service。"
        );
        let change = |change, changed| {
            json!({"finding": "change", "consumer": "service:shop", "change": change, "changed": changed,
                "before": "4.1", "after": "4.2", "seconds": 1})
        };
        let changes = json!([
            change("configuration", "/etc/a"),
            change("package", "shop"),
            change("configuration", "/etc/b")
        ]);
        assert_eq!(
            text(&changes, Language::En, false),
            "Since its last good start: shop 4.1 → 4.2; its configuration was changed."
        );
    }

    #[test]
    fn the_victim_of_a_kill_comes_before_what_grew() {
        let findings = json!([
            {"finding": "growth_before_kill", "resource": "memory", "consumer": "container:shop",
                "growth": 3.3e9, "amount": 4.4e9, "seconds": 1200},
            {"finding": "kill", "victim": "mysqld", "consumer": "service:db.service", "limit_bytes": 0}]);
        assert_eq!(
            text(&findings, Language::En, true),
            "The kernel killed mysqld (db.service). Before that, container shop grew by 3.1 GiB in 20 minutes, to 4.1 GiB."
        );
    }

    #[test]
    fn large_counts_are_grouped() {
        assert_eq!(
            [7.0, 999.0, 90_000.0, 1_234_567.0].map(count),
            ["7", "999", "90,000", "1,234,567"]
        );
    }
}
