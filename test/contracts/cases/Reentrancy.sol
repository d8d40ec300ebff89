// SPDX-License-Identifier: MIT
pragma solidity 0.8.20;

import {IERC20, SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {ERC721} from "@openzeppelin/contracts/token/ERC721/ERC721.sol";
import {Address} from "@openzeppelin/contracts/utils/Address.sol";
import {ReentrancyGuard} from "@openzeppelin/contracts/utils/ReentrancyGuard.sol";

// A line with a finding names it. All other lines must have none, even after non-ASCII text: € € €.

abstract contract Bank {
    mapping(address => uint256) internal owed;

    function pay() internal {
        Address.sendValue(payable(msg.sender), owed[msg.sender]); // high reentrancy
    }

    function afterPayment() internal virtual {}
}

contract ThroughInheritance is Bank {
    function withdraw() external {
        pay();
        afterPayment();
    }

    function afterPayment() internal override {
        super.afterPayment();
        delete owed[msg.sender];
    }
}

contract Plain is Bank {
    modifier paysFirst() {
        (bool ok,) = msg.sender.call{value: owed[msg.sender]}(unicode"€€€€€€€€€€€€€€€€€€€€€€€€"); // high reentrancy
        require(ok);
        _;
    }

    function throughModifier() external paysFirst {
        owed[msg.sender] = 0;
    }

    function effectsFirst() external {
        uint256 amount = owed[msg.sender];
        owed[msg.sender] = 0;
        (bool ok,) = msg.sender.call{value: amount}("");
        if (!ok) owed[msg.sender] = amount;
    }

    function stipendOnly() external {
        payable(msg.sender).transfer(owed[msg.sender]);
        owed[msg.sender] = 0;
    }

    function separateBranches(IERC20 token) external {
        if (owed[msg.sender] > 5) {
            token.approve(msg.sender, 0);
            return;
        }
        owed[msg.sender] = 0;
    }

    function throughConstructor(bytes memory code) external {
        uint256 amount = owed[msg.sender];
        assembly { pop(create(amount, add(code, 32), mload(code))) } // high reentrancy
        owed[msg.sender] = 0;
    }
}

contract Locked is Bank, ReentrancyGuard {
    function withdraw() external nonReentrant {
        Address.sendValue(payable(msg.sender), owed[msg.sender]);
        owed[msg.sender] = 0;
    }

    function deposit() external payable {
        owed[msg.sender] += msg.value;
    }
}

contract CrossFunction is Bank, ReentrancyGuard {
    function withdraw() external nonReentrant {
        Address.sendValue(payable(msg.sender), owed[msg.sender]); // high reentrancy
        owed[msg.sender] = 0;
    }

    function give(address to, uint256 amount) external {
        owed[msg.sender] -= amount;
        owed[to] += amount;
    }
}

contract LockThatIsNeverSet is Bank {
    bool private busy;

    modifier nonReentrant() {
        require(!busy);
        _;
    }

    function withdraw() external nonReentrant {
        Address.sendValue(payable(msg.sender), owed[msg.sender]); // high reentrancy
        owed[msg.sender] = 0;
    }
}

contract ReadOnly is Bank, ReentrancyGuard {
    uint256 private shares;

    function exit(uint256 amount) external nonReentrant {
        owed[msg.sender] -= amount;
        Address.sendValue(payable(msg.sender), amount * price()); // medium read-only-reentrancy
        shares -= amount;
    }

    function price() public view returns (uint256) {
        return address(this).balance / shares;
    }
}

contract SeparateGetters {
    uint256 public assets;
    uint256 public shares;

    function enter(address hook) external payable {
        assets += msg.value;
        Address.functionCall(hook, ""); // medium read-only-reentrancy
        shares += msg.value;
    }
}

contract Farm {
    using SafeERC20 for IERC20;

    struct User {
        uint256 stake;
        uint256 reward;
    }

    IERC20 private token;
    mapping(address => User) private users;

    function stake(uint256 amount) external {
        token.safeTransferFrom(msg.sender, address(this), amount);
        users[msg.sender].stake += amount;
    }

    function stakeByDifference(uint256 amount) external {
        uint256 held = token.balanceOf(address(this));
        token.safeTransferFrom(msg.sender, address(this), amount); // medium reentrancy
        users[msg.sender].stake += token.balanceOf(address(this)) - held;
    }

    function harvest() external {
        User storage user = users[msg.sender];
        token.safeTransfer(msg.sender, user.reward); // medium reentrancy
        user.reward = 0;
    }
}

contract CheckedBySubtraction is Bank {
    function withdraw(uint256 amount) external {
        Address.sendValue(payable(msg.sender), amount); // medium reentrancy
        owed[msg.sender] -= amount;
    }
}

contract Prize {
    bool private paid;

    function claim() external {
        require(!paid);
        Address.sendValue(payable(msg.sender), 1 ether); // high reentrancy
        paid = true;
    }
}

contract OneEach is ERC721("One", "1") {
    uint256 private count;
    mapping(address => bool) private served;

    function claim() external {
        require(!served[msg.sender]);
        _safeMint(msg.sender, ++count); // high reentrancy
        served[msg.sender] = true;
    }
}
