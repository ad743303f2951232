//! The text of a report. Pure.

use super::{Group, Report, Totals};
use crate::{
    daily::words::{lasted, line, list},
    monitor::load::Load,
};
use jiff::civil::Date;
use watchkeep_model::{
    language::Language::{self, En, Zh},
    spec::{ReportGrouping, ReportSchedule, ScheduledReport},
};

/// Lines of the section on availability.
const MAX_AVAILABILITY: usize = 200;
/// Lines of each other section.
const MAX_LINES: usize = 20;

pub(super) fn title(spec: &ScheduledReport, first: Date, last: Date) -> String {
    match (spec.language, spec.schedule) {
        (En, ReportSchedule::Weekly) => format!("Weekly report: {first} to {last}"),
        (En, ReportSchedule::Monthly) => format!("Monthly report: {first} to {last}"),
        (Zh, ReportSchedule::Weekly) => format!("周报：{first} 至 {last}"),
        (Zh, ReportSchedule::Monthly) => format!("月报：{first} 至 {last}"),
    }
}

pub(super) fn text(spec: &ScheduledReport, report: &Report) -> String {
    let language = spec.language;
    let section = |en: &str, zh: &str, lines: Vec<String>, most: usize| {
        let none = lines.is_empty().then(|| pick(language, "None", "无").to_owned());
        let lines = none.into_iter().chain(list(language, lines, most));
        format!("{}\n{}", pick(language, en, zh), lines.collect::<Vec<_>>().join("\n"))
    };
    let groups = report.groups.iter().flat_map(|it| group(spec, it)).collect();
    let down = report.down.iter().map(|(name, it)| item(language, name, &availability(*it)));
    let incidents = report.incidents.iter().map(|it| format!("- {}", line(language, it)));
    let machines =
        report.machines.iter().map(|(name, it)| item(language, name, &load(language, it)));
    let mut sections = vec![
        section("Availability", "可用率", groups, MAX_AVAILABILITY),
        section("Monitors that were down", "发生过故障的监控项", down.collect(), MAX_LINES),
        section("Critical alerts", "严重告警", incidents.collect(), MAX_LINES),
        section("Machines (average / peak)", "主机（平均 / 峰值）", machines.collect(), MAX_LINES),
    ];
    sections.extend(report.retention.as_ref().map(|kept| match language {
        En => format!("Metrics are kept for {kept}, so earlier days are not included."),
        Zh => format!("指标只保留 {kept}，更早的日期未计入。"),
    }));
    sections.join("\n\n")
}

const fn pick<'t>(language: Language, en: &'t str, zh: &'t str) -> &'t str {
    match language {
        En => en,
        Zh => zh,
    }
}

fn item(language: Language, name: &str, text: &str) -> String {
    format!("- {name}{}{text}", pick(language, ": ", "："))
}

fn group(spec: &ScheduledReport, group: &Group) -> Vec<String> {
    let language = spec.language;
    let title = match (group.title.as_str(), spec.group_by) {
        ("", ReportGrouping::Department) => pick(language, "No department", "无部门"),
        ("", ReportGrouping::Owner) => pick(language, "No owner", "无负责人"),
        (title, _) => title,
    };
    let head = format!("{title}{}{}", pick(language, ": ", "："), totals(language, group.totals));
    let projects = group.projects.iter().map(|(title, it)| {
        let title =
            if title.is_empty() { pick(language, "No project", "无项目") } else { title };
        item(language, title, &totals(language, *it))
    });
    std::iter::once(head).chain(projects).collect()
}

fn totals(language: Language, totals: Totals) -> String {
    let measured = match (language, totals.availability().map(availability), totals.monitors) {
        (_, None, _) => pick(language, "no data", "无数据").to_owned(),
        (En, Some(share), 1) => format!("{share}, 1 monitor"),
        (En, Some(share), n) => format!("{share}, {n} monitors"),
        (Zh, Some(share), n) => format!("{share}，{n} 个监控项"),
    };
    match (language, totals.maintenance_ms) {
        (_, 0) => measured,
        (En, ms) => format!("{measured}, {} in maintenance", lasted(En, ms)),
        (Zh, ms) => format!("{measured}，维护 {}", lasted(Zh, ms)),
    }
}

