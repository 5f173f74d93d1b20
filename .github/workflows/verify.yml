name: Verify
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The tests install packages of Debian 12, and need root for network namespaces and mounts.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade tests build earlier releases.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Put the wrapper's Maven on the PATH
        run: ./mvnw -B -v | sed -n 's|^Maven home. \(.*\)|\1/bin|p' >>"$GITHUB_PATH"
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: ./verify --all
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-reports
          path: "**/target/surefire-reports"
