//! Random dashboard exports, for tests.
#![allow(clippy::unwrap_used, reason = "only tests use it")]

use crate::Fields;
use serde_json::Value;

const FIELDS: &str = "panels rows type title id uid targets datasource gridPos x y w h span height \
    collapse collapsed repeat templating annotations list name query __inputs __elements pluginId value \
    libraryPanel repeatPanelId model dashboard kind apiVersion spec metadata json elements layout items element width \
    tabs tab variables group hide sort vizConfig data queries options 0 null yes content ünïcode";

const TEXTS: &str = "row graph stat text prometheus loki ${DS} $ds [[ds]] DS constant datasource query \
    Dashboard GrafanaDashboard dashboard.grafana.app/v2beta1 RowsLayout GridLayout GridLayoutItem \
    TabsLayout AutoGridLayout GridLayoutRow Panel QueryVariable VizConfig DataQuery 250px -1 1e3 null yes \
    李娜";

/// A seeded random generator, so that runs are repeatable.
pub struct Rng(pub u64);

impl Rng {
    fn below(&mut self, end: usize) -> usize {
        // Steele and Vigna's splitmix.
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((mixed ^ (mixed >> 31)) % end as u64).unwrap()
    }

    fn pick<'a>(&mut self, all: &[&'a str]) -> &'a str {
        all[self.below(all.len())]
    }

    fn word(&mut self, words: &str) -> String {
        let words: Vec<&str> = words.split_whitespace().collect();
        self.pick(&words).to_owned()
    }

    /// Random JSON with dashboard field names in arbitrary places.
    pub fn value(&mut self, depth: usize) -> Value {
        match self.below(if depth == 0 { 6 } else { 12 }) {
            0 => Value::Null,
            1 => (self.below(2) == 0).into(),
            2 => self.below(40).into(),
            3 => [-7_i64, 1 << 40, -(1 << 60)][self.below(3)].into(),
            4 => [0.5, -1.25, 1e300, 2.0][self.below(4)].into(),
            5 => self.word(TEXTS).into(),
            6..=8 => (0..self.below(4)).map(|_| self.value(depth - 1)).collect(),
            _ => Value::Object(self.fields(depth - 1)),
        }
    }

    /// A random object of such values.
    pub fn fields(&mut self, depth: usize) -> Fields {
        (0..self.below(7)).map(|_| (self.word(FIELDS), self.value(depth))).collect()
    }
}
