//! Simulated machines on an isolated network. Each has its own network namespace, `/etc` and `/var/lib`, so commands
//! from the manual run on them unchanged. The network has no route out, and nothing is left after a drop.

use super::{
    client::{Client, query_path},
    kernel::Kernel,
    needs, program, service,
};
use data_encoding::BASE64;
use rustix::thread::{LinkNameSpaceType, move_into_link_name_space};
use serde_json::Value;
use std::{
    ffi::OsStr,
    fs::{self, File},
    io::{self, BufRead as _, BufReader, Write as _},
    net::TcpStream,
    os::{fd::AsFd as _, unix::fs::symlink},
    path::{Path, PathBuf},
    process::{Child, Command, Output, Stdio},
    thread,
};
use tokio::runtime::{Builder, Runtime};
use watchkeep_model::process::{LOGIN_FILE, LOGIN_USER};

const DATA_DIR: &str = "/var/lib/watchkeep";

/// The network that connects the machines: a bridge in its own namespace.
pub struct Wire {
    hub: Holder,
}

/// One machine on a wire.
pub struct Machine {
    holder: Holder,
    /// Its private home directory, in which its commands run.
    pub home: PathBuf,
}

/// A process that does nothing but keep namespaces alive.
struct Holder(Child);

impl Holder {
    /// Starts a holder that runs `script` first. Returns `None` if this machine does not permit the namespaces.
    fn start(namespaces: &[&str], script: &str, args: &[&OsStr]) -> Option<Self> {
        let script = format!("set -e\n{script}\necho up\nexec sleep infinity");
        let mut child = Command::new("unshare")
            .args(namespaces)
            .args(["sh", "-c", &script, "sh"])
            .args(args)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .spawn()
            .ok()?;
        let mut line = String::new();
        let _ = BufReader::new(child.stdout.take()?).read_line(&mut line);
        let holder = Self(child);
        (line == "up\n").then_some(holder)
    }

    fn pid(&self) -> String {
        self.0.id().to_string()
    }
}

impl Drop for Holder {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl Wire {
    pub fn lay() -> Self {
        needs::namespaces();
        let script = "ip link set lo up\nip link add wire type bridge\nip link set wire up";
        Self { hub: Holder::start(&["--net"], script, &[]).expect("a bridge in a namespace") }
    }

    /// A machine called `name` with this address, whose folders are below `dir`.
    pub fn machine(&self, dir: &Path, name: &str, address: &str) -> Machine {
        let home = dir.join(name).join("home");
        for folder in ["home", "etc", "etc.work", "lib", "lib.work"] {
            fs::create_dir_all(dir.join(name).join(folder)).unwrap();
        }
        let script = r#"
            mount --make-rprivate /
            for at in etc lib; do
              case $at in etc) on=/etc ;; *) on=/var/lib ;; esac
              mount -t overlay overlay -o "lowerdir=$on,upperdir=$1/$at,workdir=$1/$at.work" "$on"
            done
            hostname "$2"
            ip link set lo up"#;
        let root = dir.join(name);
        let holder = Holder::start(
            &["--net", "--mount", "--uts"],
            script,
            &[root.as_os_str(), OsStr::new(name)],
        )
        .expect("a machine of its own");
        let hub = self.hub.pid();
        let pid = holder.pid();
        run("ip", &format!("link add {name} netns {hub} type veth peer name eth0 netns {pid}"));
        run("nsenter", &format!("-t {hub} -n ip link set {name} master wire up"));
        let address = match address.contains(':') {
            true => format!("{address}/64 dev eth0 nodad"),
            false => format!("{address}/24 dev eth0"),
        };
        run("nsenter", &format!("-t {pid} -n ip addr add {address}"));
        run("nsenter", &format!("-t {pid} -n ip link set eth0 up"));
        Machine { holder, home }
    }

    /// Connects or disconnects a machine's network cable.
    pub fn plug(&self, name: &str, plugged: bool) {
        let state = if plugged { "up" } else { "down" };
        run("nsenter", &format!("-t {} -n ip link set {name} {state}", self.hub.pid()));
    }
}

impl Machine {
    /// The process whose namespaces are this machine.
    pub fn pid(&self) -> String {
        self.holder.pid()
    }

    /// `script` in a shell of this machine, in its home folder, with `programs` first on the path.
    pub fn shell(&self, programs: &Path, script: &str) -> Command {
        self.enter(Command::new("nsenter"), programs, script)
    }

    fn enter(&self, mut command: Command, programs: &Path, script: &str) -> Command {
        let path = std::env::var("PATH").unwrap_or_default();
        command
            .args(["-t", &self.holder.pid(), "-n", "-m", "-u", "--", "sh", "-c"])
            .arg(format!("cd \"$HOME\" || exit 9\n{script}"))
            .env("HOME", &self.home)
            .env("PATH", format!("{}:{path}", programs.display()))
            .stdin(Stdio::null());
        command
    }

    /// Runs `script` to its end.
    pub fn run(&self, programs: &Path, script: &str) -> Output {
        self.shell(programs, script).output().unwrap()
    }

