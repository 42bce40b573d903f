//! Plants, items and bills of materials.

use super::{known_item, known_plant, name_of, too_large};
use crate::convert::production_state;
use crate::errors::ApiError;
use crate::limits::ITEM_PAGE_BYTES;
use crate::paging::PageQuery;
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::digest::hash64;
use counterfoil_core::production::GrossNeed;
use counterfoil_core::production::records::{Item, Plant};
use counterfoil_core::types::{AssetId, BomVersion, Day, LongText};
use counterfoil_proto::convert::{Invalid, Reason, ToWire, request};
use counterfoil_proto::text::search_key;
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(in crate::query) async fn get_plant(&self, req: pb::GetPlantRequest) -> Result<pb::GetPlantResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let id = request::plant_id(req.plant_id)?;
        let find = move |ledger: &Ledger| {
            let centres = ledger.work_centres(id);
            let centres =
                centres.map(|(name, it)| pb::WorkCentre { name: name.to_string(), capacity: Some(it.to_wire()) });
            Ok(pb::Plant { work_centres: centres.collect(), ..plant(ledger, known_plant(ledger, id)?) })
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let plant: Result<pb::Plant, ApiError> = state_read.value;
        Ok(pb::GetPlantResponse { plant: Some(plant?), position: Some(state_read.position) })
    }

    pub(in crate::query) async fn list_plants(
        &self,
        req: pb::ListPlantsRequest,
    ) -> Result<pb::ListPlantsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let page = PageQuery::of(req.page.as_ref(), "plants", &[])?;
        let list = move |ledger: &Ledger| {
            let (plants, token) = page.slice(ledger.plants());
            (plants.into_iter().map(|found| plant(ledger, found)).collect(), token)
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (plants, next_page_token) = state_read.value;
        Ok(pb::ListPlantsResponse { plants, next_page_token, position: Some(state_read.position) })
    }

    pub(in crate::query) async fn get_item(&self, req: pb::GetItemRequest) -> Result<pb::GetItemResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let asset = request::asset_id(req.asset_id, "asset_id")?;
        let find = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_item(ledger, asset)?;
            Ok(ledger.item(asset).map(|item| production_state::item(item, ledger.item_details(asset))))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        Ok(pb::GetItemResponse { item: state_read.value?, position: Some(state_read.position) })
    }

    pub(in crate::query) async fn list_items(
        &self,
        req: pb::ListItemsRequest,
    ) -> Result<pb::ListItemsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let page = PageQuery::of(req.page.as_ref(), "items", &[])?;
        let list = move |ledger: &Ledger| {
            let convert = |item: &Item| production_state::item(item, ledger.item_details(item.asset));
            within_bytes(&page, page.slice(ledger.items().enumerate()), convert)
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (items, next_page_token) = state_read.value;
        Ok(pb::ListItemsResponse { items, next_page_token, position: Some(state_read.position) })
    }

    pub(in crate::query) async fn find_items(
        &self,
        req: pb::FindItemsRequest,
    ) -> Result<pb::FindItemsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        if req.text.len() > LongText::LEN_MAX {
            let message = format!("must be at most {} bytes", LongText::LEN_MAX);
            return Err(Invalid::new("text", Reason::OutOfRange, message).into());
        }
        let (wanted, partial) = (search_key(&req.text), req.partial);
        if wanted.is_empty() {
            return Err(Invalid::missing("text").into());
        }
        let page = PageQuery::of(req.page.as_ref(), "found items", &[hash64(wanted.as_bytes()), partial.into()])?;
        let list = move |ledger: &Ledger| {
            let matches =
                |text: &str| if partial { search_key(text).contains(&wanted) } else { search_key(text) == wanted };
            let shows = |item: &&Item| ledger.item_texts(item.asset).any(matches);
            let found = match ledger.items_with_text(&wanted, partial, search_key, page.item_cursor()) {
                Some(candidates) => page.filtered_candidates(candidates, shows),
                None => page.filtered_slice(ledger.items().enumerate(), |(_, item)| shows(item)),
            };
            let convert = |item: &Item| production_state::item(item, ledger.item_details(item.asset));
            within_bytes(&page, found, convert)
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (items, next_page_token) = state_read.value;
        Ok(pb::FindItemsResponse { items, next_page_token, position: Some(state_read.position) })
    }

    pub(in crate::query) async fn get_bom(&self, req: pb::GetBomRequest) -> Result<pb::GetBomResponse, ApiError> {
        use pb::get_bom_request::Key;
        let consistency = request::consistency(req.consistency.as_ref())?;
        let product = request::asset_id(req.product_id, "product_id")?;
        let key = req.key.ok_or_else(|| Invalid::missing("key"))?;
        let find = move |ledger: &Ledger| {
            let found = match key {
                Key::Version(version) => ledger.bom(product, BomVersion(version)),
                Key::OnDay(day) => ledger.bom_on(product, Day(day)),
            };
            found.map(|it| it.to_wire())
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let bom = state_read.value.ok_or_else(|| no_bom(product, &key))?;
        Ok(pb::GetBomResponse { bom: Some(bom), position: Some(state_read.position) })
    }

    pub(in crate::query) async fn list_boms(&self, req: pb::ListBomsRequest) -> Result<pb::ListBomsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let product = request::asset_id(req.product_id, "product_id")?;
        let page = PageQuery::of(req.page.as_ref(), "boms", &[u64::from(product.0)])?;
        let list = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_item(ledger, product)?;
            let versions: Vec<_> = ledger.boms(product).collect();
            Ok(within_bytes(&page, page.slice(versions.into_iter().enumerate()), |it| it.to_wire()))
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (boms, next_page_token) = state_read.value?;
        Ok(pb::ListBomsResponse { boms, next_page_token, position: Some(state_read.position) })
    }

    pub(in crate::query) async fn explode_bom(
        &self,
        req: pb::ExplodeBomRequest,
    ) -> Result<pb::ExplodeBomResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let product = request::asset_id(req.product_id, "product_id")?;
        let quantity = request::quantity(req.quantity, "quantity")?;
        let day = Day(req.on_day);
        let find = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_item(ledger, product)?;
            let too_much = |item| {
                let message =
                    format!("is too large: the required quantity or cost of {} overflows", name_of(ledger, item));
                Invalid::new("quantity", Reason::OutOfRange, message)
            };
            let needs = ledger.gross_needs(product, quantity, day).map_err(too_much)?;
            let cost = |need: &GrossNeed| match (need.leaf, need.item.asset) {
                (true, item) => ledger.cost_at_standard(item, need.quantity).ok_or_else(|| too_much(item)),
                (false, _) => Ok(0),
            };
            let priced = needs.into_iter().map(|need| Ok((need, cost(&need)?))).collect::<Result<Vec<_>, Invalid>>()?;
            let currency = ledger.item(product).map_or(AssetId(0), |item| item.currency);
            let exploded = production_state::explosion(product, priced, currency);
            exploded.map_err(|error| too_large(ledger, error))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        Ok(pb::ExplodeBomResponse { position: Some(state_read.position), ..state_read.value? })
    }

    pub(in crate::query) async fn list_where_used(
        &self,
        req: pb::ListWhereUsedRequest,
    ) -> Result<pb::ListWhereUsedResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let component = request::asset_id(req.component_id, "component_id")?;
        let page = PageQuery::of(req.page.as_ref(), "where used", &[u64::from(component.0)])?;
        let list = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_item(ledger, component)?;
            let uses: Vec<_> = ledger.where_used(component).collect();
            let (uses, token) = page.slice(uses.into_iter());
            Ok((uses.into_iter().map(|(bom, line)| production_state::where_used(bom, line)).collect(), token))
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (uses, next_page_token) = state_read.value?;
        Ok(pb::ListWhereUsedResponse { uses, next_page_token, position: Some(state_read.position) })
    }
}

/// Converts a page of entries, each with its index in the whole list. The page ends early at [`ITEM_PAGE_BYTES`].
fn within_bytes<T, M: prost::Message>(
    page: &PageQuery,
    (entries, token): (Vec<(usize, T)>, String),
    convert: impl Fn(T) -> M,
) -> (Vec<M>, String) {
    let (mut listed, mut bytes) = (Vec::new(), 0);
    for (offset, entry) in entries {
        if bytes >= ITEM_PAGE_BYTES {
            return (listed, page.token_before(offset));
        }
        let message = convert(entry);
        bytes += message.encoded_len();
        listed.push(message);
    }
    (listed, token)
}

/// Converts a plant to its protobuf message.
pub(super) fn plant(ledger: &Ledger, plant: &Plant) -> pb::Plant {
    ledger.calendar(plant.id).map(|calendar| production_state::plant(plant, calendar)).unwrap_or_default()
}

fn no_bom(product: AssetId, key: &pb::get_bom_request::Key) -> ApiError {
    use pb::get_bom_request::Key;
    let key = match key {
        Key::Version(version) => format!("product {product}, version {version}"),
        Key::OnDay(day) => format!("product {product}, day {day}"),
    };
    ApiError::NotFound { what: "bill of materials", key }
}
