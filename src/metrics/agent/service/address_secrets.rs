//! Gives an exporter the passwords that its addresses name as `$(NAME)`, and keeps them out of its arguments.

use crate::plan::Assignment;
use watchkeep_base::redact::Secret;
use watchkeep_model::address_login::{Login, replace_passwords};

/// How a program takes a login without the flag that has its address.
enum Alternative {
    /// The whole address, in this variable.
    Address(&'static str),
    /// The user and the password, each in a variable.
    Variables { user: &'static str, password: &'static str },
    /// The user in a flag, and the password in a variable.
    Password { user_flag: &'static str, password: &'static str },
}

fn alternative(program: &str, flag: &str) -> Option<Alternative> {
    Some(match (program, flag) {
        ("nginx_exporter", "nginx.scrape-uri") => Alternative::Address("SCRAPE_URI"),
        ("redis_exporter", "redis.addr") => Alternative::Address("REDIS_ADDR"),
        ("mongodb_exporter", "mongodb.uri") => Alternative::Address("MONGODB_URI"),
        ("elasticsearch_exporter", "es.uri") => {
            Alternative::Variables { user: "ES_USERNAME", password: "ES_PASSWORD" }
        }
        ("mysqld_exporter", "mysqld.address") => Alternative::Password {
            user_flag: "mysqld.username",
            password: "MYSQLD_EXPORTER_PASSWORD",
        },
        ("kafka_exporter", "kafka.server") => {
            Alternative::Password { user_flag: "sasl.username", password: "SASL_USER_PASSWORD" }
        }
        _ => return None,
    })
}

pub(super) fn fill_in(
    assignment: &mut Assignment,
    open: &dyn Fn(&str) -> Result<Secret<String>, String>,
) {
    let Assignment { parameters, environment, variables, error, .. } = assignment;
    // The address stays among these, since the agent replaces the name of a container there.
    for value in parameters.values_mut().chain(environment.values_mut()) {
        *value = replace_passwords(value, |login| {
            let password = open(login.secret()?.as_str()).map_err(|it| *error = Some(it)).ok()?;
            // No program reads this variable. It makes the agent remove the password from the program's output.
            let name = format!("ADDRESS_PASSWORD_{}", variables.len());
            variables.insert(name, password.expose().clone().into());
            Some(login.encode(password.expose()))
        });
    }
}

/// Everybody on a host can read arguments. The flag of an unknown program stays, since it would not work otherwise.
/// That of `apache_exporter` is put into a file on the host.
pub(super) fn move_out_of_flags(assignment: &mut Assignment) {
    let Assignment { program, parameters, environment, variables, .. } = assignment;
    for (flag, address) in parameters.clone() {
        let Some(login) = Login::in_clear(&address) else { continue };
        let password = match alternative(program, &flag) {
            None => continue,
            Some(Alternative::Address(variable)) => {
                parameters.remove(&flag);
                environment.insert(variable.to_owned(), address);
                continue;
            }
            // The exporter prefers a complete login in its variables to that of the address.
            Some(Alternative::Variables { user, password })
                if variables.contains_key(password)
                    && (environment.contains_key(user) || variables.contains_key(user)) =>
            {
                None
            }
            Some(Alternative::Variables { user, password }) => {
                environment.insert(user.to_owned(), login.user());
                Some(password)
            }
            Some(Alternative::Password { user_flag, password }) => {
                parameters.insert(user_flag.to_owned(), login.user());
                Some(password)
            }
        };
        if let Some(variable) = password {
            variables.insert(variable.to_owned(), login.password().expose().clone().into());
        }
        parameters.insert(flag, login.address());
    }
}

#[cfg(test)]
mod tests {
    use super::{super::assignments::with_secrets, *};
    use crate::redact::scrub;
    use serde_json::json;

    #[test]
    fn the_password_reaches_the_exporter_in_a_variable_and_is_scrubbed_from_its_output() {
        let url = "http://app:hunter%2F2@web.container:80/x";
        for [program, field, name, variable, expected] in [
            ["nginx_exporter", "parameters", "nginx.scrape-uri", "SCRAPE_URI", url],
            ["elasticsearch_exporter", "parameters", "es.uri", "ES_PASSWORD", "hunter/2"],
            ["kafka_exporter", "parameters", "kafka.server", "SASL_USER_PASSWORD", "hunter/2"],
            ["own_exporter", "environment", "DSN", "DSN", url],
        ] {
            let spec =
                json!({"program": program, field: {name: "http://app:$(web)@web.container:80/x"}});
            let spec = serde_json::from_value(spec).unwrap();
            let assignment = with_secrets(&spec, &|_| Ok(Secret::new("hunter/2".to_owned())));
            let secret = assignment.variables.get(variable).map(|it| it.0.expose());
            assert_eq!(secret.or_else(|| assignment.environment.get(variable)).unwrap(), expected);
            assert!(assignment.parameters.values().all(|it| !it.contains("hunter")), "{program}");
            assert_eq!(assignment.container_address().unwrap().service, "web");
            let secrets: Vec<_> = assignment.secrets().cloned().collect();
            assert!(!scrub(url, &secrets).contains("hunter"));
            assert!(with_secrets(&spec, &|_| Err("no value".to_owned())).error.is_some());
        }
    }
}
