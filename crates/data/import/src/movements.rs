//! Stops the import of a stock list that records movements, or the balances of several days. Adding up its rows would
//! not give the stock.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use crate::columns::Columns;
use crate::error::FileError;
use crate::evidence::Values;
use crate::header::Header;
use crate::headings::{Field, IDENTITY, Kind};
use crate::layout::Sheet;
use crate::report;
use crate::table::Row;
use crate::vocabulary::OTHER_DATES;
use crate::words::{self, Words, mentions, set};

/// The maximum number of ignored columns that are tried as the incoming or outgoing quantity of a running balance.
const TERMS_MAX: usize = 12;
/// The maximum number of pairs of rows that are examined to detect a running balance.
const PAIRS_MAX: usize = 200;
/// The length of the longest list of lines that an error message suggests.
const LINES_BYTES_MAX: usize = 300;

/// The kind of quantity in a column or a row of a list of stock movements.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flow {
    Opening,
    In,
    Out,
}

static FLOWS: LazyLock<[(Flow, Words); 3]> = LazyLock::new(|| {
    let opening = || set("opening beginning initial starting anfangsbestand inicial iniziale awal 期初 期初库存");
    let inward = || {
        set("in inward inwards inbound received receipt receipts receive purchase purchases purchased added restock \
             eingang eingänge zugang zugänge wareneingang einlagerung entrée entrées achat achats entrada entradas \
             ingreso ingresos compra compras carico entrate masuk приход 入库 进货 收入 入庫 입고")
    };
    let outward = || {
        set(
            "out outward outwards outbound issued issue issues sale sales sold used consumed shipped dispatched removed \
             ausgang ausgänge abgang abgänge warenausgang entnahme auslagerung sortie sorties vente ventes salida \
             salidas egreso egresos venta ventas saída saídas venda vendas scarico uscite keluar расход 出库 销售 发出 \
             出庫 출고",
        )
    };
    [(Flow::Opening, Words::new(opening)), (Flow::In, Words::new(inward)), (Flow::Out, Words::new(outward))]
});
/// Words that can accompany those in [`FLOWS`].
static NEUTRAL: Words = LazyLock::new(|| {
    set("qty quantity units pcs total stock inventory balance goods menge quantité qté cantidad quantidade existencia \
         existencias inventario estoque saldo stok jumlah barang")
});
/// Keywords of a column that gives the time of a row.
static PERIODS: Words = LazyLock::new(|| {
    set("date day week month period timestamp snapshot datum stichtag woche monat jour semaine mois fecha semana mes \
         data tanggal дата 日期 时间 月份 日付")
});
/// The keywords in [`OTHER_DATES`] that date a balance, rather than the goods.
static COUNT_DATES: Words = LazyLock::new(|| set("count counted stocktake posting inventur 盘点"));

/// Returns the role that a heading or a cell names, such as `Qty in`, `Sold` or `本期出库数量`.
pub fn flow(text: &str) -> Option<Flow> {
    if words::folded(text).contains("instock") {
        return None;
    }
    let rest: String = words::words(text).filter(|word| !NEUTRAL.contains(word)).collect();
    let rest = rest.trim_start_matches(['本', '月']).trim_end_matches(['数', '量']);
    let is_named = |known: &Words| known.contains(rest) || known.contains(rest.trim_start_matches('期'));
    FLOWS.iter().find(|(_, known)| is_named(known)).map(|(flow, _)| *flow)
}

/// Returns the columns of incoming and outgoing quantities, if a stock list has both.
pub fn flows(header: &Header, kind: Kind) -> Option<[usize; 2]> {
    let find = |wanted| header.names.iter().position(|name| flow(name) == Some(wanted));
    (kind == Kind::Stock).then(|| Some([find(Flow::In)?, find(Flow::Out)?])).flatten()
}

/// Returns whether a column holds the opening, incoming or outgoing quantity, in a stock list that has both an incoming
/// and an outgoing column.
pub fn is_term(header: &Header, kind: Kind, column: usize) -> bool {
    flow(&header.name(column)).is_some() && flows(header, kind).is_some()
}

