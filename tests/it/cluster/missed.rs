//! Alertmanagers that know different alerts, as they do after one was cut off or restarted.

use super::*;

const ALERT: &str = "Missed";

impl Promises {
    /// The Alertmanager that notifies last knows only one of a group's two alerts. When that one ends, it reports
    /// that nothing fires.
    pub(super) async fn an_alertmanager_that_missed_a_beginning_does_not_swallow_the_end(&self) {
        let last =
            eventually("an Alertmanager that is third in turn", TIMEOUT, || self.last()).await;
        let others: Vec<usize> = (1..=3).filter(|n| *n != last).collect();
        let began = jiff::Timestamp::now();
        let alert = |of: &str, ended: Option<jiff::Timestamp>| {
            let ends = ended.unwrap_or(began + 5 * TIMEOUT);
            json!({"labels": {"alertname": ALERT, "project": "web-shop", "severity": "info", "of": of},
                   "startsAt": began.to_string(), "endsAt": ends.to_string()})
        };
        eventually("both beginnings to be told", TIMEOUT, || async {
            self.post(&others, json!([alert("known", None), alert("missed", None)])).await?;
            self.post(&[last], json!([alert("known", None)])).await?;
            self.was_notified("missed", "firing").await?;
            self.was_notified("known", "firing").await
        })
        .await;
        let ended = Some(jiff::Timestamp::now());
        eventually("the end of the one that all know", TIMEOUT, || async {
            self.post(&[last], json!([alert("known", ended)])).await?;
            self.was_notified("known", "resolved").await
        })
        .await;
        eventually("the end of the other", TIMEOUT, || async {
            self.post(&others, json!([alert("known", ended), alert("missed", ended)])).await?;
            self.was_notified("missed", "resolved").await
        })
        .await;
    }

    async fn last(&self) -> Result<usize, String> {
        for n in 1..=3 {
            let response =
                self.demo.program_get(n, &format!("http://127.0.0.{n}:9093/metrics")).send().await;
            let metrics = response.map_err(|error| error.to_string())?.text().await;
            if metrics.is_ok_and(|text| text.contains("\nalertmanager_peer_position 2\n")) {
                return Ok(n);
            }
        }
        Err("they have not found each other".to_owned())
    }

    /// Posts alerts to the Alertmanagers of these nodes (from 1).
    async fn post(&self, nodes: &[usize], alerts: Value) -> Result<(), String> {
        for &n in nodes {
            let builder =
                self.demo.program_get(n, &format!("http://127.0.0.{n}:9093/api/v2/alerts"));
            let (http, request) = builder.json(&alerts).build_split();
            let mut request = request.unwrap();
            *request.method_mut() = reqwest::Method::POST;
            let response =
                http.execute(request).await.and_then(reqwest::Response::error_for_status);
            response.map_err(|error| error.to_string())?;
        }
        Ok(())
    }

    async fn was_notified(&self, of: &str, status: &str) -> Result<(), String> {
        let messages = self.notifications(ALERT).await;
        let mut alerts =
            messages.iter().filter_map(|it| it["body"]["data"]["alerts"].as_array()).flatten();
        if alerts.any(|alert| alert["labels"]["of"] == of && alert["status"] == status) {
            Ok(())
        } else {
            Err(format!("nothing says that `{of}` is {status}: {messages:?}"))
        }
    }
}
