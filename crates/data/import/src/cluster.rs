//! The API calls that an import makes. `ctl` makes them through a [`Client`]; the web console makes them from inside a
//! node.

use counterfoil_client::{Client, ClientError, api};

/// Invokes a macro with the signature of each method of [`Cluster`](crate::Cluster).
#[macro_export]
macro_rules! cluster_calls {
    ($define:ident) => {
        $define! {
            get_account(GetAccountRequest) -> GetAccountResponse;
            get_account_names(GetAccountNamesRequest) -> GetAccountNamesResponse;
            get_caller(GetCallerRequest) -> GetCallerResponse;
            get_command_result(GetCommandResultRequest) -> GetCommandResultResponse;
            get_recall(GetRecallRequest) -> GetRecallResponse;
            get_status(GetStatusRequest) -> GetStatusResponse;
            list_assets(ListAssetsRequest) -> ListAssetsResponse;
            list_boms(ListBomsRequest) -> ListBomsResponse;
            list_items(ListItemsRequest) -> ListItemsResponse;
            list_lots(ListLotsRequest) -> ListLotsResponse;
            list_named_accounts(ListNamedAccountsRequest) -> ListNamedAccountsResponse;
            list_plants(ListPlantsRequest) -> ListPlantsResponse;
            list_stock(ListStockRequest) -> ListStockResponse;
            submit(SubmitRequest) -> SubmitResponse;
        }
    };
}

macro_rules! declare {
    ($($name:ident($request:ident) -> $response:ident;)*) => {
        /// Access to a cluster, with the permissions of the user who imports.
        pub trait Cluster {$(
            /// Calls the API method of this name.
            fn $name(&self, request: api::$request) -> impl Future<Output = Result<api::$response, ClientError>>;
        )*}

        impl Cluster for Client {$(
            async fn $name(&self, request: api::$request) -> Result<api::$response, ClientError> {
                Client::$name(self, request).await
            }
        )*}
    };
}

cluster_calls!(declare);

/// Converts a `NOT_FOUND` error to `None`.
pub fn found<T>(response: Result<T, ClientError>) -> Result<Option<T>, ClientError> {
    match response {
        Err(ClientError::Refused(refusal)) if refusal.reason == "NOT_FOUND" => Ok(None),
        response => response.map(Some),
    }
}

/// Fetches every page of a list.
macro_rules! every {
    ($client:expr, $call:ident, $items:ident, $request:ident { $($field:ident $(: $value:expr)?),* }) => {{
        let mut all = Vec::new();
        let mut token = String::new();
        loop {
            let page = Some(api::Page { size: 1_000, token, descending: false });
            let request = api::$request { $($field $(: $value)?,)* page, ..api::$request::default() };
            let mut response = $client.$call(request).await?;
            all.append(&mut response.$items);
            token = response.next_page_token;
            if token.is_empty() {
                break all;
            }
        }
    }};
}

pub(crate) use every;
