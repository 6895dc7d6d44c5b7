document:
  dsl: '1.0.3'
  namespace: default
  name: watch-an-address
  version: '1.0.0'
  title: Monitor a URL
  summary: Checks a URL every 15 minutes, retries on failure, and emits an event if the URL stays unreachable.

schedule:
  every: { minutes: 15 }

do:
  - check:
      try:
        - request:
            call: http
            with:
              method: get
              endpoint: https://example.com/
              output: response
      catch:
        as: error
        retry:
          delay: { seconds: 20 }
          limit: { attempt: { count: 3 } }
        do:
          - alert:
              emit:
                event:
                  with:
                    source: https://example.com/signalbox
                    type: url.unreachable
                    data:
                      reason: ${ $error.title }
