//! The columns of stock lists and supplier lists.

use counterfoil_client::dates;

use super::{Settings, file, options, with};
use crate::interpret::lists::PartRow;
use crate::notation::numbers::Decimal;
use crate::{Options, Report, files};

/// Reads the rows for a plant with a five-day week.
fn rows(mut options: Options, settings: Settings<'_>) -> Result<Vec<PartRow>, String> {
    options.reading.days_off = 2;
    let lists = files::read(&with(options, settings), &mut Report::default()).map_err(|error| error.to_string())?;
    Ok(lists.into_iter().flat_map(|(_, list)| list.facts).collect())
}

fn number(value: Option<Decimal>) -> String {
    value.map_or("-".to_owned(), |value| value.to_string())
}

pub fn stock(text: &str, settings: Settings<'_>) -> Result<String, String> {
    let describe = |row: PartRow| {
        let (expiry, blocked) =
            (row.expiry.map(dates::format).unwrap_or_default(), if row.is_blocked { "blocked" } else { "" });
        let texts = [&number(row.counted), &row.part.name, &row.location, &row.lot, &expiry, blocked];
        texts.into_iter().filter(|text| !text.is_empty()).collect::<Vec<_>>().join(" ")
    };
    Ok(rows(options(&[], &[text.as_bytes()], None), settings)?.into_iter().map(describe).collect::<Vec<_>>().join("; "))
}

#[test]
fn stock_has_locations_lots_and_expiry_dates() {
    for (text, expected) in [
        (
            "Item,Batch,Expiry Date,Balance Qty\nGlue,B1,2024-01-31,10\nGlue,B2,02/2042,0",
            "10 Glue B1 2024-01-31; 0 Glue B2 2042-02-28",
        ),
        (
            "Artikel;Lagerort;Charge;MHD;Bestand;Status\nLeim;Nord;7;31.01.2040;2,5;gesperrt",
            "2.5 Leim Nord 7 2040-01-31 blocked",
        ),
        ("物料名称,仓库,批号,有效期至,库存数量\n胶水,一号,A1,2027年3月1日,4", "4 胶水 一号 A1 2027-03-01"),
        ("Name,In stock,Quantity\nCap,1,12\nHat,0,0", "12 Cap; 0 Hat"),
        ("Material Name,Product,Stock\nSyrup,Tonic,5\nBottle,Tonic,9", "5 Syrup; 9 Bottle"),
    ] {
        assert_eq!(stock(text, &[]).as_deref(), Ok(expected));
    }
}

#[test]
fn ambiguous_stock_names_its_option() {
    for (text, (name, value), expected) in [
        ("Part,Qty,Expiry\nGlue,1,01/02/2030", ("date-order", "dmy"), "1 Glue 2030-02-01"),
        ("Part,Qty,Vendor lot code\nGlue,1,L7", ("columns", "lot=Vendor lot code"), "1 Glue L7"),
        ("SKU,Qty,Yard\nG-1,1,North\nG-1,2,South", ("columns", "location=Yard"), "1 G-1 North; 2 G-1 South"),
        ("Name,Location,Qty,Value\nNut,A,4,2.00\nBolt,B,1,0.50", ("columns", "line-total=Value"), "4 Nut A; 1 Bolt B"),
        ("Part;Qty;Total\nGlue;1;$1.234,50", ("columns", "line-total=Total"), "1 Glue"),
        ("Part;Qty;Total\nGlue;2;24", ("columns", "quantity=Total"), "24 Glue"),
        ("Part,Qty,Count\nGlue,20,18", ("columns", "quantity=Count"), "18 Glue"),
        ("Part,Qty,Location\nGlue,2,Quarantine", ("value", "Quarantine=blocked"), "2 Glue Quarantine blocked"),
        ("Part,Qty,Last Updated\nGlue,9,2026-11-30\nGlue,8,2026-12-31", ("skip-rows", "2"), "8 Glue"),
        ("Part,Qty\nGlue,2\nGlue,2", ("skip-rows", "3"), "2 Glue"),
        (
            "Part,Qty\nTape,1\nQuarantine,\nGlue,2\nShop:,\nWax,7",
            ("value", "Quarantine=blocked;Shop:=include"),
            "1 Tape; 2 Glue blocked; 7 Wax",
        ),
        ("SKU,Factory,Qty\n1,1,5\n2,2,7\n3,3,4", ("columns", "location=Factory"), "5 1 1; 7 2 2; 4 3 3"),
        ("Part,Qty\nGlue,-1\nTape,2", ("skip-rows", "2"), "2 Tape"),
    ] {
        assert!(stock(text, &[]).is_err_and(|error| error.contains(&format!("--{name}"))), "{text}");
        assert_eq!(stock(text, &[(name, value)]).as_deref(), Ok(expected));
    }
}

