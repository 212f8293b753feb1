# Runs .ci/run on each change. See "CI" in CONTRIBUTING.md.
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
