//! A folder of `src` uses only the folders before it in the workspace's list of members.

use std::{collections::BTreeMap, fs};
use watchkeep_base::testing::repository_path;

#[test]
fn no_crate_depends_on_a_higher_folder() {
    let workspace = fs::read_to_string(repository_path("Cargo.toml")).unwrap();
    let folders =
        workspace.lines().filter_map(|it| it.trim().strip_prefix('"')?.strip_suffix("/*\","));
    let mut crates = BTreeMap::new();
    for (layer, folder) in folders.enumerate() {
        for entry in fs::read_dir(repository_path(folder)).unwrap().map(Result::unwrap) {
            let manifest = fs::read_to_string(entry.path().join("Cargo.toml")).unwrap();
            crates.insert(entry.file_name().into_string().unwrap(), (layer, manifest));
        }
    }
    assert!(crates["base"].0 < crates["app"].0);
    for (name, (layer, manifest)) in &crates {
        let product = manifest.lines().take_while(|line| *line != "[dev-dependencies]");
        for used in product.filter_map(|it| it.strip_prefix("watchkeep-")?.split(['.', ' ']).next())
        {
            assert!(crates[used].0 <= *layer, "{name} uses {used}, which is in a higher folder");
        }
    }
}
