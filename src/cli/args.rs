//! Options shared by several subcommands.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueEnum};
use counterfoil_oidc::is_jwt;

use super::error::CliError;
use super::logins;
use super::profiles::{self, Profile};
use crate::client::notation::TimeUnit;
use crate::client::{ApiLevel, Client, ClientOptions, ConnectionOptions, DEFAULT_ENDPOINTS, notation};
use crate::config::Config;
use crate::machine;
use crate::net::tls::{Credentials, TlsFiles, dial_tls, dial_uncertified};
use crate::net::{Dial, dial_tcp};
use crate::proto::keys::{TOKEN_PREFIX, parse_hex};

/// Declares the values of an option, and their conversion to the library enum that has the same variants.
macro_rules! choices {
    ($visibility:vis $name:ident for $target:ty: $($(#[$help:meta])* $variant:ident,)*) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
        $visibility enum $name {
            $($(#[$help])* $variant,)*
        }

        impl From<$name> for $target {
            fn from(value: $name) -> Self {
                match value {
                    $($name::$variant => Self::$variant,)*
                }
            }
        }
    };
}
pub(super) use choices;

/// The output format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Default)]
pub enum Output {
    /// Human-readable tables
    #[default]
    Table,
    /// JSON, with amounts as integers in the smallest unit
    Json,
}

/// The help heading that separates connection options from a subcommand's own options.
pub const CONNECTION: &str = "Connection";

/// Options for connecting to a cluster.
#[derive(Debug, Clone, Default, Args)]
pub struct Connection {
    /// Node endpoints, comma-separated; list every node for failover [default: the nodes of `counterfoil dev`]
    #[arg(long, global = true, help_heading = CONNECTION, value_delimiter = ',', env = "COUNTERFOIL_ENDPOINT", value_name = "URL")]
    pub endpoint: Vec<String>,
    #[command(flatten)]
    pub identity: IdentityOptions,
    /// Request timeout including retries, such as 2m; a bare number is in seconds
    #[arg(long, global = true, help_heading = CONNECTION, default_value_t = 15, value_name = "DURATION")]
    #[arg(value_parser = notation::within(TimeUnit::Seconds, 1..=86_400_u64))]
    pub timeout: u64,
    /// Timeout for establishing a TCP connection, such as 2s; a bare number is in milliseconds. The TLS handshake has a
    /// separate timeout of twice this value [default: 500ms]
    #[arg(long, global = true, help_heading = CONNECTION, visible_alias = "connect-timeout", value_name = "DURATION")]
    #[arg(value_parser = notation::within(TimeUnit::Milliseconds, 1..=60_000_u64))]
    pub connect_timeout_ms: Option<u64>,
    /// The lowest feature level that the user's script requires. Only `ctl` has one.
    #[arg(skip)]
    pub api_level: Option<ApiLevel>,
}

impl Connection {
    /// Creates a client for the cluster.
    pub fn client(&self) -> Result<Client, CliError> {
        let options = ClientOptions { deadline: Duration::from_secs(self.timeout), ..ClientOptions::default() };
        self.client_of(&self.endpoints()?, options)
    }

    /// Returns the timeout for a TCP connection.
    pub fn connect_timeout(&self) -> Duration {
        self.connect_timeout_ms.map_or(ConnectionOptions::default().connect_timeout, Duration::from_millis)
    }

    /// Returns the endpoints to connect to.
    pub fn endpoints(&self) -> Result<Vec<String>, CliError> {
        let given = self.given_endpoints()?;
        Ok(if given.is_empty() { DEFAULT_ENDPOINTS.map(str::to_owned).to_vec() } else { given })
    }

    /// Describes the endpoints in use and how to choose others.
    pub fn describe(&self) -> Result<String, CliError> {
        let note = if self.given_endpoints()?.is_empty() { " (the nodes of `counterfoil dev`)" } else { "" };
        let how = if self.identity.with_profile()?.ca_file.is_some() { "with" } else { "without" };
        let nodes = self.endpoints()?.join(", ");
        Ok(format!("{nodes}{note} {how} TLS; use --endpoint, COUNTERFOIL_ENDPOINT or --profile to choose other nodes"))
    }

    fn given_endpoints(&self) -> Result<Vec<String>, CliError> {
        let profile = self.profile()?;
        Ok(if self.endpoint.is_empty() { profile.endpoint } else { self.endpoint.clone() })
    }

    /// Returns the selected profile, or an empty one.
    pub fn profile(&self) -> Result<Profile, CliError> {
        Ok(self.identity.profile.as_deref().map(profiles::load).transpose()?.unwrap_or_default())
    }

    /// Creates a client for the given endpoints.
    pub fn client_of<S: AsRef<str>>(&self, endpoints: &[S], options: ClientOptions) -> Result<Client, CliError> {
        let identity = self.identity.with_profile()?;
        let timeouts = ConnectionOptions { connect_timeout: self.connect_timeout(), ..ConnectionOptions::default() };
        let client = Client::over_with(identity.dial()?, endpoints, options, timeouts)?.with_api_level(self.api_level);
        let client = identity.parsed_cluster_id()?.into_iter().fold(client, Client::with_cluster_id);
        let client = identity.parsed_ledger_id()?.into_iter().fold(client, Client::with_ledger_id);
        Ok(identity.checked_token()?.into_iter().try_fold(client, Client::with_token)?)
    }
}

/// The options that identify the caller and the cluster to each other.
#[derive(Debug, Clone, Default, Args)]
pub struct IdentityOptions {
    /// CA certificate (PEM) used to verify the nodes; enables TLS
    #[arg(long, global = true, help_heading = CONNECTION, env = "COUNTERFOIL_CA_FILE", value_name = "FILE")]
    pub ca_file: Option<PathBuf>,
    /// Client certificate (PEM) for mutual TLS
    #[arg(long, global = true, help_heading = CONNECTION, env = "COUNTERFOIL_CERTIFICATE_FILE", value_name = "FILE")]
    pub certificate_file: Option<PathBuf>,
    /// Private key (PEM) of the client certificate
    #[arg(long, global = true, help_heading = CONNECTION, env = "COUNTERFOIL_KEY_FILE", value_name = "FILE")]
    #[arg(visible_alias = "tls-key-file")]
    pub key_file: Option<PathBuf>,
    /// Access token, or a JWT of the identity provider, to authenticate with instead of a client certificate
    #[arg(long, global = true, help_heading = CONNECTION, env = "COUNTERFOIL_TOKEN", hide_env_values = true, value_name = "TOKEN")]
    pub token: Option<String>,
    /// Id of the cluster, as `ctl cluster status` shows it; a node of any other cluster then refuses every request
    #[arg(long, global = true, help_heading = CONNECTION, env = "COUNTERFOIL_CLUSTER_ID", value_name = "ID")]
    pub cluster_id: Option<String>,
    /// Id of the ledger; like --cluster-id, but it also tells clusters of the same name apart
    #[arg(long, global = true, help_heading = CONNECTION, env = "COUNTERFOIL_LEDGER_ID", value_name = "ID")]
    pub ledger_id: Option<String>,
    /// Read omitted connection options from this profile in counterfoil/profiles.toml, under `$XDG_CONFIG_HOME` or
    /// ~/.config
    #[arg(long, global = true, help_heading = CONNECTION, env = "COUNTERFOIL_PROFILE", value_name = "NAME")]
    pub profile: Option<String>,
}

impl IdentityOptions {
    /// Returns these options with the missing ones filled in from the profile.
    pub fn with_profile(&self) -> Result<Self, CliError> {
        let Some(name) = &self.profile else { return Ok(self.clone()) };
        let mut profile = profiles::load(name)?;
        let own = self.clone();
        if own.token.is_none()
            && own.certificate_file.is_none()
            && let Some(token) = logins::token(name)?
        {
            profile = Profile { token: Some(token), certificate_file: None, key_file: None, ..profile };
        }
        Ok(Self {
            ca_file: own.ca_file.or(profile.ca_file),
            certificate_file: own.certificate_file.or(profile.certificate_file),
            key_file: own.key_file.or(profile.key_file),
            token: own.token.or(profile.token),
            cluster_id: own.cluster_id.or(profile.cluster_id),
            ledger_id: own.ledger_id.or(profile.ledger_id),
            profile: None,
        })
    }

    pub fn checked_token(&self) -> Result<Option<&str>, CliError> {
        match self.token.as_deref() {
            // A node without an identity provider would ignore the token, and use the certificate instead.
            Some(token) if is_jwt(token) && self.certificate_file.is_none() => Ok(Some(token)),
            Some(token) if !token.starts_with(TOKEN_PREFIX) => Err(CliError::usage(
                "--token",
                format!("invalid token: it must start with {TOKEN_PREFIX}, or be a JWT without --certificate-file"),
            )),
            token => Ok(token),
        }
    }

    pub fn parsed_cluster_id(&self) -> Result<Option<u128>, CliError> {
        parse_id("--cluster-id", self.cluster_id.as_deref())
    }

    pub fn parsed_ledger_id(&self) -> Result<Option<u128>, CliError> {
        parse_id("--ledger-id", self.ledger_id.as_deref())
    }

    pub fn dial(&self) -> Result<Dial, CliError> {
        let credentials = match (&self.ca_file, &self.certificate_file, &self.key_file) {
            (None, None, None) => return Ok(dial_tcp()),
            (Some(authority), None, None) if self.token.is_some() => {
                return dial_uncertified(authority).map_err(CliError::failed);
            }
            (Some(authority), Some(certificate), Some(key)) => Credentials::load(TlsFiles {
                certificate: certificate.clone(),
                key: key.clone(),
                authorities: vec![authority.clone()],
                ..TlsFiles::default()
            }),
            _ => {
                let reason =
                    "TLS requires --ca-file with both --certificate-file and --key-file, or with --token".to_owned();
                return Err(CliError::usage("--ca-file", reason));
            }
        };
        Ok(dial_tls(credentials.map_err(CliError::failed)?))
    }
}

fn parse_id(option: &'static str, text: Option<&str>) -> Result<Option<u128>, CliError> {
    let invalid = || CliError::usage(option, "expected hexadecimal digits, as `ctl cluster status` shows");
    text.map(|text| parse_hex(text).ok_or_else(invalid)).transpose()
}

/// Options that specify a node's configuration.
#[derive(Debug, Clone, clap::Args)]
pub struct ConfigSource {
    /// Node configuration file (TOML). Environment variables such as `COUNTERFOIL_RAFT_HEARTBEAT_MS` override it
    /// [default: the built-in settings]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Set a configuration key, such as raft.heartbeat_ms=50; overrides the file and the environment (repeatable)
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,
}

impl ConfigSource {
    /// Loads the configuration from the file, the environment and `--set`, in increasing order of precedence.
    pub fn load(&self) -> Result<Config, CliError> {
        // These variables configure clients. They are not node configuration keys.
        let of_clients = ["COUNTERFOIL_ENDPOINT", "COUNTERFOIL_TOKEN", "COUNTERFOIL_PROFILE", "COUNTERFOIL_CLUSTER_ID"];
        let environment = machine::environment().filter(|(name, _)| !of_clients.contains(&name.as_str()));
        Ok(Config::load(self.config.as_deref(), environment, &self.set)?)
    }
}
