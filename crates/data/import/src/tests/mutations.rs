//! A changed file gives the same import as the original, or an error that names the change.

use counterfoil_rng::Rng;

use super::{books, import, options};
use crate::map::options::Options;

const SEED: u64 = 7;
const ROUNDS: usize = 60;

type Grid = Vec<Vec<String>>;

struct Sample {
    header: &'static str,
    /// Returns a row, given its index and a random number.
    row: fn(usize, u64) -> String,
    /// The columns that the total row adds up.
    summed: &'static [usize],
    /// Returns what the file imports.
    read: fn(&[u8]) -> Result<String, String>,
}

const SAMPLES: [Sample; 3] = [
    Sample {
        header: "Part,Qty,Unit,Unit price,Total,Status,Populate,Scrap",
        row: |index, n| {
            format!(
                "Größe {index},{n},{},3,{},{},{},{}%",
                ["kg", "m"][index % 2],
                3 * n,
                ["Active", "Removed", "Active"][index % 3],
                ["yes", "yes", "no"][index % 3],
                n % 9
            )
        },
        summed: &[1, 4],
        read: |bytes| parts(&options(&[bytes], &[], Some("X"))),
    },
    Sample {
        header: "Part,On hand,Location,Lot,Expiry,Status",
        row: |index, n| {
            format!(
                "Öl {index},{n},{},L-{n},2030-01-1{index},{}",
                ["North", "South"][index % 2],
                ["OK", "Failed"][index % 2]
            )
        },
        summed: &[1],
        read: |bytes| parts(&options(&[], &[bytes], None)),
    },
    Sample {
        header: "Date,Debit account,Credit account,Amount,Currency,Status,Side",
        row: |index, n| {
            format!(
                "2024-01-1{index},café,bank,{n},EUR,{},{}",
                ["Posted", "Posted", "Draft"][index % 3],
                ["D", "C"][index % 2]
            )
        },
        summed: &[3],
        read: |bytes| books::read_with("", bytes, books::options()).map(|it| it.transactions.concat()),
    },
];

/// Describes the imported parts, without their line numbers.
fn parts(options: &Options) -> Result<String, String> {
    let mut catalogue = import(options).0?;
    for part in catalogue.parts.values_mut() {
        part.only_in_stock = None;
        part.stock.iter_mut().for_each(|holding| holding.line = 0);
    }
    catalogue.boms.values_mut().for_each(|recipe| recipe.rows.clear());
    Ok(format!("{catalogue:?}"))
}

fn generate(sample: &Sample, rng: &mut Rng) -> Grid {
    let split = |line: &str| line.split(',').map(str::to_owned).collect::<Vec<_>>();
    let rows: Grid =
        (0..rng.between(3, 9) as usize).map(|index| split(&(sample.row)(index, rng.between(2, 90)))).collect();
    let mut total = vec![String::new(); rows[0].len()];
    total[0] = "Total".to_owned();
    for &column in sample.summed {
        total[column] = rows.iter().map(|row| row[column].parse::<u64>().expect("a number")).sum::<u64>().to_string();
    }
    [vec![split(sample.header)], rows, vec![total]].concat()
}

fn join(grid: &Grid, separator: &str) -> String {
    grid.iter().map(|row| row.join(separator) + "\n").collect()
}

/// Calls `check` with random files and what they import.
fn for_random_files(check: impl Fn(&Sample, Grid, String, &mut Rng)) {
    let mut rng = Rng::new(SEED);
    for sample in SAMPLES.iter().cycle().take(ROUNDS * SAMPLES.len()) {
        let grid = generate(sample, &mut rng);
        let original = (sample.read)(join(&grid, ",").as_bytes()).expect("an ordinary file");
        check(sample, grid, original, &mut rng);
    }
}

#[test]
fn a_renamed_column_is_never_dropped_silently() {
    for_random_files(|sample, mut grid, original, rng| {
        let word: String = (0..7).map(|_| *rng.pick(&['z', 'q', 'o', 'v', 'a'])).collect();
        let column = rng.below(grid[0].len() as u64) as usize;
        grid[0][column].clone_from(&word);
        let text = join(&grid, ",");
        match (sample.read)(text.as_bytes()) {
            Ok(result) => assert_eq!(result, original, "{text}"),
            Err(error) => assert!(error.contains(&word), "{text}{error}"),
        }
    });
}

#[test]
fn a_changed_figure_is_found_by_its_total() {
    for_random_files(|sample, mut grid, _, rng| {
        let row = 1 + rng.below(grid.len() as u64 - 2) as usize;
        let column = *rng.pick(sample.summed);
        grid[row][column].push(*rng.pick(&['0', '1', '7']));
        let text = join(&grid, ",");
        let error = (sample.read)(text.as_bytes()).expect_err(&text);
        assert!(error.contains(&format!("line {}, {}", grid.len(), grid[0][column])), "{text}{error}");
    });
}

#[test]
fn separators_encodings_and_titles_change_nothing() {
    for_random_files(|sample, grid, original, rng| {
        let title = *rng.pick(&["", "Acme Ltd\n", "Report\nPrinted on Monday\n\n"]);
        let separator = *rng.pick(&[",", ";", "\t", "|"]);
        let line_end = *rng.pick(&["\n", "\r\n"]);
        let text = format!("{title}{}", join(&grid, separator)).replace('\n', line_end);
        let bytes = match rng.below(3) {
            0 => format!("\u{feff}{text}").into_bytes(),
            1 => format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
            _ => encoding_rs::WINDOWS_1252.encode(&text).0.into_owned(),
        };
        match (sample.read)(&bytes) {
            Ok(result) => assert_eq!(result, original, "{text}"),
            Err(error) => assert!(error.contains("--encoding"), "{text}{error}"),
        }
    });
}
