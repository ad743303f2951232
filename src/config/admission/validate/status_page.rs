//! Status pages. Their monitors are checked in `authorize` and `monitor_sets`.

use super::{Code, Findings};
use std::collections::BTreeSet;
use watchkeep_model::spec::StatusPage;

pub(super) fn check(page: &StatusPage, findings: &mut Findings) {
    name("title", &page.title, findings);
    if page.logo.is_some() && page.logo_file().is_none() {
        let message = "must be a PNG or SVG file of at most 64 KiB, as `data:image/png;base64,…`";
        findings.spec("logo", Code::BadValue, message);
    }
    if !(1..=100).contains(&page.services().count()) || page.groups.len() > 100 {
        findings.spec("groups", Code::BadValue, "name 1 to 100 services, in at most 100 groups");
    }
    let mut names = BTreeSet::new();
    for (at, group) in page.groups.iter().enumerate() {
        if !group.name.is_empty() {
            name(&format!("groups/{at}/name"), &group.name, findings);
        }
        for (position, service) in group.services.iter().enumerate() {
            let path = format!("groups/{at}/services/{position}/name");
            name(&path, &service.name, findings);
            if !names.insert(&service.name) {
                findings.spec(path, Code::BadValue, "another service of this page has this name");
            }
        }
    }
    if page.notes.len() > StatusPage::MAX_NOTES {
        findings.spec("notes", Code::BadValue, "at most 50; remove the oldest");
    }
    for (at, note) in page.notes.iter().enumerate() {
        if !is_line(&note.text.replace(['\n', '\r', '\t'], " "), 2000) {
            let message = "must be plain text of 1 to 2000 characters";
            findings.spec(format!("notes/{at}/text"), Code::BadValue, message);
        }
    }
}

fn name(path: &str, text: &str, findings: &mut Findings) {
    if !is_line(text, 80) {
        findings.spec(path, Code::BadValue, "must be one line of 1 to 80 characters");
    }
}

/// One character that XML forbids would make the whole feed unreadable.
fn is_line(text: &str, max_chars: usize) -> bool {
    let is_forbidden = |c: char| c.is_control() || matches!(c, '\u{fffe}' | '\u{ffff}');
    !text.trim().is_empty() && text.chars().count() <= max_chars && !text.contains(is_forbidden)
}
