//! No row is lost: lists as chance makes them, each row of which becomes a target, a problem with
//! its line or a note with its line.

use super::tests::{one, shop};
use std::collections::BTreeSet;
use watchkeep_model::Kind;

/// How many lists.
const LISTS: u64 = 10_000;

/// Numbers that are the same in every run.
struct Chance(u64);

impl Chance {
    fn below(&mut self, end: usize) -> usize {
        // Steele and Vigna's splitmix.
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((mixed ^ (mixed >> 31)) % end as u64).unwrap()
    }

    fn of<'a>(&mut self, all: &[&'a str]) -> &'a str {
        all[self.below(all.len())]
    }
}

/// A text, and for each of its rows the line and what has to be found of it.
fn list(chance: &mut Chance) -> (String, Vec<(u32, String)>) {
    let separator = chance.of(&[",", ";", "\t", ", ", " ; ", "|"]);
    let end = chance.of(&["\n", "\r\n", "\r"]);
    let heads = chance.of(&[
        "ip,port,rack",
        "rack,port,IP Address",
        "主机名,IP地址,端口",
        "",
        "",
        "target,owner",
    ]);
    let columns: Vec<&str> = heads.split(',').collect();
    let (mut lines, mut rows) = (Vec::new(), Vec::new());
    if chance.below(8) == 0 && !heads.is_empty() {
        lines.push("Hosts of the shop".to_owned());
    }
    if !heads.is_empty() {
        lines.push(columns.join(separator));
    }
    for number in 0..1 + chance.below(5) {
        match chance.below(12) {
            0 => lines.push(String::new()),
            1 => lines.push("# a comment".to_owned()),
            _ => {}
        }
        let host = format!("10.{}.{}.{}", chance.below(250), number, 1 + chance.below(250));
        let port = chance.of(&["9100", "9100", "9104", "x9", "99999"]);
        let cell = |column: &&str, chance: &mut Chance| match *column {
            "ip" | "IP Address" | "IP地址" => host.clone(),
            "port" | "端口" => port.to_owned(),
            "target" => format!("{host}:{port}"),
            _ => chance.of(&["a1", "", "\"b 2\"", "李娜", "x\"y", "-"]).to_owned(),
        };
        let line = if heads.is_empty() {
            match chance.below(4) {
                0 => host.clone(),
                1 => format!("{host}:{port}"),
                2 => format!("{host}{separator}{port}"),
                _ => format!("{host}:{port}{separator}rack=a1"),
            }
        } else {
            columns.iter().map(|column| cell(column, chance)).collect::<Vec<_>>().join(separator)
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
        let (text, rows) = list(&mut Chance(seed));
        let file = one("list", text.as_bytes(), &state);
        let targets = file.puts.iter().filter(|put| put.declared.kind == Kind::Target);
        let found: BTreeSet<String> = targets
            .flat_map(|put| put.declared.spec["targets"].as_array().unwrap().clone())
            .filter_map(|it| Some(it.as_str()?.rsplit_once(':')?.0.to_owned()))
            .collect();
        let said: BTreeSet<u32> = file.problems.iter().filter_map(|it| it.line).collect();
        // What follows a quote that nothing closes is said once, where it begins.
        let open = file
            .problems
            .iter()
            .find(|it| it.message.contains("never closed"))
            .and_then(|it| it.line);
        for (line, host) in rows {
            let is_told = said.contains(&line) || open.is_some_and(|open| open <= line);
            assert!(
                found.contains(&host) || is_told,
                "seed {seed}, line {line}: {host}\n{text}\n{file:#?}"
            );
        }
    }
}
