//! Turns a filled-in form into the objects that monitor a service.

use super::{
    FormValues, MONITOR_KINDS, Pack, Template,
    fill::{fill, fill_secret, fill_text},
    placement::ADDRESS,
};
use serde_json::{Map, Value};
use watchkeep_base::redact::Secret;
use watchkeep_model::{
    Kind, Name,
    address_login::without_login,
    host::ContainerAddress,
    label::Labels,
    language::Language,
    monitor,
    name::NameError,
    resource::Declared,
    spec::{APPLICATION_PROGRAM, CONTAINER_PARAMETER},
};

/// The label with the pack's name, on all objects that a pack has declared.
pub const PACK: &str = "pack";
/// The label with the service's name, on the objects of one service.
pub const SERVICE: &str = "service";
/// The field that is the name of the service.
pub(super) const NAME: &str = "name";
/// The most characters that a name takes from an address.
const MAX_NAME_PART: usize = 60;

/// The objects that are declared for one service.
#[derive(Debug)]
pub struct Declaration {
    /// Its own objects.
    pub own: Vec<Declared>,
    /// Objects that it shares with the other services of the pack.
    pub shared: Vec<Declared>,
    /// Values of its secrets, by their names.
    pub values: Vec<(Name, Secret<String>)>,
}

impl Declaration {
    /// Gives its monitors a title.
    pub fn set_title(&mut self, title: &str) {
        self.own.iter_mut().for_each(|it| set_title(it, title));
    }
}

/// Without a title, a monitor is shown by the name that was chosen for it, which needs no feature level.
pub(super) fn set_title(object: &mut Declared, title: &str) {
    let Some(spec) = object.spec.as_object_mut().filter(|_| MONITOR_KINDS.contains(&object.kind))
    else {
        return;
    };
    if title.is_empty() || monitor::chosen_name(&object.labels) == Some(title) {
        spec.remove("title");
    } else {
        spec.insert("title".to_owned(), title.into());
    }
}

impl Pack {
    /// The default name of a service: the pack's name, the host or address, and the container.
    #[must_use]
    pub fn usual_name(&self, form_values: &FormValues) -> String {
        let place = form_values.place(self).map(name_part).filter(|place| !place.is_empty());
        let naming = self.fields.iter().find(|field| field.names_service);
        let prefix = naming
            .and_then(|field| form_values.text(&field.name))
            .map_or_else(|| self.name.to_string(), name_part);
        let container = if self.program() == Some(APPLICATION_PROGRAM) {
            form_values.text(CONTAINER_PARAMETER).map(name_part)
        } else {
            form_values.text(ADDRESS).and_then(ContainerAddress::within).map(|it| it.service)
        };
        [Some(prefix), place, container].into_iter().flatten().collect::<Vec<_>>().join("-")
    }

    /// An id for a service that people call `title`: its Latin letters and digits, or else the usual name.
    #[must_use]
    pub fn derived_name(&self, title: &str, form_values: &FormValues) -> String {
        let words = title.split(|c: char| !c.is_ascii_alphanumeric()).filter(|it| !it.is_empty());
        let name = name_part(&words.collect::<Vec<_>>().join("-"));
        if name.is_empty() { self.usual_name(form_values) } else { name }
    }

    /// The objects for a service of this name. Texts for people are in one language.
    ///
    /// # Errors
    /// An object would have an invalid name.
    pub fn declare(
        &self,
        service: &Name,
        mut form_values: FormValues,
        language: Language,
    ) -> Result<Declaration, NameError> {
        form_values.set(NAME, service.as_str());
        let shared = self.shared(language)?;
        let mut declaration = Declaration { own: Vec::new(), shared, values: Vec::new() };
        for template in &self.own {
            let Some(declared) =
                template.declare(&form_values, self.labels(Some(service)), language)?
            else {
                continue;
            };
            let value = template.value.as_ref().and_then(|value| fill_secret(value, &form_values));
            let value = value.map(|value| match value {
                Value::String(text) => text,
                // JSON is valid YAML, and escapes any character of a password.
                other => other.to_string(),
            });
            declaration
                .values
                .extend(value.map(|value| (declared.name.clone(), Secret::new(value))));
            declaration.own.push(declared);
        }
        Ok(declaration)
    }

