//! One GET for a form's *Test*, to an address that the client could also monitor.

use reqwest::{Response, Url};
use serde_json::{Value, json};
use std::time::Duration;
use watchkeep_access::Identity;
use watchkeep_admission::{
    Put, Request,
    authorize::{may_touch, plain_jobs},
};
use watchkeep_base::{error_chain::ErrorChain, http_client};
use watchkeep_egress::outgoing::Guard;
use watchkeep_model::{Kind, label::Labels, resource::Declared};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_web::{deps::Deps, error::Problem};

/// As for the prober.
const TIMEOUT: Duration = Duration::from_secs(5);
pub(crate) const MAX_BODY_BYTES: usize = 10_000_000;

pub(crate) struct TrialRequest<'a> {
    /// A URL, which may have a login.
    pub(crate) address: &'a str,
    /// Empty = any of the client's.
    pub(crate) project: &'a str,
    /// PEM; may be empty.
    pub(crate) ca: &'a str,
    pub(crate) insecure: bool,
    /// The spec of a target that would send this request, without project and address.
    pub(crate) target: Value,
}

/// Why there is no response.
pub(crate) enum Failure {
    /// Nodes may not request this address themselves.
    Blocked(String),
    Unreachable(String),
}

impl From<reqwest::Error> for Failure {
    fn from(error: reqwest::Error) -> Self {
        let text = ErrorChain(&error.without_url()).to_string();
        // What rustls makes of a response in plain HTTP.
        if text.contains("InvalidContentType") {
            return Self::Unreachable("this port does not speak HTTPS; try http://".to_owned());
        }
        let layers = ["error sending request: ", "client error (Connect): ", "tcp connect error: "];
        Self::Unreachable(layers.into_iter().fold(&*text, str::trim_start_matches).to_owned())
    }
}

impl TrialRequest<'_> {
    /// `is_repeated` says whether the target with a spec sends it already. The client may then test it, whoever declared it.
    pub(crate) async fn send(
        self,
        deps: &Deps,
        identity: &Identity,
        is_repeated: &(dyn Fn(&Value) -> bool + Sync),
    ) -> Result<Result<Response, Failure>, Problem> {
        let url =
            Url::parse(self.address).ok().filter(|it| matches!(it.scheme(), "http" | "https"));
        let url = url
            .ok_or_else(|| invalid("address", "must begin with https:// or http://".to_owned()))?;
        let state = deps.unconfined_state();
        let is_own = deps
            .state()
            .of(Kind::Target)
            .any(|it| is_repeated(&it.spec) && may_touch(&state, &it.key(), identity).is_ok());
        if !is_own {
            let mut puts = vec![self.put(deps, &url)?];
            // The first endpoint brings its job, as in the form.
            if self.target["scrape"].is_object() {
                puts.extend(plain_jobs::missing(&state, &puts));
            }
            deps.authorizer(identity).authorize(&mut Request { puts, ..Request::default() })?;
        }
        let tls = (!self.ca.trim().is_empty()).then(|| http_client::config_for(self.ca));
        let tls = tls.transpose().map_err(|error| invalid("ca", error.to_string()))?;
        let guard = Guard::of(&state);
        if let Err(blocked) = guard.check_literal_address(&url) {
            return Ok(Err(Failure::Blocked(blocked.0.to_string())));
        }
        let client = guard.client(&url, &deps.lookup, tls, |it| {
            it.timeout(TIMEOUT).danger_accept_invalid_certs(self.insecure)
        });
        Ok(async { Ok(client?.get(url).send().await?) }.await)
    }

    fn put(&self, deps: &Deps, url: &Url) -> Result<Put, Problem> {
        let first_project = || deps.state().of(Kind::Project).next().map(|it| it.name.to_string());
        let project =
            Some(self.project.to_owned()).filter(|it| !it.is_empty()).or_else(first_project);
        // The same parser as for the request decides where the login ends.
        let mut anonymous = url.clone();
        let has_login = url.password().is_some()
            && anonymous.set_password(None).and(anonymous.set_username("")).is_ok();
        let mut spec = self.target.clone();
        spec["project"] = json!(project.unwrap_or_default());
        spec["targets"] = json!([if has_login { anonymous.as_str() } else { self.address }]);
        let name = format!("trial-{:x}", watchkeep_base::unguessable::id128()).parse();
        let name = name.map_err(|error| Problem::internal(format!("{error}")))?;
        Ok(Put::new(Declared { kind: Kind::Target, name, labels: Labels::new(), spec }))
    }
}

/// Stops after [`MAX_BODY_BYTES`].
pub(crate) async fn read_body(mut response: Response) -> Result<Vec<u8>, Failure> {
    let mut body = Vec::new();
    while body.len() < MAX_BODY_BYTES
        && let Some(chunk) = response.chunk().await?
    {
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}

pub(crate) fn invalid(field: &str, message: String) -> Problem {
    Problem::invalid(vec![ProblemItem::new(field, "WK-1005", message)])
}
