//! Validates a pack as a whole. Admission validates the objects that it declares.

use super::{
    FieldError, FieldKind, FormValues, InputValue, Pack, Packs, Template, Unit, declare::NAME,
    fill::WHEN, first_step::command_problem,
};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_base::redact::Secret;
use watchkeep_model::{
    Kind,
    duration::{LONGEST_SCRAPE_INTERVAL, parse_duration},
    label::{is_label_name, is_metric_name},
    monitor::MACHINE_JOBS,
};

/// The kinds that a pack may declare. They are written with the rights of the user who fills in the form, so a pack
/// must not bring accounts or settings.
const KINDS: [Kind; 8] = [
    Kind::Exporter,
    Kind::Target,
    Kind::Secret,
    Kind::ScrapeJob,
    Kind::RuleGroup,
    Kind::Inhibition,
    Kind::Dashboard,
    Kind::Job,
];

/// Pairs of a path in the file and a message.
type Problems = Vec<(String, String)>;

impl Pack {
    /// Everything that is wrong with it. `others` are the cluster's packs.
    #[must_use]
    pub fn problems(&self, others: &Packs) -> Problems {
        let mut problems = Vec::new();
        self.check_kinds(&mut problems);
        self.check_fields(&mut problems);
        self.check_monitor(&mut problems);
        self.check_sentences(&mut problems);
        self.check_first_steps(&mut problems);
        self.check_job(others, &mut problems);
        for (at, row) in self.requests.iter().enumerate() {
            problems.extend(row.problem().map(|it| (format!("requests/{at}"), it.to_owned())));
        }
        if ![&self.manual.en, &self.manual.zh].iter().all(|page| page.starts_with("# ")) {
            problems.push(("manual".into(), "must begin with a title: `# …`".into()));
        }
        problems
    }

    /// The form filled in with sample values: all fields, or only the required ones. Advanced fields may exclude each
    /// other, so they stay empty.
    ///
    /// # Errors
    /// A default or an example that its field refuses.
    pub fn example(&self, with_optional: bool) -> Result<FormValues, Vec<FieldError>> {
        let mut values = BTreeMap::new();
        let mut secrets = BTreeMap::new();
        let fields = self.fields.iter();
        for field in fields.filter(|it| !it.optional || with_optional && !it.advanced) {
            let usual = match field.kind {
                FieldKind::Secret => {
                    secrets.insert(field.name.clone(), Secret::new("pass\"word".to_owned()));
                    continue;
                }
                FieldKind::List => "example.org:443",
                FieldKind::Flag => "true",
                FieldKind::Headers => "Accept: text/plain",
                _ => field.choices.first().map_or("example", String::as_str),
            };
            let given = [&field.example, &field.default].into_iter().find(|it| !it.is_empty());
            let text = given.map_or(usual, String::as_str).to_owned();
            values.insert(field.name.clone(), InputValue::One(text));
        }
        self.form_values(values, secrets)
    }

    /// The path in the file of the template that declares this object for `service`.
    #[must_use]
    pub fn path_of(&self, kind: Kind, name: &str, service: &str) -> Option<String> {
        let matches =
            |it: &Template| it.kind == kind && it.name.replace("${name}", service) == name;
        self.templates().find(|(_, template)| matches(template)).map(|(path, _)| path)
    }

    fn templates(&self) -> impl Iterator<Item = (String, &Template)> {
        [("own", &self.own), ("shared", &self.shared)].into_iter().flat_map(|(part, templates)| {
            templates.iter().enumerate().map(move |(at, it)| (format!("{part}/{at}"), it))
        })
    }

    fn check_kinds(&self, problems: &mut Problems) {
        for (path, template) in self.templates() {
            let is_shared = path.starts_with("shared");
            if !KINDS.contains(&template.kind) {
                let kinds = KINDS.map(Kind::singular).join(", ");
                problems.push((format!("{path}/kind"), format!("must be one of {kinds}")));
            } else if is_shared
                && (template.kind == Kind::Secret
                    || template.when.is_some()
                    || template.unless.is_some())
            {
                problems.push((
                    path,
                    "belongs in `own`: shared objects do not depend on the form".into(),
                ));
            } else if template.value.is_some() != (template.kind == Kind::Secret) {
                problems.push((path, "a secret needs a `value`, and nothing else has one".into()));
            }
        }
        if self.own.is_empty() {
            problems
                .push(("own".into(), "needs an object for each service, such as a target".into()));
        }
    }

