//! The README's commands on machines with a real systemd.

use crate::{
    harness::{
        bundle, copy_program, home, machine::Wire, mirror::Mirror, node::TIMEOUT,
        systemd::SystemdMachine, unpacked, wait::eventually,
    },
    readme::lines_with,
};
use std::{collections::BTreeSet, path::Path};

const PROGRAMS: [(&str, usize); 4] =
    [("prometheus", 2), ("alertmanager", 3), ("thanos_query", 3), ("grafana", 1)];

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_becomes_a_service_and_survives_a_restart_and_a_reboot() {
    let (wire, dir) = (Wire::lay(), home());
    let mirror = Mirror::start(&wire, dir.path());
    let mut machines = three_machines(&wire, dir.path(), &mirror).await;
    // A transient unit is the terminal, so that the node runs in a control group of its machine.
    let up = lines_with("--token-file token --online");
    let terminal = "systemd-run --unit terminal --same-dir -p KillMode=process";
    for machine in &machines {
        machine.succeeds(&format!("{terminal} env {} {up}", mirror.variables()));
    }
    are_ready(&machines[0]).await;

    for machine in &machines {
        machine.succeeds("systemctl kill --kill-whom main --signal INT terminal");
        eventually("Ctrl-C to end the node", TIMEOUT, || async {
            let is_active = machine.run("systemctl is-active terminal").status.success();
            if is_active { Err(machine.journal()) } else { Ok(()) }
        })
        .await;
        assert_eq!(programs_of(machine), BTreeSet::new(), "left by Ctrl-C");
        machine.succeeds(lines_with("systemctl enable --now watchkeep"));
    }
    for machine in &machines {
        are_ready(machine).await;
    }

    let before = programs_of(&machines[0]);
    assert!(!before.is_empty());
    machines[0].succeeds("systemctl restart watchkeep");
    are_ready(&machines[0]).await;
    assert_eq!(programs_of(&machines[0]), before, "a restart changed them");

    machines[1].reboot().await;
    are_ready(&machines[1]).await;
    machines[1].succeeds("echo '{kind: project, name: shop, spec: {}}' | watchkeep apply -f -");

    machines[0].succeeds("systemctl stop watchkeep");
    assert_eq!(programs_of(&machines[0]), BTreeSet::new(), "left by a stop");
}

/// Each has the binary, the README's token, and the address of the mirror.
async fn three_machines(wire: &Wire, dir: &Path, mirror: &Mirror) -> Vec<SystemdMachine> {
    copy_program(&dir.join("watchkeep"));
    // Debian's Alertmanager reads its templates from a fixed place, where upstream's has them built in.
    let templates = unpacked::component(&bundle(), "alertmanager").dir.join("templates");
    let mut copy = std::process::Command::new("cp");
    assert!(copy.arg("-r").arg(templates).arg(dir).status().unwrap().success());
    let prepare = format!(
        "cp {dir}/watchkeep /usr/local/bin
         mkdir -p /etc/watchkeep /usr/share/prometheus
         cp -r {dir}/templates /usr/share/prometheus/alertmanager
         chmod -R a+rX /usr/share/prometheus
         cat > /etc/watchkeep/watchkeep.toml <<'E'\n{conf}E",
        dir = dir.display(),
        conf = mirror.conf(),
    );
    let mut machines = Vec::new();
    for n in 1..=3 {
        let (name, address) = (format!("mon{n}"), format!("10.0.0.{n}"));
        let machine = SystemdMachine::new(wire, dir, &name, &address).await;
        machine.succeeds(&prepare);
        machines.push(machine);
    }
    machines[0].succeeds(lines_with("token new --formation"));
    let token = machines[0].succeeds("cat token");
    std::fs::write(dir.join("token"), token).unwrap();
    for machine in &machines[1..] {
        machine.succeeds(&format!("install -m 600 {}/token token", dir.display()));
    }
    machines
}

/// Waits until `machine` sees three nodes and all programs ready.
async fn are_ready(machine: &SystemdMachine) {
    eventually("all nodes and programs to be ready", TIMEOUT, || async {
        let status = machine.json("status")?;
        let n_ready = |list: &str, name: Option<&str>| {
            let all = status[list].as_array().into_iter().flatten();
            all.filter(|it| it["state"] == "ready" && name.is_none_or(|name| it["name"] == name))
                .count()
        };
        let is_ready = n_ready("nodes", None) == 3
            && PROGRAMS.iter().all(|(name, count)| n_ready("components", Some(name)) == *count);
        if is_ready { Ok(()) } else { Err(format!("{status:#}\n{}", machine.journal())) }
    })
    .await;
}

/// The process ids of the supervised programs.
fn programs_of(machine: &SystemdMachine) -> BTreeSet<String> {
    let output = machine.run("pgrep --exact 'prometheus|alertmanager|node_exporter|thanos'");
    String::from_utf8_lossy(&output.stdout).lines().map(str::to_owned).collect()
}
