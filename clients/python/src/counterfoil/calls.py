"""One method for each unary call of the API, with the request's fields as keyword arguments.

Written by `generate` from proto/; do not edit. If a response has only one field besides its position, the method
returns that field. List methods return iterators that fetch further pages automatically.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterator, Sequence
from typing import Any

from . import messages as m
from .amounts import Amount
from .fields import OMITTED, Day, Id, Time
from .stubs import Stubs


class AsyncCalls:
    """The unary calls, for asyncio."""

    stubs: Stubs

    async def _ask(self, _method: Any, _part: str, **request: object) -> Any:
        raise NotImplementedError

    async def _report(self, _method: Any, _part: str, _page_size: int, **request: object) -> Any:
        raise NotImplementedError

    def _list(self, _method: Any, _part: str, _page_size: int, _descending: bool, **request: object) -> AsyncIterator[Any]:
        raise NotImplementedError

    async def get_ancestry(self, *, known: Sequence[m.Timeline] = ()) -> m.GetAncestryResponse:
        """Returns the ledger's timelines, and how much of a reader's history is part of it.

        Call it before resuming from a stored position. The read is linearizable.
        """
        return await self._ask(self.stubs.event.GetAncestry, "", known=known)

    async def get_asset(
        self,
        *,
        asset_id: int | str | None = None,
        code: str | None = None,
        consistency: m.Consistency | None = None,
    ) -> m.Asset:
        """Returns an asset by id or code."""
        return await self._ask(
            self.stubs.query.GetAsset,
            "asset",
            asset_id=asset_id,
            code=code,
            consistency=consistency,
        )

    def list_assets(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Asset]:
        """Lists the assets."""
        return self._list(self.stubs.query.ListAssets, "assets", page_size, descending, consistency=consistency)

    async def get_market(
        self,
        *,
        market_id: int | None = None,
        symbol: str | None = None,
        consistency: m.Consistency | None = None,
    ) -> m.Market:
        """Returns a market by id or symbol."""
        return await self._ask(
            self.stubs.query.GetMarket,
            "market",
            market_id=market_id,
            symbol=symbol,
            consistency=consistency,
        )

    def list_markets(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Market]:
        """Lists the markets."""
        return self._list(self.stubs.query.ListMarkets, "markets", page_size, descending, consistency=consistency)

    async def get_account(
        self,
        *,
        account_id: int | str = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetAccountResponse:
        """Returns a consistent snapshot of an account, its balances and its reservations."""
        return await self._ask(self.stubs.query.GetAccount, "", account_id=account_id, consistency=consistency)

    def list_accounts(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Account]:
        """Lists the accounts in creation order.

        Accounts that the caller may read only through a role over a name prefix are listed last, in name order.
        """
        return self._list(self.stubs.query.ListAccounts, "accounts", page_size, descending, consistency=consistency)

    def list_balances(
        self,
        *,
        account_id: int | str = 0,
        at_sequence: int = 0,
        consistency: m.Consistency | None = None,
        at_time: Time = 0,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Balance]:
        """Lists an account's balances, either current or as of a past sequence or time."""
        return self._list(
            self.stubs.query.ListBalances,
            "balances",
            page_size,
            descending,
            account_id=account_id,
            at_sequence=at_sequence,
            consistency=consistency,
            at_time=at_time,
        )

    async def get_order(
        self,
        *,
        account_id: int | str = 0,
        order: m.OrderReference | None = None,
        consistency: m.Consistency | None = None,
    ) -> m.GetOrderResponse:
        """Returns an open or ended order with its fills."""
        return await self._ask(
            self.stubs.query.GetOrder,
            "",
            account_id=account_id,
            order=order,
            consistency=consistency,
        )

    def list_orders(
        self,
        *,
        account_id: int | str = 0,
        market_id: int = 0,
        side: m.Side = m.Side.UNSPECIFIED,
        include_ended: bool = False,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Order]:
        """Lists the open orders of an account or a market, or the full order history of an account.

        If a market has more than 20,000 open orders, an account must be specified; use StreamOrderBook to get all
        orders in the market's book.
        """
        return self._list(
            self.stubs.query.ListOrders,
            "orders",
            page_size,
            descending,
            account_id=account_id,
            market_id=market_id,
            side=side,
            include_ended=include_ended,
            consistency=consistency,
        )

    def list_trades(
        self,
        *,
        account_id: int | str = 0,
        market_id: int = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Trade]:
        """Lists the trades of a market or an account."""
        return self._list(
            self.stubs.query.ListTrades,
            "trades",
            page_size,
            descending,
            account_id=account_id,
            market_id=market_id,
            consistency=consistency,
        )

    def list_postings(
        self,
        *,
        account_id: int | str = 0,
        asset_id: int | str = 0,
        consistency: m.Consistency | None = None,
        from_time: Time = 0,
        until_time: Time = 0,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.PostingEntry]:
        """Lists an account's postings, for one asset or for all assets."""
        return self._list(
            self.stubs.query.ListPostings,
            "postings",
            page_size,
            descending,
            account_id=account_id,
            asset_id=asset_id,
            consistency=consistency,
            from_time=from_time,
            until_time=until_time,
        )

    async def get_transfer(
        self,
        *,
        transfer_id: Id = b"",
        transfer_key: str = "",
        consistency: m.Consistency | None = None,
    ) -> m.GetTransferResponse:
        """Returns a transfer in any state."""
        return await self._ask(
            self.stubs.query.GetTransfer,
            "",
            transfer_id=transfer_id,
            transfer_key=transfer_key,
            consistency=consistency,
        )

    def list_transfers(
        self,
        *,
        account_id: int | str = 0,
        asset_id: int | str = 0,
        consistency: m.Consistency | None = None,
        from_time: Time = 0,
        until_time: Time = 0,
        code: int = 0,
        user_data: Id = b"",
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.GetTransferResponse]:
        """Lists an account's incoming and outgoing transfers."""
        return self._list(
            self.stubs.query.ListTransfers,
            "transfers",
            page_size,
            descending,
            account_id=account_id,
            asset_id=asset_id,
            consistency=consistency,
            from_time=from_time,
            until_time=until_time,
            code=code,
            user_data=user_data,
        )

    async def get_command_result(
        self,
        *,
        scope: m.CommandScope = m.CommandScope.UNSPECIFIED,
        account_id: int | str = 0,
        id: Id = b"",
        key: str = "",
        consistency: m.Consistency | None = None,
    ) -> m.GetCommandResultResponse:
        """Returns the result of a command by its idempotency key."""
        return await self._ask(
            self.stubs.query.GetCommandResult,
            "",
            scope=scope,
            account_id=account_id,
            id=id,
            key=key,
            consistency=consistency,
        )

    async def get_caller(self) -> m.GetCallerResponse:
        """Returns the principal that the caller is authenticated as, and its permissions."""
        return await self._ask(self.stubs.access.GetCaller, "")

    def list_principals(self, *, page_size: int = 1000, descending: bool = False) -> AsyncIterator[m.Principal]:
        """Lists all principals. Requires the administrator role."""
        return self._list(self.stubs.access.ListPrincipals, "principals", page_size, descending)

    def list_audit_trail(
        self,
        *,
        principal: str = "",
        from_time: Time = 0,
        until_time: Time = 0,
        kind: m.AuditKind = m.AuditKind.UNSPECIFIED,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Record]:
        """
        Lists the audit trail: every change to permissions or reference data by an authenticated principal, every
        command rejected for a missing permission, and the entries that nodes added with AddAuditEntry. Reading the
        audit trail is itself audited. Requires read access to everything.
        """
        return self._list(
            self.stubs.access.ListAuditTrail,
            "records",
            page_size,
            descending,
            principal=principal,
            from_time=from_time,
            until_time=until_time,
            kind=kind,
        )

    def list_approval_requests(
        self,
        *,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.ApprovalRequest]:
        """Returns the approval policy, and lists the waiting requests, oldest first.

        A caller sees its own requests, and those for whose accounts or market it has read access. Other requests
        require read access to everything.
        """
        return self._list(self.stubs.access.ListApprovalRequests, "requests", page_size, descending)

    async def get_account_names(
        self,
        *,
        names: Sequence[str] = (),
        account_ids: Sequence[int | str] = (),
        consistency: m.Consistency | None = None,
    ) -> Sequence[m.AccountLabel]:
        """Translates account names to numbers and numbers to names.

        Names are permanent, so a client can cache the results.
        """
        return await self._ask(
            self.stubs.accounting.GetAccountNames,
            "accounts",
            names=names,
            account_ids=account_ids,
            consistency=consistency,
        )

    def list_named_accounts(
        self,
        *,
        name_prefix: str = "",
        type: m.AccountType = m.AccountType.UNSPECIFIED,
        metadata_value: str = "",
        metadata_key: str = "",
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.AccountBalances]:
        """Lists accounts with their balances, by name prefix, type or metadata."""
        return self._list(
            self.stubs.accounting.ListNamedAccounts,
            "accounts",
            page_size,
            descending,
            name_prefix=name_prefix,
            type=type,
            metadata_value=metadata_value,
            metadata_key=metadata_key,
            consistency=consistency,
        )

    async def get_transaction(
        self,
        *,
        transaction_id: Id = b"",
        transaction_key: str = "",
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
    ) -> m.GetTransactionResponse:
        """Returns a transaction in any state, with its captures and reversals. This method fetches all pages."""
        return await self._report(
            self.stubs.accounting.GetTransaction,
            "changes",
            page_size,
            transaction_id=transaction_id,
            transaction_key=transaction_key,
            consistency=consistency,
        )

    def list_transaction_changes(
        self,
        *,
        transaction_id: Id = b"",
        transaction_key: str = "",
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.TransactionChange]:
        """Iterates over the changes of `get_transaction`, fetching one page at a time."""
        return self._list(
            self.stubs.accounting.GetTransaction,
            "changes",
            page_size,
            descending,
            transaction_id=transaction_id,
            transaction_key=transaction_key,
            consistency=consistency,
        )

    def list_transactions(
        self,
        *,
        reference: str = "",
        metadata_value: str = "",
        metadata_key: str = "",
        name_prefix: str = "",
        consistency: m.Consistency | None = None,
        from_date: Day | None = None,
        through_date: Day | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.TransactionDetails]:
        """Finds transactions by reference, metadata or effective date."""
        return self._list(
            self.stubs.accounting.ListTransactions,
            "transactions",
            page_size,
            descending,
            reference=reference,
            metadata_value=metadata_value,
            metadata_key=metadata_key,
            name_prefix=name_prefix,
            consistency=consistency,
            from_date=from_date,
            through_date=through_date,
        )

    def list_holds(
        self,
        *,
        account_id: int | str = 0,
        side: m.EntrySide = m.EntrySide.UNSPECIFIED,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.HeldLeg]:
        """Lists the pending transactions and transfers that an account pays or receives, oldest first."""
        return self._list(
            self.stubs.accounting.ListHolds,
            "holds",
            page_size,
            descending,
            account_id=account_id,
            side=side,
            consistency=consistency,
        )

    async def get_statement(
        self,
        *,
        account_id: int | str = 0,
        asset_id: int | str = 0,
        from_date: Day | None = None,
        through_date: Day | None = None,
        basis: m.DateBasis = m.DateBasis.UNSPECIFIED,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
    ) -> m.GetStatementResponse:
        """Returns an account's statement for a period.

        All pages reflect the same sequence. This method fetches all pages.
        """
        return await self._report(
            self.stubs.accounting.GetStatement,
            "lines",
            page_size,
            account_id=account_id,
            asset_id=asset_id,
            from_date=from_date,
            through_date=through_date,
            basis=basis,
            consistency=consistency,
        )

    def list_statement_lines(
        self,
        *,
        account_id: int | str = 0,
        asset_id: int | str = 0,
        from_date: Day | None = None,
        through_date: Day | None = None,
        basis: m.DateBasis = m.DateBasis.UNSPECIFIED,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.StatementLine]:
        """Iterates over the lines of `get_statement`, fetching one page at a time."""
        return self._list(
            self.stubs.accounting.GetStatement,
            "lines",
            page_size,
            descending,
            account_id=account_id,
            asset_id=asset_id,
            from_date=from_date,
            through_date=through_date,
            basis=basis,
            consistency=consistency,
        )

    async def get_trial_balance(
        self,
        *,
        through_date: Day | None = None,
        basis: m.DateBasis = m.DateBasis.UNSPECIFIED,
        grouping: m.Grouping = m.Grouping.UNSPECIFIED,
        name_prefix: str = "",
        depth: int = 0,
        asset_id: int | str = 0,
        at_sequence: int = 0,
        include_zero: bool = False,
        consistency: m.Consistency | None = None,
        from_date: Day | None = None,
        income_statement: bool = False,
        include_stock_value: bool = False,
        infer_closing_entries: bool = False,
        include_closing_entries: bool = False,
        page_size: int = 1000,
    ) -> m.GetTrialBalanceResponse:
        """Returns a trial balance or an income statement, by account, name prefix or account type.

        All pages reflect the same sequence. This method fetches all pages.
        """
        return await self._report(
            self.stubs.accounting.GetTrialBalance,
            "rows",
            page_size,
            through_date=through_date,
            basis=basis,
            grouping=grouping,
            name_prefix=name_prefix,
            depth=depth,
            asset_id=asset_id,
            at_sequence=at_sequence,
            include_zero=include_zero,
            consistency=consistency,
            from_date=from_date,
            income_statement=income_statement,
            include_stock_value=include_stock_value,
            infer_closing_entries=infer_closing_entries,
            include_closing_entries=include_closing_entries,
        )

    def list_trial_balance_rows(
        self,
        *,
        through_date: Day | None = None,
        basis: m.DateBasis = m.DateBasis.UNSPECIFIED,
        grouping: m.Grouping = m.Grouping.UNSPECIFIED,
        name_prefix: str = "",
        depth: int = 0,
        asset_id: int | str = 0,
        at_sequence: int = 0,
        include_zero: bool = False,
        consistency: m.Consistency | None = None,
        from_date: Day | None = None,
        income_statement: bool = False,
        include_stock_value: bool = False,
        infer_closing_entries: bool = False,
        include_closing_entries: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.TrialBalanceRow]:
        """Iterates over the rows of `get_trial_balance`, fetching one page at a time."""
        return self._list(
            self.stubs.accounting.GetTrialBalance,
            "rows",
            page_size,
            descending,
            through_date=through_date,
            basis=basis,
            grouping=grouping,
            name_prefix=name_prefix,
            depth=depth,
            asset_id=asset_id,
            at_sequence=at_sequence,
            include_zero=include_zero,
            consistency=consistency,
            from_date=from_date,
            income_statement=income_statement,
            include_stock_value=include_stock_value,
            infer_closing_entries=infer_closing_entries,
            include_closing_entries=include_closing_entries,
        )

    async def run_backup(self, *, kind: m.BackupKind = m.BackupKind.UNSPECIFIED) -> m.RunBackupResponse:
        """Starts a backup, on a follower if possible, and returns without waiting for it to finish.

        The backup has every command that was acknowledged before the call.
        """
        return await self._ask(self.stubs.backup.RunBackup, "", kind=kind)

    async def list_backups(self) -> m.ListBackupsResponse:
        """Lists the completed backups in the target, oldest first."""
        return await self._ask(self.stubs.backup.ListBackups, "")

    async def check_backup(self, *, backup_id: str = "", trial: bool = False) -> int:
        """Starts verifying a backup, and returns without waiting for the result."""
        return await self._ask(self.stubs.backup.CheckBackup, "node_id", backup_id=backup_id, trial=trial)

    async def get_backup_status(self) -> m.GetBackupStatusResponse:
        """Returns the health and progress of backups."""
        return await self._ask(self.stubs.backup.GetBackupStatus, "")

    async def get_status(self) -> m.GetStatusResponse:
        """Returns the cluster's status as seen by the responding node."""
        return await self._ask(self.stubs.cluster.GetStatus, "")

    async def transfer_leadership(self, *, node_id: int = 0) -> int:
        """Transfers leadership to another voter."""
        return await self._ask(self.stubs.cluster.TransferLeadership, "leader_id", node_id=node_id)

    async def add_member(
        self,
        *,
        node_id: int = 0,
        client_endpoint: str = "",
        raft_endpoint: str = "",
    ) -> Sequence[m.Member]:
        """Adds a node as a learner (a non-voting member).

        The node must be running with an empty data directory and be reachable.
        """
        return await self._ask(
            self.stubs.cluster.AddMember,
            "members",
            node_id=node_id,
            client_endpoint=client_endpoint,
            raft_endpoint=raft_endpoint,
        )

    async def promote_member(self, *, node_id: int = 0) -> Sequence[m.Member]:
        """Promotes a learner to a voter. The learner must have nearly caught up with the log."""
        return await self._ask(self.stubs.cluster.PromoteMember, "members", node_id=node_id)

    async def remove_member(self, *, node_id: int = 0) -> Sequence[m.Member]:
        """Removes a member. Its node id can never be reused."""
        return await self._ask(self.stubs.cluster.RemoveMember, "members", node_id=node_id)

    async def replace_member(self, *, old_node_id: int = 0, new_node_id: int = 0) -> Sequence[m.Member]:
        """Promotes a learner and removes a voter in a single membership change."""
        return await self._ask(
            self.stubs.cluster.ReplaceMember,
            "members",
            old_node_id=old_node_id,
            new_node_id=new_node_id,
        )

    async def set_member_address(
        self,
        *,
        node_id: int = 0,
        client_endpoint: str = "",
        raft_endpoint: str = "",
    ) -> Sequence[m.Member]:
        """Changes a member's endpoints. The member must already be reachable at the new address."""
        return await self._ask(
            self.stubs.cluster.SetMemberAddress,
            "members",
            node_id=node_id,
            client_endpoint=client_endpoint,
            raft_endpoint=raft_endpoint,
        )

    async def upgrade_cluster(self) -> m.UpgradeClusterResponse:
        """
        Raises the feature level to the newest level that the leader supports, or reports the member that prevents it.
        The leader also does this by itself, as soon as every member supports the level and none has
        `cluster.hold_level`. A raise is irreversible: versions that do not support the level can no longer be members.
        """
        return await self._ask(self.stubs.cluster.UpgradeCluster, "")

    async def set_log_filter(self, *, filter: str = "") -> m.SetLogFilterResponse:
        """Changes the log filter of the responding node. The change lasts until the node exits."""
        return await self._ask(self.stubs.cluster.SetLogFilter, "", filter=filter)

    async def get_archive_status(self) -> m.GetArchiveStatusResponse:
        """Returns the status of the archive, as seen by the responding node."""
        return await self._ask(self.stubs.cluster.GetArchiveStatus, "")

    async def accept_archive_loss(self, *, first_sequence: int = 0, last_sequence: int = 0) -> Sequence[m.EventRange]:
        """Accepts the loss of the objects of corrupt volumes that the leader's scrub has found without an intact copy.

        They then no longer raise an alarm, or block restores and retention; a later loss does. Reading a missing event
        fails with HISTORY_LOST. Nothing is deleted from the archive, and the acceptance ends for an object that becomes
        intact again.
        """
        return await self._ask(
            self.stubs.cluster.AcceptArchiveLoss,
            "lost",
            first_sequence=first_sequence,
            last_sequence=last_sequence,
        )

    def list_fills(
        self,
        *,
        account_id: int | str = 0,
        market_id: int = 0,
        from_time: Time = 0,
        until_time: Time = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Fill]:
        """Lists an account's fills in a period, from the account's own side.

        It includes reported trades and corrections.
        """
        return self._list(
            self.stubs.trading.ListFills,
            "fills",
            page_size,
            descending,
            account_id=account_id,
            market_id=market_id,
            from_time=from_time,
            until_time=until_time,
            consistency=consistency,
        )

    async def list_positions(
        self,
        *,
        account_id: int | str = 0,
        market_id: int = 0,
        at_time: Time = 0,
        consistency: m.Consistency | None = None,
        by_asset: bool = False,
    ) -> Sequence[m.MarketPosition]:
        """Returns an account's position and its profit and loss in each market, now or at a past time."""
        return await self._ask(
            self.stubs.trading.ListPositions,
            "positions",
            account_id=account_id,
            market_id=market_id,
            at_time=at_time,
            consistency=consistency,
            by_asset=by_asset,
        )

    async def get_profit(
        self,
        *,
        account_id: int | str = 0,
        currency_asset_id: int | str = 0,
        from_time: Time = 0,
        until_time: Time = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetProfitResponse:
        """Returns an account's profit and loss in a period, in a currency that the caller chooses."""
        return await self._ask(
            self.stubs.trading.GetProfit,
            "",
            account_id=account_id,
            currency_asset_id=currency_asset_id,
            from_time=from_time,
            until_time=until_time,
            consistency=consistency,
        )

    async def get_trade(self, *, trade_id: int = 0, consistency: m.Consistency | None = None) -> m.GetTradeResponse:
        """Returns a settled trade of any kind, and whether it was cancelled or corrected."""
        return await self._ask(self.stubs.trading.GetTrade, "", trade_id=trade_id, consistency=consistency)

    async def get_trade_report(self, *, report_id: int = 0, consistency: m.Consistency | None = None) -> m.TradeReport:
        """Returns a trade report in any state."""
        return await self._ask(
            self.stubs.trading.GetTradeReport,
            "report",
            report_id=report_id,
            consistency=consistency,
        )

    def list_trade_reports(
        self,
        *,
        account_id: int | str = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.TradeReport]:
        """Lists the trade reports that await confirmation or settlement."""
        return self._list(
            self.stubs.trading.ListTradeReports,
            "reports",
            page_size,
            descending,
            account_id=account_id,
            consistency=consistency,
        )

    async def list_fee_tiers(self, *, consistency: m.Consistency | None = None) -> Sequence[m.SetFeeTier]:
        """Lists the rates of all fee tiers. Requires permission to read everything."""
        return await self._ask(self.stubs.trading.ListFeeTiers, "tiers", consistency=consistency)

    async def get_fee_rates(
        self,
        *,
        account_id: int | str = 0,
        market_id: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetFeeRatesResponse:
        """Returns the fee rates that an account's next order in a market would have."""
        return await self._ask(
            self.stubs.trading.GetFeeRates,
            "",
            account_id=account_id,
            market_id=market_id,
            consistency=consistency,
        )

    async def get_cancel_timers(
        self,
        *,
        account_id: int | str = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetCancelTimersResponse:
        """Returns the state of an account's dead man's switch and of its cancel-on-disconnect timers."""
        return await self._ask(self.stubs.trading.GetCancelTimers, "", account_id=account_id, consistency=consistency)

    async def get_quotes(
        self,
        *,
        account_id: int | str = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetQuotesResponse:
        """Returns an account's open quotes, and the state of their protection."""
        return await self._ask(self.stubs.trading.GetQuotes, "", account_id=account_id, consistency=consistency)

    async def get_order_states(
        self,
        *,
        order_ids: Sequence[int] = (),
        through_sequence: int = 0,
        key_prefix: str = "",
    ) -> m.GetOrderStatesResponse:
        """Returns orders as they were at a past event, so that a reader of the event stream need not store them."""
        return await self._ask(
            self.stubs.trading.GetOrderStates,
            "",
            order_ids=order_ids,
            through_sequence=through_sequence,
            key_prefix=key_prefix,
        )

    async def get_gateway_session(
        self,
        *,
        name: str = "",
        principal: str = "",
        saved_at: int = 0,
        omit_data: bool = False,
        consistency: m.Consistency | None = None,
    ) -> m.GetGatewaySessionResponse:
        """Returns the owner and the saved data of a gateway's session."""
        return await self._ask(
            self.stubs.trading.GetGatewaySession,
            "",
            name=name,
            principal=principal,
            saved_at=saved_at,
            omit_data=omit_data,
            consistency=consistency,
        )

    async def get_book(
        self,
        *,
        market_id: int = 0,
        depth: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetBookResponse:
        """Returns the order book aggregated by price: the best `depth` levels of each side."""
        return await self._ask(
            self.stubs.market_data.GetBook,
            "",
            market_id=market_id,
            depth=depth,
            consistency=consistency,
        )

    async def get_order_book(
        self,
        *,
        market_id: int = 0,
        limit: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetOrderBookResponse:
        """Returns the individual orders in the book, in priority order."""
        return await self._ask(
            self.stubs.market_data.GetOrderBook,
            "",
            market_id=market_id,
            limit=limit,
            consistency=consistency,
        )

    async def get_statistics(
        self,
        *,
        market_id: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.MarketStatistics:
        """Returns a market's trading statistics for the current day and its best prices."""
        return await self._ask(
            self.stubs.market_data.GetStatistics,
            "statistics",
            market_id=market_id,
            consistency=consistency,
        )

    def list_candles(
        self,
        *,
        market_id: int = 0,
        interval_seconds: int = 0,
        from_time: Time = 0,
        until_time: Time = 0,
        consistency: m.Consistency | None = None,
        utc_days: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Candle]:
        """Lists a market's candles (open, high, low, close and volume per interval)."""
        return self._list(
            self.stubs.market_data.ListCandles,
            "candles",
            page_size,
            descending,
            market_id=market_id,
            interval_seconds=interval_seconds,
            from_time=from_time,
            until_time=until_time,
            consistency=consistency,
            utc_days=utc_days,
        )

    def list_tickers(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.MarketStatistics]:
        """Lists the statistics of all markets."""
        return self._list(self.stubs.market_data.ListTickers, "tickers", page_size, descending, consistency=consistency)

    async def firm_planned_orders(
        self,
        *,
        id: Id = b"",
        key: str = "",
        plan_id: int = 0,
        planning_day: int = 0,
        until_day: int | None = None,
        location_id: int | str = 0,
        output_id: int | str = 0,
        backflush: bool = False,
        over_issue: m.OverIssue = m.OverIssue.UNSPECIFIED,
        versions: Sequence[m.ChosenVersion] = (),
        expedited: bool = False,
        substituted: bool = False,
    ) -> m.FirmPlannedOrdersResponse:
        """Calculates a plan's requirements, and creates the planned work orders and purchases."""
        return await self._ask(
            self.stubs.operation.FirmPlannedOrders,
            "",
            id=id,
            key=key,
            plan_id=plan_id,
            planning_day=planning_day,
            until_day=until_day,
            location_id=location_id,
            output_id=output_id,
            backflush=backflush,
            over_issue=over_issue,
            versions=versions,
            expedited=expedited,
            substituted=substituted,
        )

    async def add_plan_lines(
        self,
        *,
        id: Id = b"",
        key: str = "",
        plan_id: int = 0,
        lines: Sequence[m.DemandLine] = (),
    ) -> m.AddPlanLinesResponse:
        """Adds demand lines to a plan, and numbers them."""
        return await self._ask(self.stubs.operation.AddPlanLines, "", id=id, key=key, plan_id=plan_id, lines=lines)

    async def save_item(
        self,
        *,
        id: Id = b"",
        key: str = "",
        asset_id: int | str = 0,
        source: m.Source = m.Source.UNSPECIFIED,
        currency_asset_id: int | str = 0,
        lead_days: int | None = None,
        lot_rule: m.LotRule | None = None,
        lot_minimum: Amount | None = None,
        lot_multiple: Amount | None = None,
        safety_stock: Amount | None = None,
        reorder_point: Amount | None = None,
        standard_cost: Amount | None = None,
        fine_cost: int | None = None,
        lot_tracked: bool | None = None,
        phantom: bool | None = None,
    ) -> m.CommandResult:
        """Defines an item, or changes some of its planning parameters."""
        return await self._ask(
            self.stubs.operation.SaveItem,
            "result",
            id=id,
            key=key,
            asset_id=asset_id,
            source=source,
            currency_asset_id=currency_asset_id,
            lead_days=lead_days,
            lot_rule=lot_rule,
            lot_minimum=lot_minimum,
            lot_multiple=lot_multiple,
            safety_stock=safety_stock,
            reorder_point=reorder_point,
            standard_cost=standard_cost,
            fine_cost=fine_cost,
            lot_tracked=lot_tracked,
            phantom=phantom,
        )

    async def edit_item_details(
        self,
        *,
        id: Id = b"",
        key: str = "",
        asset_id: int | str = 0,
        name: str | None = None,
        description: str | None = None,
        part_number: str | None = None,
        stock_unit: str | None = None,
        clear_conversions: bool = False,
        remove_conversions: Sequence[str] = (),
        set_conversions: Sequence[m.UnitConversion] = (),
        substitutes: m.Substitutes | None = None,
        clear_suppliers: bool = False,
        remove_supplier_ids: Sequence[int | str] = (),
        add_suppliers: Sequence[m.SupplierEdit] = (),
        set_suppliers: Sequence[m.SupplierEdit] = (),
    ) -> m.CommandResult:
        """Changes an item's details, including single units and suppliers."""
        return await self._ask(
            self.stubs.operation.EditItemDetails,
            "result",
            id=id,
            key=key,
            asset_id=asset_id,
            name=name,
            description=description,
            part_number=part_number,
            stock_unit=stock_unit,
            clear_conversions=clear_conversions,
            remove_conversions=remove_conversions,
            set_conversions=set_conversions,
            substitutes=substitutes,
            clear_suppliers=clear_suppliers,
            remove_supplier_ids=remove_supplier_ids,
            add_suppliers=add_suppliers,
            set_suppliers=set_suppliers,
        )

    async def amend_purchase(
        self,
        *,
        id: Id = b"",
        key: str = "",
        purchase_id: int = 0,
        quantity: Amount | None = None,
        due_day: int | None = None,
    ) -> m.CommandResult:
        """Records a supplier's confirmation of a purchase, with any change to its quantity or delivery day."""
        return await self._ask(
            self.stubs.operation.AmendPurchase,
            "result",
            id=id,
            key=key,
            purchase_id=purchase_id,
            quantity=quantity,
            due_day=due_day,
        )

    async def amend_work_order(
        self,
        *,
        id: Id = b"",
        key: str = "",
        work_order_id: int = 0,
        quantity: Amount | None = None,
        start_day: int | None = None,
        due_day: int | None = None,
    ) -> m.CommandResult:
        """Changes a work order's quantity or dates, and keeps the values that the request omits."""
        return await self._ask(
            self.stubs.operation.AmendWorkOrder,
            "result",
            id=id,
            key=key,
            work_order_id=work_order_id,
            quantity=quantity,
            start_day=start_day,
            due_day=due_day,
        )

    async def disassemble_products(
        self,
        *,
        id: Id = b"",
        key: str = "",
        location_id: int | str = 0,
        product: m.Material | None = None,
        recovered: Sequence[m.Material] = (),
        options: m.DisassemblyOptions | None = None,
        release_reason: str | None = None,
    ) -> m.DisassembleProductsResponse:
        """Executes Disassemble or Salvage.

        Unlike with those commands, a violation of the lot rules fails with INVALID_ARGUMENT and a message that names
        the work orders or lots to choose from.
        """
        return await self._ask(
            self.stubs.operation.DisassembleProducts,
            "",
            id=id,
            key=key,
            location_id=location_id,
            product=product,
            recovered=recovered,
            options=options,
            release_reason=release_reason,
        )

    async def withdraw_goods(
        self,
        *,
        id: Id = b"",
        key: str = "",
        undo_completion: m.UndoCompletion | None = None,
        return_purchase: m.ReturnPurchase | None = None,
    ) -> m.CommandResult:
        """Executes UndoCompletion or ReturnPurchase, with the same differences as DisassembleProducts."""
        return await self._ask(
            self.stubs.operation.WithdrawGoods,
            "result",
            id=id,
            key=key,
            undo_completion=undo_completion,
            return_purchase=return_purchase,
        )

    async def quarantine_recall(
        self,
        *,
        asset_id: int | str = 0,
        lot: str = "",
        reason: str = "",
        id: Id = b"",
        key: str = "",
    ) -> m.QuarantineRecallResponse:
        """Quarantines a lot and every lot made from it."""
        return await self._ask(
            self.stubs.operation.QuarantineRecall,
            "",
            asset_id=asset_id,
            lot=lot,
            reason=reason,
            id=id,
            key=key,
        )

    async def reprice_order(
        self,
        *,
        id: Id = b"",
        key: str = "",
        account_id: int | str = 0,
        order: m.OrderReference | None = None,
        limit_price: Amount = 0,
    ) -> m.CommandResult:
        """Changes only an order's limit price. AmendOrder can do the same."""
        return await self._ask(
            self.stubs.operation.RepriceOrder,
            "result",
            id=id,
            key=key,
            account_id=account_id,
            order=order,
            limit_price=limit_price,
        )

    async def refund_transfer(
        self,
        *,
        id: Id = b"",
        key: str = "",
        transfer_id: Id = b"",
        transfer_key: str = "",
        amount: Amount = OMITTED,
        full_amount: bool = False,
    ) -> m.CommandResult:
        """Reverses a transfer, in full or in part, given only its id."""
        return await self._ask(
            self.stubs.operation.RefundTransfer,
            "result",
            id=id,
            key=key,
            transfer_id=transfer_id,
            transfer_key=transfer_key,
            amount=amount,
            full_amount=full_amount,
        )

    async def close_income(
        self,
        *,
        id: Id = b"",
        key: str = "",
        name_prefix: str = "",
        through_date: Day | None = None,
        equity_account_id: int | str = 0,
    ) -> m.CommandResult:
        """Moves the balances of revenue and expense accounts to an equity account, as closing entries."""
        return await self._ask(
            self.stubs.operation.CloseIncome,
            "result",
            id=id,
            key=key,
            name_prefix=name_prefix,
            through_date=through_date,
            equity_account_id=equity_account_id,
        )

    async def get_plant(self, *, plant_id: int = 0, consistency: m.Consistency | None = None) -> m.Plant:
        """Returns a plant with its calendar and work centres."""
        return await self._ask(self.stubs.production.GetPlant, "plant", plant_id=plant_id, consistency=consistency)

    def list_plants(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Plant]:
        """Lists the plants."""
        return self._list(self.stubs.production.ListPlants, "plants", page_size, descending, consistency=consistency)

    async def get_item(self, *, asset_id: int | str = 0, consistency: m.Consistency | None = None) -> m.Item:
        """Returns an item."""
        return await self._ask(self.stubs.production.GetItem, "item", asset_id=asset_id, consistency=consistency)

    def list_items(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Item]:
        """Lists the items."""
        return self._list(self.stubs.production.ListItems, "items", page_size, descending, consistency=consistency)

    def find_items(
        self,
        *,
        text: str = "",
        partial: bool = False,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Item]:
        """Finds items by their code, part number, supplier's code or name."""
        return self._list(
            self.stubs.production.FindItems,
            "items",
            page_size,
            descending,
            text=text,
            partial=partial,
            consistency=consistency,
        )

    async def get_bom(
        self,
        *,
        product_id: int | str = 0,
        version: int | None = None,
        on_day: int | None = None,
        consistency: m.Consistency | None = None,
    ) -> m.Bom:
        """Returns a bill of materials, either a specific version or the version in effect on a day."""
        return await self._ask(
            self.stubs.production.GetBom,
            "bom",
            product_id=product_id,
            version=version,
            on_day=on_day,
            consistency=consistency,
        )

    def list_boms(
        self,
        *,
        product_id: int | str = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Bom]:
        """Lists all versions of a product's bill of materials."""
        return self._list(
            self.stubs.production.ListBoms,
            "boms",
            page_size,
            descending,
            product_id=product_id,
            consistency=consistency,
        )

    def list_where_used(
        self,
        *,
        component_id: int | str = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.WhereUsed]:
        """Lists the bill of materials lines that use an item as a component."""
        return self._list(
            self.stubs.production.ListWhereUsed,
            "uses",
            page_size,
            descending,
            component_id=component_id,
            consistency=consistency,
        )

    async def explode_bom(
        self,
        *,
        product_id: int | str = 0,
        quantity: Amount = 0,
        on_day: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.ExplodeBomResponse:
        """
        Returns the gross requirements and the cost for a quantity of a product, through all levels and ignoring stock.
        """
        return await self._ask(
            self.stubs.production.ExplodeBom,
            "",
            product_id=product_id,
            quantity=quantity,
            on_day=on_day,
            consistency=consistency,
        )

    async def get_components(
        self,
        *,
        product_id: int | str = 0,
        quantity: Amount = 0,
        on_day: int = 0,
        consistency: m.Consistency | None = None,
    ) -> Sequence[m.Material]:
        """
        Returns the components that a quantity of a product contains, without optional lines, attrition and set-up
        quantities. Phantom items are replaced by their own components.
        """
        return await self._ask(
            self.stubs.production.GetComponents,
            "components",
            product_id=product_id,
            quantity=quantity,
            on_day=on_day,
            consistency=consistency,
        )

    async def convert_quantity(
        self,
        *,
        item_id: int | str = 0,
        number: str = "",
        unit: str = "",
        consistency: m.Consistency | None = None,
    ) -> m.ConvertQuantityResponse:
        """Converts a quantity such as 250 g or 3 boxes to the item's smallest unit. It fails instead of rounding."""
        return await self._ask(
            self.stubs.production.ConvertQuantity,
            "",
            item_id=item_id,
            number=number,
            unit=unit,
            consistency=consistency,
        )

    async def roll_up_cost(
        self,
        *,
        product_id: int | str = 0,
        on_day: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.RollUpCostResponse:
        """Returns a product's cost, rolled up level by level from purchased materials and operations."""
        return await self._ask(
            self.stubs.production.RollUpCost,
            "",
            product_id=product_id,
            on_day=on_day,
            consistency=consistency,
        )

    def list_stock(
        self,
        *,
        plant_id: int = 0,
        asset_id: int | str = 0,
        location_id: int | str = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.StockLevel]:
        """Lists a plant's stock of each item, in total and by location."""
        return self._list(
            self.stubs.production.ListStock,
            "stock",
            page_size,
            descending,
            plant_id=plant_id,
            asset_id=asset_id,
            location_id=location_id,
            consistency=consistency,
        )

    def list_reorder(
        self,
        *,
        plant_id: int = 0,
        consistency: m.Consistency | None = None,
        count_late_orders: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.StockLevel]:
        """Lists the items whose available plus on-order quantity in a plant is at or below the reorder point."""
        return self._list(
            self.stubs.production.ListReorder,
            "stock",
            page_size,
            descending,
            plant_id=plant_id,
            consistency=consistency,
            count_late_orders=count_late_orders,
        )

    def list_stock_policies(
        self,
        *,
        plant_id: int = 0,
        to_replenish: bool = False,
        consistency: m.Consistency | None = None,
        count_late_orders: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.KeptStock]:
        """
        Lists the stock policies of a plant and its locations, with the quantities that currently need replenishing.
        """
        return self._list(
            self.stubs.production.ListStockPolicies,
            "policies",
            page_size,
            descending,
            plant_id=plant_id,
            to_replenish=to_replenish,
            consistency=consistency,
            count_late_orders=count_late_orders,
        )

    def list_lots(
        self,
        *,
        asset_id: int | str = 0,
        account_id: int | str | None = None,
        lot: str | None = None,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Lot]:
        """Lists an account's lots of an item, oldest first, or the accounts that hold a given lot."""
        return self._list(
            self.stubs.production.ListLots,
            "lots",
            page_size,
            descending,
            asset_id=asset_id,
            account_id=account_id,
            lot=lot,
            consistency=consistency,
        )

    async def get_work_order(
        self,
        *,
        work_order_id: int = 0,
        consistency: m.Consistency | None = None,
        with_standard: bool = False,
    ) -> m.WorkOrderDetail:
        """Returns an open or ended work order, with its material requirements and the progress of its operations."""
        return await self._ask(
            self.stubs.production.GetWorkOrder,
            "work_order",
            work_order_id=work_order_id,
            consistency=consistency,
            with_standard=with_standard,
        )

    def list_work_orders(
        self,
        *,
        plant_id: int = 0,
        state: m.WorkOrderState = m.WorkOrderState.UNSPECIFIED,
        product_id: int | str = 0,
        consistency: m.Consistency | None = None,
        include_ended: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.WorkOrder]:
        """Lists a plant's open work orders, and optionally its ended ones."""
        return self._list(
            self.stubs.production.ListWorkOrders,
            "work_orders",
            page_size,
            descending,
            plant_id=plant_id,
            state=state,
            product_id=product_id,
            consistency=consistency,
            include_ended=include_ended,
        )

    async def trace_lot(
        self,
        *,
        asset_id: int | str = 0,
        lot: str = "",
        direction: m.TraceDirection = m.TraceDirection.UNSPECIFIED,
        consistency: m.Consistency | None = None,
    ) -> m.TraceLotResponse:
        """Traces a lot forward or backward through work orders, transfers and trades."""
        return await self._ask(
            self.stubs.production.TraceLot,
            "",
            asset_id=asset_id,
            lot=lot,
            direction=direction,
            consistency=consistency,
        )

    async def get_recall(
        self,
        *,
        asset_id: int | str = 0,
        lot: str = "",
        consistency: m.Consistency | None = None,
    ) -> m.GetRecallResponse:
        """Returns the whereabouts of a lot and of everything made from it: in stock, scrapped or delivered."""
        return await self._ask(self.stubs.production.GetRecall, "", asset_id=asset_id, lot=lot, consistency=consistency)

    def list_recall(
        self,
        *,
        asset_id: int | str = 0,
        lot: str = "",
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.RecallEntry]:
        """Returns a recall of any size, page by page."""
        return self._list(
            self.stubs.production.ListRecall,
            "entries",
            page_size,
            descending,
            asset_id=asset_id,
            lot=lot,
            consistency=consistency,
        )

    async def get_composition(
        self,
        *,
        plant_id: int = 0,
        product_id: int | str = 0,
        lot: str = "",
        work_order_id: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetCompositionResponse:
        """Returns the parts that work orders built into a product, which a disassembly can recover."""
        return await self._ask(
            self.stubs.production.GetComposition,
            "",
            plant_id=plant_id,
            product_id=product_id,
            lot=lot,
            work_order_id=work_order_id,
            consistency=consistency,
        )

    def list_expiring_lots(
        self,
        *,
        plant_id: int = 0,
        by_day: int = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.StockedLot]:
        """Lists a plant's lots that expire soon, have expired or are in quarantine."""
        return self._list(
            self.stubs.production.ListExpiringLots,
            "lots",
            page_size,
            descending,
            plant_id=plant_id,
            by_day=by_day,
            consistency=consistency,
        )

    def list_stock_value(
        self,
        *,
        plant_id: int = 0,
        from_time: Time = 0,
        until_time: Time = 0,
        consistency: m.Consistency | None = None,
        moving_average: bool = False,
        by_day: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.StockValue]:
        """Lists the value of a plant's stock at standard or moving average cost, with the changes by cause."""
        return self._list(
            self.stubs.production.ListStockValue,
            "values",
            page_size,
            descending,
            plant_id=plant_id,
            from_time=from_time,
            until_time=until_time,
            consistency=consistency,
            moving_average=moving_average,
            by_day=by_day,
        )

    async def get_production_state(
        self,
        *,
        plant_id: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetProductionStateResponse:
        """
        Returns a consistent snapshot of a plant's plans, work orders, planned purchases, shortages, work in progress
        and stock.
        """
        return await self._ask(self.stubs.production.GetProductionState, "", plant_id=plant_id, consistency=consistency)

    async def get_plan(self, *, plan_id: int = 0, consistency: m.Consistency | None = None) -> m.GetPlanResponse:
        """Returns an open production plan with all its lines."""
        return await self._ask(self.stubs.production.GetPlan, "", plan_id=plan_id, consistency=consistency)

    def list_plans(
        self,
        *,
        plant_id: int = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.ProductionPlan]:
        """Lists the open production plans."""
        return self._list(
            self.stubs.production.ListPlans,
            "plans",
            page_size,
            descending,
            plant_id=plant_id,
            consistency=consistency,
        )

    async def get_purchase(self, *, purchase_id: int = 0, consistency: m.Consistency | None = None) -> m.Purchase:
        """Returns an open purchase."""
        return await self._ask(
            self.stubs.production.GetPurchase,
            "purchase",
            purchase_id=purchase_id,
            consistency=consistency,
        )

    def list_purchases(
        self,
        *,
        plant_id: int = 0,
        plan_id: int = 0,
        item_id: int | str = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> AsyncIterator[m.Purchase]:
        """Lists the open purchases."""
        return self._list(
            self.stubs.production.ListPurchases,
            "purchases",
            page_size,
            descending,
            plant_id=plant_id,
            plan_id=plan_id,
            item_id=item_id,
            consistency=consistency,
        )

    async def get_promise(
        self,
        *,
        plant_id: int = 0,
        item_id: int | str = 0,
        planning_day: int = 0,
        consistency: m.Consistency | None = None,
    ) -> Sequence[m.Promised]:
        """Returns the available-to-promise quantities of an item over time."""
        return await self._ask(
            self.stubs.production.GetPromise,
            "promised",
            plant_id=plant_id,
            item_id=item_id,
            planning_day=planning_day,
            consistency=consistency,
        )

    async def get_requirements(
        self,
        *,
        plant_id: int = 0,
        plan_id: int = 0,
        what_if: Sequence[m.DemandLine] = (),
        versions: Sequence[m.ChosenVersion] = (),
        planning_day: int = 0,
        bucket_days: int = 0,
        bucket_count: int = 0,
        item_ids: Sequence[int | str] = (),
        pegs_max: int = 0,
        parts: Sequence[m.RequirementsPart] = (),
        consistency: m.Consistency | None = None,
        expedited: bool = False,
        substituted: bool = False,
        ahead_days: int = 0,
    ) -> m.GetRequirementsResponse:
        """
        Calculates what must be made and bought (MRP) for a plant's firmed plans, optionally with a draft plan or what-
        if demand. Does not change the ledger.
        """
        return await self._ask(
            self.stubs.production.GetRequirements,
            "",
            plant_id=plant_id,
            plan_id=plan_id,
            what_if=what_if,
            versions=versions,
            planning_day=planning_day,
            bucket_days=bucket_days,
            bucket_count=bucket_count,
            item_ids=item_ids,
            pegs_max=pegs_max,
            parts=parts,
            consistency=consistency,
            expedited=expedited,
            substituted=substituted,
            ahead_days=ahead_days,
        )


class Calls:
    """The unary calls, as blocking methods."""

    stubs: Stubs

    def _ask(self, _method: Any, _part: str, **request: object) -> Any:
        raise NotImplementedError

    def _report(self, _method: Any, _part: str, _page_size: int, **request: object) -> Any:
        raise NotImplementedError

    def _list(self, _method: Any, _part: str, _page_size: int, _descending: bool, **request: object) -> Iterator[Any]:
        raise NotImplementedError

    def get_ancestry(self, *, known: Sequence[m.Timeline] = ()) -> m.GetAncestryResponse:
        """Returns the ledger's timelines, and how much of a reader's history is part of it.

        Call it before resuming from a stored position. The read is linearizable.
        """
        return self._ask(self.stubs.event.GetAncestry, "", known=known)

    def get_asset(
        self,
        *,
        asset_id: int | str | None = None,
        code: str | None = None,
        consistency: m.Consistency | None = None,
    ) -> m.Asset:
        """Returns an asset by id or code."""
        return self._ask(self.stubs.query.GetAsset, "asset", asset_id=asset_id, code=code, consistency=consistency)

    def list_assets(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Asset]:
        """Lists the assets."""
        return self._list(self.stubs.query.ListAssets, "assets", page_size, descending, consistency=consistency)

    def get_market(
        self,
        *,
        market_id: int | None = None,
        symbol: str | None = None,
        consistency: m.Consistency | None = None,
    ) -> m.Market:
        """Returns a market by id or symbol."""
        return self._ask(
            self.stubs.query.GetMarket,
            "market",
            market_id=market_id,
            symbol=symbol,
            consistency=consistency,
        )

    def list_markets(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Market]:
        """Lists the markets."""
        return self._list(self.stubs.query.ListMarkets, "markets", page_size, descending, consistency=consistency)

    def get_account(
        self,
        *,
        account_id: int | str = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetAccountResponse:
        """Returns a consistent snapshot of an account, its balances and its reservations."""
        return self._ask(self.stubs.query.GetAccount, "", account_id=account_id, consistency=consistency)

    def list_accounts(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Account]:
        """Lists the accounts in creation order.

        Accounts that the caller may read only through a role over a name prefix are listed last, in name order.
        """
        return self._list(self.stubs.query.ListAccounts, "accounts", page_size, descending, consistency=consistency)

    def list_balances(
        self,
        *,
        account_id: int | str = 0,
        at_sequence: int = 0,
        consistency: m.Consistency | None = None,
        at_time: Time = 0,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Balance]:
        """Lists an account's balances, either current or as of a past sequence or time."""
        return self._list(
            self.stubs.query.ListBalances,
            "balances",
            page_size,
            descending,
            account_id=account_id,
            at_sequence=at_sequence,
            consistency=consistency,
            at_time=at_time,
        )

    def get_order(
        self,
        *,
        account_id: int | str = 0,
        order: m.OrderReference | None = None,
        consistency: m.Consistency | None = None,
    ) -> m.GetOrderResponse:
        """Returns an open or ended order with its fills."""
        return self._ask(self.stubs.query.GetOrder, "", account_id=account_id, order=order, consistency=consistency)

    def list_orders(
        self,
        *,
        account_id: int | str = 0,
        market_id: int = 0,
        side: m.Side = m.Side.UNSPECIFIED,
        include_ended: bool = False,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Order]:
        """Lists the open orders of an account or a market, or the full order history of an account.

        If a market has more than 20,000 open orders, an account must be specified; use StreamOrderBook to get all
        orders in the market's book.
        """
        return self._list(
            self.stubs.query.ListOrders,
            "orders",
            page_size,
            descending,
            account_id=account_id,
            market_id=market_id,
            side=side,
            include_ended=include_ended,
            consistency=consistency,
        )

    def list_trades(
        self,
        *,
        account_id: int | str = 0,
        market_id: int = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Trade]:
        """Lists the trades of a market or an account."""
        return self._list(
            self.stubs.query.ListTrades,
            "trades",
            page_size,
            descending,
            account_id=account_id,
            market_id=market_id,
            consistency=consistency,
        )

    def list_postings(
        self,
        *,
        account_id: int | str = 0,
        asset_id: int | str = 0,
        consistency: m.Consistency | None = None,
        from_time: Time = 0,
        until_time: Time = 0,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.PostingEntry]:
        """Lists an account's postings, for one asset or for all assets."""
        return self._list(
            self.stubs.query.ListPostings,
            "postings",
            page_size,
            descending,
            account_id=account_id,
            asset_id=asset_id,
            consistency=consistency,
            from_time=from_time,
            until_time=until_time,
        )

    def get_transfer(
        self,
        *,
        transfer_id: Id = b"",
        transfer_key: str = "",
        consistency: m.Consistency | None = None,
    ) -> m.GetTransferResponse:
        """Returns a transfer in any state."""
        return self._ask(
            self.stubs.query.GetTransfer,
            "",
            transfer_id=transfer_id,
            transfer_key=transfer_key,
            consistency=consistency,
        )

    def list_transfers(
        self,
        *,
        account_id: int | str = 0,
        asset_id: int | str = 0,
        consistency: m.Consistency | None = None,
        from_time: Time = 0,
        until_time: Time = 0,
        code: int = 0,
        user_data: Id = b"",
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.GetTransferResponse]:
        """Lists an account's incoming and outgoing transfers."""
        return self._list(
            self.stubs.query.ListTransfers,
            "transfers",
            page_size,
            descending,
            account_id=account_id,
            asset_id=asset_id,
            consistency=consistency,
            from_time=from_time,
            until_time=until_time,
            code=code,
            user_data=user_data,
        )

    def get_command_result(
        self,
        *,
        scope: m.CommandScope = m.CommandScope.UNSPECIFIED,
        account_id: int | str = 0,
        id: Id = b"",
        key: str = "",
        consistency: m.Consistency | None = None,
    ) -> m.GetCommandResultResponse:
        """Returns the result of a command by its idempotency key."""
        return self._ask(
            self.stubs.query.GetCommandResult,
            "",
            scope=scope,
            account_id=account_id,
            id=id,
            key=key,
            consistency=consistency,
        )

    def get_caller(self) -> m.GetCallerResponse:
        """Returns the principal that the caller is authenticated as, and its permissions."""
        return self._ask(self.stubs.access.GetCaller, "")

    def list_principals(self, *, page_size: int = 1000, descending: bool = False) -> Iterator[m.Principal]:
        """Lists all principals. Requires the administrator role."""
        return self._list(self.stubs.access.ListPrincipals, "principals", page_size, descending)

    def list_audit_trail(
        self,
        *,
        principal: str = "",
        from_time: Time = 0,
        until_time: Time = 0,
        kind: m.AuditKind = m.AuditKind.UNSPECIFIED,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Record]:
        """
        Lists the audit trail: every change to permissions or reference data by an authenticated principal, every
        command rejected for a missing permission, and the entries that nodes added with AddAuditEntry. Reading the
        audit trail is itself audited. Requires read access to everything.
        """
        return self._list(
            self.stubs.access.ListAuditTrail,
            "records",
            page_size,
            descending,
            principal=principal,
            from_time=from_time,
            until_time=until_time,
            kind=kind,
        )

    def list_approval_requests(self, *, page_size: int = 1000, descending: bool = False) -> Iterator[m.ApprovalRequest]:
        """Returns the approval policy, and lists the waiting requests, oldest first.

        A caller sees its own requests, and those for whose accounts or market it has read access. Other requests
        require read access to everything.
        """
        return self._list(self.stubs.access.ListApprovalRequests, "requests", page_size, descending)

    def get_account_names(
        self,
        *,
        names: Sequence[str] = (),
        account_ids: Sequence[int | str] = (),
        consistency: m.Consistency | None = None,
    ) -> Sequence[m.AccountLabel]:
        """Translates account names to numbers and numbers to names.

        Names are permanent, so a client can cache the results.
        """
        return self._ask(
            self.stubs.accounting.GetAccountNames,
            "accounts",
            names=names,
            account_ids=account_ids,
            consistency=consistency,
        )

    def list_named_accounts(
        self,
        *,
        name_prefix: str = "",
        type: m.AccountType = m.AccountType.UNSPECIFIED,
        metadata_value: str = "",
        metadata_key: str = "",
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.AccountBalances]:
        """Lists accounts with their balances, by name prefix, type or metadata."""
        return self._list(
            self.stubs.accounting.ListNamedAccounts,
            "accounts",
            page_size,
            descending,
            name_prefix=name_prefix,
            type=type,
            metadata_value=metadata_value,
            metadata_key=metadata_key,
            consistency=consistency,
        )

    def get_transaction(
        self,
        *,
        transaction_id: Id = b"",
        transaction_key: str = "",
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
    ) -> m.GetTransactionResponse:
        """Returns a transaction in any state, with its captures and reversals. This method fetches all pages."""
        return self._report(
            self.stubs.accounting.GetTransaction,
            "changes",
            page_size,
            transaction_id=transaction_id,
            transaction_key=transaction_key,
            consistency=consistency,
        )

    def list_transaction_changes(
        self,
        *,
        transaction_id: Id = b"",
        transaction_key: str = "",
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.TransactionChange]:
        """Iterates over the changes of `get_transaction`, fetching one page at a time."""
        return self._list(
            self.stubs.accounting.GetTransaction,
            "changes",
            page_size,
            descending,
            transaction_id=transaction_id,
            transaction_key=transaction_key,
            consistency=consistency,
        )

    def list_transactions(
        self,
        *,
        reference: str = "",
        metadata_value: str = "",
        metadata_key: str = "",
        name_prefix: str = "",
        consistency: m.Consistency | None = None,
        from_date: Day | None = None,
        through_date: Day | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.TransactionDetails]:
        """Finds transactions by reference, metadata or effective date."""
        return self._list(
            self.stubs.accounting.ListTransactions,
            "transactions",
            page_size,
            descending,
            reference=reference,
            metadata_value=metadata_value,
            metadata_key=metadata_key,
            name_prefix=name_prefix,
            consistency=consistency,
            from_date=from_date,
            through_date=through_date,
        )

    def list_holds(
        self,
        *,
        account_id: int | str = 0,
        side: m.EntrySide = m.EntrySide.UNSPECIFIED,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.HeldLeg]:
        """Lists the pending transactions and transfers that an account pays or receives, oldest first."""
        return self._list(
            self.stubs.accounting.ListHolds,
            "holds",
            page_size,
            descending,
            account_id=account_id,
            side=side,
            consistency=consistency,
        )

    def get_statement(
        self,
        *,
        account_id: int | str = 0,
        asset_id: int | str = 0,
        from_date: Day | None = None,
        through_date: Day | None = None,
        basis: m.DateBasis = m.DateBasis.UNSPECIFIED,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
    ) -> m.GetStatementResponse:
        """Returns an account's statement for a period.

        All pages reflect the same sequence. This method fetches all pages.
        """
        return self._report(
            self.stubs.accounting.GetStatement,
            "lines",
            page_size,
            account_id=account_id,
            asset_id=asset_id,
            from_date=from_date,
            through_date=through_date,
            basis=basis,
            consistency=consistency,
        )

    def list_statement_lines(
        self,
        *,
        account_id: int | str = 0,
        asset_id: int | str = 0,
        from_date: Day | None = None,
        through_date: Day | None = None,
        basis: m.DateBasis = m.DateBasis.UNSPECIFIED,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.StatementLine]:
        """Iterates over the lines of `get_statement`, fetching one page at a time."""
        return self._list(
            self.stubs.accounting.GetStatement,
            "lines",
            page_size,
            descending,
            account_id=account_id,
            asset_id=asset_id,
            from_date=from_date,
            through_date=through_date,
            basis=basis,
            consistency=consistency,
        )

    def get_trial_balance(
        self,
        *,
        through_date: Day | None = None,
        basis: m.DateBasis = m.DateBasis.UNSPECIFIED,
        grouping: m.Grouping = m.Grouping.UNSPECIFIED,
        name_prefix: str = "",
        depth: int = 0,
        asset_id: int | str = 0,
        at_sequence: int = 0,
        include_zero: bool = False,
        consistency: m.Consistency | None = None,
        from_date: Day | None = None,
        income_statement: bool = False,
        include_stock_value: bool = False,
        infer_closing_entries: bool = False,
        include_closing_entries: bool = False,
        page_size: int = 1000,
    ) -> m.GetTrialBalanceResponse:
        """Returns a trial balance or an income statement, by account, name prefix or account type.

        All pages reflect the same sequence. This method fetches all pages.
        """
        return self._report(
            self.stubs.accounting.GetTrialBalance,
            "rows",
            page_size,
            through_date=through_date,
            basis=basis,
            grouping=grouping,
            name_prefix=name_prefix,
            depth=depth,
            asset_id=asset_id,
            at_sequence=at_sequence,
            include_zero=include_zero,
            consistency=consistency,
            from_date=from_date,
            income_statement=income_statement,
            include_stock_value=include_stock_value,
            infer_closing_entries=infer_closing_entries,
            include_closing_entries=include_closing_entries,
        )

    def list_trial_balance_rows(
        self,
        *,
        through_date: Day | None = None,
        basis: m.DateBasis = m.DateBasis.UNSPECIFIED,
        grouping: m.Grouping = m.Grouping.UNSPECIFIED,
        name_prefix: str = "",
        depth: int = 0,
        asset_id: int | str = 0,
        at_sequence: int = 0,
        include_zero: bool = False,
        consistency: m.Consistency | None = None,
        from_date: Day | None = None,
        income_statement: bool = False,
        include_stock_value: bool = False,
        infer_closing_entries: bool = False,
        include_closing_entries: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.TrialBalanceRow]:
        """Iterates over the rows of `get_trial_balance`, fetching one page at a time."""
        return self._list(
            self.stubs.accounting.GetTrialBalance,
            "rows",
            page_size,
            descending,
            through_date=through_date,
            basis=basis,
            grouping=grouping,
            name_prefix=name_prefix,
            depth=depth,
            asset_id=asset_id,
            at_sequence=at_sequence,
            include_zero=include_zero,
            consistency=consistency,
            from_date=from_date,
            income_statement=income_statement,
            include_stock_value=include_stock_value,
            infer_closing_entries=infer_closing_entries,
            include_closing_entries=include_closing_entries,
        )

    def run_backup(self, *, kind: m.BackupKind = m.BackupKind.UNSPECIFIED) -> m.RunBackupResponse:
        """Starts a backup, on a follower if possible, and returns without waiting for it to finish.

        The backup has every command that was acknowledged before the call.
        """
        return self._ask(self.stubs.backup.RunBackup, "", kind=kind)

    def list_backups(self) -> m.ListBackupsResponse:
        """Lists the completed backups in the target, oldest first."""
        return self._ask(self.stubs.backup.ListBackups, "")

    def check_backup(self, *, backup_id: str = "", trial: bool = False) -> int:
        """Starts verifying a backup, and returns without waiting for the result."""
        return self._ask(self.stubs.backup.CheckBackup, "node_id", backup_id=backup_id, trial=trial)

    def get_backup_status(self) -> m.GetBackupStatusResponse:
        """Returns the health and progress of backups."""
        return self._ask(self.stubs.backup.GetBackupStatus, "")

    def get_status(self) -> m.GetStatusResponse:
        """Returns the cluster's status as seen by the responding node."""
        return self._ask(self.stubs.cluster.GetStatus, "")

    def transfer_leadership(self, *, node_id: int = 0) -> int:
        """Transfers leadership to another voter."""
        return self._ask(self.stubs.cluster.TransferLeadership, "leader_id", node_id=node_id)

    def add_member(self, *, node_id: int = 0, client_endpoint: str = "", raft_endpoint: str = "") -> Sequence[m.Member]:
        """Adds a node as a learner (a non-voting member).

        The node must be running with an empty data directory and be reachable.
        """
        return self._ask(
            self.stubs.cluster.AddMember,
            "members",
            node_id=node_id,
            client_endpoint=client_endpoint,
            raft_endpoint=raft_endpoint,
        )

    def promote_member(self, *, node_id: int = 0) -> Sequence[m.Member]:
        """Promotes a learner to a voter. The learner must have nearly caught up with the log."""
        return self._ask(self.stubs.cluster.PromoteMember, "members", node_id=node_id)

    def remove_member(self, *, node_id: int = 0) -> Sequence[m.Member]:
        """Removes a member. Its node id can never be reused."""
        return self._ask(self.stubs.cluster.RemoveMember, "members", node_id=node_id)

    def replace_member(self, *, old_node_id: int = 0, new_node_id: int = 0) -> Sequence[m.Member]:
        """Promotes a learner and removes a voter in a single membership change."""
        return self._ask(self.stubs.cluster.ReplaceMember, "members", old_node_id=old_node_id, new_node_id=new_node_id)

    def set_member_address(
        self,
        *,
        node_id: int = 0,
        client_endpoint: str = "",
        raft_endpoint: str = "",
    ) -> Sequence[m.Member]:
        """Changes a member's endpoints. The member must already be reachable at the new address."""
        return self._ask(
            self.stubs.cluster.SetMemberAddress,
            "members",
            node_id=node_id,
            client_endpoint=client_endpoint,
            raft_endpoint=raft_endpoint,
        )

    def upgrade_cluster(self) -> m.UpgradeClusterResponse:
        """
        Raises the feature level to the newest level that the leader supports, or reports the member that prevents it.
        The leader also does this by itself, as soon as every member supports the level and none has
        `cluster.hold_level`. A raise is irreversible: versions that do not support the level can no longer be members.
        """
        return self._ask(self.stubs.cluster.UpgradeCluster, "")

    def set_log_filter(self, *, filter: str = "") -> m.SetLogFilterResponse:
        """Changes the log filter of the responding node. The change lasts until the node exits."""
        return self._ask(self.stubs.cluster.SetLogFilter, "", filter=filter)

    def get_archive_status(self) -> m.GetArchiveStatusResponse:
        """Returns the status of the archive, as seen by the responding node."""
        return self._ask(self.stubs.cluster.GetArchiveStatus, "")

    def accept_archive_loss(self, *, first_sequence: int = 0, last_sequence: int = 0) -> Sequence[m.EventRange]:
        """Accepts the loss of the objects of corrupt volumes that the leader's scrub has found without an intact copy.

        They then no longer raise an alarm, or block restores and retention; a later loss does. Reading a missing event
        fails with HISTORY_LOST. Nothing is deleted from the archive, and the acceptance ends for an object that becomes
        intact again.
        """
        return self._ask(
            self.stubs.cluster.AcceptArchiveLoss,
            "lost",
            first_sequence=first_sequence,
            last_sequence=last_sequence,
        )

    def list_fills(
        self,
        *,
        account_id: int | str = 0,
        market_id: int = 0,
        from_time: Time = 0,
        until_time: Time = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Fill]:
        """Lists an account's fills in a period, from the account's own side.

        It includes reported trades and corrections.
        """
        return self._list(
            self.stubs.trading.ListFills,
            "fills",
            page_size,
            descending,
            account_id=account_id,
            market_id=market_id,
            from_time=from_time,
            until_time=until_time,
            consistency=consistency,
        )

    def list_positions(
        self,
        *,
        account_id: int | str = 0,
        market_id: int = 0,
        at_time: Time = 0,
        consistency: m.Consistency | None = None,
        by_asset: bool = False,
    ) -> Sequence[m.MarketPosition]:
        """Returns an account's position and its profit and loss in each market, now or at a past time."""
        return self._ask(
            self.stubs.trading.ListPositions,
            "positions",
            account_id=account_id,
            market_id=market_id,
            at_time=at_time,
            consistency=consistency,
            by_asset=by_asset,
        )

    def get_profit(
        self,
        *,
        account_id: int | str = 0,
        currency_asset_id: int | str = 0,
        from_time: Time = 0,
        until_time: Time = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetProfitResponse:
        """Returns an account's profit and loss in a period, in a currency that the caller chooses."""
        return self._ask(
            self.stubs.trading.GetProfit,
            "",
            account_id=account_id,
            currency_asset_id=currency_asset_id,
            from_time=from_time,
            until_time=until_time,
            consistency=consistency,
        )

    def get_trade(self, *, trade_id: int = 0, consistency: m.Consistency | None = None) -> m.GetTradeResponse:
        """Returns a settled trade of any kind, and whether it was cancelled or corrected."""
        return self._ask(self.stubs.trading.GetTrade, "", trade_id=trade_id, consistency=consistency)

    def get_trade_report(self, *, report_id: int = 0, consistency: m.Consistency | None = None) -> m.TradeReport:
        """Returns a trade report in any state."""
        return self._ask(self.stubs.trading.GetTradeReport, "report", report_id=report_id, consistency=consistency)

    def list_trade_reports(
        self,
        *,
        account_id: int | str = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.TradeReport]:
        """Lists the trade reports that await confirmation or settlement."""
        return self._list(
            self.stubs.trading.ListTradeReports,
            "reports",
            page_size,
            descending,
            account_id=account_id,
            consistency=consistency,
        )

    def list_fee_tiers(self, *, consistency: m.Consistency | None = None) -> Sequence[m.SetFeeTier]:
        """Lists the rates of all fee tiers. Requires permission to read everything."""
        return self._ask(self.stubs.trading.ListFeeTiers, "tiers", consistency=consistency)

    def get_fee_rates(
        self,
        *,
        account_id: int | str = 0,
        market_id: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetFeeRatesResponse:
        """Returns the fee rates that an account's next order in a market would have."""
        return self._ask(
            self.stubs.trading.GetFeeRates,
            "",
            account_id=account_id,
            market_id=market_id,
            consistency=consistency,
        )

    def get_cancel_timers(
        self,
        *,
        account_id: int | str = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetCancelTimersResponse:
        """Returns the state of an account's dead man's switch and of its cancel-on-disconnect timers."""
        return self._ask(self.stubs.trading.GetCancelTimers, "", account_id=account_id, consistency=consistency)

    def get_quotes(self, *, account_id: int | str = 0, consistency: m.Consistency | None = None) -> m.GetQuotesResponse:
        """Returns an account's open quotes, and the state of their protection."""
        return self._ask(self.stubs.trading.GetQuotes, "", account_id=account_id, consistency=consistency)

    def get_order_states(
        self,
        *,
        order_ids: Sequence[int] = (),
        through_sequence: int = 0,
        key_prefix: str = "",
    ) -> m.GetOrderStatesResponse:
        """Returns orders as they were at a past event, so that a reader of the event stream need not store them."""
        return self._ask(
            self.stubs.trading.GetOrderStates,
            "",
            order_ids=order_ids,
            through_sequence=through_sequence,
            key_prefix=key_prefix,
        )

    def get_gateway_session(
        self,
        *,
        name: str = "",
        principal: str = "",
        saved_at: int = 0,
        omit_data: bool = False,
        consistency: m.Consistency | None = None,
    ) -> m.GetGatewaySessionResponse:
        """Returns the owner and the saved data of a gateway's session."""
        return self._ask(
            self.stubs.trading.GetGatewaySession,
            "",
            name=name,
            principal=principal,
            saved_at=saved_at,
            omit_data=omit_data,
            consistency=consistency,
        )

    def get_book(
        self,
        *,
        market_id: int = 0,
        depth: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetBookResponse:
        """Returns the order book aggregated by price: the best `depth` levels of each side."""
        return self._ask(self.stubs.market_data.GetBook, "", market_id=market_id, depth=depth, consistency=consistency)

    def get_order_book(
        self,
        *,
        market_id: int = 0,
        limit: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetOrderBookResponse:
        """Returns the individual orders in the book, in priority order."""
        return self._ask(
            self.stubs.market_data.GetOrderBook,
            "",
            market_id=market_id,
            limit=limit,
            consistency=consistency,
        )

    def get_statistics(self, *, market_id: int = 0, consistency: m.Consistency | None = None) -> m.MarketStatistics:
        """Returns a market's trading statistics for the current day and its best prices."""
        return self._ask(
            self.stubs.market_data.GetStatistics,
            "statistics",
            market_id=market_id,
            consistency=consistency,
        )

    def list_candles(
        self,
        *,
        market_id: int = 0,
        interval_seconds: int = 0,
        from_time: Time = 0,
        until_time: Time = 0,
        consistency: m.Consistency | None = None,
        utc_days: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Candle]:
        """Lists a market's candles (open, high, low, close and volume per interval)."""
        return self._list(
            self.stubs.market_data.ListCandles,
            "candles",
            page_size,
            descending,
            market_id=market_id,
            interval_seconds=interval_seconds,
            from_time=from_time,
            until_time=until_time,
            consistency=consistency,
            utc_days=utc_days,
        )

    def list_tickers(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.MarketStatistics]:
        """Lists the statistics of all markets."""
        return self._list(self.stubs.market_data.ListTickers, "tickers", page_size, descending, consistency=consistency)

    def firm_planned_orders(
        self,
        *,
        id: Id = b"",
        key: str = "",
        plan_id: int = 0,
        planning_day: int = 0,
        until_day: int | None = None,
        location_id: int | str = 0,
        output_id: int | str = 0,
        backflush: bool = False,
        over_issue: m.OverIssue = m.OverIssue.UNSPECIFIED,
        versions: Sequence[m.ChosenVersion] = (),
        expedited: bool = False,
        substituted: bool = False,
    ) -> m.FirmPlannedOrdersResponse:
        """Calculates a plan's requirements, and creates the planned work orders and purchases."""
        return self._ask(
            self.stubs.operation.FirmPlannedOrders,
            "",
            id=id,
            key=key,
            plan_id=plan_id,
            planning_day=planning_day,
            until_day=until_day,
            location_id=location_id,
            output_id=output_id,
            backflush=backflush,
            over_issue=over_issue,
            versions=versions,
            expedited=expedited,
            substituted=substituted,
        )

    def add_plan_lines(
        self,
        *,
        id: Id = b"",
        key: str = "",
        plan_id: int = 0,
        lines: Sequence[m.DemandLine] = (),
    ) -> m.AddPlanLinesResponse:
        """Adds demand lines to a plan, and numbers them."""
        return self._ask(self.stubs.operation.AddPlanLines, "", id=id, key=key, plan_id=plan_id, lines=lines)

    def save_item(
        self,
        *,
        id: Id = b"",
        key: str = "",
        asset_id: int | str = 0,
        source: m.Source = m.Source.UNSPECIFIED,
        currency_asset_id: int | str = 0,
        lead_days: int | None = None,
        lot_rule: m.LotRule | None = None,
        lot_minimum: Amount | None = None,
        lot_multiple: Amount | None = None,
        safety_stock: Amount | None = None,
        reorder_point: Amount | None = None,
        standard_cost: Amount | None = None,
        fine_cost: int | None = None,
        lot_tracked: bool | None = None,
        phantom: bool | None = None,
    ) -> m.CommandResult:
        """Defines an item, or changes some of its planning parameters."""
        return self._ask(
            self.stubs.operation.SaveItem,
            "result",
            id=id,
            key=key,
            asset_id=asset_id,
            source=source,
            currency_asset_id=currency_asset_id,
            lead_days=lead_days,
            lot_rule=lot_rule,
            lot_minimum=lot_minimum,
            lot_multiple=lot_multiple,
            safety_stock=safety_stock,
            reorder_point=reorder_point,
            standard_cost=standard_cost,
            fine_cost=fine_cost,
            lot_tracked=lot_tracked,
            phantom=phantom,
        )

    def edit_item_details(
        self,
        *,
        id: Id = b"",
        key: str = "",
        asset_id: int | str = 0,
        name: str | None = None,
        description: str | None = None,
        part_number: str | None = None,
        stock_unit: str | None = None,
        clear_conversions: bool = False,
        remove_conversions: Sequence[str] = (),
        set_conversions: Sequence[m.UnitConversion] = (),
        substitutes: m.Substitutes | None = None,
        clear_suppliers: bool = False,
        remove_supplier_ids: Sequence[int | str] = (),
        add_suppliers: Sequence[m.SupplierEdit] = (),
        set_suppliers: Sequence[m.SupplierEdit] = (),
    ) -> m.CommandResult:
        """Changes an item's details, including single units and suppliers."""
        return self._ask(
            self.stubs.operation.EditItemDetails,
            "result",
            id=id,
            key=key,
            asset_id=asset_id,
            name=name,
            description=description,
            part_number=part_number,
            stock_unit=stock_unit,
            clear_conversions=clear_conversions,
            remove_conversions=remove_conversions,
            set_conversions=set_conversions,
            substitutes=substitutes,
            clear_suppliers=clear_suppliers,
            remove_supplier_ids=remove_supplier_ids,
            add_suppliers=add_suppliers,
            set_suppliers=set_suppliers,
        )

    def amend_purchase(
        self,
        *,
        id: Id = b"",
        key: str = "",
        purchase_id: int = 0,
        quantity: Amount | None = None,
        due_day: int | None = None,
    ) -> m.CommandResult:
        """Records a supplier's confirmation of a purchase, with any change to its quantity or delivery day."""
        return self._ask(
            self.stubs.operation.AmendPurchase,
            "result",
            id=id,
            key=key,
            purchase_id=purchase_id,
            quantity=quantity,
            due_day=due_day,
        )

    def amend_work_order(
        self,
        *,
        id: Id = b"",
        key: str = "",
        work_order_id: int = 0,
        quantity: Amount | None = None,
        start_day: int | None = None,
        due_day: int | None = None,
    ) -> m.CommandResult:
        """Changes a work order's quantity or dates, and keeps the values that the request omits."""
        return self._ask(
            self.stubs.operation.AmendWorkOrder,
            "result",
            id=id,
            key=key,
            work_order_id=work_order_id,
            quantity=quantity,
            start_day=start_day,
            due_day=due_day,
        )

    def disassemble_products(
        self,
        *,
        id: Id = b"",
        key: str = "",
        location_id: int | str = 0,
        product: m.Material | None = None,
        recovered: Sequence[m.Material] = (),
        options: m.DisassemblyOptions | None = None,
        release_reason: str | None = None,
    ) -> m.DisassembleProductsResponse:
        """Executes Disassemble or Salvage.

        Unlike with those commands, a violation of the lot rules fails with INVALID_ARGUMENT and a message that names
        the work orders or lots to choose from.
        """
        return self._ask(
            self.stubs.operation.DisassembleProducts,
            "",
            id=id,
            key=key,
            location_id=location_id,
            product=product,
            recovered=recovered,
            options=options,
            release_reason=release_reason,
        )

    def withdraw_goods(
        self,
        *,
        id: Id = b"",
        key: str = "",
        undo_completion: m.UndoCompletion | None = None,
        return_purchase: m.ReturnPurchase | None = None,
    ) -> m.CommandResult:
        """Executes UndoCompletion or ReturnPurchase, with the same differences as DisassembleProducts."""
        return self._ask(
            self.stubs.operation.WithdrawGoods,
            "result",
            id=id,
            key=key,
            undo_completion=undo_completion,
            return_purchase=return_purchase,
        )

    def quarantine_recall(
        self,
        *,
        asset_id: int | str = 0,
        lot: str = "",
        reason: str = "",
        id: Id = b"",
        key: str = "",
    ) -> m.QuarantineRecallResponse:
        """Quarantines a lot and every lot made from it."""
        return self._ask(
            self.stubs.operation.QuarantineRecall,
            "",
            asset_id=asset_id,
            lot=lot,
            reason=reason,
            id=id,
            key=key,
        )

    def reprice_order(
        self,
        *,
        id: Id = b"",
        key: str = "",
        account_id: int | str = 0,
        order: m.OrderReference | None = None,
        limit_price: Amount = 0,
    ) -> m.CommandResult:
        """Changes only an order's limit price. AmendOrder can do the same."""
        return self._ask(
            self.stubs.operation.RepriceOrder,
            "result",
            id=id,
            key=key,
            account_id=account_id,
            order=order,
            limit_price=limit_price,
        )

    def refund_transfer(
        self,
        *,
        id: Id = b"",
        key: str = "",
        transfer_id: Id = b"",
        transfer_key: str = "",
        amount: Amount = OMITTED,
        full_amount: bool = False,
    ) -> m.CommandResult:
        """Reverses a transfer, in full or in part, given only its id."""
        return self._ask(
            self.stubs.operation.RefundTransfer,
            "result",
            id=id,
            key=key,
            transfer_id=transfer_id,
            transfer_key=transfer_key,
            amount=amount,
            full_amount=full_amount,
        )

    def close_income(
        self,
        *,
        id: Id = b"",
        key: str = "",
        name_prefix: str = "",
        through_date: Day | None = None,
        equity_account_id: int | str = 0,
    ) -> m.CommandResult:
        """Moves the balances of revenue and expense accounts to an equity account, as closing entries."""
        return self._ask(
            self.stubs.operation.CloseIncome,
            "result",
            id=id,
            key=key,
            name_prefix=name_prefix,
            through_date=through_date,
            equity_account_id=equity_account_id,
        )

    def get_plant(self, *, plant_id: int = 0, consistency: m.Consistency | None = None) -> m.Plant:
        """Returns a plant with its calendar and work centres."""
        return self._ask(self.stubs.production.GetPlant, "plant", plant_id=plant_id, consistency=consistency)

    def list_plants(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Plant]:
        """Lists the plants."""
        return self._list(self.stubs.production.ListPlants, "plants", page_size, descending, consistency=consistency)

    def get_item(self, *, asset_id: int | str = 0, consistency: m.Consistency | None = None) -> m.Item:
        """Returns an item."""
        return self._ask(self.stubs.production.GetItem, "item", asset_id=asset_id, consistency=consistency)

    def list_items(
        self,
        *,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Item]:
        """Lists the items."""
        return self._list(self.stubs.production.ListItems, "items", page_size, descending, consistency=consistency)

    def find_items(
        self,
        *,
        text: str = "",
        partial: bool = False,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Item]:
        """Finds items by their code, part number, supplier's code or name."""
        return self._list(
            self.stubs.production.FindItems,
            "items",
            page_size,
            descending,
            text=text,
            partial=partial,
            consistency=consistency,
        )

    def get_bom(
        self,
        *,
        product_id: int | str = 0,
        version: int | None = None,
        on_day: int | None = None,
        consistency: m.Consistency | None = None,
    ) -> m.Bom:
        """Returns a bill of materials, either a specific version or the version in effect on a day."""
        return self._ask(
            self.stubs.production.GetBom,
            "bom",
            product_id=product_id,
            version=version,
            on_day=on_day,
            consistency=consistency,
        )

    def list_boms(
        self,
        *,
        product_id: int | str = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Bom]:
        """Lists all versions of a product's bill of materials."""
        return self._list(
            self.stubs.production.ListBoms,
            "boms",
            page_size,
            descending,
            product_id=product_id,
            consistency=consistency,
        )

    def list_where_used(
        self,
        *,
        component_id: int | str = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.WhereUsed]:
        """Lists the bill of materials lines that use an item as a component."""
        return self._list(
            self.stubs.production.ListWhereUsed,
            "uses",
            page_size,
            descending,
            component_id=component_id,
            consistency=consistency,
        )

    def explode_bom(
        self,
        *,
        product_id: int | str = 0,
        quantity: Amount = 0,
        on_day: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.ExplodeBomResponse:
        """
        Returns the gross requirements and the cost for a quantity of a product, through all levels and ignoring stock.
        """
        return self._ask(
            self.stubs.production.ExplodeBom,
            "",
            product_id=product_id,
            quantity=quantity,
            on_day=on_day,
            consistency=consistency,
        )

    def get_components(
        self,
        *,
        product_id: int | str = 0,
        quantity: Amount = 0,
        on_day: int = 0,
        consistency: m.Consistency | None = None,
    ) -> Sequence[m.Material]:
        """
        Returns the components that a quantity of a product contains, without optional lines, attrition and set-up
        quantities. Phantom items are replaced by their own components.
        """
        return self._ask(
            self.stubs.production.GetComponents,
            "components",
            product_id=product_id,
            quantity=quantity,
            on_day=on_day,
            consistency=consistency,
        )

    def convert_quantity(
        self,
        *,
        item_id: int | str = 0,
        number: str = "",
        unit: str = "",
        consistency: m.Consistency | None = None,
    ) -> m.ConvertQuantityResponse:
        """Converts a quantity such as 250 g or 3 boxes to the item's smallest unit. It fails instead of rounding."""
        return self._ask(
            self.stubs.production.ConvertQuantity,
            "",
            item_id=item_id,
            number=number,
            unit=unit,
            consistency=consistency,
        )

    def roll_up_cost(
        self,
        *,
        product_id: int | str = 0,
        on_day: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.RollUpCostResponse:
        """Returns a product's cost, rolled up level by level from purchased materials and operations."""
        return self._ask(
            self.stubs.production.RollUpCost,
            "",
            product_id=product_id,
            on_day=on_day,
            consistency=consistency,
        )

    def list_stock(
        self,
        *,
        plant_id: int = 0,
        asset_id: int | str = 0,
        location_id: int | str = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.StockLevel]:
        """Lists a plant's stock of each item, in total and by location."""
        return self._list(
            self.stubs.production.ListStock,
            "stock",
            page_size,
            descending,
            plant_id=plant_id,
            asset_id=asset_id,
            location_id=location_id,
            consistency=consistency,
        )

    def list_reorder(
        self,
        *,
        plant_id: int = 0,
        consistency: m.Consistency | None = None,
        count_late_orders: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.StockLevel]:
        """Lists the items whose available plus on-order quantity in a plant is at or below the reorder point."""
        return self._list(
            self.stubs.production.ListReorder,
            "stock",
            page_size,
            descending,
            plant_id=plant_id,
            consistency=consistency,
            count_late_orders=count_late_orders,
        )

    def list_stock_policies(
        self,
        *,
        plant_id: int = 0,
        to_replenish: bool = False,
        consistency: m.Consistency | None = None,
        count_late_orders: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.KeptStock]:
        """
        Lists the stock policies of a plant and its locations, with the quantities that currently need replenishing.
        """
        return self._list(
            self.stubs.production.ListStockPolicies,
            "policies",
            page_size,
            descending,
            plant_id=plant_id,
            to_replenish=to_replenish,
            consistency=consistency,
            count_late_orders=count_late_orders,
        )

    def list_lots(
        self,
        *,
        asset_id: int | str = 0,
        account_id: int | str | None = None,
        lot: str | None = None,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Lot]:
        """Lists an account's lots of an item, oldest first, or the accounts that hold a given lot."""
        return self._list(
            self.stubs.production.ListLots,
            "lots",
            page_size,
            descending,
            asset_id=asset_id,
            account_id=account_id,
            lot=lot,
            consistency=consistency,
        )

    def get_work_order(
        self,
        *,
        work_order_id: int = 0,
        consistency: m.Consistency | None = None,
        with_standard: bool = False,
    ) -> m.WorkOrderDetail:
        """Returns an open or ended work order, with its material requirements and the progress of its operations."""
        return self._ask(
            self.stubs.production.GetWorkOrder,
            "work_order",
            work_order_id=work_order_id,
            consistency=consistency,
            with_standard=with_standard,
        )

    def list_work_orders(
        self,
        *,
        plant_id: int = 0,
        state: m.WorkOrderState = m.WorkOrderState.UNSPECIFIED,
        product_id: int | str = 0,
        consistency: m.Consistency | None = None,
        include_ended: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.WorkOrder]:
        """Lists a plant's open work orders, and optionally its ended ones."""
        return self._list(
            self.stubs.production.ListWorkOrders,
            "work_orders",
            page_size,
            descending,
            plant_id=plant_id,
            state=state,
            product_id=product_id,
            consistency=consistency,
            include_ended=include_ended,
        )

    def trace_lot(
        self,
        *,
        asset_id: int | str = 0,
        lot: str = "",
        direction: m.TraceDirection = m.TraceDirection.UNSPECIFIED,
        consistency: m.Consistency | None = None,
    ) -> m.TraceLotResponse:
        """Traces a lot forward or backward through work orders, transfers and trades."""
        return self._ask(
            self.stubs.production.TraceLot,
            "",
            asset_id=asset_id,
            lot=lot,
            direction=direction,
            consistency=consistency,
        )

    def get_recall(
        self,
        *,
        asset_id: int | str = 0,
        lot: str = "",
        consistency: m.Consistency | None = None,
    ) -> m.GetRecallResponse:
        """Returns the whereabouts of a lot and of everything made from it: in stock, scrapped or delivered."""
        return self._ask(self.stubs.production.GetRecall, "", asset_id=asset_id, lot=lot, consistency=consistency)

    def list_recall(
        self,
        *,
        asset_id: int | str = 0,
        lot: str = "",
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.RecallEntry]:
        """Returns a recall of any size, page by page."""
        return self._list(
            self.stubs.production.ListRecall,
            "entries",
            page_size,
            descending,
            asset_id=asset_id,
            lot=lot,
            consistency=consistency,
        )

    def get_composition(
        self,
        *,
        plant_id: int = 0,
        product_id: int | str = 0,
        lot: str = "",
        work_order_id: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetCompositionResponse:
        """Returns the parts that work orders built into a product, which a disassembly can recover."""
        return self._ask(
            self.stubs.production.GetComposition,
            "",
            plant_id=plant_id,
            product_id=product_id,
            lot=lot,
            work_order_id=work_order_id,
            consistency=consistency,
        )

    def list_expiring_lots(
        self,
        *,
        plant_id: int = 0,
        by_day: int = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.StockedLot]:
        """Lists a plant's lots that expire soon, have expired or are in quarantine."""
        return self._list(
            self.stubs.production.ListExpiringLots,
            "lots",
            page_size,
            descending,
            plant_id=plant_id,
            by_day=by_day,
            consistency=consistency,
        )

    def list_stock_value(
        self,
        *,
        plant_id: int = 0,
        from_time: Time = 0,
        until_time: Time = 0,
        consistency: m.Consistency | None = None,
        moving_average: bool = False,
        by_day: bool = False,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.StockValue]:
        """Lists the value of a plant's stock at standard or moving average cost, with the changes by cause."""
        return self._list(
            self.stubs.production.ListStockValue,
            "values",
            page_size,
            descending,
            plant_id=plant_id,
            from_time=from_time,
            until_time=until_time,
            consistency=consistency,
            moving_average=moving_average,
            by_day=by_day,
        )

    def get_production_state(
        self,
        *,
        plant_id: int = 0,
        consistency: m.Consistency | None = None,
    ) -> m.GetProductionStateResponse:
        """
        Returns a consistent snapshot of a plant's plans, work orders, planned purchases, shortages, work in progress
        and stock.
        """
        return self._ask(self.stubs.production.GetProductionState, "", plant_id=plant_id, consistency=consistency)

    def get_plan(self, *, plan_id: int = 0, consistency: m.Consistency | None = None) -> m.GetPlanResponse:
        """Returns an open production plan with all its lines."""
        return self._ask(self.stubs.production.GetPlan, "", plan_id=plan_id, consistency=consistency)

    def list_plans(
        self,
        *,
        plant_id: int = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.ProductionPlan]:
        """Lists the open production plans."""
        return self._list(
            self.stubs.production.ListPlans,
            "plans",
            page_size,
            descending,
            plant_id=plant_id,
            consistency=consistency,
        )

    def get_purchase(self, *, purchase_id: int = 0, consistency: m.Consistency | None = None) -> m.Purchase:
        """Returns an open purchase."""
        return self._ask(
            self.stubs.production.GetPurchase,
            "purchase",
            purchase_id=purchase_id,
            consistency=consistency,
        )

    def list_purchases(
        self,
        *,
        plant_id: int = 0,
        plan_id: int = 0,
        item_id: int | str = 0,
        consistency: m.Consistency | None = None,
        page_size: int = 1000,
        descending: bool = False,
    ) -> Iterator[m.Purchase]:
        """Lists the open purchases."""
        return self._list(
            self.stubs.production.ListPurchases,
            "purchases",
            page_size,
            descending,
            plant_id=plant_id,
            plan_id=plan_id,
            item_id=item_id,
            consistency=consistency,
        )

    def get_promise(
        self,
        *,
        plant_id: int = 0,
        item_id: int | str = 0,
        planning_day: int = 0,
        consistency: m.Consistency | None = None,
    ) -> Sequence[m.Promised]:
        """Returns the available-to-promise quantities of an item over time."""
        return self._ask(
            self.stubs.production.GetPromise,
            "promised",
            plant_id=plant_id,
            item_id=item_id,
            planning_day=planning_day,
            consistency=consistency,
        )

    def get_requirements(
        self,
        *,
        plant_id: int = 0,
        plan_id: int = 0,
        what_if: Sequence[m.DemandLine] = (),
        versions: Sequence[m.ChosenVersion] = (),
        planning_day: int = 0,
        bucket_days: int = 0,
        bucket_count: int = 0,
        item_ids: Sequence[int | str] = (),
        pegs_max: int = 0,
        parts: Sequence[m.RequirementsPart] = (),
        consistency: m.Consistency | None = None,
        expedited: bool = False,
        substituted: bool = False,
        ahead_days: int = 0,
    ) -> m.GetRequirementsResponse:
        """
        Calculates what must be made and bought (MRP) for a plant's firmed plans, optionally with a draft plan or what-
        if demand. Does not change the ledger.
        """
        return self._ask(
            self.stubs.production.GetRequirements,
            "",
            plant_id=plant_id,
            plan_id=plan_id,
            what_if=what_if,
            versions=versions,
            planning_day=planning_day,
            bucket_days=bucket_days,
            bucket_count=bucket_count,
            item_ids=item_ids,
            pegs_max=pegs_max,
            parts=parts,
            consistency=consistency,
            expedited=expedited,
            substituted=substituted,
            ahead_days=ahead_days,
        )
