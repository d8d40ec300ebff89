# Local order flow pushes the prices at four venues apart. No member can close a gap alone, since each trades at one venue.
# London's member is down for a minute; Frankfurt's sometimes defects, and is then shunned. See docs/simulation/peers.md.
version: 1
name: coalition
description: Four agents at four venues trade together and share the profit
seed: 1
duration: 10m
venues:
  - name: XNY
    instruments: [{ symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, referencePrice: 1000.00 }]
  - name: XCHI
    instruments: [{ symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, referencePrice: 1000.00 }]
  - name: XLON
    instruments: [{ symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, referencePrice: 1000.00 }]
  - name: XFRA
    instruments: [{ symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, referencePrice: 1000.00 }]
network:
  kind: routed
  topology: { kind: graph, places: [chicago, newYork, london, frankfurt] }
  links:
    - { between: [chicago, newYork], delay: 7ms }
    - { between: [newYork, london], delay: 30ms }
    - { between: [london, frankfurt], delay: 5ms }
  at:
    XNY: newYork
    ny: newYork
    ny-dealer: newYork
    ny-flow: newYork
    XCHI: chicago
    chi: chicago
    chi-dealer: chicago
    chi-flow: chicago
    XLON: london
    lon: london
    lon-dealer: london
    lon-flow: london
    XFRA: frankfurt
    fra: frankfurt
    fra-dealer: frankfurt
    fra-flow: frankfurt
  faults:
    - { kind: crash, at: 4m, for: 1m, who: [lon] }
fundamentals:
  - { symbol: ACME, mean: 1000.00, kappaPerNs: 1.67e-16, sigmaTicksPerSqrtNs: 5.0e-5 }
peers:
  groups: { coalition: [ny, chi, lon, fra] }
population:
  - { kind: coalitionMember, name: ny, venue: XNY, account: &rich { cash: 1000000000 } }
  - { kind: coalitionMember, name: chi, venue: XCHI, account: *rich }
  - { kind: coalitionMember, name: lon, venue: XLON, account: *rich }
  - { kind: coalitionMember, name: fra, venue: XFRA, account: *rich, parameters: { defectChance: 0.05 } }
  - { kind: dealer, name: ny-dealer, venue: XNY, account: *rich }
  - { kind: dealer, name: chi-dealer, venue: XCHI, account: *rich }
  - { kind: dealer, name: lon-dealer, venue: XLON, account: *rich }
  - { kind: dealer, name: fra-dealer, venue: XFRA, account: *rich }
  - kind: institution
    name: ny-flow
    venue: XNY
    account: *rich
    parameters: &flow { meanInterval: 5s, sizeLots: 400, reachTicks: 50 }
  - { kind: institution, name: chi-flow, venue: XCHI, account: *rich, parameters: *flow }
  - { kind: institution, name: lon-flow, venue: XLON, account: *rich, parameters: *flow }
  - { kind: institution, name: fra-flow, venue: XFRA, account: *rich, parameters: *flow }
