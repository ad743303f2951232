//! Signature of an `InRelease`, checked by `gpgv`, or by `sqv`, which apt uses instead since Debian 13.

use super::{
    BuildContext,
    tools::{GPGV, SQV},
};
use crate::error::{BundleError, Result, io_error};
use std::{fs, path::Path};
use watchkeep_base::{atomic_file, text_file};

const ARMOUR: &str = "-----BEGIN PGP";

/// The signed text of `in_release`, by one of the keys in `keyring` (files, or a block of armoured
/// keys, as in `Signed-By`).
///
/// # Errors
/// `ToolMissing`, `Tool` when no key of the ring signed it or a signature is bad, `Io`.
pub(super) async fn signed_text(
    context: &BuildContext<'_>,
    in_release: &[u8],
    keyring: &str,
) -> Result<String> {
    let signed = context.work.path("InRelease");
    let text = context.work.path("Release");
    let _ = fs::remove_file(&text);
    atomic_file::write(&signed, in_release, 0o600).map_err(io_error("write", &signed))?;
    let mut args = Vec::new();
    for (number, ring) in rings(keyring)?.into_iter().enumerate() {
        let path = context.work.path(&format!("keyring-{number}.gpg"));
        atomic_file::write(&path, &ring, 0o600).map_err(io_error("write", &path))?;
        args.extend(["--keyring".to_owned(), path.display().to_string()]);
    }
    args.extend(["--output".to_owned(), text.display().to_string(), signed.display().to_string()]);
    if !GPGV.is_installed() && SQV.is_installed() {
        args.insert(0, "--cleartext".to_owned());
        let output = SQV.run(args, &context.work.path("")).await?;
        if output.code != Some(0) {
            return Err(SQV.failed(&format!("the index has no good signature: {}", output.stderr)));
        }
    } else {
        args.insert(0, "--status-fd=1".to_owned());
        let output = GPGV.run(args, &context.work.path("")).await?;
        // The exit code is of no use: it is not 0 already when one of several signers is unknown.
        let failed = |reason| GPGV.failed(&format!("{reason}: {}", output.stderr));
        check_status(&output.stdout).map_err(failed)?;
    }
    fs::read_to_string(&text).map_err(io_error("read", &text))
}

/// Requires at least one good signature and no bad one. The keywords are from GnuPG's doc/DETAILS.
fn check_status(status: &str) -> std::result::Result<(), &'static str> {
    let has = |word: &str| status.lines().any(|line| line.split(' ').nth(1) == Some(word));
    if has("BADSIG") {
        Err("the index was changed after it was signed")
    } else if has("GOODSIG") && has("VALIDSIG") {
        Ok(())
    } else {
        Err("the index is not signed by a key of the keyring")
    }
}

/// The binary form of every keyring that is named.
fn rings(keyring: &str) -> Result<Vec<Vec<u8>>> {
    if keyring.contains(ARMOUR) {
        return dearmour(keyring).map(|ring| vec![ring]);
    }
    let mut rings = Vec::new();
    for path in keyring.split_whitespace().map(Path::new) {
        let bytes = fs::read(path).map_err(io_error("read keyring", path))?;
        let text = text_file::decode(bytes.clone()).unwrap_or_default();
        rings.push(if text.starts_with(ARMOUR) { dearmour(&text)? } else { bytes });
    }
    Ok(rings)
}

/// Drops header, blank-line block and check sum (RFC 9580 §6): gpgv reads the binary form only.
fn dearmour(text: &str) -> Result<Vec<u8>> {
    let body: String = text
        .lines()
        .map(str::trim)
        .skip_while(|line| !line.starts_with(ARMOUR))
        .skip_while(|line| !line.is_empty())
        .take_while(|line| !line.starts_with('=') && !line.starts_with("-----END"))
        .collect();
    data_encoding::BASE64
        .decode(body.as_bytes())
        .ok()
        .filter(|bytes| !bytes.is_empty())
        .ok_or_else(|| BundleError::Build("the armoured keyring cannot be read".to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_good_signature_is_enough_and_one_bad_is_too_much() {
        let good = "[GNUPG:] GOODSIG A x\n[GNUPG:] VALIDSIG A\n";
        assert!(check_status(good).is_ok());
        assert!(check_status(&format!("[GNUPG:] NO_PUBKEY B\n{good}")).is_ok());
        assert!(check_status(&format!("{good}[GNUPG:] BADSIG B x\n")).is_err());
        assert!(check_status("[GNUPG:] EXPKEYSIG A x\n[GNUPG:] VALIDSIG A\n").is_err());
        assert!(check_status("[GNUPG:] NO_PUBKEY B\n").is_err());
        assert!(check_status("GOODSIG VALIDSIG\n").is_err());
    }

    #[test]
    fn armoured_keys_become_binary() {
        let text =
            "x\n-----BEGIN PGP PUBLIC KEY BLOCK-----\nVersion: 1\n\nAQID\nBAU=\n=abcd\n-----END";
        assert_eq!(dearmour(text).unwrap(), [1, 2, 3, 4, 5]);
        assert!(dearmour("-----BEGIN PGP\n\n-----END").is_err());
    }
}
