//! Projects.

use super::{Code, Findings};
use watchkeep_model::spec::Project;

pub(super) fn project(project: &Project, findings: &mut Findings) {
    let dimensions = [
        ("system", &project.system),
        ("module", &project.module),
        ("environment", &project.environment),
    ];
    for (name, value) in dimensions {
        if let Some(value) = value {
            findings.check(name, Code::Label, dimension(value));
        }
    }
}

/// The value becomes a label of every series and alert: it must be something, and alert labels
/// are templates.
fn dimension(value: &str) -> Result<(), String> {
    if value.trim().is_empty() {
        Err("must not be empty; omit the field instead".to_owned())
    } else if value.len() > 200 {
        Err("must not be longer than 200 bytes".to_owned())
    } else if value.contains("{{") || value.contains(char::is_control) {
        Err("must not contain {{ or control characters".to_owned())
    } else {
        Ok(())
    }
}
