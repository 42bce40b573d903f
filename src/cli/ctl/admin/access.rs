//! `ctl access`: roles, tokens and the audit trail.

use std::time::Duration;

use super::audit;
use crate::cli::ctl::base::{Account, CliError, Context, Key, PageArgs, print, rejection, values, words};
use crate::cli::table::{Table, list, time};
use crate::client::api::command::Body;
use crate::client::format::escape_hidden;
use crate::client::notation::TimeUnit;
use crate::client::tokens::{self, NewToken};
use crate::client::{api, id_to_bytes, id_to_hex, notation};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Show your principal (the name that you are authenticated as) and its roles
    Whoami,
    /// List all principals that have or had a role
    List(PageArgs),
    /// Show the audit trail: changes to permissions and reference data, cluster operations, and denied requests
    Audit(audit::Args),
    /// Grant a role to a principal
    Grant(Right),
    /// Revoke a role from a principal
    Revoke(Right),
    /// Suspend a principal immediately: reject its commands, close its sessions and streams, and cancel its open orders
    Suspend {
        /// Principal name
        name: String,
        #[command(flatten)]
        key: Key,
    },
    /// Reinstate a suspended principal
    Resume {
        /// Principal name
        name: String,
        #[command(flatten)]
        key: Key,
    },
    /// Set a principal's rate limits. They apply at once, on every node
    RateLimit {
        /// Principal name
        name: String,
        /// Commands per second; 0 for no limit [default: unchanged]
        #[arg(long, value_name = "COUNT")]
        commands: Option<u32>,
        /// Other calls and new streams per second; 0 for no limit [default: unchanged]
        #[arg(long, value_name = "COUNT")]
        reads: Option<u32>,
        /// Give the omitted limits the values in the node's configuration
        #[arg(long)]
        reset: bool,
        #[command(flatten)]
        key: Key,
    },
    /// Create an access token to use instead of a client certificate. The token is printed only once, as plain
    /// text in every output format
    Token {
        /// Name of the principal that the token authenticates; it must have, or have had, a role
        name: String,
        /// Lifetime of the token, such as 1h or 30d [default: no expiry]
        #[arg(long, value_name = "DURATION", value_parser = lifetime)]
        expires_in: Option<Duration>,
    },
    /// Revoke an access token
    RevokeToken {
        /// Token id, as shown by `ctl access list`, or the token itself
        // The field must not be named `token`: clap would merge it with the global `--token` option.
        token_id: String,
        #[command(flatten)]
        key: Key,
    },
    /// Enable access control, so that roles are enforced. A principal must already have the administrator role
    Enable(Key),
    /// Disable access control: every client that can connect has full access
    Disable(Key),
}

/// The longest lifetime of a token: 100 years.
const LIFETIME_MAX: Duration = Duration::from_secs(36_500 * 24 * 60 * 60);

fn lifetime(text: &str) -> Result<Duration, String> {
    values::require_unit(text)?;
    let duration = notation::duration(text, TimeUnit::Days).map_err(|error| error.to_string())?;
    if !(Duration::from_secs(1)..=LIFETIME_MAX).contains(&duration) {
        return Err("must be between 1s and 36500d".to_owned());
    }
    Ok(duration)
}

/// A principal, a role and the role's scope.
#[derive(Debug, clap::Args)]
#[group(skip)]
pub struct Right {
    /// Principal name: the name in the client certificate, or the name that the token was created for
    name: String,
    /// Role to grant or revoke
    #[arg(ignore_case = true, value_enum)]
    role: words::Role,
    #[command(flatten)]
    over: Over,
    #[command(flatten)]
    key: Key,
}

#[derive(Debug, clap::Args)]
#[group(required = true, multiple = false)]
pub struct Over {
    /// Scope the role to the whole ledger, including all accounts, markets and plants
    #[arg(long)]
    everything: bool,
    /// Scope the role to one account (name or number)
    #[arg(long)]
    account: Option<Account>,
    /// Scope the role to the account with this name and all accounts below it, including future ones: customers covers
    /// customers:ann
    #[arg(long, value_name = "NAME")]
    prefix: Option<String>,
    /// Scope the role to one market (symbol or id)
    #[arg(long)]
    market: Option<String>,
    /// Scope the role to one plant (name or id)
    #[arg(long)]
    plant: Option<String>,
    /// Scope the role to wherever this other principal has the same role. The other principal thus acts as a group
    #[arg(long, value_name = "NAME")]
    same_as: Option<String>,
}

