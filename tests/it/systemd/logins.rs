//! `install --ssh` and `host add --ssh` with the logins and firewalls of strict machines.

use super::{Network, fails_with, is_healthy, prints, query_returns, text, with_prometheus};
use crate::harness::systemd::{PASSWORD, SystemdMachine, is_password_prompt};

#[track_caller]
fn succeeds_with_prompts(machine: &SystemdMachine, line: &str, n_prompts: usize) -> String {
    let output = machine.in_terminal(line);
    let shown = text(&output);
    assert!(output.status.success() && !shown.contains(PASSWORD), "{shown}");
    assert_eq!(shown.lines().filter(|it| is_password_prompt(it)).count(), n_prompts, "{shown}");
    shown
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_login_names_its_cause() {
    let network = Network::strict();
    let machine = network.machine("mon1", "10.0.0.1").await;
    let line = format!("{} install --ssh ops@10.0.0.1", network.path("watchkeep"));
    let fails = |flags: &str, cause: &str| {
        fails_with(&machine, &format!("su --login ops -c '{line} {flags}'"), cause);
    };
    machine.succeeds("echo 'RemoteCommand tmux' > ~ops/.ssh/config");
    fails("", "its host key is not known here");
    fails("--accept-new-keys", "sudo asks for a password");
    let shown = text(&machine.in_terminal(&format!("{line} --data-dir /srv/new")));
    assert!(shown.contains("add --online") && !shown.contains("sending"), "{shown}");

    // The harness types at prompts with the word in this file's name.
    machine.succeeds(&format!(
        "cd ~ops/.ssh; mv id_ed25519 password; ssh-keygen -qp -N '{PASSWORD}' -f password
         echo 'IdentityFile ~/.ssh/password' >> config"
    ));
    fails("", "ssh-add");
    succeeds_with_prompts(&machine, &format!("{line} --online --dry-run"), 2);
    assert_eq!(machine.succeeds("ls -A /usr/local/bin"), "");

    machine.succeeds("rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh");
    fails("--accept-new-keys", "ssh-keygen -R '10.0.0.1'");
}

#[tokio::test(flavor = "multi_thread")]
async fn one_password_installs_all_and_a_port_that_is_blocked_later_is_named() {
    let network = Network::strict();
    let machines = network.machines(3).await;
    let nodes = &machines[..2];
    let laptop = &machines[2];
    for machine in &machines {
        machine.succeeds(
            "rm ~ops/.ssh/authorized_keys; echo 'Defaults requiretty' > /etc/sudoers.d/tty
             ufw allow 8421,8422,9094,10901/tcp",
        );
    }
    let shown =
        succeeds_with_prompts(laptop, &network.install_line("ops@10.0.0.1 ops@10.0.0.2"), 1);
    assert!(shown.contains("the portal cannot be reached from here"), "{shown}");
    // The first prompt is that of sudo on the node.
    succeeds_with_prompts(
        &nodes[0],
        "sudo watchkeep host add --accept-new-keys --ssh ops@10.0.0.3",
        2,
    );

    nodes[1].succeeds("ufw insert 1 reject 8422,9094/tcp");
    prints(&nodes[0], "watchkeep status --output json", "open 8422, 9094 in its firewall").await;
    nodes[0].succeeds("(watchkeep status || true) | grep '^10.0.0.2 .* degraded'");
    let alert = r#"ALERTS{alertname="WatchkeepPortBlocked",node="10.0.0.2"}"#;
    query_returns(with_prometheus(nodes), alert, "1").await;
    nodes[1].succeeds("ufw delete reject 8422,9094/tcp");
    is_healthy(&nodes[0], 2).await;
}