#[test]
fn blocked_stock_never_arrives_available() {
    let with_status = |status: &str| stock(&format!("Part,Qty,Status\nGlue,1,{status}"), &[]);
    for status in ["Expired - do not use", "Blocked (not tested)", "Not released", "Recall", "Scrap", "périmé", "过期"]
    {
        assert_eq!(with_status(status).as_deref(), Ok("1 Glue blocked"), "{status}");
    }
    for status in ["", "OK", "In stock", "not blocked", "freigegeben"] {
        assert_eq!(with_status(status).as_deref(), Ok("1 Glue"), "{status}");
    }
    assert_eq!(stock("Part,Qty,Expired\nGlue,1,yes\nTape,2,no", &[]).as_deref(), Ok("1 Glue blocked; 2 Tape"));
    for (text, option) in [
        ("Part,Qty,Status\nGlue,1,Q2", "--ignore-columns Status"),
        ("Part,Qty,Quality check\nGlue,1,Blocked", "--columns 'status=Quality check'"),
        ("Part,Qty,Damaged\nGlue,5,2", "--columns blocked-quantity=Damaged"),
        ("Part,Qty,Valid to date\nGlue,1,2020-01-31", "--columns 'expiry=Valid to date'"),
        ("Part,Qty,THT\nGlue,1,03/2020", "--columns expiry=THT"),
        ("Part,Qty\nTape,2\nExpired:\nGlue,1", "--skip-rows 3"),
        ("Quarantine\nPart,Qty\nGlue,1", "--skip-rows 1"),
    ] {
        let result = stock(text, &[]);
        assert!(result.as_ref().is_err_and(|error| error.contains(option)), "{text}: {result:?}");
    }
    let harmless = "Part;Qty;Date received;Weight;EAN\nGlue;1;2020-01-31;1.234,50;40170725";
    assert_eq!(stock(harmless, &[]).as_deref(), Ok("1 Glue"));
    assert_eq!(stock(&harmless.replace("Weight", "Total"), &[]).as_deref(), Ok("1 Glue"));
}

#[test]
fn a_pack_size_next_to_a_price_stops_the_import() {
    let list = file("suppliers", b"Part,Supplier,Price,Pack size\nSeed,Acme,21.00,5000");
    let options = Options { suppliers: vec![list], ..options(&[], &[], None) };
    assert!(rows(options.clone(), &[]).is_err_and(|error| error.contains("--columns 'price-per=Pack size'")));
    assert_eq!(
        rows(options, &[("columns", "price-per=Pack size")]).map(|rows| number(rows[0].price_per)).as_deref(),
        Ok("5000")
    );
}

#[test]
fn identical_stock_files_are_an_error() {
    let list: &[u8] = b"Part,Qty\nGlue,1";
    assert!(rows(options(&[], &[list, list], None), &[]).is_err_and(|error| error.contains("are identical")));
}

#[test]
fn suppliers_have_pack_prices_and_lead_times() {
    let text = "Part,Vendor,Vendor SKU,Price,Lead time (weeks),MOQ,Multiple\n\
                Nut,North,N-1,4.20/1000,2,500,100\nNut,South,S-9,$21.00 per reel,3 days,,\n";
    let options = Options { suppliers: vec![file("suppliers", text.as_bytes())], ..options(&[], &[], None) };
    let describe = |row: PartRow| {
        let [price, per, minimum, multiple] =
            [row.price, row.price_per, row.order_minimum, row.order_multiple].map(number);
        let PartRow { part, supplier, supplier_number, price_unit, lead_days, .. } = row;
        format!(
            "{} {supplier} {supplier_number} {price}/{per}{price_unit} {lead_days:?} {minimum} {multiple}",
            part.name
        )
    };
    let described: Vec<String> = rows(options, &[]).expect("rows").into_iter().map(describe).collect();
    assert_eq!(described, ["Nut North N-1 4.2/1000 Some(10) 500 100", "Nut South S-9 21/-reel Some(3) - -"]);
}

#[test]
fn shopify_exports_give_the_stock_of_each_variant() {
    let inventory = "Handle,Title,Option1 Value,Option2 Value,SKU,Location,Available (not editable),On hand (current)\n\
                     cap,Cap,Default Title,,,Shop,3,4\ncap,Cap,Default Title,,,Depot,not stocked,not stocked\n\
                     shoe,Shoe,Red,38,,Shop,1,1\nshoe,Shoe,Red,39,,Shop,2,2";
    assert_eq!(stock(inventory, &[]).as_deref(), Ok("4 Cap Shop; 1 Shoe Red 38 Shop; 2 Shoe Red 39 Shop"));
    let products = "Handle,Title,Option1 Value,Variant SKU,Variant Inventory Qty,Image Src\n\
                    shirt,Shirt,S,,5,a.png\nshirt,,M,,6,\nshirt,,,,,b.png";
    assert_eq!(stock(products, &[]).as_deref(), Ok("5 Shirt S; 6 Shirt M"));
}

