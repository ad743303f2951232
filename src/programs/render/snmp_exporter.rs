//! The modules that `snmp_exporter` gets beside its own files. They come with the binary and not with a declared
//! object, so a release can correct them, and a secret holds nothing but the login.

pub const PROGRAM: &str = "snmp_exporter";
/// May be repeated.
pub const CONFIG_FLAG: &str = "config.file";
/// The modules of upstream's archive.
pub const UPSTREAM_FILE: &str = "snmp.yml";

const MODULES: &str = include_str!("../../../bundles/snmp-modules.yml");
const IF_MIB: &str = "  if_mib: *ports\n";

/// `with_if_mib` is for an exporter that was declared with [`UPSTREAM_FILE`], and runs a build without it. Beside that
/// file, the exporter would refuse a second module of this name.
#[must_use]
pub fn modules(with_if_mib: bool) -> &'static str {
    if with_if_mib { MODULES } else { MODULES.trim_end_matches(IF_MIB) }
}
