//! Accounts and tokens.

use crate::{Kind, Name, UnixMs};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A built-in role.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum RoleName {
    /// Reads.
    Viewer,
    /// Reads, and changes the rules of projects and who is notified of them.
    Developer,
    /// Changes everything but accounts and settings.
    Operator,
    /// Everything.
    Admin,
}

impl RoleName {
    /// Lowest first.
    pub const ALL: [Self; 4] = [Self::Viewer, Self::Developer, Self::Operator, Self::Admin];

    /// As in JSON.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Viewer => "viewer",
            Self::Developer => "developer",
            Self::Operator => "operator",
            Self::Admin => "admin",
        }
    }

    /// The built-in role of this name.
    #[must_use]
    pub fn of(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|role| role.as_str() == name)
    }
}

/// Name of a role: `viewer`, `developer`, `operator`, `admin`, or a declared `role`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct RoleRef(#[schemars(with = "String")] Name);

impl RoleRef {
    /// The built-in role; `None` if the name refers to a declared role.
    #[must_use]
    pub fn built_in(&self) -> Option<RoleName> {
        RoleName::of(self.0.as_str())
    }

    #[must_use]
    pub const fn name(&self) -> &Name {
        &self.0
    }
}

impl From<RoleName> for RoleRef {
    /// # Panics
    /// Never: names of built-in roles are names, which a test shows.
    fn from(role: RoleName) -> Self {
        Self(role.as_str().parse().expect("a name"))
    }
}

/// Spec of a `role`: the rights of a built-in role, and the right to change some further kinds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Role {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// The built-in role that it extends: `viewer`, `developer` or `operator`.
    pub base: RoleName,
    /// Kinds whose objects may be changed, too; never accounts, roles,
    /// settings, secrets, channels, exporters, packs, remote storages, sources or projects.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "Vec<String>")]
    pub write: Vec<Kind>,
}

impl Role {
    /// Whether a role may grant write access to a kind. Kinds that would let its holder gain more rights are left to the
    /// base role: projects, because scopes are defined by their dimensions; channels, exporters and remote storages, because
    /// they decide where a password is sent; and packs, because they declare exporters.
    #[must_use]
    pub const fn may_give(kind: Kind) -> bool {
        !matches!(
            kind,
            Kind::User
                | Kind::Token
                | Kind::Role
                | Kind::Settings
                | Kind::Secret
                | Kind::Channel
                | Kind::Exporter
                | Kind::PackDefinition
                | Kind::RemoteStorage
                | Kind::Source
                | Kind::Region
                | Kind::Project
        )
    }
}

/// Spec of a `user`. The password's hash is not part of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct User {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// What it may do.
    pub role: RoleRef,
    /// The projects in which the role applies: matchers over their dimensions, all of which must hold
    /// (`department="retail"`, `project=~"shop|till"`). None = everywhere.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub scope: Vec<String>,
    /// Further roles elsewhere.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub also: Vec<Grant>,
    /// Cannot sign in.
    #[serde(default)]
    pub disabled: bool,
}

/// A role in a part of the organisation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Grant {
    /// What may be done.
    pub role: RoleRef,
    /// The projects in which the role applies: at least one matcher over their dimensions, all of which must hold.
    pub scope: Vec<String>,
}

/// Spec of a `token`. The secret's hash is not part of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Token {
    /// What it is for.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// What it may do.
    pub role: RoleRef,
    /// The projects in which the role applies: matchers over their dimensions, all of which must hold. None = everywhere.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub scope: Vec<String>,
    /// RFC 3339; none = never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires: Option<String>,
    /// Set if it is the link of a screen on a wall. It then opens only that page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wall: Option<Wall>,
}

/// What a screen on a wall shows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Wall {
    /// `overview`, `dashboard/NAME`, or `built-in/NAME` for a built-in dashboard.
    #[schemars(with = "String")]
    pub page: WallPage,
    /// Who made the link. The screen never shows more than they may currently see.
    pub maker: String,
    /// When that account or token was created, to tell it from a later one with the same name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<String>")]
    pub since: Option<UnixMs>,
}

/// A page that a screen on a wall can show.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum WallPage {
    /// How all projects are doing.
    Overview,
    /// A declared dashboard.
    Dashboard(Name),
    /// A dashboard that comes with the product.
    BuiltIn(Name),
}

/// Not the name of a [`WallPage`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("a page is `overview`, `dashboard/NAME` or `built-in/NAME`")]
pub struct NoWallPage;

impl TryFrom<String> for WallPage {
    type Error = NoWallPage;

    fn try_from(text: String) -> Result<Self, NoWallPage> {
        let named = |name: &str| name.parse::<Name>().map_err(|_| NoWallPage);
        match text.split_once('/') {
            None if text == "overview" => Ok(Self::Overview),
            Some(("dashboard", name)) => named(name).map(Self::Dashboard),
            Some(("built-in", name)) => named(name).map(Self::BuiltIn),
            _ => Err(NoWallPage),
        }
    }
}

impl From<WallPage> for String {
    fn from(page: WallPage) -> Self {
        match page {
            WallPage::Overview => "overview".to_owned(),
            WallPage::Dashboard(name) => format!("dashboard/{name}"),
            WallPage::BuiltIn(name) => format!("built-in/{name}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_role_is_named_as_it_is_written() {
        for role in RoleName::ALL {
            assert_eq!(serde_json::to_value(role).unwrap(), role.as_str());
            assert_eq!(RoleRef::from(role).built_in(), Some(role));
        }
        let own: RoleRef = serde_json::from_value("night-shift".into()).unwrap();
        assert_eq!((own.built_in(), own.name().as_str()), (None, "night-shift"));
        assert!(serde_json::from_value::<RoleRef>("Admin".into()).is_err());
    }

    #[test]
    fn a_page_for_a_wall_is_read_as_it_is_written() {
        for text in ["overview", "dashboard/shop.eu-1", "built-in/machines"] {
            let page: WallPage = serde_json::from_value(text.into()).unwrap();
            assert_eq!(serde_json::to_value(page).unwrap(), text);
        }
        for bad in ["", "Overview", "overview/x", "dashboard", "dashboard/", "dashboard/a/b", "x/y"]
        {
            assert!(serde_json::from_value::<WallPage>(bad.into()).is_err(), "{bad}");
        }
    }
}
