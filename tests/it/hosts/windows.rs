//! The install command for Windows, run by PowerShell for Linux against a real node. `msiexec`, the registry and the
//! exporter are fakes.

use crate::harness::{
    machine::Machine,
    needs,
    node::TIMEOUT,
    site::{
        Site,
        machines::MachineSite,
        program::Program::{BlackboxExporter, NodeExporter, Prometheus},
    },
    wait::eventually,
};
use serde_json::{Value, json};
use std::{fs, os::unix::fs::PermissionsExt as _};

/// A fake `msiexec` that saves its arguments and the installer. As the real one is reported to, it records the file's
/// name in the registry, refuses the same package under another name, and gives the reason only in its log. It also
/// fails with the text of the file `error`, once. 67 is what Linux leaves of the exit code 1603.
const MSIEXEC: &str = r#"#!/bin/sh
log=$6
fail() {
  printf 'MSI (s) (60:7C) [21:41:10:215]: Product: windows_exporter -- %s\r\n' "$1" 'Installation failed.' |
    iconv -t UTF-16 >"$log"
  rm -f error
  exit 67
}
[ ! -f error ] || fail "$(cat error)"
products=registry/SOFTWARE/Classes/Installer/Products
key=$products/F$(md5sum <"$2" | cut -c-31)
source="PackageName=${2##*/}"
if [ -d $key ] && [ "$(cat $key/SourceList/values)" != "$source" ]; then
  fail 'Error 1316. The specified account already exists.'
fi
rm -rf $products/F*
mkdir -p $key/SourceList $products/0/SourceList
echo ProductName=other >$products/0/values
echo PackageName=other.msi >$products/0/SourceList/values
echo ProductName=windows_exporter >$key/values
echo "$source" >$key/SourceList/values
echo "$@" >arguments
cp "$2" installed
"#;

/// PowerShell for Linux has no registry. Here a key is a folder, with its values in a file.
const REGISTRY: &str = r#"
$null = New-PSDrive HKLM FileSystem "$PWD/registry"
function Get-ItemProperty {
  [CmdletBinding()] param($Path)
  Get-Item $Path | ForEach-Object {
    [pscustomobject]((ConvertFrom-StringData (Get-Content -Raw "$_/values")) + @{ PSPath = $_.PSPath })
  }
}
"#;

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
    site: &'s MachineSite,
    machine: Machine,
}

impl Windows<'_> {
    /// Runs `line` and returns its output.
    fn run(&self, line: &str, token: &str) -> Result<String, String> {
        let pwsh = needs::path("WATCHKEEP_TEST_POWERSHELL", "PowerShell");
        let script =
            format!("{REGISTRY}try {{ {line} }} catch {{ $_.Exception.ToString(); exit 1 }}");
        fs::write(self.machine.home.join("line.ps1"), script).unwrap();
        let script = format!(
            "rm -f installed; mkdir -p tmp registry\n\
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
        let printed = self.run(line, token).unwrap_err();
        assert!(printed.contains(reason), "{printed}");
        assert!(!self.machine.home.join("installed").exists());
    }

    /// The name of the file that `msiexec` last installed.
    fn installer_name(&self) -> String {
        let arguments = self.file("arguments");
        arguments.split(" /qn").next().unwrap().rsplit('/').next().unwrap().to_owned()
    }

    fn file(&self, name: &str) -> String {
        fs::read_to_string(self.machine.home.join(name)).unwrap()
    }
}

