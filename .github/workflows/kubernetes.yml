# Tests the container image with Compose, and runs the commands of docs/operations/containers.md with real pods.
name: Kubernetes

on:
  schedule:
    - cron: "47 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  TEST_FULL: "1"

jobs:
  pods:
    # This runner comes with Docker, kind and kubectl.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: npm run build:executable
      - run: docker build --file packaging/container/Containerfile --tag serf dist
      - run: packaging/container/test-compose.sh docker compose
      - name: Build the example image with the manual's commands
        run: bash -euc "$(sed -n '/^npm run pack:packages/,/^docker build/p' docs/operations/containers.md)"
      - run: kind create cluster --kubeconfig "$RUNNER_TEMP/kubeconfig" --wait 5m
      - run: kind load docker-image serf serf-example
      - run: SERF_TEST_KUBECONFIG="$RUNNER_TEMP/kubeconfig" npx vitest run kubernetes.nightly
