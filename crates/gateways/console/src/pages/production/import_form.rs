//! The fields of the import form. They are named after the options of `ctl production import`, because the importer's
//! errors refer to those options.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use counterfoil_client::dates;
use counterfoil_client::format::bytes;
use counterfoil_import::{
    ImportError, InputFile, Options, READ_SETTINGS, UnknownLocations, UnknownParts, UnlistedLots,
};
use maud::{Html, html};

use crate::http::multipart;
use crate::http::query::Query;

/// The URL of the import page.
pub const PATH: &str = "/import";
/// The maximum size of an uploaded file.
const FILE_BYTES_MAX: usize = 4 << 20;
/// The maximum size of a field other than the file.
const FIELD_BYTES_MAX: usize = 4 << 10;
/// The maximum size of a submitted form, which can hold the previous file in Base64 as well as a new one.
pub const BODY_BYTES_MAX: usize = FILE_BYTES_MAX * 5 / 2;

/// The values of a field, and what they mean.
type Choices<T> = [(&'static str, T); 2];

const PARTS: Choices<UnknownParts> = [("add", UnknownParts::Add), ("skip", UnknownParts::Skip)];
const LOCATIONS: Choices<UnknownLocations> = [("add", UnknownLocations::Add), ("merge", UnknownLocations::Merge)];
const LOTS: Choices<UnlistedLots> = [("keep", UnlistedLots::Keep), ("zero", UnlistedLots::Zero)];
const YES_OR_NO: Choices<bool> = [("yes", true), ("no", false)];
const KINDS: [(&str, &str); 4] =
    [("bom", "Bill of materials"), ("stock", "Stock"), ("suppliers", "Suppliers"), ("items", "Items")];

/// An optional field: its name, its description, and its values if they are fixed.
type Setting = (&'static str, &'static str, Option<[&'static str; 2]>);

const fn values<T: Copy>(choices: Choices<T>) -> Option<[&'static str; 2]> {
    Some([choices[0].0, choices[1].0])
}

const SETTINGS: [Setting; 11] = [
    ("currency", "Currency of the prices; USD by default", None),
    ("location", "Location for stock rows that have none; by default the plant's first location", None),
    ("map-location", "Locations in the file and their accounts, as in Shelf A=20; Yard=21", None),
    ("unknown-locations", "Locations that the plant does not have", values(LOCATIONS)),
    ("unknown-parts", "Parts that are not items yet", values(PARTS)),
    ("unknown-suppliers", "Suppliers that have no account", values(PARTS)),
    ("unlisted-lots", "Lots in stock that the file does not list", values(LOTS)),
    ("lot-tracked", "Track new items by lot", values(YES_OR_NO)),
    ("lead-days", "Lead time of new purchased items, in working days; 0 by default", None),
    ("from", "Date on which new bills of materials take effect, as in 2027-01-31; 1970-01-01 by default", None),
    ("label", "Enter a new label to import the same stock count again", None),
];

/// A submitted form.
#[derive(Debug, Default)]
pub struct Upload {
    pub fields: Query,
    pub file: Option<InputFile>,
}

/// Returns the message for a file that exceeds the limit.
pub fn too_large() -> String {
    format!("The file is larger than {}. Import it with counterfoil ctl.", bytes(FILE_BYTES_MAX as u64))
}

impl Upload {
    /// Parses a form. A newly chosen file replaces the one that the previous page carried.
    ///
    /// # Errors
    /// Returns the message for the user if the form is malformed or the file is too large.
    pub fn parse(body: &[u8], boundary: &str) -> Result<Self, String> {
        let malformed = || "The form is malformed, or one of its fields is too long.".to_owned();
        let all = multipart::fields(body, boundary).ok_or_else(malformed)?;
        let (mut texts, mut chosen, mut carried) = (Vec::new(), None, None);
        for field in all {
            match (field.name, field.file_name) {
                (_, Some("")) => {}
                (_, Some(name)) if name.len() <= FIELD_BYTES_MAX => chosen = Some((name, field.content.to_vec())),
                ("content", None) => carried = Some(BASE64.decode(field.content).map_err(|_| malformed())?),
                (name, None) if field.content.len() <= FIELD_BYTES_MAX => {
                    texts.push((name, std::str::from_utf8(field.content).map_err(|_| malformed())?));
                }
                _ => return Err(malformed()),
            }
        }
        let fields = Query::of(&texts);
        let file = chosen.or(carried.map(|bytes| (fields.get("file-name"), bytes)));
        let file = file.map(|(name, bytes)| InputFile { name: name.to_owned(), bytes });
        if file.as_ref().is_some_and(|file| file.bytes.len() > FILE_BYTES_MAX) {
            return Err(too_large());
        }
        Ok(Self { fields, file })
    }

    /// Returns every option with its value.
    pub fn values(&self) -> impl Iterator<Item = &str> {
        let names = ["kind", "plant", "product"].into_iter().chain(settings().map(|(name, ..)| name));
        names.map(|name| self.fields.get(name))
    }

    /// Returns an option's value, or `None` if its field is empty.
    fn parsed<T>(&self, option: &'static str, parse: impl Fn(&str) -> Option<T>) -> Result<Option<T>, ImportError> {
        let text = Some(self.fields.get(option.trim_start_matches('-'))).filter(|text| !text.is_empty());
        let invalid = |text| ImportError::InvalidOption { option, reason: format!("{text:?} is not a valid value") };
        text.map(|text| parse(text).ok_or_else(|| invalid(text))).transpose()
    }

    fn chosen<T: Copy>(&self, option: &'static str, choices: Choices<T>) -> Result<Option<T>, ImportError> {
        self.parsed(option, |text| choices.iter().find(|(name, _)| *name == text).map(|(_, value)| *value))
    }

    /// Returns the options of the import, except for the location, which requires a lookup.
    ///
    /// # Errors
    /// Returns an error if a field is invalid or there is no file.
    pub fn options(&self) -> Result<Options, ImportError> {
        let text = |text: &str| Some(text.to_owned());
        let pair = |text: &str| text.rsplit_once('=').map(|(name, to)| (name.trim().to_owned(), to.trim().to_owned()));
        let mut options = Options {
            plant: self.fields.get("plant").to_owned(),
            product: self.parsed("--product", text)?,
            currency: self.parsed("--currency", text)?.unwrap_or_else(|| "USD".to_owned()),
            location_map: self.parsed("--map-location", |all| all.split(';').map(pair).collect())?.unwrap_or_default(),
            unknown_locations: self.chosen("--unknown-locations", LOCATIONS)?,
            unknown_parts: self.chosen("--unknown-parts", PARTS)?,
            unknown_suppliers: self.chosen("--unknown-suppliers", PARTS)?,
            unlisted_lots: self.chosen("--unlisted-lots", LOTS)?,
            lot_tracked: self.chosen("--lot-tracked", YES_OR_NO)?.unwrap_or_default(),
            lead_days: self.parsed("--lead-days", |text| text.parse().ok())?.unwrap_or_default(),
            from_day: self.parsed("--from", |text| dates::parse(text).ok())?.unwrap_or_default(),
            label: self.fields.get("label").to_owned(),
            ..Options::default()
        };
        for (name, _) in READ_SETTINGS {
            options.reading.set(name, self.fields.get(name))?;
        }
        options.reading.is_upload = true;
        let files = match self.fields.get("kind") {
            "bom" => &mut options.boms,
            "stock" => &mut options.stocks,
            "suppliers" => &mut options.suppliers,
            "items" => &mut options.items,
            _ => return Err(ImportError::Invalid("Choose what the file contains.".to_owned())),
        };
        files.push(self.file.clone().ok_or_else(|| ImportError::Invalid("Choose a file.".to_owned()))?);
        Ok(options)
    }

    /// Renders the form with the submitted values and file. Options that have a value, or that the message `error`
    /// mentions, come first. If `confirmation` is set, the form also has the button that applies the import.
    pub fn form(&self, error: &str, confirmation: Option<&str>) -> Html {
        let is_option = |letter: char| letter.is_ascii_lowercase() || letter == '-';
        let named: Vec<&str> =
            error.split(|letter| !is_option(letter)).filter_map(|it| it.strip_prefix("--")).collect();
        let (prominent, others): (Vec<Setting>, Vec<Setting>) =
            settings().partition(|(name, ..)| named.contains(name) || !self.fields.get(name).is_empty());
        html! {
            form.sheet method="post" action=(PATH) enctype="multipart/form-data" {
                @if let Some(file) = &self.file {
                    input type="hidden" name="file-name" value=(file.name);
                    input type="hidden" name="content" value=(BASE64.encode(&file.bytes));
                }
                label {
                    @match &self.file {
                        Some(file) => span.wraps { "Another file instead of " bdi { (file.name) } },
                        None => { "CSV or XLSX file, up to " (bytes(FILE_BYTES_MAX as u64)) },
                    }
                    input type="file" name="file" required[self.file.is_none()];
                }
                label {
                    "Contents"
                    select name="kind" {
                        @for (kind, label) in KINDS {
                            option value=(kind) selected[self.fields.get("kind") == kind] { (label) }
                        }
                    }
                }
                label {
                    "Plant"
                    input name="plant" value=(self.fields.get("plant")) required;
                }
                (self.input(("product", "Product, if a bill of materials does not name it", None)))
                @for setting in prominent { (self.input(setting)) }
                details {
                    summary { "More options" }
                    div.sheet {
                        @for setting in others { (self.input(setting)) }
                    }
                }
                button { "Preview" }
                @if let Some(digest) = confirmation {
                    button name="confirm" value=(digest) { "Confirm the import" }
                }
            }
        }
    }

    fn input(&self, (name, description, choices): Setting) -> Html {
        let value = self.fields.get(name);
        html! {
            label {
                span { code { "--" (name) } " " (description) }
                @if let Some(choices) = choices {
                    select name=(name) {
                        option value="" { "Default" }
                        @for choice in choices { option selected[value == choice] { (choice) } }
                    }
                } @else {
                    input name=(name) value=(value);
                }
            }
        }
    }
}

fn settings() -> impl Iterator<Item = Setting> {
    SETTINGS.into_iter().chain(READ_SETTINGS.iter().map(|&(name, description)| (name, description, None)))
}
