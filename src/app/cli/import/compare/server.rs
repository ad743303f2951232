//! Reads one side of the comparison through the HTTP APIs.

use crate::{api, client::Client, exit::Stop};
use anyhow::{Context as _, anyhow};
use reqwest::{Method, RequestBuilder, Response, StatusCode, Url, header};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::Value;
use std::{path::Path, time::Duration};
use watchkeep_base::{basic_auth, http_client, redact::Secret, text_file};
use watchkeep_model::{Kind, Resource, cluster::DeclaredState, label::Labels, resource::Declared};
use watchkeep_observe::prometheus::{Health, QueryResult, Series};

/// Each server is told to give up a query after this time.
const QUERY_TIMEOUT: &str = "20s";
const TIMEOUT: Duration = Duration::from_secs(60);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The list of 20,000 targets has about 30 MB.
const MAX_RESPONSE_BYTES: usize = 256 << 20;

pub(super) enum Server {
    Old { http: reqwest::Client, base: String, login: Option<header::HeaderValue> },
    Cluster(Client),
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Target {
    pub(super) labels: Labels,
    pub(super) scrape_url: String,
    pub(super) scrape_interval: String,
    pub(super) health: Health,
    pub(super) last_error: String,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Rule {
    pub(super) name: String,
    pub(super) query: String,
    pub(super) labels: Labels,
    /// `ok`, `err` or `unknown`
    pub(super) health: String,
    pub(super) last_error: String,
    pub(super) alerts: Vec<Alert>,
    /// `for`, in seconds. Recording rules have none.
    pub(super) duration: Option<f64>,
    pub(super) keep_firing_for: Option<f64>,
    #[serde(skip)]
    pub(super) group: String,
    /// That of its group, in seconds.
    #[serde(skip)]
    pub(super) interval: f64,
    /// That of its group; 0 is none.
    #[serde(skip)]
    pub(super) limit: i64,
}

impl Rule {
    pub(super) fn subject(&self) -> String {
        format!("rule {}", self.name)
    }

    pub(super) const fn is_alert(&self) -> bool {
        self.duration.is_some()
    }
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct Alert {
    pub(super) labels: Labels,
    /// `pending` or `firing`
    pub(super) state: String,
}

impl Server {
    pub(super) fn old(
        url: &Url,
        login_file: Option<&Path>,
        ca: Option<&Path>,
    ) -> Result<Self, Stop> {
        let usage = |text: &str| Stop::Usage(format!("--compare: {text}"));
        let read = |path: &Path| {
            text_file::read(path).with_context(|| format!("cannot read {}", path.display()))
        };
        let login = |text: String| match text.trim().split_once(':') {
            Some((user, password)) => basic_auth::header(user, &Secret::new(password.to_owned())),
            None => basic_auth::token(&Secret::new(text.trim().to_owned())),
        };
        let login = login_file.map(read).transpose()?.map(login);
        let login =
            login.map(|it| it.ok_or_else(|| usage("the login must be one line"))).transpose()?;
        let configure = |builder: reqwest::ClientBuilder| {
            builder.no_proxy().timeout(TIMEOUT).connect_timeout(CONNECT_TIMEOUT)
        };
        let http = match ca.map(read).transpose()? {
            Some(pem) => configure(http_client::with_tls(
                http_client::config_for(&pem).context("--compare-ca")?,
            ))
            .build()?,
            None => http_client::build(configure)?,
        };
        Ok(Self::Old { http, base: url.as_str().trim_end_matches('/').to_owned(), login })
    }

    pub(super) async fn targets(&self) -> Result<Vec<Target>, Stop> {
        #[derive(Deserialize)]
        #[serde(rename_all = "camelCase")]
        struct Targets {
            active_targets: Vec<Target>,
        }
        let targets: Targets =
            self.read(Method::GET, "targets", |it| it.query(&[("state", "active")])).await?;
        Ok(targets.active_targets)
    }

    pub(super) async fn rules(&self) -> Result<Vec<Rule>, Stop> {
        #[derive(Default, Deserialize)]
        #[serde(default)]
        struct Group {
            name: String,
            interval: f64,
            limit: i64,
            rules: Vec<Rule>,
        }
        #[derive(Deserialize)]
        struct Groups {
            groups: Vec<Group>,
        }
        let all: Groups = self.read(Method::GET, "rules", |it| it).await?;
        let of_group = |Group { name, interval, limit, rules }| {
            rules.into_iter().map(move |rule| Rule { group: name.clone(), interval, limit, ..rule })
        };
        Ok(all.groups.into_iter().flat_map(of_group).collect())
    }

    pub(super) async fn query(&self, query: &str) -> Result<Vec<Series>, Stop> {
        let form = [("query", query), ("timeout", QUERY_TIMEOUT)];
        let vector: QueryResult = self.read(Method::POST, "query", |it| it.form(&form)).await?;
        Ok(vector.result)
    }

    /// The number of series that a query returns.
    pub(super) async fn count(&self, query: &str) -> Result<f64, Stop> {
        // The line break ends a comment.
        Ok(self
            .query(&format!("count({query}\n)"))
            .await?
            .first()
            .and_then(Series::number)
            .unwrap_or(0.0))
    }

    pub(super) async fn get(&self, path: &str) -> Result<Value, Stop> {
        self.read(Method::GET, path, |it| it).await
    }

    pub(super) async fn alertmanager<T: DeserializeOwned>(&self, path: &str) -> Result<T, Stop> {
        let program = ("an Alertmanager", "--compare-alertmanager");
        self.request(Method::GET, &format!("v2/{path}"), program, |it| it).await
    }

    async fn read<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        fill: impl Fn(RequestBuilder) -> RequestBuilder,
    ) -> Result<T, Stop> {
        let program = ("a Prometheus", "--compare");
        let envelope: api::Envelope<T> =
            self.request(method, &format!("v1/{path}"), program, fill).await?;
        Ok(envelope.data)
    }

    async fn request<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        (program, flag): (&str, &str),
        fill: impl Fn(RequestBuilder) -> RequestBuilder,
    ) -> Result<T, Stop> {
        self.fetch(method, path, flag, &fill).await?.decode(program)
    }

    /// Not generic, so that it is compiled once.
    async fn fetch(
        &self,
        method: Method,
        path: &str,
        flag: &str,
        fill: &dyn Fn(RequestBuilder) -> RequestBuilder,
    ) -> Result<Received<'_>, Stop> {
        let (name, response) = match self {
            Self::Cluster(client) => (
                "the cluster",
                client.send(method, &format!("/prometheus/api/{path}"), fill).await?,
            ),
            Self::Old { http, base, login } => {
                let headers = login.iter().map(|it| (header::AUTHORIZATION, it.clone())).collect();
                let request =
                    fill(http.request(method, format!("{base}/api/{path}")).headers(headers));
                let no_response = |error: reqwest::Error| {
                    anyhow!("{base} does not respond: {}", anyhow!(error).root_cause())
                };
                (base.as_str(), request.send().await.map_err(no_response)?)
            }
        };
        let status = response.status();
        if matches!(status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN) {
            return Err(anyhow!(
                "{name} responds with {status}: give a login with {flag}-login-file"
            )
            .into());
        }
        let body = bounded(response)
            .await
            .with_context(|| format!("the response of {name} cannot be read"))?;
        Ok(Received { name, status, body })
    }
}