#[test]
fn stock_is_valued_at_its_cost() {
    let price = |text: &str| {
        rows(options(&[], &[text.as_bytes()], None), &[])
            .map(|rows| format!("{}/{}", number(rows[0].price), number(rows[0].price_per)))
    };
    assert_eq!(price("Part,Qty,Unit Price,Purchase Price\nA,3,25,12").as_deref(), Ok("12/-"));
    assert_eq!(price("Part,Qty,Unit Cost,Total Value\nA,3,,600\nB,2,4,8").as_deref(), Ok("600/3"));
    for (text, advice) in [
        ("Part,Qty,Price,Cost\nA,3,25,36", "price=Cost"),
        ("Part,Qty,Price,Price Unit\nA,500,4,100", "price-per=Price Unit"),
        ("Part,Qty,Unit,Price,Price Unit\nA,500,g,4,kg", "price-per=Price Unit"),
        ("Prices per 100\nPart,Qty,Price\nA,2,4", "may change all prices"),
        ("Quantities in grams\nPart,Qty\nA,500", "unit of all quantities"),
        ("Part,Qty,Unit cost,Total value\nA,10000,0.50,5040", "line-total=Total value"),
        ("Part,Qty,Unit cost,Discount\nA,2,4,10%", "discount=Discount"),
        ("Part,Qty,North\nA,2,4", "--value North=location"),
        ("Part,Qty\nA,2\nQuarantine:\nResins:\nB,7", "Quarantine:=blocked"),
        ("Prices in EUR\nPart,Qty,Price\nA,2,4", "may change all amounts"),
        ("Part,Stock,Physical Count\nA,20,18", "quantity=Physical Count"),
    ] {
        assert!(price(text).is_err_and(|error| error.contains(advice)), "{text}");
    }
}

#[test]
fn a_part_id_next_to_a_name_is_the_part_number() {
    let rows =
        rows(options(&[], &[b"part_id,part_name,stock,reorder_threshold\nP001,Pump,4,20"], None), &[]).expect("rows");
    assert_eq!(rows[0].own_number, "P001");
    assert_eq!(number(rows[0].minimum), "20");
}

#[test]
fn yes_or_no_is_not_the_quantity() {
    let text = "part,in_stock,quantity_available\nPump,Yes,150\nSeal,No,0";
    assert_eq!(stock(text, &[]).as_deref(), Ok("150 Pump; 0 Seal"));
    stock("Product,Amount,In Stock\nMouse,29.99,Yes\nLamp,12.50,Yes", &[]).expect_err("no quantity");
    stock("Product,Amount,In Stock,Available\nMouse,29.99,Yes,40\nLamp,12.50,Yes,7", &[]).expect_err("a question");
    stock("Product,Amount,Available,In Stock\nMouse,29.99,Yes,Yes\nLamp,12.50,Yes,Yes", &[]).expect_err("no quantity");
}

#[test]
fn no_term_of_a_supplier_is_dropped() {
    for (headings, cells, advice) in [
        ("Price,Curr", "100,JPY", "currency=Curr"),
        ("Price,Currency", "100,yen", "--value yen=CODE"),
        ("Price,Approved", "2,No", "status=Approved"),
        ("Price,Quote Expires", "2,2020-01-31", "valid-to=Quote Expires"),
        ("Price,Basis", "12,per 100", "price-per=Basis"),
        ("Price,Discount", "10,40", "discount=Discount"),
        ("Agreed Price", "12.00", "price=Agreed Price"),
        ("Avg Lead Time", "20", "lead-time=Avg Lead Time"),
        ("Price,Valid To", "2,2020-12-31", "may not apply today"),
        ("Price,Status", "2,Discontinued", "Discontinued=exclude"),
    ] {
        let text = format!("Part,Supplier,{headings}\nA,Acme,{cells}");
        let options = Options { suppliers: vec![file("suppliers", text.as_bytes())], ..options(&[], &[], None) };
        assert!(rows(options, &[]).is_err_and(|error| error.contains(advice)), "{text}");
    }
}

