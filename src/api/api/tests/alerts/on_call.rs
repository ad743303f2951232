//! Who is on call, and who is notified.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::Kind;
use watchkeep_web::testing::site::*;

/// Ann's week starts on Monday, 5 January. Bo, who has no channel, is next.
async fn seed(site: &Site) {
    let hook =
        json!({"type": "webhook", "title": "Ann's phone", "url": "https://push.example/SECRET"});
    for (kind, name, spec) in [
        (Kind::Channel, "ann", hook),
        (Kind::Contact, "ann", json!({"title": "Ann Li", "channels": ["ann"]})),
        (Kind::Contact, "bo", json!({})),
        (
            Kind::Rotation,
            "night",
            json!({"title": "Nights", "contacts": ["ann", "bo"], "starts": "2026-01-05",
                "swaps": [{"contact": "bo", "from": "2026-01-07"}]}),
        ),
        (Kind::Receiver, "ops", json!({"title": "Operations", "rotation": "night"})),
        (
            Kind::Policy,
            "all",
            json!({"receiver": "ops", "lines": [{"receiver": "ops",
                "steps": [{"after": "10m", "rotation": "night"}]}]}),
        ),
    ] {
        site.put(kind, name, spec).await;
    }
}

async fn read(site: &Site, cookie: &str, query: &str) -> TestResponse {
    site.call(cookie, "GET", &format!("/api/v1/on-call?{query}"), Value::Null).await
}

#[tokio::test]
async fn a_viewer_sees_who_is_on_call_on_each_day() {
    let site = site().await;
    seed(&site).await;
    let vera = site.cookie("vera").await;
    let response = read(&site, &vera, "at=2026-01-05T09:00:00Z&first=2026-01-06&days=2").await;
    assert_eq!(response.status, StatusCode::OK, "{}", String::from_utf8_lossy(&response.body));
    let night = &response.json()["items"][0];
    assert_eq!((&night["name"], &night["title"]), (&json!("night"), &json!("Nights")));
    let now = json!({"contact": "ann", "title": "Ann Li", "until": "2026-01-07T09:00:00.000Z"});
    assert_eq!((&night["now"], &night["unreachable"]), (&now, &json!(false)));
    assert_eq!(night["next"]["contact"], "bo");
    let days: Vec<Value> = night["days"].as_array().unwrap().clone();
    let rows = days
        .iter()
        .map(|day| (day["date"].clone(), day["title"].clone(), day["instead_of"].clone()));
    assert_eq!(
        rows.collect::<Vec<_>>(),
        [
            (json!("2026-01-06"), json!("Ann Li"), Value::Null),
            (json!("2026-01-07"), json!("bo"), json!("Ann Li")),
        ]
    );
    let swapped = read(&site, &vera, "at=2026-01-07T12:00:00Z&days=0").await.json();
    assert_eq!(
        (&swapped["items"][0]["unreachable"], &swapped["items"][0]["days"]),
        (&json!(true), &json!([]))
    );
    for bad in ["at=noon", "first=2026-1-5", "days=93", "days=-1", "day=1"] {
        assert_eq!(read(&site, &vera, bad).await.status, StatusCode::BAD_REQUEST, "{bad}");
    }
}

#[tokio::test]
async fn the_explanation_names_the_person_on_call_and_their_channel() {
    let site = site().await;
    seed(&site).await;
    let vera = site.cookie("vera").await;
    let explain = async |at: &str| {
        let request = json!({"labels": {"severity": "critical"}, "at": at});
        site.call(&vera, "POST", "/api/v1/routes/explain", request).await.json()
    };
    let response = explain("2026-01-05T12:00:00Z").await;
    let notified = &response["told"][0];
    let ann = json!({"rotation": "night", "name": "ann", "title": "Ann Li", "until": "2026-01-07T09:00:00.000Z"});
    assert_eq!(notified["on_call"], ann, "{response}");
    assert_eq!(notified["people"], json!([{"name": "ann", "title": "Ann Li"}]));
    assert_eq!(notified["channels"][0]["to"], json!(["https://push.example/…"]));
    let step = &notified["steps"][0];
    let names = (&step["receiver"], &step["receiver_title"], &step["on_call"]);
    assert_eq!(names, (&json!("rotation/night"), &json!("Nights"), &ann));
    // Bo has no channel, so Ann is notified on his day too.
    let response = explain("2026-01-07T12:00:00Z").await;
    let notified = &response["told"][0]["on_call"];
    assert_eq!((&notified["name"], &notified["until"]), (&json!("ann"), &Value::Null));
}

#[tokio::test]
async fn an_unreachable_person_on_call_is_a_fault() {
    let site = site().await;
    site.put(Kind::Contact, "bo", json!({"title": "Bo"})).await;
    site.put(Kind::Rotation, "day", json!({"contacts": ["bo"], "starts": "2026-01-05"})).await;
    let vera = site.cookie("vera").await;
    let status = site.call(&vera, "GET", "/api/v1/status", Value::Null).await.json();
    let faults = status["faults"].as_array().unwrap();
    let fault = faults.iter().find(|fault| fault["code"] == "WK-5004").unwrap();
    assert_eq!(fault["object"], "rotation/day");
    let message = fault["message"].as_str().unwrap();
    assert!(message.starts_with("bo is on call and has no channel"), "{message}");
    assert!(message.contains("so nobody is notified"), "{message}");
}

#[tokio::test]
async fn a_weekend_without_staff_is_a_gap_except_for_the_hours_of_a_swap() {
    let site = site().await;
    seed(&site).await;
    let swap = json!({"contact": "bo", "from": "2026-01-10", "to_time": "17:00"});
    let rotation = json!({"contacts": ["ann", "bo"], "starts": "2026-01-05", "swaps": [swap],
        "weekdays": ["monday", "tuesday", "wednesday", "thursday", "friday"]});
    site.put(Kind::Rotation, "night", rotation).await;
    let response =
        read(&site, &site.cookie("vera").await, "at=2026-01-10T20:00:00Z&days=1").await.json();
    let night = &response["items"][0];
    assert_eq!((&night["now"]["contact"], &night["next"]["contact"]), (&json!(""), &json!("bo")));
    let gap = json!({"from": "2026-01-10T20:00:00.000Z", "until": "2026-01-12T09:00:00.000Z"});
    assert_eq!(night["gaps"][0], gap);
    let shifts = json!([{"contact": "bo", "title": "bo", "until": "2026-01-10T17:00:00.000Z"},
        {"contact": "", "title": "", "until": "2026-01-11T09:00:00.000Z"}]);
    assert_eq!(night["days"][0]["shifts"], shifts);
}

#[tokio::test]
async fn a_shared_channel_that_a_confined_client_cannot_see_still_reaches_the_person_on_call() {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::User, "vera", json!({"role": "viewer", "scope": ["project=\"shop\""]})).await;
    site.put(Kind::Contact, "bo", json!({"mail": "bo@example.org"})).await;
    let rotation = json!({"project": "shop", "contacts": ["bo"], "starts": "2026-01-05"});
    site.put(Kind::Rotation, "day", rotation).await;
    let vera = site.cookie("vera").await;
    let has_fault = async || {
        let status = site.call(&vera, "GET", "/api/v1/status", Value::Null).await.json();
        status["faults"].to_string().contains("WK-5004")
    };
    assert!(has_fault().await);
    let mail = json!({"type": "mail", "host": "mail.example", "from": "wk@example.org"});
    site.put(Kind::Channel, "mail", mail).await;
    assert!(!has_fault().await);
}