/// Restarts the node with `--online`, and a mirror on its loopback that has only the installer.
async fn go_online(site: &MachineSite) {
    let script = format!(
        r#"folder=mirror/github.com/prometheus-community/windows_exporter/releases/download/v0.31.8
mkdir -p $folder catalogue
echo upstream >$folder/windows_exporter-0.31.8-amd64.msi
sum=$(echo upstream | sha256sum | cut -c-64)
sed "s/^sha256 = .*/sha256 = '$sum'/" >catalogue/windows_exporter.toml <<'E'
{}E
cat >>watchkeep.toml <<E
[bundle]
online = true
mirror = "http://127.0.0.1:8000"
catalogue = "$PWD/catalogue"
E"#,
        include_str!("../../../bundles/windows_exporter.toml")
    );
    site.node.succeeds(&site.programs, &script);
    let _mirror =
        site.node.start(&site.programs, "python3 -m http.server -b 127.0.0.1 -d mirror 8000");
    let succeeds = |script: &'static str| async move {
        let output = site.node.run(&site.programs, script);
        if output.status.success() {
            Ok(())
        } else {
            Err(format!("{output:?}\n{}", site.node.log()))
        }
    };
    eventually("the mirror", TIMEOUT, || succeeds("ss -Hltn sport = 8000 | grep .")).await;
    site.kill_node(0);
    site.start_node(0);
    let has_installer = "watchkeep get settings && watchkeep bundle list | grep windows_exporter";
    eventually("the installer to be downloaded", TIMEOUT, || succeeds(has_installer)).await;
}

