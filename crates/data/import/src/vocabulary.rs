//! The column headings that people and programs use, in several languages.
//!
//! Headings are separated by spaces and compared in their [folded](crate::words::folded) form. A final `number`,
//! `nummer`, `num`, `nr` or `#` equals `no`.

use std::sync::LazyLock;

use crate::headings::Field;
use crate::words::{Words, set};

/// The headings of each field, in groups of decreasing preference. Two matches in the same group are ambiguous.
pub const HEADINGS: &[(Field, &[&str])] = &[
    (
        Field::ParentNumber,
        &["parentpartno parentno parentpn parentitemcode parentitemno parentcode parentsku assemblyno assemblypartno \
           baugruppenno codeparent 父件编码 父项编码 父项物料编码 母件编码 父件料号"],
    ),
    (
        Field::ParentName,
        &["assembly parent parentname parentpart parentitem parentassembly baugruppe oberteil composé articleparent \
           父件 父件名称 父项 父项物料名称 母件 母件名称"],
    ),
    (Field::Times, &["assemblymultiplier assemblyqty assemblyquantity"]),
    (
        Field::Number,
        &[
            "partno pn itemcode artikelno teileno",
            "ipn internalpartno internalreference articleno sachno materialno",
            "sku",
            "partcode productcode productno stockcode stockno materialcode componentno componentcode childpartno \
             defaultcode artno artikelcode teilno bauteilno komponentenno identno internereferenz codearticle \
             codeproduit réfarticle référencearticle référenceinterne référenceproduit numérodepièce nopièce noarticle \
             codice codicearticolo código códigoartículo códigoproducto códigodelproducto códigodoproduto kodebarang \
             númerodeparte nodepieza númerodepieza артикул 物料编码 物料编号 物料代码 物料号 料号 \
             零件号 零件编号 存货编码 商品编码 商品编号 产品编码 产品编号 子件编码 子项物料编码 品号 货号 料號 品番 部品番号 품번",
            "no itemno code itemid productid materialid код 编码 编号 代号 图号 商品",
        ],
    ),
    (
        Field::MakerNumber,
        &[
            "mpn manufacturerpartno manufacturerpart manufacturerpartnumber1 mfrpartno mfgpartno",
            "manufacturepartno manufacturerpn manufacturerno manufacturerspartno mfrpn mfgpn mfpn mfrno mfgno mfrpart mfgpart manfno \
             manfpartno manufpartno herstellerno herstellerteileno herstellerartikelno herstellerbezeichnung \
             réffabricant référencefabricant 制造商编号 制造商型号 制造商料号 厂家型号 厂商型号 原厂型号 メーカー型番",
        ],
    ),
    (
        Field::CatalogNumber,
        &["lcsc lcscpart lcscpartno jlcpcbpart jlcpcbpartno supplierpart supplierpartno supplierpartnumber1"],
    ),
    (
        Field::SupplierNumber,
        &["orderno ordercode orderingcode supplierpn supplierno suppliercode suppliersku supplierref supplieritemno \
           supplierspartno suppliersno supplierproductcode vendorpartno vendorpart vendorpn vendorno vendorsku \
           vendorproductcode distributorpartno distributorpn catalogno catalogueno catno spn digikey digikeypartno \
           digikeypn digikeyno mouser mouserpartno mouserpn mouserno farnell farnellno mcmaster mcmasterno \
           mcmasterpartno reichelt lcscno lcsccode bestellno lieferantenartikelno réffournisseur référencefournisseur \
           codecommande 供应商编号 供应商料号 立创编号"],
    ),
    (
        Field::Name,
        &[
            "name partname itemname productname componentname bezeichnung benennung label",
            "part item component child product article artikel teil bauteil pièce pieza",
            "materialname artikelname artikelbezeichnung teilename bauteilname produktname materialkurztext \
             materialdescription nom libellé intitulé nomduproduit nomdelapièce nombre nome naam nazwa název namn \
             наименование название 名称 物料名称 零件名称 元件名称 器件名称 元器件名称 材料名称 产品名称 商品名称 \
             存货名称 子件名称 子项物料名称 品名 名稱 部品名 품명 medicinename drugname ingredientname \
             nombredelproducto nombreproducto nombredelartículo nomedoproduto nomeproduto nomproduit nomdelarticle \
             namabarang namaproduk namaobat 配件名称 部件名称 物品名称 货品名称 物资名称",
            "parts items components komponente produkt composant composants produit matériel élément componente \
             producto productos produto produtos artículo artículos articolo onderdeel товар деталь 物料 零件 元件 器件 元器件 项目 部品 материалы ingredient \
             rawmaterial",
        ],
    ),
    (
        Field::Value,
        &[
            "value val designation wert valeur valor valore waarde номинал 规格 型号 规格型号 型号规格 参数 值 数值 數值 規格 型番 규격",
        ],
    ),
    (
        Field::Footprint,
        &["footprint package gehäuse", "pcbfootprint bauform boîtier empreinte encapsulado корпус 封装 フットプリント"],
    ),
    (
        Field::Description,
        &[
            "description beschreibung descripción",
            "desc descr partdescription itemdescription productdescription componentdescription artikelbeschreibung \
             descrizione descrição omschrijving opis popis описание 描述 物料描述",
        ],
    ),
    (
        Field::Variant,
        &["size dimension dimensions length width thickness diameter color colour material finish grade type model \
           modelno spec specs specification specifications variant rev revision version voltage tolerance rating \
           größe groesse abmessung abmessungen maße länge farbe werkstoff typ norm variante ausführung taille longueur \
           couleur matière matériau modèle indice tamaño medida modelo tipo размер материал 尺寸 长度 颜色 材质 材料 \
           类型 版本 libref"],
    ),
    (
        Field::Maker,
        &[
            "manufacturer manufacturername mfr mfg mf brand hersteller marke fabricant marque fabricante marca производитель \
           制造商 品牌 厂家 厂商",
        ],
    ),
    (
        Field::Quantity,
        &[
            "quantity qty qnty qtyperassembly quantityperassembly menge anzahl stückzahl stück quantité qté cantidad \
             quantità aantal количество 数量 qtyper quantityper qtyperboard quantityperboard qtyperpcb quantityperpcb \
             qtyperunit quantityperunit qtyrequired quantityrequired requiredqty requiredquantity qtyreq qtyreqd \
             qtyneeded quantityneeded bomqty bomquantity itemqty itemquantity 用量 单位用量 单机用量 单台用量",
            "qnt quant quan qt qtty qta qtd qtde cant quantidade anz stk stueck stueckzahl komponentenmenge antal \
             ilość počet množství adet määrä колво кол 物料数量 零件数量 个数 件数 數量 員数 個数 수량",
            "count cnt pcs pieces needed required perboard nb nbr nbre",
            "amount amt units nombre",
        ],
    ),
    (
        Field::Designators,
        &[
            "designator designators referencedesignator referencedesignators refdes partreference partreferences \
             repère repères 位号 元件位号 позиционноеобозначение",
            "reference references refs ref referenz referencia обозначение",
        ],
    ),
    (
        Field::ItemNumber,
        &[
            "itemno item pos posno position index no n line lineno id findno sno srno slno lfdno positionsno rep numéro \
           noarticle nodeelemento numarticolo 项目号 \
           поз пп 序号 项次 编号 番号",
        ],
    ),
    (
        Field::Level,
        &["level bomlevel indentlevel lvl lev lv bomlvl levelno indent indenture indenturelevel depth structurelevel \
           assemblylevel explosionlevel hierarchy hierarchylevel ebene stufe baustufe strukturstufe strukturebene \
           auflösungsstufe stücklistenebene niveau niv nivel livello уровень 层级 层次 级别 阶层 级次 bom层级 階層 レベル"],
    ),
    (
        Field::Price,
        &[
            "unitcost unitprice priceperunit supplierunitprice supplierunitprice1 stückpreis einzelpreis",
            "price preis rate standardcost",
            "costperunit priceeach costeach priceea costea priceperitem costperitem priceperpiece priceitem priceunit \
             costunit purchaseprice buyprice costprice valuationrate einkaufspreis ekpreis ek ep preisprostück prixunitaire pu \
             prixdachat coûtunitaire preciounitario costounitario prezzounitario 单价 單價 単価 采购单价 단가 \
             商品单价 产品单价 物料单价 材料单价 参考单价 含税单价 成本单价 成本价 进价 进货价 prixunit costeunitario \
             preciodecompra preciocompra preçounitário custounitário hargasatuan",
            "cost kosten prix coût precio costo prezzo preço prijs cena цена 价格 harga",
        ],
    ),
    (Field::PricePer, &["per priceper pricequantity priceqty preiseinheit pe"]),
    (Field::Currency, &["currency währung devise moneda valuta валюта 币种 货币"]),
    (
        Field::Minimum,
        &[
            "minimumstock minstock minimum reorderpoint reorderlevel mindestbestand meldebestand",
            "minstocklevel minimumstocklevel stockminimum stockmini seuildalerte seuilminimum pointdecommande \
             stockmínimo estoquemínimo 最低库存 再订货点",
        ],
    ),
    (
        Field::Unit,
        &[
            "unit uom unitofmeasure einheit stockuom",
            "units um unitofmeasurement unitsofmeasure measureunit baseunit baseunitofmeasure baseuom bun stockunit \
             componentunit quantityunit qtyunit me meins mengeneinheit maßeinheit basismengeneinheit einh unité unitédemesure udm \
             unidad unidaddemedida unità unidade unidadedemedida satuan eenheid jednostka jm ед едизм единицаизмерения 单位 计量单位 基本单位 \
             單位 単位 단위",
        ],
    ),
    (Field::Optional, &["optional isoptional optionnel facultatif opcional 可选"]),
    (
        Field::NotPlaced,
        &["dnp dnf dni dnl dnm donotplace donotpopulate donotfit donotinstall donotload donotmount donotstuff \
           notplaced notpopulated notfitted nofit nopop noload nostuff excludefrombom excludedfrombom nichtbestückt \
           nichtbestücken unbestückt nonmonté nepasmonter 不贴 不焊 未実装"],
    ),
    (
        Field::Placed,
        &["fitted populate populated placed installed mounted loaded stuffed inbom includeinbom bestückt bestücken \
           monté 是否贴装 是否焊接"],
    ),
    (
        Field::Loss,
        &[
            "attrition loss losspercent scrap scrappercent scrapfactor scraprate componentscrap waste wastage ausschuss \
           verschnitt perte rebut merma 损耗 损耗率",
        ],
    ),
    (Field::Structure, &["bomstructure stücklistenstruktur structuredelanomenclature bom表结构"]),
    (Field::SetUp, &["setupquantity"]),
    (Field::Multiple, &["roundingmultiple"]),
    (
        Field::Location,
        &[
            "warehouse warehousename lager lagerort entrepôt dépôt magasin almacén magazzino склад 仓库 店仓 仓库名称 倉庫",
            "location locationname stocklocation storagelocation sloc store standort ort localisation emplacement ubicación 存放位置 存放地点",
            "bin binlocation shelf lagerplatz fach casier 库位 货位",
        ],
    ),
    (
        Field::Lot,
        &[
            "lot lotno lotcode lotid lotserialno lotserial batch batchno batchid batchcode charge chargenno losno numérodelot nolot \
           nodelot lote lotto партия 批号 批次 批次号 ロット",
        ],
    ),
    (
        Field::Expiry,
        &["expiry expirydate expires expireson expiration expirationdate exp expdate bestbefore bestbeforedate useby \
           usebydate bbd bbdate sled mhd verfallsdatum verfalldatum ablaufdatum haltbarbis mindesthaltbarkeitsdatum péremption \
           datedepéremption datedexpiration dlc dluo ddm caducidad fechadecaducidad vencimiento scadenza validade \
           fechadevencimiento fechavencimiento datadevalidade tanggalkadaluarsa tanggalkedaluwarsa \
           срокгодности 有效期 有效期至 失效日期 到期日 到期日期 过期日期"],
    ),
    (
        Field::Blocked,
        &[
            "blocked quarantine quarantined onhold gesperrt bloqué quarantaine 冻结 expired recalled abgelaufen périmé 过期",
        ],
    ),
    (Field::Status, &["status stockstatus lotstatus qualitystatus state zustand statut état estado 状态"]),
    (
        Field::Supplier,
        &["supplier suppliername vendor vendorname distributor lieferant händler fournisseur proveedor fornitore \
           fornecedor leverancier поставщик 供应商 供应商名称"],
    ),
    (
        Field::LeadTime,
        &["leadtime leaddays deliverytime deliveryleadtime lieferzeit wiederbeschaffungszeit délai délaidelivraison \
           plazodeentrega 交期 交货期 提前期 采购周期"],
    ),
    (
        Field::OrderMinimum,
        &["moq minimumorder minorder minimumorderquantity minimumorderqty minorderqty minorderquantity \
           mindestbestellmenge mindestmenge mindestabnahme minimumdecommande 起订量 最小起订量 最小订购量"],
    ),
    (Field::OrderMultiple, &["ordermultiple orderincrement spq bestellvielfaches multipledecommande 最小包装量"]),
    (Field::PriceFrom, &["pricebreak breakquantity breakqty fromquantity staffelmenge abmenge"]),
];

