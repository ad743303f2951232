//! Parses declared objects from YAML with one or more documents, or from JSON. In both, a list stands for
//! its items. All errors are reported, each with its position.

pub mod raw;

mod envelope;
mod tree;

pub use tree::Positions;

use super::{
    code::Code,
    field_error::FieldError,
    request::Put,
    sync_export::{self, SourceRecord},
};
use tree::Node;
use watchkeep_model::{Resource, resource::Declared};

/// The result of parsing a text.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Parsed {
    /// The objects with a valid envelope, in the order of the text.
    pub puts: Vec<Put>,
    /// Errors in the other objects, or in the text as a whole.
    pub errors: Vec<FieldError>,
    /// Which sources owned the objects when they were exported.
    pub records: Vec<SourceRecord>,
}

/// Reads YAML with any number of documents; empty ones are skipped.
#[must_use]
pub fn parse_yaml(text: &str) -> Parsed {
    match serde_saphyr::from_multiple_with_options::<Node>(text, tree::options()) {
        Ok(documents) => objects(documents),
        Err(error) => Parsed { errors: vec![not_yaml(&error)], ..Parsed::default() },
    }
}

/// Parses the first document of a YAML text as an arbitrary value.
///
/// # Errors
/// A syntax error, with its position.
pub fn parse_one(text: &str) -> Result<(serde_json::Value, Positions), FieldError> {
    let documents = serde_saphyr::from_multiple_with_options::<Node>(text, tree::options())
        .map_err(|error| not_yaml(&error))?;
    let first = documents.into_iter().next();
    Ok(first.map(|node| (node.value, node.places)).unwrap_or_default())
}

fn not_yaml(error: &serde_saphyr::Error) -> FieldError {
    let place = error.location();
    FieldError {
        path: "document".to_owned(),
        code: Code::Malformed,
        message: format!("this is not YAML: {}", reason(&error.without_snippet().to_string())),
        line: place.map(|at| u32::try_from(at.line()).unwrap_or(u32::MAX)),
        column: place.map(|at| u32::try_from(at.column()).unwrap_or(u32::MAX)),
    }
}

/// Parses a YAML text with one document as an arbitrary value.
///
/// # Errors
/// A syntax error with its position, or more than one document.
pub fn value_of_yaml(text: &str) -> Result<serde_json::Value, FieldError> {
    let documents = serde_saphyr::from_multiple_with_options::<Node>(text, tree::options())
        .map_err(|error| not_yaml(&error))?;
    let mut values = documents.into_iter().map(|node| node.value);
    match (values.next(), values.next()) {
        (value, None) => Ok(value.unwrap_or_default()),
        _ => Err(FieldError::new("document", Code::Malformed, "only one document is allowed here")),
    }
}

/// Reads one JSON object or a list of them.
#[must_use]
pub fn parse_json(bytes: &[u8]) -> Parsed {
    match serde_json::from_slice::<serde_json::Value>(bytes) {
        Ok(value) => objects(vec![Node::without_places(value)]),
        Err(error) => {
            let narrow = |number: usize| u32::try_from(number).ok().filter(|number| *number > 0);
            Parsed {
                errors: vec![FieldError {
                    path: "document".to_owned(),
                    code: Code::Malformed,
                    message: format!("this is not JSON: {error}"),
                    line: narrow(error.line()),
                    column: narrow(error.column()),
                }],
                ..Parsed::default()
            }
        }
    }
}

/// Takes one object that is already a JSON value.
///
/// # Errors
/// Everything that is wrong with its envelope.
pub fn parse_value(value: serde_json::Value) -> Result<Declared, Vec<FieldError>> {
    envelope::read(Node::without_places(value), "object").map(|put| put.declared)
}

/// Objects as YAML, one document each, as `parse_yaml` reads it. With their server fields.
///
/// # Errors
/// A value that YAML cannot represent, which admitted objects never have.
pub fn to_yaml<'a>(
    resources: impl IntoIterator<Item = &'a Resource>,
) -> Result<String, serde_saphyr::SerializeError> {
    let mut text = String::new();
    for resource in resources {
        text.push_str("---\n");
        text.push_str(&watchkeep_render::yaml::text(resource)?);
    }
    Ok(text)
}

fn objects(documents: Vec<Node>) -> Parsed {
    let mut parsed = Parsed::default();
    let items = documents.into_iter().map(unwrap_page).flat_map(Node::into_items);
    for (position, node) in items.enumerate() {
        let observed = node.value["observed"].clone();
        match envelope::read(node, &format!("document/{}", position + 1)) {
            Ok(put) => {
                parsed.records.extend(sync_export::parse(&put.declared, &observed));
                parsed.puts.push(put);
            }
            Err(errors) => parsed.errors.extend(errors),
        }
    }
    parsed
}

/// The list in `{"items": […], "total": N}`, which `watchkeep get KINDS -o json` prints.
fn unwrap_page(mut node: Node) -> Node {
    let has_two_fields = node.value.as_object().is_some_and(|fields| fields.len() == 2);
    if has_two_fields && node.value["items"].is_array() && node.value["total"].is_number() {
        return Node::without_places(node.value["items"].take());
    }
    node
}

/// The parser's message without its advice to programmers, and without the position, which has its own
/// fields.
fn reason(text: &str) -> &str {
    let line = text.lines().next().unwrap_or_default();
    let end =
        [" at line ", ", set DuplicateKeyPolicy"].iter().filter_map(|mark| line.find(mark)).min();
    &line[..end.unwrap_or(line.len())]
}
