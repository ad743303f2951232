//! Moves monitors to another project.

use super::draft::{Draft, refusal, with_spec};
use crate::pack_list::services;
use watchkeep_model::{Kind, Name, Resource, language::Language};
use watchkeep_pack::{FieldKind, FormChange, InputValue, PACK, Pack, Packs, SERVICE};
use watchkeep_web::error::Problem;

pub(super) fn move_to(draft: &mut Draft<'_>, packs: &Packs, project: &str) -> Result<(), Problem> {
    let state = draft.before;
    let services = services(draft.before);
    for (source, monitors) in draft.sources() {
        let monitor = monitors[0];
        if monitors.iter().all(|it| it.project() == project) {
            continue;
        }
        draft.require_right(&source.key(), monitor)?;
        draft.require_all(&monitors)?;
        if let Some((pack, service, field)) = form(packs, source) {
            // The form also moves the service's secrets.
            let keys = services.get(pack.name.as_str()).and_then(|it| it.get(service.as_str()));
            let objects: Vec<&Resource> = keys
                .into_iter()
                .flatten()
                .filter_map(|it| state.get(it.kind, it.name.as_str()))
                .collect();
            let values = [(field.to_owned(), InputValue::One(project.to_owned()))].into();
            let change = FormChange { values, ..FormChange::default() };
            let edit = pack.edit(&service, &objects, change, Language::En).map_err(|errors| {
                let errors: Vec<_> =
                    errors.iter().map(|it| format!("{}: {}", it.field, it.message)).collect();
                refusal(monitor, &errors.join("; "))
            })?;
            for object in
                edit.puts.iter().filter(|it| state.get(it.kind, it.name.as_str()).is_some())
            {
                draft.put(object, monitor);
            }
            continue;
        }
        let mut moved = with_spec(source, (*source.spec).clone());
        if source.kind != Kind::Host {
            moved.spec["project"] = project.into();
        } else if state.get(Kind::Project, project).is_some() {
            moved.labels.insert("project".to_owned(), project.to_owned());
        } else {
            return Err(refusal(monitor, &format!("there is no project `{project:.80}`")));
        }
        draft.put(&moved, monitor);
    }
    Ok(())
}

/// The pack and service that made the object, and the form's field for the project.
fn form<'p>(packs: &'p Packs, source: &Resource) -> Option<(&'p Pack, Name, &'p str)> {
    let pack: &Pack = packs.get(source.labels.get(PACK)?)?;
    let field = pack.fields.iter().find(|it| it.kind == FieldKind::Project)?;
    Some((pack, source.labels.get(SERVICE)?.parse().ok()?, field.name.as_str()))
}
