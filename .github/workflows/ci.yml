# Runs the commands of CONTRIBUTING.md. .ci/scripts checks this file with actionlint; the workflow has not yet run on GitHub.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  # The nightly run and a manual run include all suites.
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # A contributor's build: no root, and no extra tools.
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests build earlier releases from the history.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Install Maven 3.10
        working-directory: ${{ runner.temp }} # The project itself refuses the runner's older Maven.
        run: |
          mvn -B -q dependency:unpack -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin \
            -DoutputDirectory="$RUNNER_TEMP" -Dproject.basedir="$RUNNER_TEMP"
          echo "$RUNNER_TEMP/apache-maven-3.10.3/bin" >>"$GITHUB_PATH"
      - run: mvn -B -ntp verify

  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      image: debian:12 # .ci/tools needs Debian and root.
      # The tests mount file systems, create network namespaces, attach strace and start Chromium.
      options: --privileged --init --shm-size 1g
    env:
      LANG: C.UTF-8
    steps:
      # Without git, the checkout would be an archive without history.
      - name: Install the base tools
        run: |
          apt-get update -q
          DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends ca-certificates curl git iproute2 openssl procps
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Install Maven 3.10
        working-directory: ${{ runner.temp }} # The project itself refuses the runner's older Maven.
        run: |
          mvn -B -q dependency:unpack -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin \
            -DoutputDirectory="$RUNNER_TEMP" -Dproject.basedir="$RUNNER_TEMP"
          echo "$RUNNER_TEMP/apache-maven-3.10.3/bin" >>"$GITHUB_PATH"
      - uses: mamba-org/setup-micromamba@v2 # .ci/tools installs some programs from conda-forge.
        with:
          init-shell: none
      - run: .ci/run ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--all' || '' }}
