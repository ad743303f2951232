//! Decides from the inspections of all machines whether and how they can be installed. Pure.

use serde::{Deserialize, Serialize};
use std::{net::IpAddr, path::PathBuf};
use watchkeep_model::cluster::Ports;

pub(super) const NO_PROGRAMS: &str = "this file has no Prometheus in it: add --online, or run the file that `watchkeep bundle embed` writes";
const MAX_SKEW_MS: i64 = 5_000;

/// The state of one machine. It has no `Debug`, since it may hold a token.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Inspection {
    /// What has to be fixed first.
    pub problems: Vec<String>,
    /// Of the other machines: names without an address, and clocks that differ.
    pub network_problems: Vec<String>,
    /// What it can tell of the others' ports while nothing listens there.
    pub port_warnings: Vec<String>,
    pub ports: Ports,
    /// Opens its ports.
    pub firewall_command: String,
    pub warnings: Vec<String>,
    /// Its address in the list of members; `None` for a cluster of one.
    pub address: Option<IpAddr>,
    pub data_dir: PathBuf,
    /// The name of the first account.
    pub admin: String,
    pub membership: Option<Membership>,
    pub is_running: bool,
    /// Why no new cluster may be founded here: it was a member, and its data is gone.
    pub founding_obstacle: Option<String>,
    /// Its binary, its conf file or the flags say where programs come from.
    pub has_programs: bool,
    /// The components without which the cluster is not ready.
    pub programs: Vec<String>,
    /// Left by an installation that was interrupted.
    pub formation_token: Option<String>,
    /// Unix time in milliseconds, or its difference to the installing machine's.
    pub clock_ms: i64,
}

/// The cluster that a machine belongs to.
#[derive(Clone, Serialize, Deserialize)]
pub struct Membership {
    pub cluster_id: String,
    pub members: Vec<IpAddr>,
    /// The version that the machine runs; `None` while it is down.
    pub version: Option<String>,
}

/// A machine's name and state.
pub(super) type Machine<'a> = (&'a str, &'a Inspection);

