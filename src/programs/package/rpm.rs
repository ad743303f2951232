//! `.rpm`, in its format 4 with gzip: readable from rpm 4.14 on.

use super::{
    AFTER_INSTALL, BEFORE_REMOVAL, Content, DESCRIPTION, LICENCE, NAME, Part, SUMMARY, version,
};
use rpm::{BuildConfig, CompressionWithLevel, FileOptions, PackageBuilder, Scriptlet};
use std::io::Write;
use watchkeep_bundle::Arch;

pub(super) fn write(out: &mut impl Write, parts: &[Part]) -> Result<(), rpm::Error> {
    let arch = if Arch::current() == Arch::Arm64 { "aarch64" } else { "x86_64" };
    let config = BuildConfig::v4().compression(CompressionWithLevel::Gzip(6)).source_date(0_u32);
    let shell = |script: &str| Scriptlet::new(script).prog(vec!["/bin/sh"]);
    let mut package = PackageBuilder::new(NAME, &version(), LICENCE, arch, SUMMARY);
    package
        .using_config(config)
        .release("1")
        .description(DESCRIPTION)
        .group("System/Monitoring")
        .post_install_script(shell(AFTER_INSTALL))
        .pre_uninstall_script(shell(&format!("[ \"$1\" = 0 ] || exit 0\n{BEFORE_REMOVAL}")));
    for part in parts {
        let mode = u16::try_from(part.mode).unwrap_or(0o644);
        let options = FileOptions::new(&part.path).permissions(mode);
        let options = if part.is_conf { options.config().noreplace() } else { options };
        match &part.content {
            Content::Text(text) => package.with_file_contents(text.as_str(), options)?,
            Content::File(path) => package.with_file(path, options)?,
        };
    }
    package.build()?.write(out)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Layout, parts::tests::small};
    use rpm::{FileFlags, Package};

    #[test]
    fn the_package_is_reproducible_and_has_every_file_with_its_mode() {
        let dir = tempfile::tempdir().unwrap();
        let parts = small(&dir.path().join("program"), Layout::Rpm);
        let mut first = Vec::new();
        let mut second = Vec::new();
        write(&mut first, &parts).unwrap();
        write(&mut second, &parts).unwrap();
        assert!(first == second);

        let package = Package::parse(&mut &first[..]).unwrap();
        package.verify_digests().unwrap();
        assert_eq!(package.metadata.get_build_time().unwrap(), 0);
        let files = package.metadata.get_file_entries().unwrap();
        assert_eq!(files.len(), parts.len());
        for (file, part) in files.iter().zip(&parts) {
            assert_eq!(file.path().to_str(), Some(part.path.as_str()));
            assert_eq!(u32::from(file.permissions()), part.mode, "{}", part.path);
            let is_kept = file.flags().contains(FileFlags::CONFIG | FileFlags::NOREPLACE);
            assert_eq!(is_kept, part.is_conf, "{}", part.path);
        }
    }
}
