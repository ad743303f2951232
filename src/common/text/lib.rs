//! The server's texts in each language. The build compiles them from `assets/texts`, whose README has the format.

pub mod codes;
#[cfg(test)]
mod generate;

use std::fmt::Display;
use watchkeep_model::language::Language;

pub const LANGUAGES: [Language; 2] = [Language::En, Language::Zh];

/// A text by its file and key, with named values as in `format!`: `t!(language, message.was, summary)`.
///
/// It is a `&'static str` if it has no placeholders, and otherwise a `String`. Values are neither escaped nor searched for
/// further placeholders. An unknown key, and a missing or unknown value, do not compile.
#[macro_export]
macro_rules! t {
    (@value $name:ident) => { &$name };
    (@value $name:ident $value:expr) => { &$value };
    ($language:expr, $area:ident.$key:ident $(, $name:ident $(= $value:expr)?)* $(,)?) => {
        $crate::catalogue::$area::$key { $($name: $crate::t!(@value $name $($value)?)),* }.of($language)
    };
}

/// A module for each file, and a struct for each key, whose fields are its placeholders.
#[doc(hidden)]
#[expect(
    non_camel_case_types,
    reason = "a key is spelled as in its file, so that a search finds both"
)]
pub mod catalogue {
    include!(concat!(env!("OUT_DIR"), "/catalogue.rs"));
}

/// The value `n` of a text that has a singular.
pub trait Count: Display {
    fn is_one(&self) -> bool;
}

impl Count for u64 {
    fn is_one(&self) -> bool {
        *self == 1
    }
}

impl Count for usize {
    fn is_one(&self) -> bool {
        *self == 1
    }
}

#[cfg(test)]
mod tests;
