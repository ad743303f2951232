use super::*;
use watchkeep_model::label::Labels;

type Content = BTreeMap<Labels, Vec<Chunk>>;

const FILES: [u64; 2] = [1 << 20, 1 << 20];

fn labels(pairs: &[(&str, &str)]) -> Labels {
    pairs.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
}

fn chunk(min_time: i64, max_time: i64, reference: u64) -> Chunk {
    Chunk { min_time, max_time, reference }
}

fn encode(content: &Content) -> Vec<u8> {
    let texts = content.keys().flatten().flat_map(|(name, value)| [name.as_str(), value.as_str()]);
    let symbols: Vec<&str> = texts.collect::<BTreeSet<_>>().into_iter().collect();
    let position =
        |text: &String| u32::try_from(symbols.binary_search(&text.as_str()).unwrap()).unwrap();
    let series = content.iter().map(|(labels, chunks)| Series {
        labels: labels.iter().map(|(name, value)| (position(name), position(value))).collect(),
        chunks: write::chunks(chunks),
    });
    write::index(&symbols, &series.collect::<Vec<_>>()).unwrap()
}

fn decode(index: &[u8]) -> Content {
    let (symbols, series) = read::index(index).unwrap();
    assert!(symbols.is_sorted() && series.is_sorted_by_key(|one| one.labels.clone()));
    let text = |position: u32| symbols[position as usize].to_owned();
    let entry = |one: &Series| {
        let labels = one.labels.iter().map(|(name, value)| (text(*name), text(*value)));
        (labels.collect(), read::chunks(&one.chunks).unwrap())
    };
    series.iter().map(entry).collect()
}

fn for_shop(content: &Content) -> Result<RewrittenIndex, IndexError> {
    let mut owners = Owners::default();
    owners.add_target("web", "a", &labels(&[("project", "shop")]));
    rewrite(&encode(content), &FILES, &owners)
}

#[test]
fn buckets_are_spelled_as_prometheus_3_stores_them() {
    let series = |le, chunks| (labels(&[("le", le)]), chunks);
    let old = Content::from([
        series("1", vec![chunk(1, 2, 8)]),
        series("1.0", vec![chunk(3, 4, 80)]),
        series("+Inf", vec![chunk(1, 2, 40)]),
    ]);
    let new = Content::from([
        series("1.0", vec![chunk(1, 2, 8), chunk(3, 4, 80)]),
        series("+Inf", vec![chunk(1, 2, 40)]),
    ]);
    assert_eq!(decode(&for_shop(&old).unwrap().bytes), new);
}

/// A linear congruential generator, so that a failure can be repeated.
fn generator(seed: u32) -> impl FnMut(u32) -> u32 {
    let mut state = u64::from(seed);
    move |below| {
        state =
            state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        u32::try_from(state >> 33).unwrap() % below
    }
}

fn random_content(next: &mut impl FnMut(u32) -> u32) -> Content {
    let mut content = Content::new();
    for _ in 0..next(40) {
        let mut labels = labels(&[("job", ["web", "db"][next(2) as usize])]);
        for _ in 0..next(5) {
            let name = ["a", "instance", "p", "zone", "区"][next(5) as usize];
            labels.insert(name.to_owned(), "é".repeat(1 + next(90) as usize));
        }
        let mut time = i64::from(next(2000)) - 1000;
        let chunks = (0..=next(6)).map(|_| {
            let start = time + 1 + i64::from(next(1 << 20));
            time = start + i64::from(next(1 << 20));
            chunk(start, time, u64::from(next(2)) << 32 | u64::from(next(1 << 20)))
        });
        content.insert(labels, chunks.collect());
    }
    content
}

#[test]
fn random_indices_keep_every_chunk_and_gain_only_the_label() {
    for seed in 0..200 {
        let content = random_content(&mut generator(seed));
        let with_project = |(mut labels, chunks): (Labels, Vec<Chunk>)| {
            if labels["job"] == "web" {
                labels.insert("project".to_owned(), "shop".to_owned());
            }
            (labels, chunks)
        };
        let rewritten = for_shop(&content).unwrap();
        assert_eq!(rewritten.projects.values().sum::<u64>(), content.len() as u64);
        let expected: Content = content.into_iter().map(with_project).collect();
        assert_eq!(decode(&rewritten.bytes), expected, "seed {seed}");
    }
}

#[test]
fn a_damaged_index_is_refused_or_read_as_before() {
    for seed in 0..300 {
        let mut next = generator(seed);
        let content = random_content(&mut next);
        let mut index = encode(&content);
        let at = next(u32::try_from(index.len()).unwrap()) as usize;
        assert!(rewrite(&index[..at], &FILES, &Owners::default()).is_err(), "seed {seed}");
        index[at] ^= 1 << next(8);
        if let Ok(rewritten) = rewrite(&index, &FILES, &Owners::default()) {
            assert_eq!(decode(&rewritten.bytes), content, "seed {seed}");
        }
    }
}

#[test]
fn a_label_of_the_same_name_is_kept_as_exported() {
    let content =
        Content::from([(labels(&[("job", "web"), ("project", "x")]), vec![chunk(1, 2, 8)])]);
    let expected = labels(&[("exported_project", "x"), ("job", "web"), ("project", "shop")]);
    assert_eq!(
        decode(&for_shop(&content).unwrap().bytes).into_keys().collect::<Vec<_>>(),
        [expected]
    );
    assert_eq!(
        for_shop(&content).unwrap().displaced[r#"project="shop""#],
        r#"exported_project="x""#
    );
}

#[test]
fn series_that_become_equal_are_joined_unless_they_overlap() {
    let without = labels(&[("job", "web")]);
    let with = labels(&[("job", "web"), ("project", "shop")]);
    let early = chunk(1, 5, 80);
    let late = chunk(6, 9, 8);
    let mut content = Content::from([(without, vec![early]), (with.clone(), vec![late])]);
    let joined = Content::from([(with.clone(), vec![early, late])]);
    assert_eq!(decode(&for_shop(&content).unwrap().bytes), joined);

    content.insert(with, vec![chunk(5, 9, 8)]);
    let collision = IndexError::Collision(r#"{job="web", project="shop"}"#.to_owned());
    assert_eq!(for_shop(&content).unwrap_err(), collision);
}

#[test]
fn a_chunk_outside_of_the_files_is_refused() {
    for reference in [1 << 20, 2 << 32] {
        let content = Content::from([(labels(&[("job", "web")]), vec![chunk(1, 2, reference)])]);
        assert_eq!(for_shop(&content).unwrap_err(), IndexError::ChunksMissing);
    }
}
