//! `grafana.ini`. Neither Grafana nor a browser that shows it contacts anything outside the site, and only Watchkeep
//! authenticates users.

use super::{KEY_FILE, ROLE_HEADER, TITLE_HEADER, USER_HEADER_FILE};
use crate::Context;
use std::{fmt::Write as _, path::Path};

pub(super) const FILE: &str = "grafana.ini";

/// Allows the scripts that Grafana needs, and nothing from other origins: no maps, news or images.
const CONTENT_SECURITY_POLICY: &str = "default-src 'self'; base-uri 'self'; object-src 'none'; form-action 'self'; \
                         script-src 'self' 'unsafe-eval' 'unsafe-inline' 'strict-dynamic' $NONCE; \
                         style-src 'self' 'unsafe-inline' blob:; img-src 'self' data: blob:; \
                         worker-src 'self' blob:";

/// Data sources that may run as separate processes. They survive when Grafana is killed. The supervisor finds them by
/// their environment, which Grafana passes on only to the plugins that are listed.
const DATA_SOURCE_PLUGINS: [&str; 18] = [
    "cloudwatch",
    "elasticsearch",
    "grafana-azure-monitor-datasource",
    "grafana-postgresql-datasource",
    "grafana-pyroscope-datasource",
    "grafana-testdata-datasource",
    "graphite",
    "influxdb",
    "jaeger",
    "loki",
    "mssql",
    "mysql",
    "opentsdb",
    "parca",
    "prometheus",
    "stackdriver",
    "tempo",
    "zipkin",
];

