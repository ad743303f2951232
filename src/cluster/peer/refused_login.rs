//! `snmp_exporter` responds with 500 whatever has failed, and Prometheus keeps only the status. A refused login
//! becomes 403, so that the monitor can say what is wrong.

/// The errors of SNMP version 3, as the exporter words them.
const REFUSALS: [&str; 6] = [
    "packet is not authentic",
    "unknown username",
    "wrong digest",
    "decryption error",
    "unknown security level",
    // authorizationError: the device requires encryption, for example.
    "Error Status 16",
];

pub(super) fn is_in(error: &str) -> bool {
    error.contains("snmp_error") && REFUSALS.iter().any(|refusal| error.contains(refusal))
}
