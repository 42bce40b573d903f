//! Connects to the server that a connection URL specifies. The URL has libpq's format, but tokio-postgres does not
//! implement all of libpq's TLS parameters, so they are handled here.

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use counterfoil_client::random_id;
use counterfoil_https::{self as tls, Verification};
use percent_encoding::percent_decode_str;
use tokio::time::timeout;
use tokio_postgres::config::{LoadBalanceHosts, SslMode};
use tokio_postgres::{Client, Config};
use tokio_postgres_rustls::MakeRustlsConnect;
use tokio_util::task::AbortOnDropHandle;

use super::hosts::Candidate;
use super::{describe, is_retryable};
use crate::SinkError;

/// Explains a failed TLS handshake if the URL has no `sslmode`.
const DEFAULT_MODE_HINT: &str = "A server beyond loopback must have a trusted certificate for its host name. Name its CA \
    with sslrootcert=FILE in the URL, or choose a weaker sslmode there";

/// A database and the credentials for it. It is displayed without the credentials.
pub struct Server {
    config: Config,
    hosts: Vec<Candidate>,
    tls: MakeRustlsConnect,
    /// Whether the server is verified although the URL has no `sslmode`.
    is_verified_by_default: bool,
}

/// An open connection. Dropping it closes the socket, even if the server does not respond.
pub(super) struct Connection {
    pub(super) client: Client,
    _task: AbortOnDropHandle<()>,
}

impl Server {
    /// Parses a `postgresql://` URL and reads the TLS files that it names. `password` is used if the URL has none.
    ///
    /// # Errors
    ///
    /// Returns the reason if the URL or a file is invalid. The reason never contains the password.
    pub fn new(url: &str, password: Option<&str>) -> Result<Self, String> {
        let Some(rest) = url.strip_prefix("postgresql://").or_else(|| url.strip_prefix("postgres://")) else {
            return Err("expected a URL such as postgresql://user@host:5432/database".to_owned());
        };
        // Otherwise part of a password could be parsed as a host name, which errors display.
        if rest.rsplit_once('@').is_some_and(|(credentials, _)| credentials.contains(['@', '/', '?'])) {
            return Err(
                "the URL is ambiguous: percent-encode @, / and ? in the user, password and parameters".to_owned()
            );
        }
        let (address, query) = url.split_once('?').unwrap_or((url, ""));
        let mut tls = TlsParameters::default();
        let mut others = Vec::new();
        for pair in query.split('&').filter(|pair| !pair.is_empty() && !tls.accept(pair)) {
            match pair.strip_prefix("target_session_attrs=") {
                Some("any" | "read-write" | "primary") => {}
                Some(_) => return Err("target_session_attrs must be any, read-write or primary".to_owned()),
                None => others.push(pair),
            }
        }
        let mut config: Config = format!("{address}?{}", others.join("&")).parse().map_err(|error| {
            // The cause may quote a parameter's name, which could be the end of a password with an unencoded `&`.
            if query.contains("password=") { "invalid URL".to_owned() } else { describe(&error) }
        })?;
        let hosts = Candidate::list(&config)?;
        if let (None, Some(password)) = (config.get_password(), password) {
            config.password(password);
        }
        if config.get_application_name().is_none() {
            config.application_name("counterfoil export");
        }
        let is_verified_by_default = tls.mode.is_none() && !hosts.iter().all(Candidate::is_local);
        let (mode, tls) = tls.resolve(is_verified_by_default)?;
        config.ssl_mode(mode);
        Ok(Self { config, hosts, tls, is_verified_by_default })
    }

