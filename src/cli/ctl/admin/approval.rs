//! `ctl approval`: the approval policy, and the requests that wait for a second principal.

use crate::cli::ctl::base::{CliError, Context, Key, PageArgs, print, values, warn};
use crate::cli::table::{Table, list, time};
use crate::client::api;
use crate::client::api::command::Body;
use crate::client::audit::{Labels, approval_kinds, request_lifetime, requested_action};
use crate::client::format::{duration, escape_hidden};
use crate::client::notation::{self, TimeUnit};
use crate::core::command::ApprovalPolicy;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// List the requests that wait for approval, with what each would do
    List(PageArgs),
    /// Approve another principal's request, which executes its command
    Approve(Decide),
    /// Decline a request, or withdraw your own
    Decline(Decide),
    /// Show which commands require approval
    Policy,
    /// Add to the policy; an omitted setting stays as it is. Changes of access always require approval, and a second
    /// administrator must approve this one
    Require(Require),
    /// Disable approvals. A second administrator must approve this
    Disable(Key),
}

#[derive(Debug, clap::Args)]
pub struct Decide {
    /// Number of the request, as shown by `ctl approval list`
    #[arg(value_name = "REQUEST")]
    request: u64,
    /// Remark for the audit trail
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    comment: String,
    #[command(flatten)]
    key: Key,
}

#[derive(Debug, clap::Args)]
pub struct Require {
    /// Require approval for transactions and reversals with --force or --allow-deficit
    #[arg(long)]
    forced_postings: bool,
    /// Require approval for cancelling and correcting settled trades
    #[arg(long)]
    trade_corrections: bool,
    /// Require approval for credit limits, and for new accounts and types that can go below zero
    #[arg(long)]
    credit_limits: bool,
    /// Require approval for payments above an amount, such as USD=10000 (repeatable)
    #[arg(long, value_name = "ASSET=AMOUNT", value_parser = threshold)]
    payments_above: Vec<(String, String)>,
    /// Exempt this principal, such as a payment service, from --payments-above (repeatable)
    #[arg(long, value_name = "NAME")]
    automated_payer: Vec<String>,
    /// Lifetime of a request, such as 8h or 7d; a bare number is in seconds [default: unchanged; initially 24h]
    #[arg(long, value_name = "DURATION")]
    #[arg(value_parser = notation::within(TimeUnit::Seconds, 1..=ApprovalPolicy::LIFETIME_MAX))]
    expires_in: Option<u32>,
    /// Replace the whole policy: remove every kind, threshold and exemption that is omitted
    #[arg(long)]
    reset_omitted: bool,
    #[command(flatten)]
    key: Key,
}

fn threshold(text: &str) -> Result<(String, String), &'static str> {
    let (asset, amount) = text.rsplit_once('=').ok_or("expected ASSET=AMOUNT, such as USD=10000")?;
    Ok((asset.to_owned(), amount.to_owned()))
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::List(page) => {
            context.list_pages(api::ListApprovalRequestsRequest::default(), &page, print_requests).await
        }
        Verb::Approve(args) => decide(context, args, api::Decision::Approve).await,
        Verb::Decline(args) => decide(context, args, api::Decision::Decline).await,
        Verb::Policy => show_policy(context).await,
        Verb::Require(args) => require(context, args).await,
        Verb::Disable(key) => context.execute(key, set_policy(api::ApprovalPolicy::default())).await,
    }
}

fn set_policy(policy: api::ApprovalPolicy) -> Body {
    Body::SetApprovalPolicy(api::SetApprovalPolicy { policy: Some(policy) })
}

async fn require(context: &mut Context, args: Require) -> Result<(), CliError> {
    let mut policy = if args.reset_omitted {
        api::ApprovalPolicy::default()
    } else if let Some(first) = policy_of_first_attempt(context, &args.key).await? {
        first
    } else {
        refuse_while_a_policy_waits(context).await?;
        stored_policy(context).await?
    };
    policy.access_changes = true;
    policy.forced_postings |= args.forced_postings;
    policy.trade_corrections |= args.trade_corrections;
    policy.credit_limits |= args.credit_limits;
    policy.lifetime_seconds = args.expires_in.unwrap_or(policy.lifetime_seconds);

    let mut thresholds = Vec::new();
    for (asset, amount) in &args.payments_above {
        let asset = context.names.asset(asset).await?;
        let amount = values::parse("--payments-above", amount, asset.scale)?;
        thresholds.push(api::PaymentThreshold { asset_id: asset.asset_id, amount });
    }
    policy.payment_thresholds.retain(|kept| thresholds.iter().all(|new| new.asset_id != kept.asset_id));
    policy.payment_thresholds.extend(thresholds);
    for payer in args.automated_payer {
        if !policy.automated_payers.contains(&payer) {
            policy.automated_payers.push(payer);
        }
    }
    context.execute(args.key, set_policy(policy)).await
}

