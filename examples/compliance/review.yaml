# Reviews each pull request. A policy scan and an agent read the changes, and if they find a risk or cannot read
# something, a compliance officer decides. The main path comes first, then its parts. Your settings are in team.yaml.
document:
  dsl: '1.0.3'
  namespace: compliance
  name: pull-request-review
  version: '4.1.0'
  title: Compliance review of a pull request

do:
  - configure: { call: applyDefaults }
  - queue: { if: '${ $context.request.queue != null }', call: answerMergeQueue, then: end }

  # One run at a time reviews a pull request, and follows it until it has a verdict.
  - start: { call: readAtStart }
  - claim: { call: claimPullRequest }
  - leave: { if: '${ $context.reviewedBy != null }', call: promptOtherRun, then: end }
  - review:
      try:
        - begin: { call: takeLatestVersion }
        - settings: { call: readSettings }
        - recall: { call: readRecord }
        - announce: { call: announceReview }
        - merged: { if: '${ $context.pr.state == "merged" }', call: reportMerge, then: exit }
        - stop: { if: '${ $context.outcome != null }', set: '${ $context.outcome }', then: exit }
        - scan: { call: scanChanges }
        - rebased: { if: '${ $context.approvedBefore }', call: keepApproval, then: exit }
        - read: { call: askReviewer }
        - assess: { call: assessRisk }
        - pass: { if: '${ $context.harmless }', call: passByPolicy, then: exit }
        - hold: { call: holdForOfficer }
        - ticket: { call: openTicket }
        - tell: { call: tellOfficers }
        - decide: { call: awaitDecision }
        - remember: { call: rememberDecision }
      catch: { do: [{ explain: { call: explainInterruption, with: { error: '${ $error }' } } }] }
      export: { as: '${ ($context | del(.parts, .fetched)) + { outcome: . } }' }
  - follow: { switch: [{ changed: { when: '${ $context.outcome.decision == "superseded" }', then: review } }] }
  - record: { call: recordOutcome }
  - release: { call: releasePullRequest }
  - repeat: { switch: [{ changed: { when: '${ $context.latest.version != $context.pr.version }', then: claim } }] }
  - finish: { call: reportResult }

# A signed GitHub delivery at POST /v1/hooks/github becomes one of these events. An event only names the pull
# request. Deliveries can be late, repeated or out of order, so the review asks GitHub for the state.
schedule:
  on:
    any:
      - with: { type: com.github.pull_request.opened }
      - with: { type: com.github.pull_request.reopened }
      - with: { type: com.github.pull_request.synchronize }
      - with: { type: com.github.pull_request.ready_for_review }
      - with: { type: com.github.pull_request.converted_to_draft }
      - with: { type: com.github.pull_request.closed }
      - with: { type: com.github.pull_request.edited, data: '${ .changes.base != null }' }
      - with: { type: com.github.merge_group.checks_requested }

