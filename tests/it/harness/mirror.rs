//! A stand-in for the projects' download sites: archives in upstream's layout, made of the real programs, and a
//! catalogue with their sums. Grafana is its stand-in, and exporters that no test bundle has are empty scripts.
//!
//! Over HTTP it is a mirror that breaks each first connection half way. Over HTTPS it plays upstream itself and
//! serves the checksum of Thanos, which the catalogue lacks, as it does in the product. At [`PROXY`] it is a proxy
//! whose tunnels all end at itself.

use super::{
    bundle,
    machine::{Machine, Wire, runtime_on},
    needs, unpacked,
};
use flate2::{Compression, write::GzEncoder};
use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{self, SeekFrom},
    net::IpAddr,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
};
use tokio::{
    io::{
        AsyncBufReadExt as _, AsyncRead, AsyncReadExt as _, AsyncSeekExt as _, AsyncWrite,
        AsyncWriteExt as _, BufReader,
    },
    net::{TcpListener, TcpStream},
    runtime::Runtime,
};
use watchkeep_bundle::{Arch, catalog, sum};

const ADDRESS: &str = "10.0.0.100";
pub const PROXY: &str = "10.0.0.100:3128";

/// A request to the mirror.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MirrorRequest {
    pub client: IpAddr,
    pub program: String,
    pub first_byte: u64,
}

#[derive(Default)]
struct Content {
    /// Program and archive, by the path at the mirror.
    archives: BTreeMap<String, (String, PathBuf)>,
    sums: String,
    /// A program that the mirror does not have for now.
    withheld: Option<String>,
    requests: Vec<MirrorRequest>,
}

pub struct Mirror {
    content: Arc<Mutex<Content>>,
    dir: PathBuf,
    runtime: Option<Runtime>,
    _machine: Machine,
}

impl Mirror {
    pub fn start(wire: &Wire, dir: &Path) -> Self {
        let machine = wire.machine(dir, "mirror", ADDRESS);
        let dir = dir.join("upstream");
        fs::create_dir_all(dir.join("catalogue")).unwrap();
        let mut content = Content::default();
        for entry in catalog::entries().unwrap().into_iter().filter(|entry| !entry.on_request) {
            add(&entry, &dir, &mut content);
        }
        let content = Arc::new(Mutex::new(content));
        let runtime = runtime_on(&machine);
        let tls = tls(&dir.join("ca.pem"));
        let (listening, all_listen) = std::sync::mpsc::channel();
        for (port, tls) in [(80, None), (443, Some(tls.clone())), (3128, Some(tls))] {
            let content = Arc::clone(&content);
            let listening = listening.clone();
            runtime.spawn(async move {
                let listener = TcpListener::bind((ADDRESS, port)).await.unwrap();
                listening.send(()).unwrap();
                loop {
                    let (stream, client) = listener.accept().await.unwrap();
                    let content = Arc::clone(&content);
                    let tls = tls.clone();
                    tokio::spawn(async move {
                        match tls {
                            Some(tls) if port == 3128 => {
                                let tunnel = tls.accept(accept_tunnel(stream).await?).await?;
                                respond(tunnel, Some(client.ip()), &content).await
                            }
                            Some(tls) => respond(tls.accept(stream).await?, None, &content).await,
                            None => respond(stream, Some(client.ip()), &content).await,
                        }
                    });
                }
            });
        }
        drop(listening);
        assert_eq!(all_listen.iter().take(3).count(), 3);
        Self { content, dir, runtime: Some(runtime), _machine: machine }
    }

    /// The conf file lines that point a node at the mirror.
    pub fn conf(&self) -> String {
        format!(
            "[bundle]\nmirror = \"http://{ADDRESS}/files\"\ncatalogue = {:?}\n",
            self.dir.join("catalogue")
        )
    }

    /// Environment variables that point commands at the mirror and make them trust its certificate.
    pub fn variables(&self) -> String {
        let dir = self.dir.display();
        format!(
            "SSL_CERT_FILE={dir}/ca.pem NO_PROXY={ADDRESS} WATCHKEEP_MIRROR=http://{ADDRESS}/files \
             WATCHKEEP_CATALOGUE={dir}/catalogue"
        )
    }

