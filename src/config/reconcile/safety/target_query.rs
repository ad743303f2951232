//! Queries one Prometheus for the health of its targets, now and just before a revision.

use super::{
    Fleet,
    failed_targets::{Baseline, Health, Id, Now},
};
use std::{collections::BTreeSet, time::Duration};
use watchkeep_model::{NodeId, label::Labels, shard::Shard};
use watchkeep_observe::prometheus::{
    self, ACTIVE_TARGETS, QueryRequest, QueryResult, Scalar, Series, Target, TargetList,
};

/// For one request.
const TIMEOUT: Duration = Duration::from_secs(5);
/// With more jobs than this, all targets are read in one request instead of one for each job.
const MAX_SEPARATE_JOBS: usize = 20;

/// One Prometheus.
pub(super) struct Prometheus<'a> {
    pub(super) fleet: &'a dyn Fleet,
    /// Where it runs.
    pub(super) node: NodeId,
    /// The shard that it scrapes.
    pub(super) shard: Shard,
}

impl Prometheus<'_> {
    /// Its own clock, in seconds.
    pub(super) async fn time(&self) -> Result<f64, String> {
        Ok(self.query::<Scalar>("time()").await?.result.value)
    }

    /// The targets of `jobs` as they were at `at`, in seconds of its clock. This reads stored samples, so
    /// it works after the revision, and can be repeated.
    pub(super) async fn baseline(&self, jobs: &[&str], at: f64) -> Result<Baseline, String> {
        let query = format!("up{{job=~\"{}\"}} @ {at:.3}", alternatives(jobs));
        let response: QueryResult = self.query(&query).await?;
        let mut baseline = Baseline::default();
        for sample in response.result {
            let id = id(&sample.metric);
            if sample.count() == 1 {
                baseline.healthy.insert(id.clone());
            }
            baseline.known.insert(id);
        }
        Ok(baseline)
    }

    /// The current health of the targets of `jobs`, from its target list.
    pub(super) async fn now(&self, jobs: &[&str]) -> Result<Now, String> {
        let mut now = Now::new();
        let is_separate = jobs.len() <= MAX_SEPARATE_JOBS;
        let pools: Vec<String> = match is_separate {
            true => jobs.iter().map(|job| format!("&scrapePool={job}")).collect(),
            false => vec![String::new()],
        };
        for pool in pools {
            let response: TargetList = self.get(format!("{ACTIVE_TARGETS}{pool}")).await?;
            if is_separate && response.active_targets.is_empty() {
                // Its targets may be in separate pools, one for each project.
                return self.all_now().await;
            }
            now.extend(response.active_targets.into_iter().map(id_and_health));
        }
        Ok(now)
    }

    /// The health of all its targets. A Prometheus lists none for some seconds after its start.
    pub(super) async fn all_now(&self) -> Result<Now, String> {
        let response: TargetList = self.get(ACTIVE_TARGETS.to_owned()).await?;
        let now: Now = response.active_targets.into_iter().map(id_and_health).collect();
        if now.is_empty() { Err("it has no targets yet".to_owned()) } else { Ok(now) }
    }

    /// How many targets of all other jobs were up at `at`, and how many of those are not now.
    pub(super) async fn others(&self, jobs: &[&str], at: f64) -> Result<(usize, usize), String> {
        let others = format!("up{{job!~\"{}\"}}", alternatives(jobs));
        let before = format!("({others} @ {at:.3} == 1)");
        let lost = format!("{before} unless on (job, instance) ({others} == 1)");
        Ok((self.count(&before).await?, self.count(&lost).await?))
    }

    async fn count(&self, expression: &str) -> Result<usize, String> {
        let response: QueryResult = self.query(&format!("count({expression})")).await?;
        Ok(response.result.first().map_or(0, Series::count))
    }

    async fn query<T: serde::de::DeserializeOwned>(&self, query: &str) -> Result<T, String> {
        self.get(QueryRequest::instant(query).url()).await
    }

    async fn get<T: serde::de::DeserializeOwned>(&self, path: String) -> Result<T, String> {
        let request = self.fleet.get(self.node, self.shard, path);
        let response = tokio::time::timeout(TIMEOUT, request).await;
        let body = response.map_err(|_| "no answer in time".to_owned())?;
        let body = body.map_err(|error| error.to_string())?;
        prometheus::parse(&body).map_err(|error| error.to_string())
    }
}

fn id_and_health(target: Target) -> (Id, Health) {
    (id(&target.labels), target.health)
}

fn id(labels: &Labels) -> Id {
    ["job", "instance"].map(|name| labels.get(name).cloned().unwrap_or_default()).into()
}

