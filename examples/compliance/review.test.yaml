# Run these without a gateway: ./signalbox workflows test examples/compliance
tests:
  - name: without Jira and Slack, the officer is asked in Signalbox alone
    input: { owner: acme, repo: payments, number: 42 }
    standIns:
      - { task: readTeam, result: { repositories: { acme/payments: {} } } }
      - { task: github.get-pull-request, result: { number: 42, state: open, head: { sha: abc1234 }, base: { ref: main } } }
      - { task: run.lock, result: { acquired: true } }
      - { task: run.unlock, result: {} }
      - { task: github.get-review-record, result: {} }
      - { task: github.set-review-record, result: {} }
      - { task: github.set-verdict, result: { state: pending } }
      - { task: github.get-diff, result: { diff: '', omitted: [] } }
      - { task: policy.scan, result: { risk: high, findings: [], parts: [], unread: [], skipped: [] } }
      - { task: ask, decision: approve }
      - { task: github.create-comment, result: {} }
    expect:
      output: { decision: approve }
      calls: { github.create-comment: [{ number: 42 }] }
