//! The spec of a stored object: its JSON, and the same as the type of its kind, parsed on first use.

use crate::{Kind, Resource, cluster::DeclaredState, spec::Settings};
use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{DeserializeOwned, Error as _},
};
use serde_json::Value;
use std::{
    any::Any,
    fmt,
    ops::Deref,
    sync::{Arc, LazyLock, OnceLock},
};

/// The type of one kind's spec.
pub trait KindSpec: DeserializeOwned + Any + Send + Sync {
    const KIND: Kind;
}

macro_rules! kind_specs {
    ($($name:ident)*) => {
        $(impl KindSpec for super::$name {
            const KIND: Kind = Kind::$name;
        })*
    };
}

kind_specs! {
    Channel Contact Dashboard Department Dependency Exporter Host Inhibition Job Maintenance PackDefinition Pause Policy Project
    Receiver Region RemoteStorage Role Rotation Route RuleGroup RuleTest ScrapeJob Secret Settings Silence Source StatusPage
    Target Team Threshold TimeInterval Token User
}

/// Dereferences to the JSON as it was declared. Copies share the JSON and the parsed value.
#[derive(Clone)]
pub struct StoredSpec(Arc<Shared>);

struct Shared {
    json: Value,
    typed: OnceLock<Box<dyn Any + Send + Sync>>,
}

impl StoredSpec {
    /// Whether one is a copy of the other. Specs that are not may still be equal.
    #[must_use]
    pub fn ptr_eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }

    /// The same comparison for optional specs.
    #[must_use]
    pub fn option_ptr_eq(left: Option<&Self>, right: Option<&Self>) -> bool {
        left.map(|it| Arc::as_ptr(&it.0)) == right.map(|it| Arc::as_ptr(&it.0))
    }
}

impl From<Value> for StoredSpec {
    fn from(json: Value) -> Self {
        Self(Arc::new(Shared { json, typed: OnceLock::new() }))
    }
}

impl Deref for StoredSpec {
    type Target = Value;

    fn deref(&self) -> &Value {
        &self.0.json
    }
}

impl PartialEq for StoredSpec {
    fn eq(&self, other: &Self) -> bool {
        self.ptr_eq(other) || **self == **other
    }
}

impl fmt::Debug for StoredSpec {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&**self, formatter)
    }
}

impl fmt::Display for StoredSpec {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&**self, formatter)
    }
}

impl Serialize for StoredSpec {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (**self).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for StoredSpec {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Value::deserialize(deserializer).map(Self::from)
    }
}

impl Resource {
    /// The typed spec, or `None` if the object is of another kind or unreadable.
    #[must_use]
    pub fn spec<T: KindSpec>(&self) -> Option<&T> {
        (self.kind == T::KIND).then(|| self.try_spec().ok())?
    }

    /// The typed spec. It is parsed once, and kept as long as this version of the object.
    ///
    /// # Errors
    /// The spec has another shape, which admission prevents for stored objects.
    pub fn try_spec<T: KindSpec>(&self) -> Result<&T, serde_json::Error> {
        let cell = &self.spec.0.typed;
        let typed = if let Some(typed) = cell.get() {
            typed
        } else {
            let typed: T = self.parse_spec()?;
            cell.get_or_init(|| Box::new(typed))
        };
        typed.downcast_ref().ok_or_else(|| self.wrong_kind(T::KIND))
    }

    /// Parses the spec without keeping the result. This is for targets: a site can have 100,000, and what is derived from
    /// each is cached already, so a typed copy would only cost memory.
    ///
    /// # Errors
    /// As [`Self::try_spec`].
    pub fn parse_spec<T: KindSpec>(&self) -> Result<T, serde_json::Error> {
        if self.kind != T::KIND {
            return Err(self.wrong_kind(T::KIND));
        }
        // The same deserialiser as in admission, so that the binary holds each spec's code only once.
        serde_path_to_error::deserialize(&*self.spec)
            .map_err(serde_path_to_error::Error::into_inner)
    }

    fn wrong_kind(&self, expected: Kind) -> serde_json::Error {
        serde_json::Error::custom(format!("{} is no {expected}", self.key()))
    }
}

impl DeclaredState {
    /// The typed spec of the object with this name.
    #[must_use]
    pub fn spec<T: KindSpec>(&self, name: &str) -> Option<&T> {
        self.get(T::KIND, name)?.spec()
    }

    /// The typed specs of one kind, in the order of their names.
    pub fn specs<T: KindSpec>(&self) -> impl Iterator<Item = &T> {
        self.of(T::KIND).filter_map(Resource::spec)
    }

    /// The cluster's settings, or the defaults if they are missing or unreadable.
    #[must_use]
    pub fn settings(&self) -> &Settings {
        static DEFAULTS: LazyLock<Settings> = LazyLock::new(Settings::default);
        self.spec::<Settings>("default").unwrap_or_else(|| &DEFAULTS)
    }
}

#[cfg(test)]
mod tests {
    use crate::{
        Kind, fixture,
        spec::{Department, Team},
    };
    use serde_json::json;

    #[test]
    fn a_spec_is_parsed_once_for_each_version_and_only_as_its_kind() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Team, "ops", json!({"title": "Ops"}));
        assert!(state.get(Kind::Team, "ops").unwrap().try_spec::<Department>().is_err());

        let mut next = state.clone();
        let first: &Team = state.spec("ops").unwrap();
        fixture::put(&mut next, Kind::Team, "other", json!({}));
        assert!(std::ptr::eq(first, next.spec("ops").unwrap()));

        fixture::put(&mut next, Kind::Team, "ops", json!({"title": "Operations"}));
        assert_eq!(next.spec::<Team>("ops").unwrap().title, "Operations");
        assert_eq!(first.title, "Ops");
    }
}
