// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {Settlement} from "../Settlement.sol";
import {Base, OddToken} from "./Base.sol";

/// @dev Trader 0 deposits token 0, and trader 1 token 1. Each sells it for the other's. This contract is the solver.
contract SettlementTest is Base {
    address private constant OWNER = address(0xFEE);
    uint256 private constant FUNDS = 1000;
    uint40 private constant DEADLINE = 100;
    uint256 private constant IS_BUY = 1;
    uint256 private constant KEEP_OPEN = 2;

    Settlement private venue;
    address[] private tokens;
    /// @dev In ascending order of address.
    uint256[2] private keys = [2, 1];

    // The batch under construction.
    uint64 private batch;
    uint256 private nonce;
    Settlement.Fill[] private fills;
    Settlement.NetSignature[] private signatures;
    int256[] private changes;

    function setUp() external {
        venue = Settlement(deploy("Settlement", abi.encode(OWNER, this)));
        (address a, address b) = (address(newToken()), address(newToken()));
        tokens = a < b ? [a, b] : [b, a];
        deposit(0, FUNDS);
        deposit(1, FUNDS);
    }

    function test_ordersSettleAndTheSurplusGoesToTheOwner() external {
        addFill(0, 0, pair(100, 50), pair(100, 50));
        addFill(1, IS_BUY, pair(60, 100), pair(53, 100));
        settleOrders();
        assert(balance(0, 0) == 900 && balance(0, 1) == 50 && balance(1, 0) == 100 && balance(1, 1) == 947);
        assert(venue.balanceOf(tokens[1], OWNER) == 3);
    }

    function test_anOrderSettlesOnce(uint32 anyNonce) external {
        nonce = anyNonce;
        addMatch(0, 10);
        settleOrders();
        refuseOrders(Settlement.OrderClosed.selector);
    }

    function test_aCancelClosesOnlyItsOrder(uint32 canceled, uint8 distance) external {
        vm.prank(trader(0));
        venue.cancel(canceled);
        nonce = canceled ^ distance;
        addMatch(0, 10);
        if (distance == 0) refuseOrders(Settlement.OrderClosed.selector);
        else settleOrders();
    }

    function test_partialFillsStopAtTheSize() external {
        addMatch(KEEP_OPEN, 50);
        settleOrders();
        settleOrders();
        fills[0].executed = fills[1].executed = pair(1, 1);
        refuseOrders(Settlement.Overfilled.selector);
    }

    function test_aFillKeepsToPriceAndSize(bool isBuy, uint8 sell, uint8 buy, uint8 sold, uint8 bought) external {
        addFill(0, isBuy ? IS_BUY : 0, pair(sell, buy), pair(sold, bought));
        addFill(1, 0, pair(FUNDS, 0), pair(bought, sold));
        if (uint256(bought) * sell < uint256(sold) * buy) refuseOrders(Settlement.WorseThanLimit.selector);
        else if (isBuy ? bought > buy || buy == 0 : sold > sell || sell == 0) refuseOrders(Settlement.Overfilled.selector);
        else settleOrders();
    }

    function test_tinyFillsCannotRoundThePriceAway() external {
        addFill(0, KEEP_OPEN, pair(1000, 999), pair(1, 0));
        refuseOrders(Settlement.WorseThanLimit.selector);
    }

    function test_aPurchaseOfNothingIsRefused() external {
        addFill(0, IS_BUY, pair(1, 0), pair(FUNDS, 0));
        refuseOrders(Settlement.Overfilled.selector);
    }

    function test_anAlteredOrderIsRefused(uint8 field, uint8 bit) external {
        addMatch(0, 10);
        // The solver may set the flags above the lowest.
        if (field % 4 == 0) fills[0].header ^= 1 << (bit < 8 ? 0 : bit);
        else if (field % 4 == 1) fills[0].limit ^= 1 << bit;
        else if (field % 4 == 2) fills[0].r ^= bytes32(1 << bit);
        else fills[0].vs ^= bytes32(1 << bit);
        vm.expectRevert();
        settleOrders();
    }

    function test_nobodySignsForAddressZero() external {
        fills.push(Settlement.Fill(uint256(DEADLINE) << 24, pair(1, 1), 0, 0, 0));
        refuseOrders(Settlement.BadSignature.selector);
    }

    function test_signaturesAreVoidOnAnotherChain() external {
        addBoth();
        vm.chainId(5);
        refuseSignatures();
    }

    function test_signaturesAreVoidForAnotherContract() external {
        addBoth();
        venue = Settlement(deploy("Settlement", abi.encode(OWNER, this)));
        deposit(0, FUNDS);
        deposit(1, FUNDS);
        refuseSignatures();
    }

    function test_signaturesExpire() external {
        addBoth();
        vm.warp(DEADLINE + 1);
        refuseBoth(Settlement.Expired.selector);
    }

    function test_theListOfTokensIsFixed() external {
        addBoth();
        tokens[1] = address(type(uint160).max);
        refuseSignatures();
        tokens[1] = tokens[0];
        refuseBoth(Settlement.MalformedBatch.selector);
    }

    function test_noBalanceGoesBelowZero() external {
        addBoth();
        withdraw(0, 0, FUNDS - 9);
        refuseBoth(Settlement.InsufficientBalance.selector);
    }

    function test_aBatchCreatesNoTokens() external {
        addFill(0, 0, pair(10, 1), pair(10, 1));
        addNet(0, -10, 1);
        refuseBoth(Settlement.Unbalanced.selector);
    }

    function test_netsSettleOnce() external {
        addBoth();
        venue.settleNets(0, DEADLINE, tokens, signatures, changes);
        assert(balance(0, 0) == 990 && balance(0, 1) == 20 && balance(1, 0) == 10 && balance(1, 1) == 980);
        refuseNets(Settlement.WrongBatch.selector);
        batch = 1;
        refuseNets(Settlement.InsufficientBalance.selector);
    }

    function test_aNetCountsOnceInABatch() external {
        addNet(0, -10, 0);
        addNet(0, -10, 0);
        refuseNets(Settlement.MalformedBatch.selector);
    }

    function test_anAlteredNetIsRefused() external {
        addBoth();
        changes[0] -= 1;
        refuseNets(Settlement.InsufficientBalance.selector);
        changes.pop();
        refuseNets(Settlement.MalformedBatch.selector);
    }

    function test_onlyTheOwnerPausesAndWithdrawalsStillWork() external {
        addBoth();
        vm.expectRevert();
        venue.setSolver(address(0));
        vm.prank(OWNER);
        venue.setSolver(address(0));
        refuseBoth(Settlement.NotSolver.selector);
        withdraw(0, 0, FUNDS);
        assert(token(0).balanceOf(trader(0)) == FUNDS);
        vm.expectPartialRevert(Settlement.InsufficientBalance.selector);
        withdraw(0, 0, 1);
    }

    function test_aBlockedTokenStopsNeitherSettlementNorOtherTokens() external {
        token(0).setBlocked(trader(0));
        addMatch(0, 10);
        settleOrders();
        withdraw(0, 1, 10);
        withdraw(1, 0, 10);
        vm.expectRevert();
        withdraw(0, 0, 1);
    }

    function test_oddTokensAreCreditedWithWhatArrives() external {
        token(0).setQuirk(OddToken.Quirk.TakesFee);
        deposit(0, 100);
        token(0).setQuirk(OddToken.Quirk.ReturnsNothing);
        withdraw(0, 0, FUNDS);
        assert(balance(0, 0) == 99);
        token(0).setQuirk(OddToken.Quirk.ReturnsFalse);
        vm.expectRevert();
        withdraw(0, 0, 99);
    }

    function test_aTokenCannotReenter() external {
        bytes[5] memory calls = [
            abi.encodeCall(venue.deposit, (tokens[0], 0)),
            abi.encodeCall(venue.withdraw, (tokens[0], 0)),
            abi.encodeCall(venue.balanceOf, (tokens[0], OWNER)),
            abi.encodeCall(venue.settleOrders, (0, tokens, fills)),
            abi.encodeCall(venue.settleNets, (0, DEADLINE, tokens, signatures, changes))
        ];
        for (uint256 i; i < calls.length; ++i) {
            token(0).setCallback(address(venue), calls[i]);
            vm.expectPartialRevert(REENTERED);
            venue.deposit(tokens[0], 0);
            vm.expectPartialRevert(REENTERED);
            venue.withdraw(tokens[0], 0);
        }
    }

    function step(uint8 action, uint8 choice, uint16 amount) external override {
        (uint256 who, uint256 which) = (choice % 2, (choice / 2) % 2);
        (uint256 first, uint256 second) = (amount % (balance(0, 0) + 1), amount % (balance(1, 1) + 1));
        delete fills;
        delete signatures;
        delete changes;
        if (action % 4 == 0) {
            token(who).setQuirk(OddToken.Quirk(which));
            deposit(who, amount);
        } else if (action % 4 == 1) {
            withdraw(who, which, amount % (balance(who, which) + 1));
        } else if (action % 4 == 2) {
            ++nonce;
            addFill(0, 0, pair(first + 1, 0), pair(first, second / 2));
            addFill(1, 0, pair(second + 1, 0), pair(second, first));
            settleOrders();
        } else {
            addNet(0, -int256(first), int256(second));
            addNet(1, int256(first / 2), -int256(second));
            venue.settleNets(batch++, DEADLINE, tokens, signatures, changes);
        }
    }

    function invariant_everyoneCanWithdrawAndOnlyTheFeesRemain() external {
        for (uint256 i; i < 2; ++i) {
            withdraw(0, i, balance(0, i));
            withdraw(1, i, balance(1, i));
            assert(token(i).balanceOf(address(venue)) == venue.balanceOf(tokens[i], OWNER));
        }
    }

    function trader(uint256 who) private view returns (address) {
        return vm.addr(keys[who]);
    }

    function token(uint256 which) private view returns (OddToken) {
        return OddToken(tokens[which]);
    }

    function balance(uint256 who, uint256 which) private view returns (uint256) {
        return venue.balanceOf(tokens[which], trader(who));
    }

    function deposit(uint256 who, uint256 amount) private {
        token(who).mint(trader(who), amount);
        vm.prank(trader(who));
        token(who).approve(address(venue), amount);
        vm.prank(trader(who));
        venue.deposit(tokens[who], amount);
    }

    function withdraw(uint256 who, uint256 which, uint256 amount) private {
        vm.prank(trader(who));
        venue.withdraw(tokens[which], amount);
    }

    function pair(uint256 sell, uint256 buy) private pure returns (uint256) {
        return (sell << 128) | buy;
    }

    function addFill(uint256 who, uint256 flags, uint256 limit, uint256 executed) private {
        bytes memory order = abi.encode(tokens[who], tokens[1 - who], limit >> 128, uint128(limit), flags & 1, nonce, DEADLINE);
        (bytes32 r, bytes32 vs) = sign(
            who,
            "Order(address sellToken,address buyToken,uint128 sellAmount,uint128 buyAmount,bool isBuy,uint32 nonce,uint40 deadline)",
            order
        );
        bytes memory header = abi.encodePacked(trader(who), uint32(nonce), DEADLINE, uint8(who), uint8(1 - who), uint8(flags));
        fills.push(Settlement.Fill(uint256(bytes32(header)), limit, executed, r, vs));
    }

    function addMatch(uint256 flags, uint256 amount) private {
        addFill(0, flags, pair(100, 100), pair(amount, amount));
        addFill(1, flags, pair(100, 100), pair(amount, amount));
    }

    function addNet(uint256 who, int256 first, int256 second) private {
        (bytes32 r, bytes32 vs) = sign(
            who,
            "Net(uint64 batch,uint40 deadline,address[] tokens,int256[] changes)",
            abi.encode(batch, DEADLINE, keccak256(abi.encodePacked(tokens)), keccak256(abi.encode(first, second)))
        );
        signatures.push(Settlement.NetSignature(r, vs));
        changes.push(first);
        changes.push(second);
    }

    function addBoth() private {
        addMatch(0, 10);
        addNet(0, -10, 20);
        addNet(1, 10, -20);
    }

    function sign(uint256 who, bytes memory kind, bytes memory fields) private view returns (bytes32, bytes32) {
        bytes32 domain = keccak256("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)");
        domain = keccak256(abi.encode(domain, keccak256("tradeswarm Settlement"), keccak256("1"), block.chainid, venue));
        bytes32 message = keccak256(bytes.concat(keccak256(kind), fields));
        return vm.signCompact(keys[who], keccak256(bytes.concat(hex"1901", domain, message)));
    }

    function settleOrders() private {
        venue.settleOrders(batch++, tokens, fills);
    }

    function refuseOrders(bytes4 reason) private {
        vm.expectPartialRevert(reason);
        venue.settleOrders(batch, tokens, fills);
    }

    function refuseNets(bytes4 reason) private {
        vm.expectPartialRevert(reason);
        venue.settleNets(batch, DEADLINE, tokens, signatures, changes);
    }

    /// @dev A net with a wrong signature is booked to a stranger without funds.
    function refuseSignatures() private {
        refuseOrders(Settlement.BadSignature.selector);
        refuseNets(Settlement.InsufficientBalance.selector);
    }

    function refuseBoth(bytes4 reason) private {
        refuseOrders(reason);
        refuseNets(reason);
    }
}
