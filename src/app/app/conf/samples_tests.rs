//! The conf files that the demo writes and that the manual shows are accepted.

use crate::conf::ConfFile;
use std::{fs, path::Path};
use watchkeep_base::testing::repository_path;
use watchkeep_demo::plan::{NETWORK, nodes};

#[test]
fn the_written_conf_files_are_accepted_and_name_all_nodes() {
    let dir = Path::new("/tmp/with \"quotes\"");
    let all = nodes(3, dir, NETWORK);
    let text = all[1].conf(&all, Path::new("/t/token"), Path::new("/b.wkb"));
    let conf = ConfFile::parse(&text).unwrap();
    assert_eq!(conf.cluster, ["127.0.0.1", "127.0.0.2", "127.0.0.3"]);
    assert_eq!(conf.listen, Some(all[1].address));
    assert_eq!(conf.data_dir, Some(all[1].data_dir()));
}

#[test]
fn a_single_node_needs_no_token() {
    let all = nodes(1, Path::new("/tmp/x"), NETWORK);
    let text = all[0].conf(&all, Path::new("/t"), Path::new("/b"));
    let conf = ConfFile::parse(&text).unwrap();
    assert!(conf.cluster.is_empty() && conf.token_file.is_none());
}

#[test]
fn the_samples_in_the_manual_are_accepted() {
    let folders = ["assets/manual", "assets/manual/zh"].map(repository_path);
    let files = folders.iter().flat_map(|folder| fs::read_dir(folder).unwrap());
    let pages = files.map(|file| file.unwrap().path()).filter(|path| path.is_file());
    let mut n_samples = 0;
    for page in pages {
        for rest in fs::read_to_string(&page).unwrap().split("\n```toml\n").skip(1) {
            let (sample, _) = rest.split_once("\n```").unwrap();
            // The lines for `Cargo.toml`, which the tests of embedding check.
            if sample.starts_with("[dependencies]") {
                continue;
            }
            let parsed = ConfFile::parse(sample);
            assert!(parsed.is_ok(), "{}: {parsed:?}", page.display());
            n_samples += 1;
        }
    }
    assert!(n_samples > 0);
}
