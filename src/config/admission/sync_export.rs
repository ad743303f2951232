//! Carries sync records through `export` and `apply`, so that sources own their objects on a new cluster, too.
//!
//! They are in the field `observed.synced`, which earlier releases ignore. Each is under its row's key,
//! `SOURCE/KIND/NAME`, so a document that is copied under another name belongs to no source.

use crate::sync::{CONFINED_PREFIX, SourceObject, SyncRecord};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use watchkeep_model::{
    Kind, Name, Resource,
    resource::{Declared, Key},
};
use watchkeep_scope::Projects;
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Space},
};

const PAGE_SIZE: usize = 5_000;

/// A record as it is written in a document.
#[derive(Serialize, Deserialize)]
struct Entry {
    created: bool,
    /// Left out if it equals the object.
    #[serde(skip_serializing_if = "Option::is_none")]
    reported: Option<SourceObject>,
}

/// One source's record of one object.
#[derive(Debug, Clone, PartialEq)]
pub struct SourceRecord {
    pub object: Key,
    row_key: String,
    record: SyncRecord,
}

impl SourceRecord {
    fn new(row_key: String, record: SyncRecord) -> Option<Self> {
        let (source, object) = row_key.split_once('/')?;
        source.strip_prefix(CONFINED_PREFIX).unwrap_or(source).parse::<Name>().ok()?;
        let (kind, name) = object.split_once('/')?;
        let object = Key { kind: kind.parse().ok()?, name: name.parse().ok()? };
        Some(Self { object, row_key, record })
    }

    /// Whether it is from a list that a client confined to these projects could have sent.
    #[must_use]
    pub fn is_within(&self, projects: &Projects) -> bool {
        let project = self.record.said.spec.get("project").and_then(Value::as_str);
        self.object.kind == Kind::Target
            && self.row_key.starts_with(CONFINED_PREFIX)
            && project.is_some_and(|project| projects.holds(project))
    }

    /// The change that stores it.
    #[must_use]
    pub fn put(self) -> Change {
        Change::PutRow(Space::Source, self.row_key.into(), json!(self.record).to_string().into())
    }

    #[must_use]
    pub fn delete(self) -> Change {
        Change::DeleteRow(Space::Source, self.row_key.into())
    }
}

/// The records by which any source may delete one of these objects. Blocking.
///
/// # Errors
/// The store cannot be read.
pub fn owners(
    store: &Store,
    kind: Kind,
    objects: &BTreeMap<Name, SyncRecord>,
) -> Result<Vec<SourceRecord>, StoreError> {
    if objects.is_empty() {
        return Ok(Vec::new());
    }
    let records = stored(store, |it| {
        it.record.made && it.object.kind == kind && objects.contains_key(&it.object.name)
    })?;
    Ok(records.into_values().flatten().collect())
}

/// The stored records that `is_wanted` selects, by object. Blocking.
///
/// # Errors
/// The store cannot be read.
pub fn stored(
    store: &Store,
    is_wanted: impl Fn(&SourceRecord) -> bool,
) -> Result<BTreeMap<Key, Vec<SourceRecord>>, StoreError> {
    let mut all = BTreeMap::<Key, Vec<SourceRecord>>::new();
    let mut start = Vec::new();
    loop {
        let page = store.rows(Space::Source, &start, PAGE_SIZE)?;
        let Some((last, ..)) = page.last() else { return Ok(all) };
        start = [&last[..], &[0]].concat();
        let records = page.iter().filter_map(|(key, _, row)| {
            SourceRecord::new(
                str::from_utf8(key).ok()?.to_owned(),
                serde_json::from_slice(row).ok()?,
            )
        });
        for record in records.filter(&is_wanted) {
            all.entry(record.object.clone()).or_default().push(record);
        }
    }
}

/// The lines that are appended to an object's YAML document.
///
/// # Errors
/// A value that YAML cannot represent.
pub fn to_yaml(
    object: &Resource,
    records: &[SourceRecord],
) -> Result<String, serde_saphyr::SerializeError> {
    let current = SourceObject::new(&object.labels, &object.spec);
    let entries = records.iter().map(|SourceRecord { row_key, record, .. }| {
        let reported = (record.said != current).then(|| record.said.clone());
        (row_key, Entry { created: record.made, reported })
    });
    let entries: BTreeMap<_, _> = entries.collect();
    watchkeep_render::yaml::text(&json!({"observed": {"synced": entries}}))
}

/// The records in a document's field `observed`. Like the rest of that field, invalid ones are ignored.
pub(crate) fn parse(object: &Declared, observed: &Value) -> Vec<SourceRecord> {
    let entries = observed["synced"].as_object().into_iter().flatten();
    let records = entries.filter_map(|(row_key, entry)| {
        let Entry { created, reported } = Entry::deserialize(entry).ok()?;
        let said = reported.unwrap_or_else(|| SourceObject::new(&object.labels, &object.spec));
        let made = created && object.kind != Kind::Host;
        SourceRecord::new(row_key.clone(), SyncRecord { said, made })
    });
    records.filter(|it| it.object.kind == object.kind && it.object.name == object.name).collect()
}
