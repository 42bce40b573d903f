//! Rewrites request errors so that they name the command-line option instead of the API field.

use crate::cli::error::CliError;
use crate::client::{ClientError, Refusal};

/// Pairs of API field and option whose names differ.
const RENAMED: &[(&str, &str)] = &[
    ("limit_price", "limit"),
    ("worst_price", "worst"),
    ("stop_limit_price", "then-limit"),
    ("stop_worst_price", "then-worst"),
    ("stop_price", "stop"),
    ("trail_rate", "trail"),
    ("activation_price", "activation"),
    ("opening_auction_minutes", "opening-auction"),
    ("closing_auction_minutes", "closing-auction"),
    ("extension_seconds", "extension"),
    ("extensions_max", "extensions"),
    ("random_end_seconds", "random-end"),
    ("display_quantity", "display"),
    ("quote_budget", "budget"),
    ("pricing", "limit"),
    ("time_in_force", "tif"),
    ("expires_at", "expires-in"),
    ("self_trade_prevention", "stp"),
    ("include_ended", "all"),
    ("size", "limit"),
    ("token", "page-token"),
    ("from_sequence", "from"),
    ("difference", "by"),
    ("standard_cost", "cost"),
    ("output", "makes"),
    ("output_id", "output-location"),
    ("component_id", "line"),
    ("from_day", "from"),
    ("start_day", "start"),
    ("due_day", "due"),
    ("planning_day", "on"),
    ("on_day", "on"),
    ("bucket_count", "buckets"),
    ("pegs_max", "pegs"),
    ("version", "bom-version"),
    ("from_location_id", "location"),
    ("location_ids", "locations"),
    ("product_id", "asset"),
    ("item_id", "item"),
    ("stock_unit", "unit"),
    ("work_centre", "name"),
    ("effective_date", "date"),
    ("from_date", "from"),
    ("through_date", "through"),
    ("through_date", "date"),
    ("expires_after_seconds", "expires-after"),
    ("expires_after_seconds", "expires-in"),
    ("name_prefix", "prefix"),
    ("metadata_key", "metadata"),
    ("metadata_value", "metadata"),
];
/// Suffixes of field names that the corresponding options omit.
const ENDINGS: [&str; 6] = ["_account_id", "_location_id", "_asset_id", "_ids", "_id", "s"];

/// Replaces the API field names in an error with the corresponding options.
pub fn named(error: CliError, program: clap::Command) -> CliError {
    match error {
        CliError::Client(ClientError::Refused(refusal)) if !refusal.field.is_empty() => {
            let message = Invocation::by(program, std::env::args()).message(&refusal);
            CliError::Client(ClientError::Refused(Refusal { field: String::new(), message, ..refusal }))
        }
        error => error,
    }
}

/// The command-line arguments and the subcommand that they invoke.
struct Invocation {
    typed: Vec<String>,
    command: clap::Command,
}

impl Invocation {
    fn by(mut command: clap::Command, arguments: impl Iterator<Item = String>) -> Self {
        let typed: Vec<String> = arguments.collect();
        for argument in &typed {
            if let Some(next) = command.find_subcommand(argument).cloned() {
                command = next;
            }
        }
        Self { typed, command }
    }

    fn message(&self, refusal: &Refusal) -> String {
        let field = self.option_of(&refusal.field).unwrap_or_else(|| refusal.field.clone());
        let rest = refusal.message.strip_prefix(&refusal.field).unwrap_or(&refusal.message).trim_start();
        // The user did give the option, so its value was 0 or empty: protobuf does not distinguish those values from a
        // missing field.
        let rest = if rest == "is required" && self.is_typed(&field) { "must not be 0 or empty" } else { rest };
        let other_fields = rest.split(' ').map(|word| {
            let name = word.trim_matches(|letter: char| !letter.is_ascii_alphanumeric());
            let option = name.contains('_').then(|| self.option_of(name)).flatten();
            option.map_or_else(|| word.to_owned(), |option| word.replace(name, &option))
        });
        format!("{field} {}", other_fields.collect::<Vec<_>>().join(" "))
    }

