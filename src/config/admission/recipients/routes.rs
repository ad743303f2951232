//! Where the route tree sends the alerts of a subject, with its choice and without it.

use super::{Stored, Subject, read, subject::order};
use watchkeep_model::{Kind, Resource, cluster::DeclaredState, label::Labels, spec::Policy};
use watchkeep_render::routing::{Assumed, Branch, Matching, PossibleRoute};

/// The routes of one subject.
pub struct Routes<'a> {
    state: &'a DeclaredState,
    matching: &'a Matching<'a>,
    labels: &'a Labels,
    kind: Kind,
    /// The name of the choice's policy; empty for a subject that is new, or whose policy was written by hand.
    policy: String,
}

impl<'a> Routes<'a> {
    /// `labels` are those that all of the subject's alerts have. `chosen` is the subject, unless it is new or
    /// [`Stored::Custom`].
    #[must_use]
    pub fn new(
        state: &'a DeclaredState,
        matching: &'a Matching<'a>,
        kind: Kind,
        chosen: Option<&Subject>,
        labels: &'a Labels,
    ) -> Self {
        let policy = chosen.map(Subject::name).unwrap_or_default();
        Self { state, matching, labels, kind, policy }
    }

    #[must_use]
    pub fn current(&self) -> Vec<PossibleRoute<'a>> {
        self.find(true)
    }

    /// The routes if nothing were chosen.
    #[must_use]
    pub fn inherited(&self) -> Vec<PossibleRoute<'a>> {
        self.find(false)
    }

    #[must_use]
    pub fn is_own(&self, branch: &Branch) -> bool {
        branch
            .source
            .object()
            .is_some_and(|(kind, name)| kind == Kind::Policy && name.as_str() == self.policy)
    }

    /// Whether the branch is tried before the subject's choice.
    #[must_use]
    pub fn is_earlier(&self, branch: &Branch) -> bool {
        let own = self.state.spec::<Policy>(&self.policy).map_or(order(self.kind), |it| it.order);
        let own =
            (i64::from(own), if self.policy.is_empty() { "who." } else { self.policy.as_str() });
        let object = self.object(branch).filter(|it| it.kind != Kind::Team);
        object.is_some_and(|it| (it.spec["order"].as_i64().unwrap_or(100), it.name.as_str()) < own)
    }

    /// The kind of subject whose choice the branch is.
    #[must_use]
    pub fn chosen_for(&self, branch: &Branch) -> Option<Kind> {
        let subject =
            Subject::of_policy(self.object(branch).filter(|it| it.kind == Kind::Policy)?)?;
        (read(self.state, &subject) != Stored::Custom).then_some(subject.key.kind)
    }

    fn find(&self, with_own: bool) -> Vec<PossibleRoute<'a>> {
        // The default gets what matches no branch.
        if self.kind == Kind::Settings {
            return vec![self.matching.own_route()];
        }
        let own = Assumed { policy: &self.policy, matches: with_own };
        let mut routes = self.matching.possible_routes(self.labels, own);
        // The choices of single monitors and rules are shown with those.
        routes.retain(|it| {
            it.conditions.is_empty()
                || self.chosen_for(it.top).is_none_or(|kind| order(kind) > order(self.kind))
        });
        routes
    }

    fn object(&self, branch: &Branch) -> Option<&'a Resource> {
        let (kind, name) = branch.source.object()?;
        self.state.get(kind, name.as_str())
    }
}
