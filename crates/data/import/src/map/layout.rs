//! Splits a worksheet or text file into its tables.

use crate::base::{CELLS_MAX, Question, too_many_cells};
use crate::map::evidence::is_number;
use crate::map::header::{self, Candidate, Header};
use crate::map::headings::{Field, HEADING_BYTES_MAX, Heading, IDENTITY, Kind};
use crate::map::missing::incomplete;
use crate::map::programs::SHOPIFY;
use crate::map::sheet::{Block, Sheet};
use crate::map::titles::Title;
use crate::map::{inference, side_by_side};
use crate::notation::{readings, words};
use crate::read::{Cell, Row};

/// The number of rows searched for the first header, which may be preceded by titles.
const ROWS_BEFORE: usize = 100;
/// The title of the second section in the output of a `KiCad` script, which first lists every part individually and
/// then lists the same parts again in groups.
const LISTED_AGAIN: &str = "Collated Components";

/// The length of the longest text that `--fill-down` repeats. It bounds the memory that the copies use.
const FILL_BYTES_MAX: usize = 256;

fn is_title(row: &Row) -> bool {
    let mut cells = row.filled();
    cells.next().is_some_and(|(_, cell)| !is_number(cell)) && cells.next().is_none()
}

fn has_quantity(header: &Header) -> bool {
    header.fields().any(|it| matches!(it.0, Field::Quantity | Field::Designators))
}

fn has_number(row: &Row) -> bool {
    let mut unsigned = row.cells.iter().map(|cell| cell.text.trim_start_matches(['-', '$', '€', '£', '¥', '₹']));
    unsigned.any(|text| text.starts_with(|letter: char| letter.is_ascii_digit()))
}

/// Returns whether a row with a word that is also a heading is data, in a table whose columns are assigned by position.
fn is_data(header: &Header, rows: &[Row]) -> bool {
    let Some(&(_, quantity)) = header.chosen.iter().find(|it| it.0 == Field::Quantity) else { return false };
    let is_known = |column: usize| header.headings.get(column).is_some_and(|it| !it.meanings.is_empty());
    let cell = Cell::text(header.names.get(quantity).map_or("", String::as_str));
    // A number can head a column of quantities: a year, or the size of a batch.
    let may_be_heading = !is_number(&cell)
        || matches!(cell.text.parse(), Ok(1900..2100))
        || header.chosen.iter().filter(|it| it.0.is_text()).all(|it| is_known(it.1));
    let previous = rows.iter().take_while(|row| row.line < header.line).last();
    !may_be_heading || !is_known(quantity) && previous.is_some_and(|row| is_number(row.cell(quantity)))
}

