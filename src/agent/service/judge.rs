//! Whether a machine that asks may enrol. Pure.

use std::net::IpAddr;
use watchkeep_model::{
    HostId, Kind, Name, UnixMs,
    cluster::DeclaredState,
    spec::Host,
    standing::{HOST_ROLE, JoinToken},
};
use watchkeep_peer::host::Enrol;

/// Everything it depends on.
pub(super) struct Facts<'a> {
    pub(super) ask: &'a Enrol,
    /// Where the connection comes from.
    pub(super) from: IpAddr,
    /// Made of its key.
    pub(super) host: HostId,
    /// Id of the token shown, and the hash of the secret.
    pub(super) shown: (&'a str, &'a str),
    pub(super) token: Option<&'a JoinToken>,
    pub(super) state: &'a DeclaredState,
    pub(super) now: UnixMs,
}

/// What comes of it.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Verdict {
    /// Let in before, perhaps without having heard of it.
    Again(IpAddr),
    /// Under this name, with the token as it is afterwards.
    LetIn(Name, JoinToken),
    Refuse(String),
}

pub(super) fn judge(facts: &Facts<'_>) -> Verdict {
    let token = match JoinToken::shown(facts.token, facts.shown, HOST_ROLE) {
        Ok(token) => token,
        Err(reason) => return Verdict::Refuse(reason),
    };
    let own = facts.host.to_string();
    let known = facts.state.of(Kind::Host).find(|host| host.spec["agent"] == own);
    let known = known.and_then(|host| host.spec_as::<Host>().ok()?.address.parse().ok());
    if let Some(address) = known {
        return Verdict::Again(address);
    }
    let address = facts.ask.address.unwrap_or(facts.from);
    if let Err(reason) = token.admits(facts.shown.0, facts.now, address, facts.from) {
        return Verdict::Refuse(reason);
    }
    let Ok(name) = facts.ask.name.parse::<Name>() else {
        return Verdict::Refuse(
            "its name is not valid for an object; choose another with --name".into(),
        );
    };
    if facts.state.get(Kind::Host, name.as_str()).is_some() {
        return Verdict::Refuse(format!(
            "another machine has enrolled as {name}: choose another name with --name or, if this \
             machine replaces it, run `watchkeep delete host {name}` first"
        ));
    }
    let mut token = token.clone();
    token.uses_left = token.uses_left.map(|left| left.saturating_sub(1));
    Verdict::LetIn(name, token)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::{fixture, resource::Resource};

    fn ask(name: &str) -> Enrol {
        Enrol { name: name.into(), address: None, port: 8422, key: String::new(), outbound: false }
    }

    fn token() -> JoinToken {
        JoinToken {
            role: HOST_ROLE.into(),
            hash: "h".into(),
            addresses: Vec::new(),
            created: UnixMs(0),
            by: "admin".into(),
            expires: UnixMs(100),
            uses_left: Some(1),
        }
    }

    fn judged(
        ask: &Enrol,
        host: u128,
        token: Option<&JoinToken>,
        secret: &str,
        now: u64,
    ) -> Verdict {
        let mut state = fixture::empty();
        let known = serde_json::json!({"agent": HostId(7).to_string(), "address": "10.0.0.7"});
        fixture::put(&mut state, Kind::Host, "db-1", known);
        assert!(state.get(Kind::Host, "db-1").is_some_and(|it: &Resource| it.kind == Kind::Host));
        let (host, now) = (HostId(host), UnixMs(now));
        let from = [10, 0, 0, 8].into();
        judge(&Facts { ask, from, host, shown: ("t", secret), token, state: &state, now })
    }

    fn refusal(verdict: Verdict) -> String {
        match verdict {
            Verdict::Refuse(reason) => reason,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn a_token_lets_in_as_many_as_it_says_and_no_longer() {
        let (ask, token) = (ask("db-2"), token());
        let Verdict::LetIn(name, after) = judged(&ask, 8, Some(&token), "h", 99) else { panic!() };
        assert_eq!((name.as_str(), after.uses_left), ("db-2", Some(0)));
        assert!(refusal(judged(&ask, 8, Some(&after), "h", 99)).contains("used up"));
        assert!(refusal(judged(&ask, 8, Some(&token), "h", 100)).contains("expired"));
        assert!(refusal(judged(&ask, 8, Some(&token), "x", 99)).contains("secret is wrong"));
        assert!(refusal(judged(&ask, 8, None, "h", 99)).contains("unknown"));
        let node = JoinToken { role: "node".into(), ..token };
        assert!(refusal(judged(&ask, 8, Some(&node), "h", 99)).contains("for role node"));
    }

    #[test]
    fn a_token_for_certain_addresses_is_of_no_use_elsewhere() {
        let only_for = |last: u8| JoinToken { addresses: vec![[10, 0, 0, last].into()], ..token() };
        let judged = |ask: &Enrol, last| judged(ask, 8, Some(&only_for(last)), "h", 1);
        assert!(matches!(judged(&ask("db-2"), 8), Verdict::LetIn(..)));
        let stolen = refusal(judged(&ask("db-2"), 9));
        assert!(stolen.contains("only for 10.0.0.9, not for 10.0.0.8"), "{stolen}");
        // It is not enough to say that one is there.
        let says = Enrol { address: Some([10, 0, 0, 9].into()), ..ask("db-2") };
        let stolen = refusal(judged(&says, 9));
        assert!(stolen.contains("connects from 10.0.0.8"), "{stolen}");
    }

    #[test]
    fn a_host_that_asks_again_is_known_by_its_key_and_nobody_takes_its_name() {
        let used = JoinToken { uses_left: Some(0), ..token() };
        let again = judged(&ask("renamed"), 7, Some(&used), "h", 500);
        assert_eq!(again, Verdict::Again([10, 0, 0, 7].into()));
        assert!(refusal(judged(&ask("db-1"), 8, Some(&token()), "h", 1)).contains("--name"));
        assert!(refusal(judged(&ask("no name"), 8, Some(&token()), "h", 1)).contains("--name"));
    }
}
