//! The reason for a monitor's state, as a sentence.

use super::{MonitorType, ProbeFailure, Reason, Status};
use watchkeep_model::{Kind, job, language::Language, spec::AGENT_PROGRAMS};

impl Status<'_> {
    /// What its checks say; in maintenance too, so that people see when it is back.
    #[must_use]
    pub fn reason_text(&self, language: Language) -> String {
        let pick =
            |(en, zh): (&str, &str)| if language == Language::Zh { zh } else { en }.to_owned();
        let is_job = self.monitor_type() == MonitorType::Job;
        let is_sender = self.entry.monitor.label("job") == job::SENDER_POOL;
        let is_check = AGENT_PROGRAMS.contains(&self.entry.monitor.label("job"));
        // Its alert has the check's own text, also while it is pending.
        let summary = self.alerts.first().and_then(|alert| alert.annotations.get("summary"));
        pick(match self.reason {
            Reason::NotChecked | Reason::ServerUnreachable if is_check && summary.is_some() => {
                return summary.cloned().unwrap_or_default();
            }
            Reason::ServerUnreachable if is_check => ("The check fails", "检查未通过"),
            Reason::NotChecked if is_sender => {
                ("No push has been accepted yet", "尚未收到有效的推送")
            }
            Reason::ServerUnreachable if is_sender => ("Has not sent in time", "没有按时发送数据"),
            Reason::Responding if is_sender => ("Sends its metrics", "正在发送指标"),
            Reason::NotChecked if is_job => ("Has not reported yet", "尚未报告"),
            Reason::ProberUnreachable if is_job || is_sender => {
                ("Its reports cannot be read", "无法读取它的报告")
            }
            Reason::Responding if is_job => ("The last run succeeded", "上次运行成功"),
            Reason::ProbeFailed(ProbeFailure::JobLate) => {
                ("Has not reported in time", "没有按时报告")
            }
            Reason::ProbeFailed(ProbeFailure::JobReportLost) => (
                "Its report may have been lost while the cluster was down",
                "它的报告可能在集群停机期间丢失",
            ),
            Reason::ProbeFailed(ProbeFailure::JobFailed(code)) => {
                return pick((
                    &format!("Failed with exit code {code}"),
                    &format!("运行失败，退出码为 {code}"),
                ));
            }
            Reason::NoPrometheus => ("No Prometheus is responding", "没有可用的 Prometheus"),
            Reason::NotChecked => ("Not checked yet", "尚未检查"),
            Reason::ProberUnreachable => {
                ("Not checked: the prober does not respond", "未能检查：探测程序没有响应")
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
            Reason::ProbeFailed(ProbeFailure::Status(code)) => {
                return pick((
                    &format!("Responds with HTTP status {code}"),
                    &format!("返回 HTTP 状态码 {code}"),
                ));
            }
            Reason::ProbeFailed(failure) => self.probe_failure(failure),
            Reason::Alert(alert) => {
                return alert.annotations.get("summary").unwrap_or(&alert.name).clone();
            }
            Reason::AlertsUnknown => {
                ("Responds; its alerts cannot be read", "响应正常，但无法读取它的告警")
            }
            Reason::Responding => ("Responds", "响应正常"),
        })
    }

    fn scrape_failure(&self) -> (&'static str, &'static str) {
        let error = self.scrape.and_then(|scrape| scrape.error.as_deref()).unwrap_or_default();
        let has_exporter = self.entry.monitor.source.kind == Kind::Exporter;
        let is_device = has_exporter && self.monitor_type() == MonitorType::Device;
        // The scrape port gives a refused SNMP login this status.
        if is_device && error.contains("HTTP status 403") {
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
            ("Its metrics cannot be read", "无法读取它的指标")
        }
    }

    fn probe_failure(&self, failure: ProbeFailure) -> (&'static str, &'static str) {
        match failure {
            ProbeFailure::NameNotResolved => ("The name cannot be resolved", "无法解析域名"),
            ProbeFailure::TimedOut => ("Does not respond in time", "响应超时"),
            ProbeFailure::Content => {
                ("The response does not have the expected content", "响应内容不符合预期")
            }
            _ if self.entry.monitor.address.starts_with("https://") => (
                "The connection is refused, or the certificate is not trusted",
                "连接被拒绝，或证书不受信任",
            ),
            _ if self.monitor_type() == MonitorType::Website => {
                ("The connection fails", "连接失败")
            }
            _ => ("The check fails", "检查未通过"),
        }
    }
}
