//! Facts of machines for tests, with the states of the model's fixture.

pub use watchkeep_model::fixture::*;

use crate::{Build, CertificatePaths, Login, NodeFacts};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::Ipv4Addr,
    path::PathBuf,
};

/// A machine with Debian's builds.
pub fn facts() -> NodeFacts {
    let build = |version: &str, programs: &[&str]| Build {
        version: version.to_owned(),
        programs: programs
            .iter()
            .map(|name| ((*name).to_owned(), PathBuf::from("/opt/builds").join(name)))
            .collect(),
        binds: Vec::new(),
        traits: BTreeSet::new(),
    };
    NodeFacts {
        components_dir: "/var/lib/watchkeep/components".into(),
        builds: BTreeMap::from([
            ("prometheus".into(), build("3.5.3+ds1-6", &["prometheus", "promtool"])),
            ("alertmanager".into(), build("0.33.1-5", &["alertmanager", "amtool"])),
            ("node_exporter".into(), build("1.11.1", &["node_exporter"])),
            ("blackbox_exporter".into(), build("0.28.0", &["blackbox_exporter"])),
        ]),
        obstacles: BTreeMap::new(),
        off: BTreeSet::new(),
        alertmanagers: Vec::new(),
        leads: BTreeSet::new(),
        uploaded: BTreeSet::new(),
        muted_parents: BTreeSet::new(),
        run_as: None,
        component_tls: CertificatePaths {
            cert: "/var/lib/watchkeep/tls/component.crt".into(),
            key: "/var/lib/watchkeep/tls/component.key".into(),
            ca: "/var/lib/watchkeep/tls/ca.crt".into(),
        },
        local_token_file: "/var/lib/watchkeep/run/local-token".into(),
        secrets_dir: "/dev/shm/watchkeep-0".into(),
        login: Login {
            password_file: "/var/lib/watchkeep/components/web.password".into(),
            hash: "$2b$04$4Qn6wXn1f0ZVgPtv7tJTeuAw8DbNR2xgqVHf8hYy3mJSkeF9t2p4i".into(),
        },
        listen: Ipv4Addr::UNSPECIFIED.into(),
        memory_bytes: 8 << 30,
        disk_bytes: 100 << 30,
        disk_caps: Default::default(),
        has_textfiles: false,
    }
}

/// [`facts`] with Grafana installed, and its lease held by this node.
pub fn with_grafana() -> NodeFacts {
    let mut facts = facts();
    let program = PathBuf::from("/opt/builds/grafana/bin/grafana");
    let programs = BTreeMap::from([("grafana".to_owned(), program)]);
    let grafana = Build { version: "13.3.1".into(), programs, ..Build::default() };
    facts.builds.insert("grafana".into(), grafana);
    facts.leads.insert("grafana".into());
    facts
}

/// [`facts`] with Thanos installed.
pub fn with_thanos() -> NodeFacts {
    let mut facts = facts();
    let programs = BTreeMap::from([("thanos".to_owned(), PathBuf::from("/opt/builds/thanos"))]);
    let thanos = Build { version: "0.42.4".into(), programs, ..Build::default() };
    facts.builds.insert("thanos".into(), thanos);
    facts
}

/// [`facts`] with Thanos and Garage installed.
pub fn with_garage() -> NodeFacts {
    let mut facts = with_thanos();
    let programs = BTreeMap::from([("garage".to_owned(), PathBuf::from("/opt/builds/garage"))]);
    let garage = Build { version: "2.2.0".into(), programs, ..Build::default() };
    facts.builds.insert("garage".into(), garage);
    facts
}

/// [`with_thanos`], with the lease of Compact held by this node.
pub fn leading_compact() -> NodeFacts {
    let mut facts = with_thanos();
    facts.leads.insert("thanos_compact".into());
    facts
}
