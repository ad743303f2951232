//! Values of a response to which a later release may add.

use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::Value;
use std::{fmt, marker::PhantomData};

/// A `T`, usually a variant of an enum, or what a newer node has sent in its place. It is printed as it was sent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Open<T>(Value, #[serde(skip)] PhantomData<T>);

impl<T> Open<T> {
    /// By its name in JSON, which need not be one of `T`.
    #[must_use]
    pub fn named(name: &str) -> Self {
        Self(name.into(), PhantomData)
    }
}

impl<T: DeserializeOwned> Open<T> {
    /// `None` if this release does not know it.
    #[must_use]
    pub fn known(&self) -> Option<T> {
        T::deserialize(&self.0).ok()
    }
}

impl<T: Serialize> From<T> for Open<T> {
    fn from(value: T) -> Self {
        Self(serde_json::to_value(value).unwrap_or_default(), PhantomData)
    }
}

impl<T: Serialize> PartialEq<T> for Open<T> {
    fn eq(&self, other: &T) -> bool {
        serde_json::to_value(other).is_ok_and(|it| it == self.0)
    }
}

impl<T> fmt::Display for Open<T> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Value::Null => Ok(()),
            Value::String(name) => formatter.pad(name),
            other => other.fmt(formatter),
        }
    }
}
