name: Outside suites

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suite:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        suite: [checkpoints, containers, core, etcd, features, files, kubernetes, objects, ratis, release, repeats, silence,
                simulation, site, soak, spring, standby, upgrade]
    # The scripts install Debian's packages, and the tests create namespaces.
    container: {image: "debian:12", options: --privileged --init}
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git ca-certificates curl procps bzip2
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - run: git config --global --add safe.directory "$PWD"
      - uses: mamba-org/setup-micromamba@v2
        with: {micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none}
      - run: .ci/outside ${{ matrix.suite }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.suite }}
          if-no-files-found: ignore
          path: |
            target/site
            target/soak
