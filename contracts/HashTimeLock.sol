// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {IERC20, SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {ReentrancyGuardTransient} from "@openzeppelin/contracts/utils/ReentrancyGuardTransient.sol";

/// @notice One leg of an atomic swap: tokens go to the receiver against a secret before the deadline, and back to the
/// sender from the deadline on. The payees are fixed, so anyone may send the claim or the refund.
contract HashTimeLock is ReentrancyGuardTransient {
    using SafeERC20 for IERC20;

    /// @dev A lock's id is the hash of its terms, so only its sender can occupy it.
    struct Terms {
        address sender;
        address receiver;
        address token;
        uint256 amount;
        bytes32 hashlock; // SHA-256 of the 32-byte secret
        uint40 deadline;
    }

    enum Status {
        Absent,
        Locked,
        Claimed,
        Refunded
    }

    mapping(bytes32 id => Status) private _statuses;
    mapping(bytes32 hashlock => bytes32) private _secrets;

    event Locked(bytes32 indexed id, Terms terms);
    event Claimed(bytes32 indexed id, bytes32 secret);
    event Refunded(bytes32 indexed id);

    error NotSender();
    error WrongStatus(Status found);
    error WrongSecret();
    error TooLate();
    error TooEarly();
    error TokenTakesFee();

    function lock(Terms calldata terms) external nonReentrant {
        if (msg.sender != terms.sender) revert NotSender();
        if (terms.deadline <= block.timestamp) revert TooLate();
        emit Locked(_advance(terms, Status.Absent, Status.Locked), terms);
        IERC20 token = IERC20(terms.token);
        uint256 held = token.balanceOf(address(this));
        token.safeTransferFrom(msg.sender, address(this), terms.amount);
        if (token.balanceOf(address(this)) - held != terms.amount) revert TokenTakesFee();
    }

    function claim(Terms calldata terms, bytes32 secret) external nonReentrant {
        if (block.timestamp >= terms.deadline) revert TooLate();
        if (sha256(abi.encode(secret)) != terms.hashlock) revert WrongSecret();
        _secrets[terms.hashlock] = secret;
        emit Claimed(_advance(terms, Status.Locked, Status.Claimed), secret);
        IERC20(terms.token).safeTransfer(terms.receiver, terms.amount);
    }

    function refund(Terms calldata terms) external nonReentrant {
        if (block.timestamp < terms.deadline) revert TooEarly();
        emit Refunded(_advance(terms, Status.Locked, Status.Refunded));
        IERC20(terms.token).safeTransfer(terms.sender, terms.amount);
    }

    /// @notice A lock's status, its secret once revealed, and the time of the block that was read.
    function inspect(Terms calldata terms) external view nonReentrantView returns (Status, bytes32, uint40) {
        return (_statuses[keccak256(abi.encode(terms))], _secrets[terms.hashlock], uint40(block.timestamp));
    }

    function _advance(Terms calldata terms, Status from, Status to) private returns (bytes32 id) {
        id = keccak256(abi.encode(terms));
        if (_statuses[id] != from) revert WrongStatus(_statuses[id]);
        _statuses[id] = to;
    }
}
