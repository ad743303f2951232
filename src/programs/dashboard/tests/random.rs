//! Conversion of random exports.

use super::classic;
use crate::{convert, panels, report, testing::Rng};
use serde_json::{Value, json};

#[test]
fn conversion_never_panics_and_is_idempotent() {
    let mut n_read = 0;
    for seed in 0..10_000 {
        let mut rng = Rng(seed);
        let mut fields = rng.fields(6);
        if seed % 2 == 0 {
            let panels = (0..4).map(|_| Value::Object(rng.fields(4)));
            fields.insert("panels".to_owned(), panels.collect());
        }
        let export = Value::Object(fields);
        let Ok(first) = convert(export.clone()) else { continue };
        let model = Value::Object(first.model);
        let n_panels = panels(&model).len();
        let n_reported = report(&model).len();
        assert_eq!(n_panels, n_reported, "seed {seed}: {export}");
        let again = convert(model.clone()).map(|again| Value::Object(again.model));
        assert_eq!(again, Ok(model), "seed {seed}: {export}");
        n_read += 1;
    }
    assert!(n_read > 3_000, "{n_read}");
}

#[test]
fn unknown_fields_are_preserved() {
    for seed in 0..2_000 {
        let mut rng = Rng(seed);
        let mut any = || rng.value(5);
        let panel = json!({"id": 1, "type": "x", "gridPos": {"x": 0, "y": 0, "w": 1, "h": 1, "static": any()},
            "fieldConfig": any(), "options": any(), "x-own": any()});
        let model = json!({"title": "T", "panels": [panel], "x-own": any(), "links": any(), "version": any()});
        assert_eq!(classic(model.clone()), model, "seed {seed}");
    }
}