/// A pattern that matches exactly these names; the only special character in a name is the dot.
fn alternatives(jobs: &[&str]) -> String {
    let names: BTreeSet<String> = jobs.iter().map(|job| job.replace('.', "\\\\.")).collect();
    names.into_iter().collect::<Vec<_>>().join("|")
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::future::BoxFuture;
    use std::sync::Mutex;
    use tokio::sync::watch;
    use watchkeep_base::http_client::RequestError;

    #[tokio::test]
    async fn a_prometheus_that_has_just_started_has_lost_no_targets() {
        let responses = vec![("targets", r#"{"status":"success","data":{"activeTargets":[]}}"#)];
        let fleet = Scripted { responses, requests: Mutex::default() };
        let prometheus = Prometheus { fleet: &fleet, node: NodeId(1), shard: Shard::FIRST };
        assert!(prometheus.now(&["web"]).await.is_err());
    }

    /// Responds with the first body whose pattern is in the path.
    struct Scripted {
        responses: Vec<(&'static str, &'static str)>,
        requests: Mutex<Vec<String>>,
    }

    impl Fleet for Scripted {
        fn nodes(&self) -> Vec<super::super::NodeObservation> {
            Vec::new()
        }

        fn changed(&self) -> watch::Receiver<u64> {
            watch::channel(0).1
        }

        fn get(
            &self,
            _: NodeId,
            _: Shard,
            path: String,
        ) -> BoxFuture<'_, Result<bytes::Bytes, RequestError>> {
            let found = self.responses.iter().find(|(part, _)| path.contains(part));
            self.requests.lock().unwrap().push(path.clone());
            let response =
                found.map(|(_, body)| (*body).into()).ok_or_else(|| RequestError::new(path));
            Box::pin(async move { response })
        }
    }

    #[tokio::test]
    async fn past_and_present_are_read_under_the_same_names() {
        let fleet = Scripted {
            responses: vec![
                (
                    "query=up",
                    r#"{"status":"success","data":{"resultType":"vector","result":[
                    {"metric":{"__name__":"up","job":"a.b","instance":"x:1","zone":"1"},"value":[1,"1"]},
                    {"metric":{"job":"a.b","instance":"y:1"},"value":[1,"0"]}]}}"#,
                ),
                (
                    "targets",
                    r#"{"status":"success","data":{"activeTargets":[
                    {"labels":{"instance":"x:1","job":"a.b"},"health":"down","scrapePool":"a.b"},
                    {"labels":{"instance":"z:1","job":"a.b"},"health":"unknown"}]}}"#,
                ),
                (
                    "time",
                    r#"{"status":"success","data":{"resultType":"scalar","result":[7.5,"7.5"]}}"#,
                ),
                ("count", r#"{"status":"success","data":{"resultType":"vector","result":[]}}"#),
            ],
            requests: Mutex::default(),
        };
        let prometheus = Prometheus { fleet: &fleet, node: NodeId(1), shard: Shard::FIRST };
        let id = |instance: &str| ("a.b".to_owned(), instance.to_owned());
        let baseline = prometheus.baseline(&["a.b"], 12.5).await.unwrap();
        assert_eq!((baseline.known.len(), baseline.healthy), (2, [id("x:1")].into()));
        let now = prometheus.now(&["a.b"]).await.unwrap();
        assert_eq!((now[&id("x:1")], now[&id("z:1")]), (Health::Down, Health::Unknown));
        assert_eq!(prometheus.time().await, Ok(7.5));
        assert_eq!(prometheus.others(&["a.b"], 1.0).await, Ok((0, 0)));
        let first = fleet.requests.lock().unwrap()[0].clone();
        let query = percent_encoding::percent_decode_str(&first).decode_utf8_lossy();
        assert!(query.ends_with(r#"query=up{job=~"a\\.b"} @ 12.500"#), "{query}");
    }

    #[tokio::test]
    async fn a_job_whose_targets_are_in_pools_of_their_own_is_found_among_all() {
        let fleet = Scripted {
            responses: vec![
                ("scrapePool=web", r#"{"status":"success","data":{"activeTargets":[]}}"#),
                (
                    "targets",
                    r#"{"status":"success","data":{"activeTargets":[
                    {"labels":{"instance":"x:1","job":"web"},"health":"up","scrapePool":"web@shop"}]}}"#,
                ),
            ],
            requests: Mutex::default(),
        };
        let prometheus = Prometheus { fleet: &fleet, node: NodeId(1), shard: Shard::FIRST };
        let now = prometheus.now(&["web"]).await.unwrap();
        assert_eq!(now[&("web".to_owned(), "x:1".to_owned())], Health::Up);
    }
}
