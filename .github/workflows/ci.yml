name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          # Upgrade tests take earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/toolchain
        with:
          cache: maven
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: |
            target/ci.log
            **/target/surefire-reports

  platforms:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
        with:
          cache: maven
      - name: Build, and test the test kit
        run: mvn -B -ntp -pl sim,testkit -am package -Dtest='FlotillaClusterTest,InjectedFaultsTest' -Dsurefire.failIfNoSpecifiedTests=false
      - name: Produce and consume
        run: |
          if [[ $RUNNER_OS == Windows ]]; then
            bin/flotilla.cmd start config/server.properties &>broker.log &
            curl -fsS --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:9644/health/ready
          else
            bin/flotilla cluster start
          fi
          bin/flotilla topic create hello
          echo 'hello, world' | bin/flotilla produce hello --compression zstd
          bin/flotilla consume hello --from-beginning --max-messages 1 | grep 'hello, world'
          bin/flotilla topic delete hello --yes
