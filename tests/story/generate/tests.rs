use super::*;
use std::{collections::HashSet, mem::discriminant};

fn options(features: &[Feature]) -> Options {
    Options {
        length: 1_800_000,
        monitors: 40,
        agents: 2,
        period: 40_000,
        long_suppression: None,
        features: features.to_vec(),
    }
}

#[test]
fn a_seed_has_one_story() {
    let options = options(&Feature::ALL);
    assert_eq!(generate(1, &options), generate(1, &options));
    assert_ne!(generate(1, &options), generate(2, &options));
}

#[test]
fn a_story_has_the_chosen_features_and_no_others() {
    let actions = |features| {
        let events = generate(1, &options(features)).events;
        events.iter().map(|it| discriminant(&it.action)).collect::<HashSet<_>>().len()
    };
    assert_eq!(actions(&[]), 2);
    assert_eq!(actions(&[Feature::Silences]), 4);
    assert_eq!(actions(&Feature::ALL), 31);
    assert_eq!(actions(&[Feature::QuorumLoss, Feature::Restore]), 7);
}

#[test]
fn no_request_goes_to_a_stopped_cluster_and_whatever_begins_ends_in_time() {
    for seed in 0..100 {
        let options = Options { long_suppression: Some(1_000_000), ..options(&Feature::ALL) };
        let story = generate(seed, &options);
        assert!(story.events.is_sorted_by_key(|it| it.at) && story.end() <= options.length);
        let mut owed = Vec::new();
        for Event { action, .. } in story.events.iter().copied() {
            let returns = [Action::StartCluster, Action::RegainQuorum, Action::RestoreBackup];
            assert!(!(returns.iter().any(|it| owed.contains(it)) && story.needs_cluster(action)));
            let end = match action {
                Action::Fail(it) => Action::Recover(it),
                Action::Suppress(it, by) => Action::Unsuppress(it, by),
                Action::AddDependency { child, parent } => {
                    Action::RemoveDependency { child, parent }
                }
                Action::SetThreshold(it) => Action::RemoveThreshold(it),
                Action::Remove(it) => Action::Restore(it),
                Action::StopAgent(it) => Action::StartAgent(it),
                Action::StopNode(it) => Action::StartNode(it),
                Action::StopSource(it) => Action::StartSource(it),
                Action::BreakChannel(it) => Action::MendChannel(it),
                Action::SwapChannel(it) => Action::SwapBack(it),
                Action::Reroute(it) => Action::RouteBack(it),
                Action::LoseQuorum => Action::RegainQuorum,
                Action::BackUp => Action::RestoreBackup,
                Action::StopCluster if owed.contains(&Action::RestoreBackup) => continue,
                Action::StopCluster => Action::StartCluster,
                Action::Acknowledge(_) | Action::Relabel(_) | Action::EditRule(_) => continue,
                end => {
                    owed.remove(owed.iter().position(|it| *it == end).unwrap());
                    continue;
                }
            };
            assert!(!owed.contains(&end), "seed {seed}: {action:?} twice");
            owed.push(end);
        }
        assert_eq!(owed, [], "seed {seed}");
    }
}

#[test]
fn every_shape_occurs_and_a_name_is_shared_within_a_project() {
    let monitors = generate(1, &options(&Feature::ALL)).monitors;
    let with = |shape| monitors.iter().filter(move |it| it.kind == Kind::Rule(shape));
    assert!(SHAPES.iter().all(|(_, shape)| with(*shape).count() > 0));
    assert_eq!(with(Shape::SharedName).filter(|it| it.project == Project::Shop).count(), 2);
    let plain = generate(1, &options(&[])).monitors;
    assert!(plain.iter().all(|it| it.kind == Kind::Site && !it.is_slow));
}
