//! Reads the response of a node of any release into the types of this one.
//!
//! A field that the node does not have yet is empty: `None`, `""`, 0, `false`, or a list or struct of nothing. One that
//! only a newer node has is ignored. So the types need no `#[serde(default)]`, which would make their fields optional in
//! the API document. Where "not sent" must differ from "empty", the field is an `Option`.

use serde::{
    Deserialize as _, Deserializer,
    de::{
        DeserializeOwned, Error as _, IgnoredAny, IntoDeserializer, Visitor,
        value::{MapDeserializer, SeqDeserializer},
    },
    forward_to_deserialize_any,
};
use serde_json::{Error, Value};

/// Not for specs, whose defaults are not all empty.
///
/// # Errors
/// A value has another type.
pub fn read<T: DeserializeOwned>(json: &Value) -> Result<T, Error> {
    T::deserialize(Lenient(json))
}

/// For `deserialize_with` of a struct that another deserializer would read, as serde's buffer does if it is flattened.
/// Beside a flattened field, one that a node may lack does need `#[serde(default)]`.
///
/// # Errors
/// As [`read`].
pub fn object<'de, D: Deserializer<'de>, T: DeserializeOwned>(fields: D) -> Result<T, D::Error> {
    read(&Value::Object(serde_json::Map::deserialize(fields)?)).map_err(D::Error::custom)
}

/// For `deserialize_with` of a field that no client reads, which saves compiling a reader for its type. Keep the field
/// private. `skip_deserializing` would drop it from the API document.
///
/// # Errors
/// The input is no JSON.
pub fn unread<'de, D: Deserializer<'de>, T: Default>(field: D) -> Result<T, D::Error> {
    IgnoredAny::deserialize(field).map(|_| T::default())
}

struct Lenient<'de>(&'de Value);

type Elements<'de> = SeqDeserializer<std::vec::IntoIter<Lenient<'de>>, Error>;
type Entries<'de> = MapDeserializer<'de, std::vec::IntoIter<(&'de str, Lenient<'de>)>, Error>;

// These are not generic, so that they are compiled once and not for each type.
impl<'de> Lenient<'de> {
    fn elements(&self) -> Result<Elements<'de>, Error> {
        let elements = match self.0 {
            Value::Null => Vec::new(),
            Value::Array(elements) => elements.iter().map(Lenient).collect(),
            _ => return Err(Error::custom("expected a list")),
        };
        Ok(SeqDeserializer::new(elements.into_iter()))
    }

    fn entries(&self) -> Result<Entries<'de>, Error> {
        let entries = match self.0 {
            Value::Null => Vec::new(),
            Value::Object(map) => map.iter().map(|(key, it)| (key.as_str(), Lenient(it))).collect(),
            _ => return Err(Error::custom("expected an object")),
        };
        Ok(MapDeserializer::new(entries.into_iter()))
    }

    fn fields(&self, name: &str, fields: &[&str]) -> Result<Elements<'de>, Error> {
        if !self.0.is_object() && !self.0.is_null() {
            return Err(Error::custom(format!("expected an object for {name}")));
        }
        let values: Vec<_> = fields.iter().map(|field| Lenient(&self.0[field])).collect();
        Ok(SeqDeserializer::new(values.into_iter()))
    }
}

impl<'de> IntoDeserializer<'de, Error> for Lenient<'de> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

macro_rules! empty_if_null {
    ($visit:ident($empty:expr): $($method:ident)*) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            if self.0.is_null() { visitor.$visit($empty) } else { self.0.$method(visitor) }
        }
    )*};
}

impl<'de> Deserializer<'de> for Lenient<'de> {
    type Error = Error;

    empty_if_null!(visit_bool(false): deserialize_bool);
    empty_if_null!(visit_str(""): deserialize_str deserialize_string);
    empty_if_null!(visit_u64(0): deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64);
    empty_if_null!(visit_u64(0): deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64);
    empty_if_null!(visit_u64(0): deserialize_f32 deserialize_f64);
    forward_to_deserialize_any!(char bytes byte_buf unit unit_struct tuple tuple_struct identifier ignored_any);

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.0.deserialize_any(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.0.is_null() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(self.elements()?)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_map(self.entries()?)
    }

    /// Passes all fields by position, so none is missing, and the larger half of each derived reader, which finds them by
    /// name, is never compiled.
    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        // It fails if values are left over, as they would be with an `alias`.
        self.fields(name, fields)?.deserialize_any(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.0.deserialize_enum(name, variants, visitor)
    }
}