fn monitors(site: &MachineSite, project: &str) -> Vec<Value> {
    let list =
        site.node.json(&site.programs, &format!("monitor list --project {project}")).unwrap();
    list["items"].as_array().unwrap().clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn one_line_installs_the_exporter_and_registers_the_machine() {
    needs::path("WATCHKEEP_TEST_POWERSHELL", "PowerShell");
    needs::installed("python3");
    let site = Site::builder()
        .programs(&[Prometheus, NodeExporter, BlackboxExporter])
        .real_timers()
        .intervals(2, 2)
        .start_on_machines()
        .await;
    let node = |script: &str| site.node.succeeds(&site.programs, script).trim().to_owned();
    let windows = Windows { site: &site, machine: site.host("files1", "10.0.0.11") };
    let msiexec = site.programs.join("msiexec.exe");
    fs::write(&msiexec, MSIEXEC).unwrap();
    fs::set_permissions(&msiexec, fs::Permissions::from_mode(0o755)).unwrap();
    let token = |name: &str, role: &str, scope: &str| {
        node(&format!("watchkeep token new --name {name} --role {role} --scope '{scope}'"))
    };
    let shop_token = token("shop", "operator", r#"project="shop""#);
    windows.refuses(&node("watchkeep monitor windows"), &shop_token, "has no windows_exporter yet");

    go_online(&site).await;
    let example = include_str!("../../../bundles/packs/windows.yaml").split("```").nth(1).unwrap();
    let printed = node(example);
    let (first_token, line) = printed.split_once('\n').unwrap();
    windows.refuses(&format!("{line} -Project shop"), &shop_token, "scope");
    let first = Windows { site: &site, machine: site.host("first", "10.0.0.10") };
    let printed = first.run(line, first_token).unwrap();
    assert!(printed.contains("first (10.0.0.10:9182) is now monitored in default"), "{printed}");
    assert_eq!(monitors(&site, "default").len(), 1);
    first.run(line, first_token).unwrap();
    assert_eq!(first.installer_name(), "windows_exporter-0.31.8-amd64.msi");

    for project in ["shop", "bank"] {
        node(&format!(
            "echo '{{kind: project, name: {project}, spec: {{}}}}' | watchkeep apply -f -"
        ));
    }

    // The catalogue knows the sum of its own version, and of no other.
    node("mkdir files; echo installer >files/windows_exporter-0.31.8-amd64.msi");
    let build = "watchkeep bundle build --from path --dir files --cache cache --out windows.wkb";
    assert!(!site.node.run(&site.programs, build).status.success());
    node("mv files/* files/windows_exporter-9.9.9-amd64.msi");
    node(&format!("{build}\nwatchkeep bundle import windows.wkb --allow-unsigned"));

    windows.refuses(&line.replace("$p='", "$p='A"), &shop_token, "certificate");
    windows.refuses(line, "wk_unknown", "watchkeep: ");
    windows.refuses(line, &token("viewer", "viewer", r#"project="shop""#), "role");
    windows.refuses(line, &token("both", "operator", r#"project=~"shop|bank""#), "-Project");
    windows.refuses(&format!("{line} -Project bank"), &shop_token, "watchkeep: ");
    let unpacked = node("grep -lx installer /var/lib/watchkeep/components-store/*/tree/*.msi");
    node(&format!("echo INSTALLER | tee {unpacked}"));
    windows.refuses(line, &shop_token, "wrong checksum");
    node(&format!("echo installer | tee {unpacked}"));
    for (error, is_about_rights) in [
        ("Error 1925. You lack the privileges of an administrator.", true),
        ("A later version of windows_exporter is already installed.", false),
    ] {
        fs::write(windows.machine.home.join("error"), error).unwrap();
        let printed = windows.run(line, &shop_token).unwrap_err();
        assert!(printed.contains("failed with 67") && printed.contains(error), "{printed}");
        assert_eq!(printed.contains("administrator"), is_about_rights, "{printed}");
    }
    assert_eq!(monitors(&site, "shop"), Vec::<Value>::new());

    let printed = windows.run(line, &shop_token).unwrap();
    assert!(printed.contains("files1 (10.0.0.11:9182) is now monitored in shop"), "{printed}");
    assert_eq!(windows.file("installed"), "installer\n");
    let arguments = windows.file("arguments");
    assert!(
        arguments.ends_with(" ADDLOCAL=FirewallException REMOTE_ADDR=10.0.0.1\n"),
        "{arguments}"
    );
    let printed = windows.run(&format!("{line} -Collectors iis,mssql"), &shop_token).unwrap();
    assert!(printed.contains("already monitored in shop"), "{printed}");
    assert!(windows.file("arguments").ends_with(" ENABLED_COLLECTORS=[defaults],iis,mssql\n"));
    windows.run(&format!("{line},'10.0.0.2'"), &shop_token).unwrap();
    assert!(windows.file("arguments").ends_with(" REMOTE_ADDR=10.0.0.1,10.0.0.2\n"));

    // Installed but not registered: by hand or before a failed registration, by Watchkeep 0.3.0, and an older version.
    let upstream = "windows_exporter-9.9.9-amd64.msi";
    let random = "windows_exporter-0f8fad5b-d9cb-469f-a165-70867728950e.msi";
    let earlier = [
        ("installer", upstream, upstream),
        ("installer", random, random),
        ("older", "windows_exporter-0.30.0-amd64.msi", upstream),
    ];
    for (n, (content, name, expected)) in earlier.into_iter().enumerate() {
        let machine = site.host(&format!("old{n}"), &format!("10.0.0.2{n}"));
        machine.succeeds(&site.programs, &format!("echo {content} >{name}; msiexec.exe /i {name}"));
        let old = Windows { site: &site, machine };
        let printed = old.run(&format!("{line} -Project bank"), first_token).unwrap();
        assert!(printed.contains("is now monitored in bank"), "{printed}");
        assert_eq!(old.installer_name(), expected);
    }
    assert_eq!(site.run(&windows.machine, "find tmp -name '*.msi'"), "");

    fs::write(windows.machine.home.join("exporter.py"), EXPORTER).unwrap();
    let _exporter = windows.machine.start(&site.programs, "python3 exporter.py");
    let expected = json!([["files1", "machine", "up", {"cpu": 1.0, "memory": 0.25, "disk": 0.5}]]);
    eventually("it to be a machine that is up", TIMEOUT, || async {
        let summary = |it: &Value| json!([it["name"], it["type"], it["state"], it["usage"]]);
        let found: Value = monitors(&site, "shop").iter().map(summary).collect();
        if found == expected { Ok(()) } else { Err(found.to_string()) }
    })
    .await;
    // The other machines report nothing, so they come last in both directions.
    for sort in ["cpu", "-cpu", "disk", "-disk"] {
        let page = site.client.get(&format!("/api/v1/monitors?sort={sort}&limit=1")).await.unwrap();
        assert_eq!(page["items"][0]["name"], "files1", "{sort}");
    }
}
