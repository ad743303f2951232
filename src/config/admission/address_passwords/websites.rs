//! Turns the login in a website's address into the `basic_auth` of its check.

use crate::{Expect, Put, undo};
use serde::Deserialize as _;
use serde_json::{Value, json};
use watchkeep_model::{
    Kind, Resource,
    address_login::{Login, masked, without_login},
    cluster::DeclaredState,
    fingerprint::Fingerprint,
    label::Labels,
    monitor::check_of,
    resource::Declared,
    spec::{BasicLogin, HttpCheck, Target},
};
use watchkeep_pack::SERVICE;
use watchkeep_render::{
    host_probes::{PORT_JOB, WEBSITE_JOB},
    website_checks::{MODULE_LABEL, follows_redirects, is_website_job},
};

/// Jobs and programs whose probes have no use for a login in the address.
const WITHOUT_LOGIN: [&str; 5] =
    [PORT_JOB, "blackbox-icmp", "blackbox-dns", "blackbox-certificate", "snmp_exporter"];
/// Tells apart checks whose addresses differed only in their logins.
const LOGIN_LABEL: &str = "login";

/// The part of a target or an exporter that has `job`, `targets` and `check`.
fn probes(spec: &Value) -> &Value {
    spec.get("asks").unwrap_or(spec)
}

fn probes_mut(spec: &mut Value) -> &mut Value {
    if spec.get("asks").is_some() { &mut spec["asks"] } else { spec }
}

pub(super) fn probed(spec: &Value) -> &[Value] {
    probes(spec)["targets"].as_array().map_or(&[][..], Vec::as_slice)
}

fn scrape_job<'s>(state: &'s DeclaredState, object: &Declared) -> Option<&'s Value> {
    Some(&*state.get(Kind::ScrapeJob, object.spec["job"].as_str()?)?.spec)
}

/// Whether a `check` would probe the same. It does not for a probe with its own module, prober or relabelling.
fn is_website(state: &DeclaredState, object: &Declared) -> bool {
    let spec = &object.spec;
    let fits = |job: &Value| {
        is_website_job(job) && (spec["check"].is_object() || only_passes_address(job))
    };
    spec["asks"]["job"] == WEBSITE_JOB
        || scrape_job(state, object).is_some_and(fits) && spec["labels"][MODULE_LABEL].is_null()
}

fn only_passes_address(job: &Value) -> bool {
    let is_address = |label: &Value| label == "__address__" || label == "__param_target";
    job["relabel_configs"].as_array().into_iter().flatten().all(|step| {
        let target = &step["target_label"];
        let is_copy = is_address(&step["source_labels"][0])
            && step["source_labels"][1].is_null()
            && step["regex"].is_null()
            && step["replacement"].is_null();
        target == "__address__" || is_copy && (is_address(target) || target == "instance")
    })
}

/// `basic_auth` needs a user. A login in the query belongs to another address.
fn login(address: &Value) -> Option<Login<'_>> {
    let address = address.as_str()?;
    let server = address.split_once("://").map_or(address, |(_, rest)| rest);
    let is_own = !server.split('@').next()?.contains("://");
    Login::in_clear(address).filter(|it| is_own && !it.user().is_empty())
}

/// Whether writing a stored object again would move a login.
pub(super) fn has_movable_login(state: &DeclaredState, object: &Resource) -> bool {
    probed(&object.spec).iter().any(|it| login(it).is_some())
        && is_website(state, &undo::declared(object))
}

/// A check sends its login to all its addresses, so each address with a different one becomes an object of its own.
pub(super) fn split(state: &DeclaredState, mut put: Put) -> Vec<Put> {
    let all = probed(&put.declared.spec).to_vec();
    if all.len() < 2
        || !(put.declared.spec["scrape"].is_object() || is_website(state, &put.declared))
    {
        return vec![put];
    }
    // Addresses without a login stay in the object, and keep their series.
    let common = login(&all[0]).filter(|_| all.iter().all(|it| login(it).is_some()));
    let stays = |address: &&Value| {
        login(address).is_none_or(|own| common.as_ref().is_some_and(|it| it.is_same(&own)))
    };
    let staying: Value = all.iter().filter(stays).cloned().collect();
    probes_mut(&mut put.declared.spec)["targets"] = staying;
    let parts: Vec<Put> =
        all.iter().filter(|it| !stays(it)).filter_map(|it| part(&put, it)).collect();
    std::iter::once(put).chain(parts).collect()
}

