// SPDX-License-Identifier: MIT
pragma solidity ^0.8.0;

import {AccessControl} from "@openzeppelin/contracts/access/AccessControl.sol";
import {Ownable} from "@openzeppelin/contracts/access/Ownable.sol";
import {Initializable} from "@openzeppelin/contracts/proxy/utils/Initializable.sol";
import {UUPSUpgradeable} from "@openzeppelin/contracts/proxy/utils/UUPSUpgradeable.sol";
import {ERC20, IERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";

contract Treasury is Ownable(msg.sender) {
    uint256 private fee;

    function setFee(uint256 value) external { fee = value; } // medium missing-guard
    function setFeeGuarded(uint256 value) external onlyOwner { fee = value; }
    function sweep(address payable to) external { to.transfer(address(this).balance); } // high missing-guard
    function sweepToOwner() external { payable(owner()).transfer(address(this).balance); }
    function close() external { require(msg.sender != owner()); selfdestruct(payable(owner())); } // medium missing-guard
    function closeGuarded() external { if (msg.sender == owner()) selfdestruct(payable(owner())); }
    function run(address code) external returns (bool ok) { (ok,) = code.delegatecall(""); } // high missing-guard
    function byOrigin() external { require(tx.origin == owner()); fee = 0; } // high tx-origin
    function noContracts() external view { require(tx.origin == msg.sender); }

    function unchecked_(address payable to, IERC20 token) external onlyOwner {
        to.send(1); // high unchecked-call
        to.call(""); // medium unchecked-call
        (bool unread,) = to.call{value: 1}(""); // high unchecked-call
        token.transfer(to, 1); // medium unchecked-call
        (bool ok,) = to.call(""); // medium unchecked-call
        (ok,) = to.call("");
        require(ok && token.transfer(to, 1));
    }
}

contract OpenOwner is Ownable(msg.sender) {
    function takeOver(address next) external { _transferOwnership(next); } // high missing-guard
}

contract Coin is ERC20("Coin", "C"), AccessControl {
    function mint(address to, uint256 amount) external { _mint(to, amount); } // medium missing-guard
    function mintGuarded(address to, uint256 amount) external onlyRole("minter") { _mint(to, amount); }
    function promote(address account) external { _grantRole("minter", account); } // high missing-guard
}

contract Notebook {
    uint256 private number;

    function set(uint256 value) external { number = value; }
}

contract Repeatable {
    address private admin;

    function initialize(address first) external { admin = first; } // high open-initializer
}

contract FirstComeFirstServed is Initializable {
    address private admin;

    function initialize(address first) external initializer { admin = first; } // medium open-initializer
}

contract Disabled is Initializable, UUPSUpgradeable {
    address private admin;

    constructor() { _disableInitializers(); }
    function initialize(address first) external initializer { admin = first; }
    function _authorizeUpgrade(address) internal view override { require(msg.sender == admin); }
}

contract OpenUpgrade is UUPSUpgradeable { // high missing-guard
    function _authorizeUpgrade(address) internal override {}
}
