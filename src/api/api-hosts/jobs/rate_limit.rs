//! Limits how often one job writes to the store through this node.

use axum::http::StatusCode;
use std::{
    collections::HashMap,
    sync::{Mutex, PoisonError},
};
use watchkeep_model::{Name, UnixMs};
use watchkeep_web::error::Problem;

/// The present minute, and the reports of each job in it.
#[derive(Default)]
pub(super) struct RateLimit(Mutex<(u64, HashMap<Name, u32>)>);

impl RateLimit {
    pub(super) fn count(&self, job: &Name, limit: u32, now: UnixMs) -> Result<(), Problem> {
        let mut state = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if state.0 != now.0 / 60_000 {
            *state = (now.0 / 60_000, HashMap::new());
        }
        let count = state.1.entry(job.clone()).or_default();
        *count = count.saturating_add(1);
        if *count <= limit {
            return Ok(());
        }
        let detail = format!("a job may report {limit} times a minute");
        Err(Problem::new(StatusCode::TOO_MANY_REQUESTS, "WK-2014", detail).retry(60))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_that_floods_is_refused_until_the_next_minute_and_no_other() {
        let limit = RateLimit::default();
        let [loud, quiet] = ["loud", "quiet"].map(|it| it.parse().unwrap());
        let accepted = (0..500).filter(|n| limit.count(&loud, 120, UnixMs(*n)).is_ok()).count();
        assert_eq!(accepted, 120);
        assert!(
            limit.count(&quiet, 120, UnixMs(500)).is_ok()
                && limit.count(&loud, 120, UnixMs(60_000)).is_ok()
        );
    }
}