fn part(whole: &Put, address: &Value) -> Option<Put> {
    let hash = Fingerprint::of(&Labels::from([(String::new(), masked(address.as_str()?))]));
    let mut part = Put { expect: Expect::Any, ..whole.clone() };
    let object = &mut part.declared;
    object.name = format!("{:.180}-{hash}", object.name.as_str()).parse().ok()?;
    if let Some(service) = object.labels.get_mut(SERVICE) {
        *service = object.name.to_string();
    }
    // As its list has shown it.
    if let Some(Value::String(title)) = object.spec.get_mut("title") {
        *title = format!("{title:.90} ({:.100})", without_login(address.as_str()?));
    }
    probes_mut(&mut object.spec)["targets"] = json!([address]);
    Some(part)
}

/// `object` is a result of [`split`].
pub(super) fn move_login(
    state: &DeclaredState,
    object: &mut Declared,
    secret_for: &mut impl FnMut(&Login<'_>) -> Option<String>,
) {
    let spec = &object.spec;
    if WITHOUT_LOGIN.iter().any(|it| probes(spec)["job"] == *it || spec["program"] == *it) {
        remove_logins(&mut object.spec);
    } else if spec["scrape"].is_object() {
        let Some(login) = probed(spec).first().and_then(login) else { return };
        let Some(password_secret) = secret_for(&login) else { return };
        let basic_auth = BasicLogin { username: login.user(), password_secret };
        if let Some(options) = object.spec["scrape"].as_object_mut() {
            options.remove("authorization");
            options.insert("basic_auth".to_owned(), json!(basic_auth));
        }
        remove_logins(&mut object.spec);
    } else if let Some(check) = check_with_login(state, object, secret_for) {
        probes_mut(&mut object.spec)["check"] = json!(check);
        remove_logins(&mut object.spec);
        if needs_label(state, object) {
            object.spec["labels"][LOGIN_LABEL] = object.name.as_str().into();
        }
    }
}

fn check_with_login(
    state: &DeclaredState,
    object: &Declared,
    secret_for: &mut impl FnMut(&Login<'_>) -> Option<String>,
) -> Option<HttpCheck> {
    let login = login(probed(&object.spec).first()?).filter(|_| is_website(state, object))?;
    let declared = Option::<HttpCheck>::deserialize(check_of(&object.spec)).ok()?;
    let mut check = declared.unwrap_or_else(|| {
        let module = scrape_job(state, object).and_then(|it| it["params"]["module"][0].as_str());
        let timeout = module.and_then(|it| it.split_once('@')).map(|(_, it)| it.to_owned());
        HttpCheck { timeout, ..HttpCheck::default() }
    });
    // With `basic_auth` no redirect is followed, and a site that redirects would be down from now on.
    if follows_redirects(&check) {
        if check.status.is_empty() {
            check.status.push("200-299".to_owned());
        }
        check.status.push("300-399".to_owned());
    }
    check.authorization = None;
    check.basic_auth =
        Some(BasicLogin { username: login.user(), password_secret: secret_for(&login)? });
    Some(check)
}

fn remove_logins(spec: &mut Value) {
    let addresses = probes_mut(spec).get_mut("targets").and_then(Value::as_array_mut);
    for address in addresses.into_iter().flatten() {
        if let Value::String(text) = address {
            *text = without_login(text);
        }
    }
    if let Some(Value::Object(titles)) = spec.get_mut("titles") {
        *titles =
            titles.iter().map(|(address, title)| (without_login(address), title.clone())).collect();
    }
}

/// Whether another check writes the series of one of its addresses.
fn needs_label(state: &DeclaredState, object: &Declared) -> bool {
    let Ok(own) = Target::deserialize(&object.spec) else { return false };
    let others = state.of(Kind::Target).filter(|it| {
        it.name != object.name
            && it.spec["check"].is_object()
            && probed(&it.spec).iter().any(|it| probed(&object.spec).contains(it))
    });
    others
        .filter_map(|it| it.spec::<Target>())
        .any(|it| it.job == own.job && it.project == own.project && it.labels == own.labels)
}
