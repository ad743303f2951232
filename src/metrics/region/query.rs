//! Queries one region through its own query API, which every release has, with or without Thanos.

use super::{client::QUERY_TIMEOUT, obstacle::RegionObstacle, watch::Regions};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{HeaderValue, Request, Response, header::CONTENT_TYPE};
use tokio::time::sleep;

/// As for the response of one of our own programs.
const MAX_RESPONSE_BYTES: usize = 64 << 20;

impl Regions {
    /// Sends a request for Prometheus' API with the region's token, so the caller must have confined it.
    pub fn query<'a>(
        &'a self,
        name: &'a str,
        request: &'a Request<Bytes>,
    ) -> BoxFuture<'a, Result<Response<Bytes>, RegionObstacle>> {
        Box::pin(async move {
            tokio::select! {
                biased;
                () = self.until_unreachable(name) => Err(RegionObstacle::Lost),
                () = sleep(QUERY_TIMEOUT) => Err(RegionObstacle::Slow),
                response = self.send_query(name, request) => response,
            }
        })
    }

    async fn send_query(
        &self,
        name: &str,
        request: &Request<Bytes>,
    ) -> Result<Response<Bytes>, RegionObstacle> {
        let (_, client) = self.client(&self.store.state(), name)?;
        let mut upstream = client.query(request).await?;
        let mut body = Vec::new();
        while let Some(part) = upstream.chunk().await.map_err(|_| RegionObstacle::Lost)? {
            if body.len() + part.len() > MAX_RESPONSE_BYTES {
                return Err(RegionObstacle::TooLarge);
            }
            body.extend_from_slice(&part);
        }
        let mut response = Response::new(Bytes::from(body));
        *response.status_mut() = upstream.status();
        response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
        Ok(response)
    }
}
