# From the root of a checkout: docker build -f ops/Dockerfile -t tradeswarm:0.5.0 .
FROM node:26-bookworm-slim AS build
WORKDIR /build
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts --no-audit
COPY tsconfig.json vite.config.ts ./
COPY bin bin
COPY scripts/build-package.ts scripts/
COPY scripts/bundle scripts/bundle
COPY src src
COPY web web
RUN node scripts/build-package.ts --no-declarations
# Keeps the optional packages at their locked versions, except for the tools of a local chain.
RUN npm pkg delete scripts devDependencies peerDependenciesMeta peerDependencies.solc peerDependencies.@foundry-rs/anvil \
    && npm prune --ignore-scripts --no-audit

FROM node:26-bookworm-slim
WORKDIR /app
COPY --from=build /build/node_modules node_modules
COPY --from=build /build/dist dist
COPY package.json LICENSE ./
COPY bin bin
COPY src/api/entry src/api/entry
# The image has no Python. One that is built on it and adds Python needs these files.
COPY python/src python/src
COPY scenarios scenarios
COPY examples examples
RUN ln -s /app/bin/tradeswarm.js /usr/local/bin/tradeswarm && install -d -o 1000 -g 1000 /data
ENV TRADESWARM_LOG=json
USER 1000:1000
WORKDIR /data
ENTRYPOINT ["tradeswarm"]
