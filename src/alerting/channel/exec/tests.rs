//! With real programs, run as nodes run them.

use crate::{
    Channels, OpenChannel,
    cause::Cause,
    outcome::{Class, Outcome},
    testing::messages::{alert, hostile, message},
};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap, fs, os::unix::fs::PermissionsExt as _, path::Path, sync::Arc,
    time::Duration,
};
use tempfile::TempDir;
use watchkeep_base::{
    eventually::{PATIENCE, eventually, out_of_time},
    redact::Secret,
};
use watchkeep_egress::{
    outgoing::{Lookup, Outside, SecretValue},
    program::{ProgramOutput, Programs, Run},
};
use watchkeep_model::{Kind, fixture::Declared, process::RunOnce};
use watchkeep_supervise::{Runner, SuperviseError};

const TIMEOUT: Duration = Duration::from_secs(120);

/// A program folder with this shell script in it. A child process writes the file: if we had it open for writing,
/// a process that another test forks at that moment would inherit it, and running the script would fail.
async fn folder(script: &str) -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
    let write = RunOnce {
        exe: "/bin/sh".into(),
        args: vec!["-c".into(), "umask 022; cat > call.sh; chmod 755 call.sh".into()],
        env: BTreeMap::from([("PATH".into(), "/usr/bin:/bin".into())]),
        cwd: dir.path().to_owned(),
        binds: Vec::new(),
        run_as: None,
        timeout: PATIENCE,
        stdin: format!("#!/bin/sh\n{script}\n").into_bytes(),
    };
    assert_eq!(Runner::default().run(write).await.unwrap().code, Some(0));
    dir
}

fn channel(folder: &Path, program: &str) -> OpenChannel {
    let run: Run = Arc::new(|run| {
        Box::pin(async move {
            match Runner::default().run_with_grace(run, PATIENCE).await {
                Ok(output) => ProgramOutput::Ended(output),
                Err(error @ SuperviseError::TimedOut { .. }) => {
                    ProgramOutput::Lost(error.to_string())
                }
                Err(error) => ProgramOutput::NotStarted(error.to_string()),
            }
        })
    });
    let lookup: Lookup = Arc::new(|_| Box::pin(async { Ok(Vec::new()) }));
    let programs = Programs::within(folder.to_owned(), None, run);
    let outside = Outside { lookup, programs, product: None };
    let secrets: SecretValue = Arc::new(|_| Ok(Secret::new(String::new())));
    let mut declared = Declared::new();
    let spec = json!({"type": "exec", "program": program, "timeout_seconds": TIMEOUT.as_secs()});
    declared.put(Kind::Channel, "gate", spec);
    Channels::new(outside, secrets).find(&declared.state(), "gate").unwrap()
}

async fn sent_to(script: &str) -> Outcome {
    let folder = folder(script).await;
    channel(folder.path(), "call.sh").send(&message(vec![alert("DiskFull", "critical")])).await
}

#[tokio::test]
async fn a_program_reads_the_message_and_gets_no_arguments() {
    let folder =
        folder(r#"read -r line; printf '%s' "$line" > "said.$#"; echo "called 4711""#).await;
    let outcome = channel(folder.path(), "call.sh").send(&hostile()).await;
    assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
    assert_eq!(outcome.reason, "delivered (exit code 0: called 4711)");
    let input = fs::read(folder.path().join("said.0")).unwrap();
    let input: Value = serde_json::from_slice(&input).unwrap();
    assert_eq!(input, serde_json::to_value(hostile()).unwrap());
}

#[tokio::test]
async fn the_exit_code_determines_the_outcome() {
    for (script, class, cause, expected_text) in [
        ("exit 75", Class::Retry, Cause::Busy, "exit code 75"),
        ("echo no such number >&2; exit 3", Class::Rejected, Cause::Refused, "3: no such number"),
        ("kill -9 $$", Class::Unknown, Cause::NoAnswer, "ended by a signal"),
    ] {
        let outcome = sent_to(script).await;
        assert_eq!((outcome.class, outcome.cause), (class, Some(cause)), "{script}: {outcome:?}");
        assert!(outcome.reason.contains(expected_text), "{script}: {outcome:?}");
    }
}

#[tokio::test]
async fn a_slow_program_is_terminated_and_the_outcome_is_unknown() {
    let folder =
        folder("trap 'echo asked > asked; exit 0' TERM; > up; while :; do sleep 0.1; done").await;
    let open = channel(folder.path(), "call.sh");
    let message = message(vec![alert("DiskFull", "critical")]);
    let runs = eventually("the program to run", || folder.path().join("up").exists());
    let outcome = out_of_time(TIMEOUT, runs, open.send(&message)).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Unknown, Some(Cause::NoAnswer)));
    assert!(folder.path().join("asked").exists());
}

#[tokio::test]
async fn a_missing_or_non_executable_program_is_retried() {
    let folder = folder("exit 0").await;
    for name in ["gone.sh", "../call.sh"] {
        let outcome = channel(folder.path(), name).send(&hostile()).await;
        assert_eq!((outcome.class, outcome.cause), (Class::Retry, Some(Cause::Settings)), "{name}");
    }
    let plain = folder.path().join("call.sh");
    fs::set_permissions(plain, fs::Permissions::from_mode(0o644)).unwrap();
    let outcome = channel(folder.path(), "call.sh").send(&hostile()).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Retry, Some(Cause::Settings)));
}
