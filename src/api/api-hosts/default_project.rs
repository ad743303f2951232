//! The project of a monitor whose form needs one and names none.

use serde_json::json;
use std::collections::BTreeMap;
use watchkeep_admission::Put;
use watchkeep_model::{Kind, label::Labels, language::Language, resource::Declared};
use watchkeep_pack::{FieldKind, InputValue, Pack};
use watchkeep_text::t;
use watchkeep_web::deps::Deps;

const DEFAULT: &str = "default";

/// Fills in the client's only project, or else `default`. Returns that project if it has to be created.
pub(super) fn fill(
    deps: &Deps,
    pack: &Pack,
    values: &mut BTreeMap<String, InputValue>,
    language: Language,
) -> Option<Put> {
    let field = pack.fields.iter().find(|it| it.kind == FieldKind::Project && !it.optional)?;
    if !field.default.is_empty() || values.get(&field.name).is_some_and(|it| !it.is_empty()) {
        return None;
    }
    let visible = deps.state();
    let name = match visible.of(Kind::Project).take(2).collect::<Vec<_>>()[..] {
        [only] => only.name.as_str(),
        _ if deps.visible.holds(DEFAULT) => DEFAULT,
        // The form then says that the project is missing.
        _ => return None,
    };
    values.insert(field.name.clone(), InputValue::One(name.to_owned()));
    let title = t!(language, monitor.default_project);
    let name = name.parse().ok().filter(|_| visible.get(Kind::Project, name).is_none())?;
    let spec = json!({ "title": title });
    Some(Put::new(Declared { kind: Kind::Project, name, labels: Labels::new(), spec }))
}
