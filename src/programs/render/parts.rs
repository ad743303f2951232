//! Caches the rendering of each object from one state to the next, so that a change only costs the objects it touches.

use crate::RenderError;
use std::sync::Arc;
use watchkeep_model::{Kind, Name, Resource, cluster::DeclaredState, spec::StoredSpec};

/// The rendered part of each object of one kind, sorted by name.
pub(crate) struct Parts<T>(Vec<Arc<Part<T>>>);

struct Part<T> {
    name: Name,
    spec: StoredSpec,
    project_spec: Option<StoredSpec>,
    value: T,
}

impl<T> Parts<T> {
    /// A part of `outdated` is reused if its object and that object's project are the same, and `is_valid` agrees.
    pub(crate) fn of(
        state: &DeclaredState,
        kind: Kind,
        outdated: Option<&Self>,
        is_valid: impl Fn(&Resource, &T) -> bool,
        mut make: impl FnMut(&Resource) -> Result<T, RenderError>,
    ) -> Result<Self, RenderError> {
        let mut known = outdated.map_or(&[][..], |it| &it.0).iter().peekable();
        let part = |object: &Resource| {
            let project =
                object.spec["project"].as_str().and_then(|name| state.get(Kind::Project, name));
            let project_spec = project.map(|it| &it.spec);
            while known.next_if(|it| it.name < object.name).is_some() {}
            let is_same = |it: &&Arc<Part<T>>| {
                it.name == object.name
                    && it.spec.ptr_eq(&object.spec)
                    && StoredSpec::option_ptr_eq(it.project_spec.as_ref(), project_spec)
                    && is_valid(object, &it.value)
            };
            if let Some(part) = known.next_if(is_same) {
                return Ok(Arc::clone(part));
            }
            let name = object.name.clone();
            let spec = object.spec.clone();
            Ok(Arc::new(Part {
                name,
                spec,
                project_spec: project_spec.cloned(),
                value: make(object)?,
            }))
        };
        state.of(kind).map(part).collect::<Result<_, _>>().map(Self)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &T> {
        self.0.iter().map(|part| &part.value)
    }
}
