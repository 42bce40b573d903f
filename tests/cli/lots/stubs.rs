//! A program with only tonic's generated stubs gets the same results as `ctl`.

use counterfoil::proto::v1 as pb;
use pb::command_service_client::CommandServiceClient;
use pb::operation_service_client::OperationServiceClient;
use tonic::transport::Channel;

use super::{BOX, DISASSEMBLE, GLUE, Shop};

/// Starts a shop that has made the lot B-1 from dated glue, and B-2 from other glue.
async fn shop() -> Shop {
    let shop = Shop::start().await;
    shop.receive("PIN", 12, "");
    shop.receive("GLUE", 4, "--lot G-1 --expires 2099-06-30");
    shop.receive("GLUE", 2, "--lot G-2");
    let steps = ["release", "complete --good 4 --lot B-1"];
    shop.order("--product BOX --quantity 4 --backflush", &steps);
    shop.order("--product BOX --quantity 2 --backflush", &["release", "complete --good 2 --lot B-2"]);
    shop
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn stubs_disassemble_and_recall_like_ctl() {
    let by_ctl = shop().await;
    by_ctl.all(&[
        &format!("{DISASSEMBLE} 1"),
        &format!("{DISASSEMBLE} 1"),
        "inventory recall --asset GLUE --lot G-1 --quarantine CRACKS",
    ]);

    let by_stubs = shop().await;
    let channel = Channel::from_shared(format!("http://{}", by_stubs.endpoint)).expect("a URI").connect_lazy();
    let product = Some(pb::Material { component_id: BOX, quantity: 1, lot: String::new() });
    let options = Some(pb::DisassemblyOptions { all_parts: true, ..Default::default() });
    let disassemble = pb::Disassemble { location_id: 20, product: product.clone(), recovered: Vec::new(), options };
    let command = Some(pb::Command {
        id: "first".into(),
        linked: false,
        body: Some(pb::command::Body::Disassemble(disassemble)),
    });
    CommandServiceClient::new(channel.clone())
        .execute(pb::ExecuteRequest { command })
        .await
        .expect("the call succeeds");
    let mut operations = OperationServiceClient::new(channel);
    // The operation recovers all parts by default.
    let request =
        pb::DisassembleProductsRequest { id: "second".into(), location_id: 20, product, ..Default::default() };
    operations.disassemble_products(request).await.expect("the call succeeds");
    let request = pb::QuarantineRecallRequest {
        id: "recall".into(),
        asset_id: GLUE,
        lot: "G-1".to_owned(),
        reason: "CRACKS".to_owned(),
    };
    while operations.quarantine_recall(request.clone()).await.expect("the call succeeds").into_inner().more {}

    assert_eq!(by_stubs.stock(), ["PIN,,4", "GLUE,G-1,2,2099-06-30,yes", "BOX,B-1,2,,yes", "BOX,B-2,2"]);
    assert_eq!(by_ctl.stock(), by_stubs.stock());
}