    /// The objects that its services share.
    ///
    /// # Errors
    /// One has an invalid name.
    pub fn shared(&self, language: Language) -> Result<Vec<Declared>, NameError> {
        let declare = |Template { kind, name, spec, .. }: &Template| {
            let labels = self.labels(None);
            let spec = language.localized(spec);
            Ok(Declared { kind: *kind, name: name.parse()?, labels, spec })
        };
        self.shared.iter().map(declare).collect()
    }

    fn labels(&self, service: Option<&Name>) -> Labels {
        let service = service.map(|name| (SERVICE.to_owned(), name.to_string()));
        [(PACK.to_owned(), self.name.to_string())].into_iter().chain(service).collect()
    }
}

impl Template {
    /// `None` if the form does not meet its conditions, or leaves a part of its name empty.
    fn declare(
        &self,
        form_values: &FormValues,
        labels: Labels,
        language: Language,
    ) -> Result<Option<Declared>, NameError> {
        let is_needed = self.when.as_deref().is_none_or(|field| form_values.has(field))
            && self.unless.as_deref().is_none_or(|field| !form_values.has(field));
        let name = fill_text(&self.name, form_values).filter(|_| is_needed);
        let Some(name) = name else { return Ok(None) };
        let spec = fill(&language.localized(&self.spec), form_values);
        let mut spec = spec.unwrap_or_else(|| Value::Object(Map::new()));
        if self.kind == Kind::Exporter {
            write_switches(&mut spec);
        }
        Ok(Some(Declared { kind: self.kind, name: name.parse()?, labels, spec }))
    }
}

/// Turns `true` (a flag of the form) and `{}` (a mapping with only a `when`) into an empty text, which is how an exporter's
/// switch is written. A field cannot give an empty text itself, since a value with an empty field is left out.
fn write_switches(exporter: &mut Value) {
    let parameters = exporter.get_mut("parameters").and_then(Value::as_object_mut);
    for value in parameters.into_iter().flat_map(Map::values_mut) {
        if *value == true || value.as_object().is_some_and(Map::is_empty) {
            *value = "".into();
        }
    }
}

/// A host or an address as a part of a name.
fn name_part(place: &str) -> String {
    let place = without_login(place);
    let place = place.split_once("://").map_or(place.as_str(), |(_, rest)| rest).to_lowercase();
    let fits = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
    let place: String =
        place.chars().map(|c| if fits(c) { c } else { '-' }).take(MAX_NAME_PART).collect();
    place.trim_matches(|c: char| !c.is_ascii_alphanumeric()).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_switch_of_an_exporter_follows_the_form() {
        let parameters = |values: Value, password: &str| {
            let pack = crate::built_in::get("kafka").unwrap();
            let secrets = [("password".to_owned(), Secret::new(password.to_owned()))].into();
            let form_values =
                pack.form_values(serde_json::from_value(values).unwrap(), secrets).unwrap();
            let declaration =
                pack.declare(&"mq".parse().unwrap(), form_values, Language::En).unwrap();
            let parameters = &declaration.own.last().unwrap().spec["parameters"];
            ["sasl.enabled", "tls.enabled"].map(|it| parameters.get(it).cloned())
        };
        let on = Some(Value::from(""));
        let hosts = "mq-1";
        assert_eq!(parameters(json!({"hosts": hosts, "tls": "false"}), ""), [None, None]);
        assert_eq!(parameters(json!({"hosts": hosts, "tls": "true"}), ""), [None, on.clone()]);
        assert_eq!(parameters(json!({"hosts": hosts, "user": "ann"}), "x"), [on, None]);
    }

    #[test]
    fn a_place_becomes_a_part_of_a_name() {
        for (place, name) in [
            ("db-1", "db-1"),
            ("https://www.Shop.example/cart?x=1", "www.shop.example-cart-x-1"),
            ("[2001:db8::1]:443", "2001-db8--1--443"),
            ("***", ""),
        ] {
            assert_eq!(name_part(place), name);
            assert!(name.is_empty() || format!("http-{name}").parse::<Name>().is_ok());
        }
    }
}
