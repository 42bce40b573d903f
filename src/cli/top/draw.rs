//! Renders the dashboard: health findings first, then nodes, charts and markets.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier, Style};
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget as _;

use super::picture::{Market, Node, Picture};
use crate::cli::table::time;
use crate::client::format::{bytes, duration, escape_hidden, grouped};
use crate::client::health::{Finding, Severity};
use crate::client::load::LoadSample;

/// The minimum terminal width at which the optional columns are shown.
const WIDE: u16 = 116;

/// The minimum terminal width at which a node's commit and highest feature level are also shown.
const VERY_WIDE: u16 = 140;

/// The length of an abbreviated commit id.
const COMMIT_WIDTH: u16 = 7;

/// The maximum width of a column.
const CELL_MAX: u16 = 40;

/// The maximum number of lines for health findings. If there are more findings, the last line counts the rest.
const FINDINGS_MAX: usize = 6;

/// The number of lines that the charts occupy (`CHARTS_HEIGHT`), and that must remain below them for markets and key
/// bindings (`BELOW_CHARTS_MIN`).
const CHARTS_HEIGHT: u16 = 5;
const BELOW_CHARTS_MIN: u16 = 5;

/// The width of the label to the left of a chart, and of the peak value to its right.
const CHART_MARGIN: u16 = 11;

const BARS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

const DIM: Style = Style::new().add_modifier(Modifier::DIM);
const BOLD: Style = Style::new().add_modifier(Modifier::BOLD);

struct Column {
    heading: &'static str,
    width: u16,
    /// Whether the column holds numbers, which are right-aligned.
    is_number: bool,
    /// The minimum terminal width at which the column is shown.
    shown_from: u16,
}

const fn text(heading: &'static str, width: u16) -> Column {
    Column { heading, width, is_number: false, shown_from: 0 }
}

const fn number(heading: &'static str, width: u16) -> Column {
    Column { heading, width, is_number: true, shown_from: 0 }
}

const fn extra(column: Column) -> Column {
    Column { shown_from: WIDE, ..column }
}

const NODES: [Column; 15] = [
    number("node", 4),
    text("role", 9),
    extra(number("term", 6)),
    number("lag", 7),
    number("contact", 7),
    number("calls/s", 8),
    number("sessions", 8),
    extra(number("streams", 7)),
    number("conns", 7),
    number("fsync", 7),
    number("disk free", 9),
    extra(text("version", 8)),
    Column { shown_from: VERY_WIDE, ..text("commit", COMMIT_WIDTH) },
    Column { shown_from: VERY_WIDE, ..number("max level", 9) },
    extra(text("endpoint", 22)),
];

const MARKETS: [Column; 9] = [
    text("market", 13),
    number("bid", 11),
    number("ask", 11),
    number("last", 11),
    number("change", 9),
    extra(number("low", 11)),
    extra(number("high", 11)),
    number("volume", 12),
    number("trades", 7),
];

fn color(severity: Severity) -> Style {
    match severity {
        Severity::Critical => Style::new().fg(Color::Red).add_modifier(Modifier::BOLD),
        Severity::Warning => Style::new().fg(Color::Yellow),
    }
}

/// Rounds a count or rate and adds thousands separators.
fn thousands(number: f64) -> String {
    grouped(&(number.round() as u64).to_string())
}

/// Fits a cell into `width`. A number that does not fit becomes an ellipsis, because a truncated number would be
/// misread.
fn cut(cell: &str, width: u16, is_number: bool) -> String {
    let width = usize::from(width);
    match cell.chars().count() {
        length if length <= width => cell.to_owned(),
        _ if is_number => "…".to_owned(),
        _ => cell.chars().take(width.saturating_sub(1)).chain(['…']).collect(),
    }
}

/// Sizes each market column to its longest cell. The symbol column grows only into the space that the others leave.
fn market_columns(rows: &[[String; MARKETS.len()]], width: u16) -> [Column; MARKETS.len()] {
    let longest = |index: usize| {
        let longest = rows.iter().map(|row| row[index].chars().count()).max().unwrap_or(0);
        u16::try_from(longest).unwrap_or(u16::MAX).min(CELL_MAX)
    };
    let mut columns = MARKETS;
    for (index, column) in columns.iter_mut().enumerate().skip(1) {
        column.width = column.width.max(longest(index));
    }
    let shown = columns.iter().skip(1).filter(|column| width >= column.shown_from);
    let room = width.saturating_sub(shown.map(|column| column.width + 1).sum());
    columns[0].width = columns[0].width.max(longest(0).min(room));
    columns
}