/// Why nothing may be changed, as lines for the user. `is_complete`: the machines are meant to be the whole cluster, and
/// not one member whose others are installed elsewhere.
pub(super) fn problems(machines: &[Machine<'_>], is_complete: bool) -> Vec<String> {
    let mut found = Vec::new();
    for (position, (name, it)) in machines.iter().enumerate() {
        let of_network = it.network_problems.iter().filter(|_| is_complete);
        found.extend(it.problems.iter().chain(of_network).map(|it| format!("{name}: {it}")));
        let same = machines[..position].iter().find(|(_, other)| other.address == it.address);
        if let Some((other, _)) = same.filter(|_| it.address.is_some()) {
            found.push(format!("{other} and {name} are the same machine"));
        }
    }
    found.extend(clock_problem(machines));
    if is_complete {
        found.extend(cluster_problem(machines));
    }
    let is_new = machines.iter().all(|(_, it)| it.membership.is_none());
    if is_new && is_complete && !machines.iter().any(|(_, it)| it.has_programs) {
        found.push(NO_PROGRAMS.into());
    }
    found
}

fn clock_problem(machines: &[Machine<'_>]) -> Option<String> {
    let (behind, earliest) = machines.iter().min_by_key(|(_, it)| it.clock_ms)?;
    let (ahead, latest) = machines.iter().max_by_key(|(_, it)| it.clock_ms)?;
    let skew_ms = latest.clock_ms - earliest.clock_ms;
    (skew_ms > MAX_SKEW_MS).then(|| {
        format!(
            "the clock of {ahead} is {} s ahead of that of {behind}. Run on all: `timedatectl set-ntp true`",
            skew_ms / 1000
        )
    })
}

fn cluster_problem(machines: &[Machine<'_>]) -> Option<String> {
    let members = || machines.iter().filter_map(|(name, it)| Some((name, it.membership.as_ref()?)));
    // A member that runs knows the current members, and one that is down only those of when it joined.
    let Some((name, known)) = members().max_by_key(|(_, it)| it.version.is_some()) else {
        return machines
            .iter()
            .find_map(|(name, it)| Some(format!("{name}: {}", it.founding_obstacle.as_ref()?)));
    };
    if let Some((other, _)) = members().find(|(_, it)| it.cluster_id != known.cluster_id) {
        return Some(format!("{other} and {name} are members of different clusters"));
    }
    let is_known = |(_, it): &&Machine<'_>| {
        it.membership.is_some() || it.address.is_some_and(|it| known.members.contains(&it))
    };
    let has_newcomers = members().count() < machines.len();
    if has_newcomers && machines.iter().filter(is_known).count() * 2 <= known.members.len() {
        let all: Vec<String> = known.members.iter().map(ToString::to_string).collect();
        return Some(format!(
            "{name} is a member of another cluster, of {}. To add machines to that one, list its members, too",
            all.join(", ")
        ));
    }
    let own = env!("CARGO_PKG_VERSION");
    let other = known.version.as_ref().filter(|it| has_newcomers && *it != own)?;
    Some(format!(
        "the cluster runs {other}, and this is {own}: run this command with the program of {name}, or \
         `watchkeep upgrade` first"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn address(last: u8) -> IpAddr {
        [10, 0, 0, last].into()
    }

    fn blank(last: u8) -> Inspection {
        Inspection { address: Some(address(last)), has_programs: true, ..Inspection::default() }
    }

    fn member(last: u8, cluster: &str, members: &[u8]) -> Inspection {
        let membership = Membership {
            cluster_id: cluster.into(),
            members: members.iter().copied().map(address).collect(),
            version: Some(env!("CARGO_PKG_VERSION").into()),
        };
        Inspection { membership: Some(membership), ..blank(last) }
    }

    fn found(all: &[Inspection]) -> String {
        problems(&["a", "b", "c", "d"].into_iter().zip(all).collect::<Vec<_>>(), true).join("\n")
    }

    #[test]
    fn new_and_wiped_machines_join_the_cluster_that_is_listed_and_no_other() {
        let ours = |last| member(last, "ours", &[1, 2, 3]);
        assert_eq!(found(&[blank(1), blank(2), blank(3)]), "");
        assert_eq!(found(&[ours(1), ours(2), blank(3), blank(4)]), "");
        assert_eq!(found(&[member(1, "alone", &[1]), blank(2), blank(3)]), "");
        assert_eq!(found(&[ours(1)]), "", "nothing joins");
        assert!(found(&[blank(8), blank(9), ours(3)]).starts_with("c is a member of another"));
        assert!(found(&[ours(1), member(2, "theirs", &[2])]).contains("different clusters"));
    }

    #[test]
    fn a_former_member_may_join_but_not_found() {
        let former = || Inspection { founding_obstacle: Some("is it mounted?".into()), ..blank(2) };
        assert_eq!(found(&[blank(1), former()]), "b: is it mounted?");
        assert_eq!(found(&[member(1, "ours", &[1, 2]), former()]), "");
    }

    #[test]
    fn another_version_matters_only_if_a_machine_is_to_join() {
        let mut older = member(1, "ours", &[1]);
        older.membership.as_mut().unwrap().version = Some("0.3.0".into());
        assert_eq!(found(std::slice::from_ref(&older)), "");
        assert!(found(&[older, blank(2)]).contains("`watchkeep upgrade` first"));
    }

    #[test]
    fn clocks_programs_and_duplicates_are_checked_across_machines() {
        let late = Inspection { clock_ms: -61_000, ..blank(2) };
        assert!(found(&[blank(1), late]).starts_with("the clock of a is 61 s ahead of that of b"));
        assert!(found(&[Inspection { has_programs: false, ..blank(1) }]).contains("--online"));
        assert_eq!(found(&[blank(1), blank(1)]), "a and b are the same machine");
        let cut_off = Inspection { network_problems: vec!["b is not reached".into()], ..blank(1) };
        assert_eq!(problems(&[("a", &cut_off)], false), [""; 0], "the others may still be booting");
        assert_eq!(found(&[cut_off]), "a: b is not reached");
    }
}
