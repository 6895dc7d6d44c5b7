document:
  dsl: '1.0.3'
  namespace: default
  name: empty
  version: '1.0.0'
  title: Blank workflow
  summary: Starts with a single step that sets a value.

do:
  - note:
      set:
        started: true
