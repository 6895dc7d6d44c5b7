description: >-
  Keeps customers' personal data from a support agent's provider, gives its tools the real values,
  and asks staff about a call that untrusted content may have steered.
# The installation adds the agents or callers, and their tools. It trusts only the tools that the user names.
guardrail:
  checks:
    - {detector: personal, "on": [input], action: redact}
  reveal: {replies: true}
# The strictest rule wins, so no wider rule lets a customer confirm a steered call.
taintRule:
  onSteered: ask
  ruleOfTwo: ask
  ownLists: true