/// Only what was never down has 100 %.
fn availability(share: f64) -> String {
    if share >= 1.0 { "100 %".to_owned() } else { format!("{:.2} %", (share * 100.0).min(99.99)) }
}

fn load(language: Language, Load { average, peak }: &Load) -> String {
    let [cpu, cpu_peak, memory, memory_peak, disk] =
        [average.cpu, peak.cpu, average.memory, peak.memory, peak.disk]
            .map(|share| share.map_or_else(|| "–".to_owned(), |it| format!("{:.0} %", it * 100.0)));
    match language {
        En => format!("CPU {cpu} / {cpu_peak}, memory {memory} / {memory_peak}, disk up to {disk}"),
        Zh => format!("CPU {cpu} / {cpu_peak}，内存 {memory} / {memory_peak}，磁盘最高 {disk}"),
    }
}

#[cfg(test)]
mod tests {
    use super::{super::groups, *};
    use crate::{
        declared::DeclaredProjects,
        monitor::{
            history::{Checks, Period},
            load::Usage,
        },
    };
    use serde_json::{Value, json};
    use watchkeep_model::{Kind, fixture};

    fn text_of(spec: Value) -> String {
        let spec: ScheduledReport = serde_json::from_value(spec).unwrap();
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Department, "retail", json!({"title": "Retail"}));
        let shop = json!({"title": "Web shop", "department": "retail", "owner": "ann"});
        fixture::put(&mut state, Kind::Project, "shop", shop);
        fixture::put(&mut state, Kind::Project, "till", json!({"department": "retail"}));
        let period =
            |up, total, maintenance_ms| Period { checks: Checks { up, total }, maintenance_ms };
        let (half, whole) = (period(1.0, 2.0, 7_200_000), period(9.0, 9.0, 0));
        let monitors =
            [("shop", &half), ("shop", &whole), ("till", &whole), ("", &Period::default())];
        let usage = |share| Usage { cpu: Some(share), memory: Some(share / 2.0), disk: None };
        let report = Report {
            groups: groups(
                &DeclaredProjects::of(&state).projects,
                spec.group_by,
                monitors.into_iter(),
            ),
            down: vec![("web-3".to_owned(), 0.5), ("web-4".to_owned(), 0.999_999)],
            incidents: Vec::new(),
            machines: vec![("web-3".to_owned(), Load { average: usage(0.2), peak: usage(0.9) })],
            retention: Some("15d".to_owned()),
        };
        text(&spec, &report)
    }

    #[test]
    fn a_group_has_the_average_of_its_monitors() {
        let wanted = "\
Availability
Retail: 83.33 %, 3 monitors, 2 h in maintenance
- Web shop: 75.00 %, 2 monitors, 2 h in maintenance
- till: 100 %, 1 monitor
No department: no data
- No project: no data

Monitors that were down
- web-3: 50.00 %
- web-4: 99.99 %

Critical alerts
None

Machines (average / peak)
- web-3: CPU 20 % / 90 %, memory 10 % / 45 %, disk up to –

Metrics are kept for 15d, so earlier days are not included.";
        assert_eq!(text_of(json!({"receiver": "r", "schedule": "monthly"})), wanted);
    }

    #[test]
    fn projects_can_be_grouped_by_owner_and_written_in_chinese() {
        let spec =
            json!({"receiver": "r", "schedule": "weekly", "group_by": "owner", "language": "zh"});
        let text = text_of(spec);
        assert!(
            text.starts_with("可用率\nann：75.00 %，2 个监控项，维护 2 小时\n- Web shop："),
            "{text}"
        );
        assert!(text.contains("\n无负责人：100 %，1 个监控项\n"), "{text}");
    }
}
