//! `counterfoil certs`: issues, renews, revokes and lists the TLS certificates of nodes and clients.

use std::path::PathBuf;

use counterfoil_certs::{CA_DAYS, CertDir, CertError, IssuedCertificate, Kind};

use super::error::CliError;
use super::table::Table;
use super::terminal::{print, warn};
use crate::client::notation::{self, TimeUnit};
use crate::config::Config;

#[derive(Debug, Clone, clap::Args)]
pub struct Args {
    /// Directory of the certificates, their keys and the certificate authorities (CAs). The directory and the CAs are
    /// created if they do not exist
    #[arg(long, global = true, value_name = "DIR", default_value = "certificates")]
    dir: PathBuf,
    /// Validity of issued certificates, such as 90d; a bare number is in days
    #[arg(long, global = true, default_value_t = 365, value_name = "DURATION")]
    #[arg(value_parser = notation::within(TimeUnit::Days, 1..=CA_DAYS))]
    days: u64,
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Debug, Clone, clap::Subcommand)]
enum Verb {
    /// Issue a certificate for a node
    Node {
        /// Name of the certificate and its files
        name: String,
        /// Host name or IP address of the node; repeat the option for several
        #[arg(long, required = true, value_name = "HOST")]
        host: Vec<String>,
    },
    /// Issue a certificate for a client
    Client {
        /// Name that the client authenticates as (its principal), to which roles are granted; also names the files
        name: String,
    },
    /// Renew the certificates that expire soon; each keeps its key, if the directory has it
    Renew {
        /// Renew certificates that expire within this time, such as 30d; a bare number is in days
        #[arg(long, default_value_t = 30, value_name = "DURATION", value_parser = notation::days::<u64>)]
        within: u64,
    },
    /// Revoke a certificate, and the earlier ones of its name. Then copy the CA file that this prints to every node
    Revoke {
        /// Name of the certificate, as `certs list` shows it
        name: String,
    },
    /// List the issued certificates that are not revoked
    List,
}

impl From<CertError> for CliError {
    fn from(error: CertError) -> Self {
        match error {
            CertError::Name(reason) => Self::Usage { option: "NAME", reason },
            error @ CertError::Host(_) => Self::usage("--host", error),
            other => Self::Failed(Box::new(other)),
        }
    }
}

pub fn run(args: &Args) -> Result<(), CliError> {
    let certs = CertDir::at(&args.dir);
    if matches!(args.verb, Verb::Node { .. } | Verb::Client { .. }) && certs.prepare()? {
        print(&format!("certificate authorities: created in {}", args.dir.display()))?;
    }
    match &args.verb {
        Verb::Node { name, host } => print_files(&certs.issue(Kind::Node, name, host, args.days)?)?,
        Verb::Client { name } => print_files(&certs.issue(Kind::Client, name, &[], args.days)?)?,
        Verb::Renew { within } => {
            if certs.list()?.is_empty() {
                return Err(CliError::usage("--dir", format!("{} has no certificates", args.dir.display())));
            }
            let outcomes = certs.renew(*within, args.days)?;
            for issued in outcomes.iter().flatten() {
                if issued.has_new_key {
                    warn(&format!("warning: {} is a new key; install it too", issued.files.key.display()));
                }
                print_files(issued)?;
            }
            outcomes.into_iter().try_for_each(|outcome| outcome.map(drop))?;
        }
        Verb::Revoke { name } => {
            let revoked = certs.revoke(name)?;
            if !revoked.had_all_serials {
                warn(&format!(
                    "warning: a version before 0.3.0 issued {name} and recorded no serial number, so an earlier \
                     certificate may still be valid. Suspend the principal and use a new name, or rotate the CA"
                ));
            }
            let file = revoked.ca_file.display();
            print(&format!(
                "revoked {name}. Copy {file} to every node and gateway; keep any other CA that their file has"
            ))?;
        }
        Verb::List => {
            Table::of(&certs.list()?)
                .text("name", |it| &it.name)
                .text("kind", |it| it.kind.word())
                .text("valid until", |it| &it.valid_until)
                .text("hosts", |it| it.hosts.join(", "))
                .print()?;
        }
    }
    Ok(())
}

fn print_files(IssuedCertificate { files, shortened_to, .. }: &IssuedCertificate) -> Result<(), CliError> {
    if let Some(date) = shortened_to {
        let file = files.certificate.display();
        warn(&format!("warning: {file} is valid only until {date}, when its CA expires; rotate the CA before then"));
    }
    print(&format!("certificate: {}\nkey:         {}", files.certificate.display(), files.key.display()))
}

/// Returns instructions for the administrator `name` to regain access to a cluster that was restored or recovered with
/// `config`.
pub fn access_instructions(config: &Config, name: &str) -> String {
    let authority = match config.tls.is_on() {
        true => format!("It must be issued by a CA in {}", config.tls.client_ca_file.display()),
        false => "This configuration has no [tls] section, so no client can authenticate".to_owned(),
    };
    format!(
        "`counterfoil certs client {name}` issues a certificate for this name. {authority}. If the CA \
         is lost, run the same command in an empty directory to create a new CA, and set tls.client_ca_file to its \
         client-ca.pem. Then review `counterfoil ctl access list`: \
         a revocation that no backup has is undone."
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn access_instructions_reflect_the_tls_configuration() {
        let mut config = Config::default();
        assert!(access_instructions(&config, "ann").contains("has no [tls]"));
        (config.tls.certificate_file, config.tls.client_ca_file) = ("node.pem".into(), "clients.pem".into());
        let text = access_instructions(&config, "ann");
        assert!(text.contains("CA in clients.pem") && text.contains("certs client ann"), "{text}");
    }
}
