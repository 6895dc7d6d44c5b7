description: >-
  Has a model plan each request to an employee's assistant, and asks the employee to confirm a call
  that untrusted content may have steered or that could disclose sensitive data.
# The installation adds the agents, and the model that states the plans.
taintRule:
  onSteered: confirm
  ruleOfTwo: confirm
