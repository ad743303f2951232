//! The objects in the body of a request: as JSON or YAML, to be put or deleted.

use serde::Deserialize as _;
use serde_json::Value;
use std::collections::BTreeSet;
use watchkeep_admission::{
    Code, Delete, Expect, FieldError, Put, Request,
    document::{self, Parsed},
    recipients::{Choice, Subject},
    sync_export::SourceRecord,
};
use watchkeep_base::text_file;
use watchkeep_model::{Kind, Resource, Revision, cluster::DeclaredState, resource::Key};
use watchkeep_web::{
    error::Problem,
    extract::{json, unsupported},
    list::Selector,
};

pub const YAML: [&str; 3] = ["application/yaml", "application/x-yaml", "text/yaml"];

/// Decodes a body as text, in any encoding that an editor may have saved it in.
pub fn text(body: &[u8]) -> Result<String, Problem> {
    text_file::decode(body.to_vec())
        .map_err(|error| Problem::malformed(format!("the body cannot be read: {error}")))
}

/// Parses the body into puts and deletes, and returns the parse errors and the records of an export beside them.
pub(super) fn parse(
    mime: &str,
    body: &[u8],
) -> Result<(Request, Vec<FieldError>, Vec<SourceRecord>), Problem> {
    if YAML.contains(&mime) {
        let Parsed { puts, errors, records } = document::parse_yaml(&text(body)?);
        return Ok((Request { puts, ..Request::default() }, errors, records));
    }
    if mime != "application/json" {
        return Err(unsupported(mime, "application/json or application/yaml"));
    }
    let mut value: Value = json(text(body)?.as_bytes())?;
    let mut choices = Vec::new();
    if let Some(items) = value.as_array_mut() {
        let is_choice = |item: &Value| item.get("subject").is_some();
        choices = items.iter().filter(|it| is_choice(it)).map(choice).collect::<Result<_, _>>()?;
        items.retain(|it| !is_choice(it));
    }
    let (batch, errors) = read_json(value);
    Ok((Request { choices, ..batch }, errors, Vec::new()))
}

fn choice(item: &Value) -> Result<(Subject, Choice), Problem> {
    let subject = item["subject"].as_str().and_then(Subject::parse);
    subject.zip(Choice::deserialize(&item["recipients"]).ok()).ok_or_else(|| {
        Problem::malformed("a choice needs a `subject` like project/shop, and `recipients` with `first`, `minutes` and `next`")
    })
}

/// Reads one object or a list of them; `"delete": true` removes.
pub fn read_json(value: Value) -> (Request, Vec<FieldError>) {
    let items = match value {
        Value::Array(items) => items,
        one => vec![one],
    };
    let mut batch = Request::default();
    let mut errors = Vec::new();
    for item in items {
        match read(item) {
            Ok(Item::Put(put)) => batch.puts.push(*put),
            Ok(Item::Delete(delete)) => batch.deletes.push(delete),
            Err(found) => errors.extend(found),
        }
    }
    (batch, errors)
}

/// One object of a JSON batch.
pub enum Item {
    /// Create or replace.
    Put(Box<Put>),
    Delete(Delete),
}

pub fn read(mut value: Value) -> Result<Item, Vec<FieldError>> {
    let mut take = |field: &str| value.as_object_mut().and_then(|object| object.remove(field));
    let delete = take("delete") == Some(Value::Bool(true));
    let expect = parse_if_match(take("if_match"))?;
    if delete && let Some(object) = value.as_object_mut() {
        object.entry("spec").or_insert_with(|| Value::Object(serde_json::Map::new()));
    }
    let declared = document::parse_value(value)?;
    if !delete {
        return Ok(Item::Put(Box::new(Put { expect, ..Put::new(declared) })));
    }
    let key = Key { kind: declared.kind, name: declared.name };
    Ok(Item::Delete(Delete { key, expect }))
}

fn parse_if_match(given: Option<Value>) -> Result<Expect, Vec<FieldError>> {
    let Some(given) = given else { return Ok(Expect::Any) };
    let revision = given.as_str().and_then(|text| text.parse().ok());
    revision.map(|revision| Expect::Revision(Revision(revision))).ok_or_else(|| {
        let message = "`if_match` must be the revision of the object, as a text of digits";
        vec![FieldError {
            path: "if_match".to_owned(),
            code: Code::BadValue,
            message: message.to_owned(),
            line: None,
            column: None,
        }]
    })
}

/// Deletes for the objects that match the selector and are not in the batch. An empty selector is refused: it would
/// delete every other object.
pub(super) fn prune(
    state: &DeclaredState,
    selector: &str,
    batch: &Request,
) -> Result<Vec<Delete>, Problem> {
    if selector.trim().is_empty() {
        return Err(Problem::bad_query("`prune` needs a label selector: `team=web`"));
    }
    let selector = Selector::parse(Some(selector))?;
    let kept: BTreeSet<Key> = batch
        .puts
        .iter()
        .map(Put::key)
        .chain(batch.deletes.iter().map(|delete| delete.key.clone()))
        .collect();
    let config_kinds = Kind::ALL.iter().filter(|kind| !is_account(**kind));
    let objects = config_kinds.flat_map(|kind| state.of(*kind));
    let pruned = objects.filter(|object| selector.holds(&object.labels)).map(Resource::key);
    let pruned = pruned.filter(|key| !kept.contains(key));
    Ok(pruned.map(|key| Delete { key, expect: Expect::Any }).collect())
}

const fn is_account(kind: Kind) -> bool {
    matches!(kind, Kind::User | Kind::Token)
}
