//! Maps HTTP paths to RPCs.

use std::collections::HashMap;
use std::sync::LazyLock;

use prost_reflect::{Kind, MessageDescriptor, MethodDescriptor};
use tonic::codegen::http::uri::PathAndQuery;

use counterfoil_proto::schema;

/// The prefix of every API path.
pub const ROOT: &str = "/v1/";

/// An RPC.
#[derive(Debug, Clone)]
pub struct Method {
    /// The RPC's descriptor, with its request and response types.
    pub descriptor: MethodDescriptor,
    /// The gRPC path.
    pub grpc: PathAndQuery,
}

impl Method {
    fn of(descriptor: MethodDescriptor) -> Option<Self> {
        let path = format!("/{}/{}", descriptor.parent_service().full_name(), descriptor.name());
        Some(Self { grpc: PathAndQuery::from_maybe_shared(path).ok()?, descriptor })
    }

    /// Returns the HTTP path after [`ROOT`].
    pub fn path(&self) -> String {
        format!("{}/{}", self.descriptor.parent_service().name(), self.descriptor.name())
    }

    /// Returns whether the RPC is read-only, and therefore accepts GET. Every RPC accepts POST.
    pub fn reads(&self) -> bool {
        schema::reads(&self.descriptor)
    }

    /// Returns whether the RPC executes a command or an operation, and responds with its one result.
    pub fn executes_with_one_result(&self) -> bool {
        match self.descriptor.parent_service().name() {
            "CommandService" => self.descriptor.name() == "Execute",
            service => service == "OperationService",
        }
    }
}

/// Returns every RPC of the client API.
pub fn methods() -> impl Iterator<Item = Method> {
    schema::methods().filter_map(Method::of)
}

/// Returns every message that can occur in a request.
pub fn request_messages() -> Vec<MessageDescriptor> {
    let (mut messages, mut pending) = (Vec::new(), methods().map(|it| it.descriptor.input()).collect::<Vec<_>>());
    while let Some(message) = pending.pop() {
        if !messages.contains(&message) {
            for field in message.fields() {
                if let Kind::Message(inner) = field.kind() {
                    pending.push(inner);
                }
            }
            messages.push(message);
        }
    }
    messages
}

/// Returns the RPC for a path relative to [`ROOT`].
pub fn find(path: &str) -> Option<&'static Method> {
    static METHODS: LazyLock<HashMap<String, Method>> =
        LazyLock::new(|| methods().map(|method| (method.path(), method)).collect());
    METHODS.get(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An RPC that changes state must not accept GET, because a web page can make a browser send any GET to a node,
    /// with the user's certificate (CSRF).
    #[test]
    fn mutating_rpcs_do_not_accept_get() {
        let changes: Vec<String> = methods().filter(|method| !method.reads()).map(|it| it.path()).collect();
        let expected = [
            "CommandService/Execute",
            "CommandService/Submit",
            "CommandService/Session",
            "CommandService/Preview",
            "BackupService/RunBackup",
            "BackupService/CheckBackup",
            "ClusterService/TransferLeadership",
            "ClusterService/AddMember",
            "ClusterService/PromoteMember",
            "ClusterService/RemoveMember",
            "ClusterService/ReplaceMember",
            "ClusterService/SetMemberAddress",
            "ClusterService/UpgradeCluster",
            "ClusterService/SetLogFilter",
            "ClusterService/AcceptArchiveLoss",
            "OperationService/FirmPlannedOrders",
            "OperationService/AddPlanLines",
            "OperationService/SaveItem",
            "OperationService/EditItemDetails",
            "OperationService/AmendPurchase",
            "OperationService/AmendWorkOrder",
            "OperationService/DisassembleProducts",
            "OperationService/WithdrawGoods",
            "OperationService/QuarantineRecall",
            "OperationService/RepriceOrder",
            "OperationService/RefundTransfer",
            "OperationService/CloseIncome",
        ];
        assert_eq!(changes, expected);
        assert!(
            find("QueryService/GetAccount")
                .is_some_and(|method| method.grpc == "/counterfoil.v1.QueryService/GetAccount")
        );
    }
}