    /// Runs `script`, which must succeed, and returns its standard output.
    #[track_caller]
    pub fn succeeds(&self, programs: &Path, script: &str) -> String {
        let output = self.run(programs, &format!("set -e\n{script}"));
        assert!(output.status.success(), "{script}\n{output:?}");
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    /// What `watchkeep WORDS --output json` prints, whatever its exit code.
    pub fn json(&self, programs: &Path, words: &str) -> Result<Value, String> {
        let output = self.run(programs, &format!("watchkeep {words} --output json"));
        serde_json::from_slice(&output.stdout).map_err(|_| format!("{output:?}\n{}", self.log()))
    }

    /// Starts `script` in the background. Its output goes to `log` in the home directory.
    pub fn start(&self, programs: &Path, script: &str) -> Running {
        self.start_on(None, programs, script)
    }

    /// The same, perhaps with the system calls of an older kernel.
    pub fn start_on(&self, kernel: Option<Kernel>, programs: &Path, script: &str) -> Running {
        let log = File::create(self.home.join("log")).unwrap();
        let mut command = self.enter(service("nsenter"), programs, &format!("exec {script}"));
        command.stdout(log.try_clone().unwrap()).stderr(log);
        if let Some(kernel) = kernel {
            kernel.impose_on(&mut command);
        }
        Running(command.spawn().unwrap())
    }

    pub fn log(&self) -> String {
        fs::read_to_string(self.home.join("log")).unwrap_or_default()
    }

    /// Sends a query to this machine's own Prometheus. Returns the raw response, empty if none runs.
    pub fn prometheus_query(&self, query: &str) -> String {
        self.prometheus_get(&query_path(query))
    }

    /// Sends a `GET` to this machine's own Prometheus. Returns the raw response, empty if none runs.
    pub fn prometheus_get(&self, path: &str) -> String {
        let send = || -> io::Result<String> {
            let network = File::open(format!("/proc/{}/ns/net", self.pid()))?;
            move_into_link_name_space(network.as_fd(), Some(LinkNameSpaceType::Network))?;
            let password = fs::read_to_string(self.path(DATA_DIR).join(LOGIN_FILE))?;
            let login = BASE64.encode(format!("{LOGIN_USER}:{}", password.trim()).as_bytes());
            let request = format!("GET {path} HTTP/1.0\r\nAuthorization: Basic {login}\r\n\r\n");
            let mut stream = TcpStream::connect("127.0.0.1:9090")?;
            stream.write_all(request.as_bytes())?;
            io::read_to_string(stream)
        };
        // A thread of its own, because it stays in the machine's network.
        let response = thread::scope(|scope| scope.spawn(send).join().unwrap());
        response.unwrap_or_default().trim().to_owned()
    }

    /// A client for the node on this machine.
    pub fn client(&self) -> Client {
        Client::over_socket(self.path(DATA_DIR).join("api.sock"))
    }

    /// The path by which the test reaches a file of this machine.
    pub fn path(&self, absolute: &str) -> PathBuf {
        format!("/proc/{}/root{absolute}", self.pid()).into()
    }

    /// The id and the executable of each process on this machine.
    pub fn processes(&self) -> Vec<(u32, String)> {
        let network = fs::read_link(format!("/proc/{}/ns/net", self.pid())).unwrap();
        let own = fs::read_dir("/proc").unwrap().flatten().filter_map(|entry| {
            let pid: u32 = entry.file_name().to_str()?.parse().ok()?;
            let link = |name: &str| fs::read_link(entry.path().join(name)).ok();
            let executable = link("exe")?.display().to_string();
            (link("ns/net")? == network).then_some((pid, executable))
        });
        own.collect()
    }
}

/// The folder that becomes the data directory of the machine `name`. Fill it before the machine is made.
pub fn initial_data_dir(dir: &Path, name: &str) -> PathBuf {
    dir.join(name).join("lib/watchkeep")
}

/// A Tokio runtime whose threads are in the network namespace of `machine`.
pub fn runtime_on(machine: &Machine) -> Runtime {
    let network = fs::File::open(format!("/proc/{}/ns/net", machine.pid())).unwrap();
    let enter = move || {
        move_into_link_name_space(network.as_fd(), Some(LinkNameSpaceType::Network)).unwrap();
    };
    Builder::new_multi_thread()
        .worker_threads(1)
        .on_thread_start(enter)
        .enable_all()
        .build()
        .unwrap()
}

/// Creates a folder in `dir` in which the program under test is called `watchkeep`.
pub fn programs(dir: &Path) -> PathBuf {
    let programs = dir.join("bin");
    fs::create_dir(&programs).unwrap();
    symlink(program(), programs.join("watchkeep")).unwrap();
    programs
}

/// A background command. Dropping it sends SIGTERM and waits.
pub struct Running(Child);

impl Running {
    #[allow(dead_code, reason = "not every binary of tests needs it")]
    pub fn id(&self) -> u32 {
        self.0.id()
    }

    pub fn ended(&mut self) -> bool {
        self.0.try_wait().unwrap().is_some()
    }
}

impl Running {
    /// `kill -9`
    pub fn kill(&mut self) {
        self.0.kill().unwrap();
        self.0.wait().unwrap();
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        if !self.ended() {
            let pid = i32::try_from(self.0.id()).ok().and_then(rustix::process::Pid::from_raw);
            let _ = rustix::process::kill_process(pid.unwrap(), rustix::process::Signal::TERM);
            let _ = self.0.wait();
        }
    }
}

fn run(program: &str, arguments: &str) {
    let output = Command::new(program).args(arguments.split_whitespace()).output().unwrap();
    assert!(output.status.success(), "{program} {arguments}: {output:?}");
}
