document:
  dsl: '1.0.3'
  namespace: default
  name: trip
  version: '1.0.0'
do:
  - flight:
      set:
        guest: ${ .guest }
        flight: F1
      metadata:
        signalbox:
          labels:
            guest: ${ .guest }
          compensate:
            - cancelFlight:
                set:
                  cancelled: ${ $compensated.output.flight }
  - hotel:
      set:
        guest: ${ .guest }
        hotel: H1
      metadata:
        signalbox:
          compensate:
            - cancelHotel:
                set:
                  cancelled: ${ $compensated.output.hotel }
  - sign:
      call: approval
      with:
        title: Pay for the trip?
        approvers: [ 'role:boss' ]
        onReject: continue
  - refused:
      if: .decision == "reject"
      raise:
        error:
          type: https://example.com/errors/refused
          status: 403
          title: Refused
  - paid:
      set:
        paid: true
