name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  default-tier:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        jdk: [17, 25]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "${{ matrix.jdk }}", cache: maven}
      - run: mvn -B --no-transfer-progress verify

  full-tier:
    needs: default-tier
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    strategy:
      fail-fast: false
      matrix:
        jdk: [17, 25]
    # The scripts install Debian's packages, and the tests create namespaces.
    container: {image: "debian:12", options: --privileged --init}
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git ca-certificates curl procps python3
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "${{ matrix.jdk }}", cache: maven}
      - run: .ci/run
        env:
          CONSORT_CI_JDKS: ${{ matrix.jdk }}