    /// Returns the option or argument that sets a field. For a nested field without its own option, returns the option
    /// of the enclosing field.
    fn option_of(&self, field: &str) -> Option<String> {
        // A field named `key` belongs to a metadata entry. The option `--key` sets the command's `id`.
        field.rsplit('.').filter(|part| *part != "key").find_map(|part| {
            let part = part.split('[').next().unwrap_or_default();
            let renamed = RENAMED.iter().filter(|(name, _)| *name == part).map(|(_, option)| *option);
            let shortened = ENDINGS.iter().filter_map(|ending| part.strip_suffix(ending));
            let names = [part].into_iter().chain(renamed).chain(shortened);
            let options: Vec<String> = names.filter_map(|name| self.argument(&name.replace('_', "-"))).collect();
            // If two options set the same field, prefer the one on the command line.
            let typed = options.iter().find(|option| self.is_typed(option));
            typed.or(options.first()).cloned()
        })
    }

    /// Returns whether the option is on the command line. A positional argument always counts as present.
    fn is_typed(&self, option: &str) -> bool {
        self.typed.iter().any(|typed| typed.split('=').next() == Some(option))
            || option.bytes().all(|letter| letter.is_ascii_uppercase() || letter == b'_')
    }

    fn argument(&self, name: &str) -> Option<String> {
        let mut arguments = self.command.get_arguments();
        let found = arguments.find(|argument| match argument.get_long() {
            Some(long) => long == name,
            None => argument.get_id().as_str().replace('_', "-") == name,
        })?;
        Some(match found.get_long() {
            Some(long) => format!("--{long}"),
            None => found.get_id().as_str().to_ascii_uppercase(),
        })
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;
    use tonic::Code;

    use super::*;

    fn message_for(command: &str, field: &str, what: &str) -> String {
        let refusal = Refusal {
            code: Code::InvalidArgument,
            reason: "OUT_OF_RANGE".to_owned(),
            field: field.to_owned(),
            message: format!("{field} {what}"),
            leader: None,
        };
        Invocation::by(crate::cli::Cli::command(), command.split(' ').map(str::to_owned)).message(&refusal)
    }

    #[test]
    fn a_field_name_is_replaced_by_its_option() {
        for (command, field, option) in [
            ("order place", "command.new_order.expires_at", "--expires-at"),
            ("order place --expires-in 60", "command.new_order.expires_at", "--expires-in"),
            ("order place", "command.new_order.limit_price", "--limit"),
            ("order place", "command.buy_purchase.order.time_in_force", "--tif"),
            ("order place", "command.new_order.account_id", "--account"),
            ("order place", "command.new_order.expires_after_seconds", "--expires-in"),
            ("transfer create", "command.transfer.expires_after_seconds", "--expires-in"),
            ("order list", "page.token", "--page-token"),
            ("account create", "command.create_account.account_id", "--account-id"),
            ("account freeze", "command.set_account_state.account_id", "ACCOUNT"),
            ("transfer create", "command.transfer.debit_account_id", "--debit"),
            ("market create", "command.create_market.base_asset_id", "--base"),
            ("watch", "from_sequence", "--from"),
            ("asset get", "consistency.at_least_sequence", "--consistency"),
            ("production bom define", "command.define_bom.lines[2].quantity", "--line"),
            ("production bom define", "command.define_bom.by_products[0].quantity", "--by-product"),
            ("production plant define", "command.define_plant.location_ids", "--locations"),
            ("production plan add", "command.set_plan_lines.plan_id", "PLAN"),
            ("transaction create", "command.transaction.metadata[0].key", "--metadata"),
            ("transaction create", "command.transaction.legs[1].amount", "--leg"),
            ("inventory move", "command.move_stock.to_location_id", "--to"),
        ] {
            assert_eq!(message_for(&format!("counterfoil ctl {command}"), field, "is odd"), format!("{option} is odd"));
        }
    }

    #[test]
    fn an_explicit_zero_is_not_reported_as_missing() {
        let field = "command.create_account.account_id";
        let rendered = |line| message_for(line, field, "is required");
        assert_eq!(rendered("counterfoil ctl account create"), "--account-id is required");
        assert_eq!(rendered("counterfoil ctl account create --account-id 0"), "--account-id must not be 0 or empty");
    }

    #[test]
    fn fields_in_the_message_are_replaced_unless_unknown() {
        let create = "counterfoil ctl production work-order create";
        let rendered = message_for(create, "command.create_work_order.due_day", "must not be before start_day");
        assert_eq!(rendered, "--due must not be before --start");
        assert_eq!(message_for("counterfoil ctl asset list", "command.linked", "is odd"), "command.linked is odd");
    }
}
