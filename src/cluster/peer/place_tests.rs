use super::*;
use crate::testing::own_loopback;

fn address(text: &str) -> IpAddr {
    text.parse().unwrap()
}

/// Reserved for documentation: never this machine's.
const ELSEWHERE: &str = "203.0.113.9";

struct Start {
    advertise: Option<&'static str>,
    listen: &'static str,
    cluster: &'static str,
    candidates: &'static [&'static str],
    kept: Option<Place>,
    formed: bool,
}

/// A first `watchkeep up`, without flags.
const PLAIN: Start = Start {
    advertise: None,
    listen: "0.0.0.0",
    cluster: "",
    candidates: &["127.0.0.7", "127.0.0.8"],
    kept: None,
    formed: false,
};

async fn start(start: Start) -> Result<Place, ResolveError> {
    let cluster = match start.cluster {
        "" => Vec::new(),
        list => Endpoint::parse_list(list, 8421)?,
    };
    let candidates: Vec<IpAddr> = start.candidates.iter().map(|text| address(text)).collect();
    let options = PlaceOptions {
        advertise: start.advertise,
        listen: address(start.listen),
        cluster: &cluster,
        peer_port: 8421,
        candidates: &candidates,
        loopback: address("127.0.0.1"),
    };
    let before = Before { kept: start.kept, formed: start.formed };
    Ok(settle(&options, before).await?.0)
}

fn kept(name: &str, at: &str) -> Option<Place> {
    Some(Place { own: true, ..Place::at(name.into(), address(at)) })
}

#[tokio::test]
async fn a_single_node_guesses_its_address_until_a_joiner_corrects_it() {
    let place = start(PLAIN).await.unwrap();
    assert_eq!((place.address, place.guessed), (address("127.0.0.7"), true));
    assert_eq!(place.reached_at(address("127.0.0.1"), None), None, "from this very machine");
    let floating = Some(address("10.1.2.9"));
    assert_eq!(place.reached_at(address("10.1.2.9"), floating), None, "another node has it next");
    let better = place.reached_at(address("10.1.2.3"), floating).unwrap();
    assert_eq!((better.name.as_str(), better.address), ("10.1.2.3", address("10.1.2.3")));
    assert_eq!(better.reached_at(address("10.9.9.9"), None), None, "it is no guess any more");
    let nowhere = start(Start { candidates: &[], ..PLAIN }).await.unwrap();
    assert_eq!(nowhere.address, address("127.0.0.1"));
}

#[tokio::test]
async fn a_member_that_is_restarted_without_flags_keeps_its_address() {
    let plain = || Start { formed: true, kept: kept("mon1", "127.0.0.8"), ..PLAIN };
    let place = start(plain()).await.unwrap();
    assert_eq!((place.name.as_str(), place.address), ("mon1", address("127.0.0.8")));
    // Neither a failed lookup nor an outdated list keeps it from starting.
    for cluster in ["mon1.invalid,mon2.invalid", "203.0.113.1,203.0.113.2"] {
        let place = start(Start { cluster, ..plain() }).await.unwrap();
        assert_eq!(place.address, address("127.0.0.8"), "{cluster}");
    }
    let advertised = start(Start { advertise: Some("127.0.0.9"), ..plain() }).await.unwrap();
    assert_eq!((advertised.name.as_str(), advertised.address), ("127.0.0.9", address("127.0.0.9")));
    let listening = start(Start { listen: "127.0.0.8", ..plain() }).await.unwrap();
    assert_eq!((listening.name.as_str(), listening.address), ("mon1", address("127.0.0.8")));
}

#[tokio::test]
async fn a_machine_that_has_moved_is_found_again() {
    let moved = |name| Start { formed: true, kept: kept(name, ELSEWHERE), ..PLAIN };
    let place = start(moved(ELSEWHERE)).await.unwrap();
    assert_eq!((place.name.as_str(), place.address), ("127.0.0.7", address("127.0.0.7")));
    let by_name = start(moved("localhost")).await.unwrap();
    assert!(by_name.name == "localhost" && by_name.address.is_loopback(), "{by_name:?}");
    let listed = Start { cluster: "127.0.0.3,203.0.113.1", ..moved(ELSEWHERE) };
    assert_eq!(start(listed).await.unwrap().address, address("127.0.0.3"));
}

#[tokio::test]
async fn an_address_behind_nat_is_kept() {
    let behind_nat = start(Start { advertise: Some(ELSEWHERE), ..PLAIN }).await.unwrap();
    let again = Start { formed: true, kept: Some(behind_nat), ..PLAIN };
    assert_eq!(start(again).await.unwrap().address, address(ELSEWHERE));
}

#[tokio::test]
async fn before_it_is_formed_the_list_must_name_this_machine() {
    let none = start(Start { cluster: "203.0.113.1,203.0.113.2", ..PLAIN }).await;
    assert!(matches!(none, Err(ResolveError::NotListed { .. })));
}

#[test]
fn the_place_is_stored_and_an_unreadable_file_is_ignored() {
    let dir = tempfile::tempdir().unwrap();
    assert_eq!(Place::kept(dir.path()), None);
    let place = Place::at("mon1".into(), own_loopback());
    place.keep(dir.path()).unwrap();
    assert_eq!(Place::kept(dir.path()), Some(place));
    atomic_file::write(&file(dir.path()), b"{", 0o600).unwrap();
    assert_eq!(Place::kept(dir.path()), None);
}
