#!/bin/sh
# Prints new secrets for compose.yaml and kubernetes/ as an environment file. Its argument is the desk's name.
set -eu
secret=$(openssl rand -hex 32)
echo "TRADESWARM_SECRET=$secret"
# The key that `tradeswarm serve` derives for the desk.
echo "TRADESWARM_KEY=$(printf %s "${1:-alpha}" | openssl dgst -sha256 -hmac "$secret" -r | cut -c 1-32)"
for name in TRADESWARM_PAIR_SECRET REDIS_PASSWORD NATS_PASSWORD; do echo "$name=$(openssl rand -hex 32)"; done
