//! Long-polls a node for the plan.

use super::Agent;
use crate::{
    plan::{CLUSTER_HEADER, PLAN, Plan, TRUST_HEADER},
    requests,
};
use axum::body::Body;
use http::{Request, StatusCode, header};
use std::time::Duration;
use tokio::time::sleep;
use watchkeep_bundle::Arch;
use watchkeep_peer::host::{HostCertificates, HostClient};

pub(super) enum PlanResponse {
    /// A changed plan, with its entity tag.
    New(Plan, String),
    Unchanged,
    /// The host was deleted.
    Gone,
    /// The cluster was restored, or its CA replaced, since the host got its certificate: it would refuse the scrapes.
    Outdated,
}

impl Agent {
    /// Waits for a plan whose tag differs from `known`, for at most `limit`. Meanwhile, an exporter whose port another
    /// program has taken is moved to a new one.
    pub(super) async fn wait_for_plan(
        &mut self,
        nodes: &HostClient,
        known: &str,
        limit: Option<Duration>,
    ) -> anyhow::Result<PlanResponse> {
        let own = self.stored.certificates.as_ref();
        let mut processes = self.programs.supervisor.statuses();
        let displaced = async {
            let lost = processes.wait_for(|now| !self.displaced(now).is_empty()).await;
            lost.map(|now| self.displaced(&now))
        };
        let timed_out = async {
            match limit {
                Some(limit) => sleep(limit).await,
                None => std::future::pending().await,
            }
        };
        let names = tokio::select! {
            response = Self::request_plan(nodes, known, own) => return response,
            Ok(names) = displaced => names,
            () = timed_out => return Ok(PlanResponse::Unchanged),
        };
        self.stored.ports.retain(|name, _| !names.contains(name));
        self.run_exporters().await?;
        Ok(PlanResponse::Unchanged)
    }

    /// The node holds the request until it has a plan whose tag differs from `known`.
    async fn request_plan(
        nodes: &HostClient,
        known: &str,
        own: Option<&HostCertificates>,
    ) -> anyhow::Result<PlanResponse> {
        let mut request = Request::new(Body::empty());
        *request.uri_mut() = format!("{PLAN}?arch={}&declared=true", Arch::current()).parse()?;
        if !known.is_empty() {
            request.headers_mut().insert(header::IF_NONE_MATCH, known.parse()?);
        }
        let response = nodes.send(request).await?;
        let differs =
            |name, own: &str| response.headers().get(name).is_some_and(|theirs| theirs != own);
        if own.is_some_and(|own| {
            differs(CLUSTER_HEADER, &own.cluster_id)
                || differs(TRUST_HEADER, &HostCertificates::trust_tag(&own.ca))
        }) {
            return Ok(PlanResponse::Outdated);
        }
        match response.status() {
            StatusCode::NOT_MODIFIED => return Ok(PlanResponse::Unchanged),
            StatusCode::GONE => return Ok(PlanResponse::Gone),
            _ => {}
        }
        let tag = response.headers().get(header::ETAG).and_then(|tag| tag.to_str().ok());
        let tag = tag.unwrap_or_default().to_owned();
        Ok(PlanResponse::New(serde_json::from_slice(&requests::read(response).await?)?, tag))
    }
}