impl Sheet<'_> {
    fn header(&self, row: &Row) -> Header {
        Header { has_neighbours: !self.scope.is_empty(), ..Header::read(row, self.kind, self.settings) }
    }

    /// Returns the first header and the index of the row after it. If the user assigned enough columns by position, the
    /// table needs no header.
    pub fn first_header(&self, rows: &[Row]) -> Option<(usize, Header)> {
        let begin = rows.iter().position(|row| row.cell(0).text.starts_with(LISTED_AGAIN)).unwrap_or_default();
        let searched = rows.iter().enumerate().skip(begin).filter(|(_, row)| !self.skipped.contains(row.line));
        // With `--missing-quantity`, a section heading such as `Hardware` would be a complete header.
        let is_section = |(index, row): &(usize, &Row)| {
            self.settings.missing_quantity.is_some() && is_title(row) && self.has_quantities(&rows[..*index])
        };
        let is_positional = self.header(&NO_HEADER).is_complete;
        let is_usable = |it: &Header| it.is_complete && it.known > 0 && !(is_positional && is_data(it, rows));
        let usable = |(index, row): (usize, &Row)| {
            let header = self.header(row);
            let next = rows.get(index + 1).filter(|next| !self.skipped.contains(next.line));
            match next.and_then(|next| self.two_row_header(&header, next)) {
                Some(both) if is_usable(&header) || is_usable(&both) => Some((index + 2, both)),
                _ => is_usable(&header).then_some((index + 1, header)),
            }
        };
        let none = || Some((0, self.header(&NO_HEADER))).filter(|(_, header)| header.is_complete && !rows.is_empty());
        searched.take(ROWS_BEFORE).filter(|it| !is_section(it)).find_map(usable).or_else(none)
    }

    /// Returns the number of columns that the first header recognizes. Without a header, only the quantity can count.
    pub fn known_columns(&self, rows: &[Row]) -> usize {
        self.first_header(rows).map_or_else(|| self.has_quantities(rows).into(), |(_, header)| header.known)
    }

    /// Like [`Self::first_header`], for a header with a quantity in which only the values show the column of names.
    pub fn header_without_name(&self, rows: &[Row]) -> Option<(usize, Header)> {
        let mut kept = rows.iter().enumerate().filter(|(_, row)| !self.skipped.contains(row.line));
        let (index, mut header) = kept
            .by_ref()
            .take(ROWS_BEFORE)
            .filter(|it| !has_number(it.1))
            .map(|(index, row)| (index, self.header(row)))
            .find(|it| it.1.fields().any(|(field, _)| field == Field::Quantity))?;
        let body = inference::typical_rows(&header, kept.map(|it| it.1));
        let column =
            inference::only_name(&header, &body).filter(|_| !header.is_declined(Field::Name, self.settings))?;
        header.candidates.push(Candidate { field: Field::Name, rank: 0, column });
        Some((index + 1, Header { is_complete: true, has_inferred_name: true, ..header }))
    }

    /// Returns the titles and notes that the user has not skipped.
    pub fn find_titles(&self, rows: &[Row], header_line: usize) -> Vec<Title> {
        let titles =
            rows.iter().filter(|row| (row.line < header_line || is_title(row)) && !self.skipped.contains(row.line));
        titles.map(|row| Title::new(row, self.option("--skip-rows", &row.line.to_string()))).collect()
    }

    /// Joins a header with the next row if that row subdivides a heading, as `In` and `Out` subdivide `Stock`.
    fn two_row_header(&self, upper: &Header, lower: &Row) -> Option<Header> {
        let above = |column: usize| upper.names.get(column).map_or("", String::as_str);
        let below = |column: usize| Some(lower.cell(column)).filter(|it| !it.is_merged).map_or("", |it| &it.text);
        let is_continued = |column: usize| above(column).is_empty() && !below(column).is_empty();
        let has_part = upper.candidates.iter().any(|it| IDENTITY.contains(&it.field) && below(it.column).is_empty());
        let is_subdivided = (1..lower.cells.len()).any(|column| is_continued(column) && !below(column - 1).is_empty());
        if lower.line != upper.line + 1 || !has_part || !is_subdivided || has_number(lower) {
            return None;
        }
        let is_known = |text: &str| !Heading::parse(text, self.kind).meanings.is_empty();
        let mut group = "";
        let name = |column: usize| {
            if !is_continued(column) {
                group = above(column);
                if below(column).is_empty() || !is_continued(column + 1) {
                    return Cell::text(group);
                }
            }
            let both = format!("{} {}", &group[..group.floor_char_boundary(HEADING_BYTES_MAX)], below(column));
            let is_own = is_known(below(column)) && !is_known(group) && !is_known(&both);
            Cell::text(if is_own { below(column) } else { &both })
        };
        let cells = (0..upper.names.len().max(lower.cells.len())).map(name).collect();
        let is_counted = |header: &Header| header.fields().any(|it| it.0 == Field::Quantity);
        let second = self.header(lower);
        let is_separate = second.is_complete && (is_counted(&second) || !is_counted(upper));
        (!is_separate).then(|| self.header(&Row { line: lower.line, cells, is_hidden: false }))
    }

    /// Returns whether rows without a complete header still have a heading for quantities above some numbers.
    pub fn has_quantities(&self, rows: &[Row]) -> bool {
        const ROWS_BELOW: usize = 5;
        let starts_with_date =
            |cell: &Cell| cell.text.split(' ').next().is_some_and(|it| !readings(it, None).is_empty());
        let is_amount = |cell: &Cell| {
            is_number(cell)
                || cell.text.trim_start_matches(['.', ',']).starts_with(char::is_numeric) && !starts_with_date(cell)
        };
        rows.iter().enumerate().take(ROWS_BEFORE).any(|(index, row)| {
            let below = || rows[index + 1..].iter().take(ROWS_BELOW);
            let is_quantity =
                |it: &Candidate| it.field == Field::Quantity && below().any(|next| is_amount(next.cell(it.column)));
            !has_number(row) && self.header(row).candidates.iter().any(is_quantity)
        })
    }

    /// Returns the error for rows in which no header was recognized.
    pub fn unrecognized(&self, rows: &[Row]) -> Question {
        let searched = || rows.iter().filter(|row| !self.skipped.contains(row.line)).take(ROWS_BEFORE);
        // A heading such as `0-30 days` starts with a number.
        let is_text = |row: &Row| !has_number(row) || !row.cells.iter().any(is_number) && self.header(row).known > 1;
        let texts = searched().filter(|row| row.filled().nth(1).is_some() && is_text(row));
        // If several rows tie, use the first, because the header precedes the data.
        let rank = |row: &&Row| (self.header(row).known, row.filled().count(), std::cmp::Reverse(row.line));
        let is_first =
            |row: &&Row| searched().all(|other| other.line >= row.line || !other.cells.iter().any(is_number));
        let best = texts
            .max_by_key(rank)
            .filter(|row| self.header(row).known > 0 || is_first(row) && !row.cells.iter().any(Cell::has_digit));
        let header = self.header(best.unwrap_or(&NO_HEADER));
        let body = inference::typical_rows(&header, rows.iter().filter(|row| row.line > header.line));

        incomplete(&header, &body, self.kind, |field| header.fields().any(|it| it.0 == field))
    }

    /// Splits the rows into tables. `first` is the result of [`Self::first_header`].
    pub fn split(&self, mut rows: Vec<Row>, (start, header): (usize, Header)) -> Result<Vec<Block>, Question> {
        let body = rows.split_off(start);
        rows.truncate(start.saturating_sub(1));
        if !rows.iter().any(|row| row.cell(0).text.starts_with(LISTED_AGAIN)) {
            self.check_titles(&rows)?;
        }
        let mut above = rows;
        let (mut blocks, mut block) = (Vec::new(), Block::new(header, Vec::new()));
        let mut body = body.into_iter();
        while let Some(row) = body.next() {
            let is_repeated = block.header.is_repeated_by(&row);
            if is_repeated && !block.rows.last().is_some_and(is_title) {
                block.remarks.ignore(row.line, "repeated header");
                continue;
            }
            let could_be_header = is_repeated || !has_number(&row) && row.filled().nth(1).is_some();
            let is_decided = self.skipped.contains(row.line) || self.kept.contains(row.line);
            let header = (could_be_header && !is_decided).then(|| self.header(&row));
            let is_set_apart = block.rows.last().is_some_and(|last| last.line + 1 < row.line)
                && block.header.fields().any(|it| it.0 == Field::Quantity && !row.cell(it.1).is_blank());
            let is_mostly_known =
                |header: &Header| header.is_complete || is_set_apart || header.known * 2 >= row.filled().count();
            // With `--missing-quantity`, the second row of a header can be complete too.
            let is_second = |it: &Header| block.rows.is_empty() && has_quantity(&block.header) && !has_quantity(it);
            match header.filter(|header| is_repeated || header.known > 1 && is_mostly_known(header)) {
                Some(header) if header.is_complete && !is_second(&header) => {
                    let title = block.rows.pop_if(|row| is_title(row));
                    let mut previous = std::mem::replace(&mut block, Block::new(header, Vec::from_iter(title)));
                    // A header without parts was a title, or the first row of a header with two rows.
                    if previous.rows.iter().any(|row| row.line > previous.header.line && !is_title(row)) {
                        blocks.push(previous);
                    } else {
                        let lines = previous.rows.iter().map(|row| row.line).chain([previous.header.line]);
                        lines
                            .filter(|line| *line > 0)
                            .for_each(|line| previous.remarks.ignore(line, "above the header"));
                        block.remarks = previous.remarks;
                    }
                }
                Some(_) if block.rows.is_empty() => block.remarks.ignore(row.line, "second row of the header"),
                Some(_) => {
                    let is_inside = |next: &Row| has_number(next) || !self.header(next).is_complete;
                    let skip = self.option("--skip-rows", &row.line.to_string());
                    let rows: Vec<Row> = [row].into_iter().chain(body.take_while(is_inside)).collect();
                    let mut question = self.other_table(&rows);
                    question.text +=
                        &format!("; or specify {skip} if the rows below that line continue the first table");
                    return Err(question.or_assuming([skip]));
                }
                None => block.rows.push(row),
            }
        }
        blocks.push(block);
        // The title of one table among several may matter, so it is checked like a section heading.
        let has_several = blocks.len() > 1;
        let is_about_blocked_stock =
            |row: &Row| self.kind == Kind::Stock && row.filled().any(|(_, cell)| words::mentions_blocked(&cell.text));
        let first = &mut blocks[0];
        if let Some(title) = above.pop_if(|row| is_title(row) && (has_several || is_about_blocked_stock(row))) {
            first.rows.insert(0, title);
        }
        above.iter().for_each(|row| first.remarks.ignore(row.line, "above the header"));
        let mut tables = Vec::new();
        for block in blocks {
            tables.extend(side_by_side::split(self, block)?);
        }
        let has_neighbours = tables.len() > 1 || !self.scope.is_empty();
        for block in &mut tables {
            self.drop_foreign_positions(block);
            block.header.has_neighbours = has_neighbours;
            self.fill_down(block);
        }
        Ok(tables.into_iter().map(by_location).collect::<Result<Vec<_>, _>>()?.into_iter().flatten().collect())
    }

    /// Reads the header again without the options such as `price=#4:after-qty` that point at no values. They are
    /// meant for another table, and would displace this table's own column.
    fn drop_foreign_positions(&self, block: &mut Block) {
        let is_foreign = |wanted: &str| {
            let column = wanted.split_once(':').and_then(|it| header::position(it.0));
            column.is_some_and(|column| block.rows.iter().all(|row| row.cell(column).is_blank()))
        };
        let Some(settings) = self.settings.without_columns(is_foreign) else { return };
        let header = Header::read(&block.header.row(), self.kind, &settings);
        if header.chosen != block.header.chosen || header.locations != block.header.locations {
            block.header = header;
        }
    }

    /// Fails if the rows above the first recognized header contain a table: headings, and then rows with a number in
    /// the same column.
    fn check_titles(&self, rows: &[Row]) -> Result<(), Question> {
        let rows: Vec<&Row> = rows.iter().filter(|row| !self.skipped.contains(row.line)).collect();
        let is_table = |three: &[&Row]| {
            let is_data = |row: &Row, column| is_number(row.cell(column)) && row.filled().any(|it| !is_number(it.1));
            let has_numbers = three[0].filled().any(|(column, _)| three[1..].iter().all(|row| is_data(row, column)));
            let has_label = three.iter().any(|row| row.filled().any(|(_, cell)| cell.text.ends_with([':', '：'])));
            !has_number(three[0]) && !is_title(three[0]) && has_numbers && !has_label
        };
        match rows.windows(3).position(is_table) {
            Some(start) => Err(self.other_table(&rows[start..].iter().copied().cloned().collect::<Vec<_>>())),
            None => Ok(()),
        }
    }

    fn other_table(&self, rows: &[Row]) -> Question {
        let (first, last) = (rows.first().map_or(0, |row| row.line), rows.last().map_or(0, |row| row.line));
        let skip = self.option("--skip-rows", &format!("{first}-{last}"));
        let question = self.unrecognized(rows);
        Question::new(format!("has another table, which {question}; or ignore it with {skip}"))
            .assuming(skip)
            .or_assuming(question.assumption)
    }

    fn fill_down(&self, block: &mut Block) {
        let is_shopify = block.header.program.is_some_and(|program| program.name == SHOPIFY);
        // In a Shopify export, a row with an empty `Option1 Value` is not a variant. It only adds an image.
        let option = header::find(&block.header.names, "Option1 Value").filter(|_| is_shopify);
        let is_part = |row: &Row| !is_title(row) && option.is_none_or(|column| !row.cell(column).is_blank());
        let wanted = self.settings.filled_columns.iter().map(String::as_str).chain(is_shopify.then_some("Title"));
        for column in wanted.filter_map(|wanted| header::find(&block.header.names, wanted)) {
            let mut above = None;
            for row in
                block.rows.iter_mut().filter(|row| column < block.header.names.len() && row.line > block.header.line)
            {
                if !row.cell(column).is_blank() {
                    above = Some(row.cell(column)).filter(|cell| cell.text.len() <= FILL_BYTES_MAX).cloned();
                } else if let Some(cell) = above.clone().filter(|_| is_part(row)) {
                    row.set(column, cell);
                    block.remarks.add(row.line, format!("{:?} is filled from above", block.header.name(column)));
                }
            }
        }
    }
}

/// Returns one table for each column that holds the stock of a location.
fn by_location(block: Block) -> Result<Vec<Block>, Question> {
    if block.rows.iter().map(|row| row.cells.len()).sum::<usize>().saturating_mul(block.header.locations.len())
        > CELLS_MAX
    {
        return Err(too_many_cells());
    }
    let mut tables = Vec::new();
    for column in block.header.locations.iter().skip(1) {
        let mut header = block.header.clone();
        header.chosen[0] = (Field::Quantity, *column);
        tables.push(Block::new(header, block.rows.clone()));
    }
    tables.insert(0, block);
    Ok(tables)
}

static NO_HEADER: Row = Row { line: 0, cells: Vec::new(), is_hidden: false };
