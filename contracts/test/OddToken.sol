// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {TestToken} from "../TestToken.sol";

/// @notice A token that departs from ERC-20 in one of the ways that deployed tokens do.
contract OddToken is TestToken {
    enum Quirk {
        None,
        TakesFee, // burns 1 % of each transfer
        ReturnsNothing, // like USDT, which also refuses to change one non-zero allowance to another
        ReturnsFalse, // moves nothing and does not revert
        NoDecimals,
        Bytes32Symbol, // like MKR
        Paused,
        Rebases, // reported balances grow with each block
        HasShares // like stETH, whose balances stand still between two reports of its oracle
    }

    Quirk public quirk;
    address public blocked;
    address private _callbackTarget;
    bytes private _callbackData;

    constructor(string memory name_, string memory symbol_, uint8 decimals_, Quirk quirk_)
        TestToken(name_, symbol_, decimals_)
    {
        quirk = quirk_;
    }

    function setQuirk(Quirk quirk_) external {
        quirk = quirk_;
    }

    /// @notice Makes transfers to `account` revert.
    function setBlocked(address account) external {
        blocked = account;
    }

    /// @notice Makes the next transfer call `target`, like an ERC-777 hook, and revert if that call does.
    function setCallback(address target, bytes calldata data) external {
        (_callbackTarget, _callbackData) = (target, data);
    }

    function transfer(address to, uint256 amount) public override returns (bool) {
        return quirk != Quirk.ReturnsFalse && _answer(super.transfer(to, amount));
    }

    function transferFrom(address from, address to, uint256 amount) public override returns (bool) {
        return quirk != Quirk.ReturnsFalse && _answer(super.transferFrom(from, to, amount));
    }

    function approve(address spender, uint256 amount) public override returns (bool) {
        require(quirk != Quirk.ReturnsNothing || amount == 0 || allowance(msg.sender, spender) == 0, "reset first");
        return _answer(super.approve(spender, amount));
    }

    function balanceOf(address account) public view override returns (uint256 balance) {
        balance = super.balanceOf(account);
        if (quirk == Quirk.Rebases) balance += (balance * block.number) / 1e6;
    }

    function sharesOf(address account) external view returns (uint256) {
        require(quirk == Quirk.HasShares);
        return super.balanceOf(account);
    }

    function decimals() public view override returns (uint8) {
        require(quirk != Quirk.NoDecimals);
        return super.decimals();
    }

    function symbol() public view override returns (string memory text) {
        text = super.symbol();
        if (quirk != Quirk.Bytes32Symbol) return text;
        assembly ("memory-safe") {
            return(add(text, 32), 32)
        }
    }

    function _update(address from, address to, uint256 amount) internal override {
        super._update(from, to, amount);
        if (from == address(0)) return;
        require(quirk != Quirk.Paused, "paused");
        require(to != blocked, "blocked");
        if (quirk == Quirk.TakesFee) super._update(to, address(0), amount / 100);
        address target = _callbackTarget;
        if (target == address(0)) return;
        delete _callbackTarget;
        (bool succeeded, bytes memory reason) = target.call(_callbackData);
        if (succeeded) return;
        assembly ("memory-safe") {
            revert(add(reason, 32), mload(reason))
        }
    }

    function _answer(bool result) private view returns (bool) {
        if (quirk != Quirk.ReturnsNothing) return result;
        assembly ("memory-safe") {
            return(0, 0)
        }
    }
}
