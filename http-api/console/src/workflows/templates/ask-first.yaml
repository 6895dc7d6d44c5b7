document:
  dsl: '1.0.3'
  namespace: default
  name: ask-first
  version: '1.0.0'
  title: Decision with branches
  summary: A person approves or rejects a plan, and the workflow branches on the decision.

input:
  schema:
    format: json
    document:
      type: object
      required: [plan]
      properties:
        plan: { type: string, title: Plan }
        amount: { type: number, title: Cost, minimum: 0 }

do:
  - ask:
      call: approval
      with:
        title: '${ "Approve this plan: \(.plan)?" }'
        details:
          plan: ${ .plan }
          amount: ${ .amount }
        approvers: ['role:admin']
        expires: PT24H
        onReject: continue

  - decided:
      switch:
        - approved: { when: '${ .decision == "approve" }', then: proceed }
        - otherwise: { then: decline }

  - proceed:
      set:
        approved: true
        decidedBy: ${ .by }
      then: end

  - decline:
      set:
        approved: false
        reason: ${ .reason }
