//! Has the nodes try the login of a service, as a part of its dry run.

use super::pack_list::objects_of;
use futures_util::future::join_all;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use reqwest::Url;
use serde::{Deserialize, Serialize};
use watchkeep_admission::Outcome;
use watchkeep_base::redact::Secret;
use watchkeep_egress::outgoing::{ConnectError, Guard};
use watchkeep_model::{
    Kind, Name,
    address_login::Login,
    shard::Shard,
    spec::{Exporter, RemoteTargets},
    trial::{Trial, TrialResult},
};
use watchkeep_pack::Pack;
use watchkeep_render::Placement;
use watchkeep_web::{deps::Deps, open::Open};

/// One node's attempt to log in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct LoginTrial {
    pub node: String,
    /// `up`, `partial` (up, but with an error), `failed` or `untried`.
    #[schema(value_type = String)]
    pub finding: Open<LoginFinding>,
    /// The exporter's own words, or why it was not run.
    pub detail: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LoginFinding {
    Up,
    Partial,
    Failed,
    Untried,
}

impl LoginTrial {
    fn new(node: String, result: TrialResult) -> Self {
        let (finding, detail) = match result {
            TrialResult::Up => (LoginFinding::Up, String::new()),
            TrialResult::Partial(detail) => (LoginFinding::Partial, detail),
            TrialResult::Failed(detail) => (LoginFinding::Failed, detail),
            TrialResult::Untried(detail) => (LoginFinding::Untried, detail),
        };
        Self { node, finding: finding.into(), detail }
    }
}

/// `dry_run` has shown that the client may declare this exporter, and send its secrets to this address. `None` if the
/// change would be refused, or the exporter does not run on the nodes.
pub(super) async fn run(
    deps: &Deps,
    (pack, service): (&Pack, &Name),
    dry_run: &Outcome,
    new_secrets: &[(Name, Secret<String>)],
) -> Option<Vec<LoginTrial>> {
    let state = dry_run.plan.errors.is_empty().then_some(&dry_run.plan.candidate)?;
    let objects = objects_of(state, pack, service.as_str());
    let object = objects.iter().find(|it| it.kind == Kind::Exporter)?;
    let is_authorized = dry_run.plan.objects.iter().any(|it| it.key == object.key());
    let exporter = object.spec::<Exporter>().filter(|it| it.central && is_authorized)?;
    let address = pack.address(&pack.stored_form(service.as_str(), &objects).values)?;
    let trial = trial(deps, pack, exporter, new_secrets);
    let placement = Placement::of(state);
    let nodes: Vec<_> =
        state.members.values().filter(|it| placement.has(it.id, Shard::FIRST)).collect();
    let results = if let Some(obstacle) = obstacle(deps, &address).await {
        vec![obstacle; nodes.len()]
    } else {
        let trials: Vec<_> = nodes.iter().map(|it| (deps.run_trial)(it.id, &trial)).collect();
        join_all(trials).await
    };
    Some(
        nodes
            .iter()
            .zip(results)
            .map(|(node, it)| LoginTrial::new(node.name.clone(), it))
            .collect(),
    )
}

fn trial(
    deps: &Deps,
    pack: &Pack,
    exporter: &Exporter,
    new_secrets: &[(Name, Secret<String>)],
) -> Trial {
    let in_addresses = exporter.settings().flat_map(Login::all).filter_map(|it| it.secret());
    let names = exporter.secrets.iter().map(|it| it.secret.clone());
    let secrets = names.chain(in_addresses.map(|it| it.to_string())).filter_map(|secret| {
        let new = new_secrets.iter().find(|(name, _)| name.as_str() == secret);
        let value =
            new.map(|(_, value)| value.clone()).or_else(|| (deps.secret_value)(&secret).ok())?;
        Some((secret, value))
    });
    Trial {
        exporter: exporter.clone(),
        secrets: secrets.collect(),
        up_metric: pack.monitor.up.clone(),
        query: exporter.asks.as_ref().map(query).unwrap_or_default(),
    }
}

fn query(remote: &RemoteTargets) -> String {
    let params = remote.params.iter().map(|(name, value)| (name.as_str(), value));
    let pairs = params.chain(remote.targets.first().map(|it| ("target", it)));
    let pairs = pairs
        .map(|(name, value)| format!("{name}={}", utf8_percent_encode(value, NON_ALPHANUMERIC)));
    pairs.collect::<Vec<_>>().join("&")
}

/// As with a website, an address that the egress guard blocks can be monitored, but not tried.
async fn obstacle(deps: &Deps, address: &str) -> Option<TrialResult> {
    let Some((host, port)) = endpoint(address) else {
        return Some(TrialResult::Untried("the address is not that of one machine".to_owned()));
    };
    let guard = Guard::of(&deps.unconfined_state());
    Some(match guard.addresses(&deps.lookup, &host, port).await.err()? {
        ConnectError::Refused(blocked) => TrialResult::Untried(blocked.to_string()),
        ConnectError::Unresolved(error) => TrialResult::Failed(error.to_string()),
    })
}

/// `None` for a socket, a list of servers, or a name that stands for one, as in `mongodb+srv://`.
fn endpoint(address: &str) -> Option<(String, u16)> {
    let scheme = if address.contains("://") { "" } else { "tcp://" };
    let url =
        Url::parse(&format!("{scheme}{address}")).ok().filter(|it| !it.scheme().contains('+'))?;
    let host = url.host_str().filter(|it| !it.is_empty() && !it.contains(','))?;
    Some((host.to_owned(), url.port_or_known_default().unwrap_or_default()))
}
