document:
  dsl: '1.0.3'
  namespace: test
  name: every-kind
  version: '1.0.0'
  title: One task of every kind
use:
  authentications:
    token:
      bearer: { token: '${ .token }' }
  errors:
    broken:
      type: https://example.com/errors/broken
      status: 500
      title: Broken
  retries:
    patient:
      delay: { seconds: 2 }
      backoff: { exponential: {} }
      limit: { attempt: { count: 3 }, duration: PT1H }
      jitter: { from: { milliseconds: 10 }, to: { seconds: 1 } }
  timeouts:
    short: { after: { seconds: 30 } }
schedule:
  on:
    one:
      with: { type: com.example.opened, source: https://example.com/ }
input: { from: .body }
output: { as: { result: '${ . }', started: '${ $workflow.startedAt }' } }
timeout: { after: P1D }
do:
  - prepare:
      set: { total: 0, pets: '${ .pets // [] }' }
      export: { as: '$context + { total: .total }' }
      metadata: { note: anything }
  - loop:
      for: { each: pet, in: .pets, at: i }
      while: $i < 10
      do:
        - each: { set: '${ . + { last: $pet } }', if: $pet != null }
  - both:
      fork:
        compete: true
        branches:
          - left: { wait: PT1S }
          - right:
              do:
                - inner: { wait: { minutes: 1 }, then: exit }
      timeout: short
  - careful:
      try:
        - fetch:
            call: http
            with:
              method: get
              endpoint:
                uri: https://example.com/pets/{id}
                authentication: { use: token }
              headers: { accept: application/json }
              query: { limit: '10' }
              output: response
            output: { as: .content }
      catch:
        errors: { with: { status: 503 } }
        as: err
        when: $err.status == 503
        retry: patient
        do:
          - note: { set: { error: '${ $err }' } }
  - choose:
      switch:
        - many: { when: '(.pets | length) > 3', then: announce }
        - otherwise: { then: continue }
  - fail:
      if: .fail == true
      raise: { error: broken }
  - announce:
      emit:
        event:
          with:
            source: https://example.com/signalbox
            type: com.example.done
            data: { count: '${ .pets | length }' }
  - hear:
      listen:
        to:
          one:
            with: { type: com.example.answer, subject: '${ .subject == "x" }' }
      timeout: { after: { hours: 1 } }
  - review:
      call: agent
      with: { agent: reviewer, message: '${ "Review \(.title)" }', data: '${ . }' }
  - lookup:
      call: tool
      with: { tool: owners.lookup, arguments: { repo: '${ .repo }' } }
  - sign-off:
      call: approval
      with:
        title: ${ "Merge \(.title)?" }
        details: { diff: '${ .diff }' }
        approvers: ['role:compliance', 'user:carol']
        quorum: 1
        expires: PT24H
        escalate: [{ after: PT1H, to: ['role:head'] }]
