//! `ctl access`: who may do what.

use std::time::{Duration, UNIX_EPOCH};

use super::event::Things;
use super::pages::PageArgs;
use super::watch::print_record;
use super::{Context, Key, print, words};
use crate::cli::CliError;
use crate::cli::table::{Column, list, time, word};
use crate::client::api::command::Body;
use crate::client::{api, id_from_hex, id_to_bytes, id_to_hex, random_id};
use crate::machine;
use crate::proto::convert::access::TOKEN_PREFIX;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Say for whom the cluster takes you, and what you may do
    Whoami,
    /// List everybody who has a role, or had one
    List {
        #[command(flatten)]
        page: PageArgs,
    },
    /// Show the audit trail: who changed rights and reference data, who ran the cluster, and who was refused
    Audit {
        #[command(flatten)]
        page: PageArgs,
    },
    /// Give somebody a role
    Grant {
        #[command(flatten)]
        right: Right,
        #[command(flatten)]
        key: Key,
    },
    /// Take a role away
    Revoke {
        #[command(flatten)]
        right: Right,
        #[command(flatten)]
        key: Key,
    },
    /// Stop somebody at once: nothing of theirs is carried out any more, their sessions and streams end, and their open
    /// orders are cancelled
    Suspend {
        /// Who
        name: String,
        #[command(flatten)]
        key: Key,
    },
    /// Let somebody in again who was suspended
    Resume {
        /// Who
        name: String,
        #[command(flatten)]
        key: Key,
    },
    /// Make a token, which stands for a certificate. It is shown once
    Token {
        /// Whose: somebody who has a role
        name: String,
        /// When it ends by itself, in days; never when left out
        #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u64).range(1..=36_500))]
        expires_in: Option<u64>,
    },
    /// End a token
    EndToken {
        /// Its id, as `list` shows it
        #[arg(value_name = "TOKEN")]
        token: String,
        #[command(flatten)]
        key: Key,
    },
    /// Ask everybody for rights from now on
    Enable {
        #[command(flatten)]
        key: Key,
    },
    /// Let everybody who is let in do anything, as before
    Disable {
        #[command(flatten)]
        key: Key,
    },
}

/// A role of somebody's, and what it is over.
#[derive(Debug, clap::Args)]
#[group(skip)]
pub struct Right {
    /// Whose: the name that a certificate shows
    name: String,
    /// Which
    #[arg(ignore_case = true, value_enum)]
    role: words::Role,
    #[command(flatten)]
    over: Over,
}

#[derive(Debug, clap::Args)]
#[group(required = true, multiple = false)]
pub struct Over {
    /// Over all there is
    #[arg(long)]
    everything: bool,
    /// Over an account
    #[arg(long, value_name = "ID")]
    account: Option<u64>,
    /// Over a market: symbol or id
    #[arg(long)]
    market: Option<String>,
    /// Over a plant: name or id
    #[arg(long)]
    plant: Option<String>,
    /// Over whatever somebody else has the same role over: a group that is named once
    #[arg(long, value_name = "NAME")]
    same_as: Option<String>,
}

impl Over {
    async fn wire(&self, context: &mut Context) -> Result<api::right::Over, CliError> {
        use api::right::Over as Wire;
        Ok(match self {
            Self { account: Some(account), .. } => Wire::AccountId(*account),
            Self { market: Some(market), .. } => Wire::MarketId(context.names.market(market).await?.market.market_id),
            Self { plant: Some(plant), .. } => Wire::PlantId(context.names.plant(plant).await?.plant_id),
            Self { same_as: Some(name), .. } => {
                let known = context.names.principals().await?.iter().find(|known| known.name == *name);
                let reason = || format!("nobody called {name:?} ever had a role");
                let id = known.map(|known| known.principal_id);
                Wire::SameAsPrincipalId(id.ok_or_else(|| CliError::Usage { option: "--same-as", reason: reason() })?)
            }
            _ => Wire::Everything(true),
        })
    }
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let suspend = |principal, suspended| Body::SuspendPrincipal(api::SuspendPrincipal { principal, suspended });
    match verb {
        Verb::Whoami => whoami(context).await,
        Verb::List { page } => {
            let client = context.client.clone();
            let fetch = async |page| client.list_principals(api::ListPrincipalsRequest { page: Some(page) }).await;
            context
                .print_pages(&page, fetch, async |context, answer| print_all(context, &answer.principals).await)
                .await
        }
        Verb::Audit { page } => {
            let client = context.client.clone();
            let fetch = async |page| client.list_audit_trail(api::ListAuditTrailRequest { page: Some(page) }).await;
            let mut things = Things::default();
            context
                .print_pages(&page, fetch, async |context, answer| {
                    for record in &answer.records {
                        print_record(context, &mut things, record).await?;
                    }
                    Ok(())
                })
                .await
        }
        Verb::Grant { right, key } => set(context, right, key, true).await,
        Verb::Revoke { right, key } => set(context, right, key, false).await,
        Verb::Suspend { name, key } => {
            let result = context.execute_for_result(key, suspend(name.clone(), true)).await?;
            say_what_is_left(context, &name, &result).await
        }
        Verb::Resume { name, key } => context.execute(key, suspend(name, false)).await,
        Verb::Token { name, expires_in } => token(context, name, expires_in).await,
        Verb::EndToken { token, key } => {
            let reason = || format!("{token:?} is no id in hexadecimal");
            let id = id_from_hex(&token).ok_or_else(|| CliError::Usage { option: "TOKEN", reason: reason() })?;
            context.execute(key, Body::RemoveToken(api::RemoveToken { token_id: id_to_bytes(id) })).await
        }
        Verb::Enable { key } => context.execute(key, Body::SetAccess(api::SetAccess { enabled: true })).await,
        Verb::Disable { key } => context.execute(key, Body::SetAccess(api::SetAccess { enabled: false })).await,
    }
}

