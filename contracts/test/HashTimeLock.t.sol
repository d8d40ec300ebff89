// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {HashTimeLock} from "../HashTimeLock.sol";
import {Base, OddToken} from "./Base.sol";

contract HashTimeLockTest is Base {
    address private constant RECEIVER = address(0xB0B);
    address private constant STRANGER = address(0xBAD);
    bytes32 private constant SECRET = "secret";
    uint256 private constant FUNDS = 10_000;
    uint40 private constant DEADLINE = 100;
    uint256 private constant LOCKS = 4;

    HashTimeLock private locks;
    OddToken private token;
    bytes32 private hashlock = sha256(abi.encode(SECRET));

    function setUp() external {
        locks = HashTimeLock(deploy("HashTimeLock", ""));
        token = newToken();
        token.mint(address(this), FUNDS);
        token.approve(address(locks), type(uint256).max);
        locks.lock(terms(0));
    }

    function test_aClaimPaysTheReceiverOnceAndShowsTheSecret() external {
        vm.warp(DEADLINE - 1);
        vm.expectPartialRevert(HashTimeLock.TooEarly.selector);
        locks.refund(terms(0));
        vm.prank(STRANGER);
        locks.claim(terms(0), SECRET);
        (, bytes32 shown,) = locks.inspect(terms(0));
        assert(token.balanceOf(RECEIVER) == 100 && shown == SECRET);
        vm.expectPartialRevert(HashTimeLock.WrongStatus.selector);
        locks.lock(terms(0));
        vm.warp(DEADLINE);
        vm.expectPartialRevert(HashTimeLock.WrongStatus.selector);
        locks.refund(terms(0));
    }

    function test_fromTheDeadlineOnOnlyARefundWorks() external {
        vm.warp(DEADLINE);
        vm.expectPartialRevert(HashTimeLock.TooLate.selector);
        locks.claim(terms(0), SECRET);
        vm.expectPartialRevert(HashTimeLock.TooLate.selector);
        locks.lock(terms(1));
        vm.prank(STRANGER);
        locks.refund(terms(0));
        assert(token.balanceOf(address(this)) == FUNDS);
    }

    function test_onlyTheSecretOpensALock(bytes32 guess) external {
        if (guess != SECRET) vm.expectPartialRevert(HashTimeLock.WrongSecret.selector);
        locks.claim(terms(0), guess);
    }

    function test_aClaimCannotChangeTheReceiver(address receiver) external {
        HashTimeLock.Terms memory changed = terms(0);
        changed.receiver = receiver;
        if (receiver != RECEIVER) vm.expectPartialRevert(HashTimeLock.WrongStatus.selector);
        locks.claim(changed, SECRET);
    }

    function test_onlyTheSenderLocks() external {
        vm.prank(STRANGER);
        vm.expectPartialRevert(HashTimeLock.NotSender.selector);
        locks.lock(terms(1));
    }

    function test_aTokenThatTakesAFeeIsRefused() external {
        token.setQuirk(OddToken.Quirk.TakesFee);
        vm.expectPartialRevert(HashTimeLock.TokenTakesFee.selector);
        locks.lock(terms(1));
    }

    function test_aTokenCannotReenter() external {
        token.setCallback(address(locks), abi.encodeCall(locks.claim, (terms(1), SECRET)));
        vm.expectPartialRevert(REENTERED);
        locks.lock(terms(1));
    }

    function step(uint8 action, uint8 choice, uint16 amount) external override {
        vm.warp(block.timestamp + (amount % 16));
        HashTimeLock.Terms memory chosen = terms(choice % LOCKS);
        if (action % 3 == 0) try locks.lock(chosen) {} catch {}
        else if (action % 3 == 1) try locks.claim(chosen, SECRET) {} catch {}
        else try locks.refund(chosen) {} catch {}
    }

    function invariant_noLockPaysTwice() external view {
        uint256[4] memory totals;
        for (uint256 i; i < LOCKS; ++i) {
            (HashTimeLock.Status status,,) = locks.inspect(terms(i));
            totals[uint256(status)] += terms(i).amount;
        }
        assert(token.balanceOf(address(locks)) == totals[uint256(HashTimeLock.Status.Locked)]);
        assert(token.balanceOf(RECEIVER) == totals[uint256(HashTimeLock.Status.Claimed)]);
    }

    function terms(uint256 index) private view returns (HashTimeLock.Terms memory) {
        return HashTimeLock.Terms(address(this), RECEIVER, address(token), 100 << index, hashlock, DEADLINE);
    }
}
