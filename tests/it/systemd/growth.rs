//! A bad package, installed by the real dpkg, and a bad edit take effect at a reboot.

use super::{Inbox, Network, apply, prints};
use crate::harness::{node::TIMEOUT, wait::eventually};

/// `package NAME VERSION COMMAND` installs a service.
const PACKAGES: &str = r#"
cat >package <<'END'
set -e; d=$1-$2; mkdir -p $d/DEBIAN $d/usr/bin $d/usr/lib/systemd/system
printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: nobody\nDescription: test\n' $1 $2 >$d/DEBIAN/control
cp /usr/bin/dash $d/usr/bin/$1d
printf '[Install]\nWantedBy=multi-user.target\n[Service]\nExecStart=/usr/bin/%sd -c "%s"\n' $1 "$3" >$d/usr/lib/systemd/system/$1.service
dpkg-deb -b $d; dpkg -i $d.deb
END
for name in shop mail; do sh package $name 4.1 "grep -qv broken /etc/$name.conf && sleep infinity; exit 1"; echo fine >/etc/$name.conf; done
systemctl enable --now shop mail
echo WATCHKEEP_TEST_TIMINGS=growth_sample=2 >>/etc/watchkeep/agent.env; systemctl restart watchkeep-agent
"#;

/// The bundle of the tests has no systemd_exporter. Findings go by the name of the alert.
const OWN_RULE: &str = r#"{kind: rule-group, name: units, spec: {rules: [{alert: UnitFailed, for: 10s,
    expr: 'node_systemd_unit_state{state="failed"} == 1', labels: {severity: warning},
    annotations: {summary: "{{ $labels.name }} has failed on {{ $labels.instance }}"}}]}}"#;

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_start_names_its_package_or_file_and_an_outage_its_shutdown() {
    let network = Network::new();
    let node = &network.cluster(1).await[0];
    let inbox = Inbox::of(&network, node);
    let mut host = network.machine("app", "10.0.0.4").await;
    node.succeeds("watchkeep host add --ssh 10.0.0.4");
    host.succeeds(PACKAGES);
    node.succeeds(
        r"watchkeep settings set alertmanager.group_wait=1s alertmanager.group_interval=7s
          watchkeep get rule-group node | sed 's/for: 2m/for: 0s/' | watchkeep apply -f -",
    );
    apply(node, OWN_RULE);
    eventually("the good runs", 5 * TIMEOUT, || async {
        let saved = host.run("grep -q /usr/bin/shopd /var/lib/watchkeep-agent/growth/history.json");
        if saved.status.success() { Ok(()) } else { Err(host.journal()) }
    })
    .await;

    host.succeeds(
        "sh package shop 4.2 'exit 1'; sh package tool 1 true; echo broken >/etc/mail.conf; touch /etc/motd
         mkdir /etc/systemd/system/watchkeep-agent.service.d
         printf '[Service]\\nExecStartPre=sleep 20\\n' >/etc/systemd/system/watchkeep-agent.service.d/slow-boot.conf",
    );
    host.reboot().await;
    prints(&host, "systemctl is-active shop", "failed").await;
    inbox.receives("Host app is down. The machine was shut down.").await;
    inbox
        .receives("shop.service has failed on app. Since its last good start: shop 4.1 → 4.2.")
        .await;
    inbox
        .receives("mail.service has failed on app. Since its last good start: /etc/mail.conf was changed.")
        .await;
}