/// Refuses to add to a policy that a waiting request would replace. Each request has a whole policy, so the one that is
/// approved last would undo the other.
async fn refuse_while_a_policy_waits(context: &Context) -> Result<(), CliError> {
    let sets_policy = |request: &&api::ApprovalRequest| {
        matches!(request.command, Some(api::Command { body: Some(Body::SetApprovalPolicy(_)), .. }))
    };
    let requests = context.client.list(api::ListApprovalRequestsRequest::default()).await?;
    let Some(waiting) = requests.iter().find(sets_policy) else { return Ok(()) };
    let id = waiting.request_id;
    Err(CliError::failed(format!("request {id} already changes the policy: approve or decline it first")))
}

/// Returns the policy that a command with this key has requested. A retry must keep the same settings, even if the stored
/// policy has changed since.
async fn policy_of_first_attempt(context: &Context, key: &Key) -> Result<Option<api::ApprovalPolicy>, CliError> {
    let Some(id) = key.id() else { return Ok(None) };
    let result = context.client.find_command_result(api::CommandScope::Admin, 0, id).await?;
    let Some(position) = result.and_then(|result| result.position) else { return Ok(None) };
    let events = context.client.record_events(position.sequence).await?;
    Ok(events.into_iter().find_map(|event| match event.body? {
        api::event::Body::ApprovalPolicySet(set) => set.policy,
        api::event::Body::ApprovalRequested(request) => match request.command?.body? {
            Body::SetApprovalPolicy(set) => set.policy,
            _ => None,
        },
        _ => None,
    }))
}

async fn decide(context: &mut Context, args: Decide, decision: api::Decision) -> Result<(), CliError> {
    if !context.prints_json()
        && let Some((request, mut labels)) = context.client.find_request(args.request).await?
    {
        let action = labels.load(&context.client, |labels| requested_action(&request, labels)).await;
        warn(&escape_hidden(&format!("request {} of {}: {action}", args.request, request.requester)));
    }
    let decide = api::DecideRequest { request_id: args.request, decision: decision.into(), comment: args.comment };
    context.execute(args.key, Body::DecideRequest(decide)).await
}

async fn print_requests(context: &mut Context, response: &api::ListApprovalRequestsResponse) -> Result<(), CliError> {
    let mut labels = Labels::default();
    labels.add_request_principals(response);
    let describe = |labels: &Labels| response.requests.iter().map(|it| (it, requested_action(it, labels))).collect();
    let rows: Vec<_> = labels.load(&context.client, describe).await;
    let table = Table::of(&rows)
        .number("request", |(request, _)| request.request_id)
        .text("requester", |(request, _)| escape_hidden(&request.requester))
        .text("expires", |(request, _)| time(request.expires_at))
        .text("action", |(_, action)| escape_hidden(action));
    context.print(table).await
}

async fn stored_policy(context: &Context) -> Result<api::ApprovalPolicy, CliError> {
    let page = Some(api::Page { size: 1, ..api::Page::default() });
    let response = context.client.list_approval_requests(api::ListApprovalRequestsRequest { page }).await?;
    Ok(response.policy.unwrap_or_default())
}

async fn show_policy(context: &Context) -> Result<(), CliError> {
    let policy = stored_policy(context).await?;
    if context.printed_json(&policy)? {
        return Ok(());
    }
    let kinds = Labels::default().load(&context.client, |labels| approval_kinds(&policy, labels)).await;
    if kinds.is_empty() {
        return print("no command requires approval");
    }
    print(&list([
        ("requires approval", kinds.join("\n")),
        ("requests expire after", duration(request_lifetime(&policy))),
    ]))
}
