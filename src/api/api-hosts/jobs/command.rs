//! The shell command with which a job reports. Pure.
//!
//! It stays in a crontab for years, so it cannot pin a node's key, which changes with every renewal. It carries the
//! cluster's CA instead, which is valid for all nodes and cross-signs its successors. It is one line without `%`, which
//! cron reads as a line break.

use reqwest::Url;
use watchkeep_model::cluster::Member;
use watchkeep_web::deps::ClusterCertificate;

const CURL: &str = "curl -gfsS -m 30 --retry 3";

/// `own` is the responding node with its certificate, if that is from the cluster's CA.
pub(super) fn line(portal: &str, own: Option<(&Member, &ClusterCertificate)>, key: &str) -> String {
    // On another port, a proxy responds with a certificate of its own.
    let direct = Url::parse(portal).ok().zip(own).filter(|(url, (node, _))| {
        url.scheme() == "https" && url.port_or_known_default() == Some(node.ports.public)
    });
    let Some((url, (node, certificate))) = direct else {
        return format!("{CURL} {}", address(portal, key));
    };
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    let is_covered = certificate.names.iter().any(|name| name.eq_ignore_ascii_case(host));
    let address = address(if is_covered { portal } else { node.url.as_str() }, key);
    let ca = certificate.ca.replace('\n', r"\n");
    // A pipe would not do: curl reads the CA again for a retry.
    format!(
        r#"(f=$(mktemp); trap 'rm "$f"' EXIT; printf -- '{ca}' >"$f"; {CURL} --cacert "$f" {address})"#
    )
}

/// Quoted for a shell.
fn address(base: &str, key: &str) -> String {
    format!("'{}/ping/{key}'", base.trim_end_matches('/').replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::fixture;

    #[test]
    fn the_ca_is_used_only_for_an_address_that_its_certificate_covers() {
        let mut node = fixture::cluster(1).members.values().next().unwrap().clone();
        node.url = "https://10.0.0.1:8420".into();
        let names = vec!["10.0.0.1".into(), "fd00::10".into()];
        let certificate = ClusterCertificate { ca: "A\nB\n".into(), names };
        for (portal, called, has_ca) in [
            ("https://10.0.0.1:8420", "https://10.0.0.1:8420", true),
            ("https://[fd00::10]:8420", "https://[fd00::10]:8420", true),
            ("https://alias.example:8420", "https://10.0.0.1:8420", true),
            ("https://proxy.example/wk", "https://proxy.example/wk", false),
        ] {
            let line = line(portal, Some((&node, &certificate)), "k");
            assert!(line.contains(&format!(" '{called}/ping/k'")), "{line}");
            assert_eq!(line.contains(r"'A\nB\n'"), has_ca, "{line}");
        }
        assert_eq!(
            line("https://mon:8420", None, "k"),
            format!("{CURL} 'https://mon:8420/ping/k'")
        );
    }
}
