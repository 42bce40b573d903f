//! The protobuf definitions, command-line options, configuration keys and alert names of the last release still exist,
//! unless the changelog explains their removal.

use clap::CommandFactory as _;
use counterfoil::cli::Cli;
use counterfoil::config::Config;
use counterfoil::core::rules::LEVEL_NEWEST;
use counterfoil::proto::schema;
use prost_reflect::{DescriptorPool, FieldDescriptor, MethodDescriptor};

use super::{Names, assert_none_removed, changelog, json_keys, last_part, pinned, read};

/// Separates a command from one of its required options in a pinned line. A released command may stop requiring an
/// option, but may not require a new one.
const REQUIRES: &str = " needs ";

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
    assert_none_removed("api.txt", &names, last_part);
}

/// The server relies on these levels to refuse what a node of the last release would skip.
#[test]
fn additions_to_released_messages_and_enums_state_their_level() {
    let released = read("api.txt");
    let mut wrong = Vec::new();
    let mut check = |parent: &str, name: &str, number: i64, stated: u32| {
        // A field may have been renamed, so its number identifies it.
        let is_same = |line: &str| {
            let rest = line.strip_prefix(parent).and_then(|rest| rest.strip_prefix('.'));
            rest.is_some_and(|rest| rest.split(' ').nth(2) == Some(&number.to_string()))
        };
        let is_released = released.lines().any(is_same);
        // An empty message appears only in its RPC.
        let has_released_parent = ['.', ')', '\n'].iter().any(|end| released.contains(&format!("{parent}{end}")));
        if has_released_parent && is_released == (stated == LEVEL_NEWEST) {
            wrong.push(format!("{parent}.{name} states the level {stated}; released: {is_released}"));
        }
    };
    for message in schema::pool().all_messages().filter(|it| it.package_name() == schema::PACKAGE) {
        for field in message.fields() {
            check(message.full_name(), field.name(), field.number().into(), schema::since(&field));
        }
    }
    for kind in schema::pool().all_enums().filter(|it| it.package_name() == schema::PACKAGE) {
        for value in kind.values() {
            check(kind.full_name(), value.name(), value.number().into(), schema::value_since(&value));
        }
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
    let released = pinned("command-line.txt", &names);
    let removed = released.difference(&names).filter(|line| !line.contains(REQUIRES));
    let is_released = |line: &&String| line.split_once(REQUIRES).is_some_and(|(command, _)| released.contains(command));
    let newly_required = names.difference(&released).filter(is_released);
    let changes = removed.chain(newly_required).map(|line| (line.as_str(), changed_word(line, &names)));
    changelog::assert_mentions("command-line.txt", changes);
}

/// Returns the word of a pinned line that the changelog must mention: the first subcommand that no longer exists, or else
/// the option. A positional argument has no name, so its subcommand represents it.
fn changed_word<'a>(line: &'a str, current: &Names) -> &'a str {
    let mut path = String::new();
    let mut subcommand = line;
    for word in line.split(' ').filter(|word| *word != REQUIRES.trim()) {
        if word.starts_with('<') {
            break;
        }
        path = format!("{path} {word}").trim().to_owned();
        if !current.contains(&path) || word.starts_with("--") {
            return word;
        }
        subcommand = word;
    }
    subcommand
}

#[test]
fn a_changed_line_is_named_by_its_option_or_subcommand() {
    let current = Names::from(["ctl", "ctl order"].map(str::to_owned));
    for (line, word) in [
        ("ctl order --limit is 100 if left out", "--limit"),
        ("ctl order needs --side", "--side"),
        ("ctl order <1> VALUE", "order"),
        ("ctl order place --side buy", "place"),
    ] {
        assert_eq!(changed_word(line, &current), word);
    }
}

#[test]
fn the_configuration_keeps_its_keys() {
    let table: toml::Table = Config::default().to_toml().parse().expect("TOML");
    let value = serde_json::to_value(table).expect("JSON");
    assert_none_removed("configuration.txt", &json_keys(&[value]), last_part);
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
    assert_none_removed("alerts.txt", &alerts.map(|(_, name)| name.to_owned()).collect(), last_part);
}
