//! A small client for the programs on our own loopback addresses: plain HTTP, no proxy, no
//! redirects, short time-outs.

use http::{HeaderValue, header::AUTHORIZATION};
use std::time::Duration;
use watchkeep_base::http_client;

/// Client shared by probes and reloads.
#[derive(Debug, Clone)]
pub struct LocalHttp {
    client: reqwest::Client,
}

/// Why a request to a local program failed.
#[derive(Debug, thiserror::Error)]
pub enum LocalError {
    #[error("{url} does not answer")]
    NoResponse { url: String, source: reqwest::Error },
    /// The status is not 2xx.
    #[error("{url} answered {status}: {body}")]
    Status {
        url: String,
        status: u16,
        /// Cut to 2,048 characters.
        body: String,
    },
}

impl LocalHttp {
    /// A client whose requests take at most `timeout` and carry `authorization`.
    ///
    /// # Errors
    /// The client rejects a setting, which would be a bug.
    pub fn new(
        timeout: Duration,
        authorization: Option<HeaderValue>,
    ) -> Result<Self, reqwest::Error> {
        let header = authorization.map(|value| (AUTHORIZATION, value));
        let client = http_client::local_builder()
            .default_headers(header.into_iter().collect())
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .connect_timeout(Duration::from_secs(2))
            .timeout(timeout)
            .pool_max_idle_per_host(2)
            .build()?;
        Ok(Self { client })
    }

    /// Sends a `GET`, and returns the body of a 2xx response.
    pub async fn get(&self, url: &str) -> Result<String, LocalError> {
        self.send(self.client.get(url), url).await
    }

    /// Sends a `POST` without a body, and returns the body of a 2xx response.
    pub async fn post(&self, url: &str) -> Result<String, LocalError> {
        self.send(self.client.post(url), url).await
    }

    /// Like [`Self::post`], with its own `timeout` for slow requests.
    pub async fn post_within(&self, url: &str, timeout: Duration) -> Result<String, LocalError> {
        self.send(self.client.post(url).timeout(timeout), url).await
    }

    /// Sends a `POST` with a JSON body, and returns the body of a 2xx response.
    pub async fn post_json(
        &self,
        url: &str,
        body: &impl serde::Serialize,
    ) -> Result<String, LocalError> {
        self.send(self.client.post(url).json(body), url).await
    }

    async fn send(
        &self,
        request: reqwest::RequestBuilder,
        url: &str,
    ) -> Result<String, LocalError> {
        let no_response = |source| LocalError::NoResponse { url: url.to_owned(), source };
        let response = request.send().await.map_err(no_response)?;
        let status = response.status();
        let body = response.text().await.map_err(no_response)?;
        if status.is_success() {
            return Ok(body);
        }
        let body = body.chars().take(2048).collect();
        Err(LocalError::Status { url: url.to_owned(), status: status.as_u16(), body })
    }
}