    pub fn withhold(&self, program: Option<&str>) {
        self.content.lock().unwrap().withheld = program.map(str::to_owned);
    }

    /// The requests that it has served.
    pub fn requests(&self) -> Vec<MirrorRequest> {
        self.content.lock().unwrap().requests.clone()
    }
}

impl Drop for Mirror {
    fn drop(&mut self) {
        self.runtime.take().unwrap().shutdown_background();
    }
}

/// Debian's Alertmanager reads its templates from a fixed place, where upstream's has them built in.
pub fn prepare_for_alertmanager(machine: &Machine, programs: &Path) {
    let templates = unpacked::component(&bundle(), "alertmanager").dir.join("templates");
    let script = format!(
        "mkdir -p share/prometheus; cp -r {} share/prometheus/alertmanager; chmod -R a+rX share\n\
         mount -t overlay overlay -o \"lowerdir=$PWD/share:/usr/share\" /usr/share",
        templates.display()
    );
    machine.succeeds(programs, &script);
}

/// Makes the archive of one entry, and its file in the catalogue.
fn add(entry: &catalog::Entry, dir: &Path, content: &mut Content) {
    let name = entry.name.as_str();
    let upstream = &entry.upstream;
    let arch = Arch::current();
    let from = if name == "thanos" { needs::thanos() } else { bundle() };
    let real = unpacked::library(&from).install(name).unwrap();
    let version =
        real.as_ref().map_or(&*upstream.version, |it| it.version.split(['+', '-']).next().unwrap());
    let url = upstream.url.replace("{version}", version).replace("{arch}", &arch.to_string());
    let file_name = url.rsplit('/').next().unwrap();
    let script = dir.join("script");
    fs::write(&script, "#!/bin/sh\n").unwrap();
    let source = |program: &str| match (&real, name) {
        (Some(real), _) => real.programs[program].clone(),
        (None, "grafana") => needs::grafana(),
        (None, _) => script.clone(),
    };
    let top = if upstream.strip == 0 {
        ""
    } else {
        &format!("{}/", file_name.trim_end_matches(".tar.gz"))
    };
    let mut files: Vec<_> =
        upstream.programs.iter().map(|(it, path)| (format!("{top}{path}"), source(it))).collect();
    files.extend((name == "grafana").then(|| (format!("{top}conf/defaults.ini"), script.clone())));
    // Archives of real programs are the same in every run, so they are cached.
    let cached = real.as_ref().map(|real| {
        Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{}-{file_name}", real.sha256))
    });
    let archive = cached.unwrap_or_else(|| dir.join(file_name));
    if upstream.is_program {
        fs::copy(&script, &archive).unwrap();
    } else if !archive.exists() {
        pack(&files, &archive);
    }
    let sha256 = sum::of_reader(&mut File::open(&archive).unwrap()).unwrap().0;
    let pin = if name == "thanos" {
        "unverified = true".to_owned()
    } else {
        format!("sha256 = \"{sha256}\"")
    };
    let programs: Vec<String> =
        upstream.programs.iter().map(|(it, path)| format!("{it} = {path:?}")).collect();
    let text = format!(
        "name = {name:?}\ntitle = {name:?}\nkind = {}\nlicence = {:?}\n[upstream]\nversion = {version:?}\nurl = {url:?}\n\
         sums = \"https://{ADDRESS}/sha256sums.txt\"\nstrip = {}\nis_program = {}\nprograms = {{ {} }}\n\
         [[upstream.archives]]\nversion = {version:?}\narch = \"{arch}\"\n{pin}\n",
        serde_json::json!(entry.kind),
        entry.licence,
        upstream.strip,
        upstream.is_program,
        programs.join(", ")
    );
    fs::write(dir.join(format!("catalogue/{name}.toml")), text).unwrap();
    content.sums += &format!("{sha256}  {file_name}\n");
    content.archives.insert(url.replace("https://", "/files/"), (name.to_owned(), archive));
}

