//! The text of a report. Pure.

use super::{Coverage, Group, OutageRow, Report, Totals};
use crate::summary_text::{format_duration, line, list};
use jiff::civil::Date;
use watchkeep_health::monitor::{load::Load, uptime::Uptime};
use watchkeep_model::{
    language::Language,
    spec::{ReportGrouping, ReportSchedule, ScheduledReport},
};
use watchkeep_text::t;

/// The most lines in a section on availability.
const MAX_AVAILABILITY: usize = 100;
/// The most lines in any other section.
const MAX_LINES: usize = 20;

pub(super) fn title(spec: &ScheduledReport, first: Date, last: Date) -> String {
    match spec.schedule {
        ReportSchedule::Weekly => t!(spec.language, report.weekly_title, first, last),
        ReportSchedule::Monthly => t!(spec.language, report.monthly_title, first, last),
    }
}

pub(super) fn text(spec: &ScheduledReport, report: &Report) -> String {
    let language = spec.language;
    let empty = if report.coverage == Coverage::Nothing {
        t!(language, common.no_data)
    } else {
        t!(language, report.none)
    };
    let section = |heading: &str, lines: Vec<String>, limit: usize| {
        let none = lines.is_empty().then(|| empty.to_owned());
        let lines = none.into_iter().chain(list(language, lines, limit));
        format!("{heading}\n{}", lines.collect::<Vec<_>>().join("\n"))
    };
    let groups = report.groups.iter().flat_map(|it| group(spec, it)).collect();
    let monitors =
        report.monitors.iter().map(|(name, it)| item(language, name, &uptime(language, it)));
    let outages = report.outages.iter().map(|it| outage(language, it));
    let incidents = report.incidents.iter().map(|it| format!("- {}", line(language, it)));
    let machines =
        report.machines.iter().map(|(name, it)| item(language, name, &load(language, it)));
    let sections = [
        section(t!(language, report.availability), groups, MAX_AVAILABILITY),
        section(t!(language, report.outages), outages.collect(), MAX_LINES),
        section(t!(language, report.monitors), monitors.collect(), MAX_AVAILABILITY),
        section(t!(language, report.critical_alerts), incidents.collect(), MAX_LINES),
        section(t!(language, report.machines), machines.collect(), MAX_LINES),
    ];
    let note = coverage(language, &report.coverage);
    note.into_iter().chain(sections).collect::<Vec<_>>().join("\n\n")
}

fn coverage(language: Language, coverage: &Coverage) -> Option<String> {
    match coverage {
        Coverage::Whole => None,
        Coverage::Nothing => Some(t!(language, report.covers_nothing).to_owned()),
        Coverage::Since(start) => Some(t!(language, report.covers_since, start)),
    }
}

fn item(language: Language, name: &str, text: &str) -> String {
    format!("- {}", t!(language, common.with_text, subject = name, text))
}

fn group(spec: &ScheduledReport, group: &Group) -> Vec<String> {
    let language = spec.language;
    let title = match (group.title.as_str(), spec.group_by) {
        ("", ReportGrouping::Department) => t!(language, report.no_department),
        ("", ReportGrouping::Owner) => t!(language, report.no_owner),
        (title, _) => title,
    };
    let head =
        t!(language, common.with_text, subject = title, text = totals(language, &group.totals));
    let projects = group.projects.iter().map(|(title, it)| {
        let title = if title.is_empty() { t!(language, report.no_project) } else { title };
        item(language, title, &totals(language, it))
    });
    std::iter::once(head).chain(projects).collect()
}

fn totals(language: Language, totals: &Totals) -> String {
    let measured = uptime(language, &totals.uptime);
    match u64::from(totals.monitors) {
        0 => measured,
        n => t!(language, report.totals, measured, n),
    }
}

