"""Seeded commands. A story is a movement with its undos, and several stories compete for the same units at once.

A story yields a command and receives its `Step`. Any command may be rejected.
"""

import itertools
import random
import time
from collections import Counter
from collections.abc import Generator, Iterator

from cluster import Json
from firm import CUSTOMER, DEALER, DEPOT, GLUE, HOLDERS, LAMP, LOCATIONS, OFFCUT, PARTS, PLANTS, STORE, SUPPLIER, TUBE, USD, leg
from recorder import Recorder, Step

Story = Generator[Json, Step, None]
CONCURRENT_STORIES = 4


def play(recorder: Recorder, seed: int, is_current: bool, overdue: set[str]) -> Iterator[Step]:
    """Executes commands for as long as the caller iterates. Prefers stories for the cases that it puts in `overdue`."""
    stories = Stories(seed, recorder.steps, is_current)
    yield from map(recorder.execute, stories.opening_stock())
    waiting = stories.shuffled()
    running: dict[Story, Step | None] = {}
    while True:
        while len(running) < CONCURRENT_STORIES:
            running[stories.targeted(overdue) or next(waiting)] = None
        story = stories.random.choice(list(running))
        try:
            command = story.send(running[story])
        except StopIteration:
            del running[story]
        else:
            running[story] = recorder.execute(command)
            yield running[story]


