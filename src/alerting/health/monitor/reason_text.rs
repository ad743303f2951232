//! The reason for a monitor's state, as a sentence.

use super::{Entry, MonitorType, ProbeFailure, Reason, Status};
use watchkeep_model::{
    Kind, job,
    language::Language,
    spec::{AGENT_PROGRAMS, HttpCheck},
};
use watchkeep_render::limits::describe;
use watchkeep_text::t;

/// `text: detail`
#[must_use]
pub fn with_detail(language: Language, text: &str, detail: Option<&str>) -> String {
    detail.map_or_else(
        || text.to_owned(),
        |it| t!(language, common.with_text, subject = text, text = it),
    )
}

impl Status<'_> {
    /// The result of its checks. It is shown during maintenance too, so that people see when the monitor is back.
    #[must_use]
    pub fn reason_text(&self, language: Language) -> String {
        let text = self.reporter_text(language).or_else(|| self.check_text(language));
        text.unwrap_or_else(|| self.general_text(language))
    }

    /// For jobs and senders, which report by themselves.
    fn reporter_text(&self, language: Language) -> Option<String> {
        let is_job = self.monitor_type() == MonitorType::Job;
        let is_sender = self.entry.monitor.label("job") == job::SENDER_POOL;
        let text = match self.reason {
            Reason::NotChecked if is_sender => t!(language, monitor.sender_waiting),
            Reason::ServerUnreachable if is_sender => t!(language, monitor.sender_late),
            Reason::Responding if is_sender => t!(language, monitor.sender_up),
            Reason::ServerUnreachable if is_job => t!(language, monitor.job_down),
            Reason::NotChecked if is_job => t!(language, monitor.job_waiting),
            Reason::ProberUnreachable if is_job || is_sender => {
                t!(language, monitor.reports_unreadable)
            }
            Reason::Responding if is_job => t!(language, monitor.job_up),
            _ => return None,
        };
        Some(text.to_owned())
    }

    /// For the checks that an agent runs. Their alert has the check's own text, also while it is pending.
    fn check_text(&self, language: Language) -> Option<String> {
        let summary = self.alerts.first().and_then(|alert| alert.annotations.get("summary"));
        match self.reason {
            _ if !AGENT_PROGRAMS.contains(&self.entry.monitor.label("job")) => None,
            Reason::NotChecked => summary.cloned(),
            Reason::ServerUnreachable => Some(
                summary.cloned().unwrap_or_else(|| t!(language, monitor.check_fails).to_owned()),
            ),
            _ => None,
        }
    }

    fn general_text(&self, language: Language) -> String {
        let host = self.entry.monitor.label("host");
        let text = match self.reason {
            Reason::Paused => t!(language, monitor.paused),
            Reason::Dormant => t!(language, monitor.dormant),
            Reason::NoPrometheus => t!(language, monitor.no_prometheus),
            Reason::NotChecked => t!(language, monitor.not_checked),
            Reason::ProberUnreachable
                if !host.is_empty() && !self.entry.monitor.label("via").is_empty() =>
            {
                return t!(language, monitor.poller_down, host);
            }
            Reason::ProberUnreachable => t!(language, monitor.prober_down),
            Reason::OverLimit(excess) => {
                let text = t!(language, monitor.over_limit);
                return with_detail(language, text, Some(&describe(excess, language)));
            }
            Reason::ScrapeFailed => self.scrape_failure(language),
            Reason::ServerUnreachable
                if self.pack.is_some_and(|pack| pack.monitor.program_label.is_some()) =>
            {
                t!(language, monitor.program_down)
            }
            Reason::ServerUnreachable => t!(language, monitor.server_unreachable),
            Reason::ProbeFailed(failure) => {
                return self
                    .entry
                    .failure_text(failure, language)
                    .unwrap_or_else(|| t!(language, monitor.check_fails).to_owned());
            }
            Reason::Alert(alert) => {
                return alert.annotations.get("summary").unwrap_or(&alert.name).clone();
            }
            Reason::Recovering => t!(language, monitor.recovering),
            Reason::AlertsUnknown => t!(language, monitor.alerts_unknown),
            Reason::Responding => t!(language, monitor.up),
        };
        text.to_owned()
    }

    fn scrape_failure(&self, language: Language) -> &'static str {
        let error = self.scrape.and_then(|scrape| scrape.error.as_deref()).unwrap_or_default();
        let has_exporter = self.entry.monitor.source.kind == Kind::Exporter;
        let is_device = has_exporter && self.monitor_type() == MonitorType::Device;
        if error.is_empty() {
            // The error of a past scrape is not kept.
            t!(language, monitor.unreadable)
        } else if is_device && error.contains("HTTP status 403") {
            // The scrape port gives a refused SNMP login this status.
            t!(language, monitor.device_refuses_login)
        } else if self.entry.scrape_job == "snmp_exporter" {
            // Devices drop what they cannot decrypt.
            t!(language, monitor.snmp_down)
        } else if is_device {
            t!(language, monitor.device_down)
        } else if has_exporter {
            t!(language, monitor.exporter_down)
        } else if error.contains("connection refused") {
            t!(language, monitor.connection_refused)
        } else if ["deadline exceeded", "no route to host", "status 502"]
            .iter()
            .any(|it| error.contains(it))
        {
            t!(language, monitor.no_response)
        } else if error.contains("no such host") {
            t!(language, monitor.name_not_resolved)
        } else if error.contains("HTTP status 401") {
            t!(language, monitor.login_refused)
        } else {
            t!(language, monitor.unreadable)
        }
    }
}

