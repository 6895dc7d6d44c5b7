name: Long tests

on:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    uses: ./.github/workflows/test.yml
    with:
      arguments: --long
      # GitHub ends a job after six hours, and the upload of the logs needs some of that time.
      minutes: 345

  newest-clients:
    uses: ./.github/workflows/test.yml
    with:
      arguments: >-
        --stage long/sdk/test_coding_agents,long/sdk/test_tool_runners,long/sdk/test_official_sdks,long/sdk/test_local_tools
      newest-clients: true
