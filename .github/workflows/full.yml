# Runs each part that .ci/parts defines on a machine of its own: weekly, on request, and before a release.
name: Full suite

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: .ci/run --parts | jq -Rnr '"parts=\([inputs])"' >>"$GITHUB_OUTPUT"

  part:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/arm-java needs Debian's package sources, and the Windows test its Wine.
    container: ${{ (matrix.part == 'platforms' || matrix.part == 'windows') && 'debian:13' || '' }}
    steps:
      - if: matrix.part == 'platforms' || matrix.part == 'windows'
        run: apt-get update -qq && apt-get install -qq -y git maven procps sudo
      - uses: actions/checkout@v5
        with:
          # Upgrade tests take earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # A release plays the fixed seeds, so that its run can be repeated.
      - if: matrix.part == 'seeds' && github.event_name == 'schedule'
        run: echo "FIRST_SEED=$(shuf -i 1-1000000000 -n 1)" | tee -a "$GITHUB_ENV"
      # Network namespaces and the Kubernetes node need root.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run --part "$PART" ${FIRST_SEED:+"-Dflotilla.sim.first=$FIRST_SEED"}
        env:
          PART: ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.part }}
          path: |
            target/ci.log
            **/target/surefire-reports