impl Entry {
    /// `None` if the metrics show no more than that the probe failed.
    pub(crate) fn failure_text(&self, failure: ProbeFailure, language: Language) -> Option<String> {
        let address = &self.monitor.address;
        Some(match failure {
            ProbeFailure::NameNotResolved => t!(language, monitor.name_not_resolved).to_owned(),
            ProbeFailure::Unreadable => t!(language, monitor.slow_or_invalid).to_owned(),
            ProbeFailure::JobLate => t!(language, monitor.job_late).to_owned(),
            ProbeFailure::JobReportLost => t!(language, monitor.job_report_lost).to_owned(),
            ProbeFailure::JobFailed(code) => t!(language, monitor.job_failed, code),
            ProbeFailure::TimedOut => t!(language, monitor.timed_out).to_owned(),
            ProbeFailure::Status(code)
                if (300.0..400.0).contains(&code) && self.check.is_some() =>
            {
                t!(language, monitor.redirect, code)
            }
            ProbeFailure::Status(code) => format!("HTTP {code}"),
            ProbeFailure::Content => {
                content(self.check.as_deref().unwrap_or(&HttpCheck::default()), language)
            }
            ProbeFailure::NoConnection if address.starts_with("https://") => {
                t!(language, monitor.refused_or_untrusted).to_owned()
            }
            ProbeFailure::NoConnection
                if address.starts_with("http://") || self.scrape_job == "blackbox-tcp" =>
            {
                t!(language, monitor.refused_or_unreachable).to_owned()
            }
            ProbeFailure::NoConnection => return None,
        })
    }
}

fn content(check: &HttpCheck, language: Language) -> String {
    let missing = check.contains.iter().map(|text| match text.is_ascii() {
        true => t!(language, monitor.text_missing, text),
        false => t!(language, monitor.non_ascii_text_missing, text),
    });
    let found = check.excludes.iter().map(|text| t!(language, monitor.text_found, text));
    let json = check
        .json
        .iter()
        .map(|it| t!(language, monitor.field_differs, path = it.path, value = it.equals));
    let causes: Vec<String> = missing.chain(found).chain(json).collect();
    if causes.is_empty() {
        return t!(language, monitor.unexpected_content).to_owned();
    }
    let mut text = causes.join(t!(language, monitor.cause_separator));
    if let Some(initial) = text.get_mut(..1) {
        initial.make_ascii_uppercase();
    }
    text
}