/// Returns the error for a list of movements. `evidence` completes the sentence.
pub fn error(evidence: &str, remedy: &str) -> FileError {
    FileError::Layout(format!(
        "is a list of stock movements, not of stock on hand: {evidence}. Import a list with the current balance of \
         each part{remedy}"
    ))
}

/// Reads a cell as a number for comparisons only. An empty cell is 0.
fn amount(row: &Row, column: usize) -> Option<f64> {
    let text = &row.cell(column).text;
    if words::is_placeholder(text) { Some(0.0) } else { text.replace(',', ".").parse().ok() }
}

/// Returns whether `end` is `start` plus the incoming and less the outgoing quantity in a row.
fn adds_up(start: Option<f64>, row: &Row, [inward, outward]: [usize; 2], end: Option<f64>) -> bool {
    let rest = || Some(start? + amount(row, inward)? - amount(row, outward)?.abs() - end?);
    rest().is_some_and(|rest| rest.abs() < 1e-6)
}

/// Checks the typical rows of a table.
pub fn check(columns: &Columns, rows: &[&Row], sheet: &Sheet<'_>) -> Result<(), FileError> {
    let Some(quantity) = columns.column(Field::Quantity).filter(|_| columns.kind == Kind::Stock) else { return Ok(()) };
    let list = StockList { columns, rows, quantity };
    list.check_directions()?;
    list.check_closing_balance()?;
    if columns.has_any(IDENTITY) { list.check_repeated_parts(sheet) } else { Ok(()) }
}

struct StockList<'a> {
    columns: &'a Columns,
    rows: &'a [&'a Row],
    quantity: usize,
}

