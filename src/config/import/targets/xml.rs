//! Zabbix's XML export, in the shape of its YAML and JSON exports.

use quick_xml::{Reader, escape::unescape, events::Event};
use watchkeep_admission::document::raw::{Raw, RawValue};

const ROOT: &str = "zabbix_export";
/// The elements that are read as lists.
const LISTS: [&str; 3] = ["hosts", "groups", "interfaces"];
const MAX_DEPTH: usize = 48;
const OTHER: &str = "this is XML or HTML and no list: save it as CSV, as Excel or as YAML";

#[derive(Default)]
struct Element {
    name: String,
    line: u32,
    text: String,
    children: Vec<(String, Raw)>,
}

impl Element {
    fn into_field(self) -> (String, Raw) {
        let value = if LISTS.contains(&self.name.as_str()) {
            RawValue::List(self.children.into_iter().map(|(_, child)| child).collect())
        } else if self.children.is_empty() {
            RawValue::Text(self.text.trim().to_owned())
        } else {
            RawValue::Map(self.children)
        };
        (self.name, Raw { value, place: (self.line, 1) })
    }
}

/// The content of the root element. Entities that a document declares itself are not expanded.
///
/// # Errors
/// The line and the reason: it is other XML, or broken.
pub(super) fn zabbix_export(text: &str) -> Result<Raw, (u32, &'static str)> {
    let mut reader = Reader::from_str(text);
    let mut open: Vec<Element> = Vec::new();
    let mut line = 1_u32;
    let mut counted = 0;
    loop {
        let position = usize::try_from(reader.buffer_position()).unwrap_or(text.len());
        let passed = text.get(counted..position).unwrap_or_default().matches('\n').count();
        line = line.saturating_add(u32::try_from(passed).unwrap_or(u32::MAX));
        counted = position;
        let broken =
            if open.is_empty() { (1, OTHER) } else { (line, "this XML is not well-formed") };
        let content = match reader.read_event().map_err(|_| broken)? {
            Event::Start(start) => {
                let name = start.name().into_inner().to_owned();
                if (open.is_empty() && name != ROOT) || open.len() == MAX_DEPTH {
                    return Err(broken);
                }
                open.push(Element { name, line, ..Element::default() });
                continue;
            }
            Event::End(_) => {
                let field = open.pop().ok_or(broken)?.into_field();
                match open.last_mut() {
                    Some(parent) => parent.children.push(field),
                    None => return Ok(field.1),
                }
                continue;
            }
            Event::Text(content) => content.into_inner().into_owned(),
            Event::CData(content) => content.into_inner().into_owned(),
            Event::GeneralRef(name) => {
                unescape(&format!("&{};", name.into_inner())).map_err(|_| broken)?.into_owned()
            }
            Event::Eof => return Err(broken),
            _ => continue,
        };
        if let Some(element) = open.last_mut() {
            element.text.push_str(&content);
        }
    }
}