    /// Connects to the first address that accepts writes. Each address gets `connect_timeout`, or else `limit`.
    pub(super) async fn connect(&self, limit: Duration) -> Result<Connection, SinkError> {
        let limit = self.config.get_connect_timeout().copied().unwrap_or(limit);
        let mut causes = Vec::new();
        let mut is_fatal = false;
        for host in self.in_order(self.hosts.iter().collect()) {
            let resolved = timeout(limit, host.resolve(&self.config)).await.unwrap_or_else(|late| Err(late.into()));
            let addresses = resolved.unwrap_or_else(|error| {
                causes.push(format!("{host}: failed to resolve the name: {error}"));
                Vec::new()
            });
            for config in self.in_order(addresses) {
                match timeout(limit, self.connect_to(&config)).await {
                    Ok(Ok(connection)) => return Ok(connection),
                    Ok(Err(error)) => {
                        is_fatal |= !is_retryable(&error);
                        causes.push(format!("{host}: {}", describe(&error)));
                    }
                    Err(_) => causes.push(format!("{host}: timed out after {limit:?}")),
                }
            }
        }
        let mut message = format!("failed to connect to PostgreSQL at {}", causes.join("; "));
        if self.is_verified_by_default && message.contains("TLS handshake") {
            message = format!("{message}. {DEFAULT_MODE_HINT}");
        }
        Err(if is_fatal { SinkError::Fatal(message) } else { SinkError::Retryable(message) })
    }

    /// Applies `load_balance_hosts` to a list of hosts or addresses.
    fn in_order<T>(&self, mut list: Vec<T>) -> Vec<T> {
        if self.config.get_load_balance_hosts() == LoadBalanceHosts::Random {
            list.sort_by_cached_key(|_| random_id().0);
        }
        list
    }

    async fn connect_to(&self, config: &Config) -> Result<Connection, tokio_postgres::Error> {
        let (client, connection) = config.connect(self.tls.clone()).await?;
        let task = tokio::spawn(async {
            // The client only learns that the connection is closed, so the cause is logged here.
            if let Err(error) = connection.await {
                tracing::warn!("lost the connection to PostgreSQL: {}", describe(&error));
            }
        });
        Ok(Connection { client, _task: AbortOnDropHandle::new(task) })
    }
}

impl fmt::Display for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.hosts.iter().map(ToString::to_string).collect::<Vec<_>>().join(","))?;
        self.config.get_dbname().map_or(Ok(()), |database| write!(f, "/{database}"))
    }
}

/// The values of `sslmode`, `sslrootcert`, `sslcert` and `sslkey`.
#[derive(Default)]
struct TlsParameters {
    mode: Option<String>,
    roots: Option<String>,
    certificate: Option<String>,
    key: Option<String>,
}

impl TlsParameters {
    /// Stores a `name=value` pair if it is a TLS parameter, and returns whether it is.
    fn accept(&mut self, pair: &str) -> bool {
        let (field, value) = match pair.split_once('=') {
            Some(("sslmode", value)) => (&mut self.mode, value),
            Some(("sslrootcert", value)) => (&mut self.roots, value),
            Some(("sslcert", value)) => (&mut self.certificate, value),
            Some(("sslkey", value)) => (&mut self.key, value),
            _ => return false,
        };
        *field = Some(percent_decode_str(value).decode_utf8_lossy().into_owned());
        true
    }

