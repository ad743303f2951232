//! Checks whether a rule reads only the series of one project.

use watchkeep_model::promql;

/// Whether an expression selects only series of this project. False if it does not parse.
pub(super) fn keeps_to(expression: &str, project: &str) -> bool {
    promql::read(expression).is_ok_and(|tree| promql::all_have(&tree, "project", project))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_selector_counts() {
        assert!(keeps_to(r#"rate(x{project="shop"}[5m]) > on() y{project="shop"}"#, "shop"));
        for general in
            ["up == 0", r#"x{project="shop"} > y"#, r#"x{project=~"shop"}"#, "vector(1)", "up =="]
        {
            assert!(!keeps_to(general, "shop"), "{general}");
        }
    }
}
