//! The alerts of regions in the centre's list.

use super::{Acknowledged, Alert};
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use watchkeep_channel::alert::Fingerprint;
use watchkeep_health::alert::{AlertState, KnownAlert};
use watchkeep_model::{Kind, language::Language, spec::Region};
use watchkeep_region::{MissingRegion, RegionObstacle, remove_duplicates, union};
use watchkeep_scope::Projects;
use watchkeep_web::{
    deps::{Deps, off_runtime},
    error::Problem,
};

/// The region in which an alert fires.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct AlertRegion {
    pub name: String,
    /// The alert's page in the region's portal.
    pub url: String,
}

/// The alerts of the chosen regions that the client may see.
#[derive(Default)]
pub(super) struct RegionAlerts {
    pub(super) by_fingerprint: HashMap<String, Alert>,
    pub(super) missing: Vec<MissingRegion>,
}

impl RegionAlerts {
    pub(super) async fn fetch(
        deps: &Deps,
        choice: Option<&str>,
        language: Option<Language>,
    ) -> Result<Self, Problem> {
        let Some(choice) = choice else { return Ok(Self::default()) };
        let regions = chosen(deps, choice)?;
        let requests: Vec<_> =
            regions.iter().map(|(name, _)| deps.regions.alerts(name, language)).collect();
        let lists = join_all(requests).await;
        let visible = deps.visible.clone();
        off_runtime(move || {
            let mut all = Self::default();
            for ((name, portal), list) in regions.into_iter().zip(lists) {
                let items = list.items.iter().map(|it| adopt(it.get(), &name, &portal, &visible));
                all.add(&name, items, list.obstacle, &visible);
            }
            all
        })
        .await
    }

    /// An item that cannot be read makes the region's list incomplete.
    fn add(
        &mut self,
        name: &str,
        items: impl IntoIterator<Item = Option<Alert>>,
        mut obstacle: Option<RegionObstacle>,
        visible: &Projects,
    ) {
        for item in items {
            match item {
                Some(alert) if visible.holds_labels(&alert.labels) => {
                    self.by_fingerprint.insert(alert.fingerprint.clone(), alert);
                }
                Some(_) => {}
                None => obstacle = obstacle.or(Some(RegionObstacle::Lost)),
            }
        }
        self.missing
            .extend(obstacle.map(|obstacle| MissingRegion { name: name.to_owned(), obstacle }));
    }

    /// What filters and sorting read of them.
    pub(super) fn known(&self) -> Vec<KnownAlert> {
        let known = self.by_fingerprint.values().map(|alert| KnownAlert {
            fingerprint: alert.fingerprint.clone(),
            name: alert.name.clone(),
            state: AlertState::parse(&alert.state).unwrap_or_default(),
            severity: alert.severity.clone(),
            project: alert.project.clone(),
            labels: alert.labels.clone(),
            annotations: alert.annotations.clone(),
            starts_at: alert.starts_at.clone(),
            ..KnownAlert::default()
        });
        known.collect()
    }

    pub(super) fn assignees(&self) -> impl Iterator<Item = (String, Acknowledged)> {
        let alerts = self.by_fingerprint.values();
        alerts.filter_map(|it| Some((it.fingerprint.clone(), it.acknowledged.clone()?)))
    }
}

/// The name and portal of each.
fn chosen(deps: &Deps, choice: &str) -> Result<Vec<(String, String)>, Problem> {
    let state = deps.unconfined_state();
    if choice != union::ALL && state.get(Kind::Region, choice).is_none() {
        return Err(Problem::missing(format!("region {choice}")));
    }
    let names = state.of(Kind::Region).map(|it| it.name.as_str());
    let mut names = names.filter(|name| choice == union::ALL || choice == *name).collect();
    remove_duplicates(&mut names, &deps.regions.observations());
    let regions = names.into_iter().filter_map(|name| {
        let portal = deps.regions.portal(name, state.spec::<Region>(name)?);
        Some((name.to_owned(), portal))
    });
    Ok(regions.collect())
}

/// An item of a region's list as the centre shows it; `None` if it is not an alert.
fn adopt(item: &str, region: &str, portal: &str, visible: &Projects) -> Option<Alert> {
    let mut alert: Alert = serde_json::from_str(item).ok()?;
    let fingerprint: Fingerprint = alert.fingerprint.parse().ok()?;
    // The same alert may fire here, and must not be acknowledged in its place.
    alert.fingerprint = format!("{region}/{fingerprint}");
    let url = format!("{portal}/alerts/{fingerprint}");
    alert.region = Some(AlertRegion { name: region.to_owned(), url });
    alert.monitor = None;
    alert.labels = std::mem::take(&mut alert.labels)
        .into_iter()
        .map(|(name, value)| (union::exported(&name).unwrap_or(name), value))
        .chain([(union::LABEL.to_owned(), region.to_owned())])
        .collect();
    // The region does not say whose maintenance it is.
    if let Some(maintenance) = alert.maintenance.as_mut().filter(|_| !visible.is_all()) {
        maintenance.title.clear();
    }
    Some(alert)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn listed(item: &str, project: &str) -> RegionAlerts {
        let mut all = RegionAlerts::default();
        let visible = Projects::only([project]);
        all.add("eu", [adopt(item, "eu", "https://eu", &visible)], None, &visible);
        all
    }

    #[test]
    fn a_region_with_an_unreadable_alert_is_named() {
        assert_eq!(listed("{}", "shop").missing[0].name, "eu");
    }

    #[test]
    fn an_alert_gets_its_region_and_a_link_and_stays_within_its_project() {
        let item = json!({"fingerprint": "875cf4a25197f6e4", "name": "Down", "state": "silenced",
            "severity": "", "project": "shop", "labels": {"project": "shop", "region": "aws"},
            "annotations": {}, "starts_at": "", "updated_at": "", "generator_url": "",
            "receivers": [], "silenced_by": [], "inhibited_by": [], "receipts": [],
            "maintenance": {"title": "The bank moves", "until": ""}});
        let seen_by =
            |project: &str| listed(&item.to_string(), project).by_fingerprint.into_values().next();
        assert_eq!(seen_by("bank"), None);
        let alert = seen_by("shop").unwrap();
        let labels = json!({"exported_region": "aws", "project": "shop", "region": "eu"});
        assert_eq!(json!(alert.labels), labels);
        assert_eq!(alert.fingerprint, "eu/875cf4a25197f6e4");
        assert_eq!(alert.region.unwrap().url, "https://eu/alerts/875cf4a25197f6e4");
        assert_eq!(alert.maintenance.unwrap().title, "");
    }
}