impl Over {
    async fn wire(&self, context: &mut Context) -> Result<api::right::Over, CliError> {
        use api::right::Over as Wire;
        Ok(match self {
            Self { account: Some(account), .. } => Wire::AccountId(context.account(account).await?),
            Self { market: Some(market), .. } => Wire::MarketId(context.names.market(market).await?.market.market_id),
            Self { plant: Some(plant), .. } => Wire::PlantId(context.names.plant(plant).await?.plant_id),
            Self { same_as: Some(name), .. } => {
                let known = context.names.principals().await?.iter().find(|known| known.name == *name);
                let reason = || format!("unknown principal {name:?}: it has never had a role");
                let id = known.map(|known| known.principal_id);
                Wire::SameAsPrincipalId(id.ok_or_else(|| CliError::usage("--same-as", reason()))?)
            }
            _ => Wire::Everything(true),
        })
    }
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let suspend = |principal, suspended| Body::SuspendPrincipal(api::SuspendPrincipal { principal, suspended });
    match verb {
        Verb::Whoami => context.show(api::GetCallerRequest {}, print_caller).await,
        Verb::List(page) => context.list(api::ListPrincipalsRequest::default(), &page, print_all).await,
        Verb::Audit(args) => audit::run(context, args).await,
        Verb::Grant(right) => set(context, right, true).await,
        Verb::Revoke(right) => set(context, right, false).await,
        Verb::Suspend { name, key } => {
            let result = context.execute_for_result(key, suspend(name.clone(), true)).await?;
            report_suspension(context, &name, &result).await
        }
        Verb::Resume { name, key } => context.execute(key, suspend(name, false)).await,
        Verb::RateLimit { name, commands, reads, reset, key } => {
            let limits = Some(api::RateLimits { commands_per_second: commands, reads_per_second: reads });
            let clear = Some(api::ClearedSettings { all: reset, ..Default::default() });
            context.execute(key, Body::SetRateLimits(api::SetRateLimits { principal: name, limits, clear })).await
        }
        Verb::Token { name, expires_in } => token(context, name, expires_in).await,
        Verb::RevokeToken { token_id, key } => {
            // The argument may contain a secret, so the error does not repeat it.
            let reason = "expected a hexadecimal token id or a token".to_owned();
            let id = tokens::id_of(&token_id).ok_or(CliError::usage("TOKEN_ID", reason))?;
            context.execute(key, Body::RemoveToken(api::RemoveToken { token_id: id_to_bytes(id) })).await
        }
        Verb::Enable(key) => context.execute(key, Body::SetAccess(api::SetAccess { enabled: true })).await,
        Verb::Disable(key) => context.execute(key, Body::SetAccess(api::SetAccess { enabled: false })).await,
    }
}

async fn set(context: &mut Context, right: Right, granted: bool) -> Result<(), CliError> {
    if let Some(name_prefix) = right.over.prefix {
        let set = api::SetPrefixRole { principal: right.name, role: right.role.into(), name_prefix, granted };
        return context.execute(right.key, Body::SetPrefixRole(set)).await;
    }
    let over = Some(right.over.wire(context).await?);
    let wire = api::Right { role: right.role.into(), over };
    context.execute(right.key, Body::SetRole(api::SetRole { principal: right.name, right: Some(wire), granted })).await
}

/// Reports the effect of a suspension. One command cancels a bounded number of orders, so some may remain open.
async fn report_suspension(context: &Context, name: &str, result: &api::CommandResult) -> Result<(), CliError> {
    if !context.client.get_caller(api::GetCallerRequest {}).await?.enabled {
        let reason = "access control is disabled, so its requests are still accepted until you run `ctl access enable`";
        return Err(CliError::Check(format!("{name} is suspended, but {reason}")));
    }
    let sequence = result.position.map_or(0, |position| position.sequence);
    let events = context.client.record_events(sequence).await?;
    let output = events.into_iter().find_map(|event| match event.body {
        Some(api::event::Body::PrincipalSuspended(output)) => Some(output),
        _ => None,
    });
    match output {
        Some(output) if output.left > 0 => Err(CliError::Check(format!(
            "{name} is suspended, but {} order(s) remain open: repeat the command to cancel them",
            output.left
        ))),
        Some(output) if !context.prints_json() => print(&format!("{} open order(s) cancelled", output.cancelled)),
        _ => Ok(()),
    }
}

