document:
  dsl: '1.0.3'
  namespace: default
  name: each-of-a-list
  version: '1.0.0'
  title: Process a list
  summary: Processes the entries of a list concurrently and counts the successes and failures.

input:
  schema:
    format: json
    document:
      type: object
      required: [entries]
      properties:
        entries: { type: array, items: { type: string }, title: Entries }

do:
  - eachEntry:
      call: map
      with:
        in: ${ .entries }
        each: entry
        concurrency: 5
        onFailure: collect
        do:
          - handle:
              set:
                entry: ${ $entry }
                length: ${ $entry | length }

  - sum:
      set:
        done: ${ [.[] | select(.output)] | length }
        failed: ${ [.[] | select(.error)] | length }
