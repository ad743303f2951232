//! Rewrites the phone numbers of a contact or channel in the form that services take, before they are validated.

use super::{Code, FieldError};
use serde_json::Value;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    language::Language,
    phone::{self, Phone},
    resource::Declared,
};

pub(super) const NEEDS_COUNTRY: &str =
    "must be a phone number with its country code, such as \"+49 30 1234567\" (quoted in YAML)";

/// Returns the errors that validation cannot find, since it accepts a channel's stored numbers without a country.
pub(crate) fn normalize_phones(state: &DeclaredState, declared: &mut Declared) -> Vec<FieldError> {
    if declared.kind == Kind::Channel {
        return channel(state, declared);
    }
    let in_china = state.settings().language == Some(Language::Zh);
    if let Some(value) = declared.spec.get_mut("phone")
        && let Some(Phone::Chinese(digits)) = rewrite(value, in_china)
    {
        *value = format!("+86{digits}").into();
    }
    Vec::new()
}

fn channel(state: &DeclaredState, declared: &mut Declared) -> Vec<FieldError> {
    let Declared { name, spec, .. } = declared;
    let in_china = match spec["type"].as_str() {
        Some("aliyun-sms" | "aliyun-voice" | "tencent-sms" | "tencent-voice") => true,
        Some("twilio-sms" | "twilio-voice") => spec["language"] == "zh",
        _ => return Vec::new(),
    };
    // A sender can also be a name or a short code.
    if let Some(from) = spec.get_mut("from") {
        rewrite(from, in_china);
    }
    let stored = state.get(Kind::Channel, name.as_str()).and_then(|it| it.spec["to"].as_array());
    let numbers = spec.get_mut("to").and_then(Value::as_array_mut).into_iter().flatten();
    let mut errors = Vec::new();
    for (position, value) in numbers.enumerate() {
        let is_stored = stored.is_some_and(|all| all.contains(value));
        if rewrite(value, in_china) == Some(Phone::Ambiguous) && !is_stored {
            let path = format!("channel/{name}/spec/to/{position}");
            errors.push(FieldError::new(path, Code::BadValue, NEEDS_COUNTRY));
        }
    }
    errors
}

fn rewrite(value: &mut Value, in_china: bool) -> Option<Phone> {
    // YAML reads an unquoted number as an integer, and drops its plus sign.
    let was_integer = value.is_u64();
    if was_integer {
        *value = value.to_string().into();
    }
    let phone = phone::parse(value.as_str()?, in_china && !was_integer)?;
    if let Phone::International(number) | Phone::Chinese(number) = &phone {
        *value = number.as_str().into();
    }
    Some(phone)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::{fixture, label::Labels};

    #[test]
    fn a_number_without_a_country_is_refused_unless_it_is_stored() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Channel, "sms", json!({"to": ["49301234567"]}));
        let to = json!(["49301234567", "6465550123", "0086 138-0000-0000", 8_613_800_000_009_u64]);
        let name = "sms".parse().unwrap();
        let spec = json!({"type": "twilio-sms", "to": to});
        let mut declared = Declared { kind: Kind::Channel, name, labels: Labels::new(), spec };
        let errors = normalize_phones(&state, &mut declared);
        let paths: Vec<_> = errors.iter().map(|it| it.path.as_str()).collect();
        assert_eq!(paths, ["channel/sms/spec/to/1"]);
        let expected = json!(["49301234567", "6465550123", "+8613800000000", "+8613800000009"]);
        assert_eq!(declared.spec["to"], expected);
    }
}
