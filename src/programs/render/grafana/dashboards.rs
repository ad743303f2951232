//! Dashboards as files: declared ones in a folder for each project, and at the top those that come with the product.

use super::{NAME, PORTAL};
use crate::{File, NodeFacts};
use serde_json::{Map, Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
};
use watchkeep_dashboard::{
    built_in, regions,
    uid::{of_built_in, uids},
};
use watchkeep_model::{Kind, cluster::DeclaredState, language::Language};

/// The folder from which Grafana loads dashboards.
#[must_use]
pub fn dashboards_dir(facts: &NodeFacts) -> PathBuf {
    facts.components_dir.join(NAME).join("dashboards")
}

/// Grafana keeps this title for its root, and stops loading all files at a folder that has it.
const RESERVED_TITLE: &str = "general";
/// No project can have this name.
const SUBSTITUTE_TITLE: &str = "general (project)";

/// The title of a project's folder.
#[must_use]
pub fn folder_title(project: &str) -> &str {
    if project == RESERVED_TITLE { SUBSTITUTE_TITLE } else { project }
}

/// The inverse of [`folder_title`].
#[must_use]
pub fn project_of_folder(title: &str) -> &str {
    if title == SUBSTITUTE_TITLE { RESERVED_TITLE } else { title }
}

/// All dashboard files: `PROJECT/UID.json`, or `UID.json` without a project. Grafana names its folders after these
/// directories. It stops loading all files once two dashboards in a folder have the same title, so titles are made
/// unique. Built-in dashboards are in `language`, the same for all users.
#[must_use]
pub fn dashboards(state: &DeclaredState, language: Language) -> BTreeMap<String, File> {
    let has_regions = state.of(Kind::Region).next().is_some();
    let file = |mut model: Map<String, Value>| {
        if has_regions {
            regions::add_variable(&mut model, language);
        }
        File::new(Value::Object(model).to_string(), None)
    };
    let mut titles = BTreeSet::new();
    let mut files = BTreeMap::new();
    let declared = uids(state.of(Kind::Dashboard));
    let built_in: Vec<_> = built_in::all()
        .iter()
        .map(|it| (of_built_in(it.name), it))
        .filter(|(uid, _)| !declared.contains_key(uid))
        .collect();
    for (uid, name) in declared {
        let declared = state.get(Kind::Dashboard, name.as_str());
        let Some(model) = declared.and_then(|it| it.spec.as_object()) else { continue };
        let text = |field: &str| model.get(field).and_then(Value::as_str).unwrap_or_default();
        let project = text("project");
        let title = Some(text("title")).filter(|title| !title.is_empty()).unwrap_or(name.as_str());
        let title = unique_title(&mut titles, project, title, name.as_str());
        let path = match project {
            "" => format!("{uid}.json"),
            project => format!("{}/{uid}.json", folder_title(project)),
        };
        files.insert(path, file(for_grafana(model, project, uid, title)));
    }
    for (uid, it) in built_in {
        let Value::Object(model) = it.model(language) else { continue };
        let title = model.get("title").and_then(Value::as_str).unwrap_or(it.name);
        let title = unique_title(&mut titles, "", title, it.name);
        files.insert(format!("{uid}.json"), file(for_grafana(&model, "", uid, title)));
    }
    files
}

/// A title that no other dashboard of a folder has.
fn unique_title(
    titles: &mut BTreeSet<(String, String)>,
    project: &str,
    title: &str,
    name: &str,
) -> String {
    let mut title = title.to_owned();
    if !titles.insert((project.to_owned(), title.clone())) {
        title = format!("{title} ({name})");
        titles.insert((project.to_owned(), title.clone()));
    }
    title
}

/// The model for Grafana: without our own fields, and with a link to the portal.
fn for_grafana(
    model: &Map<String, Value>,
    project: &str,
    uid: String,
    title: String,
) -> Map<String, Value> {
    let mut model = model.clone();
    model.retain(|field, _| !["id", "project", "version"].contains(&field.as_str()));
    model.insert("title".to_owned(), title.into());
    model.insert("uid".to_owned(), uid.into());
    add_link(&mut model, project);
    model
}

/// The title of that link.
const LINK: &str = "Watchkeep";

/// Links the dashboard to the alerts of its project.
fn add_link(model: &mut Map<String, Value>, project: &str) {
    let query = match project {
        "" => String::new(),
        project => format!("?project={project}"),
    };
    let link = json!({
        "asDropdown": false,
        "icon": "bell",
        "includeVars": false,
        "keepTime": false,
        "tags": [],
        "targetBlank": true,
        "title": LINK,
        "tooltip": "",
        "type": "link",
        "url": format!("{PORTAL}/alerts{query}"),
    });
    let links = model.entry("links").or_insert_with(|| json!([]));
    if let Some(links) = links.as_array_mut() {
        links.push(link);
    }
}

/// Removes our link from a dashboard that was saved in Grafana, since it is not part of the declared object. Links that
/// users added stay, also those to other pages of the portal.
pub fn take_link(model: &mut Map<String, Value>) {
    let Some(links) = model.get_mut("links").and_then(Value::as_array_mut) else { return };
    let is_ours = |link: &Value| {
        let text = |field: &str| link.get(field).and_then(Value::as_str).unwrap_or_default();
        // The query is ignored: it names the project that the dashboard was in before it was saved.
        let page = text("url").split('?').next().and_then(|url| url.strip_prefix(PORTAL));
        text("title") == LINK && page == Some("/alerts")
    };
    let n_before = links.len();
    links.retain(|link| !is_ours(link));
    if links.is_empty() && n_before > 0 {
        model.remove("links");
    }
}