#[test]
fn other_columns_qualify_the_terms_of_a_supplier() {
    let list = |text: &str| Options { suppliers: vec![file("suppliers", text.as_bytes())], ..options(&[], &[], None) };
    let text = "Part,supplier_id,Price,Basis,Discount,Lead Time,Lead Time Unit\nA,S-7,10,per 100,40,6,weeks";
    let row = rows(list(text), &[("columns", "price-per=Basis,discount=Discount")]).expect("rows").remove(0);
    assert_eq!([row.supplier, number(row.price), number(row.price_per)], ["S-7", "6", "100"]);
    let months = rows(list("Part,Supplier,Lead time (months)\nA,Acme,2"), &[]).expect("rows");
    assert_eq!(months[0].lead_days, Some(44));
    assert_eq!(row.lead_days, Some(30));
    assert!(rows(list("Part,Company,Price\nA,Acme,2"), &[]).is_err_and(|error| error.contains("supplier=Company")));
}

#[test]
fn the_only_column_of_distinct_text_names_the_parts() {
    let list = "Zork,TotalQty\nSand,7\nLime,2\nClay,3\nGlue,9\nWax,5";
    assert_eq!(stock(list, &[]).as_deref(), Ok("7 Sand; 2 Lime; 3 Clay; 9 Glue; 5 Wax"));
    assert!(stock(&list.replace("Wax", "Sand"), &[]).is_err());
    assert!(stock("Name,Availability\nSand,1\nLime,0", &[]).is_err());
}

#[test]
fn a_list_without_a_header_keeps_its_ids_and_its_first_row() {
    let error = stock("6839,Sand,2.0,7,14.0\n57231,Lime,3.0,5,15.0", &[]).expect_err("no header");
    assert!(error.contains("'part=#2,quantity=#4'  if"), "{error}");
    let settings = [("columns", "part=#1,quantity=#2"), ("ignore-columns", "#3")];
    assert_eq!(stock("Sand,7,Components\nLime,5,Tools", &settings).as_deref(), Ok("7 Sand; 5 Lime"));
}

#[test]
fn a_replaced_negative_quantity_keeps_its_unit() {
    let file = b"Item,Stock\nPipe,-1300 MTR\nBolt,4";
    let facts = rows(options(&[], &[file], None), &[("value", "(negative)=0")]).expect("a stock list");
    assert_eq!((number(facts[0].counted), facts[0].unit.as_str()), ("0".to_owned(), "m"));
}

#[test]
fn available_stock_does_not_replace_unrestricted_stock() {
    let list = "Material,Libre utilización,Disponible\nTILE-A,100,70\nTILE-B,40,30";
    let error = super::import(&super::options(&[], &[list.as_bytes()], None)).0.expect_err("two quantities");
    assert!(error.contains("has several quantity columns"), "{error}");
}

#[test]
fn suppliers_keep_their_rank_their_lead_time_and_their_current_price() {
    let of = |text: &str| crate::Options {
        suppliers: vec![super::file("suppliers", text.as_bytes())],
        ..options(&[], &[], None)
    };
    let ranked = rows(of("Part,Supplier,Lead Time (weeks),is_primary_supplier\nA,Acme,1.5,Y"), &[]).expect("a list");
    assert_eq!((ranked[0].lead_days, ranked[0].is_preferred), (Some(8), true));
    let dated = of("Part,Supplier,Price,MOQ,Effective Date\nA,Acme,12,100,2025-01-01\nA,Acme,13,50,2026-01-01");
    let error = super::import(&dated).0.expect_err("two prices");
    assert!(error.contains("--skip-rows 2 "), "{error}");
    let once = of("Part,Supplier,Price,Effective Date\nA,Acme,12,01/02/2025\nB,Acme,13,03/04/2025");
    assert_eq!(rows(once, &[]).expect("the order does not matter").len(), 2);
    let ambiguous = of("Part,Supplier,Price,Effective Date\nA,Acme,12,01/01/2025\nA,ACME,13,01/07/2026");
    assert!(
        super::import(&ambiguous)
            .0
            .is_err_and(|it| it.contains("--date-order") && !it.contains("later start date\n    --skip-rows 3"))
    );
}

#[test]
fn inventree_stock_has_its_purchase_price_in_its_own_currency() {
    let text = "Part,Part.Name,Part.IPN,Quantity,Purchase Price,Purchase Price Currency\n1,Widget,W1,10,2,USD";
    let read = |text: &str| rows(options(&[], &[text.as_bytes()], None), &[]);
    assert_eq!(read(text).expect("a list")[0].price, Some(Decimal::whole(2)));
    assert!(read(&text.replace("USD", "JPY")).is_err_and(|error| error.contains("JPY")));
}

#[test]
fn a_suppliers_code_does_not_displace_the_products() {
    let text = "product_sku,supplier_code,quantity\nSKU-1,SUP-1,20";
    assert!(stock(text, &[]).is_err_and(|error| error.contains("--columns number=product_sku")));
    assert_eq!(stock(text, &[("columns", "number=product_sku")]).as_deref(), Ok("20 SKU-1"));
}
