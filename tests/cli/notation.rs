//! Walks all subcommands and options, and checks that they share one notation. These tests need no cluster.

use clap::{Arg, Command, CommandFactory as _};
use counterfoil::cli::Cli;

/// The value names of numbers that count things.
const COUNTS: &str =
    "COUNT N ACCOUNTS BATCH BUCKETS CLIENTS COMMANDS DEPTH IN_FLIGHT LINES MARKETS MIB NODES ORDERS PEGS SCALE WRITERS";
/// The value names of numbers that identify something. So does every name that ends in `_ID`.
const IDS: &str = "ID NUMBER SEQUENCE BOM_VERSION CODE COMMAND CONSISTENCY FIRST HEX LAST NEW NODE OLD OPERATION ORDER PORT \
                   PURCHASE REPORT REQUEST SEED TIMELINE TRADE TRANSFER WORK_ORDER";
/// The value names of numbers without a dimension.
const FACTORS: &str = "EXPONENT SPEED";

/// Words that reveal a duration or a rate, in a value name or after "in" or "many" in a help text.
const UNITS: [&str; 9] =
    ["ms", "milliseconds", "seconds", "minutes", "hours", "days", "working days", "percent", "millionths"];
/// Text that is no number, duration, time or rate.
const WORD: &str = "xyz";

/// Returns a command and all commands below it, each with its path.
fn commands<'a>(path: &str, command: &'a Command) -> Vec<(String, &'a Command)> {
    let path = format!("{path} {}", command.get_name());
    let mut all: Vec<_> = command.get_subcommands().flat_map(|below| commands(&path, below)).collect();
    all.push((path, command));
    all
}

/// Returns the error that an option's parser gives for `text`, if any.
fn error_of(option: &Arg, text: &str) -> Option<String> {
    let probe = Command::new("probe").arg(Arg::new("value").value_parser(option.get_value_parser().clone()));
    probe.try_get_matches_from(["probe", "--", text]).err().map(|error| error.to_string())
}

fn accepts(option: &Arg, text: &str) -> bool {
    error_of(option, text).is_none()
}

fn is_classified(name: &str) -> bool {
    name.ends_with("_ID") || [COUNTS, IDS, FACTORS].iter().any(|names| names.split(' ').any(|known| known == name))
}

fn mentions_unit(option: &Arg, name: &str) -> bool {
    let help = option.get_help().map(ToString::to_string).unwrap_or_default();
    UNITS.iter().any(|unit| {
        name.eq_ignore_ascii_case(unit)
            || help.contains(&format!(" in {unit}"))
            || help.contains(&format!(" many {unit}"))
    })
}

/// Returns the rule that an option violates, if any.
fn violation(option: &Arg) -> Option<&'static str> {
    let name = option.get_value_names().map_or(option.get_id().as_str(), |names| names[0].as_str()).to_uppercase();
    let is_number = accepts(option, "2") || accepts(option, "0") || accepts(option, "1024");
    match (name.as_str(), error_of(option, WORD)) {
        ("DURATION" | "TIME" | "RATE", None) => Some("has no parser"),
        ("DURATION", Some(error)) => {
            // An option's range and precision exclude some of these.
            let has_units = ["30s", "1h", "30d"].iter().any(|text| accepts(option, text));
            (!has_units || !error.contains("expected a duration")).then_some("does not use the duration notation")
        }
        ("TIME", _) => (!accepts(option, "2027-01-31T17:00:00.5+01:00")).then_some("refuses RFC 3339"),
        ("RATE", _) => (!accepts(option, "0.1%") || !accepts(option, "10bp")).then_some("refuses 0.1% or 10bp"),
        (_, Some(_)) if accepts(option, "1%") => Some("is a rate, so its value name must be RATE"),
        (_, Some(_)) if !is_number => None,
        // A value with several parts, such as DATE=HOURS, is parsed later.
        (name, None) if name.contains(['=', '[']) => None,
        (name, _) if mentions_unit(option, name) => Some("has a unit, so it must be a DURATION or a RATE"),
        (name, Some(_)) if !is_classified(name) => Some("is numeric, but its value name is not classified"),
        _ => None,
    }
}

#[test]
fn every_duration_time_and_rate_uses_the_notation() {
    let mut violations = Vec::new();
    for (path, command) in commands("", &Cli::command()) {
        for option in command.get_arguments().filter(|option| option.get_action().takes_values()) {
            violations.extend(violation(option).map(|rule| format!("{path}: {} {rule}", option.get_id())));
        }
    }
    assert!(violations.is_empty(), "{violations:#?}");
}

#[test]
fn options_outside_the_notation_are_detected() {
    let integer = |name| Arg::new(name).value_parser(clap::value_parser!(u32));
    assert_eq!(violation(&integer("count")), None);
    for option in [
        integer("duration"),
        integer("time"),
        integer("rate"),
        integer("grace"),
        integer("number").help("Timeout in seconds"),
        Arg::new("duration"),
        Arg::new("hours"),
    ] {
        assert!(violation(&option).is_some(), "{}", option.get_id());
    }
}

#[test]
fn get_and_show_are_synonyms() {
    let mut count = 0;
    for (path, command) in commands("", &Cli::command()) {
        for (verb, synonym) in [("get", "show"), ("show", "get")] {
            let Some(rest) = command.get_name().strip_prefix(verb) else { continue };
            let alias = format!("{synonym}{rest}");
            assert!(command.get_all_aliases().any(|known| known == alias), "{path} has no alias {alias}");
            count += 1;
        }
    }
    assert!(count > 10, "found only {count} subcommands");
}

#[test]
fn the_help_of_ctl_mentions_no_level() {
    let program = Cli::command();
    for (path, command) in commands("", program.find_subcommand("ctl").expect("ctl")) {
        let help = command.clone().render_long_help().to_string().split_whitespace().collect::<Vec<_>>().join(" ");
        let is_about_upgrades = path.starts_with(" ctl cluster");
        assert!(!help.contains("API level") && !help.contains("--api-level"), "{path}: {help}");
        assert!(is_about_upgrades || !help.contains("feature level"), "{path}: {help}");
    }
}
