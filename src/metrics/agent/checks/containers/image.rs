//! Whether a container that fails has another image than at its last good run. Pure.

use super::engine::Inspection;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use watchkeep_growth::{Change, ChangeKind, Consumer, GOOD_RUN_SECONDS};

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Images {
    good: Option<Image>,
    current: Option<Image>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct Image {
    id: String,
    name: String,
    /// Of its container, in seconds since 1970.
    started: f64,
}

impl Images {
    /// `now` is in seconds since 1970.
    pub(super) fn record(&mut self, container: &Inspection, now: f64) {
        let started = container.state.started_at.parse().map(|it: Timestamp| it.as_second() as f64);
        let image = Image {
            id: container.image.clone(),
            name: container.config.image.clone(),
            started: started.unwrap_or(now),
        };
        // One that never becomes healthy has not started well.
        if container.is_unhealthy() == Some(false) && now - image.started >= GOOD_RUN_SECONDS {
            self.good = Some(image.clone());
        }
        self.current = Some(image);
    }

    pub(super) fn change(&self, name: &str, now: f64) -> Option<Change> {
        let good = self.good.as_ref()?;
        let current = self.current.as_ref().filter(|it| it.id != good.id)?;
        Some(Change {
            consumer: Consumer::Container(name.to_owned()),
            change: ChangeKind::Image,
            changed: None,
            before: Some(good.name.clone()),
            after: Some(current.name.clone()),
            seconds: now - good.started,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{from_value, json};

    #[test]
    fn an_image_is_new_until_it_has_run_for_five_minutes() {
        let mut images = Images::default();
        let mut after = |image: &str, minute: u8, now: f64| {
            let state =
                json!({"Status": "running", "StartedAt": format!("1970-01-01T00:{minute}:00Z")});
            let container = json!({"Image": image, "Config": {"Image": image}, "State": state});
            images.record(&from_value(container).unwrap(), now * 60.0);
            images.change("shop", now * 60.0).and_then(|it| it.before)
        };
        assert_eq!(after("1", 10, 20.0), None);
        assert_eq!(after("2", 21, 22.0).as_deref(), Some("1"));
        assert_eq!(after("3", 23, 24.0).as_deref(), Some("1"));
        assert_eq!(after("3", 23, 28.0), None);
    }
}
