//! `ctl gateway-session`: shows and discards the sessions that gateways keep in the cluster.

use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, Key};
use crate::cli::table::{Facts, time};
use crate::client::api::{self, command::Body};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Show whether a session is logged on, and when it was last saved
    Show {
        #[command(flatten)]
        session: Session,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// Discard a session's sequence numbers and stored messages, and disconnect it. Its orders stay open, but their
    /// changes until its next logon are not reported
    Forget {
        #[command(flatten)]
        session: Session,
        #[command(flatten)]
        key: Key,
    },
}

/// Arguments that identify a session.
#[derive(Debug, clap::Args)]
pub struct Session {
    /// Session name, such as fix:ANN for the FIX session with the CompID ANN
    name: String,
    /// The session's principal, if it is not you
    #[arg(long)]
    principal: Option<String>,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Show { session: Session { name, principal }, fresh } => {
            let request = api::GetGatewaySessionRequest {
                name,
                principal: principal.unwrap_or_default(),
                consistency: fresh.consistency(),
                ..Default::default()
            };
            context.show(request, async |_, response| print_session(response)).await
        }
        Verb::Forget { session: Session { name, principal }, key } => {
            let forget = api::UpdateGatewaySession {
                name,
                action: api::GatewayAction::Forget.into(),
                principal: principal.unwrap_or_default(),
                ..Default::default()
            };
            context.execute(key, Body::UpdateGatewaySession(forget)).await
        }
    }
}

fn print_session(session: &api::GetGatewaySessionResponse) -> Result<(), CliError> {
    let mut facts = Facts::default();
    facts.add("owner", if session.owner == 0 { "none".to_owned() } else { session.owner.to_string() });
    facts.add("last saved", if session.data.is_empty() { "never".to_owned() } else { time(session.saved_time) });
    facts.print()
}