async fn set(context: &mut Context, right: Right, key: Key, granted: bool) -> Result<(), CliError> {
    let over = Some(right.over.wire(context).await?);
    let wire = api::Right { role: right.role.into(), over };
    context.execute(key, Body::SetRole(api::SetRole { principal: right.name, right: Some(wire), granted })).await
}

/// One command cancels a bounded number of orders.
async fn say_what_is_left(context: &Context, name: &str, result: &api::CommandResult) -> Result<(), CliError> {
    if !context.client.get_caller(api::GetCallerRequest {}).await?.enabled {
        let reason = "rights are not asked for, so that it has no effect until `ctl access enable`";
        return Err(CliError::Check(format!("{name} is suspended, but {reason}")));
    }
    let sequence = result.position.map_or(0, |position| position.sequence);
    let events = context.client.record_events(sequence).await?;
    let told = events.into_iter().find_map(|event| match event.body {
        Some(api::event::Body::PrincipalSuspended(told)) => Some(told),
        _ => None,
    });
    match told {
        Some(told) if told.left > 0 => Err(CliError::Check(format!(
            "{name} is suspended, and {} open order(s) are left: suspend again to cancel them",
            told.left
        ))),
        Some(told) if !context.prints_json() => print(&format!("{} open order(s) cancelled", told.cancelled)),
        _ => Ok(()),
    }
}

async fn token(context: &mut Context, principal: String, expires_in: Option<u64>) -> Result<(), CliError> {
    let now = machine::time_of_day().duration_since(UNIX_EPOCH).unwrap_or_default();
    let end = expires_in.map(|days| now + Duration::from_secs(days * 24 * 60 * 60));
    // Twice the 122 random bits of an id.
    let secret = id_to_hex(&id_to_bytes(random_id())) + &id_to_hex(&id_to_bytes(random_id()));
    let id = random_id();
    let add = api::AddToken {
        principal,
        secret_hash: blake3::hash(secret.as_bytes()).as_bytes().to_vec().into(),
        expires_at: end.map_or(0, |end| u64::try_from(end.as_nanos()).unwrap_or(u64::MAX)),
    };
    let command = api::Command { id: id_to_bytes(id), linked: false, body: Some(Body::AddToken(add)) };
    let result = context.client.execute(command).await?;
    if result.rejection != 0 {
        return Err(CliError::Rejected(context.told_rejection(&result).await));
    }
    print(&format!("{TOKEN_PREFIX}{}_{secret}", id_to_hex(&id_to_bytes(id))))
}

async fn whoami(context: &mut Context) -> Result<(), CliError> {
    let caller = context.client.get_caller(api::GetCallerRequest {}).await?;
    if context.printed_json(&caller)? {
        return Ok(());
    }
    let name = if caller.principal.is_empty() { "nobody in particular".to_owned() } else { caller.principal.clone() };
    let may = match (caller.enabled, caller.suspended) {
        (false, _) => "anything: rights are not asked for".to_owned(),
        (true, true) => "nothing: suspended".to_owned(),
        (true, false) if caller.rights.is_empty() => "nothing".to_owned(),
        (true, false) => context.told_rights(&caller.rights).await,
    };
    print(&list([("name", name), ("may", may)]))
}

async fn print_all(context: &mut Context, principals: &[api::Principal]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for it in principals {
        let token = |token: &api::Token| {
            let until =
                if token.expires_at == 0 { String::new() } else { format!(" until {}", time(token.expires_at)) };
            id_to_hex(&token.token_id) + &until
        };
        let tokens: Vec<String> = it.tokens.iter().map(token).collect();
        let (rights, suspended) = (context.told_rights(&it.rights).await, words::yes(it.suspended));
        rows.push(vec![it.principal_id.to_string(), it.name.clone(), suspended, rights, tokens.join("\n")]);
    }
    let columns = [
        Column::Number("id"),
        Column::Text("name"),
        Column::Text("suspended"),
        Column::Text("roles"),
        Column::Text("tokens"),
    ];
    context.print_table(&columns, rows)
}

impl Context {
    /// Rights as people say them, one a line.
    async fn told_rights(&mut self, rights: &[api::Right]) -> String {
        let mut told = Vec::new();
        for right in rights {
            told.push(self.told_right(right).await);
        }
        told.join("\n")
    }

    /// A right as people say it.
    pub async fn told_right(&mut self, right: &api::Right) -> String {
        use api::right::Over;
        let over = match right.over {
            Some(Over::AccountId(id)) => format!("account {id}"),
            Some(Over::MarketId(id)) => match self.names.market_by_id(id).await {
                Ok(market) => format!("market {}", market.market.symbol),
                Err(_) => format!("market {id}"),
            },
            Some(Over::PlantId(id)) => match self.names.plant_by_id(id).await {
                Ok(plant) => format!("plant {}", plant.name),
                Err(_) => format!("plant {id}"),
            },
            Some(Over::SameAsPrincipalId(id)) => format!("what {} has", self.names.principal_name(id).await),
            Some(Over::Everything(_)) | None => "everything".to_owned(),
        };
        format!("{} over {over}", word(right.role().as_str_name(), "ROLE"))
    }

    /// Why a command was refused, with the right that its caller lacks.
    pub async fn told_rejection(&mut self, result: &api::CommandResult) -> String {
        let reason = words::rejection(result.rejection);
        match &result.right_missing {
            Some(right) => format!("{reason}: it takes the role {}", self.told_right(right).await),
            None => reason,
        }
    }
}
