//! Column headings in English and Chinese. The heading for an IP address is known in more languages,
//! because missing it would make us scrape the host name instead.

use super::secrets::is_secret;
use watchkeep_model::label::is_label_name;

/// What a column holds.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Column {
    /// Where to scrape: an IP, a name, several of them, a URL.
    Address,
    /// Surely an IP.
    Ip,
    /// Surely a name of a host.
    Host,
    Port,
    Job,
    Project,
    /// The target's name.
    Name,
    /// Several labels in one cell.
    Labels,
    /// One label. Unknown headings become labels too.
    Label(String),
    /// Numbers of the rows.
    Count,
    /// A password or key, which must not become a label.
    Secret,
    /// A column without any head.
    Nameless,
}

const KNOWN: [(Column, &[&str]); 8] = [
    (
        Column::Address,
        &[
            "address",
            "addr",
            "target",
            "targets",
            "instance",
            "endpoint",
            "url",
            "server",
            "scrapeurl",
            "hostport",
            "ipport",
            "ipaddressport",
            "ip端口",
            "ip地址端口",
            "地址端口",
            "地址",
            "目标",
            "目标地址",
            "监控地址",
            "监控目标",
            "采集地址",
            "实例",
            "网址",
            "链接",
        ],
    ),
    (
        Column::Ip,
        &[
            "ip",
            "ipaddress",
            "ipaddr",
            "ipv4",
            "ipv6",
            "ipv4address",
            "ipv6address",
            "privateip",
            "internalip",
            "primaryip",
            "privateipaddress",
            "lanip",
            "mgmtip",
            "managementip",
            "ip地址",
            "内网ip",
            "内网地址",
            "私网ip",
            "业务ip",
            "管理ip",
            "主机ip",
            "服务器ip",
            "ip地址v4",
            "ipadresse",
            "adresseip",
            "ipadress",
            "ipadres",
            "direccionip",
            "enderecoip",
            "indirizzoip",
        ],
    ),
    (
        Column::Host,
        &[
            "host",
            "hostname",
            "fqdn",
            "dnsname",
            "node",
            "machine",
            "servername",
            "computername",
            "主机名",
            "主机",
            "主机名称",
            "服务器",
            "服务器名",
            "服务器名称",
            "机器",
            "机器名",
            "域名",
            "计算机名",
        ],
    ),
    (
        Column::Port,
        &["port", "ports", "exporterport", "metricsport", "端口", "端口号", "监控端口", "采集端口"],
    ),
    (Column::Job, &["job", "jobname", "scrapejob", "任务", "作业", "采集任务"]),
    (Column::Project, &["project", "projectname", "项目", "项目名", "项目名称", "所属项目"]),
    (
        Column::Name,
        &["name", "vmname", "displayname", "instancename", "名称", "名字", "实例名", "实例名称"],
    ),
    (Column::Labels, &["labels", "label", "tags", "标签"]),
];

/// Label names for Chinese headings. The first word that occurs in a heading wins.
const CHINESE: [(&str, &str); 27] = [
    ("机房", "datacenter"),
    ("数据中心", "datacenter"),
    ("机柜", "rack"),
    ("机架", "rack"),
    ("机柜号", "rack"),
    ("区域", "region"),
    ("地域", "region"),
    ("可用区", "zone"),
    ("城市", "city"),
    ("环境", "env"),
    ("负责人", "owner"),
    ("责任人", "owner"),
    ("运维负责人", "owner"),
    ("部门", "department"),
    ("操作系统", "os"),
    ("系统", "system"),
    ("模块", "module"),
    ("应用", "app"),
    ("服务", "service"),
    ("集群", "cluster"),
    ("角色", "role"),
    ("用途", "purpose"),
    ("类型", "type"),
    ("分组", "group"),
    ("备注", "note"),
    ("说明", "note"),
    ("描述", "description"),
];

/// Classifies a heading. An unknown one becomes a label.
pub(super) fn column(head: &str) -> Column {
    let text = plain(head);
    if text.is_empty() {
        return Column::Nameless;
    }
    if ["序号", "行号", "no", "rowno", "nr", "lfdnr"].contains(&text.as_str()) {
        return Column::Count;
    }
    if is_secret(head) {
        return Column::Secret;
    }
    let known = KNOWN.iter().find(|(_, names)| names.contains(&text.as_str()));
    let known = known.map(|(column, _)| column.clone()).or_else(|| chinese(&text));
    known.unwrap_or_else(|| Column::Label(label(head)))
}

/// Chinese headings are compounds without spaces, such as 生产主机IP and 采集端口号, so search for substrings.
fn chinese(text: &str) -> Option<Column> {
    if text.is_ascii() {
        return None;
    }
    if ["公网", "外网"].iter().any(|word| text.contains(word)) {
        return Some(Column::Label("public_ip".to_owned()));
    }
    let words = [
        ("端口", Column::Port),
        ("ip", Column::Ip),
        ("主机名", Column::Host),
        ("项目", Column::Project),
    ];
    words.into_iter().find(|(word, _)| text.contains(word)).map(|(_, column)| column)
}

/// Lower-case letters and digits only, without any bracketed suffix: `IP Address (LAN)*` becomes `ipaddress`.
fn plain(head: &str) -> String {
    let head = head.split(['(', '（', '[']).next().unwrap_or_default();
    head.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// A label name for a heading; empty if it has no usable characters.
pub(super) fn label(head: &str) -> String {
    let trimmed = head.trim();
    if is_label_name(trimmed) {
        // Rack and RACK become rack; dataCenter is deliberate, and is kept.
        let is_own = trimmed.starts_with(|c: char| c.is_ascii_lowercase());
        return if is_own { trimmed.to_owned() } else { trimmed.to_ascii_lowercase() };
    }
    let text = plain(head);
    if let Some((_, label)) = CHINESE.iter().find(|(word, _)| text.contains(word)) {
        return (*label).to_owned();
    }
    let mut name = String::new();
    for c in trimmed.chars() {
        if c.is_ascii_alphanumeric() {
            name.push(c.to_ascii_lowercase());
        } else if !name.is_empty() && !name.ends_with('_') {
            name.push('_');
        }
    }
    let name = name.trim_end_matches('_');
    if name.starts_with(|c: char| c.is_ascii_digit()) {
        format!("_{name}")
    } else {
        name.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn heads_are_known_however_they_are_written() {
        for (head, expected) in [
            ("IP Address", Column::Ip),
            ("ip_address *", Column::Ip),
            (" IP地址（内网）", Column::Ip),
            ("IP-Adresse", Column::Ip),
            ("Adresse IP", Column::Ip),
            ("主机名", Column::Host),
            ("Host Name", Column::Host),
            ("端口", Column::Port),
            ("机房", Column::Label("datacenter".into())),
            ("Rack No.", Column::Label("rack_no".into())),
            ("dataCenter", Column::Label("dataCenter".into())),
            ("2nd owner", Column::Label("_2nd_owner".into())),
            ("盘点", Column::Label(String::new())),
            ("备注说明", Column::Label("note".into())),
            ("生产主机IP", Column::Ip),
            ("公网IP", Column::Label("public_ip".into())),
            ("序号", Column::Count),
            ("Lfd. Nr.", Column::Count),
            ("IP:Port", Column::Address),
            ("IP：端口", Column::Address),
            ("root_password", Column::Secret),
            ("SSH密码", Column::Secret),
            ("Secretary", Column::Label("secretary".into())),
            (" ", Column::Nameless),
        ] {
            assert_eq!(column(head), expected, "{head}");
        }
    }
}
