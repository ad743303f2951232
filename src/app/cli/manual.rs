//! `watchkeep manual`: the pages of `assets/manual`, those of packs and those of codes, where there is no
//! browser.

use super::{
    Common, api,
    client::Client,
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use clap::Args;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use watchkeep_model::language::Language;
use watchkeep_pack as pack;
use watchkeep_protocol::codes;

/// One page in both languages; it begins with its title.
pub(super) struct Page {
    /// Name of its file.
    pub(super) topic: &'static str,
    pub(super) en: &'static str,
    pub(super) zh: &'static str,
}

macro_rules! pages {
    ($($topic:literal)*) => {
        [$(Page {
            topic: $topic,
            en: include_str!(concat!("../../../assets/manual/", $topic, ".md")),
            zh: include_str!(concat!("../../../assets/manual/zh/", $topic, ".md")),
        }),*]
    };
}

/// All of them, in the order of the README's table. The portal has the same list.
pub(super) static PAGES: &[Page] = &pages!(
    "install" "cluster" "monitor" "kinds" "hosts" "targets" "discovery" "import" "rules"
    "thresholds" "see" "notify" "channels" "oncall" "alerts" "messages" "delivery" "maintenance"
    "status-page" "reports" "changes" "access" "storage" "backup" "upgrade" "packs" "channel" "embed" "measure"
);

/// Flags of `manual`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep manual
      the topics
  watchkeep manual notify | less
  watchkeep manual mysqld
      what to prepare before it is monitored
  watchkeep manual WK-3014
      what a code means, and what to do

The portal has the same pages, with search, on Help.")]
pub(super) struct ManualArgs {
    /// Topic, pack, or code of an error or fault
    topic: Option<String>,
    /// en or zh [default: the terminal's locale]
    #[arg(long, value_name = "LANGUAGE", value_parser = ["en", "zh"], hide_possible_values = true)]
    language: Option<String>,
}

pub(super) fn run(common: &Common, args: &ManualArgs) -> Outcome {
    let language = args.language.as_deref().map_or_else(locale, language);
    let Some(topic) = &args.topic else {
        let pages = PAGES.iter().map(|page| (page.topic, page.text(language)));
        let packs =
            pack::built_in::all().iter().map(|it| (it.name.as_str(), it.manual.of(language)));
        let row = |(topic, text): (&str, &str)| vec![topic.to_owned(), title(text)];
        let mut rows: Vec<Vec<String>> = pages.chain(packs).map(row).collect();
        rows.extend(installed_pages(common, language).iter().map(|(name, page)| row((name, page))));
        match common.output {
            Format::Table => output::line(&output::table(&["topic", "title"], &rows))?,
            Format::Json => {
                let topic = |row: &Vec<String>| json!({ "topic": row[0], "title": row[1] });
                output::json(&rows.iter().map(topic).collect::<Value>())?;
            }
        }
        return Ok(Exit::Done);
    };
    let installed =
        || installed_pages(common, language).into_iter().find(|(name, _)| name == topic);
    let text =
        text(topic, language).or_else(|error| installed().map(|(_, page)| page).ok_or(error))?;
    match common.output {
        Format::Table => output::line(&text)?,
        Format::Json => output::json(&json!({ "topic": topic, "text": text }))?,
    }
    Ok(Exit::Done)
}

/// Name and page of each pack that was installed in the cluster. All other pages need no cluster, so its errors are not
/// shown.
fn installed_pages(common: &Common, language: Language) -> Vec<(String, String)> {
    let fill = |request: RequestBuilder| request.header("accept-language", language.as_str());
    let json = Client::new(common).and_then(|it| it.call(Method::GET, "/api/v1/packs", &fill));
    let packs: Vec<api::PackLine> = json.and_then(|it| api::read(&it)).unwrap_or_default();
    let pages = packs.into_iter().map(|it| (it.name, it.manual));
    pages.filter(|(name, _)| pack::built_in::get(name).is_none()).collect()
}

/// The language of the terminal's locale.
pub(super) fn locale() -> Language {
    let set = ["LC_ALL", "LC_MESSAGES", "LANG"].into_iter().filter_map(std::env::var_os);
    let mut set = set.map(|value| value.to_string_lossy().into_owned());
    language(&set.find(|value| !value.is_empty()).unwrap_or_default())
}

/// The language of a locale like `zh_CN.UTF-8`.
fn language(locale: &str) -> Language {
    if locale.starts_with("zh") { Language::Zh } else { Language::En }
}

impl Page {
    fn text(&self, language: Language) -> &str {
        match language {
            Language::En => self.en,
            Language::Zh => self.zh,
        }
    }
}

fn title(page: &str) -> String {
    page.lines().next().unwrap_or_default().trim_start_matches("# ").to_owned()
}

/// A terminal cannot show them. Each is a paragraph of its own.
fn without_pictures(page: &str) -> String {
    page.split_inclusive("\n\n").filter(|paragraph| !paragraph.starts_with("![")).collect()
}

/// The page of a topic, pack or code.
fn text(topic: &str, language: Language) -> Result<String, Stop> {
    if let Some(page) = PAGES.iter().find(|page| page.topic == topic) {
        return Ok(without_pictures(page.text(language)));
    }
    if let Some(pack) = pack::built_in::get(topic) {
        return Ok(pack.manual.of(language).to_owned());
    }
    if let Some(page) = codes::page(&topic.to_uppercase()) {
        let (code, codes::PageText { title, meaning, advice }) = (page.code, page.of(language));
        return Ok(match language {
            Language::En => format!("{code}: {title}\n\n{meaning}\n\nWhat to do: {advice}"),
            Language::Zh => format!("{code}：{title}\n\n{meaning}\n\n处理办法：{advice}"),
        });
    }
    let packs = pack::built_in::all().iter().map(|pack| pack.name.as_str());
    let topics: Vec<&str> = PAGES.iter().map(|page| page.topic).chain(packs).collect();
    let topics = topics.join(", ");
    Err(Stop::Usage(format!(
        "there is no page `{topic}`. Pages: {topics}, and one for each code, such as WK-3001"
    )))
}

#[cfg(test)]
#[path = "manual_tests.rs"]
mod tests;
