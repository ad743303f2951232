//! Uptime Kuma's backup. Its monitors become what the packs `http`, `tcp`, `icmp` and `dns` declare.

mod form;

use super::declare::Declarer;
use crate::{
    SecretValue,
    form::{find, get, list},
    names::{self, Numbers},
};
use form::{PackForm, is_true};
use serde_json::json;
use std::collections::BTreeSet;
use watchkeep_admission::{code::Code, document::raw::Raw};
use watchkeep_model::{Kind, Name, language::Language, resource::Declared};
use watchkeep_pack::{Declaration, InputValue};

const MONITORS: &str = "monitorList";
/// Admission compares each website check with all other targets.
const MAX_MONITORS: usize = 2_000;

pub(super) fn is_backup(document: &Raw) -> bool {
    list(document, MONITORS).first().is_some_and(|monitor| find(monitor, "type").is_some())
}

pub(super) fn read(backup: &Raw, declarer: &mut Declarer<'_>) {
    let monitors = list(backup, MONITORS);
    if monitors.len() > MAX_MONITORS {
        let message = format!("one import takes at most {MAX_MONITORS} monitors of Uptime Kuma");
        declarer.file.problem(0, Code::NotSupported, message);
        return;
    }
    let project = match declarer.project(None, backup.place.0) {
        Ok(project) => project,
        Err(message) => return declarer.file.problem(0, Code::MissingReference, message),
    };
    let language = declarer.state.settings().language;
    let mut importer = Importer {
        declarer,
        project,
        language: language.unwrap_or_default(),
        declared: BTreeSet::new(),
        numbers: Numbers::default(),
    };
    for monitor in monitors {
        importer.monitor(monitor);
    }
    let file = &mut *declarer.file;
    file.note(
        0,
        "groups, tags and time-outs of Uptime Kuma are not imported; only websites keep their \
         interval and retries, the other monitors get those of their pack",
    );
    if !list(backup, "notificationList").is_empty() {
        file.note(
            0,
            "its notifications are not imported: add channels (`watchkeep manual channels`)",
        );
    }
}

struct Importer<'i, 'a> {
    declarer: &'i mut Declarer<'a>,
    project: Name,
    language: Language,
    declared: BTreeSet<(Kind, String)>,
    numbers: Numbers,
}

impl Importer<'_, '_> {
    fn monitor(&mut self, monitor: &Raw) {
        let line = monitor.place.0;
        let title = get(monitor, "name").unwrap_or_default();
        if get(monitor, "type").as_deref() == Some("group") {
            return;
        }
        if find(monitor, "active").is_some() && !is_true(monitor, "active") {
            return self.declarer.file.note(line, format!("{title} is left out: it is paused"));
        }
        if let Err(reason) = PackForm::of(monitor).and_then(|form| self.declare(form, &title, line))
        {
            let message = format!("{title} is not imported: {reason}");
            self.declarer.file.problem(line, Code::NotSupported, message);
        }
    }

    fn declare(&mut self, form: PackForm, title: &str, line: u32) -> Result<(), String> {
        let PackForm { pack, address, mut values, secrets, notes } = form;
        let pack = watchkeep_pack::built_in::get(pack).ok_or("its pack is missing")?;
        values.insert("targets".to_owned(), InputValue::Many(vec![address.clone()]));
        values.insert("project".to_owned(), InputValue::One(self.project.to_string()));
        let form_values = pack.form_values(values, secrets).map_err(|errors| {
            let errors = errors.iter().map(|error| format!("`{}` {}", error.field, error.message));
            errors.collect::<Vec<_>>().join("; ")
        })?;
        let wanted = Some(names::slug(title)).filter(|slug| !slug.is_empty());
        let wanted = wanted.unwrap_or_else(|| pack.usual_name(&form_values));
        let name = self.name(wanted, pack.job().unwrap_or_default(), &address);
        let Declaration { own, shared, values } =
            pack.declare(&name, form_values, self.language).map_err(|error| error.to_string())?;
        let state = self.declarer.state;
        for object in shared.into_iter().filter(|it| state.get(it.kind, it.name.as_str()).is_none())
        {
            self.add(object, line);
        }
        for mut object in own {
            // It also keeps the series of two checks of one URL apart.
            if object.kind == Kind::Target && !title.is_empty() {
                object.spec["labels"]["name"] = json!(title);
            }
            self.add(object, line);
        }
        let value = |(secret, value)| SecretValue { secret, line: Some(line), value };
        self.declarer.file.values.extend(values.into_iter().map(value));
        for note in notes {
            self.declarer.file.note(line, format!("{title}: {note}"));
        }
        Ok(())
    }

    /// The name that an earlier import gave to this monitor, or one that is free for its secrets, too.
    fn name(&mut self, wanted: String, job: &str, address: &str) -> Name {
        let state = self.declarer.state;
        let options = self.declarer.options;
        let project = self.project.as_str();
        let declared = &self.declared;
        self.numbers.free(&[wanted], |name| {
            let is_same = state.get(Kind::Target, name).is_some_and(|it| {
                it.spec["job"] == job
                    && it.spec["project"] == project
                    && it.spec["targets"] == json!([address])
            });
            let mut secrets = ["password", "token"].iter().map(|end| format!("{name}-{end}"));
            let is_free = options.is_free(state, Kind::Target, name)
                && secrets.all(|secret| options.is_free(state, Kind::Secret, &secret));
            (is_same || is_free) && !declared.contains(&(Kind::Target, name.to_owned()))
        })
    }

    fn add(&mut self, object: Declared, line: u32) {
        if self.declared.insert((object.kind, object.name.to_string())) {
            self.declarer.add(object, line);
        }
    }
}
