//! Checks a file of the catalogue, and turns it into Rust. Pure; a part of the build script.

use std::collections::BTreeSet;
use toml::{Table, Value};

/// The tag of each language, and its variant of `Language`.
const LANGUAGES: [(&str, &str); 2] = [("en", "En"), ("zh", "Zh")];
/// The placeholder that chooses between singular and plural.
const COUNT: &str = "n";

/// A text in one language.
struct Wording<'a> {
    variant: &'static str,
    singular: Option<&'a str>,
    text: &'a str,
}

pub(crate) fn module(area: &str, source: &str) -> Result<String, String> {
    let items = each_entry(source, item)?;
    Ok(format!("pub mod {area} {{\nuse crate::Language;\n{items}}}"))
}

/// The help pages. Their code is known only at run time, so they are a table, and have no placeholders.
pub(crate) fn pages(source: &str) -> Result<String, String> {
    Ok(format!("&[{}]", each_entry(source, page)?))
}

fn each_entry(
    source: &str,
    generate: fn(&str, &Value) -> Result<String, String>,
) -> Result<String, String> {
    let entries = source.parse::<Table>().map_err(|error| error.to_string())?;
    entries
        .iter()
        .map(|(key, entry)| generate(key, entry).map_err(|error| format!("{key}: {error}")))
        .collect()
}

fn page(code: &str, entry: &Value) -> Result<String, String> {
    let mut languages = String::new();
    for (tag, _) in LANGUAGES {
        let mut fields = String::new();
        for field in ["title", "meaning", "advice"] {
            fields += &format!("{field}: {:?}, ", string(entry, &[field, tag])?);
        }
        languages += &format!("{tag}: PageText {{ {fields} }}, ");
    }
    Ok(format!("Page {{ code: {code:?}, {languages} }},\n"))
}

/// The struct of one key, with its method `of`.
fn item(key: &str, entry: &Value) -> Result<String, String> {
    let wordings = wordings(entry)?;
    let names = shared_placeholders(entry, &wordings)?;
    if names.is_empty() {
        return Ok(constant(key, &wordings));
    }
    let has_singular = wordings.iter().any(|it| it.singular.is_some());
    let mut fields = String::new();
    for name in &names {
        let bound =
            if has_singular && *name == COUNT { "crate::Count" } else { "std::fmt::Display" };
        fields += &format!("pub {name}: &'a dyn {bound}, ");
    }
    let mut arms = String::new();
    for Wording { variant, singular, text } in wordings {
        if let Some(text) = singular {
            arms +=
                &format!("Language::{variant} if {COUNT}.is_one() => format_args!({text:?}),\n");
        }
        arms += &format!("Language::{variant} => format_args!({text:?}),\n");
    }
    let names = Vec::from_iter(names).join(", ");
    Ok(format!(
        "pub struct {key}<'a> {{ {fields} }}
        impl {key}<'_> {{
            pub fn of(self, language: Language) -> String {{
                let Self {{ {names} }} = self;
                let text = match language {{ {arms} }};
                std::fmt::format(text)
            }}
        }}\n"
    ))
}

/// With braces, since a unit struct would clash with a placeholder of the same name.
fn constant(key: &str, wordings: &[Wording<'_>]) -> String {
    let mut arms = String::new();
    for Wording { variant, text, .. } in wordings {
        let text = text.replace("{{", "{").replace("}}", "}");
        arms += &format!("Language::{variant} => {text:?},\n");
    }
    format!(
        "pub struct {key} {{}}
        impl {key} {{
            pub const fn of(self, language: Language) -> &'static str {{ match language {{ {arms} }} }}
        }}\n"
    )
}

fn wordings(entry: &Value) -> Result<Vec<Wording<'_>>, String> {
    let mut wordings = Vec::new();
    for (tag, variant) in LANGUAGES {
        wordings.push(if entry.get(tag).is_some_and(Value::is_table) {
            let singular = Some(string(entry, &[tag, "one"])?);
            Wording { variant, singular, text: string(entry, &[tag, "other"])? }
        } else {
            Wording { variant, singular: None, text: string(entry, &[tag])? }
        });
    }
    Ok(wordings)
}

fn string<'a>(entry: &'a Value, path: &[&str]) -> Result<&'a str, String> {
    let value = path.iter().try_fold(entry, |value, name| value.get(*name));
    value.and_then(Value::as_str).ok_or_else(|| format!("`{}` is missing", path.join(".")))
}

/// The placeholders of a key. Each of its texts must have all of them, except the `optional` one, and a singular the count.
fn shared_placeholders<'a>(
    entry: &Value,
    wordings: &[Wording<'a>],
) -> Result<BTreeSet<&'a str>, String> {
    let mut all = BTreeSet::new();
    for wording in wordings {
        all.extend(placeholders(wording.text)?);
        if let Some(singular) = wording.singular {
            all.extend(placeholders(singular)?);
            all.insert(COUNT);
        }
    }
    let mut required = all.clone();
    if let Ok(optional) = string(entry, &["optional"]) {
        required.remove(optional);
    }
    for wording in wordings {
        require(wording.text, required.iter().copied())?;
        if let Some(singular) = wording.singular {
            require(singular, required.iter().copied().filter(|name| *name != COUNT))?;
        }
    }
    Ok(all)
}

fn require<'a>(text: &str, mut names: impl Iterator<Item = &'a str>) -> Result<(), String> {
    let present = placeholders(text)?;
    match names.find(|name| !present.contains(*name)) {
        Some(name) => Err(format!("`{text}` lacks {{{name}}}")),
        None => Ok(()),
    }
}

fn placeholders(text: &str) -> Result<BTreeSet<&str>, String> {
    let is_name = |it: &str| !it.is_empty() && it.chars().all(|c| matches!(c, 'a'..='z' | '_'));
    let mut names = BTreeSet::new();
    let mut rest = text;
    while let Some(brace) = rest.find(['{', '}']) {
        rest = &rest[brace..];
        if rest.starts_with("{{") || rest.starts_with("}}") {
            rest = &rest[2..];
            continue;
        }
        let placeholder = rest.strip_prefix('{').and_then(|it| it.split_once('}'));
        let Some((name, after)) = placeholder.filter(|(name, _)| is_name(name)) else {
            return Err(format!("`{text}` has a stray brace"));
        };
        names.insert(name);
        rest = after;
    }
    Ok(names)
}