    fn resolve(self, is_verified_by_default: bool) -> Result<(SslMode, MakeRustlsConnect), String> {
        let uses_system_roots = self.roots.as_deref() == Some("system");
        let file = self.roots.filter(|_| !uses_system_roots).map(PathBuf::from);
        let roots = || tls::roots(file.as_deref());
        // As in libpq, a CA file makes the weaker modes check the issuer.
        let weak = || if file.is_some() { roots().map(Verification::Issuer) } else { Ok(Verification::None) };
        let default = if uses_system_roots || is_verified_by_default { "verify-full" } else { "prefer" };
        let (mode, verification) = match self.mode.as_deref().unwrap_or(default) {
            "verify-full" => (SslMode::Require, Verification::Full(roots()?)),
            // Anyone can get a certificate from a public CA, so checking only the issuer would prove nothing.
            _ if uses_system_roots => return Err("sslrootcert=system requires sslmode=verify-full".to_owned()),
            "verify-ca" if file.is_none() => return Err("sslmode=verify-ca requires sslrootcert=FILE".to_owned()),
            "verify-ca" | "require" => (SslMode::Require, weak()?),
            "prefer" | "allow" => (SslMode::Prefer, weak()?),
            "disable" => (SslMode::Disable, Verification::None),
            _ => return Err("sslmode must be disable, allow, prefer, require, verify-ca or verify-full".to_owned()),
        };
        let identity = match (&self.certificate, &self.key) {
            (Some(certificate), Some(key)) => Some((certificate.as_ref(), key.as_ref())),
            (None, None) => None,
            _ => return Err("sslcert and sslkey must be specified together".to_owned()),
        };
        let mut config = tls::client_config(verification, identity)?;
        // Required for `sslnegotiation=direct`, and harmless otherwise.
        config.alpn_protocols = vec![b"postgresql".to_vec()];
        Ok((mode, MakeRustlsConnect::new(config)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_is_displayed_without_credentials() {
        for (url, text, password) in [
            ("postgresql://ann:s%40cret@db/books?sslmode=require&connect_timeout=5", "db:5432/books", "s@cret"),
            ("postgres://a:1,b:2/books?password=secret", "a:1,b:2/books", "secret"),
            ("postgres:///books?host=a,b&port=1&target_session_attrs=primary", "a:1,b:1/books", "fallback"),
            ("postgresql:///books?host=/run/postgresql", "/run/postgresql:5432/books", "fallback"),
        ] {
            let server = Server::new(url, Some("fallback")).unwrap();
            assert_eq!(server.to_string(), text);
            assert_eq!(server.config.get_password(), Some(password.as_bytes()));
        }
    }

    #[test]
    fn a_server_beyond_loopback_requires_tls_unless_the_url_says_otherwise() {
        for (address, mode) in [
            ("db/books", SslMode::Require),
            ("10.0.0.1/books", SslMode::Require),
            ("localhost,db/books", SslMode::Require),
            ("localhost/books?hostaddr=10.0.0.1", SslMode::Require),
            ("db/books?sslmode=prefer", SslMode::Prefer),
            ("db/books?sslmode=disable", SslMode::Disable),
            ("localhost,127.0.0.1,[::1]/books", SslMode::Prefer),
            ("/books?host=/run/postgresql", SslMode::Prefer),
        ] {
            let server = Server::new(&format!("postgresql://{address}"), None).unwrap();
            assert_eq!(server.config.get_ssl_mode(), mode, "{address}");
        }
    }

    #[test]
    fn an_invalid_url_is_explained_without_its_password() {
        for (url, reason) in [
            ("host=db password=secret", "expected a URL"),
            ("postgresql://ann:very@secret@db/books", "ambiguous"),
            ("postgresql://db/books?password=very@secret", "ambiguous"),
            ("postgresql://db/books?password=very&secret=", "invalid URL"),
            ("postgresql://ann:secret/books", "invalid value for option `port`"),
            ("postgresql://ann:secret@/books", "no host"),
            ("postgresql://ann:secret@/books?host=a&port=1,2", "one port"),
            ("postgresql://ann:secret@a,b?hostaddr=127.0.0.1", "one address for each host"),
            ("postgresql://ann:secret@db?target_session_attrs=standby", "must be any"),
            ("postgresql://ann:secret@db?colour=red", "unknown option `colour`"),
            ("postgresql://ann:secret@db?sslmode=verify", "sslmode must be"),
            ("postgresql://ann:secret@db?sslmode=verify-ca", "requires sslrootcert"),
            ("postgresql://ann:secret@db?sslmode=require&sslrootcert=system", "requires sslmode=verify-full"),
            ("postgresql://ann:secret@db?sslrootcert=%2Fmissing.pem", "from /missing.pem"),
            ("postgresql://ann:secret@db?sslcert=ann.pem", "together"),
        ] {
            let error = Server::new(url, None).err().expect(url);
            assert!(error.contains(reason) && !error.contains("secret"), "{url}: {error}");
        }
    }
}
