//! Passwords are asked for or come from files, never from arguments, which every process list shows.

use super::{
    MonitorArgs,
    form::pair,
    packs::{field, fields},
};
use crate::{account, api, exit::Stop};
use anyhow::Context as _;
use std::{collections::BTreeMap, path::Path};
use watchkeep_base::{redact::Secret, text_file};
use watchkeep_pack::FieldKind;

/// Passwords, each with its field. A dry run keeps none, so it needs none.
pub(super) fn secrets<'p>(
    pack: &'p api::PackLine,
    args: &MonitorArgs,
) -> Result<Vec<(&'p str, Secret<String>)>, Stop> {
    let mut files = BTreeMap::new();
    for text in &args.secret_file {
        files.extend([pair(text)?]);
    }
    let mut secrets = Vec::new();
    for field in fields(pack, FieldKind::Secret) {
        let secret = match files.remove(field) {
            None if args.edit.is_some() || !is_prompted_for(pack, field, args) => continue,
            _ if args.dry_run => Secret::new("any".to_owned()),
            Some(file) => read_secret(file)?,
            None => account::ask_password(&prompt(pack, field))?,
        };
        secrets.push((field, secret));
    }
    match files.keys().next().filter(|_| !args.dry_run) {
        Some(field) => Err(Stop::Usage(format!("`{field}` is not a password field of this form"))),
        None => Ok(secrets),
    }
}

pub(super) fn read_secret(file: &str) -> Result<Secret<String>, Stop> {
    let text = text_file::read(Path::new(file));
    let text = Secret::new(text.with_context(|| format!("reading {file}"))?);
    let text = text.expose();
    Ok(Secret::new(text.strip_suffix('\n').unwrap_or(text).to_owned()))
}

/// Of the advanced fields only passwords are asked for, once a user is set. An SNMP user replaces the community.
fn is_prompted_for(pack: &api::PackLine, name: &str, args: &MonitorArgs) -> bool {
    let has_user = args.set.iter().any(|text| text.starts_with("user="));
    match field(pack, name).is_some_and(|it| it.advanced) {
        true => has_user && name.ends_with("password"),
        false => !(has_user && name == "community"),
    }
}

pub(super) fn prompt(pack: &api::PackLine, name: &str) -> String {
    let field = field(pack, name);
    let title = field.map_or(name, |it| &it.title);
    if field.is_some_and(|it| it.optional) {
        format!("{title} (may be empty): ")
    } else {
        format!("{title}: ")
    }
}
