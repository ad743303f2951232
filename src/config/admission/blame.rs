//! Traces a checker's error message to the objects that caused it.

use super::{code::Code, field_error::FieldError};
use watchkeep_model::{Kind, resource::Key};
use watchkeep_render::{Component, job_of_pool};

/// The objects a complaint can be traced to; may be empty.
#[must_use]
pub fn blamed(component: &Component, output: &str) -> Vec<Key> {
    let mut keys: Vec<Key> = component
        .files
        .iter()
        .filter(|(path, _)| mentions(output, path))
        .filter_map(|(_, file)| file.declared_by.clone())
        .collect();
    if keys.is_empty() {
        keys.extend(part(component, output));
    }
    keys
}

/// The complaint as errors: one for each object it can be traced to, else one for the component.
pub(super) fn errors(component: &Component, output: &str) -> (Vec<Key>, Vec<FieldError>) {
    let keys = blamed(component, output);
    if let ([key], Some((field, reason))) = (&keys[..], field(component, output)) {
        let error = FieldError::new(format!("{key}/spec/{field}"), Code::Refused, reason);
        return (keys, vec![error]);
    }
    let error = |path: String| FieldError::new(path, Code::Refused, output.to_owned());
    let errors = if keys.is_empty() {
        vec![error(format!("component/{}", component.name))]
    } else {
        keys.iter().map(|key| error(format!("{key}/spec"))).collect()
    };
    (keys, errors)
}

/// If the complaint is about one line of a job or storage in `prometheus.yml`: its field, and the reason. Users never
/// see that file, so its line number would mislead them.
fn field<'a>(component: &'a Component, output: &'a str) -> Option<(&'a str, String)> {
    let config = std::str::from_utf8(&component.files.get("prometheus.yml")?.bytes).ok()?;
    let (number, reason) =
        output.split_once("unmarshal errors:")?.1.trim().strip_prefix("line ")?.split_once(": ")?;
    let lines: Vec<_> = parts(config).take(number.parse().ok()?).collect();
    let mut of_part =
        lines.iter().rev().take_while(|(line, part)| part.is_some() && line.starts_with(' '));
    let field = of_part
        .find_map(|(line, _)| line.strip_prefix("  ").filter(|it| !it.starts_with([' ', '-'])))?;
    let hint = if reason.contains("!!str") && reason.contains("int") {
        "; write a number without quotes"
    } else {
        ""
    };
    (!reason.contains("\n  line ")).then(|| {
        (field.split(':').next().unwrap_or(field), format!("Prometheus refuses it: {reason}{hint}"))
    })
}

/// A path as a word of its own: `rules/a.yml` is not in `rules/aa.yml` or `other-rules/a.yml`.
fn mentions(output: &str, path: &str) -> bool {
    output.match_indices(path).any(|(at, _)| {
        !output[..at].ends_with(|c: char| c.is_alphanumeric() || matches!(c, '-' | '_' | '.'))
            && !output[at + path.len()..].starts_with(|c: char| c.is_alphanumeric())
    })
}

/// The job or remote storage that contains the line of `prometheus.yml` in the message (`line 17: field x
/// not found`), or that the message names.
fn part(component: &Component, output: &str) -> Option<Key> {
    let config = component.files.get("prometheus.yml")?;
    let config = std::str::from_utf8(&config.bytes).ok()?;
    let by_line = output.split("line ").skip(1).find_map(|rest| {
        let digits = rest.split(|c: char| !c.is_ascii_digit()).next()?;
        let line: usize = digits.parse().ok()?;
        parts(config).nth(line.checked_sub(1)?)?.1
    });
    by_line
        .or_else(|| {
            let mut named = parts(config).filter_map(|(_, part)| part);
            named.find(|(_, name)| output.contains(&format!("\"{name}\"")))
        })
        .or_else(|| with_path(config, output))
        .and_then(|(kind, name)| Some(Key { kind, name: job_of_pool(name).parse().ok()? }))
}

/// Each line with the kind and name of the object that it belongs to.
fn parts(config: &str) -> impl Iterator<Item = (&str, Option<(Kind, &str)>)> {
    let mut part = None;
    config.lines().map(move |line| {
        let starts = [("- job_name: ", Kind::ScrapeJob), ("- name: ", Kind::RemoteStorage)];
        let started = starts
            .into_iter()
            .find_map(|(start, kind)| Some((kind, line.strip_prefix(start)?.trim_matches('"'))));
        // Another list begins.
        let ends = !line.starts_with(['-', ' ']);
        part = started.or(part.filter(|_| !ends));
        (line, part)
    })
}

/// The object whose part of the config has a file path that the message names.
fn with_path<'c>(config: &'c str, output: &str) -> Option<(Kind, &'c str)> {
    let ends = |c: char| c.is_whitespace() || matches!(c, '"' | '\'' | '`' | ',' | ';');
    let paths: Vec<&str> = output
        .split(ends)
        .map(|word| word.trim_end_matches([':', '.', ')']))
        .filter(|word| word.starts_with('/') && word.len() > 1)
        .collect();
    let has_path = |line: &str| paths.iter().any(|path| line.contains(path));
    parts(config).find_map(|(line, part)| part.filter(|_| has_path(line)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::NodeId;
    use watchkeep_render::{fixture, render};

    fn prometheus() -> Component {
        let mut state = fixture::cluster(1);
        fixture::shop(&mut state);
        let mut rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
        rendered.components.remove("prometheus").unwrap()
    }

    fn blamed(output: &str) -> Vec<String> {
        errors(&prometheus(), output).1.into_iter().map(|error| error.path).collect()
    }

    #[test]
    fn complaints_are_traced_to_what_was_declared() {
        assert_eq!(blamed("rules/web.yml: 9:5: bad"), ["rule-group/web/spec"]);
        let config = prometheus().files["prometheus.yml"].bytes.to_vec();
        let config = String::from_utf8(config).unwrap();
        let line = config.lines().position(|line| line == "- job_name: node").unwrap() + 3;
        let output = format!("yaml: unmarshal errors:\n  line {line}: field x");
        assert_eq!(blamed(&output), ["scrape-job/node/spec/file_sd_configs"]);
        assert_eq!(errors(&prometheus(), &output).1[0].message, "Prometheus refuses it: field x");
        assert_eq!(blamed("metrics path in scrape config \"web\" is bad"), ["scrape-job/web/spec"]);
        let output = "error checking CA file \"/internal/metrics\": no such file";
        assert_eq!(blamed(output), ["scrape-job/web/spec"]);
        assert_eq!(blamed("rules/web.ymlx and other-rules/web.yml"), ["component/prometheus"]);
    }

    #[test]
    fn a_complaint_about_sending_is_traced_to_the_storage() {
        let mut state = fixture::cluster(1);
        fixture::shop(&mut state);
        let storage = serde_json::json!({"url": "https://mimir.example/api/v1/push"});
        fixture::put(&mut state, Kind::RemoteStorage, "mimir", storage);
        let rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
        let prometheus = &rendered.components["prometheus"];
        let config = String::from_utf8(prometheus.files["prometheus.yml"].bytes.to_vec()).unwrap();
        let line = config.lines().position(|line| line == "- name: mimir").unwrap() + 2;
        let blamed = |output: &str| errors(prometheus, output).1.remove(0).path;
        assert_eq!(blamed(&format!("line {line}: field x")), "remote-storage/mimir/spec");
        let after = config.lines().position(|line| line == "scrape_configs:").unwrap() + 1;
        assert_eq!(blamed(&format!("line {after}: field x")), "component/prometheus");
    }
}
