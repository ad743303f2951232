//! The reason for a monitor's state, as a sentence.

use super::{Entry, MonitorType, ProbeFailure, Reason, Status};
use watchkeep_model::{
    Kind, job,
    language::Language,
    spec::{AGENT_PROGRAMS, HttpCheck},
};
use watchkeep_render::limits::describe;

pub(super) fn pick(language: Language, (en, zh): (&str, &str)) -> String {
    if language == Language::Zh { zh } else { en }.to_owned()
}

/// `text: detail`
#[must_use]
pub fn with_detail(language: Language, text: &str, detail: Option<&str>) -> String {
    detail
        .map_or_else(|| text.to_owned(), |it| format!("{text}{}{it}", pick(language, (": ", "："))))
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
        let texts = match self.reason {
            Reason::NotChecked if is_sender => ("Waiting for a valid push", "等待有效的推送"),
            Reason::ServerUnreachable if is_sender => ("Has not sent in time", "没有按时发送数据"),
            Reason::Responding if is_sender => ("Sends its metrics", "正在发送指标"),
            Reason::ServerUnreachable if is_job => ("A run was late or failed", "运行迟到或失败"),
            Reason::NotChecked if is_job => ("Waiting for a report", "等待报告"),
            Reason::ProberUnreachable if is_job || is_sender => {
                ("Its reports cannot be read", "无法读取它的报告")
            }
            Reason::Responding if is_job => ("The last run succeeded", "上次运行成功"),
            _ => return None,
        };
        Some(pick(language, texts))
    }

    /// For the checks that an agent runs. Their alert has the check's own text, also while it is pending.
    fn check_text(&self, language: Language) -> Option<String> {
        let summary = self.alerts.first().and_then(|alert| alert.annotations.get("summary"));
        match self.reason {
            _ if !AGENT_PROGRAMS.contains(&self.entry.monitor.label("job")) => None,
            Reason::NotChecked => summary.cloned(),
            Reason::ServerUnreachable => {
                Some(summary.cloned().unwrap_or_else(|| pick(language, CHECK_FAILS)))
            }
            _ => None,
        }
    }

    fn general_text(&self, language: Language) -> String {
        let host = self.entry.monitor.label("host");
        let texts = match self.reason {
            Reason::Paused => {
                ("No checks or alerts until it is resumed", "恢复之前不检查，也不告警")
            }
            Reason::Dormant => (
                "Dormant: its container was removed. It resumes if that returns within 30 days",
                "休眠中：容器已删除，30 天内重新出现则自动恢复",
            ),
            Reason::NoPrometheus => ("No Prometheus is responding", "没有可用的 Prometheus"),
            Reason::NotChecked => ("Not checked yet", "尚未检查"),
            Reason::ProberUnreachable
                if !host.is_empty() && !self.entry.monitor.label("via").is_empty() =>
            {
                return pick(
                    language,
                    (
                        &format!("Not checked: {host} or its exporter does not respond"),
                        &format!("未能检查：{host} 或其采集器没有响应"),
                    ),
                );
            }
            Reason::ProberUnreachable => {
                ("Not checked: the prober does not respond", "未能检查：探测程序没有响应")
            }
            Reason::OverLimit(excess) => {
                let text = pick(language, ("Its metrics are dropped", "它的指标已被丢弃"));
                return with_detail(language, &text, Some(&describe(excess, language)));
            }
            Reason::ScrapeFailed => self.scrape_failure(),
            Reason::ServerUnreachable
                if self.pack.is_some_and(|pack| pack.monitor.program_label.is_some()) =>
            {
                ("One of its programs is not running", "有程序没有在运行")
            }
            Reason::ServerUnreachable => (
                "The exporter cannot connect or log in to the server",
                "采集器无法连接或登录该服务",
            ),
            Reason::ProbeFailed(failure) => {
                return self
                    .entry
                    .failure_text(failure, language)
                    .unwrap_or_else(|| pick(language, CHECK_FAILS));
            }
            Reason::Alert(alert) => {
                return alert.annotations.get("summary").unwrap_or(&alert.name).clone();
            }
            Reason::Recovering => (
                "Recovering: it responds again, and the monitors behind it get a few minutes to follow",
                "正在恢复：已重新响应，依赖它的监控项还有几分钟的恢复时间",
            ),
            Reason::AlertsUnknown => {
                ("Responds; its alerts cannot be read", "响应正常，但无法读取它的告警")
            }
            Reason::Responding => ("Responds", "响应正常"),
        };
        pick(language, texts)
    }

    fn scrape_failure(&self) -> (&'static str, &'static str) {
        let error = self.scrape.and_then(|scrape| scrape.error.as_deref()).unwrap_or_default();
        let has_exporter = self.entry.monitor.source.kind == Kind::Exporter;
        let is_device = has_exporter && self.monitor_type() == MonitorType::Device;
        if error.is_empty() {
            // The error of a past scrape is not kept.
            UNREADABLE
        } else if is_device && error.contains("HTTP status 403") {
            // The scrape port gives a refused SNMP login this status.
            (
                "The device refuses the login: the user name, a password or a protocol is wrong",
                "设备拒绝登录：用户名、密码或协议有误",
            )
        } else if self.entry.scrape_job == "snmp_exporter" {
            // Devices drop what they cannot decrypt.
            (
                "The device or its exporter does not respond, or the community or encryption password is wrong",
                "设备或其采集器没有响应，或者团体名、加密密码有误",
            )
        } else if is_device {
            ("The device or its exporter does not respond", "设备或其采集器没有响应")
        } else if has_exporter {
            ("The exporter or its host does not respond", "采集器或其所在主机没有响应")
        } else if error.contains("connection refused") {
            ("The connection is refused", "连接被拒绝")
        } else if ["deadline exceeded", "no route to host", "status 502"]
            .iter()
            .any(|it| error.contains(it))
        {
            ("Does not respond", "没有响应")
        } else if error.contains("no such host") {
            ("The name cannot be resolved", "无法解析域名")
        } else {
            UNREADABLE
        }
    }
}

