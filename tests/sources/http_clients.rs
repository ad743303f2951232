//! HTTP clients are made in one place, which gives them the resolver and the trust store.

use std::{fs, path::Path};

/// A source file without its test module.
fn product(path: &Path) -> String {
    let text = fs::read_to_string(path).unwrap();
    text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default().to_owned()
}

fn search(folder: &Path, found: &mut Vec<String>) {
    for entry in fs::read_dir(folder).unwrap().flatten() {
        let path = entry.path();
        let name = entry.file_name().into_string().unwrap();
        if path.is_dir() {
            if name != "tests" {
                search(&path, found);
            }
        } else if name.ends_with(".rs") && !name.ends_with("tests.rs") {
            let constructors = ["Client::builder()", "Client::new()", "ClientBuilder::new()"];
            if constructors.iter().any(|it| product(&path).contains(it)) {
                found.push(name);
            }
        }
    }
}

#[test]
fn no_other_file_makes_clients() {
    let mut found = Vec::new();
    search(&watchkeep_base::testing::repository_path("src"), &mut found);
    assert_eq!(found, ["http_client.rs"], "use base::http_client there");
}
