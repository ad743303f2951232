//! The question for the plan, which a node holds back until there is another one.

use super::Agent;
use crate::{
    plan::{CLUSTER_HEADER, PLAN, Plan, TRUST_HEADER},
    talk,
};
use axum::body::Body;
use http::{Request, StatusCode, header};
use std::time::Duration;
use tokio::time::sleep;
use watchkeep_bundle::Arch;
use watchkeep_peer::host::{HostCertificates, HostClient};

/// What a node says to the question for the plan.
pub(super) enum PlanAnswer {
    /// With the tag by which that node knows it.
    New(Plan, String),
    Unchanged,
    /// The host is not declared any more.
    Gone,
    /// The cluster was restored, or its CA replaced, since the host got its certificate: it would refuse the scrapes.
    Outdated,
}

impl Agent {
    /// What a node says once it has another plan than the one `known`, or after `patience`. An exporter that
    /// loses its port to somebody else moves to another one meanwhile.
    pub(super) async fn wait_for_plan(
        &mut self,
        nodes: &HostClient,
        known: &str,
        patience: Option<Duration>,
    ) -> anyhow::Result<PlanAnswer> {
        let own = self.kept.papers.as_ref();
        let mut processes = self.programs.supervisor.statuses();
        let displaced = async {
            let lost = processes.wait_for(|now| !self.displaced(now).is_empty()).await;
            lost.map(|now| self.displaced(&now))
        };
        let over = async {
            match patience {
                Some(patience) => sleep(patience).await,
                None => std::future::pending().await,
            }
        };
        let names = tokio::select! {
            answer = Self::ask(nodes, known, own) => return answer,
            Ok(names) = displaced => names,
            () = over => return Ok(PlanAnswer::Unchanged),
        };
        self.kept.ports.retain(|name, _| !names.contains(name));
        self.run_exporters().await?;
        Ok(PlanAnswer::Unchanged)
    }

    /// Asks for a plan that is another than the one `known`; held back until there is one.
    async fn ask(
        nodes: &HostClient,
        known: &str,
        own: Option<&HostCertificates>,
    ) -> anyhow::Result<PlanAnswer> {
        let mut request = Request::new(Body::empty());
        *request.uri_mut() = format!("{PLAN}?arch={}&declared=true", Arch::current()).parse()?;
        if !known.is_empty() {
            request.headers_mut().insert(header::IF_NONE_MATCH, known.parse()?);
        }
        let answer = nodes.send(request).await.map_err(anyhow::Error::msg)?;
        let differs =
            |name, own: &str| answer.headers().get(name).is_some_and(|theirs| theirs != own);
        if own.is_some_and(|own| {
            differs(CLUSTER_HEADER, &own.cluster_id)
                || differs(TRUST_HEADER, &HostCertificates::trust_tag(&own.ca))
        }) {
            return Ok(PlanAnswer::Outdated);
        }
        match answer.status() {
            StatusCode::NOT_MODIFIED => return Ok(PlanAnswer::Unchanged),
            StatusCode::GONE => return Ok(PlanAnswer::Gone),
            _ => {}
        }
        let tag = answer.headers().get(header::ETAG).and_then(|tag| tag.to_str().ok());
        let tag = tag.unwrap_or_default().to_owned();
        Ok(PlanAnswer::New(serde_json::from_slice(&talk::read(answer).await?)?, tag))
    }
}
