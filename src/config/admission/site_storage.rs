//! The site's own S3 needs as many nodes as copies when it is set up. Pure.

use super::{code::Code, field_error::FieldError};
use watchkeep_model::Kind;
use watchkeep_model::{cluster::DeclaredState, resource::Key};
use watchkeep_render::garage;

/// Rejects setting it up if losing a node would lose data, or if nothing could be written. Later changes
/// of the settings are accepted whatever the number of nodes.
pub(super) fn without_nodes(
    before: &DeclaredState,
    after: &DeclaredState,
) -> Option<(Key, FieldError)> {
    let copies =
        |state: &DeclaredState| Some(garage::place(state.settings().storage.as_ref())?.copies);
    let wanted = copies(after)?;
    if copies(before) == Some(wanted) {
        return None;
    }
    let n_nodes = after.members.len();
    let message = match (wanted, n_nodes) {
        (1, 1) | (3, 3..) => return None,
        (_, 1) => "one node alone can keep one copy: set `copies: 1`, or add two nodes".to_owned(),
        (1, 3..) => {
            "one copy would be lost with its node: leave `copies` away for three".to_owned()
        }
        _ => format!(
            "the nodes can be an object store if there are three of them, and there are {n_nodes}: \
             add a node, or use an S3 service outside (`type: s3`)"
        ),
    };
    let key = Key { kind: Kind::Settings, name: "default".parse().ok()? };
    let error = FieldError::new(format!("{key}/spec/storage/place"), Code::BadValue, message);
    Some((key, error))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture::{cluster, put};

    #[test]
    fn it_begins_on_one_node_or_on_three_and_outlives_the_loss_of_one() {
        let with = |n_nodes, copies: u8| {
            let mut state = cluster(n_nodes);
            let place = json!({"type": "site", "size_gib": 9, "copies": copies});
            put(&mut state, Kind::Settings, "default", json!({"storage": {"place": place}}));
            state
        };
        let error_for = |n_nodes, copies| {
            let refused = without_nodes(&cluster(n_nodes), &with(n_nodes, copies));
            refused.map_or_else(String::new, |(_, error)| error.message)
        };
        assert_eq!([error_for(1, 1), error_for(3, 3), error_for(5, 3)], [""; 3]);
        assert!(error_for(1, 3).contains("`copies: 1`"));
        assert!(error_for(2, 3).contains("there are 2") && error_for(2, 1).contains("there are 2"));
        assert!(error_for(3, 1).contains("lost with its node"));
        assert!(without_nodes(&with(2, 3), &with(2, 3)).is_none());
    }
}
