//! The TLS certificates of the public port and of the components.

use super::{machine, options::NodeOptions};
use data_encoding::BASE64;
use rustls::{
    ServerConfig,
    pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject as _},
};
use sha2::{Digest as _, Sha256};
use std::os::fd::AsFd as _;
use std::{
    collections::BTreeSet,
    net::IpAddr,
    path::{Path, PathBuf},
    sync::Arc,
};
use tokio::sync::watch;
use watchkeep_base::shutdown::Shutdown;
use watchkeep_base::{atomic_file, error_chain::ErrorChain, redact::Secret, text_file};
use watchkeep_model::{cluster::Member, process::RunAs};
use watchkeep_peer::{
    ca::Authority,
    ca::{KeyedCertificate, Role},
    cert,
    host::HostCertificates,
    identity::{IdentityError, ensure_certificate},
    tls::{self, TlsError},
};
use watchkeep_render::CertificatePaths;
use watchkeep_task::{Runner, TaskSpec};
use watchkeep_web::{deps::ClusterCertificate, listener::PublicTls};

/// Why a certificate cannot be used or made.
#[derive(Debug, thiserror::Error)]
pub enum ListenerError {
    /// Own files.
    #[error(transparent)]
    Identity(#[from] IdentityError),
    /// TLS.
    #[error(transparent)]
    Tls(#[from] TlsError),
    /// `[public]` cert or key.
    #[error("cannot use {path} of [public]: {reason}")]
    Public { path: PathBuf, reason: String },
    /// The CA file for components.
    #[error("cannot write {path}")]
    Write { path: PathBuf, source: std::io::Error },
}

/// The certificate of role `component` in files that the components' user can read.
///
/// # Errors
/// [`ListenerError`].
pub fn component_certificate(
    data_dir: &Path,
    authority: &Authority,
    me: &Member,
    run_as: Option<RunAs>,
) -> Result<CertificatePaths, ListenerError> {
    let dir = data_dir.join("components/tls");
    std::fs::create_dir_all(&dir)
        .map_err(|source| ListenerError::Write { path: dir.clone(), source })?;
    let pair = dir.join("component.pem");
    let role = Role::Component { addresses: addresses(me) };
    ensure_certificate(&pair, &role, authority, run_as)?;
    let mut trusted: Vec<&str> = authority.trusted().collect();
    trusted.sort_unstable();
    let is_first = trusted.len() == 1 && authority.former().next().is_none();
    let pem = trusted.concat();
    let write = |name: String| {
        let path = dir.join(name);
        let written = atomic_file::write_if_changed(&path, pem.as_bytes(), 0o644);
        written.map(|_| path.clone()).map_err(|source| ListenerError::Write { path, source })
    };
    let mut ca = write("ca.pem".to_owned())?;
    if !is_first {
        // Most programs read their CAs once. Another path restarts them, one replica at a time.
        ca = write(format!("ca-{}.pem", HostCertificates::trust_tag(&pem)))?;
    }
    Ok(CertificatePaths { cert: pair.clone(), key: pair, ca })
}

/// Addresses a node's certificates are for.
#[must_use]
pub fn addresses(me: &Member) -> Vec<IpAddr> {
    let mut addresses = vec![me.address];
    if me.loopback != me.address {
        addresses.push(me.loopback);
    }
    addresses
}

/// Users may connect to any address of the machine, not only the cluster's. `virtual_address` moves
/// with the leader.
fn public_addresses(me: &Member, virtual_address: Option<IpAddr>) -> Vec<IpAddr> {
    let mut all = addresses(me);
    let mut more: Vec<IpAddr> = virtual_address.into_iter().collect();
    if !me.address.is_loopback() {
        more.extend(machine::address::candidates(me.address));
    }
    more.retain(|address| !all.contains(address));
    // Sorted, or a change of routes would cause a new certificate.
    more.sort_unstable();
    more.dedup();
    all.extend(more);
    all
}

/// The TLS configuration of the public port. Its certificate can be replaced while it serves.
pub struct PublicListener {
    /// For the listener.
    pub tls: PublicTls,
    /// `None` when TLS is off.
    pub swap: Option<watch::Sender<Arc<ServerConfig>>>,
    /// The operator gave a certificate, so one of the cluster CA never replaces it.
    pub own: bool,
    /// The current certificate, for pinning; `None` without TLS.
    certificate: watch::Sender<Option<CertificateDer<'static>>>,
    /// PEM of the cluster CA, if it has issued that certificate.
    ca: watch::Sender<Option<String>>,
    virtual_address: watch::Sender<Option<IpAddr>>,
}

/// A port's TLS configuration and its leaf certificate.
type PortTls = (ServerConfig, Option<CertificateDer<'static>>);

impl PublicListener {
    /// Plain, with the certificate of `[public]`, or self-signed until there is a CA.
    ///
    /// # Errors
    /// The given certificate cannot be used.
    pub fn open(options: &NodeOptions) -> Result<Self, ListenerError> {
        use super::conf::TlsMode;
        if options.public.tls == TlsMode::Off {
            let certificate = watch::Sender::new(None);
            let virtual_address = watch::Sender::default();
            return Ok(Self {
                tls: PublicTls::Off,
                swap: None,
                own: false,
                certificate,
                ca: watch::Sender::default(),
                virtual_address,
            });
        }
        let ((config, certificate), own) = match (&options.public.cert, &options.public.key) {
            (Some(cert), Some(key)) => (load_certificate(cert, key)?, true),
            _ => {
                let names = [options.listen.to_string(), machine::loopback(options).to_string()];
                let issued = watchkeep_peer::ca::self_signed("Watchkeep", &names)
                    .map_err(IdentityError::from)?;
                (server_config(&issued, None)?, false)
            }
        };
        let (swap, receiver) = watch::channel(Arc::new(config));
        let certificate = watch::Sender::new(certificate);
        let virtual_address = watch::Sender::default();
        Ok(Self {
            tls: PublicTls::On(receiver),
            swap: Some(swap),
            own,
            certificate,
            ca: watch::Sender::default(),
            virtual_address,
        })
    }

    /// Sets the virtual address that the next certificate includes. Returns whether it changed.
    pub fn set_virtual_address(&self, address: Option<IpAddr>) -> bool {
        self.virtual_address.send_replace(address) != address
    }

    /// The public key's pin, in the form of curl's `--pinnedpubkey`; `None` without TLS.
    #[must_use]
    pub fn pin(&self) -> Option<String> {
        self.certificate.borrow().as_ref().and_then(cert::public_key_pin)
    }

    /// SHA-256 of its certificate, in Base64; `None` without TLS.
    #[must_use]
    pub fn certificate_pin(&self) -> Option<String> {
        self.certificate.borrow().as_ref().map(|der| BASE64.encode(&Sha256::digest(der)))
    }

    /// `None` unless the cluster CA has issued its certificate.
    #[must_use]
    pub fn cluster_certificate(&self) -> Option<ClusterCertificate> {
        let ca = self.ca.borrow().clone()?;
        let names = self.certificate.borrow().as_ref().map(cert::names)?;
        Some(ClusterCertificate { ca, names })
    }

    /// Switches to a certificate of the cluster CA, unless the operator gave one.
    ///
    /// # Errors
    /// It cannot be made.
    pub fn adopt(
        &self,
        authority: &Authority,
        data_dir: &Path,
        me: &Member,
    ) -> Result<(), ListenerError> {
        let Some(swap) = self.swap.as_ref().filter(|_| !self.own) else { return Ok(()) };
        let name = me.name.parse::<IpAddr>().is_err().then(|| me.name.clone());
        let addresses = public_addresses(me, *self.virtual_address.borrow());
        let names: BTreeSet<String> =
            name.into_iter().chain(machine::address::host_names()).collect();
        let role = Role::Public { names: names.into_iter().collect(), addresses };
        let path = data_dir.join("tls/public.pem");
        let issued = ensure_certificate(&path, &role, authority, None)?;
        let (config, certificate) = server_config(&issued, Some(authority))?;
        swap.send_replace(Arc::new(config));
        self.certificate.send_replace(certificate);
        self.ca.send_replace(Some(authority.pem().to_owned()));
        Ok(())
    }
}

fn server_config(
    issued: &KeyedCertificate,
    authority: Option<&Authority>,
) -> Result<PortTls, ListenerError> {
    let mut chain =
        vec![watchkeep_peer::ca::parse_certificate(&issued.cert_pem).map_err(IdentityError::from)?];
    if let Some(authority) = authority {
        chain.extend(authority.chain().map_err(IdentityError::from)?);
    }
    build(chain, tls::private_key(issued)?)
}

fn load_certificate(cert: &Path, key: &Path) -> Result<PortTls, ListenerError> {
    let unusable = |path: &Path, error: &dyn std::error::Error| ListenerError::Public {
        path: path.to_owned(),
        reason: ErrorChain(error).to_string(),
    };
    let read = |path: &Path| {
        text_file::read_pem(path).map(Secret::new).map_err(|error| unusable(path, &error))
    };
    let chain = CertificateDer::pem_slice_iter(read(cert)?.expose().as_bytes())
        .collect::<Result<Vec<_>, _>>()
        .map_err(|error| unusable(cert, &error))?;
    let private = PrivateKeyDer::from_pem_slice(read(key)?.expose().as_bytes())
        .map_err(|error| unusable(key, &error))?;
    build(chain, private)
}

fn build(
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<PortTls, ListenerError> {
    let certificate = chain.first().cloned();
    let mut config = ServerConfig::builder_with_provider(tls::provider())
        .with_safe_default_protocol_versions()
        .and_then(|builder| builder.with_no_client_auth().with_single_cert(chain, key))
        .map_err(TlsError::from)?;
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    Ok((config, certificate))
}

/// Serves a port as a task. Each start gets a duplicate of the socket, so the port stays bound in between.
pub(crate) fn serve<F: Future<Output = ()> + Send + 'static>(
    runner: &Runner,
    name: &'static str,
    listener: tokio::net::TcpListener,
    serve: impl Fn(tokio::net::TcpListener, Shutdown) -> F + Send + 'static,
) {
    runner.serve(TaskSpec::every_node(name).vital(), move |stop| {
        let duplicate = listener
            .as_fd()
            .try_clone_to_owned()
            .and_then(|socket| tokio::net::TcpListener::from_std(socket.into()));
        let serving = duplicate.map(|listener| serve(listener, stop));
        async move {
            match serving {
                Ok(serving) => serving.await,
                Err(error) => tracing::error!(%error, name, "the port cannot be served"),
            }
        }
    });
}
