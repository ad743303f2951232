//! Definitions of packs. The objects that one would declare are planned for an empty cluster, so that a wrong rule is
//! found now, and not by whoever fills in its form first.

use super::{Code, Findings, shape};
use crate::{Put, Request, plan};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_bundle::{build::MAX_PACK_BYTES, manifest::is_version};
use watchkeep_model::{
    Kind, Name, cluster::DeclaredState, label::Labels, language::Language, resource::Declared,
};
use watchkeep_pack::{Declaration, Pack, Packs};

/// The name of the service, and the value of a field for a project.
const EXAMPLE: &str = "example";

pub(super) fn check(declared: &Declared, state: &DeclaredState, findings: &mut Findings) {
    if declared.spec.to_string().len() > MAX_PACK_BYTES {
        let message = format!("a pack may have at most {} kB", MAX_PACK_BYTES / 1000);
        return findings.spec("", Code::BadValue, message);
    }
    let file = Pack::file(&declared.name, &declared.spec);
    let Some(pack) = shape::read::<Pack>(&file, findings) else { return };
    if !is_version(&pack.version) {
        findings.spec("version", Code::BadValue, r#"must be a version in quotes, such as "1.0""#);
    }
    if !pack.updates.is_empty() {
        findings.spec("updates", Code::BadValue, "is not supported; raise `version` instead");
    }
    let mut problems: BTreeSet<_> = pack.problems(&Packs::of(state)).into_iter().collect();
    if problems.is_empty() {
        problems.extend(of_example(&pack, state, false, Language::Zh));
        problems.extend(of_example(&pack, state, true, Language::En));
    }
    for (path, message) in problems {
        findings.spec(path, Code::BadValue, message);
    }
}

fn of_example(
    pack: &Pack,
    state: &DeclaredState,
    is_full: bool,
    language: Language,
) -> Vec<(String, String)> {
    let values = match pack.example(is_full) {
        Ok(values) => values,
        Err(errors) => {
            let problem = |it: watchkeep_pack::FieldError| {
                (
                    "fields".to_owned(),
                    format!("the default or example of `{}` {}", it.field, it.message),
                )
            };
            return errors.into_iter().map(problem).collect();
        }
    };
    let declaration =
        EXAMPLE.parse::<Name>().and_then(|name| Ok((pack.declare(&name, values, language)?, name)));
    let (Declaration { own, shared, .. }, name) = match declaration {
        Ok(declaration) => declaration,
        Err(error) => return vec![(String::new(), format!("the name of an object: {error}"))],
    };
    let project = Declared { kind: Kind::Project, name, labels: Labels::new(), spec: json!({}) };
    let puts = [project].into_iter().chain(own).chain(shared).map(Put::new).collect();
    let empty =
        DeclaredState { resources: BTreeMap::new(), derived: Default::default(), ..state.clone() };
    let errors = plan(&empty, &Request { puts, ..Request::default() }).errors;
    let problem = |error: crate::FieldError| {
        let mut parts = error.path.splitn(3, '/');
        let kind = parts.next().and_then(|it| it.parse().ok());
        let name = parts.next();
        let place = kind.zip(name).and_then(|(kind, name)| pack.path_of(kind, name, EXAMPLE));
        let Some(place) = place else {
            return (String::new(), format!("{}: {}", error.path, error.message));
        };
        let hint =
            if place.starts_with("own") { " (with the fields' defaults and examples)" } else { "" };
        (format!("{place}/{}", parts.next().unwrap_or_default()), error.message + hint)
    };
    errors.into_iter().map(problem).collect()
}
