//! `watchkeep import` of a Prometheus' folder on a real node: promtool finds the targets the same, and the real
//! Prometheus then scrapes an exporter that demands a client certificate.

mod verdict;

use crate::harness::{
    bundle, home,
    network::SERVER,
    node::TIMEOUT,
    program,
    site::{Site, program::Program::Prometheus},
    unpacked,
    wait::eventually,
};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use serde_json::{Value, json};
use std::{fs, path::Path, process::Stdio};
use tokio::process::Command;

const CONFIG: &str = "
scrape_configs:
  - job_name: machines
    scheme: https
    scrape_interval: 1s
    tls_config: {ca_file: /etc/prometheus/ca.pem, cert_file: client.pem, key_file: client.key}
    static_configs: [{targets: ['127.0.10.9:9100'], labels: {job: orders}}]
";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_imported_job_is_compared_and_scrapes_with_its_client_certificate() {
    let dir = home();
    let old = dir.path().join("prometheus");
    let exporter = dir.path().join("exporter");
    write_files(&old, &exporter);
    let _exporter =
        Command::new(&unpacked::component(&bundle(), "node_exporter").programs["node_exporter"])
            .args(["--collector.disable-defaults", &format!("--web.listen-address={SERVER}:9100")])
            .arg(format!("--web.config.file={}", exporter.join("web.yml").display()))
            .stderr(Stdio::null())
            .kill_on_drop(true)
            .spawn()
            .unwrap();
    // No settings are declared, as in a new installation.
    let site = Site::builder().programs(&[Prometheus]).real_timers().start().await;
    site.put("projects/shop", json!({})).await;
    let query = async |query: &str| {
        let path = format!("/prometheus/api/v1/query?query={query}");
        let response = site.get(&path).await?;
        response.pointer("/data/result/0/metric").cloned().ok_or_else(|| response.to_string())
    };
    eventually("Prometheus to run", TIMEOUT, || query("vector(1)")).await;

    let mut import = Command::new(program());
    import.arg("import").arg(&old).args(["--project", "shop", "--old-host", SERVER]);
    let output = import.arg("--data-dir").arg(site.nodes[0].config.data()).output().await.unwrap();
    let report = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert!(
        output.status.success() && report.contains("\n1 of 1 targets are the same"),
        "{report}"
    );

    let scraped = "node_exporter_build_info%7Bproject=%22shop%22%7D";
    let labels = eventually("a scrape with the certificate", TIMEOUT, || query(scraped)).await;
    assert_eq!(labels["job"], "orders");
    let (_, job) = site.call("GET", "/api/v1/scrape-jobs/machines", Value::Null).await.unwrap();
    assert!(job["spec"]["tls_config"]["key_secret"].is_string(), "{job}");
    assert!(!format!("{job}{report}").contains("PRIVATE KEY"));
}

fn write_files(old: &Path, exporter: &Path) {
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.distinguished_name.push(DnType::CommonName, "authority");
    let authority = CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap();
    for (dir, name) in [(old, "client"), (exporter, "server")] {
        let key = KeyPair::generate().unwrap();
        let params = CertificateParams::new([SERVER.to_owned()]).unwrap();
        fs::create_dir(dir).unwrap();
        fs::write(dir.join("ca.pem"), authority.pem()).unwrap();
        fs::write(
            dir.join(format!("{name}.pem")),
            params.signed_by(&key, &authority).unwrap().pem(),
        )
        .unwrap();
        fs::write(dir.join(format!("{name}.key")), key.serialize_pem()).unwrap();
    }
    let web = json!({"tls_server_config": {"cert_file": "server.pem", "key_file": "server.key",
        "client_ca_file": "ca.pem", "client_auth_type": "RequireAndVerifyClientCert"}});
    fs::write(exporter.join("web.yml"), web.to_string()).unwrap();
    fs::write(old.join("prometheus.yml"), CONFIG).unwrap();
}