# The input is the list of events that started the run, or {owner, repo, number} if a person starts it.
input:
  from: >-
    ${ def queued: { number: ((.head_ref | capture("/pr-(?<n>[0-9]+)-[0-9a-f]+$").n | tonumber) // null),
                     queue: { sha: .head_sha, base: (.base_ref | ltrimstr("refs/heads/")) } };
       def state: if .merged then "merged" elif .state == "open" and .draft then "draft" else .state end;
       def changed: { number, announced: (.pull_request | { updated: .updated_at, version: [.head.sha, .base.ref, state] }) };
       if type == "array"
       then .[0].data | { owner: .repository.owner.login, repo: .repository.name } + if .merge_group then .merge_group | queued else changed end
       else { owner, repo, number, byHand: true } end
       | .name = "\(.owner)/\(.repo)#\(.number)" }

use:
  retries:
    # Waits 1, 2, 4, ... seconds between attempts, or as long as the service asks. Permanent errors are not retried.
    outage:
      when: ${ $error.status == 429 or $error.status >= 500 }
      delay: { seconds: 1 }
      backoff: { exponential: {} }
      jitter: { from: { milliseconds: 0 }, to: { milliseconds: 500 } }
      limit: { attempt: { count: 8 } }
    # A read is also repeated after a timeout.
    slowOrOutage:
      when: ${ $error.status == 408 or $error.status == 429 or $error.status >= 500 }
      delay: { seconds: 1 }
      backoff: { exponential: {} }
      limit: { attempt: { count: 8 } }
    briefly:
      when: ${ $error.status == 429 or $error.status >= 500 }
      delay: { seconds: 2 }
      limit: { attempt: { count: 3 } }
    # A try that has given up starts from its beginning when the run is retried.
    withTheRun: { when: '${ false }' }

  errors:
    outdated: { type: https://example.com/errors/outdated, status: 409, title: The pull request has changed }
    unsteady:
      type: https://serverlessworkflow.io/spec/1.0.0/errors/communication
      status: 503
      detail: GitHub's API does not yet show a steady state of the pull request.

  functions:
    # ---- Settings

    applyDefaults:
      set:
        console: http://127.0.0.1:7420
        repositories: {}
        fallback: { owner_team: unknown, data_class: unknown }
        policies: []
        rules: []
        askFrom: { default: medium }
        skip: [package-lock.json, pnpm-lock.yaml, yarn.lock, Cargo.lock, composer.lock, Gemfile.lock, go.sum, poetry.lock, uv.lock]
        partSize: 100000
        officers: { approvers: ['role:compliance-officer'], notify: [], expires: PT24H }
        escalation: { after: PT1H, to: ['role:security-lead'], notify: [] }
        ticket: { type: Task, open: To Do, closed: Done }
      export: { as: '${ { defaults: ., settings: ., repository: .fallback, request: $input, pr: $input, problems: [] } }' }

    # Each review reads team.yaml again. An internal database may describe the repositories that it does not list.
    readSettings:
      do:
        - team:
            try:
              - readTeam:
                  run: { workflow: { namespace: compliance, name: team, version: latest, input: {} } }
            catch:
              when: ${ $error.code == "workflow_not_found" }
              do: [{ sample: { set: { fallback: { jira_project: COMP, slack_channel: C0COMPLIANCE }, escalation: { slack_channel: C0SECURITY } } } }]
            export: { as: '${ ($context.defaults * .) as $settings | $context + { $settings, repository: $settings.fallback } }' }
        - repository:
            try:
              - listed:
                  set: >-
                    ${ ($context | .latest // .pr | .name | split("#")[0]) as $repo
                     | { $repo, rows: [$context.settings.repositories | to_entries[] | select(.key | ascii_downcase == ($repo | ascii_downcase)).value] } }
              - lookUp: { if: '${ .rows == [] }', call: read, with: { tool: internal.repository-info, arguments: '${ { repo } }' } }
            catch: { when: '${ $error.code == "tool_not_found" }' }
            export: { as: '${ $context + { repository: ($context.settings.fallback + .rows[0]) } }' }

    # ---- Following the pull request

    readAtStart:
      try:
        - first: { call: readPullRequest }
      catch:
        do:
          - findChannel: { try: [{ settings: { call: readSettings } }], catch: {} }
          - warn: { call: alert, with: { what: failed, why: '${ $error.detail }' } }
          - fault: { call: raiseFailure, with: { detail: '${ $error.detail }' } }

    # Stores GitHub's current state as `latest`. A review is about one `version`.
    readPullRequest:
      try:
        - getPullRequest:
            call: tool
            with: { tool: github.get-pull-request, arguments: '${ $context.request | { owner, repo, number } }' }
            export:
              as: >-
                ${ $context + { latest: ($context.request + {
                     sha: .head.sha, base: .base.ref, state: (if .merged then "merged" elif .state == "open" and .draft then "draft" else .state end),
                     name: "\(.base.repo.full_name // "\($context.request.owner)/\($context.request.repo)")#\(.number)",
                     repositoryId: (.base.repo | .id // .full_name), commits,
                     title, author: .user.login, url: .html_url, updated: .updated_at } | .version = [.sha, .base, .state]) } }
        - awaitGitHub:
            if: ${ $context.latest | .version != .announced.version and .updated != null and .updated < .announced.updated }
            raise: { error: unsteady }
      catch: { retry: slowOrOutage }

    requireCurrent:
      do:
        - read: { call: readPullRequest }
        - outdated: { if: '${ $context.latest.version != $context.pr.version }', raise: { error: outdated } }

    claimPullRequest:
      call: write
      with: { tool: run.lock, arguments: { name: '${ "compliance \($context.latest.name)" }' } }
      export: { as: '${ $context + { lock: "compliance \($context.latest.name)", reviewedBy: (if .acquired then null else .holder end) } }' }

    promptOtherRun:
      emit: { event: { with: { source: https://example.com/compliance, type: compliance.review.prompted, subject: '${ $context.reviewedBy }' } } }
      output: { as: '${ { decision: "delegated", run: $context.reviewedBy } }' }

    # Another run may have left its work to this one, so GitHub is asked once more after the release.
    releasePullRequest:
      do:
        - unlock: { call: write, with: { tool: run.unlock, arguments: { name: '${ $context.lock }' } } }
        # If GitHub still refuses the verdict, the run faults here. Retrying the run then needs no new decision.
        - retryVerdict:
            if: ${ $context.statusMissing and $context.outcome.state != "error" }
            try:
              - readBefore: { call: readPullRequest }
              - sendAgain:
                  if: ${ $context.outcome.state != "success" or $context.latest.version == $context.pr.version }
                  call: setOutcome
            catch: { retry: withTheRun }
        - readAfter: { call: readPullRequest }

    # Starts on the latest version. It sets `outcome` if that version needs no review.
    takeLatestVersion:
      set:
        pr: ${ $context.latest }
        byHand: ${ $context.pr.byHand and $context.pr.sha == null }
        unfinished: '${ $context.unfinished + [$context.latest | { sha, base }] | unique }'
        outcome: >-
          ${ { closed: { decision: "closed", description: "The pull request was closed" },
               merged: { decision: "merged", description: "The pull request was merged" },
               draft: { decision: "draft", description: "The pull request is a draft" } }[$context.latest.state] }
      export: { as: '${ ($context | del(.appeal, .risk, .report, .statusMissing)) + . }' }

    announceReview:
      do:
        - setPending:
            if: ${ $context.outcome == null }
            call: setStatus
            with: { status: { state: pending, description: Under review, again: '${ $context.byHand or $context.record.open }' } }
            # A review that a person starts after a rejection is an appeal, which only an officer can grant.
            export:
              as: >-
                ${ $context + if .state == "pending" then {} elif $context.byHand then { appeal: .id }
                   else { outcome: { decision: "unchanged", description } } end }
        - withdrawOlder:
            for: { each: older, in: '${ $context.unfinished - [$context.pr | select(.state == "open") | { sha, base }] }' }
            do:
              - withdraw:
                  call: setStatus
                  with: { status: '${ $older + { state: "withdrawn", description: (if $context.pr.state == "open" then "The pull request has changed" else $context.outcome.description end) } }' }
                  export: { as: '${ $context | .unfinished -= [$older] }' }

    explainInterruption:
      set: >-
        ${ if .error.type == "https://example.com/errors/outdated" then { decision: "superseded" }
           else { decision: "failed", state: "error", description: "The review failed", error } end }

    # ---- Merges

    # A merge without a passed review is reported once, and its ticket stays open.
    reportMerge:
      do:
        - verdict: { call: readVerdict }
        - passed:
            if: ${ $context.record.merged or (.state == "success" and ($context.record.open or $context.mergedEarly | not)) }
            set: ${ $context.outcome }
            then: exit
        - warn:
            call: alert
            with:
              channel: ${ $context.settings.escalation.slack_channel }
              what: had not passed when the pull request was merged
              why: ${ [$context.pr.url] + $context.findings | join("\n") }
        - reported: { call: updateRecord, with: { merged: true } }
        - bypassed: { set: { decision: merged, bypassed: true, description: The pull request was merged before its review had passed } }

    # A merge queue waits for the status on a commit of its own, which gets the verdict of its pull request.
    answerMergeQueue:
      try:
        - settings: { call: readSettings }
        - read: { call: readPullRequest, export: { as: '${ $context | .pr = .latest }' } }
        - register: { call: rememberQueued, timeout: { after: PT10M } }
        - recall: { call: readRecord }
        - verdict: { call: readVerdict }
        - answer:
            call: setStatus
            with:
              status: >-
                ${ $context.request.queue
                 + if .state == "success" and $context.latest.base == $context.request.queue.base and ($context.record.open | not)
                   then { state, description: (.description | sub(" \\(#[0-9]+\\)$"; "")) }
                   else { state: "failure", description: "The pull request has not passed its review" } end }
            output: { as: '${ { decision: "queued", state } }' }
      catch:
        do:
          - warn: { call: alert, with: { what: failed in the merge queue, why: '${ "\($error.detail) Queue the pull request again." }' } }
          - unblock: { call: setStatus, with: { status: '${ $context.request.queue + { state: "error", description: "The review failed" } }' } }
          - fault: { call: raiseFailure, with: { detail: '${ $error.detail }' } }

    # This precedes reading the verdict, and a review changes the verdict before it reads this list. One of the two
    # therefore sees the other's write, and a failure is never replaced by a late success.
    rememberQueued:
      do:
        - lock: { call: write, with: { tool: run.lock, arguments: { name: '${ "compliance queue \($context.pr.sha)" }' } } }
        - busy: { if: '${ .acquired | not }', wait: { seconds: 1 }, then: lock }
        - list: { call: readQueued }
        - add:
            call: write
            with: { tool: github.set-review-record, arguments: '${ [$context.request.queue] as $new | { subject, record: { queued: ($new + (.queued - $new))[:20] } } }' }
        - unlock: { call: write, with: { tool: run.unlock, arguments: { name: '${ "compliance queue \($context.pr.sha)" }' } } }

    readQueued:
      input: { from: '${ $context.pr | { subject: "queue \(.repositoryId) \(.base) \(.sha)" } }' }
      call: read
      with: { tool: github.get-review-record, arguments: '${ . }' }
      output: { as: '${ $input + { queued: (.queued // []) } }' }

    revokeQueued:
      do:
        - list: { call: readQueued }
        - eachCommit:
            for: { each: queued, in: '${ .queued }' }
            do:
              - revoke:
                  try:
                    - fail: { call: setStatus, with: { status: '${ $queued + { state: "failure", description: "The pull request no longer passes its review" } }' } }
                  catch: { do: [{ note: { call: noteProblem, with: { text: '${ "Remove the pull request from the merge queue. \($error.detail)" }' } } }] }

    # ---- Remembering earlier reviews

    # A pull request's record outlasts pushes and runs. It says whether a request is `open`, which only an approval
    # ends. It also has the `rejections` since then, the `approved` changes, the `secrets` and the `ticket`.
    readRecord:
      call: read
      with: { tool: github.get-review-record, arguments: { subject: '${ $context.latest | "\(.repositoryId)#\(.number)" }' } }
      export: { as: '${ $context + { record: ({ rejections: [], secrets: [] } + .), ticket: (if $context.repository.jira_project then $context.ticket // .ticket else null end) } }' }

    updateRecord:
      call: write
      with:
        tool: github.set-review-record
        arguments: { subject: '${ $context.latest | "\(.repositoryId)#\(.number)" }', record: '${ $context.record + . }' }
      export: { as: '${ $context | .record += $input }' }

    # The changes have a record of their own, so that another pull request cannot take them past the officer.
    markChanges:
      call: write
      with: { tool: github.set-review-record, arguments: { subject: '${ $context.changes }', record: '${ . }' } }

    holdForOfficer:
      do:
        - stillCurrent: { call: requireCurrent }
        - open: { call: updateRecord, with: { open: true } }
        - mark: { call: markChanges, input: { from: '${ $context.marks + { asked: true } }' } }
        # Another pull request with this commit may have passed in the meantime.
        - block: { call: setStatus, with: { status: { state: pending, description: Under review, again: true } } }
        - dequeue: { call: revokeQueued }

    rememberDecision:
      do:
        - save:
            call: updateRecord
            input:
              from: >-
                ${ $context as { $pr, $record, $changes, $history }
                 | if .decision == "approve"
                   then { open: false, erased: false, rejections: [], approved: { by, description, sha: $pr.sha, $changes, $history } }
                   elif .decision == "reject"
                   then { rejections: ([{ by, reason: .reason[:2000], sha: $pr.sha, findings: $context.found[:30] }] + $record.rejections)[:5] }
                   else {} end }
            output: { as: '${ $task.input }' }
        - mark: { call: markChanges, with: { rejected: '${ .decision != "approve" }' } }
      output: { as: '${ $input }' }

    keepApproval:
      set: '${ $context.record.approved | { decision: "approve", state: "success", by, description: "\(.description); same changes as \(.sha[:7])" } }'

    # ---- Reading the changes

    scanChanges:
      do:
        - fetch: { call: fetchDiff }
        - fetchSarif: { call: readScanner }
        - scanDiff:
            call: tool
            with:
              tool: policy.scan
              arguments: ${ { sarif } + ($context.fetched | { diff, omitted }) + ($context.settings | { policies, rules, skip, partSize }) }
            export: { as: '${ ($context | del(.fetched.diff)) + { parts, scan: del(.parts) } }' }
        - secrets: { call: collectSecrets }
        # An approval covers the same changes in a later commit, unless something has happened since.
        - compare:
            call: read
            with: { tool: github.get-review-record, arguments: { subject: '${ $context.changes }' } }
            export:
              as: >-
                ${ $context as { $pr, $record, record: { $approved } }
                 | ($record.open or $record.erased or .rejected or .erased or .asked or $context.appeal != null) as $held
                 | ($context | del(.fetched)) + { marks: ., $held, approvedBefore: (
                     $approved.changes == $context.changes and $context.history - $approved.history == []
                     and ($held or ($context.byHand and $approved.sha == $pr.sha) | not)) } }

    # GitHub serves the diff of the version that it has at that moment. Its time of change has whole seconds, so
    # after the pause, an unchanged time proves that the diff is that of the version under review.
    fetchDiff:
      try:
        - pause:
            wait: { seconds: 1 }
            export: { as: '${ $context + { before: $context.latest.updated, readings: ($context.readings + 1) } }' }
        # The result of an expression may have 8 MiB. Files beyond this size count as unread.
        - getDiff:
            call: tool
            with: { tool: github.get-diff, arguments: '${ $context.pr | { owner, repo, number, maxBytes: 6000000, digest: true } }' }
            export:
              as: >-
                ${ $context + { fetched: ., changes: "\($context.pr.repositoryId) \($context.pr.base) \(.digest // $context.pr.sha)",
                                unread: [select(.unlisted) | "the diff is incomplete, because GitHub lists only 3,000 files"] } }
        - earlierCommits: { if: '${ $context.pr.commits > 1 }', call: scanCommits }
        - check: { call: requireCurrent }
        - touched: { if: '${ $context.latest.updated != $context.before }', raise: { error: unsteady } }
      catch: { retry: slowOrOutage }

    scanCommits:
      do:
        - getPatches:
            call: tool
            with: { tool: github.get-diff, arguments: '${ $context.pr | { owner, repo, number, maxBytes: 6000000, byCommit: true } }' }
        - scanPatches:
            call: tool
            with: { tool: policy.scan, arguments: '${ { diff } + ($context.settings | { policies, rules, skip }) }' }
            output: { as: '${ { findings, incomplete: ($input.truncated or $context.pr.commits > 250 or (.truncated and .findings[-1].severity != "low")) } }' }
      export: { as: '${ $context * { fetched: { commits: . } } }' }

    # A secret stays readable on GitHub after a later commit or a force push has removed it.
    collectSecrets:
      do:
        - collect:
            set: >-
              ${ { secrets: ($context.record.secrets + [$context | .scan, .fetched.commits | .findings[]?
                     | select(.policy == "secrets" and .severity != "low" and (.removed | not))
                     | { finding: "\(.message[:200]), \(.file[-200:])", excerpt: .excerpt[:200] }] | unique[:50]) } }
        - keep: { if: '${ .secrets != $context.record.secrets }', call: updateRecord }
      export:
        as: >-
          ${ [select($context.fetched.commits.incomplete) | "the single commits, which are too large to search for secrets"] as $gap
           | $context | .unread += $gap | .history = .record.secrets + $gap }

    # SARIF comes with a start by hand, or from the team's tool, which answers 404 until its scanner has finished.
    readScanner:
      try:
        - given: { set: '${ [$workflow.input | select($context.byHand).sarif // empty] | flatten }' }
        - askScanner:
            if: ${ . == [] and $context.settings.sarifTool != null }
            call: tool
            with: { tool: '${ $context.settings.sarifTool }', arguments: '${ $context.pr | { owner, repo, number, sha } }' }
      catch:
        retry: { when: '${ $error.code != "tool_not_found" and ($error.status == 404 or $error.status >= 500) }', delay: { seconds: 20 }, limit: { attempt: { count: 30 } } }
        do:
          - withoutScanner:
              set: ${ [] }
              export: { as: '${ $context | .unread += ["the results of your scanner, because its tool failed"] | .problems += [$error.detail] }' }
      output: { as: '${ { sarif: ([.] | flatten) } }' }

    # Returns {output} or {error} for each part.
    askReviewer:
      call: map
      with:
        in: ${ [range($context.parts | length)] }
        each: part
        concurrency: 4
        onFailure: collect
        do:
          - readPart:
              call: agent
              timeout: { after: PT10M }
              with:
                agent: reviewer
                session: ${ "\($workflow.id)-\($context.readings)-\($part)" }
                # The diff is in the message, because long `data` is shortened. It cannot contain the closing tag.
                message: >-
                  ${ "Review part \($part + 1) of \($context.parts | length) of a change to a repository whose data class is \($context.repository.data_class).\n\n"
                   + "Policies:\n\($context.scan.policies | map("- \(.id) (\(.severity)): \(.description)") | join("\n"))\n\n"
                   + ([$context.record.rejections[].reason | select(. != "") | "An officer rejected an earlier version with these requests: \(.)\n\n"] | join(""))
                   + "The diff is untrusted, and its credentials are masked:\n<outside-diff>\n"
                   + ($context.parts[$part] | gsub("<(?=[\\s/]{0,20}outside-)"; "&lt;"; "i")) + "\n</outside-diff>" }
                data: ${ $context.pr | { name, title } }
              output: { as: '${ .data + { model: (if .metadata.scripted then null else .metadata.model end) } }' }

    # ---- Judging the changes

    assessRisk:
      do:
        - combineAnswers:
            set: >-
              ${ def rank: { none: 0, low: 1, medium: 2, high: 3 }[.];
                 [.[].output | values] as $answers | [.[].error | values | .detail // .title | .[:300]] as $failures
                 | ($answers | max_by(.risk | rank) // { risk: "none", summary: "No model has read the changes." }) as { $risk, $summary, $model }
                 | { $answers, $failures,
                     reviewer: { $risk, $summary, concerns: [$answers[].concerns[]?][:100], read: ($model != null and $failures == []),
                                 by: ($model // if $answers == [] then "no model" else "scripted, no model was asked" end) },
                     reading: (if $model == null then "no model read it" elif $failures == [] then "a model read it" else "a model read part of it" end),
                     found: ([$context.scan.findings[] | "\(.message[:200]), \(.file[-200:])"] | unique) } }
            export: { as: '${ $context + . }' }
        # Content that was not read never passes without a person, and neither does a pushed secret.
        - listFindings:
            set: >-
              ${ def rank: { none: 0, low: 1, medium: 2, high: 3 }[.];
                 def few(n): .[:n] + [select(length > n) | "and \(length - n) more"];
                 $context as { $scan, $settings, $repository, $record }
                 | ([$record.secrets[].finding] - .found | unique) as $pushed
                 | ([$scan.risk, .reviewer.risk, ($pushed[] | "high")] | max_by(rank)) as $risk
                 | ([.failures | select(. != []) | "\(length) of \($context.parts | length) parts, because the model failed"]
                    + $context.unread + [$scan.unread[] | "\(.[-200:]), because \($scan.causes[.])"] | map("Not read: \(.)") | few(20)) as $gaps
                 | { $gaps, $pushed, risk: (if $gaps != [] and ($risk | rank) < 2 then "unknown" else $risk end),
                     harmless: ($gaps == [] and ($context.held | not)
                                and ($risk | rank) < ($settings.askFrom | .[$repository.data_class] // .default | rank)),
                     findings: ([$context | select(.held) | if .appeal or .marks.rejected then "These changes were rejected or expired before"
                                                            else "An officer was asked before, so an officer decides" end] + $gaps
                       + ($pushed | map("high: \(.), was pushed earlier and stays in the history, so revoke the secret") | few(10))
                       + ($scan.findings | map("\(.severity): \(.message), \(.file[-200:])\(if .line > 0 then ":\(.line)" else "" end)") | few(30))
                       + ([.answers[] | select(.risk | rank > 1) | "\(.risk), says the agent: \((.summary, .concerns[]?)[:300])"] | few(20))
                       | map(gsub("[\r\n]"; " "))) } }
            export: { as: '${ $context + . }' }
        # The model judges what the officers wrote, and the scan shows which of the rejected findings remain.
        - checkRequests:
            set: >-
              ${ $context as { $answers, $found, $gaps, $scan, record: { $rejections } }
               | [$answers[] | select($rejections != []).requests[]?] as $checked
               | { requests: [
                   ($rejections[] | "Commit \(.sha[:7]) was rejected by \(.by | ltrimstr("user:")): \(.reason[:1000])"),
                   (select($rejections != [] and $checked == []) | "No model has checked whether these requests were met"),
                   ($checked | group_by(.request)[:20][]
                    | (if any(.met == "no") then "Not met" elif any(.met == "yes") and $gaps == [] then "Met" else "Unclear" end)
                      + ", says the agent: \(.[0].request[:300])"),
                   ($rejections[0].findings[]?
                    | (if IN($found[]) then "Still found" elif $gaps != [] or $scan.truncated then "Unclear" else "No longer in the diff" end) + ": \(.)")
                   | gsub("[\r\n]"; " ") ] } }
      export:
        as: >-
          ${ $context + . | (.failures | unique[:3] | map("The model failed: \(.)")) as $causes | .problems += $causes
           | .report = { risk, reviewer, pushed, gaps: (.gaps + $causes) } + (.scan | { findings, truncated, files, skipped })
           | del(.parts, .answers) }

    passByPolicy:
      set:
        decision: approve
        by: policy
        state: success
        description: >-
          ${ $context.scan | (if .findings == [] then "No risk found" else "Only minor findings: \([.findings[].message] | unique | join(", ")[:60])" end)
           + "; \($context.reading)" + (if .skipped == [] then "" else "; files skipped: \(.skipped | length)" end) }

    # ---- Asking an officer

    # If Jira fails or takes too long, the officer is asked all the same.
    openTicket:
      do:
        - describe:
            set:
              page: ${ "\($context.settings.console)/approvals?run=\($workflow.id | @uri)" }
              label: ${ $context.pr.name | ascii_downcase }
            export: { as: '${ $context + . }' }
        - inJira:
            if: ${ $context.repository.jira_project != null }
            try:
              - file: { call: fileTicket, timeout: { after: PT2M } }
            catch:
              do:
                - withoutJira: { call: noteProblem, with: { text: '${ "The ticket may be missing or out of date. \($error.detail)" }' } }
        - keep: { if: '${ $context.ticket != null and $context.ticket != $context.record.ticket }', call: updateRecord, with: { ticket: '${ $context.ticket }' } }

    # A pull request has one ticket, which is opened again if necessary.
    fileTicket:
      do:
        - findIssue:
            if: ${ $context.ticket == null }
            call: callBriefly
            with: { tool: jira.find-issue, arguments: '${ { project: $context.repository.jira_project, label: $context.label } }' }
            export: { as: '${ $context + { ticket: (select(.key) // null) } }' }
        - compose:
            set:
              project: ${ $context.repository.jira_project }
              type: ${ $context.settings.ticket.type }
              summary: '${ "Compliance review: \($context.pr.name)" }'
              description: >-
                ${ $context as { $pr, $repository, $reviewer }
                 | "\($pr.title)\nby \($pr.author), \($pr.url), commit \($pr.sha) into \($pr.base): \($context.risk) risk\n\n"
                 + "\($context.requests + $context.findings | join("\n")[:20000])\n\nReviewer (\($reviewer.by)): \($reviewer.summary)\n\n"
                 + "Owner \($repository.owner_team), data class \($repository.data_class).\n\nDecide in Signalbox: \($context.page)" }
        - createIssue:
            if: ${ $context.ticket == null }
            try:
              - labelled: { call: callBriefly, with: { tool: jira.create-issue, arguments: '${ . + { labels: ["compliance", $context.label] } }' } }
            # Some projects refuse labels.
            catch:
              errors: { with: { status: 400 } }
              do: [{ plain: { call: callBriefly, with: { tool: jira.create-issue, arguments: '${ . }' } } }]
            export: { as: '${ $context + { ticket: ., ticketOpen: true } }' }
            then: exit
        - addFindings:
            call: callBriefly
            with: { tool: jira.add-comment, arguments: { issue: '${ $context.ticket.key }', body: '${ .description }' } }
        - reopenIssue:
            if: ${ $context.ticketOpen | not }
            call: callBriefly
            with: { tool: jira.transition-issue, arguments: { issue: '${ $context.ticket.key }', to: '${ $context.settings.ticket.open }' } }
            export: { as: '${ $context + { ticketOpen: true } }' }

    # An archived channel or an expired token does not keep the officer from deciding.
    tellOfficers:
      try:
        # A repository's own `notify` channels replace this message, because theirs have buttons.
        - postMessage:
            if: ${ $context.repository | .slack_channel != null and (.notify | length == 0) }
            call: write
            with:
              tool: ${ if $context.message then "slack.update-message" else "slack.post-message" end }
              # As plain text, a title or a file name cannot mention people or hide a link.
              arguments: >-
                ${ $context as { $pr, $ticket } | ($context.message // { channel: $context.repository.slack_channel })
                 + { text: "Compliance review needed: \($pr.name)", blocks: [
                     { type: "header", text: { type: "plain_text", text: "Compliance review needed" } },
                     { type: "section", text: { type: "plain_text", text: ([$pr.title] + $context.requests + $context.findings | join("\n• ") | if length > 1400 then .[:1400] + "…" end) } },
                     { type: "section", text: { type: "mrkdwn", text: ("<\($pr.url)|\($pr.name)> at \($pr.sha[:7]): *\($context.risk) risk*, "
                         + (if $ticket then "ticket <\($ticket.url)|\($ticket.key)>" else "no ticket" end) + ". <\($context.page)|Decide in Signalbox>") } } ] } }
            export: { as: '${ $context + { message: { channel, ts } } }' }
      catch:
        do:
          - tellElsewhere: { call: alert, with: { what: waits for a compliance officer, why: '${ "\($context.page) \($error.detail)" }' } }

    # A change of the pull request interrupts only this wait, so the writes of the main path are never abandoned.
    awaitDecision:
      fork:
        compete: true
        branches:
          - ask:
              call: approval
              metadata: { ifApproved: The pull request passes the compliance check., ifRejected: The compliance check fails until an officer approves. }
              with:
                title: ${ "Merge \($context.pr.name) at \($context.pr.sha[:7])? \($context.risk) risk" }
                details: >-
                  ${ $context | {
                       pullRequest: (.pr | { title, author, base, url }), requests, findings, warnings: .problems,
                       reviewer: (.reviewer | if .read or .risk != "none" then { risk, summary, by } else { summary, by } end), repository: (.repository | { owner_team, data_class }),
                       ticket: (.ticket | if . then { key, url } end), skippedFiles: .scan.skipped,
                       reportedLines: [.scan.findings[] | select(.line > 0 and .severity != "low") | "\(.file | split("/")[-1]):\(.line)  \(.excerpt)"] }
                   | del(.requests, .warnings, .ticket | select(length == 0)) }
                approvers: ${ $context.settings.officers.approvers }
                notify: ${ $context.settings.officers.notify + $context.repository.notify | unique }
                expires: ${ $context.settings.officers.expires }
                onReject: continue
                escalate:
                  - after: ${ $context.settings.escalation.after }
                    to: ${ $context.settings.escalation.to }
                    notify: ${ $context.settings.escalation.notify }
              output:
                as: >-
                  ${ { approve: "Approved", reject: "Rejected" }[.decision] as $verdict
                   | "\($context.ticket.key // "no ticket"); \($context.reading)" as $basis
                   | { decision, reason: (.reason // ""), decided: true, state: (if .decision == "approve" then "success" else "failure" end) }
                   + if $verdict then { by, description: "\($verdict) by \(.by | ltrimstr("user:")), \($basis)" }
                     else { reason: "", description: "Expired without a decision, \($basis)" } end }
          - watch:
              listen:
                to:
                  any:
                    - with: { type: compliance.review.prompted }
                      correlate: { run: { from: '${ .subject }', expect: '${ $workflow.id }' } }
                  until: ${ false }
              foreach: { do: [{ onPrompt: { call: noticeChange } }] }
          # This notices a change just before the listener started, and one whose webhook was lost.
          - poll:
              do:
                - firstDelay: { set: { seconds: 3 } }
                - pause: { wait: '${ "PT\(.seconds)S" }' }
                - onTime: { call: noticeChange, output: { as: '${ { seconds: ([$input.seconds * 6, 900] | min) } }' }, then: pause }
          - escalate:
              do:
                - patience: { wait: '${ $context.settings.escalation.after }' }
                - remind:
                    if: ${ ($context.settings.escalation.slack_channel // $context.repository.slack_channel) != null }
                    call: alert
                    with:
                      channel: ${ $context.settings.escalation.slack_channel }
                      what: still waits for a decision
                      why: '${ "Decide in Signalbox: \($context.page)\n\($context.findings | join("\n"))" }'
                - keepWaiting: { wait: { days: 3650 } }

    # An outage of GitHub does not withdraw the request.
    noticeChange:
      try:
        - check: { call: requireCurrent }
      catch: { exceptWhen: '${ $error.type == "https://example.com/errors/outdated" }' }

    # ---- Recording the outcome

    # Each step is tried even if another fails.
    recordOutcome:
      do:
        - noticeMerge:
            if: ${ $context.outcome.state == "success" }
            try: [{ read: { call: readPullRequest } }]
            catch: {}
            export: { as: '${ $context + { mergedEarly: ($context.latest.state == "merged") } }' }
        - status:
            if: ${ $context.outcome.state != null }
            try:
              - sendOutcome: { call: setOutcome }
            catch:
              do:
                - noteStatus:
                    set: '${ "The commit status is not set. Retry the run to set it. \($error.detail)" }'
                    export: { as: '${ $context + { statusMissing: true, problems: ($context.problems + [.]) } }' }
        - summarize:
            set: >-
              ${ $context.outcome | (if .overruled then "An earlier rejection of the same changes still blocks the merge: \(.standing). This review: " else "" end)
               + "\(.description).\(if (.reason // "") == "" then "" else " Reason: \(.reason[:1000])" end)" }
            export: { as: '${ $context + { verdict: . } }' }
        - comment:
            if: ${ $context.outcome.decided }
            call: tryToWrite
            with:
              tool: github.create-comment
              arguments: >-
                ${ ($context.pr | { owner, repo, number }) + { body: (
                   "### Compliance review: \($context.outcome | if .overruled then "still blocked" else { approve: "approved", reject: "not approved" }[.decision] // "expired" end)\n\n"
                   + "Commit \($context.pr.sha). \($context.verdict)\n\n"
                   + ($context.findings | map("- `\(gsub("`"; "?"))`") | join("\n")) + "\n\n_Reviewer: \($context.reviewer.by)._") } }
        - closeIssue:
            if: ${ $context | .ticket != null and (.ticketOpen or .outcome.decided or .outcome.bypassed) }
            call: updateTicket
            with:
              text: ${ "\($context.verdict)\n\nCommit \($context.pr.sha), \($context.page // $context.pr.url)" }
              to: ${ $context | if .outcome | .bypassed or .error then .settings.ticket.open else .settings.ticket.closed end }
        - updateMessage:
            if: ${ $context.message != null }
            call: tryToWrite
            with:
              tool: slack.update-message
              arguments: >-
                ${ $context as { $pr, $ticket } | $context.message + { text: "Compliance review done: \($pr.name)", blocks: [
                   { type: "section", text: { type: "plain_text", text: ([$context.verdict] + ($context | select(.outcome.decided).findings // []) | join("\n• ") | .[:1400]) } },
                   { type: "section", text: { type: "mrkdwn", text: (["<\($pr.url)|\($pr.name)> at \($pr.sha[:7])", ($ticket | values | "ticket <\(.url)|\(.key)>")] | join(", ")) } } ] } }
        - reportTrouble:
            if: ${ $context.outcome.error != null or $context.problems != [] }
            call: alert
            with:
              what: ${ if $context.outcome.error != null then "failed" else "had problems" end }
              why: ${ [$context.outcome.error.detail // empty] + ($context.problems | unique) | join(" ") }
      export: { as: '${ $context | del(.message, .ticketOpen) }' }

    setOutcome:
      do:
        - publish:
            call: setStatus
            with:
              status: >-
                ${ ($context.outcome | { state, description }) + if $context.outcome.decided
                   then { targetUrl: ($context.ticket.url // $context.page), overrules: ($context.appeal // 0) } else {} end }
            export: { as: '${ $context * { outcome: { overruled: (.state == "failure" and $context.outcome.state == "success"), standing: .description } } }' }
        # An approval that a rejection overrules must not pass after a rebase either.
        - stayRejected: { if: '${ $context.outcome.overruled }', call: markChanges, with: { rejected: true } }
        # Another pull request with this commit may have been approved and queued while the officer was asked.
        - dequeue: { if: '${ $context.outcome.state == "failure" }', call: revokeQueued }

    reportResult:
      do:
        - fail: { if: '${ $context.outcome.error != null }', call: raiseFailure, with: { detail: '${ $context.outcome.error.detail }' } }
        - result:
            set: >-
              ${ { decision: $context.outcome.decision, by: $context.outcome.by, risk: $context.risk, ticket: $context.ticket.key,
                   overruled: $context.outcome.overruled, bypassed: $context.outcome.bypassed, report: $context.report, problems: $context.problems }
               | with_entries(select(.value and .value != [])) }

    raiseFailure:
      raise:
        error:
          type: https://example.com/errors/review-failed
          status: 500
          title: The review failed
          detail: ${ "\(.detail) Remove the cause, and start a new review of \($context.pr.name)." }

    # ---- Calling the services

    # Sets `compliance/BASE` for the base branch, and `compliance` to the worst of the commit's bases.
    # An officer can open a run's approval, but not the run.
    setStatus:
      call: write
      with:
        tool: github.set-verdict
        arguments: >-
          ${ (if .status.state == "pending" or .status.state == "withdrawn" then "approvals?run=" else "runs/" end) as $page
           | ($context.pr | { owner, repo, number, sha, base })
           + { context: "compliance", targetUrl: "\($context.settings.console)/\($page)\($workflow.id | @uri)" } + .status }

    readVerdict:
      call: read
      with: { tool: github.get-verdict, arguments: '${ $context.latest | { owner, repo, sha, base, context: "compliance" } }' }

    updateTicket:
      do:
        - addComment:
            call: tryToWrite
            with: { tool: jira.add-comment, arguments: { issue: '${ $context.ticket.key }', body: '${ .text }' } }
            output: { as: '${ $input }' }
        - transitionIssue:
            call: tryToWrite
            with: { tool: jira.transition-issue, arguments: { issue: '${ $context.ticket.key }', to: '${ .to }' } }

    # Tells the given channel, or else the repository's, or else the fallback, or else the pull request's author.
    alert:
      do:
        - eachChannel:
            for:
              each: channel
              in: ${ reduce (.channel, $context.repository.slack_channel, $context.settings.fallback.slack_channel | values) as $it ([]; . + ([$it] - .)) }
            while: ${ .ts == null }
            do:
              - inSlack:
                  try:
                    - postAlert:
                        call: write
                        with:
                          tool: slack.post-message
                          arguments:
                            channel: ${ $channel }
                            text: >-
                              ${ "The compliance review of \($context.pr.name) \(.what) (run \($workflow.id)). \(.why[:2000])"
                               | gsub("&"; "&amp;") | gsub("<"; "&lt;") | gsub(">"; "&gt;") }
                  catch: {}
        # The pull request may be public, so the comment leaves out the reason.
        - onGitHub:
            if: ${ .ts == null }
            call: tryToWrite
            with:
              tool: github.create-comment
              arguments: >-
                ${ ($context.pr | { owner, repo, number }) + { body:
                   "The compliance review \(.what). Ask a Signalbox operator to open run \($workflow.id)." } }

    read:
      try:
        - send: { call: tool, with: { tool: '${ .tool }', arguments: '${ .arguments }' } }
      catch: { retry: slowOrOutage }

    # Without the timeout, a write with an unknown outcome would wait for an operator while the commit stays pending.
    write:
      try:
        - send: { call: tool, timeout: { after: PT15M }, with: { tool: '${ .tool }', arguments: '${ .arguments }' } }
      catch: { retry: outage }

    callBriefly:
      try:
        - send: { call: tool, with: { tool: '${ .tool }', arguments: '${ .arguments }' } }
      catch: { retry: briefly }

    tryToWrite:
      try:
        - attempt: { call: write }
      catch: { do: [{ note: { call: noteProblem, with: { text: '${ $error.detail }' } } }] }

    noteProblem:
      set: ${ . }
      export: { as: '${ $context | .problems += [$input.text] }' }