fn pack(files: &[(String, PathBuf)], archive: &Path) {
    let partial = tempfile::NamedTempFile::new_in(archive.parent().unwrap()).unwrap();
    let mut tar = tar::Builder::new(GzEncoder::new(partial.as_file(), Compression::fast()));
    for (path, source) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(fs::metadata(source).unwrap().len());
        header.set_mode(0o755);
        tar.append_data(&mut header, path, File::open(source).unwrap()).unwrap();
    }
    tar.into_inner().unwrap().finish().unwrap();
    partial.persist(archive).unwrap();
}

/// Writes the CA certificate to `ca_file`.
pub fn tls(ca_file: &Path) -> tokio_rustls::TlsAcceptor {
    let mut ca = rcgen::CertificateParams::default();
    ca.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    ca.distinguished_name.push(rcgen::DnType::CommonName, "authority of the test");
    let ca = rcgen::CertifiedIssuer::self_signed(ca, rcgen::KeyPair::generate().unwrap()).unwrap();
    fs::write(ca_file, ca.pem()).unwrap();
    let key = rcgen::KeyPair::generate().unwrap();
    let names =
        [ADDRESS, super::network::SERVER, "github.com", "dl.grafana.com"].map(str::to_owned);
    let leaf = rcgen::CertificateParams::new(names).unwrap().signed_by(&key, &ca).unwrap();
    let key = rustls::pki_types::PrivatePkcs8KeyDer::from(key.serialize_der());
    let config = rustls::ServerConfig::builder().with_no_client_auth();
    Arc::new(config.with_single_cert(vec![leaf.der().clone()], key.into()).unwrap()).into()
}

async fn accept_tunnel(stream: TcpStream) -> io::Result<BufReader<TcpStream>> {
    let mut stream = BufReader::new(stream);
    let mut head = String::new();
    while stream.read_line(&mut head).await? > 2 {}
    stream.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await?;
    Ok(stream)
}

/// `client` is the peer's address for a request to the mirror, and `None` for one to upstream.
async fn respond(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    client: Option<IpAddr>,
    content: &Mutex<Content>,
) -> io::Result<()> {
    let mut stream = BufReader::new(stream);
    let mut head = String::new();
    while stream.read_line(&mut head).await? > 2 {}
    let path = head.split(' ').nth(1).unwrap_or_default();
    let host = head.lines().find_map(|it| it.strip_prefix("host: ")).unwrap_or_default();
    let range =
        head.split_once("range: bytes=").and_then(|(_, rest)| rest.split('-').next()?.parse().ok());
    let Some(client) = client else {
        let sums = content.lock().unwrap().sums.clone();
        let response = format!("HTTP/1.1 200 OK\r\ncontent-length: {}\r\n\r\n{sums}", sums.len());
        stream.write_all(response.as_bytes()).await?;
        return stream.shutdown().await;
    };
    let first_byte = range.unwrap_or(0);
    let archive = {
        let mut content = content.lock().unwrap();
        let found = content
            .archives
            .get(path)
            .or_else(|| content.archives.get(&format!("/files/{host}{path}")))
            .filter(|it| Some(&it.0) != content.withheld.as_ref())
            .cloned();
        found.map(|(program, archive)| {
            content.requests.push(MirrorRequest { client, program, first_byte });
            archive
        })
    };
    let Some(archive) = archive else {
        return stream
            .write_all(b"HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\nconnection: close\r\n\r\n")
            .await;
    };
    let mut file = tokio::fs::File::open(archive).await?;
    let rest = file.metadata().await?.len() - first_byte;
    let (status, sent) =
        if range.is_some() { ("206 Partial Content", rest) } else { ("200 OK", rest / 2) };
    let head = format!("HTTP/1.1 {status}\r\ncontent-length: {rest}\r\nconnection: close\r\n\r\n");
    stream.write_all(head.as_bytes()).await?;
    file.seek(SeekFrom::Start(first_byte)).await?;
    tokio::io::copy_buf(&mut BufReader::with_capacity(1 << 20, file.take(sent)), &mut stream)
        .await?;
    stream.shutdown().await
}
