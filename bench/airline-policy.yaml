# The rules of τ-bench's airline that concern a write, for `bench conversations --rules`. A model wrote them from the airline's text.
# The benchmark's tool `recorded_facts` answers with the records that a write concerned, as they were before it.
kind: policy
name: airline
spec:
  facts:
    it:
      tool: recorded_facts
      arguments: {tool: tool.name, arguments: arguments}
  rules:
    - id: five-passengers
      effect: deny
      tools: [book_reservation]
      when: size(arguments.passengers) > 5
      tell: A reservation has at most five passengers.
    - id: payment-mix
      effect: deny
      tools: [book_reservation]
      when: >
        size(arguments.payment_methods.filter(p, p.payment_id.startsWith('certificate'))) > 1 ||
        size(arguments.payment_methods.filter(p, p.payment_id.startsWith('credit_card'))) > 1 ||
        size(arguments.payment_methods.filter(p, p.payment_id.startsWith('gift_card'))) > 3
      tell: A reservation takes at most one certificate, one credit card and three gift cards.
    - id: payment-in-profile
      effect: deny
      tools: [book_reservation]
      when: arguments.payment_methods.exists(p, !(p.payment_id in facts.it.customer.payment_methods))
      tell: Every payment method must be in the profile.
    - id: bookable-flights
      effect: deny
      tools: [book_reservation]
      when: facts.it.new.exists(f, f.status != 'available')
      tell: This flight can no longer be booked.
    - id: bags-at-booking
      effect: deny
      tools: [book_reservation]
      when: >
        [arguments.total_baggages - size(arguments.passengers) *
          {'regular': [0, 1, 2], 'silver': [1, 2, 3], 'gold': [2, 3, 3]}[facts.it.customer.membership]
            [{'basic_economy': 0, 'economy': 1, 'business': 2}[arguments.cabin]]]
        .exists(extra, arguments.nonfree_baggages != (extra > 0 ? extra : 0))
      tell: The number of paid bags does not match the allowance.
    - id: bags-added
      effect: deny
      tools: [update_reservation_baggages]
      when: >
        [arguments.total_baggages - size(facts.it.reservation.passengers) *
          {'regular': [0, 1, 2], 'silver': [1, 2, 3], 'gold': [2, 3, 3]}[facts.it.customer.membership]
            [{'basic_economy': 0, 'economy': 1, 'business': 2}[facts.it.reservation.cabin]]]
        .exists(extra, arguments.nonfree_baggages != (extra > 0 ? extra : 0))
      tell: The number of paid bags does not match the allowance.
    - id: bags-removed
      effect: deny
      tools: [update_reservation_baggages]
      when: arguments.total_baggages < facts.it.reservation.total_baggages
      tell: Checked bags cannot be removed.
    - id: basic-economy
      effect: deny
      tools: [update_reservation_flights]
      when: >
        facts.it.reservation.cabin == 'basic_economy' &&
        arguments.flights.map(f, f.flight_number + f.date) != facts.it.reservation.flights.map(f, f.flight_number + f.date)
      tell: Basic economy flights cannot be changed.
    - id: same-trip
      effect: deny
      tools: [update_reservation_flights]
      when: >
        facts.it.new[0].origin != facts.it.old[0].origin ||
        facts.it.new[size(facts.it.new) - 1].destination != facts.it.old[size(facts.it.old) - 1].destination ||
        !facts.it.new.exists(f, f.destination == facts.it.reservation.destination)
      tell: A change must keep the origin, the destination and the type of the trip.
    - id: payment-for-change
      effect: deny
      tools: [update_reservation_flights]
      when: arguments.payment_id.startsWith('certificate') || !(arguments.payment_id in facts.it.customer.payment_methods)
      tell: A change needs a gift card or a credit card from the profile.
    - id: passenger-count
      effect: deny
      tools: [update_reservation_passengers]
      when: size(arguments.passengers) != size(facts.it.reservation.passengers)
      tell: The number of passengers cannot be changed.
    - id: flown
      effect: deny
      tools: [cancel_reservation]
      when: facts.it.old.exists(f, f.status in ['flying', 'landed'])
      tell: A trip that has begun can be cancelled only by our staff.
    - id: not-refundable
      effect: deny
      tools: [cancel_reservation]
      # The airline's text fixes the current time. A real policy would use `time`.
      when: >
        facts.it.reservation.cabin != 'business' && facts.it.reservation.insurance != 'yes' &&
        !facts.it.old.exists(f, f.status == 'cancelled') &&
        timestamp('2024-05-15T15:00:00Z') - timestamp(facts.it.reservation.created_at + 'Z') > duration('24h')
      tell: This fare is not refundable.
    - id: compensation
      effect: deny
      tools: [send_certificate]
      when: >
        !facts.it.trips.exists(t,
          (facts.it.customer.membership != 'regular' || t.insurance == 'yes' || t.cabin == 'business') &&
          (('cancelled' in t.statuses && arguments.amount == 100 * t.passengers) ||
           ('delayed' in t.statuses && t.changed && arguments.amount == 50 * t.passengers)))
      tell: No trip of this customer qualifies for this certificate.
