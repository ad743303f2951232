//! Why a region is missing from a result. Unlike a [`RegionError`] it has no addresses, so everyone may see it.

use super::error::{ErrorKind, RegionError};
use http::StatusCode;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Why a region's data is missing or incomplete.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum RegionObstacle {
    Lost,
    Token,
    Confined,
    TooOld,
    NoThanos,
    Slow,
    TooLarge,
}

impl RegionObstacle {
    const ALL: [Self; 7] = [
        Self::Lost,
        Self::Token,
        Self::Confined,
        Self::TooOld,
        Self::NoThanos,
        Self::Slow,
        Self::TooLarge,
    ];

    #[must_use]
    pub const fn text(self) -> &'static str {
        match self {
            Self::Lost => "it is not responding",
            Self::Token => "it needs a new token",
            Self::Confined => "its token does not see all projects",
            Self::TooOld => "its Watchkeep is too old",
            Self::NoThanos => "it does not run Thanos",
            Self::Slow => "it did not respond in time",
            Self::TooLarge => "its response is too large",
        }
    }
}

impl From<&RegionError> for RegionObstacle {
    fn from(error: &RegionError) -> Self {
        match error.kind {
            ErrorKind::Secret | ErrorKind::Token => Self::Token,
            ErrorKind::Role => Self::Confined,
            ErrorKind::Timeout => Self::Slow,
            _ => Self::Lost,
        }
    }
}

impl From<RegionError> for RegionObstacle {
    fn from(error: RegionError) -> Self {
        Self::from(&error)
    }
}

/// For an error of the route that carries the Store API.
pub(super) fn of_store_api(error: RegionError) -> RegionObstacle {
    match error.status {
        Some(StatusCode::NOT_FOUND) => RegionObstacle::TooOld,
        Some(StatusCode::CONFLICT) => RegionObstacle::NoThanos,
        _ => error.into(),
    }
}

/// A region whose data is missing from a response, or incomplete.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct MissingRegion {
    pub name: String,
    pub obstacle: RegionObstacle,
}

impl MissingRegion {
    pub const CODE: &str = "WK-3090";

    /// The reverse of `to_string`, since Thanos passes on only text.
    #[must_use]
    pub fn of_warning(warning: &str) -> Option<Self> {
        let (name, _) = warning.strip_prefix("region ")?.split_once(' ')?;
        RegionObstacle::ALL
            .into_iter()
            .map(|obstacle| Self { name: name.to_owned(), obstacle })
            .find(|missing| missing.to_string() == warning)
    }
}

impl fmt::Display for MissingRegion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = &self.name;
        let why = self.obstacle.text();
        write!(f, "region {name} is missing or incomplete: {why} ({})", Self::CODE)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_warning_is_read_back_unless_a_region_only_quotes_it() {
        for obstacle in RegionObstacle::ALL {
            let missing = MissingRegion { name: "eu.1".to_owned(), obstacle };
            assert_eq!(MissingRegion::of_warning(&format!("region us: {missing}")), None);
            assert_eq!(MissingRegion::of_warning(&missing.to_string()), Some(missing));
        }
    }
}