struct Received<'a> {
    /// Of the server.
    name: &'a str,
    status: StatusCode,
    body: Vec<u8>,
}

impl Received<'_> {
    fn decode<T: DeserializeOwned>(self, program: &str) -> Result<T, Stop> {
        let Self { name, status, body } = self;
        if let Ok(data) = serde_json::from_slice(&body) {
            return Ok(data);
        }
        let error = serde_json::from_slice::<Value>(&body).ok();
        Err(match error.as_ref().and_then(|it| it["error"].as_str()) {
            Some(error) => anyhow!("{error}"),
            None => anyhow!("{name} responds with {status}, and not as {program}: is the address right, with its path?"),
        }
        .into())
    }
}

/// Adds the cluster's objects of these kinds to `state`.
pub(super) async fn load(
    client: &Client,
    kinds: &[Kind],
    state: &mut DeclaredState,
) -> Result<(), Stop> {
    for kind in kinds {
        for Resource { kind, name, labels, spec, .. } in client.objects(*kind).await? {
            state.suppose(&Declared { kind, name, labels, spec: (*spec).clone() });
        }
    }
    Ok(())
}

pub(super) fn reason(error: Stop) -> String {
    match error {
        Stop::Usage(text) => text,
        Stop::Failed(error) => format!("{error:#}"),
    }
}

async fn bounded(mut response: Response) -> anyhow::Result<Vec<u8>> {
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        body.extend_from_slice(&chunk);
        anyhow::ensure!(
            body.len() <= MAX_RESPONSE_BYTES,
            "it is larger than {} MiB",
            MAX_RESPONSE_BYTES >> 20
        );
    }
    Ok(body)
}
