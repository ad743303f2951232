//! Confines a proxied request: parses it strictly, and builds a new one from the allowed parameters.

use super::{
    Projects, Refusal,
    params::{self, Pairs},
    paths::{ParameterKind, Path, ResponseFilter, TARGETS_METADATA},
    promql,
};

/// The longest URL that is forwarded.
const MAX_URL_BYTES: usize = 60_000;
/// The most metadata entries that are requested, over all targets.
const MAX_METADATA: &str = "50000";
const FORM: &str = "application/x-www-form-urlencoded";

/// The client's request. Its method was already checked against the path.
#[derive(Debug, Clone, Copy)]
pub struct Call<'a> {
    /// The allow-list's entry for the path.
    pub entry: &'static Path,
    /// The path as it was written.
    pub path: &'a str,
    /// The query string.
    pub query: Option<&'a str>,
    /// The form of a POST; `None` for other methods, whose bodies are ignored.
    pub form: Option<Form<'a>>,
}

/// The body of a POST.
#[derive(Debug, Clone, Copy)]
pub struct Form<'a> {
    /// Content-Type, empty where there was none.
    pub content_type: &'a str,
    pub body: &'a [u8],
}

/// The request to forward.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConfinedCall {
    /// Path with the query string, in ASCII.
    pub target: String,
    /// A form to POST; `None` = GET.
    pub form: Option<String>,
    /// How the response must be filtered.
    pub filter: ResponseFilter,
    /// The limits that the client gave for `/api/v1/metadata`.
    pub bounds: Bounds,
}

/// Limits for the metadata by metric, which is built here from the metadata by target; `None` = no limit.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Bounds {
    /// The requested metric. Prometheus then omits its name in the response.
    pub metric: Option<String>,
    /// Maximum number of metrics.
    pub metrics: Option<usize>,
    /// Maximum number of entries for one metric.
    pub per_metric: Option<usize>,
}

/// Confines the request to `projects`. After a [`Refusal`] nothing may be forwarded.
pub fn confine(call: &Call<'_>, projects: &Projects) -> Result<ConfinedCall, Refusal> {
    let Some(filter) = call.entry.filter else {
        return Err(Refusal::Unscoped(call.path.to_owned()));
    };
    let sent = sent(call)?;
    let mut forwarded: Vec<(&str, String)> = Vec::new();
    for &(name, kind) in call.entry.parameters {
        let values: Vec<String> =
            sent.iter().filter(|(sent, _)| sent == name).map(|(_, value)| value.clone()).collect();
        let values = values_of(name, kind, values, projects)?;
        forwarded.extend(values.into_iter().map(|value| (name, value)));
    }
    let bounds = bounds(&forwarded)?;
    if matches!(filter, ResponseFilter::Received | ResponseFilter::Groups) {
        // This only makes the response smaller. It is filtered all the same.
        forwarded.extend(projects.matcher().map(|matcher| ("filter", matcher.to_string())));
    }
    if filter == ResponseFilter::Metadata {
        return target_metadata_call(&forwarded, projects, bounds);
    }
    build(call, filter, &forwarded, bounds)
}

fn build(
    call: &Call<'_>,
    filter: ResponseFilter,
    forwarded: &[(&str, String)],
    bounds: Bounds,
) -> Result<ConfinedCall, Refusal> {
    let text = params::write(forwarded);
    // The matcher of a scope with many projects is too long for a URL.
    if call.entry.form {
        return Ok(ConfinedCall { target: call.path.to_owned(), form: Some(text), filter, bounds });
    }
    let target = match text.as_str() {
        "" => call.path.to_owned(),
        text => format!("{}?{text}", call.path),
    };
    check_length(target).map(|target| ConfinedCall { target, form: None, filter, bounds })
}

/// Metadata by metric covers all targets, so request the metadata of the targets in scope instead.
fn target_metadata_call(
    forwarded: &[(&str, String)],
    projects: &Projects,
    bounds: Bounds,
) -> Result<ConfinedCall, Refusal> {
    let mut parameters: Vec<(&str, String)> =
        forwarded.iter().filter(|(name, _)| *name == "metric").cloned().collect();
    let targets = promql::confine_selectors("match_target", &[], projects)?;
    parameters.extend(targets.into_iter().map(|selector| ("match_target", selector)));
    parameters.push(("limit", MAX_METADATA.to_owned()));
    let target = check_length(format!("{TARGETS_METADATA}?{}", params::write(&parameters)))?;
    Ok(ConfinedCall { target, form: None, filter: ResponseFilter::Metadata, bounds })
}

fn check_length(target: String) -> Result<String, Refusal> {
    if target.len() > MAX_URL_BYTES { Err(Refusal::TooLong) } else { Ok(target) }
}

/// All parameters of the query string and the form.
fn sent(call: &Call<'_>) -> Result<Pairs, Refusal> {
    let mut pairs = params::read("the address", call.query.unwrap_or_default().as_bytes())?;
    if let Some(Form { content_type, body }) = call.form {
        let media_type = content_type.split(';').next().unwrap_or_default().trim();
        let is_empty = media_type.is_empty() && body.is_empty();
        if !is_empty && !media_type.eq_ignore_ascii_case(FORM) {
            return Err(Refusal::NotAForm(media_type.chars().take(80).collect()));
        }
        pairs.extend(params::read("the body", body)?);
    }
    Ok(pairs)
}

fn values_of(
    name: &str,
    kind: ParameterKind,
    values: Vec<String>,
    projects: &Projects,
) -> Result<Vec<String>, Refusal> {
    let refused =
        |reason: &str| Err(Refusal::Parameter { name: name.to_owned(), reason: reason.to_owned() });
    match kind {
        ParameterKind::Expression | ParameterKind::Once if values.len() > 1 => {
            refused("is given more than once")
        }
        ParameterKind::Expression | ParameterKind::SelectorsNeeded if values.is_empty() => {
            refused("is missing")
        }
        ParameterKind::Once | ParameterKind::Often => Ok(values),
        ParameterKind::Selectors | ParameterKind::SelectorsNeeded => {
            promql::confine_selectors(name, &values, projects)
        }
        ParameterKind::Expression => values
            .iter()
            .map(|expression| promql::confine_query(expression, projects))
            .collect::<Result<_, _>>()
            .map_err(|fault| Refusal::Expression { parameter: name.to_owned(), fault }),
    }
}

fn bounds(forwarded: &[(&str, String)]) -> Result<Bounds, Refusal> {
    let bound = |wanted: &str| {
        let Some((_, text)) = forwarded.iter().find(|(name, _)| *name == wanted) else {
            return Ok(None);
        };
        // For Prometheus, a limit below one means no limit.
        let number: i64 = text.parse().map_err(|_| Refusal::Parameter {
            name: wanted.to_owned(),
            reason: "is not a number".to_owned(),
        })?;
        Ok(usize::try_from(number).ok().filter(|number| *number > 0))
    };
    let metric =
        forwarded.iter().find(|(name, _)| *name == "metric").map(|(_, value)| value.clone());
    Ok(Bounds { metric, metrics: bound("limit")?, per_metric: bound("limit_per_metric")? })
}
