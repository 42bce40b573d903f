//! `counterfoil certs`: issues, renews and lists the TLS certificates of nodes and clients.

use std::io::Write as _;
use std::path::PathBuf;

use counterfoil_certs::{AUTHORITY_DAYS, CertError, Files, Folder, Kind};

use super::CliError;
use super::table::{Column, table};
use crate::config::Config;

#[derive(Debug, Clone, clap::Args)]
pub struct Args {
    /// Where they are; made when it is not there
    #[arg(long, global = true, value_name = "DIR", default_value = "certificates")]
    dir: PathBuf,
    /// For how long what is issued is valid, in days
    #[arg(long, global = true, value_name = "DAYS", default_value_t = 365, value_parser = clap::value_parser!(u64).range(1..=AUTHORITY_DAYS))]
    days: u64,
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Debug, Clone, clap::Subcommand)]
enum Verb {
    /// Make a node's certificate, for the hosts by which it is reached
    Node {
        /// What its files are called
        name: String,
        /// A host or an address; several times for more
        #[arg(long, required = true, value_name = "HOST")]
        host: Vec<String>,
    },
    /// Make a client's certificate, for the name to which rights are granted
    Client {
        /// The name, and what its files are called
        name: String,
    },
    /// Make those anew that expire soon
    Renew {
        /// How soon, in days
        #[arg(long, value_name = "DAYS", default_value_t = 30)]
        within: u64,
    },
    /// Say what there is
    List,
}

impl From<CertError> for CliError {
    fn from(error: CertError) -> Self {
        match error {
            CertError::Name(reason) => Self::Usage { option: "NAME", reason },
            other => Self::Failed(Box::new(other)),
        }
    }
}

pub fn run(args: &Args) -> Result<(), CliError> {
    let folder = Folder::at(&args.dir);
    let mut out = std::io::stdout().lock();
    if !matches!(args.verb, Verb::List) && folder.prepare()? {
        writeln!(out, "authorities: made in {}", args.dir.display())?;
    }
    let mut tell = |issued: &Files| {
        writeln!(out, "certificate: {}\nkey:         {}", issued.certificate.display(), issued.key.display())
    };
    match &args.verb {
        Verb::Node { name, host } => tell(&folder.issue_new(Kind::Node, name, host, args.days)?)?,
        Verb::Client { name } => tell(&folder.issue_new(Kind::Client, name, &[], args.days)?)?,
        Verb::Renew { within } => {
            for old in folder.expiring(*within)? {
                tell(&folder.issue(old.kind, &old.name, &old.hosts, args.days)?)?;
            }
        }
        Verb::List => {
            let rows = folder.list()?.into_iter();
            let rows = rows.map(|it| vec![it.name, it.kind.word().to_owned(), it.valid_until, it.hosts.join(", ")]);
            let columns = ["name", "of a", "valid until", "hosts"].map(Column::Text);
            writeln!(out, "{}", table(&columns, rows))?;
        }
    }
    Ok(())
}

/// How the administrator of this name gets into a cluster that was restored or recovered with this configuration.
pub fn way_back_in(config: &Config, name: &str) -> String {
    let authority = match config.tls.is_on() {
        true => format!("It has to be of an authority in {}", config.tls.client_ca_file.display()),
        false => "This configuration has no [tls], without which nobody gets in".to_owned(),
    };
    format!(
        "`counterfoil certs client {name}` makes a certificate for this name. {authority}. Where the \
         authority is lost, the same command makes a new one in an empty folder: name its client-ca.pem as \
         tls.client_ca_file. cluster.administrator changes nothing here. Then look at `counterfoil ctl access list`: \
         whatever was revoked or suspended behind this point counts again."
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_way_back_in_names_what_the_configuration_lacks() {
        let mut config = Config::default();
        assert!(way_back_in(&config, "ann").contains("has no [tls]"));
        (config.tls.certificate_file, config.tls.client_ca_file) = ("node.pem".into(), "clients.pem".into());
        let told = way_back_in(&config, "ann");
        assert!(told.contains("authority in clients.pem") && told.contains("certs client ann"), "{told}");
    }
}
