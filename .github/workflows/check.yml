# Runs .ci/run on each change, and the package on Windows. See "CI" in test/README.md.
name: Check

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Tests build past releases from their commits.
          fetch-depth: 0
      - uses: ./.github/actions/run-check
        with:
          command: .ci/run
          cache: ci

  windows:
    runs-on: windows-latest
    timeout-minutes: 20
    # One command a step: PowerShell reports only the last one's failure.
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: Build and pack
        run: npm pack
      - run: npm install --global (Get-Item pulumi-portcullis-*.tgz).FullName
      - run: portcullis --help
      - name: Print cached credentials
        run: node --import tsx tools/check/cached-credentials.ts
