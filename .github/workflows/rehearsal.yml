# Runs the rehearsal's parts, the gates on the latest Pulumi, README's two commands on each supported Node, and an audit.
# See "CI" in test/README.md.
name: Rehearsal

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  rehearsal:
    strategy:
      fail-fast: false
      matrix:
        capability: [outscale, pki, vault, kubernetes, aws, ssh, cloudhsm, fleet, shared]
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Tests build past releases from their commits.
          fetch-depth: 0
      - uses: ./.github/actions/run-check
        with:
          command: npm ci && npm run check -- rehearsal ${{ matrix.capability }}
          cache: ${{ matrix.capability }}

  # The lock-out check calls two functions of Pulumi's engine that are not documented, so any release may change them.
  latest-pulumi:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Install the latest Pulumi CLI
        run: |
          curl --fail --silent --show-error --location https://get.pulumi.com | sh -s -- --no-edit-path
          echo "$HOME/.pulumi/bin" >> "$GITHUB_PATH"
      - uses: ./.github/actions/run-check
        with:
          command: >-
            npm ci && npm install --save-dev --save-exact @pulumi/pulumi@latest &&
            pulumi version && npm pkg get devDependencies.@pulumi/pulumi &&
            PORTCULLIS_NO_SKIPS=1 npm run check -- gates
          cache: latest-pulumi

  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci && npm run quickstart
      - run: npm test

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci && npm run build
      - name: Audit the bundled libraries
        run: go run github.com/google/osv-scanner/v2/cmd/osv-scanner@v2.2.2 scan source --lockfile dist/vendor/sbom.cdx.json
