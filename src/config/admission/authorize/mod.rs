//! Checks that the author of a request may make its changes, object by object, before it is planned.
//!
//! | step | refuses | in |
//! | --- | --- | --- |
//! | rights | an object outside of the author's roles and scope, as it is or as it would be | `rights` |
//! | references | names of objects that the author cannot see | here |
//! | secret binding | sending a password to another server | `secret_binding` |
//! | confinement | targets inside the cluster, rules that read other projects | `targets`, `rules` |
//! | names | taking the name of another project's choice of recipients | `recipients` |
//! | pinning | a write over another revision than the one that was checked | here |

pub mod plain_jobs;
mod rights;
mod rules;
mod secret_binding;
mod targets;

pub use rights::{is_confined, may_change, may_touch};
pub use rules::confine as confine_rules;

use crate::{Delete, Expect, Put, Request, recipients, status_page};
use rights::{depends_on_owner, may_change_some, own_projects};
use secret_binding::SecretBinding;
use std::{cell::OnceCell, collections::BTreeSet, sync::Arc};
use targets::Confinement;
use watchkeep_access::{AccessError, Identity, Visibility};
use watchkeep_model::{
    Kind, Revision,
    cluster::DeclaredState,
    reference::references,
    resource::{Declared, Key},
    spec::RoleName,
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_scope::{ScopeCache, declared::shows_addresses};
use watchkeep_store::{Store, StoreError};

/// Why an author may not make a change.
#[derive(Debug, thiserror::Error)]
pub enum Denial {
    /// The author's roles do not cover the kind.
    #[error(transparent)]
    Access(#[from] AccessError),
    /// The object is not the author's to change.
    #[error("{0}")]
    Forbidden(String),
    /// Fields that this author may not declare.
    #[error("{} fields are not allowed", .0.len())]
    Invalid(Vec<ProblemItem>),
    /// The object is not at the revision that the author expects; `found` is `None` if it is gone.
    #[error("{key} is not at revision {expected}")]
    Changed { key: Key, expected: Revision, found: Option<Revision> },
    /// A credential belongs to the object.
    #[error("{0} is created and deleted by requests of its own")]
    OwnRoute(Key),
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Checks the changes of one author.
pub struct Authorizer {
    store: Store,
    parts: ScopeCache,
    identity: Identity,
}

impl Authorizer {
    #[must_use]
    pub const fn new(store: Store, parts: ScopeCache, identity: Identity) -> Self {
        Self { store, parts, identity }
    }

    /// Whether the decision depends on who owns the objects. The node must then have caught up before
    /// [`Self::authorize`], which pins the request to the revisions that it sees.
    #[must_use]
    pub fn needs_current_state(&self, request: &Request) -> bool {
        let puts = request.puts.iter().map(|put| put.declared.kind);
        let mut kinds = puts.chain(request.deletes.iter().map(|delete| delete.key.kind));
        kinds.any(|kind| depends_on_owner(kind, &self.identity))
    }

    /// Checks a request, and confines it to the author's scope. Deletions of objects that the author cannot see are
    /// taken out and returned: to the author, those objects do not exist.
    ///
    /// # Errors
    /// The first object that is forbidden, or else all invalid fields.
    pub fn authorize(&self, request: &mut Request) -> Result<Vec<Key>, Denial> {
        let state = self.store.state();
        let visibility =
            Visibility::new(self.identity.access.clone(), state.clone(), self.parts.clone());
        request.by_admin = !depends_on_owner(Kind::Settings, &self.identity);
        request.visible_projects = Some(self.identity.access.within(RoleName::Viewer));
        request.author = Some(self.identity.clone());
        let mut unseen = Vec::new();
        for mut delete in std::mem::take(&mut request.deletes) {
            if self.check_delete(&state, &visibility, &mut delete)? {
                request.deletes.push(delete);
            } else {
                unseen.push(delete.key);
            }
        }
        let batch = Batch::new(self, &state, &mut request.puts)?;
        let mut invalid = Vec::new();
        for put in request.puts.iter_mut().filter(|put| !request.supplied.contains(&put.key())) {
            invalid.extend(batch.check_put(put)?);
        }
        if !invalid.is_empty() {
            return Err(Denial::Invalid(invalid));
        }
        let is_checked = |kind| depends_on_owner(kind, &self.identity);
        if let Some(key) = recipients::misnamed(&state, request, is_checked).first() {
            return Err(Denial::Forbidden(format!(
                "the name of {key} is reserved for \"Who gets this?\": choose another name"
            )));
        }
        Ok(unseen)
    }

    /// The secret binding alone, for a connection test: it sends the password, but stores nothing.
    ///
    /// # Errors
    /// A password would reach a server that the author may not choose for it.
    pub fn check_secret_binding(&self, puts: &[Put]) -> Result<(), Denial> {
        let state = self.store.state();
        let binding = SecretBinding::new(&self.store, &state, puts, &self.identity);
        binding.map_or(Ok(()), |it| puts.iter().try_for_each(|put| it.check(&put.declared)))
    }

    /// Returns whether the author sees the object.
    fn check_delete(
        &self,
        state: &DeclaredState,
        visibility: &Visibility,
        delete: &mut Delete,
    ) -> Result<bool, Denial> {
        let Delete { key, expect } = delete;
        may_change_some(key.kind, &self.identity)?;
        if depends_on_owner(key.kind, &self.identity) {
            let visible = visibility.state_for(key.kind);
            match (visible.get(key.kind, key.name.as_str()), &*expect) {
                (None, &Expect::Revision(expected)) => {
                    return Err(Denial::Changed { key: key.clone(), expected, found: None });
                }
                (None, _) => return Ok(false),
                (Some(object), Expect::Any) => *expect = Expect::Revision(object.revision),
                (Some(_), _) => {}
            }
        }
        may_touch(state, key, &self.identity)?;
        if has_credential(key) { Err(Denial::OwnRoute(key.clone())) } else { Ok(true) }
    }
}

/// Whether a credential belongs to objects of its kind.
#[must_use]
pub const fn has_credential(key: &Key) -> bool {
    matches!(key.kind, Kind::User | Kind::Token)
}

/// The context in which the objects of one request are checked.
struct Batch<'a> {
    identity: &'a Identity,
    parts: &'a ScopeCache,
    state: &'a Arc<DeclaredState>,
    /// The state with the request's rule groups, which decide who owns its rule tests, and with the monitors that its
    /// status pages may name.
    supposed: DeclaredState,
    keys: BTreeSet<Key>,
    /// The jobs that the request's targets need. Whoever may declare the targets may declare these.
    plain_jobs: BTreeSet<Key>,
    secret_binding: Option<SecretBinding<'a>>,
    confinement: OnceCell<Confinement<'a>>,
}

impl<'a> Batch<'a> {
    fn new(
        authorizer: &'a Authorizer,
        state: &'a Arc<DeclaredState>,
        puts: &mut [Put],
    ) -> Result<Self, Denial> {
        let Authorizer { store, parts, identity } = authorizer;
        let has_job = puts.iter().any(|put| put.declared.kind == Kind::ScrapeJob);
        let plain_jobs = if has_job && depends_on_owner(Kind::ScrapeJob, identity) {
            let visible = parts.of(state, &own_projects(Kind::Target, identity));
            plain_jobs::find(state, &visible, puts).map_err(Denial::Invalid)?
        } else {
            BTreeSet::new()
        };
        let mut supposed = DeclaredState::clone(state);
        let has_page = puts.iter().any(|put| put.declared.kind == Kind::StatusPage);
        for Put { declared, .. } in puts.iter() {
            let is_monitor = matches!(declared.kind, Kind::Target | Kind::Job);
            if declared.kind == Kind::RuleGroup || has_page && is_monitor {
                supposed.suppose(declared);
            }
        }
        Ok(Self {
            identity,
            parts,
            state,
            supposed,
            keys: puts.iter().map(Put::key).collect(),
            plain_jobs,
            secret_binding: SecretBinding::new(store, state, puts, identity),
            confinement: OnceCell::new(),
        })
    }

    /// Returns the fields that the author may not declare.
    fn check_put(&self, put: &mut Put) -> Result<Vec<ProblemItem>, Denial> {
        let key = put.key();
        let identity = self.identity;
        let stored = self.state.get(key.kind, key.name.as_str());
        let is_default_project = plain_jobs::is_default_project(self.state, &put.declared)
            && !is_confined(Kind::Target, identity);
        if !self.plain_jobs.contains(&key) && !is_default_project {
            may_change(key.kind, key.name.as_str(), &put.declared.spec, &self.supposed, identity)?;
            may_touch(self.state, &key, identity)?;
        }
        // The later steps would reveal whether an invisible object exists.
        let mut invalid = self.invisible_references(&put.declared);
        if !invalid.is_empty() {
            return Ok(invalid);
        }
        if let Some(binding) = &self.secret_binding {
            binding.check(&put.declared)?;
        }
        // Only the role counts: a lower role that was granted this kind is still not trusted with any address.
        if key.kind == Kind::Target && !identity.access.within(RoleName::Operator).is_all() {
            let of_author = || Confinement::new(self.state, &own_projects(Kind::Target, identity));
            invalid.extend(self.confinement.get_or_init(of_author).check(&put.declared));
        }
        // Results of such a group keep the labels of any project, so even a confined rule in it
        // could speak for another one.
        if key.kind == Kind::RuleGroup
            && put.declared.spec["read_all_projects"] == true
            && !identity.access.within(RoleName::Operator).is_all()
            && stored.is_none_or(|stored| *stored.spec != put.declared.spec)
        {
            return Err(Denial::Forbidden(format!(
                "{key} has `read_all_projects`: writing it requires the role operator everywhere"
            )));
        }
        if key.kind == Kind::StatusPage && is_confined(key.kind, identity) {
            invalid.extend(status_page::foreign_monitors(&self.supposed, &put.declared));
        }
        if is_confined(key.kind, identity) {
            invalid.extend(rules::confine(&mut put.declared, stored.map(|it| &*it.spec)));
        }
        if !invalid.is_empty() {
            return Ok(invalid);
        }
        if depends_on_owner(key.kind, identity) {
            pin(put, stored.map(|it| it.revision))?;
        }
        if key.kind == Kind::Token { Err(Denial::OwnRoute(key)) } else { Ok(Vec::new()) }
    }

    /// An object that does not exist and one that the author may not see get the same error, except for scrape jobs,
    /// since plain ones are shared. An object is visible if it is in a project where the author may write `declared`.
    fn invisible_references(&self, declared: &Declared) -> Vec<ProblemItem> {
        let projects = own_projects(declared.kind, self.identity);
        if projects.is_all() {
            return Vec::new();
        }
        let visible = self.parts.of(self.state, &projects);
        let mut invalid = Vec::new();
        for reference in references(declared.kind, &declared.spec) {
            let job = Some(reference.name.as_str()).filter(|_| reference.kind == Kind::ScrapeJob);
            if job.is_some_and(|name| plain_jobs::is_open(self.state, name)) {
                continue;
            }
            let job = job.and_then(|name| self.state.get(Kind::ScrapeJob, name));
            let known = reference.key().is_some_and(|key| {
                self.keys.contains(&key) || visible.get(key.kind, key.name.as_str()).is_some()
            });
            // The channel's server, which its author chooses, would get the address.
            let reveals_address = (declared.kind, reference.kind) == (Kind::Channel, Kind::Contact)
                && visible.get(Kind::Contact, &reference.name).is_some()
                && !shows_addresses(self.state, &visible, &reference.name);
            if reveals_address || !known {
                let path = format!("{}/{}/spec/{}", declared.kind, declared.name, reference.path);
                let message = match job {
                    Some(job) => plain_jobs::taken(job.name.as_str()),
                    None if reveals_address => format!(
                        "the addresses of {} are not in your scope; name them in a receiver instead",
                        reference.name
                    ),
                    None => {
                        format!("there is no {} {} in your scope", reference.kind, reference.name)
                    }
                };
                invalid.push(ProblemItem::new(path, "WK-1010", message));
            }
        }
        invalid
    }
}

/// The write replaces the revision that was checked, and not what was put under the same name since.
fn pin(put: &mut Put, found: Option<Revision>) -> Result<(), Denial> {
    match put.expect {
        Expect::Any => put.expect = found.map_or(Expect::Absent, Expect::Revision),
        // The expected revision may exist by the time of the write, unchecked.
        Expect::Revision(expected) if found != Some(expected) => {
            return Err(Denial::Changed { key: put.key(), expected, found });
        }
        Expect::Revision(_) | Expect::Absent => {}
    }
    Ok(())
}