async fn token(context: &mut Context, principal: String, lifetime: Option<Duration>) -> Result<(), CliError> {
    let token = NewToken::generate(principal, lifetime);
    let result = context.client.execute(token.command).await?;
    match result.rejection() {
        _ if result.rejection == 0 => print(&token.text),
        api::Rejection::ApprovalPending => {
            print(&token.text)?;
            let request = result.figures.map_or(0, |figures| figures.request_id);
            Err(CliError::Rejected(format!("APPROVAL_PENDING. The token works once request {request} is approved.")))
        }
        _ => Err(rejection::error(&context.rejection_summary(&result).await, result.rejection, None)),
    }
}

async fn print_caller(context: &mut Context, caller: &api::GetCallerResponse) -> Result<(), CliError> {
    let name = if caller.principal.is_empty() { "anonymous".to_owned() } else { caller.principal.clone() };
    let mut rights = caller.rights.clone();
    if !caller.provider_groups.is_empty() {
        rights.extend(&caller.inherited_rights);
    }
    let permissions = match (caller.enabled, caller.suspended) {
        (false, _) => "full access (access control is disabled)".to_owned(),
        (true, true) => "none (suspended)".to_owned(),
        (true, false) if rights.is_empty() => "none".to_owned(),
        (true, false) => context.format_rights(&rights, &caller.prefixes).await,
    };
    let groups = (!caller.provider_groups.is_empty()).then(|| ("groups", caller.provider_groups.join("\n")));
    print(&list([("principal", name), ("permissions", permissions)].into_iter().chain(groups)))
}

/// A principal with its formatted roles.
struct PrincipalRow<'a> {
    principal: &'a api::Principal,
    roles: String,
    grandfathered: String,
    groups: Vec<String>,
}

async fn print_all(context: &mut Context, principals: &[api::Principal]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for it in principals {
        let roles = context.format_rights(&it.rights, &it.prefixes).await;
        let grandfathered = context.format_rights(&it.grandfathered_rights, &it.prefixes).await;
        let mut groups = Vec::new();
        for id in it.person.iter().flat_map(|person| &person.group_ids) {
            groups.push(context.names.principal_name(*id).await);
        }
        rows.push(PrincipalRow { principal: it, roles, grandfathered, groups });
    }
    let table = Table::of(&rows)
        .number("id", |row| row.principal.principal_id)
        .text("name", |row| escape_hidden(&row.principal.name))
        .text("suspended", |row| row.principal.suspended)
        .text("roles", |row| &row.roles)
        .text("tokens", |row| row.principal.tokens.iter().map(format_token).collect::<Vec<_>>().join("\n"))
        .text("grandfathered", |row| &row.grandfathered)
        .only_if(principals.iter().any(|it| !it.grandfathered_rights.is_empty()))
        .text("rate limits", |row| {
            row.principal.rate_limits.map(|limits| crate::client::audit::rate_limits(Some(limits)))
        })
        .only_if(principals.iter().any(|it| it.rate_limits.is_some()))
        .text("groups", |row| row.groups.join("\n"))
        .only_if(principals.iter().any(|it| it.person.is_some()));
    context.print(table).await
}

fn format_token(token: &api::Token) -> String {
    let kind = if token.parent_token_id.is_empty() { "" } else { "session " };
    let id = format!("{kind}{}", id_to_hex(&token.token_id));
    if token.expires_at == 0 { id } else { format!("{id} until {}", time(token.expires_at)) }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use crate::cli::Cli;

    #[test]
    fn the_id_of_a_token_to_revoke_does_not_replace_the_callers_token() {
        let arguments = ["counterfoil", "ctl", "--token", "cf_1_2", "access", "revoke-token", "1f"];
        let matches = Cli::command().try_get_matches_from(arguments).expect("valid arguments");
        let ctl = matches.subcommand_matches("ctl").expect("ctl");
        let revoke = ctl.subcommand_matches("access").and_then(|access| access.subcommand_matches("revoke-token"));
        let token_id = revoke.expect("revoke-token").get_one::<String>("token_id");
        assert_eq!(token_id.map(String::as_str), Some("1f"));
        assert_eq!(ctl.get_one::<String>("token").map(String::as_str), Some("cf_1_2"));
    }
}
