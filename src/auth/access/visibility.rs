//! Which declared objects, present and past, a client may see.

use super::policy::{self, Ownership};
use std::sync::Arc;
use watchkeep_model::{Kind, Resource, cluster::DeclaredState, resource::Key};
use watchkeep_scope::{Access, Owner, Projects, ScopeCache, declared, owner};

/// A client's view of one version of the declared state.
#[derive(Clone)]
pub struct Visibility {
    access: Access,
    state: Arc<DeclaredState>,
    cache: ScopeCache,
}

impl Visibility {
    pub fn new(access: Access, state: Arc<DeclaredState>, cache: ScopeCache) -> Self {
        Self { access, state, cache }
    }

    /// The projects whose objects of a kind may be seen.
    fn projects(&self, kind: Kind) -> Projects {
        policy::readable(&self.access, kind, Ownership::Projects)
    }

    /// The projects through which shared objects of a kind may be seen, if the project refers to them.
    fn shared(&self, kind: Kind) -> Projects {
        policy::readable(&self.access, kind, Ownership::Shared)
    }

    /// Whether all objects of a kind may be seen.
    pub fn sees_all(&self, kind: Kind) -> bool {
        self.shared(kind).is_all()
    }

    /// Whether a present or past version of an object may be seen in full.
    pub fn sees(&self, object: &Resource) -> bool {
        let kind = object.kind;
        let name = object.name.as_str();
        let is_public_or_owned = owner::is_for_everybody(kind)
            || Owner::of(kind, name, &object.spec, &self.state) != Owner::Shared;
        self.sees_all(kind)
            || is_public_or_owned
                && declared::is_shown(kind, name, &object.spec, &self.state, &self.projects(kind))
    }

    /// Whether there is such an object now, and it may be seen.
    pub fn sees_key(&self, key: &Key) -> bool {
        let object = || self.state.get(key.kind, key.name.as_str());
        self.sees_all(key.kind) || object().is_some_and(|object| self.sees(object))
    }

    /// Whether anything of a kind may be seen.
    pub fn sees_some(&self, kind: Kind) -> bool {
        match self.projects(kind) {
            Projects::All => true,
            Projects::Only(names) => policy::is_scoped(kind) && !names.is_empty(),
        }
    }

    /// The declared state, filtered to the visible objects of `kind`. Other kinds are filtered by the same projects, so
    /// use it only for `kind`.
    pub fn state_for(&self, kind: Kind) -> Arc<DeclaredState> {
        let own = self.projects(kind);
        let shared = self.shared(kind);
        let filtered = self.cache.of(&self.state, &own);
        if own == shared {
            return filtered;
        }
        let referred = self.cache.of(&self.state, &shared);
        let hidden = filtered.of(kind).filter(|object| {
            let name = object.name.as_str();
            Owner::of(kind, name, &object.spec, &self.state) == Owner::Shared
                && referred.get(kind, name).is_none()
        });
        let hidden: Vec<Key> = hidden.map(Resource::key).collect();
        Arc::new(filtered.without(&hidden))
    }
}
