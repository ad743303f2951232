//! The install command for Windows, run by PowerShell for Linux against a real node. `msiexec` and the exporter are
//! fakes.

use super::site::{Site, TIMEOUT, run};
use crate::harness::{machine::Machine, needs, wait::eventually};
use serde_json::{Value, json};
use std::{fs, os::unix::fs::PermissionsExt as _};

/// A fake `msiexec` that saves its arguments and the installer, and exits with the code in the file `code`.
const MSIEXEC: &str =
    "#!/bin/sh\necho \"$@\" >arguments\ncp \"$2\" installed\nexit \"$(cat code)\"\n";

const EXPORTER: &str = r#"
import http.server, time
class Exporter(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/plain; version=0.0.4")
        self.end_headers()
        self.wfile.write(b'''windows_cpu_time_total{core="0,0",mode="idle"} 7
windows_memory_available_bytes 6
windows_memory_physical_total_bytes 8
windows_logical_disk_free_bytes{volume="C:"} 5
windows_logical_disk_size_bytes{volume="C:"} 10
windows_logical_disk_free_bytes{volume="HarddiskVolume1"} 0
windows_logical_disk_size_bytes{volume="HarddiskVolume1"} 10
''')
http.server.HTTPServer(("", 9182), Exporter).serve_forever()
"#;

struct Windows<'s> {
    site: &'s Site,
    machine: Machine,
}

impl Windows<'_> {
    /// Runs `line` and returns its output. `code` is the exit code of `msiexec`.
    fn run(&self, line: &str, token: &str, code: u8) -> Result<String, String> {
        let pwsh = needs::path("WATCHKEEP_TEST_POWERSHELL", "PowerShell");
        let script = format!("try {{ {line} }} catch {{ $_.Exception.ToString(); exit 1 }}");
        fs::write(self.machine.home.join("line.ps1"), script).unwrap();
        let script = format!(
            "rm -f installed; echo {code} >code; mkdir -p tmp\n\
             TMPDIR=$PWD/tmp POWERSHELL_TELEMETRY_OPTOUT=1 WATCHKEEP_TOKEN={token} {} -NonInteractive -File line.ps1",
            pwsh.display()
        );
        let output = self.machine.run(&self.site.programs, &script);
        let printed =
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        assert!(!printed.contains(token), "{printed}");
        if output.status.success() { Ok(printed) } else { Err(printed) }
    }

    #[track_caller]
    fn refuses(&self, line: &str, token: &str, reason: &str) {
        let printed = self.run(line, token, 0).unwrap_err();
        assert!(printed.contains(reason), "{printed}");
        assert!(!self.machine.home.join("installed").exists());
    }

    fn file(&self, name: &str) -> String {
        fs::read_to_string(self.machine.home.join(name)).unwrap()
    }
}

fn monitors(site: &Site, project: &str) -> Vec<Value> {
    let list =
        site.node.json(&site.programs, &format!("monitor list --project {project}")).unwrap();
    list["items"].as_array().unwrap().clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn one_line_installs_the_exporter_and_registers_the_machine() {
    needs::path("WATCHKEEP_TEST_POWERSHELL", "PowerShell");
    needs::installed("python3");
    let site = Site::up("127-windows").await;
    let node = |script: &str| site.node.succeeds(&site.programs, script).trim().to_owned();
    let windows = Windows { site: &site, machine: site.host("files1", "10.0.0.11") };
    let msiexec = site.programs.join("msiexec.exe");
    fs::write(&msiexec, MSIEXEC).unwrap();
    fs::set_permissions(&msiexec, fs::Permissions::from_mode(0o755)).unwrap();
    for project in ["shop", "bank"] {
        node(&format!(
            "echo '{{kind: project, name: {project}, spec: {{}}}}' | watchkeep apply -f -"
        ));
    }
    let token = |name: &str, role: &str, scope: &str| {
        node(&format!("watchkeep token new --name {name} --role {role} --scope '{scope}'"))
    };
    let shop_token = token("shop", "operator", r#"project="shop""#);
    let line = node("watchkeep monitor windows");
    windows.refuses(&line, &shop_token, "has no windows_exporter yet");

    // The catalogue knows the sum of its own version, and of no other.
    node("mkdir files; echo installer >files/windows_exporter-0.31.8-amd64.msi");
    let build = "watchkeep bundle build --from path --dir files --cache cache --out windows.wkb";
    assert!(!site.node.run(&site.programs, build).status.success());
    node("mv files/* files/windows_exporter-9.9.9-amd64.msi");
    node(&format!("{build}\nwatchkeep bundle import windows.wkb --allow-unsigned"));

    windows.refuses(&line.replace("$p='", "$p='A"), &shop_token, "certificate");
    windows.refuses(&line, "wk_unknown", "watchkeep: ");
    windows.refuses(&line, &shop_token, "rule");
    node("watchkeep monitor windows 10.0.0.12:9182 --project bank");
    windows.refuses(&line, &token("viewer", "viewer", r#"project="shop""#), "role");
    windows.refuses(&line, &token("both", "operator", r#"project=~"shop|bank""#), "-Project");
    windows.refuses(&format!("{line} -Project bank"), &shop_token, "watchkeep: ");
    let unpacked = "/var/lib/watchkeep/components-store/*/tree/windows_exporter.msi";
    node(&format!("echo INSTALLER | tee {unpacked}"));
    windows.refuses(&line, &shop_token, "wrong checksum");
    node(&format!("echo installer | tee {unpacked}"));
    assert!(windows.run(&line, &shop_token, 67).unwrap_err().contains("msiexec failed with 67"));
    assert_eq!(monitors(&site, "shop"), Vec::<Value>::new());

    let printed = windows.run(&line, &shop_token, 0).unwrap();
    assert!(printed.contains("files1 (10.0.0.11:9182) is now monitored in shop"), "{printed}");
    assert_eq!(windows.file("installed"), "installer\n");
    let arguments = windows.file("arguments");
    assert!(
        arguments.ends_with(" ADDLOCAL=FirewallException REMOTE_ADDR=10.0.0.1\n"),
        "{arguments}"
    );
    let printed = windows.run(&format!("{line} -Collectors iis,mssql"), &shop_token, 0).unwrap();
    assert!(printed.contains("already monitored in shop"), "{printed}");
    assert!(windows.file("arguments").ends_with(" ENABLED_COLLECTORS=[defaults],iis,mssql\n"));
    assert_eq!(run(&windows.machine, &site.programs, "find tmp -name '*.msi'"), "");

    fs::write(windows.machine.home.join("exporter.py"), EXPORTER).unwrap();
    let _exporter = windows.machine.start(&site.programs, "python3 exporter.py");
    let expected = json!([["files1", "machine", "up", {"cpu": 1.0, "memory": 0.25, "disk": 0.5}]]);
    eventually("it to be a machine that is up", TIMEOUT, || async {
        let summary = |it: &Value| json!([it["name"], it["type"], it["state"], it["usage"]]);
        let found: Value = monitors(&site, "shop").iter().map(summary).collect();
        if found == expected { Ok(()) } else { Err(found.to_string()) }
    })
    .await;
}
