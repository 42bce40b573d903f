//! The state that all subcommands share, and the way in which they make a call and print its response.

use prost::Name;

use super::output::Output;
use crate::cli::args::Connection;
use crate::cli::error::CliError;
use crate::cli::table::Sheet;
use crate::cli::terminal::print;
use crate::cli::workbook;
use crate::client::names::{Market, Names};
use crate::client::{Client, api};
use crate::proto::rpc::{ApiRequest, UnaryRequest};

/// The state shared by all subcommands.
pub struct Context {
    pub client: Client,
    pub connection: Connection,
    pub names: Names,
    pub output: Output,
    /// The table that is being printed incrementally, if any.
    pub sheet: Option<Sheet>,
    /// The rows collected for `--output xlsx`. The workbook is written when the subcommand finishes.
    pub workbook: Option<workbook::Table>,
}

impl Context {
    pub fn new(connection: Connection, output: Output) -> Result<Self, CliError> {
        let client = connection.client()?;
        Ok(Self { names: Names::new(client.clone()), client, connection, output, sheet: None, workbook: None })
    }

    /// Makes a call, and prints the response as JSON or with `print`. CSV and XLSX are refused before the call.
    pub async fn show<R: ApiRequest + UnaryRequest<Response: Name>>(
        &mut self,
        request: R,
        print: impl AsyncFnOnce(&mut Self, &R::Response) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        self.require_non_spreadsheet()?;
        self.show_table(request, print).await
    }

    /// Like [`Self::show`], for a response that is printed as one table and so also supports CSV and XLSX.
    pub async fn show_table<R: ApiRequest + UnaryRequest<Response: Name>>(
        &mut self,
        request: R,
        print: impl AsyncFnOnce(&mut Self, &R::Response) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        let response = self.client.call(&request).await?;
        if self.printed_list_json(&response)? { Ok(()) } else { print(self, &response).await }
    }

    /// Pairs each row with its asset.
    pub async fn with_assets<T>(
        &mut self,
        rows: impl IntoIterator<Item = T>,
        asset_id: impl Fn(&T) -> u32,
    ) -> Result<Vec<(T, api::Asset)>, CliError> {
        let mut pairs = Vec::new();
        for row in rows {
            let asset = self.names.asset_by_id(asset_id(&row)).await?;
            pairs.push((row, asset));
        }
        Ok(pairs)
    }

    /// Pairs each row with its market.
    pub async fn with_markets<T>(
        &mut self,
        rows: impl IntoIterator<Item = T>,
        market_id: impl Fn(&T) -> u32,
    ) -> Result<Vec<(T, Market)>, CliError> {
        let mut pairs = Vec::new();
        for row in rows {
            let market = self.names.market_by_id(market_id(&row)).await?;
            pairs.push((row, market));
        }
        Ok(pairs)
    }

    /// Resolves an optional asset to its id. Returns 0, meaning all assets, for `None`.
    pub async fn asset_id(&mut self, asset: Option<&str>) -> Result<u32, CliError> {
        match asset {
            Some(asset) => Ok(self.names.asset(asset).await?.asset_id),
            None => Ok(0),
        }
    }

    /// Returns whether the output format is JSON or protobuf JSON.
    pub fn prints_json(&self) -> bool {
        matches!(self.output, Output::Json | Output::Protojson)
    }

    /// Returns whether the output format is CSV or XLSX. These formats hold exactly one table.
    pub fn is_for_spreadsheet(&self) -> bool {
        matches!(self.output, Output::Csv | Output::Xlsx)
    }

    /// Like [`Self::printed_json`], for a response that is a single table and so also supports CSV and XLSX.
    pub fn printed_list_json<M: Name>(&self, message: &M) -> Result<bool, CliError> {
        if self.is_for_spreadsheet() { Ok(false) } else { self.printed_json(message) }
    }

    /// Resolves an optional item to its id. Returns 0, meaning all items, for `None`.
    pub async fn item_id(&mut self, item: Option<&str>) -> Result<u32, CliError> {
        match item {
            Some(item) => Ok(self.names.item_asset(item).await?.asset_id),
            None => Ok(0),
        }
    }

    /// Resolves an optional plant to its id. Returns 0, meaning all plants, for `None`.
    pub async fn plant_id(&mut self, plant: Option<&str>) -> Result<u32, CliError> {
        match plant {
            Some(plant) => Ok(self.names.plant(plant).await?.plant_id),
            None => Ok(0),
        }
    }

    /// Resolves an optional market to its id. Returns 0, meaning all markets, for `None`.
    pub async fn market_id(&mut self, market: Option<&str>) -> Result<u32, CliError> {
        match market {
            Some(market) => Ok(self.names.market(market).await?.market.market_id),
            None => Ok(0),
        }
    }

    /// Returns a usage error if the output format is CSV or XLSX. Called for output that is not a list.
    pub fn require_non_spreadsheet(&self) -> Result<(), CliError> {
        if self.is_for_spreadsheet() {
            let reason = "csv and xlsx are supported only for lists that form one table; use json instead".to_owned();
            return Err(CliError::usage("--output", reason));
        }
        Ok(())
    }

    /// Prints a message as JSON if that format is selected. Returns false if the caller must print a table instead.
    pub fn printed_json<M: Name>(&self, message: &M) -> Result<bool, CliError> {
        self.require_non_spreadsheet()?;
        if self.prints_json() {
            print(&format!("{:#}", self.output.to_json(message)))?;
        }
        Ok(self.prints_json())
    }
}
