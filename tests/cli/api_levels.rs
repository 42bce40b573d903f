//! The declaration of an API level changes no meaning in `ctl`. A level with other meanings is refused.

use std::os::unix::fs::PermissionsExt as _;

use serde_json::Value;

use crate::support::dev::{Dev, free_ports};

fn start(directory: &tempfile::TempDir) -> Dev {
    Dev::start_with(&directory.path().join("data"), free_ports(), &["--nodes", "1"])
}

fn ctl(dev: &Dev, line: &str) -> Value {
    dev.ctl(&line.split(' ').collect::<Vec<_>>())
}

#[test]
fn the_option_overrides_the_variable_which_overrides_the_profile() {
    let directory = tempfile::tempdir().unwrap();
    let dev = start(&directory);
    ctl(&dev, "order place --account 1002 --market AAPL/USD --side sell --quantity 10 --limit 100");
    ctl(&dev, "order place --account 1001 --market AAPL/USD --side buy --quantity 10 --limit 100");
    let profiles = directory.path().join("counterfoil/profiles.toml");
    std::fs::create_dir(profiles.parent().unwrap()).unwrap();
    std::fs::write(&profiles, "[old]\napi_level = 3\n[new]\napi_level = 5\n").unwrap();
    std::fs::set_permissions(&profiles, std::fs::Permissions::from_mode(0o600)).unwrap();

    let (accepted, refused) = (None, Some("Before you upgrade to 0.5.0"));
    for (options, variable, error) in [
        ("", "", accepted),
        ("--profile new --fine-prices", "", accepted),
        ("--profile old", "5", accepted),
        ("--api-level 6", "5", accepted),
        ("--profile old", "", refused),
        ("--api-level 4", "5", refused),
        ("--profile new", "3", refused),
        ("--api-level 99", "", Some("--api-level")),
        ("", "three", Some("--api-level")),
    ] {
        let line = format!("ctl --output json position list --account 1001 {options}");
        let mut command = dev.command(&line.split_whitespace().collect::<Vec<_>>());
        let output =
            command.env("XDG_CONFIG_HOME", directory.path()).env("COUNTERFOIL_API_LEVEL", variable).output().unwrap();
        let case = format!("{options} {variable}: {output:?}");
        if let Some(error) = error {
            assert!(
                output.status.code() == Some(2) && String::from_utf8_lossy(&output.stderr).contains(error),
                "{case}"
            );
        } else {
            // The account has bought 10 shares, and was given 10,000 before.
            let json: Value = serde_json::from_slice(&output.stdout).expect(&case);
            assert_eq!(json["positions"][0]["quantity"], 10_010, "{case}");
        }
    }
}
