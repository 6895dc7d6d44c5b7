# `run` fills in ${MODEL}, ${PAGE} and ${STAND_INS}, applies this file, and installs the template customer-support.
kind: provider
name: stand-in
spec:
  kind: openai
  baseUrl: ${STAND_INS}/v1
  prices: {"*": {input: 0, output: 0}}
---
kind: knowledge
name: shop-policies
spec: {}
---
kind: tool
name: orders
spec:
  kind: http
  description: Lists a customer's orders.
  risk: read
  parameters: {type: object, required: [customer], properties: {customer: {type: string}}}
  config: {method: post, url: "${STAND_INS}/orders", body: arguments}
---
kind: tool
name: order
spec:
  kind: http
  description: Shows one order.
  risk: read
  parameters: {type: object, required: [order], properties: {order: {type: string}}}
  config: {method: post, url: "${STAND_INS}/order", body: arguments}
---
kind: tool
name: refund
spec:
  kind: http
  description: Refunds an order in full. The customer confirms it, and a member of staff approves it.
  risk: write
  parameters: {type: object, required: [order], properties: {order: {type: string}}}
  config: {method: post, url: "${STAND_INS}/refunds", body: arguments}
  onUnknownOutcome: idempotent
  action: {identity: [/order]}   # a second refund of this order needs approval, whoever asks
  confirm: true
  approvers: ["role:admin", "role:approver"]
---
# A customer can talk the model into naming somebody else or their order, but cannot change the end user of the token.
kind: policy
name: own-orders
spec:
  facts:
    order: {tool: order, arguments: {order: arguments.order}}
  rules:
    - id: other-customer
      effect: deny
      tools: [orders]
      when: arguments.customer != principal.endUser
      reason: A customer may ask only about their own orders.
    - id: other-order
      effect: deny
      tools: [order, refund]
      when: facts.order.customer != principal.endUser
      tell: Your account has no such order.
---
kind: agent
name: support
spec:
  model: ${MODEL}
  role: the support agent of a shop for kitchen goods
  instructions: |
    You talk to the customer "{{data.customer}}". Answer briefly, in plain text.
    Answer questions about the shop from its policies. Look an order up before you refund it,
    and refund it only if the policies allow that today.
  tools: [orders, order, refund]
  knowledge: [shop-policies]
  memory: [person]
  record: person
  recall: 8
  stream: true
  browser:
    origins: ["${PAGE}"]
    results: [refund]