/// Headings of the quantity in stock lists. They take precedence over `quantity`, which may mean something else there.
pub const IN_STOCK: &[&str] = &[
    "instock onhand qtyonhand quantityonhand onhandquantity stock totalstock balanceqty actualqty bestand lagerbestand",
    "onhandqty qoh soh stockonhand stockqty stockquantity stocklevel currentstock closingstock physicalstock \
     qtyinstock quantityinstock unitsinstock counted countedquantity inventoriedquantity istbestand gezähltemenge aktuellerbestand lagermenge enstock \
     quantitéenstock qtéenstock stockactuel stockphysique stockréel existencia existencias giacenza estoque voorraad \
     closingbalance closingqty endingstock endinginventory stockbalance balancequantity currentqty currentquantity \
     endbestand stockfinal cantidadenstock existenciaactual quantidadeemestoque estoqueatual stok stokakhir sisastok \
     结存 结余数量 期末库存 期末数量 现有库存 库存数 \
     остаток 库存 库存量 库存数量 现存量 结存数量 当前库存 在庫 在庫数 재고",
];
/// Headings that give the quantity in a stock list if no other column does.
pub const IN_STOCK_OTHERWISE: &str = "inventory balance available availableqty availablequantity qtyavailable \
     quantityavailable availablestock stockavailable saldo solde disponible stockdisponible cantidaddisponible";
