// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {IERC20, SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {ReentrancyGuardTransient} from "@openzeppelin/contracts/utils/ReentrancyGuardTransient.sol";

interface IFactory {
    function feeTo() external view returns (address);
}

interface IPair is IERC20 {
    function factory() external view returns (IFactory);
    function token0() external view returns (IERC20);
    function token1() external view returns (IERC20);
    function kLast() external view returns (uint256);
    function getReserves() external view returns (uint256, uint256);
    function sync() external;
    function mint(address to) external;
    function burn(address to) external returns (uint256, uint256);
    function swap(uint256 amount0Out, uint256 amount1Out, address to, bytes calldata data) external;
}

/// @notice Trades the shares of a Uniswap V2 pool against one of its tokens, in one transaction. It has no owner, spends
/// only its caller's allowance, and keeps nothing but rounding dust.
/// @dev Its methods have the signatures of V2's router, so that a signer's policy checks them like any swap.
contract ShareRouter is ReentrancyGuardTransient {
    using SafeERC20 for IERC20;

    error TooLate();
    error WrongPath();
    error LimitMissed(uint256 amount);

    /// @notice Buys the pool's other token, and deposits both for exactly `shares`. `path` is the token and the pool.
    function swapTokensForExactTokens(uint256 shares, uint256 mostIn, address[] calldata path, address to, uint256 deadline)
        external
        nonReentrant
    {
        (IERC20 token, IPair pair) = (IERC20(path[0]), IPair(path[1]));
        IERC20 other = _otherToken(pair, token, path.length, deadline);
        // Tokens that were sent to the pool would otherwise enter its reserves halfway.
        pair.sync();
        (uint256 reserve, uint256 otherReserve) = _reserves(pair, address(token) < address(other));
        uint256 bought = Math.ceilDiv(shares * otherReserve, supplyOf(pair) + shares);
        uint256 cost = (reserve * bought * 1000) / ((otherReserve - bought) * 997) + 1;
        token.safeTransferFrom(msg.sender, address(pair), cost);
        _take(pair, address(other) < address(token), bought);

        uint256 deposit = Math.ceilDiv(shares * (reserve + cost), supplyOf(pair));
        if (cost + deposit > mostIn) revert LimitMissed(cost + deposit);
        token.safeTransferFrom(msg.sender, address(pair), deposit);
        other.safeTransfer(address(pair), bought);
        pair.mint(address(this));
        IERC20(pair).safeTransfer(to, shares);
    }

    /// @notice Redeems `shares`, and sells the pool's other token. `path` is the pool and the token.
    function swapExactTokensForTokens(uint256 shares, uint256 leastOut, address[] calldata path, address to, uint256 deadline)
        external
        nonReentrant
    {
        (IPair pair, IERC20 token) = (IPair(path[0]), IERC20(path[1]));
        IERC20 other = _otherToken(pair, token, path.length, deadline);
        IERC20(pair).safeTransferFrom(msg.sender, address(pair), shares);
        (uint256 redeemed, uint256 sold) = pair.burn(address(this));
        if (address(other) < address(token)) (redeemed, sold) = (sold, redeemed);

        (uint256 reserve, uint256 otherReserve) = _reserves(pair, address(token) < address(other));
        uint256 proceeds = (sold * 997 * reserve) / (otherReserve * 1000 + sold * 997);
        if (redeemed + proceeds < leastOut) revert LimitMissed(redeemed + proceeds);
        other.safeTransfer(address(pair), sold);
        _take(pair, address(token) < address(other), proceeds);
        token.safeTransfer(to, redeemed + proceeds);
    }

    /// @notice All shares, with those that the protocol's fee adds before the next deposit or withdrawal.
    function supplyOf(IPair pair) public view returns (uint256 supply) {
        supply = pair.totalSupply();
        uint256 lastRoot = Math.sqrt(pair.kLast());
        if (lastRoot == 0 || pair.factory().feeTo() == address(0)) return supply;
        (uint256 reserve0, uint256 reserve1) = pair.getReserves();
        uint256 root = Math.sqrt(reserve0 * reserve1);
        if (root > lastRoot) supply += (supply * (root - lastRoot)) / (5 * root + lastRoot);
    }

    function _otherToken(IPair pair, IERC20 token, uint256 pathLength, uint256 deadline) private view returns (IERC20) {
        if (block.timestamp > deadline) revert TooLate();
        (IERC20 token0, IERC20 token1) = (pair.token0(), pair.token1());
        if (pathLength != 2 || (address(token) != address(token0) && address(token) != address(token1))) revert WrongPath();
        return address(token) == address(token0) ? token1 : token0;
    }

    function _reserves(IPair pair, bool isToken0) private view returns (uint256, uint256) {
        (uint256 reserve0, uint256 reserve1) = pair.getReserves();
        return isToken0 ? (reserve0, reserve1) : (reserve1, reserve0);
    }

    function _take(IPair pair, bool isToken0, uint256 amount) private {
        pair.swap(isToken0 ? amount : 0, isToken0 ? 0 : amount, address(this), "");
    }
}
