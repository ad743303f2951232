//! The grid of a dashboard: 24 columns, and lines of 38 pixels including the gap. Gives each panel a
//! position and a unique id, unless it has them.

use super::{Fields, for_each_panel, list};
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub(super) const COLUMNS: u64 = 24;
const LINE_PIXELS: u64 = 38;
/// Lengths are capped, so that their sums do not overflow.
const MAX_LENGTH: u64 = 1 << 20;
/// Panel ids below this are exact in every JSON parser.
const ID_LIMIT: u64 = 1 << 50;

/// `gridPos`, in columns and lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct GridPos {
    pub(super) x: u64,
    pub(super) y: u64,
    pub(super) width: u64,
    pub(super) height: u64,
}

impl GridPos {
    /// Reads a panel's `gridPos`. The size is required; `x` and `y` default to 0.
    fn of(panel: &Fields) -> Option<Self> {
        let at = panel.get("gridPos")?;
        let [x, y, width, height] = ["x", "y", "w", "h"].map(|part| length(&at[part]));
        let x = x.unwrap_or_default();
        let y = y.unwrap_or_default();
        Some(Self { x, y, width: width?, height: height? })
    }

    fn put(self, panel: &mut Fields) {
        let Self { x, y, width, height } = self;
        panel.insert("gridPos".to_owned(), json!({"x": x, "y": y, "w": width, "h": height}));
    }
}

/// Places panels left to right, wrapping at the end of a line.
#[derive(Debug, Default)]
pub(super) struct Flow {
    x: u64,
    y: u64,
    tallest: u64,
}

impl Flow {
    pub(super) fn next(&mut self, width: u64, height: u64) -> GridPos {
        let width = width.clamp(1, COLUMNS);
        if self.x + width > COLUMNS {
            self.y += self.tallest;
            (self.x, self.tallest) = (0, 0);
        }
        let place = GridPos { x: self.x, y: self.y, width, height };
        self.x += width;
        self.tallest = self.tallest.max(height);
        place
    }
}

/// A group of panels. If it has a title, it becomes a row.
#[derive(Debug, Default)]
pub(super) struct Section {
    pub(super) title: Option<String>,
    pub(super) collapsed: bool,
    /// The variable over whose values the section is repeated; null = not repeated.
    pub(super) repeat: Value,
    /// With their positions within the section.
    pub(super) panels: Vec<(GridPos, Fields)>,
}

/// Stacks sections vertically, starting at line `y`. The panels of a collapsed row are nested in it.
pub(super) fn stack(sections: Vec<Section>, mut y: u64) -> Vec<Value> {
    let mut stacked = Vec::new();
    for Section { title, collapsed, repeat, panels } in sections {
        let row = title.map(|title| {
            let place = json!({"x": 0, "y": y, "w": COLUMNS, "h": 1});
            let mut row = json!({"type": "row", "title": title, "collapsed": collapsed,
                "panels": [], "gridPos": place});
            if !repeat.is_null() {
                row["repeat"] = repeat;
            }
            row
        });
        y += u64::from(row.is_some());
        let first = panels.iter().map(|(place, _)| place.y).min().unwrap_or_default();
        let end = panels.iter().map(|(place, _)| place.y + place.height).max().unwrap_or_default();
        let panels = panels.into_iter().map(|(place, mut panel)| {
            GridPos { y: y + place.y - first, ..place }.put(&mut panel);
            Value::Object(panel)
        });
        let panels: Vec<Value> = panels.collect();
        match row {
            Some(mut row) if collapsed => {
                row["panels"] = panels.into();
                stacked.push(row);
            }
            row => {
                stacked.extend(row.into_iter().chain(panels));
                y += end - first;
            }
        }
    }
    stacked
}

/// Converts legacy `rows` to panels, and assigns missing positions and ids.
pub(super) fn normalize(model: &mut Fields) {
    let rows = model.get_mut("rows").map(Value::take).unwrap_or_default();
    model.retain(|field, _| field != "rows");
    let panels = model.entry("panels").or_insert(Value::Null);
    if panels.is_null() {
        *panels = json!([]);
    }
    if let Value::Array(panels) = panels {
        // Titles were hidden unless some row needed its own.
        let needs_title = |row: &Value| {
            row["collapse"] == true || row["showTitle"] == true || row["repeat"].is_string()
        };
        let rows = list(&rows);
        let are_titled = rows.iter().any(needs_title);
        let sections = rows.iter().filter_map(|row| section(row, are_titled)).collect();
        let below = end(panels);
        panels.extend(stack(sections, below));
        drop_copies(panels);
        place_first(panels);
        place_rest(panels, 0);
    }
    let mut highest = 0;
    for_each_panel(model.get_mut("panels"), &mut |panel| {
        highest = highest.max(id(panel).unwrap_or(0))
    });
    let mut taken = BTreeSet::new();
    for_each_panel(model.get_mut("panels"), &mut |panel| {
        if id(panel).is_none_or(|id| !taken.insert(id)) {
            highest += 1;
            panel.insert("id".to_owned(), highest.into());
        }
    });
}