type Keys = Vec<(&'static str, String)>;
type Section = (&'static str, Keys);

pub(super) fn text(context: &Context<'_>, config_dir: &Path, data_dir: &Path) -> String {
    let mut text =
        "# Made by Watchkeep from what is declared; changes here are overwritten.\n".to_owned();
    for (section, keys) in sections(context, config_dir, data_dir) {
        let _ = writeln!(text, "\n[{section}]");
        for (key, value) in keys {
            let _ = writeln!(text, "{key} = {}", quoted(&value));
        }
    }
    text
}

/// Quotes a value with characters that would start a comment or end the value.
fn quoted(value: &str) -> String {
    if value.contains(['#', ';', '`', '"']) {
        format!("\"\"\"{value}\"\"\"")
    } else {
        value.to_owned()
    }
}

/// The order is stable, since a changed file restarts Grafana.
fn sections(context: &Context<'_>, config_dir: &Path, data_dir: &Path) -> Vec<Section> {
    let mut sections = paths_and_server(context, config_dir, data_dir);
    sections.extend(external_services());
    sections.extend(access(context));
    sections.extend(features());
    sections
}

fn off(keys: &[&'static str]) -> Keys {
    keys.iter().map(|key| (*key, "false".to_owned())).collect()
}

fn paths_and_server(context: &Context<'_>, config_dir: &Path, data_dir: &Path) -> Vec<Section> {
    let own = context.member;
    let path = |path: &Path| path.display().to_string();
    vec![
        (
            "paths",
            vec![
                ("data", path(data_dir)),
                ("logs", path(&data_dir.join("log"))),
                ("plugins", path(&data_dir.join("plugins"))),
                ("provisioning", path(&config_dir.join("provisioning"))),
            ],
        ),
        (
            "server",
            vec![
                ("protocol", "http".to_owned()),
                ("http_addr", own.loopback.to_string()),
                ("http_port", own.ports.grafana_local.to_string()),
                ("root_url", root_url(context)),
                ("enable_gzip", "true".to_owned()),
            ],
        ),
        ("database", vec![("type", "sqlite3".to_owned()), ("wal", "true".to_owned())]),
    ]
}

/// Switches off what contacts, or links to, external services.
fn external_services() -> Vec<Section> {
    vec![
        (
            "analytics",
            off(&[
                "reporting_enabled",
                "check_for_updates",
                "check_for_plugin_updates",
                "feedback_links_enabled",
            ]),
        ),
        ("news", off(&["news_feed_enabled"])),
        ("cloud_migration", off(&["enabled"])),
    ]
}

/// Only users whom our proxy names get in.
fn access(context: &Context<'_>) -> Vec<Section> {
    let components = &context.facts.components_dir;
    let file = |name: &str| format!("$__file{{{}}}", components.join(name).display());
    vec![
        (
            "security",
            vec![
                ("disable_initial_admin_creation", "true".to_owned()),
                ("secret_key", file(KEY_FILE)),
                ("disable_gravatar", "true".to_owned()),
                ("content_security_policy", "true".to_owned()),
                ("content_security_policy_template", CONTENT_SECURITY_POLICY.to_owned()),
            ],
        ),
        ("snapshots", off(&["enabled", "external_enabled"])),
        ("public_dashboards", off(&["enabled"])),
        ("users", off(&["allow_sign_up", "allow_org_create"])),
        (
            "auth",
            vec![
                ("disable_login_form", "true".to_owned()),
                ("disable_signout_menu", "true".to_owned()),
            ],
        ),
        ("auth.anonymous", off(&["enabled"])),
        ("auth.basic", off(&["enabled"])),
        (
            "auth.proxy",
            vec![
                ("enabled", "true".to_owned()),
                ("header_name", file(USER_HEADER_FILE)),
                ("header_property", "username".to_owned()),
                ("headers", format!("Name:{TITLE_HEADER} Role:{ROLE_HEADER}")),
                ("headers_encoded", "true".to_owned()),
                ("whitelist", format!("127.0.0.1, {}", context.member.loopback)),
                ("enable_login_token", "false".to_owned()),
            ],
        ),
    ]
}

/// Switches off what Watchkeep does itself, or does not need.
fn features() -> Vec<Section> {
    vec![
        // Prometheus itself gives up on a query after two minutes.
        ("dataproxy", vec![("timeout", "130".to_owned())]),
        // Alerts are Watchkeep's.
        ("unified_alerting", off(&["enabled"])),
        // Each page would hold a connection open, and nothing is ever sent on it.
        ("live", vec![("max_connections", "0".to_owned())]),
        (
            "plugins",
            vec![
                ("preinstall_disabled", "true".to_owned()),
                ("preinstall_auto_update", "false".to_owned()),
                ("public_key_retrieval_disabled", "true".to_owned()),
                ("plugin_admin_enabled", "false".to_owned()),
                ("forward_host_env_vars", DATA_SOURCE_PLUGINS.join(",")),
            ],
        ),
        ("metrics", off(&["enabled"])),
        ("log", vec![("mode", "console".to_owned())]),
        ("log.console", vec![("format", "json".to_owned())]),
        (
            "feature_toggles",
            off(&[
                // Dashboards are kept in the classic model.
                "dashboardNewLayouts",
                // It would be shown to every user again after each move to another node.
                "splashScreen",
            ]),
        ),
    ]
}

/// The URL at which users reach it: on the host of `public_url`, or else on this node.
fn root_url(context: &Context<'_>) -> String {
    let named = context.settings.public_url.as_deref().and_then(host);
    let own = || host(&context.member.url);
    let (scheme, host) = named.or_else(own).unwrap_or(("http", "localhost"));
    format!("{scheme}://{host}:{}/", context.member.ports.grafana)
}

/// Scheme and host of a URL, without the port.
fn host(url: &str) -> Option<(&str, &str)> {
    let (scheme, rest) = url.split_once("://")?;
    let authority = rest.split('/').next()?;
    let host = match authority.rfind(':') {
        // A colon within brackets is one of an IPv6 address.
        Some(at) if !authority[at..].contains(']') => &authority[..at],
        _ => authority,
    };
    Some((scheme, host)).filter(|_| !host.is_empty())
}