const UNREADABLE: (&str, &str) = ("Its metrics cannot be read", "无法读取它的指标");
const CHECK_FAILS: (&str, &str) = ("The check fails", "检查未通过");

impl Entry {
    /// `None` if the metrics show no more than that the probe failed.
    pub(crate) fn failure_text(&self, failure: ProbeFailure, language: Language) -> Option<String> {
        let pick = |texts| Some(pick(language, texts));
        let address = &self.monitor.address;
        match failure {
            ProbeFailure::NameNotResolved => pick(("The name cannot be resolved", "无法解析域名")),
            ProbeFailure::Unreadable => pick((
                "Runs, but is too slow to read, or its metrics are invalid",
                "正在运行，但读取太慢或指标无效",
            )),
            ProbeFailure::JobLate => pick(("Has not reported in time", "没有按时报告")),
            ProbeFailure::JobReportLost => pick((
                "Its report may have been lost while the cluster was down",
                "它的报告可能在集群停机期间丢失",
            )),
            ProbeFailure::JobFailed(code) => pick((
                &format!("Failed with exit code {code}"),
                &format!("运行失败，退出码为 {code}"),
            )),
            ProbeFailure::TimedOut => pick(("Timed out", "响应超时")),
            ProbeFailure::Status(code)
                if (300.0..400.0).contains(&code) && self.check.is_some() =>
            {
                pick((
                    &format!("HTTP {code}: this check does not follow redirects"),
                    &format!("HTTP {code}：此检查不会跟随重定向"),
                ))
            }
            ProbeFailure::Status(code) => Some(format!("HTTP {code}")),
            ProbeFailure::Content => {
                Some(content(self.check.as_deref().unwrap_or(&HttpCheck::default()), language))
            }
            ProbeFailure::NoConnection if address.starts_with("https://") => pick((
                "The connection is refused, or the certificate is not trusted",
                "连接被拒绝，或证书不受信任",
            )),
            ProbeFailure::NoConnection
                if address.starts_with("http://") || self.scrape_job == "blackbox-tcp" =>
            {
                pick((
                    "The connection is refused, or the host is unreachable",
                    "连接被拒绝，或主机不可达",
                ))
            }
            ProbeFailure::NoConnection => None,
        }
    }
}

fn content(check: &HttpCheck, language: Language) -> String {
    let missing = check.contains.iter().map(|text| {
        let note = ("; only UTF-8 pages can be searched for it", "；只有 UTF-8 网页才能匹配该文本");
        let note = if text.is_ascii() { String::new() } else { pick(language, note) };
        pick(
            language,
            (&format!("the text “{text}” is missing{note}"), &format!("缺少文本“{text}”{note}")),
        )
    });
    let found = check.excludes.iter().map(|text| {
        pick(language, (&format!("the page contains “{text}”"), &format!("页面包含“{text}”")))
    });
    let json = check.json.iter().map(|it| {
        let (path, value) = (&it.path, &it.equals);
        pick(
            language,
            (&format!("the field {path} is not “{value}”"), &format!("字段 {path} 不是“{value}”")),
        )
    });
    let text = missing
        .chain(found)
        .chain(json)
        .collect::<Vec<_>>()
        .join(&pick(language, (", or ", "，或")));
    match text.strip_prefix('t') {
        _ if text.is_empty() => pick(
            language,
            ("The response does not have the expected content", "响应内容不符合预期"),
        ),
        Some(rest) => format!("T{rest}"),
        None => text,
    }
}