/// Removes the copies of repeated panels that Grafana saves, because the renderer creates them again.
fn drop_copies(panels: &mut Vec<Value>) {
    panels.retain(|panel| panel["repeatPanelId"].is_null());
    for panel in panels {
        if let Some(Value::Array(nested)) = panel.get_mut("panels") {
            drop_copies(nested);
        }
    }
}

fn id(panel: &Fields) -> Option<u64> {
    panel.get("id")?.as_u64().filter(|id| *id < ID_LIMIT)
}

/// Reads a row of a dashboard below version 16, unless it is a copy of a repeated one.
fn section(row: &Value, is_titled: bool) -> Option<Section> {
    let fields = row.as_object().filter(|_| row["repeatIteration"].is_null())?;
    let title = fields.get("title").and_then(Value::as_str).unwrap_or_default();
    let height = lines(&row["height"]).unwrap_or(7);
    let mut flow = Flow::default();
    let panels = list(&row["panels"]).iter().filter_map(Value::as_object).map(|panel| {
        let columns = panel.get("span").and_then(length).unwrap_or(4).min(12) * 2;
        let height = panel.get("height").and_then(lines).unwrap_or(height);
        let mut panel = panel.clone();
        panel.retain(|field, _| field != "span");
        (flow.next(columns, height), panel)
    });
    Some(Section {
        panels: panels.collect(),
        title: is_titled.then(|| title.to_owned()),
        collapsed: row["collapse"] == true,
        repeat: row["repeat"].clone(),
    })
}

/// Restores the position of the top left panel: Grafana omits a `gridPos` that equals its default.
fn place_first(panels: &mut [Value]) {
    const DEFAULT: GridPos = GridPos { x: 0, y: 0, width: 6, height: 3 };
    let places: Vec<GridPos> =
        panels.iter().filter_map(|panel| GridPos::of(panel.as_object()?)).collect();
    let is_taken = places.iter().any(|place| place.x < DEFAULT.width && place.y < DEFAULT.height);
    if places.is_empty() || is_taken {
        return;
    }
    let mut all = panels.iter_mut().filter_map(Value::as_object_mut);
    let is_unplaced = |panel: &&mut Fields| {
        GridPos::of(panel).is_none() && panel.get("type").is_none_or(|kind| kind != "row")
    };
    if let Some(panel) = all.find(is_unplaced) {
        DEFAULT.put(panel);
    }
}

/// Puts panels without a position below all others.
fn place_rest(panels: &mut [Value], top: u64) {
    let mut flow = Flow { y: end(panels).max(top), ..Flow::default() };
    for panel in panels.iter_mut().filter_map(Value::as_object_mut) {
        let place = GridPos::of(panel).unwrap_or_else(|| {
            let is_row = panel.get("type").is_some_and(|kind| kind == "row");
            let place = if is_row { flow.next(COLUMNS, 1) } else { flow.next(12, 8) };
            place.put(panel);
            place
        });
        if let Some(Value::Array(nested)) = panel.get_mut("panels") {
            place_rest(nested, place.y + 1);
        }
    }
}

/// The first line below all panels that have a position.
fn end(panels: &[Value]) -> u64 {
    let places = panels.iter().filter_map(|panel| GridPos::of(panel.as_object()?));
    places.map(|place| place.y + place.height).max().unwrap_or_default()
}

/// A height in pixels as lines; small ones were drawn as 90 pixels.
fn lines(value: &Value) -> Option<u64> {
    let pixels = length(value).filter(|pixels| *pixels > 0)?;
    Some(pixels.max(90).div_ceil(LINE_PIXELS))
}

/// A length as Grafana writes it: `8`, `7.5`, `"250px"`.
pub(super) fn length(value: &Value) -> Option<u64> {
    let text = match value {
        Value::Number(number) => number.to_string(),
        Value::String(text) => text.trim().trim_end_matches("px").to_owned(),
        _ => return None,
    };
    let whole: u64 = text.split('.').next()?.trim().parse().ok()?;
    Some(whole.min(MAX_LENGTH))
}