/// Writes lines into an area from top to bottom.
struct Sheet<'a> {
    left: Rect,
    buffer: &'a mut Buffer,
}

impl Sheet<'_> {
    /// Returns the area of the next line, or `None` if no line is left.
    fn take(&mut self) -> Option<Rect> {
        let line = Rect { height: 1, ..self.left };
        let left = self.left.height.checked_sub(1)?;
        self.left = Rect { y: self.left.y + 1, height: left, ..self.left };
        Some(line)
    }

    fn line(&mut self, line: Line) {
        if let Some(area) = self.take() {
            line.render(area, self.buffer);
        }
    }

    fn row(&mut self, columns: &[Column], style: Style, cells: &[String]) {
        let Some(area) = self.take() else { return };
        let mut x = area.x;
        for (column, cell) in columns.iter().zip(cells).filter(|(column, _)| area.width >= column.shown_from) {
            let width = column.width.min(area.right().saturating_sub(x));
            let line = Line::styled(cut(&escape_hidden(cell), width, column.is_number), style);
            let line = if column.is_number { line.right_aligned() } else { line };
            line.render(Rect { x, width, ..area }, self.buffer);
            x = (x + column.width + 1).min(area.right());
        }
    }

    fn headings(&mut self, columns: &[Column]) {
        let headings: Vec<String> = columns.iter().map(|column| column.heading.to_owned()).collect();
        self.row(columns, DIM, &headings);
    }
}

fn node(node: &Node) -> [String; NODES.len()] {
    let of = |format_cell: &dyn Fn(&super::picture::NodeMetrics) -> String| {
        node.metrics.as_ref().map_or_else(String::new, format_cell)
    };
    [
        node.id.to_string(),
        node.role.to_owned(),
        of(&|metrics| metrics.term.to_string()),
        of(&|metrics| thousands(metrics.lag as f64)),
        node.silence.map(duration).unwrap_or_default(),
        of(&|metrics| metrics.calls.map(thousands).unwrap_or_default()),
        of(&|metrics| metrics.sessions.to_string()),
        of(&|metrics| metrics.streams.to_string()),
        of(&|metrics| metrics.connections.to_string()),
        of(&|metrics| metrics.sync.map(duration).unwrap_or_default()),
        of(&|metrics| metrics.disk_free.map(bytes).unwrap_or_default()),
        of(&|metrics| metrics.version.clone()),
        of(&|metrics| metrics.commit.chars().take(usize::from(COMMIT_WIDTH)).collect()),
        of(&|metrics| metrics.feature_level_max.to_string()),
        node.endpoint.clone(),
    ]
}

fn market(market: &Market) -> [String; MARKETS.len()] {
    // Outside continuous trading, the phase is more informative than the price change.
    let change = if market.phase.is_empty() { &market.change } else { &market.phase };
    let Market { symbol, bid, ask, last, low, high, volume, trades, .. } = market;
    [symbol, bid, ask, last, change, low, high, volume, trades].map(String::clone)
}

fn head(picture: &Picture, sheet: &mut Sheet) {
    let leads = match picture.leader {
        Some((node, term)) => format!("leader: node {node}, term {term}"),
        None => "no leader".to_owned(),
    };
    let clock = Line::styled(time(picture.time).get(11..19).unwrap_or_default().to_owned() + " UTC", DIM);
    let area = sheet.left;
    sheet.line(Line::from(vec![Span::styled("Counterfoil", BOLD), Span::raw("  "), Span::raw(leads)]));
    clock.right_aligned().render(Rect { height: area.height.min(1), ..area }, sheet.buffer);
    let Some(throughput) = &picture.throughput else { return sheet.line(Line::styled("…", DIM)) };
    let mut words = vec![Span::styled(thousands(throughput.commands), BOLD), Span::raw(" commands/s")];
    if throughput.commands > 0.0 {
        words.push(Span::raw(format!(", {:.1}% rejected", throughput.rejected * 100.0)));
    }
    if let (Some(p50), Some(p99)) = (throughput.p50, throughput.p99) {
        words.push(Span::raw(format!("   p50 {}, p99 {}", duration(p50), duration(p99))));
    }
    if throughput.queue >= 0.01 {
        words.push(Span::raw(format!("   queue {:.0}%", throughput.queue * 100.0)));
    }
    sheet.line(Line::from(words));
}

