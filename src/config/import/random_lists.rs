//! No row is lost: each row of a random list becomes a target, or a problem or note with its line.

use super::tests::{import_one, shop};
use std::collections::BTreeSet;
use watchkeep_model::Kind;

/// How many lists.
const LISTS: u64 = 10_000;

/// A seeded random generator, so that runs are repeatable.
struct Rng(u64);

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
}

/// A random list, and the line and host of each of its rows.
fn list(rng: &mut Rng) -> (String, Vec<(u32, String)>) {
    let separator = rng.pick(&[",", ";", "\t", ", ", " ; ", "|"]);
    let end = rng.pick(&["\n", "\r\n", "\r"]);
    let heads = rng.pick(&[
        "ip,port,rack",
        "rack,port,IP Address",
        "主机名,IP地址,端口",
        "",
        "",
        "target,owner",
    ]);
    let columns: Vec<&str> = heads.split(',').collect();
    let mut lines = Vec::new();
    let mut rows = Vec::new();
    if rng.below(8) == 0 && !heads.is_empty() {
        lines.push("Hosts of the shop".to_owned());
    }
    if !heads.is_empty() {
        lines.push(columns.join(separator));
    }
    for number in 0..1 + rng.below(5) {
        match rng.below(12) {
            0 => lines.push(String::new()),
            1 => lines.push("# a comment".to_owned()),
            _ => {}
        }
        let host = format!("10.{}.{}.{}", rng.below(250), number, 1 + rng.below(250));
        let port = rng.pick(&["9100", "9100", "9104", "x9", "99999"]);
        let cell = |column: &&str, rng: &mut Rng| match *column {
            "ip" | "IP Address" | "IP地址" => host.clone(),
            "port" | "端口" => port.to_owned(),
            "target" => format!("{host}:{port}"),
            _ => rng.pick(&["a1", "", "\"b 2\"", "李娜", "x\"y", "-"]).to_owned(),
        };
        let line = if heads.is_empty() {
            match rng.below(4) {
                0 => host.clone(),
                1 => format!("{host}:{port}"),
                2 => format!("{host}{separator}{port}"),
                _ => format!("{host}:{port}{separator}rack=a1"),
            }
        } else {
            columns.iter().map(|column| cell(column, rng)).collect::<Vec<_>>().join(separator)
        };
        lines.push(line);
        rows.push((u32::try_from(lines.len()).unwrap(), host));
    }
    (lines.join(end), rows)
}

#[test]
fn no_row_of_ten_thousand_lists_is_lost() {
    let state = shop();
    for seed in 0..LISTS {
        let (text, rows) = list(&mut Rng(seed));
        let file = import_one("list", text.as_bytes(), &state);
        let targets = file.puts.iter().filter(|put| put.declared.kind == Kind::Target);
        let found: BTreeSet<String> = targets
            .flat_map(|put| put.declared.spec["targets"].as_array().unwrap().clone())
            .filter_map(|it| Some(it.as_str()?.rsplit_once(':')?.0.to_owned()))
            .collect();
        let reported: BTreeSet<u32> = file.problems.iter().filter_map(|it| it.line).collect();
        // An unclosed quote is reported once, at the line where it begins.
        let open = file
            .problems
            .iter()
            .find(|it| it.message.contains("never closed"))
            .and_then(|it| it.line);
        for (line, host) in rows {
            let is_reported = reported.contains(&line) || open.is_some_and(|open| open <= line);
            assert!(
                found.contains(&host) || is_reported,
                "seed {seed}, line {line}: {host}\n{text}\n{file:#?}"
            );
        }
    }
}
