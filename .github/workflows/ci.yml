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
  test:
    runs-on: ubuntu-24.04
    # .ci/run stops the tests after 75 minutes, which leaves time to upload their log.
    timeout-minutes: 90
    container:
      # .ci/run installs its tools by the names of Debian's packages.
      image: debian:12
      # Tests kill processes, which need a reaper, and create network namespaces, which need privileges.
      options: --init --privileged --shm-size 1g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install the tools that the minimal image lacks
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git procps python3-venv unzip xz-utils
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # Compatibility tests read the commits of earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-log
          path: target/test.log
