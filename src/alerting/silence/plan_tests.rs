use super::*;
use watchkeep_model::spec::SilenceMatcher;

const NOW: UnixMs = UnixMs(1_000_000);

fn wanted(name: &str) -> DeclaredSilence {
    DeclaredSilence {
        name: name.into(),
        by: "ann".into(),
        starts: UnixMs(500_000),
        ends: UnixMs(9_000_000),
        matchers: vec![SilenceMatcher {
            name: "project".into(),
            value: "shop".into(),
            is_regex: false,
            is_equal: true,
        }],
        comment: "planned work".into(),
    }
}

/// The silence as Alertmanager would hold it if it was posted at `posted`.
fn held(id: &str, wanted: &DeclaredSilence, posted: UnixMs) -> RemoteSilence {
    let json = serde_json::to_value(PostableSilence::of(wanted, None, posted)).unwrap();
    let state = if wanted.starts > NOW { "pending" } else { "active" };
    serde_json::from_value(serde_json::json!({
        "id": id, "status": {"state": state}, "comment": json["comment"],
        "createdBy": json["createdBy"], "startsAt": wanted.starts.max(posted),
        "endsAt": json["endsAt"], "matchers": json["matchers"],
        "updatedAt": "2026-01-01T00:00:00Z",
    }))
    .unwrap()
}

fn instance(node: u64, held: &[RemoteSilence]) -> Instance {
    Instance { node: NodeId(node), held: held.to_vec() }
}

fn planned(wanted: &[DeclaredSilence], instances: &[Instance]) -> Vec<Step> {
    plan(wanted, instances, &mut MissingSilences::new(), NOW)
}

#[test]
fn a_new_silence_is_posted_once_and_left_to_gossip() {
    let silence = wanted("work");
    let steps = planned(std::slice::from_ref(&silence), &[instance(1, &[]), instance(2, &[])]);
    assert!(
        matches!(steps.as_slice(), [Step::Post(NodeId(1), name, post)] if name == "work" && post.id.is_none()),
        "{steps:?}"
    );
    let remote = held("a", &silence, NOW);
    assert_eq!(remote.object(), Some("work"));
    let all = [instance(1, std::slice::from_ref(&remote)), instance(2, &[remote])];
    assert_eq!(planned(&[silence], &all), []);
}

#[test]
fn an_edit_replaces_the_old_copy_and_a_leftover_is_ended() {
    let old = held("a", &wanted("work"), UnixMs(600_000));
    let longer = DeclaredSilence { ends: UnixMs(10_000_000), ..wanted("work") };
    let steps = planned(std::slice::from_ref(&longer), &[instance(1, std::slice::from_ref(&old))]);
    let [Step::Post(_, _, post)] = steps.as_slice() else { panic!("{steps:?}") };
    assert_eq!(post.id.as_deref(), Some("a"));
    assert_eq!(serde_json::to_value(post).unwrap()["startsAt"], old.starts_at.to_string());
    let new = held("b", &longer, NOW);
    let steps = planned(&[longer], &[instance(1, &[old, new])]);
    assert_eq!(steps, [Step::Expire(NodeId(1), "a".into())]);
}

#[test]
fn of_two_good_copies_the_smaller_id_stays_and_is_ended_nowhere() {
    let silence = wanted("work");
    let a = held("a", &silence, NOW);
    let b = held("b", &silence, NOW);
    let both = [instance(1, &[b.clone(), a.clone()]), instance(2, &[a.clone(), b.clone()])];
    assert_eq!(
        planned(std::slice::from_ref(&silence), &both),
        [Step::Expire(NodeId(1), "b".into())]
    );
    let cut_off = [instance(1, &[a]), instance(2, &[b])];
    assert_eq!(planned(&[silence], &cut_off), []);
}

#[test]
fn deleted_and_finished_silences_are_expired_but_foreign_ones_stay() {
    let gone = held("a", &wanted("gone"), NOW);
    let over = DeclaredSilence { ends: NOW, ..wanted("over") };
    let was = held("b", &wanted("over"), NOW);
    let foreign = RemoteSilence { comment: "by hand".into(), id: "c".into(), ..gone.clone() };
    let mut expired = held("d", &wanted("gone"), NOW);
    expired.status.state = "expired".into();
    let all = [instance(1, &[gone.clone(), was, foreign, expired]), instance(2, &[gone])];
    let steps = planned(&[over], &all);
    assert_eq!(steps, [Step::Expire(NodeId(1), "a".into()), Step::Expire(NodeId(1), "b".into())]);
}

#[test]
fn one_that_gossip_does_not_reach_gets_its_own_copy_after_a_while() {
    let silence = wanted("work");
    let all = [instance(1, &[held("a", &silence, NOW)]), instance(2, &[])];
    let wanted = [silence];
    let mut missing = MissingSilences::new();
    assert_eq!(plan(&wanted, &all, &mut missing, NOW), []);
    let soon = UnixMs(NOW.0 + GOSSIP_MS - 1);
    assert_eq!(plan(&wanted, &all, &mut missing, soon), []);
    let late = UnixMs(NOW.0 + GOSSIP_MS);
    let steps = plan(&wanted, &all, &mut missing, late);
    assert!(matches!(steps.as_slice(), [Step::Post(NodeId(2), ..)]), "{steps:?}");
    assert_eq!(plan(&wanted, &all, &mut missing, UnixMs(late.0 + 1)), []);
}

#[test]
fn a_silence_that_begins_later_keeps_its_start() {
    let later = DeclaredSilence { starts: UnixMs(2_000_000), ..wanted("later") };
    let remote = held("a", &later, NOW);
    assert_eq!(planned(std::slice::from_ref(&later), &[instance(1, &[remote])]), []);
    let earlier = DeclaredSilence { starts: UnixMs(1_500_000), ..wanted("later") };
    let steps = planned(&[earlier], &[instance(1, &[held("a", &later, NOW)])]);
    assert!(
        matches!(steps.as_slice(), [Step::Post(_, _, post)] if post.id.as_deref() == Some("a")),
        "{steps:?}"
    );
}
