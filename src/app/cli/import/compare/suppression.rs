//! Compares the silences and inhibitions of both sides. Pure.

use super::{
    Difference,
    placement::{PROJECT, Placement},
};
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    label::{Labels, normalised_bound},
    matcher::{self, Matcher, Op, Test},
    spec::{Inhibition, Silence, SilenceMatcher},
};

/// A silence that was copied by hand may begin or end this much off.
const TOLERANCE_MS: u64 = 60_000;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct OldSilence {
    pub(super) id: String,
    matchers: Vec<SilenceMatcher>,
    starts_at: UnixMs,
    ends_at: UnixMs,
    created_by: String,
    comment: String,
}

/// What only one side has.
#[derive(Default)]
pub(super) struct Unmatched {
    /// Old silences, each with its id and the spec that brings it along.
    pub(super) silences: Vec<(Difference, String, Value)>,
    pub(super) inhibitions: Vec<Difference>,
    /// Silences and inhibitions of the cluster, each with the alerts that it can suppress.
    pub(super) added: Vec<(String, Vec<Test>)>,
}

fn of_silence(it: &SilenceMatcher) -> Matcher {
    Matcher::new(&it.name, Op::of(it.is_equal, it.is_regex), &it.value)
}

fn text(matchers: &BTreeSet<Matcher>) -> String {
    format!("{{{}}}", matchers.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "))
}

impl OldSilence {
    /// A silence that was made from an alert names the external labels, which alerts no longer have.
    fn new_matchers(&self, placement: &Placement, external: &Labels) -> BTreeSet<Matcher> {
        let is_external = |it: &Matcher| {
            external.contains_key(&it.name) && it.test().is_ok_and(|it| it.holds(external))
        };
        placement.unconfined(
            self.matchers.iter().map(of_silence).filter(|it| !is_external(it)).map(|it| {
                let bound = normalised_bound(&it.name, &it.value).filter(|_| !it.op.is_regex());
                Matcher::new(placement.name(&it.name), it.op, bound.unwrap_or(it.value))
            }),
        )
    }

    fn spec(&self, matchers: &BTreeSet<Matcher>, placement: &Placement) -> Value {
        let projects: Vec<&str> = placement.projects.iter().map(String::as_str).collect();
        let matchers = matchers.iter().cloned().chain([Matcher::any_of(PROJECT, &projects)]);
        let convert = |Matcher { name, op, value }| SilenceMatcher {
            name,
            value,
            is_regex: op.is_regex(),
            is_equal: op.is_equal(),
        };
        json!({"matchers": matchers.map(convert).collect::<Vec<_>>(), "startsAt": self.starts_at,
            "endsAt": self.ends_at, "comment": format!("{} ({})", self.comment, self.created_by)})
    }
}

impl Unmatched {
    pub(super) fn compare_silences(
        &mut self,
        old: &[OldSilence],
        external: &Labels,
        placement: &Placement,
        state: &DeclaredState,
        now: UnixMs,
    ) {
        let new = state.of(Kind::Silence).filter_map(|object| {
            let spec: &Silence = object.spec()?;
            let start = UnixMs::parse(&spec.starts_at).ok()?;
            let end = UnixMs::parse(&spec.ends_at).ok()?;
            let matchers = placement.unconfined(spec.matchers.iter().map(of_silence));
            (end > now).then_some((&object.name, matchers, start, end))
        });
        let new = new.collect::<Vec<_>>();
        let mut known = BTreeSet::new();
        let is_near = |a: UnixMs, b: UnixMs| a.max(now).0.abs_diff(b.max(now).0) <= TOLERANCE_MS;
        for old in old.iter().filter(|it| it.ends_at > now) {
            let matchers = old.new_matchers(placement, external);
            let is_of_others = matchers.iter().any(|it| placement.n_accepted(it) == Some(0));
            let is_there = new.iter().any(|(_, new, start, end)| {
                *new == matchers && is_near(*start, old.starts_at) && is_near(*end, old.ends_at)
            });
            if !is_there && !is_of_others {
                let difference = Difference::new(
                    format!("silence {}", text(&matchers)),
                    format!("is missing, or does not end at {}", old.ends_at),
                    Some("silences are in no file: add `--bring-silences`".into()),
                );
                self.silences.push((difference, old.id.clone(), old.spec(&matchers, placement)));
            }
            // An earlier copy is replaced. Any other silence that lasts longer hides more.
            for (name, _, _, end) in new.iter().filter(|it| it.1 == matchers) {
                if end.0 <= old.ends_at.0 + TOLERANCE_MS || name.as_str().ends_with(&old.id) {
                    known.insert(*name);
                }
            }
        }
        for (name, matchers, ..) in new.into_iter().filter(|it| !known.contains(&it.0)) {
            self.add(format!("silence {name}"), matchers);
        }
    }

    pub(super) fn compare_inhibitions(
        &mut self,
        old: &DeclaredState,
        placement: &Placement,
        state: &DeclaredState,
    ) {
        let parts = |spec: &Inhibition, is_old: bool| {
            let name = |it: &String| if is_old { placement.name(it) } else { it.clone() };
            let [source, target] = [&spec.source_matchers, &spec.target_matchers].map(|side| {
                let matchers = side.iter().filter_map(|it| Matcher::parse(it).ok());
                placement
                    .unconfined(matchers.map(|it| Matcher::new(name(&it.name), it.op, it.value)))
            });
            (source, target, spec.equal.iter().map(name).collect::<BTreeSet<_>>())
        };
        let old: BTreeSet<_> = old.specs::<Inhibition>().map(|it| parts(it, true)).collect();
        let mut missing = old.clone();
        for object in state.of(Kind::Inhibition) {
            let Some(new) = object.spec::<Inhibition>().map(|it| parts(it, false)) else {
                continue;
            };
            missing.remove(&new);
            if !old.contains(&new) {
                self.add(format!("inhibition {}", object.name), new.1);
            }
        }
        self.inhibitions.extend(missing.iter().map(|(source, target, _)| {
            Difference::new(
                format!("inhibition of {} by {}", text(target), text(source)),
                "is missing",
                None,
            )
        }));
    }

    fn add(&mut self, subject: String, matchers: BTreeSet<Matcher>) {
        self.added.push((subject, matcher::tests(&Vec::from_iter(matchers)).unwrap_or_default()));
    }
}

#[cfg(test)]
mod tests {
    use super::{super::series::tests::labels, *};

    #[test]
    fn a_silence_is_confined_and_matches_the_new_labels() {
        let matchers = labels("dc=north le=1 project=web").into_iter();
        let matchers: Value =
            matchers.map(|(name, it)| json!({"name": name, "value": it})).collect();
        let old = json!({"id": "1", "matchers": matchers, "createdBy": "ann", "comment": "",
            "startsAt": "2026-01-01T00:00:00.000Z", "endsAt": "2026-01-02T01:00:00.000+01:00"});
        let old: OldSilence = serde_json::from_str(&old.to_string()).unwrap();
        let projects = ["shop".to_owned()].into();
        let renamed = labels("project=exported_project");
        let placement = Placement { home: "shop".into(), projects, renamed };
        let spec = old.spec(&old.new_matchers(&placement, &labels("dc=north")), &placement);
        let spec: Silence = serde_json::from_value(spec).unwrap();
        let matchers = text(&spec.matchers.iter().map(of_silence).collect());
        assert_eq!(matchers, r#"{exported_project="web", le="1.0", project="shop"}"#);
    }
}