class Stories:
    def __init__(self, seed: int, steps: list[Step], is_current: bool) -> None:
        self.random = random.Random(seed)
        self.steps = steps
        # Whether the node has the RPCs and commands that release 86b1b5a does not.
        self.is_current = is_current
        self.turns: Counter[str] = Counter()
        self.today = int(time.time() // 86_400)
        self.lot_numbers = (f"N{number}" for number in itertools.count(1))

    def shuffled(self) -> Iterator[Story]:
        while True:
            deck = [self.transfer(pending) for pending in (False, True)]
            deck += [self.transaction(pending) for pending in (False, True)]
            deck += [self.reported_trade(kind) for kind in ("report", "confirmation", "purchase")]
            deck += [self.book_trade(kind) for kind in ("newOrder", "replaceOrder", "amendOrder", "buyPurchase", "auction")]
            deck += [self.work_order(backflush) for backflush in (False, True)]
            deck += [self.delivery(), self.delivery(), self.purchase(), self.purchase(), self.receipts(), self.housekeeping()]
            deck += [self.quarantine(), self.expiry(), self.late_price()]
            deck += [self.mistakes(), self.invoice()] if self.is_current else []
            self.random.shuffle(deck)
            yield from deck

    def targeted(self, cases: set[str]) -> Story | None:
        """Usually returns a story for one of the rare cases. The other stories must continue, because they supply stock."""
        stories = {
            "customer return": self.delivery,
            "supplier return": self.purchase,
            "transfer reversal": lambda: self.transfer(pending=False),
            "transaction reversal": lambda: self.transaction(pending=False),
            "material return": lambda: self.work_order(backflush=False),
            "late price correction": self.late_price,
            "receiveStock": self.receipts,
        }
        stories |= dict.fromkeys(("undone completion", "salvage", "releaseWorkOrder"), lambda: self.work_order(backflush=True))
        stories |= dict.fromkeys(("RECEIPT", "ISSUE", "ADJUSTMENT", "COUNT", "SCRAP", "MOVE"), self.mistakes)
        stories["invoice"] = self.invoice
        wanted = [story for name, story in stories.items() if any(case.endswith(name) for case in cases)]
        return self.random.choice(wanted)() if wanted and self.chance(0.8) else None

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def alternate(self, choice: str) -> bool:
        """Returns true and false in turn, which reaches both cases sooner than chance does."""
        self.turns[choice] += 1
        return self.turns[choice] % 2 == 1

    def price(self) -> int:
        return self.random.randint(100, 999)

    def future_day(self) -> int:
        return self.today + self.random.randint(10, 60)

    def holding(self, accounts: list[int] = LOCATIONS, item: int | None = None) -> Json:
        """Returns a row of ListLots, or an imaginary one if there is no such stock."""
        lots = [lot for lot in self.steps[-1].report.lots if lot["accountId"] in accounts and item in (None, lot["assetId"])]
        return self.random.choice(lots or [{"accountId": accounts[0], "assetId": item or GLUE, "lot": "NONE", "quantity": 1}])

    def route(self, senders: list[int] = HOLDERS) -> tuple[int, int, int, int]:
        """Returns a sender, a receiver, an item, and a quantity that often spans lots."""
        held = self.holding(senders)
        receiver = self.random.choice([account for account in (*HOLDERS, CUSTOMER, CUSTOMER) if account != held["accountId"]])
        lots = [lot for lot in self.steps[-1].report.lots if all(lot[key] == held[key] for key in ("accountId", "assetId"))]
        quantity = min(self.random.randint(3, 7), sum(lot["quantity"] for lot in lots))
        return held["accountId"], receiver, held["assetId"], max(quantity, 1)

    def portions(self, undo: str, quantity: int) -> list[int]:
        """Returns the quantities of one whole undo, or of several partial ones whose sum may be too small or too large."""
        if self.alternate(undo):
            return [quantity]
        return [self.random.randint(1, max(quantity // 2, 1)) for _ in range(self.random.randint(2, 3))]

    def lot_choice(self, units: list[str], item: int) -> str:
        """Returns one of the right lots, no lot, or any lot."""
        choices = [self.random.choice(units or [""]), "", self.holding(item=item)["lot"]]
        return self.random.choices(choices, weights=[7, 2, 1])[0]

    def receipt(self, location: int, item: int) -> Json:
        stock = {"locationId": location, "assetId": item, "quantity": self.random.randint(2, 6), "fromAccountId": SUPPLIER}
        terms = {"price": {"amount": self.price(), "perQuantity": 1}}
        if self.chance(0.5):
            terms["expiresDay"] = self.future_day()
        return {"receiveGoods": {"stock": {**stock, "lot": next(self.lot_numbers)}, "terms": terms}}

    def opening_stock(self) -> Iterator[Json]:
        for item in [GLUE, TUBE, TUBE] * 4:
            yield self.receipt(STORE, item)

    def receipts(self) -> Story:
        for item in (GLUE, TUBE, self.random.choice([TUBE, OFFCUT])):
            yield self.receipt(self.random.choice(LOCATIONS), item)
        held = self.holding()
        stock = {"locationId": held["accountId"], "assetId": held["assetId"], "quantity": 2}
        yield {"receiveStock": {**stock, "fromAccountId": self.random.choice([SUPPLIER, CUSTOMER, DEALER])}}

    def transfer(self, pending: bool) -> Story:
        sender, receiver, item, quantity = self.route()
        if self.chance(0.15):
            sender = SUPPLIER
        step = yield {"transfer": {**leg(sender, receiver, item, quantity), "pending": pending}}
        original = step.result["id"]
        if step.succeeded and pending:
            quantity = self.random.randint(max(quantity - 1, 1), quantity)
            step = yield {"postPending": {"transferId": original, "amount": quantity}}
        if not step.succeeded:
            return
        if receiver in (CUSTOMER, DEALER) and self.chance(0.5):
            yield self.customer_return(step, receiver, item, 1)
        for amount in self.portions("transfer", quantity):
            if self.alternate("refund") and self.is_current:
                yield {"refundTransfer": {"transferId": original, "amount": amount}}
            else:
                yield {"reverseTransfer": {"originalId": original, "transfer": leg(receiver, sender, item, amount)}}

    def transaction(self, pending: bool) -> Story:
        sender, receiver, item, quantity = self.route()
        onward = leg(*self.route()) if pending or receiver in (CUSTOMER, DEALER) else leg(receiver, DEALER, item, 2)
        legs = [leg(sender, receiver, item, quantity), leg(receiver, sender, USD, self.price()), onward]
        step = yield {"transaction": {"legs": legs, "pending": pending}}
        if not step.succeeded:
            return
        original = step.result["id"]
        if pending:
            halves = [(each["amount"] + 1) // 2 for each in legs]
            yield {"postTransaction": {"transactionId": original, "amounts": halves, "keepPending": True}}
            if self.alternate("reversal between captures"):
                yield {"reverseTransaction": {"originalId": original, "amounts": [1, 0, 0]}}
            yield {"postTransaction" if self.chance(0.8) else "voidTransaction": {"transactionId": original}}
        for amount in self.portions("transaction", quantity):
            amounts = [] if amount == quantity else [amount, 1, self.random.randint(0, 1)]
            yield {"reverseTransaction": {"originalId": original, "amounts": amounts}}

    def reported_trade(self, kind: str) -> Story:
        seller, buyer, item, quantity = self.route()
        if kind == "purchase":
            seller = SUPPLIER
            buyer = self.random.choice(LOCATIONS)
        terms = {
            "marketId": item,
            "quantity": quantity,
            "price": self.price(),
            "sellerAccountId": seller,
            "buyerAccountId": buyer,
        }
        step = yield {"reportTrade": terms | ({"reporter": "SIDE_SELL"} if kind == "confirmation" else {})}
        if step.succeeded and kind == "confirmation":
            step = yield {"confirmTrade": {"accountId": buyer, "reportId": step.sequence}}
        for trade in step.events("tradeSettled"):
            yield from self.corrections(trade["tradeId"], quantity)

    def book_trade(self, kind: str) -> Story:
        seller, buyer, item, quantity = self.route()
        if kind == "buyPurchase":
            seller = SUPPLIER
            buyer = STORE
            item = self.random.choice(list(PARTS))
        order = {"marketId": item, "quantity": quantity, "limitPrice": self.price()}
        step = yield {"newOrder": {**order, "accountId": seller, "side": "SIDE_SELL"}}
        if step.succeeded:
            step = yield from self.buy(kind, {**order, "accountId": buyer, "side": "SIDE_BUY"})
            if not step.events("trade"):
                yield {"massCancel": {"accountId": buyer, "marketId": item}}
        for trade in step.events("trade"):
            yield from self.corrections(trade["tradeId"], trade["quantity"])

    def buy(self, kind: str, order: Json) -> Generator[Json, Step, Step]:
        """Returns the step in which the order should trade."""
        if kind == "newOrder":
            return (yield {kind: order})
        if kind == "auction":
            yield {"setMarketPhase": {"marketId": order["marketId"], "phase": "PHASE_AUCTION"}}
            yield {"newOrder": order}
            return (yield {"setMarketPhase": {"marketId": order["marketId"], "phase": "PHASE_CONTINUOUS"}})
        if kind == "buyPurchase":
            step = yield {"createPlan": {"plantId": 1, "name": f"PLAN-{len(self.steps)}"}}
            planned = {
                "itemId": order["marketId"],
                "quantity": order["quantity"],
                "releaseDay": self.today,
                "dueDay": self.today,
            }
            plan = {"planId": step.sequence, "computedAt": self.steps[-1].sequence}
            step = yield {"firmPlan": {**plan, "locationId": STORE, "orders": [planned]}}
            for event in step.events("purchasePlanned"):
                step = yield {kind: {"purchaseId": event["purchase"]["purchaseId"], "order": order}}
            return step
        step = yield {"newOrder": {**order, "limitPrice": 1}}
        terms = {name: order[name] for name in ("accountId", "quantity", "limitPrice")}
        return (yield {kind: {**terms, "order": {"orderId": step.sequence}}})

    def corrections(self, trade: int, quantity: int) -> Story:
        for _ in range(self.random.randint(0, 3)):
            corrected = max(quantity + self.random.choice([-2, -1, -1, 0, 2]), 1)
            price = {"price": self.price()} if corrected == quantity or self.chance(0.3) else {}
            step = yield {"correctTrade": {"tradeId": trade, "quantity": corrected, **price}}
            if step.succeeded:
                trade = step.result["tradeId"]
                quantity = corrected
        if self.chance(0.6):
            yield {"cancelTrade": {"tradeId": trade}}

    def late_price(self) -> Story:
        item = self.random.choice(list(PARTS))
        buyer, receiver = (DEPOT, STORE) if self.alternate("buyer") else (STORE, DEPOT)
        sides = {"sellerAccountId": SUPPLIER, "buyerAccountId": buyer}
        step = yield {"reportTrade": {**sides, "marketId": item, "quantity": 8, "price": 10 * self.price()}}
        goods = {"assetId": item, "quantity": self.random.randint(4, 7), "lot": step.units(item)[0]}
        yield {"moveStock": {"fromLocationId": buyer, "toLocationId": receiver, **goods}}
        yield {"correctTrade": {"tradeId": step.result["tradeId"], "price": self.price()}}

    def customer_return(self, delivery: Step, customer: int, item: int, quantity: int) -> Json:
        stock = {"locationId": self.random.choice(LOCATIONS), "assetId": item, "quantity": quantity, "fromAccountId": customer}
        units = delivery.units(item)
        if quantity < len(units) or self.chance(0.3):
            stock["lot"] = self.lot_choice(units, item)
        return {"receiveGoods": {"stock": stock, "terms": {"deliverySequence": delivery.sequence}}}

    def delivery(self) -> Story:
        location, _, item, quantity = self.route(LOCATIONS)
        customer = self.random.choice([CUSTOMER, CUSTOMER, DEALER])
        step = yield {"issueStock": {"locationId": location, "assetId": item, "quantity": quantity, "toAccountId": customer}}
        if step.succeeded:
            returns = self.returns(step, customer, item, quantity)
            yield from self.maybe_recalled(step, item, returns)

    def returns(self, delivery: Step, customer: int, item: int, quantity: int) -> Story:
        for amount in self.portions("delivery", quantity):
            command = self.customer_return(delivery, customer, item, amount)
            yield command
            # The same return again may exceed what was delivered of its lot.
            if self.alternate("same return"):
                yield command

    def maybe_recalled(self, step: Step, item: int, commands: Story) -> Story:
        """Runs commands, sometimes while one of the lots that `step` moved is in quarantine."""
        units = step.units(item)
        lot = {"assetId": item, "lot": self.random.choice(units)} if units and self.chance(0.35) else None
        if lot:
            yield {"setLot": {**lot, "quarantine": "RECALL"}}
        yield from commands
        if lot:
            yield {"setLot": {**lot, "release": "TESTED"}}

    def purchase(self) -> Story:
        item = self.random.choice(list(PARTS))
        line = {"itemId": item, "quantity": 10, "dueDay": self.future_day(), "price": self.price()}
        order = {"plantId": 1, "locationId": STORE, "supplierAccountId": SUPPLIER, "number": "PO", "lines": [line]}
        step = yield {"placePurchaseOrder": order}
        purchase = {"purchaseId": step.sequence}
        units = []
        for _ in range(self.random.randint(1, 2)):
            source = {"fromAccountId": SUPPLIER, "lot": next(self.lot_numbers)}
            receipt = {**purchase, "quantity": self.random.randint(3, 5), "receipt": source}
            terms = {"expiresDay": self.future_day(), "price": {"amount": self.price(), "perQuantity": 1}}
            step = (
                yield {"receiveGoods": {"purchase": receipt, "terms": terms}}
                if self.alternate("terms")
                else {"receivePurchase": receipt}
            )
            units += step.units(item)
        for amount in self.portions("purchase", receipt["quantity"]):
            yield {"returnPurchase": {**purchase, "quantity": amount, "lot": self.lot_choice(units, item), "reason": "BENT"}}

    def work_order(self, backflush: bool) -> Story:
        for item in (GLUE, TUBE, TUBE):
            yield self.receipt(self.random.choice(PLANTS[1]), item)
        terms = {"plantId": 1, "productId": LAMP, "quantity": 5, "locationId": STORE, "backflush": backflush}
        step = yield {"createWorkOrder": {**terms, "startDay": self.today, "dueDay": self.future_day()}}
        order = {"workOrderId": step.sequence}
        step = yield {"releaseWorkOrder": order}
        if not step.succeeded:
            return
        part = self.random.choice(list(PARTS))
        if not backflush:
            step = yield {"issueMaterials": order}
            for amount in self.portions("materials", 5 * PARTS[part]):
                lot = self.lot_choice(step.units(part), part) if amount <= 2 else ""
                yield {"returnMaterials": {**order, "material": {"componentId": part, "quantity": amount, "lot": lot}}}
            step = yield {"issueMaterials": order}
        yield from self.maybe_recalled(step, part, self.completions(order))
        unused = {"unusedMaterials": "UNUSED_MATERIALS_SCRAP"} if self.is_current else {}
        yield {"setWorkOrder": {**order, "change": "WORK_ORDER_CHANGE_CLOSE", **unused}}

    def completions(self, order: Json) -> Story:
        scrap = int(self.alternate("scrap"))
        yield {"reportOperation": {**order, "good": 5 - scrap, "scrap": scrap}}
        missing = {"missingIssues": "MISSING_ISSUES_SKIP"} if self.is_current else {}
        units = []
        for scrapped in (0, 1 - scrap):
            lot = self.random.choice(["", next(self.lot_numbers)])
            step = yield {"completeWorkOrder": {**order, "good": 2, "scrap": scrapped, "lot": lot, **missing}}
            units += step.units(LAMP)
        lot = self.random.choice(units or [""])
        for amount in self.portions("completion", 2):
            yield {"undoCompletion": {**order, "good": amount, "lot": self.lot_choice([lot], LAMP)}}
        if self.chance(0.5):
            yield {"completeWorkOrder": {**order, "good": 2, **missing}}
        yield from self.disassembly()

    def disassembly(self) -> Story:
        held = self.holding(item=LAMP)
        lot = {"assetId": LAMP, "lot": held["lot"]}
        product = {"componentId": LAMP, "quantity": 1, "lot": held["lot"]}
        if self.alternate("recalled part") and (recalled := self.part_lot(GLUE, held["lot"])):
            yield {"setLot": {"assetId": GLUE, "lot": recalled, "quarantine": "RECALL"}}
            relabelled = {"componentId": GLUE, "quantity": 1, "lot": next(self.lot_numbers)}
            yield {"disassemble": {"locationId": held["accountId"], "product": product, "recovered": [relabelled]}}
        for is_blocked in (False, True):
            if is_blocked:
                yield {"setLot": {**lot, "quarantine": "CRACKS"}}
            recovered = [{"componentId": part, "quantity": 1, "lot": self.part_lot(part, held["lot"])} for part in PARTS]
            command = {"locationId": held["accountId"], "product": product, "recovered": recovered}
            if is_blocked and self.alternate("salvage"):
                yield {"salvage": {"disassemble": command, "reason": "TESTED"}}
            elif is_blocked or held["quantity"] > 1:
                yield {"disassemble": command}

    def part_lot(self, part: int, product_lot: str) -> str:
        orders = [
            step.result["workOrder"] for step in self.steps if "workOrder" in step.result and product_lot in step.units(LAMP)
        ]
        ids = {order["workOrderId"] for order in orders}
        steps = [step for step in self.steps if step.result.get("workOrder", {}).get("workOrderId") in ids]
        return self.lot_choice([unit for step in steps for unit in step.units(part)], part)

    def housekeeping(self) -> Story:
        for kind in ("scrapStock", "adjustStock", "countStock"):
            held = self.holding()
            difference = self.random.choice([-1, 1])
            stock = {"locationId": held["accountId"], "assetId": held["assetId"], "reason": "CHECK"}
            if kind == "countStock":
                yield {kind: {**stock, "lot": held["lot"], "counted": held["quantity"] + difference}}
            else:
                change = {"quantity": 1} if kind == "scrapStock" else {"difference": difference}
                yield {kind: {**stock, **change, "lot": self.random.choice(["", held["lot"]])}}
        held = self.holding()
        receiver = self.random.choice([location for location in LOCATIONS if location != held["accountId"]])
        goods = {"assetId": held["assetId"], "quantity": held["quantity"], "lot": self.random.choice(["", held["lot"]])}
        yield {"moveStock": {"fromLocationId": held["accountId"], "toLocationId": receiver, **goods}}
        yield {"revalueStock": {"plantId": 1, "itemId": held["assetId"], "addedValue": self.price(), "reason": "FREIGHT"}}

    def mistakes(self) -> Story:
        """Cancels each kind of movement. Other stories may use its goods in between."""
        for kind in ("receiveGoods", "issueStock", "scrapStock", "adjustStock", "countStock", "moveStock"):
            held = self.holding()
            location, goods = held["accountId"], {"assetId": held["assetId"], "lot": held["lot"]}
            stock = {**goods, "locationId": location}
            other = self.random.choice([account for account in LOCATIONS if account != location])
            body = {
                "receiveGoods": self.receipt(location, held["assetId"])["receiveGoods"],
                "issueStock": {**stock, "lot": "", "quantity": 3, "toAccountId": self.random.choice([CUSTOMER, DEALER])},
                "scrapStock": {**stock, "quantity": 1, "reason": "CHECK"},
                "adjustStock": {**stock, "difference": self.random.choice([-1, 2]), "reason": "CHECK"},
                "countStock": {**stock, "counted": held["quantity"] + self.random.choice([-1, 2]), "reason": "CHECK"},
                "moveStock": {**goods, "fromLocationId": location, "toLocationId": other, "quantity": held["quantity"]},
            }[kind]
            step = yield {kind: body}
            for event in step.records[-1]["events"] if step.succeeded else []:
                if "stockMoved" in event:
                    yield {"cancelMovement": {"movementSequence": event["sequence"], "reason": "TYPO"}}

    def invoice(self) -> Story:
        item = self.random.choice(list(PARTS))
        step = yield self.receipt(STORE, item)
        if self.alternate("delivery before the invoice"):
            yield {"issueStock": {"locationId": STORE, "assetId": item, "quantity": 2, "toAccountId": CUSTOMER}}
        for _ in range(2):
            price = {"amount": self.price(), "perQuantity": 1}
            yield {"correctPrice": {"receiptSequence": step.sequence, "price": price, "reason": "INV-1"}}
        yield {"cancelMovement": {"movementSequence": step.sequence, "reason": "TYPO"}}

    def quarantine(self) -> Story:
        held = self.holding(HOLDERS)
        yield {"setLot": {"assetId": held["assetId"], "lot": held["lot"], "quarantine": "CRACKS"}}
        blocked = [lot for lot in self.steps[-1].report.lots if lot.get("quarantined")]
        for held in self.random.sample(blocked, len(blocked) // 2):
            yield {"setLot": {"assetId": held["assetId"], "lot": held["lot"], "release": "TESTED"}}

    def expiry(self) -> Story:
        held = self.holding(HOLDERS)
        lot = {"assetId": held["assetId"], "lot": held["lot"]}
        yield {"setLot": {**lot, "expiresDay": self.today - 2}}
        if self.chance(0.6):
            yield {"setLot": lot | self.random.choice([{"neverExpires": True}, {"expiresDay": self.future_day()}])}
