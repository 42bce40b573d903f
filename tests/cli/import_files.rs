//! The report that `production import` prints, and the options that settle ambiguous files.

use crate::support::dev::{Dev, free_ports};

#[test]
fn an_import_reports_how_it_read_a_file_and_names_the_options_that_it_requires() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let mut dev = Dev::start(dir.path(), free_ports());
    let path = dir.path().join("lamp.csv");
    let text = "Part,Gewinde,Many,Skip\nNut,M3,4,no\nNut,M4,2,no\nFuse,,1,yes\nWire,,some,no\nTotal,,7,\n";
    std::fs::write(&path, text).expect("a file");
    let path = path.to_str().expect("a UTF-8 path");
    let mut import = vec!["ctl", "--output", "json", "production", "import", "--plant", "WORKS"];
    import.extend(["--product", "LAMP", "--bom", path]);
    let (code, printed, error) = dev.run(&import);
    let mapping = format!("{path}.toml");
    let saved = [&import[..], &["--mapping", &mapping, "--skip-rows", "5"]].concat();
    for option in ["--columns quantity=Many", "--columns not-placed=Skip", "--skip-rows 5", "--similar-rows separate"] {
        assert!(code != 0 && printed.is_empty() && error.contains(option), "{option}: {error}");
        import.extend(option.split(' '));
    }
    import.extend(["--dry-run", "--save-mapping", &mapping]);
    assert_eq!(dev.run(&import).0, 0);
    assert!(!std::fs::read_to_string(&mapping).expect("the mapping").contains("skip-rows"));
    let (code, printed, report) = dev.run(&saved);
    assert_eq!(code, 0, "{report}");
    assert_eq!(serde_json::from_str::<serde_json::Value>(&printed).expect("only JSON")["assets_created"], 3);
    for remark in [
        "\"Many\" as quantity",
        "ignored columns: \"Gewinde\"",
        "lines 2-3: kept apart",
        "line 4: ignored: not placed",
        "line 5: ignored: --skip-rows",
        "line 6: ignored: total",
        "2 in the files, 2 in the ledger",
    ] {
        assert!(report.contains(remark), "{remark}: {report}");
    }
    let (_, bill, _) = dev.run(&["ctl", "production", "bom", "get", "LAMP", "--bom-version", "1"]);
    let lines: Vec<Vec<&str>> = bill.lines().map(|line| line.split_whitespace().collect()).collect();
    assert!(lines.contains(&vec!["Nut-M3", "4"]) && lines.contains(&vec!["Nut-M4", "2"]), "{bill}");
    dev.stop();
}