fn uptime(language: Language, uptime: &Uptime) -> String {
    let length = |ms: u64| (ms > 0).then(|| minutes(language, ms));
    let share = uptime.availability().map(availability);
    let parts = [
        share.or_else(|| Some(t!(language, report.no_data).to_owned())),
        length(uptime.down_ms).map(|length| t!(language, report.down, length)),
        length(uptime.maintenance_ms).map(|length| t!(language, report.in_maintenance, length)),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(t!(language, common.comma))
}

/// To the nearest minute.
fn minutes(language: Language, ms: u64) -> String {
    format_duration(language, ms + 30_000)
}

fn outage(language: Language, it: &OutageRow) -> String {
    let start = &it.start;
    let length = minutes(language, it.down_ms);
    let text = match &it.parent {
        None => t!(language, report.outage, length, start),
        Some(parent) => t!(language, report.outage_with_parent, length, start, parent),
    };
    item(language, &it.monitor, &text)
}

/// Never rounds up to 100 %.
fn availability(share: f64) -> String {
    if share >= 1.0 { "100 %".to_owned() } else { format!("{:.2} %", (share * 100.0).min(99.99)) }
}

fn load(language: Language, Load { average, peak }: &Load) -> String {
    let [cpu, cpu_peak, memory, memory_peak, disk] =
        [average.cpu, peak.cpu, average.memory, peak.memory, peak.disk]
            .map(|share| share.map_or_else(|| "–".to_owned(), |it| format!("{:.0} %", it * 100.0)));
    t!(language, report.load, cpu, cpu_peak, memory, memory_peak, disk)
}

#[cfg(test)]
mod tests {
    use super::{super::groups, *};
    use serde_json::{Value, json};
    use watchkeep_health::{declared::DeclaredProjects, monitor::load::Usage};
    use watchkeep_model::{Kind, fixture};

    fn text_of(spec: Value) -> String {
        let spec: ScheduledReport = serde_json::from_value(spec).unwrap();
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Department, "retail", json!({"title": "Retail"}));
        let shop = json!({"title": "Web shop", "department": "retail", "owner": "ann"});
        fixture::put(&mut state, Kind::Project, "shop", shop);
        fixture::put(&mut state, Kind::Project, "till", json!({"department": "retail"}));
        let minutes = |observed: u64, down: u64, maintenance: u64| Uptime {
            observed_ms: observed * 60_000,
            down_ms: down * 60_000,
            maintenance_ms: maintenance * 60_000,
            ..Uptime::default()
        };
        let young = minutes(4, 3, 120);
        let old = minutes(996, 0, 0);
        let monitors = [("shop", &young), ("shop", &old), ("till", &old), ("", &Uptime::default())];
        let usage = |share| Usage { cpu: Some(share), memory: Some(share / 2.0), disk: None };
        let report = Report {
            groups: groups(
                &state,
                &DeclaredProjects::of(&state).projects,
                spec.group_by,
                monitors.into_iter(),
            ),
            monitors: vec![
                ("web-3".to_owned(), young.clone()),
                ("web-4".to_owned(), minutes(900_000, 1, 0)),
            ],
            outages: vec![OutageRow {
                monitor: "web-3".to_owned(),
                start: "10:00".to_owned(),
                down_ms: 179_000,
                parent: Some("switch".to_owned()),
            }],
            incidents: Vec::new(),
            machines: vec![("web-3".to_owned(), Load { average: usage(0.2), peak: usage(0.9) })],
            coverage: Coverage::Since("09:00".to_owned()),
        };
        text(&spec, &report)
    }

    #[test]
    fn only_a_report_with_data_says_that_there_were_no_outages() {
        let spec: ScheduledReport =
            serde_json::from_value(json!({"receiver": "r", "schedule": "weekly"})).unwrap();
        let [nothing, whole] = [Coverage::Nothing, Coverage::Whole]
            .map(|coverage| text(&spec, &Report { coverage, ..Report::default() }));
        assert!(nothing.starts_with("There is no data") && nothing.contains("Outages\nNo data"));
        assert!(whole.starts_with("Availability") && whole.contains("Outages\nNone"));
    }

    #[test]
    fn a_monitor_weighs_as_much_as_it_was_observed() {
        let expected = "\
Data from 09:00 only.

Availability
Retail: 99.85 %, 3 min down, 2 h in maintenance, 3 monitors
- Web shop: 99.70 %, 3 min down, 2 h in maintenance, 2 monitors
- till: 100 %, 1 monitor
No department: no data
- No project: no data

Outages
- web-3: 3 min from 10:00, while switch was down

Monitors
- web-3: 25.00 %, 3 min down, 2 h in maintenance
- web-4: 99.99 %, 1 min down

Critical alerts
None

Machines (average / peak)
- web-3: CPU 20 % / 90 %, memory 10 % / 45 %, disk up to –";
        assert_eq!(text_of(json!({"receiver": "r", "schedule": "monthly"})), expected);
    }

    #[test]
    fn a_project_without_an_owner_has_that_of_its_department() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Department, "retail", json!({"owner": "olga"}));
        fixture::put(
            &mut state,
            Kind::Project,
            "shop",
            json!({"department": "retail", "owner": "ann"}),
        );
        fixture::put(&mut state, Kind::Project, "till", json!({"department": "retail"}));
        let declared = DeclaredProjects::of(&state);
        let owners = declared.projects.iter().filter_map(|it| it.owner.as_ref());
        assert_eq!(owners.map(|it| it.name.as_str()).collect::<Vec<_>>(), ["ann", "olga"]);
    }

    #[test]
    fn projects_can_be_grouped_by_owner_and_written_in_chinese() {
        let spec =
            json!({"receiver": "r", "schedule": "weekly", "group_by": "owner", "language": "zh"});
        let text = text_of(spec);
        assert!(
            text.starts_with(
                "仅有 09:00 起的数据。\n\n可用率\nann：99.70 %，中断 3 分钟，维护 2 小时，2 个监控项\n- Web shop："
            ),
            "{text}"
        );
        assert!(text.contains("\n无负责人：100 %，1 个监控项\n"), "{text}");
    }
}
