//! Decides whether a machine may enrol. Pure.

use std::net::IpAddr;
use watchkeep_model::{
    HostId, Kind, Name, UnixMs,
    cluster::DeclaredState,
    spec::Host,
    standing::{HOST_ROLE, JoinToken},
};
use watchkeep_peer::host::Enrol;

pub(super) struct Facts<'a> {
    pub(super) request: &'a Enrol,
    /// Where the connection comes from.
    pub(super) from: IpAddr,
    /// Derived from its key.
    pub(super) host: HostId,
    /// Id of the presented token, and the hash of its secret.
    pub(super) presented: (&'a str, &'a str),
    pub(super) token: Option<&'a JoinToken>,
    pub(super) state: &'a DeclaredState,
    pub(super) now: UnixMs,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) enum Verdict {
    /// Already enrolled; the machine may have missed the response.
    AlreadyEnrolled(IpAddr),
    /// With its name and the token's new state.
    Admit(Name, JoinToken),
    Refuse(String),
}

pub(super) fn check(facts: &Facts<'_>) -> Verdict {
    let token = match JoinToken::verify(facts.token, facts.presented, HOST_ROLE) {
        Ok(token) => token,
        Err(error) => return Verdict::Refuse(error.to_string()),
    };
    let agent_id = facts.host.to_string();
    let enrolled = facts.state.specs::<Host>().find(|host| host.agent == agent_id);
    let enrolled = enrolled.and_then(|host| host.address.parse().ok());
    if let Some(address) = enrolled {
        return Verdict::AlreadyEnrolled(address);
    }
    let address = facts.request.address.unwrap_or(facts.from);
    if let Err(error) = token.admits(facts.presented.0, facts.now, address, facts.from) {
        return Verdict::Refuse(error.to_string());
    }
    let Ok(name) = facts.request.name.parse::<Name>() else {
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
    Verdict::Admit(name, token)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::{fixture, resource::Resource};

    fn request(name: &str) -> Enrol {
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
            project: None,
        }
    }

    fn verdict_for(
        request: &Enrol,
        host: u128,
        token: Option<&JoinToken>,
        secret: &str,
        now: u64,
    ) -> Verdict {
        let mut state = fixture::empty();
        let enrolled = serde_json::json!({"agent": HostId(7).to_string(), "address": "10.0.0.7"});
        fixture::put(&mut state, Kind::Host, "db-1", enrolled);
        assert!(state.get(Kind::Host, "db-1").is_some_and(|it: &Resource| it.kind == Kind::Host));
        let host = HostId(host);
        let now = UnixMs(now);
        let from = [10, 0, 0, 8].into();
        check(&Facts { request, from, host, presented: ("t", secret), token, state: &state, now })
    }

    fn refusal(verdict: Verdict) -> String {
        match verdict {
            Verdict::Refuse(reason) => reason,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn a_token_is_limited_by_uses_and_expiry() {
        let request = request("db-2");
        let token = token();
        let Verdict::Admit(name, after) = verdict_for(&request, 8, Some(&token), "h", 99) else {
            panic!()
        };
        assert_eq!((name.as_str(), after.uses_left), ("db-2", Some(0)));
        assert!(refusal(verdict_for(&request, 8, Some(&after), "h", 99)).contains("used up"));
        assert!(refusal(verdict_for(&request, 8, Some(&token), "h", 100)).contains("expired"));
        assert!(
            refusal(verdict_for(&request, 8, Some(&token), "x", 99)).contains("secret is wrong")
        );
        assert!(refusal(verdict_for(&request, 8, None, "h", 99)).contains("unknown"));
        let node = JoinToken { role: "node".into(), ..token };
        assert!(refusal(verdict_for(&request, 8, Some(&node), "h", 99)).contains("for role node"));
    }

    #[test]
    fn a_token_for_certain_addresses_is_of_no_use_elsewhere() {
        let only_for = |last: u8| JoinToken { addresses: vec![[10, 0, 0, last].into()], ..token() };
        let verdict_for =
            |request: &Enrol, last| verdict_for(request, 8, Some(&only_for(last)), "h", 1);
        assert!(matches!(verdict_for(&request("db-2"), 8), Verdict::Admit(..)));
        let stolen = refusal(verdict_for(&request("db-2"), 9));
        assert!(stolen.contains("only for 10.0.0.9, not for 10.0.0.8"), "{stolen}");
        // Claiming an allowed address is not enough.
        let claimed = Enrol { address: Some([10, 0, 0, 9].into()), ..request("db-2") };
        let stolen = refusal(verdict_for(&claimed, 9));
        assert!(stolen.contains("connects from 10.0.0.8"), "{stolen}");
    }

    #[test]
    fn a_host_that_enrols_again_is_recognised_by_its_key_and_its_name_stays_taken() {
        let used = JoinToken { uses_left: Some(0), ..token() };
        let again = verdict_for(&request("renamed"), 7, Some(&used), "h", 500);
        assert_eq!(again, Verdict::AlreadyEnrolled([10, 0, 0, 7].into()));
        assert!(
            refusal(verdict_for(&request("db-1"), 8, Some(&token()), "h", 1)).contains("--name")
        );
        assert!(
            refusal(verdict_for(&request("no name"), 8, Some(&token()), "h", 1)).contains("--name")
        );
    }
}
