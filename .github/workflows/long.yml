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
