//! The defaults of `ctl` at each API level, and the ways to declare one.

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
    std::fs::write(&profiles, "[old]\napi_level = 3\n[wrong]\napi_level = 1\n").unwrap();
    std::fs::set_permissions(&profiles, std::fs::Permissions::from_mode(0o600)).unwrap();

    // The account has bought 10 shares, and was given 10,000 before.
    let (by_market, by_asset) = (Ok(10), Ok(10_010));
    for (options, variable, expected) in [
        ("", "", by_asset),
        ("--profile old", "", by_market),
        ("--profile old", "5", by_asset),
        ("--api-level 3", "5", by_market),
        ("", "3", by_market),
        ("--api-level 6", "", Err(2)),
        ("", "three", Err(2)),
        ("--profile wrong", "", Err(2)),
    ] {
        let line = format!("ctl --output json position list --account 1001 {options}");
        let mut command = dev.command(&line.split_whitespace().collect::<Vec<_>>());
        let output =
            command.env("XDG_CONFIG_HOME", directory.path()).env("COUNTERFOIL_API_LEVEL", variable).output().unwrap();
        let json = serde_json::from_slice::<Value>(&output.stdout).map_err(|_| output.status.code().unwrap());
        let quantity = json.map(|json| json["positions"][0]["quantity"].as_u64().unwrap());
        assert_eq!(quantity, expected, "{options} {variable}: {output:?}");
    }
}

#[test]
fn level_3_removes_an_omitted_band() {
    let directory = tempfile::tempdir().unwrap();
    let dev = start(&directory);
    for (level, dynamic_band) in [(3, 0), (4, 20_000), (5, 20_000)] {
        ctl(&dev, "market bands AAPL/USD --static 20% --dynamic 2%");
        ctl(&dev, &format!("--api-level {level} market bands AAPL/USD --static 10%"));
        let bands = &ctl(&dev, "market get AAPL/USD")["market"]["bands"];
        assert_eq!((&bands["static_band"], &bands["dynamic_band"]), (&100_000.into(), &dynamic_band.into()), "{level}");
    }
}

#[test]
fn level_3_imports_and_reports_as_version_0_2_0_did() {
    let directory = tempfile::tempdir().unwrap();
    let dev = start(&directory);
    let stock = directory.path().join("stock.csv");
    let table =
        "Part,Quantity,Unit price,Factor,Supplier,Lead time\nRelay,4,2.50,7,Acme,2 weeks\nDiode,8,0.25,3,Acme,1 week\n";
    std::fs::write(&stock, table).unwrap();
    let import = format!("production import --plant WORKS --unknown-suppliers add --stock {}", stock.display());
    let (code, _, error) = dev.run(&format!("ctl {import}").split(' ').collect::<Vec<_>>());
    assert!(code != 0 && error.contains("--ignore-columns Factor"), "{error}");
    let (code, _, notes) = dev.run(&format!("ctl --api-level 3 {import}").split(' ').collect::<Vec<_>>());
    assert!(code == 0 && notes.contains(r#"column "Factor" is not read"#), "{notes}");
    let item = ctl(&dev, "production item get Relay").to_string();
    assert!(item.contains(r#""lead_days":10"#), "{item}");

    for (level, has_stock_value) in [(3, false), (4, true)] {
        let report = ctl(&dev, &format!("--api-level {level} report trial-balance")).to_string();
        assert_eq!(report.contains(":inventory"), has_stock_value, "{report}");
    }
}