    fn check_fields(&self, problems: &mut Problems) {
        let mut used = BTreeSet::new();
        for (at, template) in self.own.iter().enumerate() {
            let mut public: BTreeSet<&str> = placeholders(&template.name).collect();
            let mut conditions: BTreeSet<&str> =
                template.when.iter().chain(&template.unless).map(String::as_str).collect();
            references(&template.spec, &mut public, &mut conditions);
            let mut all: BTreeSet<&str> = public.union(&conditions).copied().collect();
            template.value.iter().for_each(|it| references(it, &mut all, &mut conditions));
            all.extend(conditions);
            for name in all.iter().filter(|name| **name != NAME) {
                let message = match self.field(name) {
                    None => format!("`{name}` is not a field of the form"),
                    Some(it) if it.kind == FieldKind::Secret && public.contains(name) => {
                        format!("the password `{name}` may stand only in the `value` of a secret")
                    }
                    Some(_) => continue,
                };
                problems.push((format!("own/{at}"), message));
            }
            used.extend(all);
        }
        for (at, field) in self.fields.iter().enumerate() {
            let is_repeated = self.fields[..at].iter().any(|it| it.name == field.name);
            let message = if field.name == NAME || is_repeated {
                format!("the name `{}` is taken", field.name)
            } else if !used.contains(field.name.as_str()) {
                format!("no object in `own` uses `${{{}}}`", field.name)
            } else if let Some(other) =
                field.needs.iter().chain(&field.or).find(|it| self.field(it).is_none())
            {
                format!("it needs `{other}`, which is not a field of the form")
            } else {
                continue;
            };
            problems.push((format!("fields/{at}"), message));
        }
        if let Some(container) = self.finds.as_ref().and_then(|it| it.container.as_ref())
            && (container.address("db").is_none()
                || self.field("address").and(self.program()).is_none())
        {
            let message = "must be like ${container}:5432, for an exporter and the field `address`";
            problems.push(("finds/container/address".into(), message.into()));
        }
        for name in self.finds.iter().flat_map(|it| it.fills.keys()) {
            if self.field(name).is_none() {
                problems.push((format!("finds/fills/{name}"), "is not a field of the form".into()));
            }
        }
    }

    /// Names of metrics and labels must be valid, since they are put into queries.
    fn check_monitor(&self, problems: &mut Problems) {
        let monitor = &self.monitor;
        let rule = self.rules().find(|rule| rule["alert"] == *monitor.alert);
        let reads =
            |metric: &str| self.templates().any(|(_, it)| it.spec.to_string().contains(metric));
        let mut add = |field: &str, message: &str| {
            problems.push((format!("monitor/{field}"), message.to_owned()));
        };
        if rule.is_none() {
            add("alert", "must be an alert of this pack");
        }
        match &monitor.up {
            Some(metric) if !is_metric_name(metric) => add("up", "must be the name of a metric"),
            Some(metric) if !reads(metric) => add("up", "is read by no rule or panel of this pack"),
            _ => {}
        }
        if monitor.program_label.as_ref().is_some_and(|label| !is_label_name(label)) {
            add("program_label", "must be the name of a label");
        }
        if let Some(scrape) = &monitor.scrape {
            match parse_duration(&scrape.timeout).ok().zip(parse_duration(&scrape.interval).ok()) {
                _ if self.program().is_none() => {
                    add("scrape", "is for exporters; give the scrape job its own `scrape_interval`")
                }
                Some((timeout, interval))
                    if !timeout.is_zero()
                        && timeout <= interval
                        && interval <= LONGEST_SCRAPE_INTERVAL => {}
                _ => add(
                    "scrape",
                    "needs an `interval` of at most 4m, and a `timeout` that is no longer",
                ),
            }
        }
    }

    fn check_sentences(&self, problems: &mut Problems) {
        for (alert, check) in &self.checks {
            let message = if !self.rules().any(|rule| rule["alert"] == *alert) {
                "must be an alert of this pack"
            } else if check.text.en.matches("{}").count() > 1 {
                "may have the number `{}` only once"
            } else if check.inverted && !matches!(check.unit, Unit::Percent | Unit::Ratio) {
                "`inverted` needs the unit `percent` or `ratio`"
            } else if check.part.as_ref().is_some_and(|label| !is_label_name(label)) {
                "`part` must be the name of a label"
            } else {
                continue;
            };
            problems.push((format!("checks/{alert}"), message.to_owned()));
        }
    }

    fn check_first_steps(&self, problems: &mut Problems) {
        for (alert, step) in &self.first_steps {
            if self.alert_names().all(|it| it != alert) {
                problems
                    .push((format!("first_steps/{alert}"), "must be an alert of this pack".into()));
            }
            let problem = step.command.as_deref().and_then(command_problem);
            problems.extend(problem.map(|it| (format!("first_steps/{alert}/command"), it.into())));
        }
    }

    /// The rules of its templates, with texts in both languages.
    pub fn rules(&self) -> impl Iterator<Item = &Value> {
        self.templates().filter_map(|(_, it)| it.spec["rules"].as_array()).flatten()
    }

    /// No two packs may have the same job, since a monitor's pack is found by it.
    fn check_job(&self, others: &Packs, problems: &mut Problems) {
        let Some(job) = self.job() else { return };
        let is_plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | ':');
        let owner = others.iter().find(|it| it.name != self.name && it.job() == Some(job));
        let message = match owner {
            _ if !job.chars().all(is_plain) => "may have only letters, digits, - and _".to_owned(),
            _ if MACHINE_JOBS.contains(&job) => "belongs to the pack `node`".to_owned(),
            Some(owner) => format!("belongs to the pack `{}`", owner.name),
            None => return,
        };
        problems.push(("own".into(), format!("the job or program `{job}` {message}")));
    }
}

/// The names in `${…}`.
fn placeholders(text: &str) -> impl Iterator<Item = &str> {
    text.split("${").skip(1).map(|rest| rest.split_once('}').map_or(rest, |(name, _)| name))
}

/// Adds the fields whose values a template takes, and those that it is conditional on.
pub(super) fn references<'t>(
    value: &'t Value,
    values: &mut BTreeSet<&'t str>,
    conditions: &mut BTreeSet<&'t str>,
) {
    match value {
        Value::String(text) => values.extend(placeholders(text)),
        Value::Array(items) => items.iter().for_each(|it| references(it, values, conditions)),
        Value::Object(fields) => {
            conditions.extend(fields.get(WHEN).and_then(Value::as_str));
            fields.values().for_each(|it| references(it, values, conditions));
        }
        _ => {}
    }
}
