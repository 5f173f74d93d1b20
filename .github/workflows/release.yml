name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  verify:
    uses: ./.github/workflows/verify.yml
  build:
    needs: verify
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Put the wrapper's Maven on the PATH
        run: ./mvnw -B -v | sed -n 's|^Maven home. \(.*\)|\1/bin|p' >>"$GITHUB_PATH"
      - run: dist/release
      - name: Check that the tag names this version
        run: test -e "target/release/pharos-${GITHUB_REF_NAME#v}.tar.gz"
      - name: Check that a second build has the same checksums
        run: dist/release target/again | diff target/release/SHA256SUMS -
      - uses: actions/upload-artifact@v6
        with:
          name: pharos-${{ github.ref_name }}
          path: target/release
