pragma solidity ^0.4.19;

contract Old {
    address owner;
    mapping(address => uint) credit;

    function Old() { owner = msg.sender; }
    function Olde() { owner = msg.sender; } // high missing-guard
    function() payable { credit[msg.sender] += msg.value; }
    function creditOf(address holder) constant returns (uint) { return credit[holder]; }

    function withdraw(uint amount) {
        if (credit[msg.sender] < amount) throw;
        require(msg.sender.call.value(amount)()); // high reentrancy
        credit[msg.sender] -= amount;
    }

    function sweep() {
        require(tx.origin == owner); // high tx-origin
        owner.send(this.balance); // high unchecked-call
    }
}
