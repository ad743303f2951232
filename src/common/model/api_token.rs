//! The format of an API token: `wka1.<CA hash>.<id>.<secret>`. It contains the hash of the cluster's CA, so that a client
//! can verify the server before it sends the token.

/// First part of every API token.
pub const PREFIX: &str = "wka1";

/// CA hash, id and secret of a token; ids may contain dots, the other parts never do.
#[must_use]
pub fn split(token: &str) -> Option<(&str, &str, &str)> {
    let rest = token.strip_prefix(PREFIX)?.strip_prefix('.')?;
    let (ca_hash, rest) = rest.split_once('.')?;
    let (id, secret) = rest.rsplit_once('.')?;
    (!ca_hash.is_empty() && !id.is_empty() && !secret.is_empty()).then_some((ca_hash, id, secret))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_tokens_do_not_split() {
        for bad in ["", "wka1", "wka1.a", "wka1.a.b", "wka1..b.c", "wkf1.a.b.c", "wka1.a.b."] {
            assert!(split(bad).is_none(), "{bad}");
        }
    }
}