/// Headings that give the quantity in a bill of materials if no other column does, as in a distributor's shopping cart.
pub static IN_BILLS_OTHERWISE: Words = LazyLock::new(|| {
    set("orderqty orderquantity qtyordered quantityordered orderedqty bestellmenge 购买数量 订购数量 采购数量")
});

/// Headings that have a meaning of their own in a supplier list.
pub const OF_SUPPLIERS: &[(Field, &str)] = &[
    (Field::OrderMinimum, "minimum min minqty minquantity minimumqty minimumquantity"),
    (Field::OrderMultiple, "multiple"),
    (Field::PriceFrom, "quantity qty menge quantité 数量"),
];

/// Keywords of columns that hold free text, which says nothing reliable about a part's identity.
pub static REMARKS: Words = LazyLock::new(|| {
    set("comment note notes remark purpose usage function bemerkung anmerkung kommentar hinweis notiz verwendung \
         remarque observation nota notas comentario opmerking keterangan observaciones примечание 备注 说明 用途 備考 비고")
});
/// Keywords of columns that cannot change a quantity, a unit, the structure or a part's identity.
pub static HARMLESS: Words = LazyLock::new(|| {
    set("total subtotal extended ext sum price cost costs amount valuation weight date created updated modified \
         category group section subsystem datasheet image photo rohs reach ordered bought purchased received check \
         popularity smd smt tht layer side rotation midx midy posx posy gesamt summe preis gp gewicht datum kategorie kategori categoría gruppe \
         bestellt prix montant poids catégorie importe сумма 总价 金额 合计 小计 重量 日期 类别 分类 图片")
});
/// Keywords that suggest the meaning of an unknown column.
pub static HINTS: LazyLock<Vec<(Field, Words)>> = LazyLock::new(|| {
    vec![
        (Field::Expiry, Words::new(|| set("expiry expiration expires verfall haltbar péremption 有效期 失效"))),
        (Field::Lot, Words::new(|| set("lot batch charge 批号 批次"))),
        (Field::Location, Words::new(|| set("location warehouse lagerort entrepôt emplacement 仓库 库位"))),
        (Field::Blocked, Words::new(|| set("blocked quarantine gesperrt sperrbestand bloqué"))),
        (Field::ParentName, Words::new(|| set("parent übergeordnet 父件 父项 母件 上级"))),
        (Field::Times, Words::new(|| set("multiplier factor faktor"))),
        (Field::Quantity, Words::new(|| set("qty quantity quantité qté menge anzahl cantidad pack vpe 数量 用量"))),
    ]
});
/// Keywords of columns that may hold the stock on hand.
pub static BALANCES: Words = LazyLock::new(|| {
    set("stock stok onhand balance closing remaining final bestand existencia estoque saldo 库存 结存 结余")
});
/// Keywords of columns that hold a target for the stock.
pub static LIMITS: Words = LazyLock::new(|| {
    set("min max mini maxi minimum maximum mínimo máximo safety reorder target mindest sicherheit 最低 最高 安全")
});
/// Keywords of columns that hold money.
pub static MONEY: Words = LazyLock::new(|| {
    set("price cost costs total subtotal amount preis kosten summe prix montant precio importe 价 金额")
});
/// Keywords of dates that are not expiry dates.
pub static OTHER_DATES: Words = LazyLock::new(|| {
    set(
        "created updated modified added received receipt entry purchase order ordered delivery count counted stocktake \
         last manufacture mfg production posting eingang wareneingang erstellt geändert inventur herstell lieferdatum \
         réception achat création fabrication entrée 入库 生产 盘点 创建 更新",
    )
});
/// Keywords of columns that give the number of units in a pack.
pub static PACK_SIZES: Words = LazyLock::new(|| {
    set("pack packsize packing packaging pkg reel box carton case vpe verpackung gebinde conditionnement colisage 包装")
});
/// Keywords of quantities that do not describe what a product contains.
pub static OTHER_QUANTITIES: Words = LazyLock::new(|| {
    set("order buy purchase stock available reserved allocated inventory spare min max minimum maximum reorder sold \
         incoming outgoing forecast transit committed backorder bestell bestand commande 库存 采购 在途 在单 预计")
});
