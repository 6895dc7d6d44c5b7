document:
  dsl: '1.0.3'
  name: bad name
  version: '1.0.0'
outptu: { as: .x }
timeout: nosuch
do:
  - first:
      set: { a: '${ .x + }' }
      then: nowhere
  - first: { set: { a: 1 } }
  - loop:
      for: { each: $pet, in: .pets }
      do:
        - inner: { set: { b: '${ $nobody }' } }
  - odd: { sett: { a: 1 } }
  - two: { set: { a: 1 }, call: http }
  - wait: { wait: 5 minutes }
  - fetch:
      call: http
      with:
        endpoint: { uri: ftp://example.com }
        headers: { x-count: 5 }
  - ask:
      call: approval
      with: { approvers: [carol], quorum: 0 }
  - raise: { raise: { error: nosuch } }
  - careful:
      try:
        - ok: { set: { a: 1 } }
      catch:
        errors: { with: { status: many } }
        retry: nosuch
  - pick:
      switch:
        - red: { when: .x }
        - blue: { then: nowhere }
  - shout: { emit: { event: { with: { type: t } } } }
  - tool: { call: tool, with: { message: hello } }
  - if: { if: '(', set: { a: 1 } }
