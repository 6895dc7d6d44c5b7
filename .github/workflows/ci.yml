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
  stage:
    strategy:
      fail-fast: false
      matrix:
        # `./signalbox test --stages` prints this list.
        stage: [lint, unit, smoke, journeys, console, sdk]
    uses: ./.github/workflows/test.yml
    with:
      arguments: --stage ${{ matrix.stage }}