fn health_findings(picture: &Picture, sheet: &mut Sheet) {
    if picture.health_findings.is_empty() {
        return sheet.line(Line::styled("● healthy", Style::new().fg(Color::Green)));
    }
    let all = picture.health_findings.len();
    let shown = if all > FINDINGS_MAX { FINDINGS_MAX - 1 } else { all };
    for Finding { severity, message } in &picture.health_findings[..shown] {
        let symbol = if *severity == Severity::Critical { "✖" } else { "▲" };
        sheet.line(Line::styled(format!("{symbol} {}", escape_hidden(message)), color(*severity)));
    }
    if shown < all {
        sheet.line(Line::styled(format!("  … and {} more", all - shown), DIM));
    }
}

/// Draws one line each for the history of throughput, latency and replication lag, if there is room.
fn charts(picture: &Picture, sheet: &mut Sheet) {
    let width = sheet.left.width.saturating_sub(2 * CHART_MARGIN);
    if picture.history.sample_count() < 2 || width == 0 || sheet.left.height < CHARTS_HEIGHT + BELOW_CHARTS_MIN {
        return;
    }
    let chart = picture.history.chart(width);
    let (peak, margin, width) = (chart.peak(), usize::from(CHART_MARGIN), usize::from(width));
    let since = format!("last {}", duration(chart.span));
    sheet.line(Line::default());
    sheet.line(Line::styled(format!("{since:<0$}{1:>margin$}", margin + width, "peak"), DIM));
    let mut row = |label: &str, value: fn(&LoadSample) -> Option<f64>, peak_text: Option<String>| {
        let top = value(&peak).filter(|top| *top > 0.0).unwrap_or(1.0);
        let bar = |value: f64| BARS[((value / top * 7.0).ceil() as usize).min(BARS.len() - 1)];
        let bars: String = chart.columns.iter().map(|column| value(column).map_or(' ', bar)).collect();
        sheet.line(Line::from(vec![
            Span::raw(format!("{label:<margin$}")),
            Span::styled(bars, Style::new().fg(Color::Cyan)),
            Span::raw(format!("{:>margin$}", peak_text.unwrap_or_default())),
        ]));
    };
    row("commands/s", |sample| sample.commands, peak.commands.map(thousands));
    row("p99", |sample| sample.p99.map(|p99| p99.as_secs_f64()), peak.p99.map(duration));
    row("lag", |sample| sample.lag.map(|lag| lag as f64), peak.lag.map(|lag| thousands(lag as f64)));
}

/// Returns the number of lines needed to draw the dashboard without its charts.
pub fn height(picture: &Picture) -> usize {
    8 + picture.health_findings.len().clamp(1, FINDINGS_MAX) + picture.nodes.len() + picture.markets.len()
}

/// Draws the dashboard, with the market list scrolled to index `first`. Returns the number of market rows that fit.
pub fn draw(picture: &Picture, first: usize, keys: &str, area: Rect, buffer: &mut Buffer) -> usize {
    let mut sheet = Sheet { left: area, buffer };
    head(picture, &mut sheet);
    health_findings(picture, &mut sheet);
    if !picture.nodes.is_empty() {
        sheet.line(Line::default());
        sheet.headings(&NODES);
    }
    for it in &picture.nodes {
        let style = match it.severity {
            None if it.role == "leader" => BOLD,
            None => Style::new(),
            Some(severity) => color(severity),
        };
        sheet.row(&NODES, style, &node(it));
    }
    charts(picture, &mut sheet);
    // The last line is reserved for the key bindings.
    let room = usize::from(sheet.left.height).saturating_sub(3);
    let all = picture.markets.len();
    let first = first.min(all.saturating_sub(room));
    if all > 0 && room > 0 {
        sheet.line(Line::default());
        let rows: Vec<_> = picture.markets.iter().map(market).collect();
        let columns = market_columns(&rows, area.width);
        sheet.headings(&columns);
        for (it, row) in picture.markets.iter().zip(&rows).skip(first).take(room) {
            let style = if it.phase.is_empty() { Style::new() } else { color(Severity::Warning) };
            sheet.row(&columns, style, row);
        }
    }
    let last = Rect { y: area.bottom().saturating_sub(1), height: area.height.min(1), ..area };
    Line::styled(keys, DIM).render(last, sheet.buffer);
    let (shown, beyond) = (room.min(all - first), picture.markets_more);
    let mut index = String::new();
    if shown < all || beyond > 0 {
        index = format!("markets {} to {} of {}", first + 1, first + shown, all + beyond);
    }
    Line::styled(index, DIM).right_aligned().render(last, sheet.buffer);
    room
}

#[cfg(test)]
#[path = "tests.rs"]
mod tests;
