//! Moves a login that was pasted with an address into the form's own fields. Admission moves all others.

use super::{FieldKind, InputValue, Pack, placement::ADDRESS};
use std::collections::BTreeMap;
use watchkeep_base::redact::Secret;
use watchkeep_model::address_login::Login;

const USER: &str = "user";
const PASSWORD: &str = "password";
const TARGETS: &str = "targets";

impl Pack {
    pub(super) fn move_login(
        &self,
        values: &mut BTreeMap<String, InputValue>,
        secrets: &mut BTreeMap<String, Secret<String>>,
    ) {
        let Some(password) = self.field(PASSWORD).filter(|it| it.kind == FieldKind::Secret) else {
            return;
        };
        let Some(user) = self.field(USER) else { return };
        let Some(field) = self.field(ADDRESS).or_else(|| self.field(TARGETS)) else { return };
        let is_list = field.kind == FieldKind::List;
        let addresses = match values.get(&field.name) {
            Some(input) if is_list => input.clone().texts(),
            Some(InputValue::One(text)) => vec![text.trim().to_owned()],
            _ => return,
        };
        let logins: Vec<Login<'_>> =
            addresses.iter().filter_map(|it| Login::in_clear(it)).collect();
        let Some(login) = logins.first() else { return };
        // The form's password is sent to all its addresses.
        let is_for_all =
            logins.len() == addresses.len() && logins.iter().all(|it| it.is_same(login));
        let lacks_user = login.user().is_empty() && (password.needs.is_some() || !user.optional);
        if !is_for_all || lacks_user {
            return;
        }
        let input = if is_list {
            InputValue::Many(logins.iter().map(Login::address).collect())
        } else {
            InputValue::One(login.address())
        };
        values.insert(field.name.clone(), input);
        values.insert(USER.to_owned(), InputValue::One(login.user()));
        secrets.insert(PASSWORD.to_owned(), login.password());
    }
}
