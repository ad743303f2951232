//! Reads one side of the comparison through Prometheus' HTTP API.

use crate::{client::Client, exit::Stop};
use anyhow::{Context as _, anyhow};
use reqwest::{Method, RequestBuilder, Response, StatusCode, Url, header};
use serde::{Deserialize, de::DeserializeOwned};
use std::{path::Path, time::Duration};
use watchkeep_base::{basic_auth, http_client, redact::Secret, text_file};
use watchkeep_model::label::Labels;

/// Each server is told to give up a query after this time.
const QUERY_TIMEOUT: &str = "20s";
const TIMEOUT: Duration = Duration::from_secs(60);
/// The list of 20,000 targets has about 30 MB.
const MAX_RESPONSE_BYTES: usize = 256 << 20;

pub(in crate::import) enum Server {
    Old { http: reqwest::Client, base: String, login: Option<header::HeaderValue> },
    Cluster(Client),
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Target {
    pub(super) labels: Labels,
    pub(super) scrape_url: String,
    /// `up`, `down` or `unknown`
    pub(super) health: String,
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
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct Alert {
    pub(super) labels: Labels,
    /// `pending` or `firing`
    pub(super) state: String,
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct Sample {
    pub(super) metric: Labels,
    value: (f64, String),
}

impl Sample {
    pub(super) fn value(&self) -> f64 {
        self.value.1.parse().unwrap_or(f64::NAN)
    }
}

#[derive(Deserialize)]
struct Envelope<T> {
    data: T,
}

impl Server {
    pub(in crate::import) fn old(
        url: &str,
        login_file: Option<&Path>,
        ca: Option<&Path>,
    ) -> Result<Self, Stop> {
        let usage = |text: &str| Stop::Usage(format!("--compare: {text}"));
        let url = Url::parse(url).ok().filter(|it| matches!(it.scheme(), "http" | "https"));
        let url = url.ok_or_else(|| usage("write the address like http://old:9090"))?;
        if !url.username().is_empty() || url.password().is_some() {
            return Err(usage("put the login into a file, and name it with --compare-login-file"));
        }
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
        let configure = |builder: reqwest::ClientBuilder| builder.no_proxy().timeout(TIMEOUT);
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
        #[derive(Deserialize)]
        struct Group {
            rules: Vec<Rule>,
        }
        #[derive(Deserialize)]
        struct Groups {
            groups: Vec<Group>,
        }
        let all: Groups = self.read(Method::GET, "rules", |it| it).await?;
        Ok(all.groups.into_iter().flat_map(|group| group.rules).collect())
    }

    pub(super) async fn query(&self, query: &str) -> Result<Vec<Sample>, Stop> {
        #[derive(Deserialize)]
        struct Vector {
            result: Vec<Sample>,
        }
        let form = [("query", query), ("timeout", QUERY_TIMEOUT)];
        let vector: Vector = self.read(Method::POST, "query", |it| it.form(&form)).await?;
        Ok(vector.result)
    }

    async fn read<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        fill: impl Fn(RequestBuilder) -> RequestBuilder,
    ) -> Result<T, Stop> {
        let (name, response) = match self {
            Self::Cluster(client) => (
                "the cluster",
                client.send(method, &format!("/prometheus/api/v1/{path}"), fill).await?,
            ),
            Self::Old { http, base, login } => {
                let headers = login.iter().map(|it| (header::AUTHORIZATION, it.clone())).collect();
                let request =
                    fill(http.request(method, format!("{base}/api/v1/{path}")).headers(headers));
                let no_response = |error: reqwest::Error| {
                    anyhow!("{base} does not respond: {}", anyhow!(error).root_cause())
                };
                (base.as_str(), request.send().await.map_err(no_response)?)
            }
        };
        let status = response.status();
        if matches!(status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN) {
            return Err(anyhow!(
                "{name} responds with {status}: give a login with --compare-login-file"
            )
            .into());
        }
        let body = bounded(response)
            .await
            .with_context(|| format!("the response of {name} cannot be read"))?;
        if let Ok(Envelope { data }) = serde_json::from_slice(&body) {
            return Ok(data);
        }
        let error = serde_json::from_slice::<serde_json::Value>(&body).ok();
        Err(match error.as_ref().and_then(|it| it["error"].as_str()) {
            Some(error) => anyhow!("{error}"),
            None => anyhow!("{name} responds with {status}, and not as a Prometheus: is the address right, with its path?"),
        }
        .into())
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
