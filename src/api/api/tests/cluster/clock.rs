//! A jump of the clock, and its confirmation.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_base::clock::now;
use watchkeep_model::UnixMs;
use watchkeep_store::trusted_time::TrustedTime;

#[tokio::test]
async fn after_a_jump_pruning_waits_until_an_admin_confirms_the_date() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let viewer = site.cookie("vera").await;
    let before = UnixMs(now().0 - 700 * 86_400_000);
    let jumped = TrustedTime::first(before, before).advance(now(), 0);
    let deps = site.state.deps().unwrap();
    deps.write("system", "time", Vec::new(), vec![jumped.put()]).await.unwrap();
    let has_fault = async || {
        let status = site.call(&admin, "GET", "/api/v1/status", Value::Null).await.json();
        status["faults"].to_string().contains("WK-3210")
    };
    let today = &now().to_string()[..10];
    for (who, date, status) in [
        (&viewer, today, 403),
        (&admin, "today", 422),
        (&admin, "2020-01-01", 409),
        (&admin, today, 200),
    ] {
        let response = site.call(who, "POST", "/api/v1/clock", json!({ "date": date })).await;
        assert_eq!(response.status.as_u16(), status, "{date}");
        let is_confirmed = status == 200;
        assert_eq!(site.store.is_clock_confirmed(), is_confirmed);
        assert_eq!(site.store.pruning_time().unwrap() > before, is_confirmed);
        assert_eq!(has_fault().await, !is_confirmed);
    }
}
