name: Run tests

on:
  workflow_call:
    inputs:
      arguments:
        description: The arguments of ./signalbox test
        type: string
        required: true
      minutes:
        description: The time limit of the tests
        type: number
        default: 60
      newest-clients:
        description: Whether the model clients are raised to their newest versions first
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    container:
      # .ci/run installs its tools by the names of Debian 12's packages.
      image: python:3.15-slim-bookworm
      # Tests kill processes, which need a reaper, and create network namespaces, which need privileges.
      options: --init --privileged --shm-size 1g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install the tools that the minimal image lacks
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git libatomic1 procps unzip xz-utils
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # Compatibility tests read the commits of earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - if: inputs.newest-clients
        run: |
          PATH=$(scripts/download node linux-x86_64)/bin:$PATH
          python3 sdk/tests/newest_clients.py
          git diff --unified=0 -- '*requirements.txt' '*package.json'
      - run: xargs .ci/run <<<"$ARGUMENTS"
        shell: bash
        timeout-minutes: ${{ inputs.minutes }}
        env:
          ARGUMENTS: ${{ inputs.arguments }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs ${{ inputs.arguments }}
          path: target/test-jobs/*.log
