//! Leaves out the faults that only follow from another one, so that the status names each cause once. Pure.

use super::{FaultLine, STORAGE_FAILED};
use watchkeep_membership::rejoin::{DAMAGED, FAULT_PREFIX};
use watchkeep_model::heartbeat::STORES_NOTHING;

const NOT_RESPONDING: &str = "WK-3001";
const UNREACHABLE: &str = "WK-3002";
const RULE_FAILS: &str = "WK-1048";
/// How Prometheus words a sample that it refuses for its time.
const REFUSED_SAMPLE: [&str; 3] = ["out of bounds", "out of order", "too old"];

pub(super) fn without_symptoms(mut faults: Vec<FaultLine>) -> Vec<FaultLine> {
    let mut causes: Vec<FaultLine> =
        faults.extract_if(.., |it| [DAMAGED, STORES_NOTHING].contains(&it.code.as_str())).collect();
    // Every member that a damaged node has called reports for it.
    causes.iter_mut().filter(|it| it.code == DAMAGED).for_each(|it| it.node = None);
    causes.sort_by(|a, b| a.object.cmp(&b.object));
    causes.dedup_by(|a, b| a.object == b.object && a.node == b.node);
    faults.retain(|it| !causes.iter().any(|cause| follows_from(it, cause)));
    causes.append(&mut faults);
    causes
}

fn follows_from(symptom: &FaultLine, cause: &FaultLine) -> bool {
    match (cause.code.as_str(), symptom.code.as_str()) {
        (DAMAGED, NOT_RESPONDING | UNREACHABLE | STORAGE_FAILED) => {
            cause.object.strip_prefix(FAULT_PREFIX) == symptom.object.strip_prefix("node/")
        }
        (STORES_NOTHING, RULE_FAILS) => {
            REFUSED_SAMPLE.iter().any(|it| symptom.message.contains(it))
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cause_is_named_once_and_hides_only_its_own_symptoms() {
        let faults = [
            ("a", NOT_RESPONDING, "node/c", ""),
            ("a", NOT_RESPONDING, "node/d", ""),
            ("a", DAMAGED, "store/c", ""),
            ("b", DAMAGED, "store/c", ""),
            ("a", RULE_FAILS, "rule-group/blind", "out of bounds"),
            ("a", RULE_FAILS, "rule-group/wrong", "found duplicate series"),
            ("b", STORES_NOTHING, "component/prometheus", ""),
        ];
        let faults = faults.map(|(node, code, object, message)| FaultLine {
            node: Some(node.into()),
            code: code.into(),
            object: object.into(),
            message: message.into(),
            since: String::new(),
        });
        let shown: Vec<String> =
            without_symptoms(faults.into()).into_iter().map(|it| it.object).collect();
        assert_eq!(shown, ["component/prometheus", "store/c", "node/d", "rule-group/wrong"]);
    }
}