impl<'a> StockList<'a> {
    fn values(&self, column: usize) -> Values<'a> {
        Values { rows: self.rows, column }
    }

    fn name(&self, column: usize) -> String {
        self.columns.header.name(column)
    }

    /// Fails if a column marks some rows as incoming and others as outgoing.
    fn check_directions(&self) -> Result<(), FileError> {
        for column in self.columns.ignored.iter().copied().chain(self.columns.columns(Field::Variant)) {
            let moves = |row: &&&Row| amount(row, self.quantity) != Some(0.0);
            let find = |wanted| self.rows.iter().filter(moves).find(|row| flow(&row.cell(column).text) == Some(wanted));
            if self.values(column).most(|cell| flow(&cell.text).is_some())
                && let (Some(inward), Some(outward)) = (find(Flow::In), find(Flow::Out))
            {
                let (name, inward, outward) =
                    (self.name(column), &inward.cell(column).text, &outward.cell(column).text);
                return Err(error(
                    &format!("column {name:?} marks rows as {inward:?} and {outward:?} (incoming and outgoing)"),
                    "",
                ));
            }
        }
        Ok(())
    }

    /// Fails if the quantity is the opening balance of another column.
    fn check_closing_balance(&self) -> Result<(), FileError> {
        let (columns, header) = (self.columns, &self.columns.header);
        let Some(terms) = flows(header, columns.kind).filter(|_| !columns.is_chosen(Field::Quantity)) else {
            return Ok(());
        };
        let is_closing = |column: &&usize| {
            let is_sum = |row: &&&Row| adds_up(amount(row, self.quantity), row, terms, amount(row, **column));
            let moved = || self.rows.iter().filter(|row| amount(row, self.quantity) != amount(row, **column));
            !self.values(**column).is_empty() && moved().filter(is_sum).count() * 2 > moved().count()
        };
        let Some(&closing) = columns.ignored.iter().filter(|it| !terms.contains(it)).find(is_closing) else {
            return Ok(());
        };
        let (opening, option) = (self.name(self.quantity), header.assign_option(Field::Quantity, closing));
        let closing = self.name(closing);
        Err(FileError::Layout(format!(
            "has the opening balance in {opening:?} and the closing balance in {closing:?}: specify {option}"
        )))
    }

    /// Returns each row with the previous row of the same part, location and lot.
    fn successions(&self) -> Vec<[&'a Row; 2]> {
        let others = [Field::Variant, Field::Footprint, Field::Location, Field::Lot, Field::Expiry];
        // In a movement log, the description may differ in each row. It therefore identifies the part only if there is
        // no name or part number column.
        let is_named = self.columns.has_any(&[Field::Name, Field::Number]);
        let fields = IDENTITY.iter().chain(&others).filter(|field| **field != Field::Description || !is_named);
        let identifying: Vec<usize> = fields.flat_map(|field| self.columns.columns(*field)).collect();
        let mut last: BTreeMap<Vec<&str>, &Row> = BTreeMap::new();
        let pair = |row: &&'a Row| {
            let key = identifying.iter().map(|column| row.cell(*column).text.as_str()).collect();
            Some([last.insert(key, row)?, *row])
        };
        self.rows.iter().filter_map(pair).collect()
    }

    /// Returns whether the quantity is a running balance: most of its changes between a part's rows equal an incoming
    /// column minus an outgoing column. Either of these columns may be absent.
    fn is_running_balance(&self, pairs: &[[&Row; 2]]) -> bool {
        /// A column that no row has, so that its amount is 0.
        const NONE: usize = usize::MAX;
        let balance = |row: &Row| amount(row, self.quantity);
        let changes: Vec<_> =
            pairs.iter().filter(|[one, next]| balance(one) != balance(next)).take(PAIRS_MAX).collect();
        let holds = |terms: [usize; 2]| {
            let count = changes.iter().filter(|[one, next]| adds_up(balance(one), next, terms, balance(next))).count();
            count * 2 > changes.len() && (count > 2 || flows(&self.columns.header, Kind::Stock) == Some(terms))
        };
        let is_numeric = |column: &usize| self.values(*column).most(crate::evidence::is_number);
        let terms: Vec<usize> =
            self.columns.ignored.iter().copied().filter(is_numeric).take(TERMS_MAX).chain([NONE]).collect();
        terms.iter().any(|inward| terms.iter().any(|outward| holds([*inward, *outward])))
    }

    fn is_period(&self, column: usize) -> bool {
        let name = self.name(column);
        let is_of_goods = mentions(&name, &OTHER_DATES) && !mentions(&name, &COUNT_DATES)
            || crate::unknown_columns::hint(&name, Kind::Stock) == Some(Field::Expiry);
        PERIODS.contains(&words::folded(&name))
            || mentions(&name, &PERIODS) && !is_of_goods && self.values(column).are_dates()
    }

    /// Fails if several rows of a part are its balances at different times.
    fn check_repeated_parts(&self, sheet: &Sheet<'_>) -> Result<(), FileError> {
        let (header, pairs) = (&self.columns.header, self.successions());
        if pairs.is_empty() {
            return Ok(());
        }
        if self.is_running_balance(&pairs) {
            let mut earlier: Vec<usize> = pairs.iter().map(|[one, _]| one.line).collect();
            earlier.sort_unstable();
            let lines = Some(report::ranges(&earlier)).filter(|lines| lines.len() <= LINES_BYTES_MAX);
            let skip =
                |lines: String| format!(", or keep only the last rows with {}", sheet.option("--skip-rows", &lines));
            let evidence = format!("{:?} is a running balance", self.name(self.quantity));
            return Err(error(&evidence, &lines.map(skip).unwrap_or_default()));
        }
        for column in self.columns.ignored.iter().copied().filter(|column| self.is_period(*column)) {
            let differ = |[one, next]: &&[&Row; 2]| one.cell(column).text != next.cell(column).text;
            let Some([one, next]) = pairs.iter().find(differ) else { continue };
            let (name, one, next) = (self.name(column), one.line, next.line);
            let evidence = format!("lines {one} and {next} list the same part but differ in {name:?}");
            if flows(header, Kind::Stock).is_some() {
                return Err(error(&evidence, ""));
            }
            return Err(FileError::Layout(format!(
                "may list the stock of several days: {evidence}. Keep only the latest row of each part. If the rows \
                 are separate deliveries that are all in stock, specify {} to add them up",
                header.ignore_option(column)
            )));
        }
        Ok(())
    }
}
