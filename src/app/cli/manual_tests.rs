//! The commands and samples in the manual are valid, in both languages.

use super::*;
use crate::{Cli, check};
use clap::{Parser as _, error::ErrorKind};

/// Its fenced blocks, each with its language, and all that is not in one.
fn parts(page: &'static str) -> (Vec<(&'static str, &'static str)>, String) {
    let mut blocks = Vec::new();
    let mut prose = String::new();
    for (n, part) in page.split("\n```").enumerate() {
        match part.split_once('\n') {
            Some(block) if n % 2 == 1 => blocks.push(block),
            _ => prose.push_str(part),
        }
    }
    (blocks, prose)
}

fn blocks(page: &'static str, language: &str) -> impl Iterator<Item = &'static str> {
    let blocks = parts(page).0.into_iter();
    blocks.filter(move |(of, _)| *of == language).map(|(_, text)| text)
}

fn texts() -> impl Iterator<Item = (&'static str, &'static str)> {
    let pages = PAGES.iter().map(|page| (page.topic, page.en, page.zh));
    let packs = pack::built_in::all().iter();
    let packs = packs.map(|it| (it.name.as_str(), it.manual.en.as_str(), it.manual.zh.as_str()));
    pages.chain(packs).flat_map(|(topic, en, zh)| [(topic, en), (topic, zh)])
}

/// The words of each command in lines of a shell, up to where its output goes.
fn commands(script: &str) -> Vec<Vec<String>> {
    let mut all = Vec::new();
    let mut words = Vec::new();
    let mut word = None::<String>;
    let mut quote = None;
    let mut in_comment = false;
    for c in script.chars().chain(['\n']) {
        match quote {
            Some(end) if c == end => quote = None,
            Some(_) => word.get_or_insert_default().push(c),
            None if in_comment && c != '\n' => {}
            None if matches!(c, '\'' | '"') => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            None if c == '#' && word.is_none() => in_comment = true,
            None if matches!(c, ' ' | '\n' | ';' | '|' | '(' | ')') => {
                words.extend(word.take());
                if c != ' ' {
                    in_comment = false;
                    all.push(std::mem::take(&mut words));
                }
            }
            None => word.get_or_insert_default().push(c),
        }
    }
    let command = |words: Vec<String>| words.into_iter().take_while(|word| word != ">").collect();
    all.into_iter().map(command).filter(|words: &Vec<String>| !words.is_empty()).collect()
}

fn ours(script: &str) -> impl Iterator<Item = Vec<String>> {
    commands(script).into_iter().filter(|words| words[0] == "watchkeep")
}

#[test]
fn a_line_of_a_shell_is_read_as_a_shell_does() {
    let script =
        "(umask 077; watchkeep token new > 'a b') # why\ncat x | watchkeep secret set 'it''s'";
    let read: Vec<String> = commands(script).iter().map(|words| words.join("/")).collect();
    assert_eq!(read, ["umask/077", "watchkeep/token/new", "cat/x", "watchkeep/secret/set/its"]);
}

#[test]
fn every_command_in_a_block_is_accepted() {
    let mut count = 0;
    for (topic, page) in texts() {
        for words in blocks(page, "").flat_map(ours) {
            count += 1;
            if let Err(error) = Cli::try_parse_from(&words) {
                panic!("{topic}: {}\n{error}", words.join(" "));
            }
        }
    }
    assert!(count > 80, "{count} commands");
}

/// They may be a part of one: `watchkeep bundle trust`.
#[test]
fn every_command_in_a_sentence_exists_with_its_flags() {
    const PARTS: [ErrorKind; 5] = [
        ErrorKind::DisplayHelp,
        ErrorKind::DisplayVersion,
        ErrorKind::MissingRequiredArgument,
        ErrorKind::MissingSubcommand,
        ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand,
    ];
    for (topic, page) in texts() {
        let prose = parts(page).1;
        for words in prose.split('`').skip(1).step_by(2).flat_map(ours) {
            let error = Cli::try_parse_from(&words).err();
            let error = error.filter(|error| !PARTS.contains(&error.kind()));
            assert!(error.is_none(), "{topic}: {}\n{error:?}", words.join(" "));
        }
    }
}

#[test]
fn all_samples_together_are_good_objects() {
    for language in [Language::En, Language::Zh] {
        let pages = PAGES.iter().flat_map(|page| blocks(page.text(language), "yaml"));
        // Of the settings each page shows another part.
        let (settings, others): (Vec<&str>, Vec<&str>) =
            pages.partition(|sample| sample.contains("kind: settings"));
        let others = others.join("\n---\n");
        for sample in settings {
            let (errors, objects) = check::findings(&[&others, sample].join("\n---\n"));
            assert!(errors.is_empty(), "{errors:#?}");
            assert!(objects >= 20, "{objects} objects");
        }
    }
}

#[test]
fn topics_and_codes_are_found_and_others_named() {
    assert!(text("notify", Language::Zh).is_ok_and(|text| text.starts_with("# 通知")));
    assert!(text("wk-3001", Language::En).is_ok_and(|text| text.starts_with("WK-3001: ")));
    assert!(text("wk-3001", Language::Zh).is_ok_and(|text| text.starts_with("WK-3001：节点")));
    let Err(Stop::Usage(refused)) = text("nothing", Language::En) else { panic!("it is there") };
    assert!(refused.contains("install, cluster"), "{refused}");
    assert_eq!((language("zh_CN.UTF-8"), language("C")), (Language::Zh, Language::En));
}

#[test]
fn pictures_are_left_out() {
    assert_eq!(without_pictures("# See\n\n![A page](a.webp)\n\nText.\n"), "# See\n\nText.\n");
    assert!(text("see", Language::En).is_ok_and(|text| !text.contains(".webp")));
}
