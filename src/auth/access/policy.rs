//! Who may do what. Every route declares a [`Policy`]; the router cannot be built without one.
//!
//! The role needed to read or change an object depends on its ownership: developers manage the objects of their
//! projects, and operators the shared ones.

use watchkeep_model::{Kind, spec::RoleName};
use watchkeep_scope::{Access, Owner, Projects};

/// Who may use a route.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Policy {
    /// Anyone: health, the sign-in page, signing in.
    Open,
    /// Anyone with a signed link, which states what it allows. A session is ignored, so a plain form needs no CSRF
    /// protection. Also for status pages, whose visitors are never identified.
    Link,
    /// Any authenticated client, whatever its role.
    SignedIn,
    /// This role or a higher one, everywhere.
    Role(RoleName),
    /// This role or a higher one in at least one project. The handler reads and changes only the projects in which the
    /// client has it.
    Within(RoleName),
    /// Clients that may read some objects of this kind. The handler returns only those.
    Read(Kind),
    /// Clients that may change some objects of this kind. The handler checks each object.
    Write(Kind),
    /// Clients that may change some object. The handler checks each object.
    WriteSome,
    /// Only with a bearer token or over the node's own socket, never with a session cookie:
    /// programs that post to us.
    Program(RoleName),
}

/// Whether an object belongs to projects, which decides the role that it needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ownership {
    Projects,
    Shared,
}

impl From<&Owner> for Ownership {
    fn from(owner: &Owner) -> Self {
        match owner {
            Owner::Projects(_) => Self::Projects,
            Owner::Shared => Self::Shared,
        }
    }
}

/// Lowest role that may read objects of a kind.
#[must_use]
pub const fn read_role(kind: Kind, ownership: Ownership) -> RoleName {
    match (kind, ownership) {
        (Kind::User | Kind::Token | Kind::Role, _) => RoleName::Admin,
        // A channel's URL often holds the secret of a chat robot.
        (Kind::Channel | Kind::Secret, Ownership::Shared) => RoleName::Operator,
        (Kind::Channel | Kind::Secret, Ownership::Projects) => RoleName::Developer,
        _ => RoleName::Viewer,
    }
}

/// Lowest role that may change objects of a kind.
#[must_use]
pub const fn write_role(kind: Kind, ownership: Ownership) -> RoleName {
    match (kind, ownership) {
        (Kind::User | Kind::Token | Kind::Role | Kind::Settings | Kind::Region, _) => {
            RoleName::Admin
        }
        (Kind::RuleTest, _) => RoleName::Developer,
        // Developers manage the notifications and silences of their own projects.
        (kind, Ownership::Projects)
            if is_written_in_scope(kind) && !matches!(kind, Kind::Target) =>
        {
            RoleName::Developer
        }
        _ => RoleName::Operator,
    }
}

/// Whether scoped users may see some objects of a kind.
#[must_use]
pub const fn is_scoped(kind: Kind) -> bool {
    !matches!(
        kind,
        Kind::User
            | Kind::Token
            | Kind::Role
            | Kind::Settings
            | Kind::Host
            | Kind::RemoteStorage
            | Kind::Source
            | Kind::Region
    )
}

/// Whether scoped users may change objects of a kind within their scope.
#[must_use]
pub const fn is_written_in_scope(kind: Kind) -> bool {
    matches!(
        kind,
        Kind::Target
            | Kind::RuleGroup
            | Kind::RuleTest
            | Kind::Dashboard
            | Kind::Secret
            | Kind::Channel
            | Kind::Rotation
            | Kind::Receiver
            | Kind::Route
            | Kind::TimeInterval
            | Kind::Policy
            | Kind::Silence
            | Kind::StatusPage
            | Kind::Threshold
            | Kind::Maintenance
            | Kind::Dependency
            | Kind::Pause
            | Kind::Job
    )
}

/// The projects in which objects of a kind may be changed.
#[must_use]
pub fn writable(access: &Access, kind: Kind, ownership: Ownership) -> Projects {
    access.changing(kind, write_role(kind, ownership))
}

/// The projects in which objects of a kind may be read. Permission to change includes permission to read.
#[must_use]
pub fn readable(access: &Access, kind: Kind, ownership: Ownership) -> Projects {
    access.within(read_role(kind, ownership)).union(&writable(access, kind, ownership))
}

/// Whether some object of a kind may be changed.
#[must_use]
pub fn writes_somewhere(access: &Access, kind: Kind) -> bool {
    if !is_written_in_scope(kind) {
        return writable(access, kind, Ownership::Shared).is_all();
    }
    access.changes_somewhere(kind, write_role(kind, Ownership::Projects))
}

/// Whether some object of a kind may be read.
#[must_use]
pub fn reads_somewhere(access: &Access, kind: Kind) -> bool {
    if !is_scoped(kind) {
        return readable(access, kind, Ownership::Shared).is_all();
    }
    access.highest() >= Some(read_role(kind, Ownership::Projects)) || writes_somewhere(access, kind)
}

/// The projects that a request under `policy` may touch.
#[must_use]
pub fn visible_projects(policy: Policy, access: &Access) -> Projects {
    match policy {
        Policy::Within(role) => access.within(role),
        Policy::Read(kind) => readable(access, kind, Ownership::Projects),
        Policy::Write(kind) => writable(access, kind, Ownership::Projects),
        Policy::WriteSome => {
            let all = Kind::ALL.iter().map(|kind| writable(access, *kind, Ownership::Projects));
            all.fold(Projects::only::<&str>([]), |all, more| all.union(&more))
        }
        // These policies do not narrow what the client can see.
        Policy::Open | Policy::Link | Policy::SignedIn | Policy::Role(_) | Policy::Program(_) => {
            access.visible()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BOTH: [Ownership; 2] = [Ownership::Projects, Ownership::Shared];

    #[test]
    fn nobody_below_admin_reads_or_changes_accounts() {
        for kind in [Kind::User, Kind::Token, Kind::Role] {
            for ownership in BOTH {
                let roles = (read_role(kind, ownership), write_role(kind, ownership));
                assert_eq!(roles, (RoleName::Admin, RoleName::Admin));
            }
        }
    }

    #[test]
    fn viewers_change_nothing() {
        let lowest = |kind: &Kind| BOTH.map(|ownership| write_role(*kind, ownership));
        assert!(Kind::ALL.iter().flat_map(lowest).all(|role| role > RoleName::Viewer));
    }

    #[test]
    fn shared_objects_need_at_least_the_role_that_project_objects_need() {
        for kind in Kind::ALL {
            let [own, shared] = BOTH.map(|ownership| write_role(*kind, ownership));
            assert!(own <= shared, "{kind}");
            let [own, shared] = BOTH.map(|ownership| read_role(*kind, ownership));
            assert!(own <= shared, "{kind}");
            assert!(is_scoped(*kind) || !is_written_in_scope(*kind), "{kind}");
        }
    }
}
