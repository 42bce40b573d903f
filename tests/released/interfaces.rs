//! The protobuf definitions, command-line options, configuration keys and alert names of every release still exist.

use clap::CommandFactory as _;
use counterfoil::cli::Cli;
use counterfoil::config::Config;
use counterfoil::core::rules::LEVEL_NEWEST;
use counterfoil::proto::schema;
use prost_reflect::{DescriptorPool, FieldDescriptor, MethodDescriptor};

use super::{Names, assert_none_removed, json_keys, pinned};

/// Separates a command from one of its required options in a pinned line. A released command may stop requiring an
/// option, but may not require a new one.
const REQUIRES: &str = " needs ";

/// Released defaults that now apply only to a new item, so that the parser no longer supplies them. The upgrade notes
/// describe the change.
const DEFAULTS_OF_NEW_ITEMS: [&str; 4] = [
    "ctl production item define --cost is 0 if left out",
    "ctl production item define --lead-days is 0 if left out",
    "ctl production item define --reorder-point is 0 if left out",
    "ctl production item define --safety-stock is 0 if left out",
];

fn field(field: &FieldDescriptor) -> String {
    let (message, name, number, kind) = (field.parent_message(), field.name(), field.number(), field.kind());
    let label = match field.containing_oneof() {
        _ if field.is_list() => "repeated ".to_owned(),
        Some(oneof) => format!("{} ", oneof.name()),
        None => String::new(),
    };
    format!("{}.{name} = {number} {label}{kind:?}", message.full_name())
}

fn call(method: &MethodDescriptor) -> String {
    let stream = |is_stream| if is_stream { "stream " } else { "" };
    let (takes, gives) = (stream(method.is_client_streaming()), stream(method.is_server_streaming()));
    let (input, output) = (method.input(), method.output());
    format!("{}({takes}{}) {gives}{}", method.full_name(), input.full_name(), output.full_name())
}

#[test]
fn messages_and_rpcs_keep_their_names_and_numbers() {
    let pool = DescriptorPool::decode(counterfoil::proto::FILE_DESCRIPTOR_SET).expect("descriptors");
    let fields = pool.all_messages().flat_map(|message| message.fields().collect::<Vec<_>>());
    let mut names: Names = fields.map(|of| field(&of)).collect();
    for kind in pool.all_enums() {
        names.extend(kind.values().map(|value| format!("{}.{} = {}", kind.full_name(), value.name(), value.number())));
    }
    names.extend(pool.services().flat_map(|service| service.methods().collect::<Vec<_>>()).map(|method| call(&method)));
    names.retain(|name| name.starts_with("counterfoil."));
    assert_none_removed("api.txt", &names);
}

/// Clients rely on these levels to refuse what an older node would skip.
#[test]
fn additions_to_released_messages_and_enums_state_their_level() {
    let releases = [
        include_str!("9098fec/api.txt"),
        include_str!("3854503/api.txt"),
        include_str!("86b1b5a/api.txt"),
        include_str!("f8ea26d5/api.txt"),
    ];
    assert_eq!(releases.len() as u32, LEVEL_NEWEST - 1);
    let level_of =
        |text: String| (1..).zip(releases).find(|(_, it)| it.contains(&text)).map_or(LEVEL_NEWEST, |it| it.0);
    let mut wrong = Vec::new();
    let mut check = |parent: &str, name: &str, stated: u32| {
        let level = level_of(format!("{parent}.{name} "));
        // An empty message appears only in its RPC.
        let parent_level = ['.', ')', '\n'].map(|end| level_of(format!("{parent}{end}"))).into_iter().min();
        if stated > level || (Some(level) > parent_level && stated != level) {
            wrong.push(format!("{parent}.{name} is of level {level}, not {stated}"));
        }
    };
    for message in schema::pool().all_messages().filter(|it| it.package_name() == schema::PACKAGE) {
        message.fields().for_each(|field| check(message.full_name(), field.name(), schema::since(&field)));
    }
    for kind in schema::pool().all_enums().filter(|it| it.package_name() == schema::PACKAGE) {
        kind.values().for_each(|value| check(kind.full_name(), value.name(), schema::value_since(&value)));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// Collects a command, its options with their values, and its subcommands under every name that they accept.
fn command(path: &str, command: &clap::Command, names: &mut Names) {
    names.insert(path.to_owned());
    let mut positions = 1..;
    for argument in command.get_arguments() {
        let name = match argument.get_long() {
            Some(long) => format!("--{long}"),
            None => format!("<{}>", positions.next().unwrap_or_default()),
        };
        if !argument.get_action().takes_values() {
            names.insert(format!("{path} {name}"));
            continue;
        }
        names.insert(format!("{path} {name} VALUE"));
        let defaults = argument.get_default_values().iter();
        names.extend(defaults.map(|value| format!("{path} {name} is {} if left out", value.display())));
        names.extend(argument.get_possible_values().iter().map(|value| format!("{path} {name} {}", value.get_name())));
        names.extend(argument.get_env().map(|variable| format!("{path} {name} ${}", variable.display())));
        if argument.is_required_set() {
            names.insert(format!("{path}{REQUIRES}{name}"));
        }
    }
    for below in command.get_subcommands() {
        for name in std::iter::once(below.get_name()).chain(below.get_all_aliases()) {
            self::command(format!("{path} {name}").trim(), below, names);
        }
    }
}

#[test]
fn commands_keep_their_options() {
    let mut names = Names::new();
    command("", &Cli::command(), &mut names);
    names.remove("");
    for (release, released) in pinned("command-line.txt", &names) {
        let must_remain = |line: &&String| !line.contains(REQUIRES) && !DEFAULTS_OF_NEW_ITEMS.contains(&line.as_str());
        let removed: Vec<&String> = released.difference(&names).filter(must_remain).collect();
        assert!(removed.is_empty(), "{release}: removed or changed: {removed:#?}");
        let is_released =
            |line: &&String| line.split_once(REQUIRES).is_some_and(|(command, _)| released.contains(command));
        let required: Vec<&String> = names.difference(&released).filter(is_released).collect();
        assert!(required.is_empty(), "{release}: newly required options: {required:#?}");
    }
}

#[test]
fn the_configuration_keeps_its_keys() {
    let table: toml::Table = Config::default().to_toml().parse().expect("TOML");
    let value = serde_json::to_value(table).expect("JSON");
    assert_none_removed("configuration.txt", &json_keys(&[value]));
}

/// `changes_to_toml` must omit sections that have only default values. `chaos --old-binary` passes its output to a
/// released build, which rejects unknown sections.
#[test]
fn a_configuration_of_changes_omits_unchanged_sections() {
    let mut config = Config::default();
    config.node.id = 7;
    assert_eq!(config.changes_to_toml(), "[node]\nid = 7\n");
}

#[test]
fn alerts_keep_their_names() {
    let rules = [
        include_str!("../../config/prometheus/archive.yml"),
        include_str!("../../config/prometheus/backup.yml"),
        include_str!("../../config/prometheus/certificates.yml"),
        include_str!("../../config/prometheus/cluster.yml"),
    ];
    let alerts = rules.iter().flat_map(|file| file.lines()).filter_map(|line| line.split_once("- alert: "));
    assert_none_removed("alerts.txt", &alerts.map(|(_, name)| name.to_owned()).collect());
}
