//! All alerts of a region. They are fetched only while a client lists them, and shared between clients.

use super::{client::RegionClient, obstacle::RegionObstacle, watch::Regions};
use futures_util::future::BoxFuture;
use serde::Deserialize;
use serde_json::value::RawValue;
use std::{collections::HashMap, sync::Arc, time::Duration};
use tokio::{
    sync::Mutex,
    time::{Instant, timeout},
};
use watchkeep_model::language::Language;

const PAGE_SIZE: usize = 500;
/// A region lists the most urgent ones first.
const MAX_ALERTS: usize = 5000;
const TIMEOUT: Duration = Duration::from_secs(5);
const MAX_AGE: Duration = Duration::from_secs(5);

/// The alerts of all projects, as the region's API returns them.
#[derive(Debug, Default)]
pub struct AlertList {
    /// As text, since parsed JSON takes many times the memory.
    pub items: Vec<Box<RawValue>>,
    /// Why there may be more.
    pub obstacle: Option<RegionObstacle>,
}

pub(super) type Cache = Mutex<HashMap<Option<Language>, (Instant, Arc<AlertList>)>>;

#[derive(Deserialize)]
struct Page {
    items: Vec<Box<RawValue>>,
    next: Option<String>,
}

impl Regions {
    pub fn alerts<'a>(
        &'a self,
        name: &'a str,
        language: Option<Language>,
    ) -> BoxFuture<'a, Arc<AlertList>> {
        Box::pin(async move {
            let client = self.client(&self.store.state(), name);
            let obstacle = match client {
                Ok(_) if self.is_unreachable(name) => RegionObstacle::Lost,
                Ok((_, client)) => return cached(&client, language, self.obstacle(name)).await,
                Err(error) => error.into(),
            };
            Arc::new(AlertList { items: Vec::new(), obstacle: Some(obstacle) })
        })
    }
}

/// `polled` is the obstacle of the last poll. A confined token gets a partial list without an error.
pub(super) async fn cached(
    client: &RegionClient,
    language: Option<Language>,
    polled: Option<RegionObstacle>,
) -> Arc<AlertList> {
    let mut cache = client.alerts.lock().await;
    cache.retain(|_, (fetched, _)| fetched.elapsed() < MAX_AGE);
    if let Some((_, list)) = cache.get(&language) {
        return Arc::clone(list);
    }
    let mut items = Vec::new();
    let result = timeout(TIMEOUT, fetch(client, language, &mut items)).await;
    let confined = polled.filter(|it| *it == RegionObstacle::Confined);
    let obstacle = result.unwrap_or(Err(RegionObstacle::Slow)).err().or(confined);
    let list = Arc::new(AlertList { items, obstacle });
    cache.insert(language, (Instant::now(), Arc::clone(&list)));
    list
}

async fn fetch(
    client: &RegionClient,
    language: Option<Language>,
    items: &mut Vec<Box<RawValue>>,
) -> Result<(), RegionObstacle> {
    for offset in (0..MAX_ALERTS).step_by(PAGE_SIZE) {
        let query = format!("limit={PAGE_SIZE}&offset={offset}");
        let page: Page = client.read_in(language, "/api/v1/alerts", &query).await?;
        items.extend(page.items.into_iter().take(PAGE_SIZE));
        if page.next.is_none() {
            return Ok(());
        }
    }
    Err(RegionObstacle::TooLarge)
}
