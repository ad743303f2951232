use super::*;

/// From `NAME JOB INSTANCE label=value …`, where `-` is no instance.
fn parse(text: &str) -> SeriesLabels<'_> {
    let words = || text.split(' ');
    let first = ["__name__", "job", "instance"].into_iter().zip(words()).filter(|it| it.1 != "-");
    first.chain(words().filter_map(|it| it.split_once('='))).collect()
}

/// Shop sets `environment`. The targets of lab had a `project` that became `target_project`.
fn cluster() -> Owners {
    let mut owners = Owners::default();
    for (name, job) in [("shop", "web"), ("bank", "db"), ("lab", "ci")] {
        let mut dimensions = Labels::from([(PROJECT.to_owned(), name.to_owned())]);
        dimensions.extend((name == "shop").then(|| ("environment".to_owned(), "prod".to_owned())));
        owners.add_target(job, "a", &dimensions);
        owners.add_target("node", name, &dimensions);
        owners.add_record(&format!("{name}:sum"), &dimensions);
        owners.add_alert(name, &dimensions);
        owners
            .projects
            .insert(name.to_owned(), ProjectLabels { dimensions, ..ProjectLabels::default() });
    }
    let lab = owners.projects.get_mut("lab").unwrap();
    lab.target_projects = ["Web".to_owned(), "shop".to_owned()].into();
    lab.jobs = [("ci".to_owned(), true), ("node".to_owned(), false)].into();
    owners
}

/// Each case is a block, and the labels of its last series afterwards.
fn assert_labels(owners: &Owners, cases: &[(&str, &str)]) {
    for (block, expected) in cases {
        let old = OldTargets::among(block.split("; ").map(parse));
        let mut series = parse(block.rsplit("; ").next().unwrap());
        let labels = owners.labels_for(&series, &old);
        let mut moved = Vec::new();
        for label in labels {
            let before = series.insert(label.name, label.value);
            moved.extend(label.displaced_to.map(|name| format!("{name}={}", before.unwrap())));
        }
        let text = |name: &str| series.get(name).map(|it| (*it).to_owned());
        let found: Vec<_> =
            [PROJECT, "environment"].into_iter().filter_map(text).chain(moved).collect();
        assert_eq!(found.join(" "), *expected, "{block}");
    }
}

#[test]
fn a_rule_decides_first_then_the_target_then_the_job() {
    let cases = [
        ("x node bank", "bank"),
        ("x web gone", "shop prod"),
        ("bank:sum web -", "bank"),
        ("ALERTS web a alertname=bank", "bank"),
        ("x node gone", ""),
    ];
    assert_labels(&cluster(), &cases);
}

#[test]
fn a_past_keeps_the_project_that_its_target_had() {
    let mut owners = cluster();
    owners.fallback = Some(owners.projects["shop"].dimensions.clone());
    let cases = [
        ("up web gone project=bank", "bank"),
        ("up web a project=bank", "bank"),
        ("up ci gone project=bank", "bank"),
        ("up db gone project=shop", "shop prod"),
        ("up web gone environment=staging", "shop staging"),
        ("up web gone project=closed", "closed"),
        ("x web gone project=closed", "closed"),
        ("x ended gone project=bank", "bank"),
        ("x ended gone", "shop prod"),
        ("up web gone project=bank; shop:sum web - project=bank", "bank"),
        ("up web gone project=bank; shop:sum web gone", "bank"),
        ("up web a project=bank; up web a; x web a", "shop prod"),
    ];
    assert_labels(&owners, &cases);
    owners.projects.clear();
    assert_labels(&owners, &[cases[0], ("up web a project=shop", "shop prod")]);
}

#[test]
fn a_displaced_label_gets_the_name_that_it_has_today() {
    let cases = [
        ("up db gone; x db gone project=shop", "bank exported_project=shop"),
        ("up db a; x db a project=bank", "bank exported_project=bank"),
        ("up db a; bank:sum db - project=shop", "bank exported_project=shop"),
        ("up web a; x web a environment=test", "shop prod exported_environment=test"),
        ("up ci a project=Web", "lab target_project=Web"),
        ("up ci a project=shop", "lab target_project=shop"),
        ("up ci gone project=docs", "lab target_project=docs"),
        ("lab:sum ci - project=api", "lab target_project=api"),
        ("up ci a; x ci a project=api", "lab target_project=api"),
        ("up node lab; x node lab project=api", "lab exported_project=api"),
    ];
    assert_labels(&cluster(), &cases);
}
