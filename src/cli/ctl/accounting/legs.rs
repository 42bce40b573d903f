//! The options that add a leg, and the amounts that later commands give for a transaction's legs.

use clap::{Arg, ArgAction, ArgGroup, ArgMatches, Command};

use crate::cli::ctl::base::values::parse;
use crate::cli::ctl::base::{Account, CliError, Context};
use crate::client::{amounts, api};

const LEG: &str = "leg";
const LEG_UP_TO: &str = "leg-up-to";
const LEG_FROM_PROCEEDS: &str = "leg-from-proceeds";
const OPTIONS: [&str; 3] = [LEG, LEG_UP_TO, LEG_FROM_PROCEEDS];
/// The amount of a leg that takes what the previous leg did not move.
const REST: &str = "rest";
const VALUE_NAMES: [&str; 4] = ["FROM", "TO", "AMOUNT", "ASSET"];

/// The legs of a new transaction, in command-line order. A derived parser would lose the order between the options.
#[derive(Debug)]
pub struct Legs(Vec<LegText>);

#[derive(Debug)]
struct LegText {
    /// The values that `VALUE_NAMES` lists.
    values: [String; 4],
    option: &'static str,
}

impl clap::Args for Legs {
    fn augment_args(command: Command) -> Command {
        let option = |name| Arg::new(name).long(name).num_args(4).value_names(VALUE_NAMES).action(ArgAction::Append);
        let leg = "Move AMOUNT of ASSET from the account FROM (debit) to the account TO (credit); legs apply in \
                   command-line order. After --leg-up-to, the AMOUNT \"rest\" is what that leg did not move (repeatable)";
        let up_to = "Like --leg, but move only as much of AMOUNT as FROM has available, not counting its credit \
                     limit (repeatable)";
        let from_proceeds = "Like --leg, but a hold reserves nothing for it, because earlier legs pay FROM; for \
                             example, a fee that the payee pays (repeatable)";
        let group = ArgGroup::new("legs").args(OPTIONS).required(true).multiple(true);
        let helps = OPTIONS.into_iter().zip([leg, up_to, from_proceeds]);
        command.args(helps.map(|(name, help)| option(name).help(help))).group(group)
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl clap::FromArgMatches for Legs {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let mut legs = Vec::new();
        for name in OPTIONS {
            let values: Vec<String> = matches.get_many(name).into_iter().flatten().cloned().collect();
            let positions = matches.indices_of(name).into_iter().flatten().step_by(VALUE_NAMES.len());
            let leg = |values: &[String; 4]| LegText { values: values.clone(), option: name };
            legs.extend(positions.zip(values.as_chunks().0.iter().map(leg)));
        }
        legs.sort_by_key(|(position, _)| *position);
        Ok(Self(legs.into_iter().map(|(_, leg)| leg).collect()))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|legs| *self = legs)
    }
}

impl Legs {
    /// Converts the legs to the API's form. Names are sent as they are, and the ledger resolves them.
    pub async fn read(&self, context: &mut Context) -> Result<Vec<api::Leg>, CliError> {
        let mut legs = Vec::new();
        for LegText { values: [from, to, amount, asset], option: name } in &self.0 {
            let option = match *name {
                LEG_UP_TO => "--leg-up-to",
                LEG_FROM_PROCEEDS => "--leg-from-proceeds",
                _ => "--leg",
            };
            let account = |text: &str| match text.parse() {
                Ok(Account::Number(number)) => Ok((String::new(), number)),
                Ok(Account::Name(name)) => Ok((name, 0)),
                Err(reason) => Err(CliError::usage(option, format!("{text:?}: {reason}"))),
            };
            let ((debit_account, debit_account_id), (credit_account, credit_account_id)) =
                (account(from)?, account(to)?);
            let asset = context.names.asset(asset).await?;
            legs.push(api::Leg {
                debit_account,
                debit_account_id,
                credit_account,
                credit_account_id,
                asset_id: asset.asset_id,
                amount: if amount == REST { 0 } else { parse(option, amount, asset.scale)? },
                up_to: *name == LEG_UP_TO,
                takes_rest: amount == REST,
                from_proceeds: *name == LEG_FROM_PROCEEDS,
            });
        }
        Ok(legs)
    }
}

/// Parses one amount for each leg of `transaction`, in that leg's asset. The result depends only on the legs' assets,
/// which never change, so a retry sends the same amounts.
pub async fn read_amounts(
    context: &mut Context,
    transaction: &api::TransactionDetails,
    texts: &[String],
) -> Result<Vec<u64>, CliError> {
    const OPTION: &str = "AMOUNT";
    let usage = |reason| Err(CliError::usage(OPTION, reason));
    if transaction.state() == api::TransactionState::Rejected {
        return usage("the transaction was rejected, so it has no legs".to_owned());
    }
    if !transaction.legs_hidden && texts.len() != transaction.legs.len() {
        let (legs, given) = (transaction.legs.len(), texts.len());
        return usage(format!("give one amount for each leg, or none: expected {legs}, but got {given}"));
    }
    let (mut numbers, mut legs) = (Vec::new(), transaction.legs.iter().peekable());
    for (number, text) in (1..).zip(texts) {
        numbers.push(match legs.next_if(|leg| leg.leg == number) {
            Some(leg) => parse(OPTION, text, context.names.asset_by_id(leg.asset_id).await?.scale)?,
            None if amounts::parse(text, 0) == Ok(0) => 0,
            None => return usage(format!("you have no permission to read leg {number}, so its amount must be 0")),
        });
    }
    Ok(numbers)
}
