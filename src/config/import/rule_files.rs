//! Rule files → `rule-group` objects, next to those that are already declared.
//! Those of a set-up belong to its project; for others [`home`] decides.

use super::{
    ImportOptions,
    form::find,
    names,
    report::FileRead,
    rule_meaning::{Change, RuleContext},
    values::take,
    verify::RuleBaseline,
};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::{
    code::Code,
    document::raw::{Raw, RawValue},
    request::Put,
    rules::{
        self, Group,
        home::{self, belongs, is_alike, is_same},
    },
};
use watchkeep_model::{Kind, Name, cluster::DeclaredState};

/// Declares the groups of a rule file.
pub(super) fn read(
    text: &str,
    documents: Vec<Raw>,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let (groups, errors) = rules::read(documents);
    file.problems.extend(errors.into_iter().map(Into::into));
    let globals = options.upload.globals.as_ref();
    let context = context(options, state, file);
    let is_of_set_up = !context.set_up.projects.is_empty();
    let mut used_names = BTreeSet::new();
    let mut names = Vec::new();
    let mut changes: BTreeMap<Change, BTreeSet<String>> = BTreeMap::new();
    for mut group in groups {
        if let Some(globals) = globals {
            globals.apply_to_rule_group(&mut group.spec);
        }
        let place = group.place;
        let of_set_up = is_of_set_up.then(|| context.set_up.home.clone().unwrap_or_default());
        let Some(home) = of_set_up.or_else(|| owner(&group, options, state)) else {
            let message = "say which project these rules belong to: `--project NAME`";
            file.problem(place.0, Code::MissingReference, message);
            continue;
        };
        let of_home = |home| state.of(Kind::RuleGroup).filter(move |it| belongs(it, home));
        if let Some(shared) = of_home("").find(|it| !home.is_empty() && is_same(it, &group)) {
            let note = format!(
                "rule-group/{} has the same rules for all projects: delete it if an earlier import left it",
                shared.name
            );
            file.note(place.0, note);
        }
        // An exported file, or one that an earlier release imported, stays as it is.
        if is_of_set_up || !of_home(&home).any(|it| is_same(it, &group)) {
            for (rule, of_rule) in context.apply(&mut group.spec, &home) {
                for change in of_rule {
                    changes.entry(change).or_default().insert(rule.clone());
                }
            }
        }
        let put = declare(group, &home, options, state, &used_names, file);
        names.push((place, put.declared.name.clone()));
        used_names.insert(put.declared.name.clone());
        file.puts.push(put);
    }
    for (change, rules) in changes {
        file.note(0, format!("{}: {}", Vec::from_iter(rules).join(", "), change.text()));
    }
    if globals.is_some() {
        context.set_up.mark(file, state);
        file.baseline.rule_files.push(RuleBaseline { text: text.to_owned(), names, context });
    }
}

/// A rule file is part of a set-up if its `prometheus.yml` names it, or if it is imported for the project of one.
fn context(options: &ImportOptions, state: &DeclaredState, file: &mut FileRead) -> RuleContext {
    let set_up = &options.upload.set_up;
    let globals = options.upload.globals.as_ref();
    let is_added = || options.project.is_some() && set_up.is_imported(state);
    if globals.is_none() && !is_added() {
        return RuleContext::default();
    }
    let mut set_up = set_up.with_projects(options, state, file);
    if !options.may_share {
        // Its author cannot read several projects in one group.
        set_up.projects.clear();
    }
    RuleContext {
        set_up,
        is_prometheus_2: !options.is_prometheus_3,
        external_labels: globals.map(|it| it.external_labels.clone()),
        old_targets: options.upload.old_targets.clone(),
    }
}

/// The group's project; empty if it is shared, `None` if it cannot be determined.
fn owner(group: &Group, options: &ImportOptions, state: &DeclaredState) -> Option<String> {
    let named = options.project.as_deref();
    if options.may_share {
        return Some(home::of(group, named, state));
    }
    let mut all = state.of(Kind::Project).map(|project| project.name.as_str());
    let only = || all.next().filter(|_| all.next().is_none());
    named.or_else(only).map(str::to_owned)
}

fn declare(
    group: Group,
    home: &str,
    options: &ImportOptions,
    state: &DeclaredState,
    used_names: &BTreeSet<Name>,
    file: &mut FileRead,
) -> Put {
    let line = group.place.0;
    let of_home = || {
        state.of(Kind::RuleGroup).filter(|it| belongs(it, home) && !used_names.contains(&it.name))
    };
    if let Some(same) = of_home().find(|it| is_same(it, &group)) {
        file.note(line, format!("`{}` already exists as rule-group/{}", group.name, same.name));
        let mut put = group.into_put(same.name.clone(), home, state);
        put.declared.spec = (*same.spec).clone();
        return put;
    }
    // A group of another file of this import is not an earlier version of this one.
    let mut earlier = of_home().filter(|it| !options.upload.rule_groups.contains(&it.name));
    if let Some(before) = earlier.find(|it| is_alike(it, home, &group)) {
        let name = before.name.clone();
        return group.into_put(name, home, state);
    }
    let slug = match group.name.parse::<Name>() {
        Ok(name) => name.to_string(),
        Err(_) => names::slug(&group.name),
    };
    let slug = if slug.is_empty() { "group".to_owned() } else { slug };
    let stem = names::slug(names::stem(&file.file));
    let longer = if stem.is_empty() || stem == slug {
        format!("{slug}-2")
    } else {
        format!("{stem}-{slug}")
    };
    let is_free =
        |text: &str| options.is_free(state, Kind::RuleGroup, text) && !used_names.contains(text);
    let name = names::free(&[slug.clone(), longer], is_free);
    if name.as_str() != slug {
        let message =
            format!("another group is named `{}`: this one becomes rule-group/{name}", group.name);
        file.note(line, message);
    }
    if home.is_empty() && options.upload.globals.is_none() {
        file.note(line, format!("rule-group/{name} is for the hosts of all projects: each alert says the project of its host"));
    }
    group.into_put(name, home, state)
}

/// Wraps bare rules or groups into a complete rule file.
pub(super) fn as_rule_file(document: Raw, name: &str) -> Raw {
    let place = document.place;
    let at = |value: RawValue| Raw { value, place };
    let map = |key: &str, value: Raw| at(RawValue::Map(vec![(key.to_owned(), value)]));
    let is_rule = |it: &Raw| find(it, "alert").is_some() || find(it, "record").is_some();
    let unnamed = |rules: Raw| {
        let stem = names::stem(name);
        let stem = if stem.is_empty() || stem == "-" { "imported" } else { stem };
        let name = at(RawValue::Text(stem.to_owned()));
        at(RawValue::Map(vec![("name".to_owned(), name), ("rules".to_owned(), rules)]))
    };
    match &document.value {
        RawValue::Map(_) if find(&document, "groups").is_some() => document,
        RawValue::List(items) if items.iter().any(is_rule) => {
            map("groups", at(RawValue::List(vec![unnamed(document)])))
        }
        RawValue::List(_) => map("groups", document),
        RawValue::Map(_) if is_rule(&document) => {
            let rules = at(RawValue::List(vec![document]));
            map("groups", at(RawValue::List(vec![unnamed(rules)])))
        }
        RawValue::Map(_) if find(&document, "name").is_none() => {
            let group = take(document, "rules").map(unnamed);
            map("groups", at(RawValue::List(group.into_iter().collect())))
        }
        _ => map("groups", at(RawValue::List(vec![document]))),
    }
}
