// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {Base} from "./Base.sol";
import {OddToken} from "./OddToken.sol";

interface Factory {
    function createPair(OddToken, OddToken) external returns (Pair);
    function setFeeTo(address) external;
}

interface Pair {
    function approve(address, uint256) external;
    function balanceOf(address) external view returns (uint256);
    function mint(address) external;
}

interface Router {
    function swapTokensForExactTokens(uint256, uint256, address[] calldata, address, uint256) external;
    function swapExactTokensForTokens(uint256, uint256, address[] calldata, address, uint256) external;
}

/// @dev On Uniswap's published pool, with the protocol's fee on. A share starts at two of either token.
contract ShareRouterTest is Base {
    bytes4 private constant LIMIT_MISSED = bytes4(keccak256("LimitMissed(uint256)"));
    Router private router;
    Pair private pair;
    OddToken[2] private tokens;

    function setUp() public {
        router = Router(deploy("ShareRouter", ""));
        tokens = [newToken(), newToken()];
        Factory factory = Factory(deploy("UniswapV2Factory", abi.encode(this)));
        factory.setFeeTo(address(1));
        pair = factory.createPair(tokens[0], tokens[1]);
        for (uint256 i; i < 2; i++) {
            tokens[i].mint(address(pair), 1e24);
            tokens[i].mint(address(this), 1e26);
            tokens[i].approve(address(router), type(uint256).max);
        }
        pair.mint(address(this));
        pair.approve(address(router), type(uint256).max);
    }

    function test_aPurchaseKeepsItsLimit() public {
        vm.expectPartialRevert(LIMIT_MISSED);
        buy(0, 1e18, 2.003e18);
        buy(0, 1e18, 2.004e18);
    }

    function test_aSaleKeepsItsLimit() public {
        vm.expectPartialRevert(LIMIT_MISSED);
        sell(1, 1e18, 1.997e18);
        sell(1, 1e18, 1.996e18);
    }

    function test_theDeadlineHolds() public {
        vm.warp(101);
        vm.expectPartialRevert(bytes4(keccak256("TooLate()")));
        buy(0, 1e18, 3e18);
    }

    function test_aForeignTokenIsRefused() public {
        tokens[0] = newToken();
        vm.expectPartialRevert(bytes4(keccak256("WrongPath()")));
        sell(0, 1e18, 1);
    }

    function test_aTokenCannotReenter() public {
        address[] memory path = pathOf(address(pair), address(tokens[0]));
        tokens[0].setCallback(address(router), abi.encodeCall(Router.swapExactTokensForTokens, (1, 1, path, address(2), 100)));
        vm.expectPartialRevert(REENTERED);
        buy(0, 1e18, 3e18);
    }

    function testFuzz_aRoundTripIsExactInSharesAndGainsNothing(bool isFirst, uint72 amount, uint64 gift) public {
        (uint256 side, uint256 shares) = (isFirst ? 0 : 1, 1000 + uint256(amount));
        tokens[1].mint(address(pair), gift);
        uint256 held = pair.balanceOf(address(this));
        buy(side, shares, 3 * shares);
        require(pair.balanceOf(address(this)) == held + shares);
        sell(side, shares, shares);
        require(tokens[side].balanceOf(address(this)) < 1e26 && tokens[1 - side].balanceOf(address(this)) == 1e26);
    }

    function invariant_itKeepsOnlyDust() public view {
        require(tokens[0].balanceOf(address(router)) + tokens[1].balanceOf(address(router)) == 0);
        require(pair.balanceOf(address(router)) < 100);
    }

    function step(uint8 action, uint8 choice, uint16 amount) external override {
        uint256 shares = 1000 + uint256(amount) * 1e17;
        if (action % 2 == 0) buy(choice % 2, shares, 100 * shares);
        else sell(choice % 2, shares, 1);
    }

    function buy(uint256 side, uint256 shares, uint256 mostIn) private {
        router.swapTokensForExactTokens(shares, mostIn, pathOf(address(tokens[side]), address(pair)), address(this), 100);
    }

    function sell(uint256 side, uint256 shares, uint256 leastOut) private {
        router.swapExactTokensForTokens(shares, leastOut, pathOf(address(pair), address(tokens[side])), address(this), 100);
    }

    function pathOf(address from, address to) private pure returns (address[] memory path) {
        path = new address[](2);
        (path[0], path[1]) = (from, to);
    }
}
