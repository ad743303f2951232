use super::*;
use std::net::IpAddr;
use watchkeep_model::cluster::Ports;

const HASH: &str = "aa";

fn member(id: u64, last: u8) -> Member {
    Member {
        id: NodeId(id),
        name: format!("mon{last}"),
        address: IpAddr::from([10, 0, 0, last]),
        loopback: [127, 0, 0, 1].into(),
        ports: Ports::default(),
        url: String::new(),
        gone: false,
        join_order: None,
        former_ids: Vec::new(),
    }
}

/// Three members on 10.0.0.1 to .3; node 9 wants to join from 10.0.0.4 with a valid token.
struct Scenario {
    request: JoinRequest,
    from: IpAddr,
    token: JoinToken,
    standings: BTreeMap<NodeId, Standing>,
    silent: u64,
    hash: &'static str,
    level: u32,
}

impl Scenario {
    fn new() -> Self {
        Self {
            request: JoinRequest { member: member(9, 4), version: "1".into(), level: 1 },
            from: [10, 0, 0, 4].into(),
            token: JoinToken {
                role: NODE_ROLE.into(),
                hash: HASH.into(),
                addresses: Vec::new(),
                created: UnixMs(1),
                by: "ann".into(),
                expires: UnixMs(1000),
                uses_left: Some(1),
                project: None,
            },
            standings: BTreeMap::new(),
            silent: 0,
            hash: HASH,
            level: 1,
        }
    }

    fn verdict(&self) -> Verdict {
        let members = [member(1, 1), member(2, 2), member(3, 3)].map(|m| (m.id, m)).into();
        let meta = ClusterMeta {
            cluster_id: "c".into(),
            name: "watchkeep".into(),
            formed: UnixMs(1),
            feature_level: self.level,
            settled: None,
            usage: None,
        };
        judge(&Facts {
            request: &self.request,
            from: self.from,
            presented: ("k7", self.hash),
            token: Some(&self.token),
            meta: &meta,
            members: &members,
            standings: &self.standings,
            now: UnixMs(999),
            silent: &|_| Duration::from_secs(self.silent),
            timeouts: Timeouts {
                stable: Duration::from_secs(10),
                dead: Duration::from_secs(60),
                fresh: Duration::from_secs(3),
            },
        })
    }

    fn refusal(&self) -> String {
        match self.verdict() {
            Verdict::Refuse(reason) => reason,
            other => panic!("{other:?}"),
        }
    }
}

#[test]
fn a_valid_token_admits_and_is_used_once() {
    let scenario = Scenario::new();
    let Verdict::Admit { token, replaces, drops } = scenario.verdict() else { panic!() };
    assert_eq!((token.uses_left, replaces, drops), (Some(0), None, None));
}

type Spoil = fn(&mut Scenario);

#[test]
fn every_bad_token_is_refused_with_what_to_do() {
    let cases: [(&str, Spoil); 6] = [
        ("secret is wrong", |scenario| scenario.hash = "ab"),
        ("is for role agent", |scenario| scenario.token.role = "agent".into()),
        ("has expired", |scenario| scenario.token.expires = UnixMs(999)),
        ("is used up", |scenario| scenario.token.uses_left = Some(0)),
        ("is only for 10.0.0.7", |scenario| scenario.token.addresses = vec![[10, 0, 0, 7].into()]),
        ("binary (1) is too old", |scenario| scenario.level = 2),
    ];
    for (expected, spoil) in cases {
        let mut scenario = Scenario::new();
        spoil(&mut scenario);
        let reason = scenario.refusal();
        assert!(reason.contains(expected), "{reason}");
        let advice = reason.contains("token new --role node") || reason.contains("install");
        assert!(advice, "{reason}");
    }
}

#[test]
fn an_admitted_node_can_retry_even_with_a_used_up_token() {
    let mut scenario = Scenario::new();
    (scenario.token.uses_left, scenario.token.expires) = (Some(0), UnixMs(5));
    let joining = |token: &str| Standing::Joining {
        since: UnixMs(1),
        token: token.to_owned(),
        replaces: None,
    };
    scenario.standings.insert(NodeId(9), joining("k7"));
    assert_eq!(scenario.verdict(), Verdict::AlreadyAdmitted);
    scenario.standings.insert(NodeId(9), joining("other"));
    assert!(scenario.refusal().contains("expired"), "another token must be good by itself");
    scenario.hash = "ab";
    assert!(scenario.refusal().contains("wrong"));
}

#[test]
fn the_id_of_a_removed_leaving_or_current_member_is_refused() {
    let mut scenario = Scenario::new();
    let removed = Standing::Removed { at: UnixMs(1), by: "ann".into(), name: "mon4".into() };
    scenario.standings.insert(NodeId(9), removed);
    assert!(scenario.refusal().contains("was removed by ann"));
    let leaving = Standing::Leaving { since: UnixMs(1), by: "ann".into() };
    scenario.standings.insert(NodeId(9), leaving);
    assert!(scenario.refusal().contains("is being removed"));
    scenario.standings.clear();
    scenario.request.member.id = NodeId(2);
    assert!(scenario.refusal().contains("is a member"));
}

#[test]
fn a_member_is_replaced_only_once_it_counts_as_dead() {
    let mut scenario = Scenario::new();
    scenario.request.member = member(9, 3);
    scenario.silent = 14;
    let Verdict::Wait(reason) = scenario.verdict() else { panic!() };
    assert!(reason.contains("silent for 14 s") && reason.contains("after 60 s"), "{reason}");
    scenario.silent = 60;
    let Verdict::Admit { replaces, .. } = scenario.verdict() else { panic!() };
    assert_eq!(replaces, Some(NodeId(3)));
    scenario.request.member.ports.peer = 18_421;
    let Verdict::Admit { replaces, .. } = scenario.verdict() else { panic!() };
    assert_eq!(replaces, None, "another port is another place");
}

#[test]
fn a_node_that_never_voted_is_dropped_at_once() {
    let mut scenario = Scenario::new();
    scenario.request.member = member(9, 3);
    let joining = Standing::Joining { since: UnixMs(1), token: "x".into(), replaces: None };
    scenario.standings.insert(NodeId(3), joining);
    let Verdict::Admit { replaces, drops, .. } = scenario.verdict() else { panic!() };
    assert_eq!((replaces, drops), (None, Some(NodeId(3))));
    let leaving = Standing::Leaving { since: UnixMs(1), by: "ann".into() };
    scenario.standings.insert(NodeId(3), leaving);
    assert!(matches!(scenario.verdict(), Verdict::Wait(_)));
}

#[test]
fn an_address_list_applies_to_the_connection_and_the_claimed_address() {
    let mut scenario = Scenario::new();
    scenario.token.addresses = vec![[10, 0, 0, 4].into()];
    assert!(matches!(scenario.verdict(), Verdict::Admit { .. }));
    scenario.from = "::ffff:10.0.0.4".parse().unwrap();
    assert!(matches!(scenario.verdict(), Verdict::Admit { .. }));
    // It claims to be 10.0.0.4.
    scenario.from = [10, 0, 0, 66].into();
    assert!(scenario.refusal().contains("connects from 10.0.0.66"));
    // Several nodes on one machine.
    scenario.from = [127, 0, 0, 1].into();
    assert!(matches!(scenario.verdict(), Verdict::Admit { .. }));
    (scenario.from, scenario.token.addresses) = ([10, 0, 0, 66].into(), Vec::new());
    assert!(matches!(scenario.verdict(), Verdict::Admit { .. }), "without a list from anywhere");
}
