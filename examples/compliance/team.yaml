# Your repositories, policies and channels. README.md describes each setting.
# After a change, run `./signalbox resources deploy team.yaml`. The next review uses it.
document: { dsl: '1.0.3', namespace: compliance, name: team, version: '0.0.0-auto', title: Settings of the compliance review }

do:
  - settings:
      set:
        # The address at which people open the console.
        console: http://127.0.0.1:7420

        repositories:
          acme/payments: { owner_team: Payments, data_class: restricted }
        # These apply to other repositories, and to the fields that a repository leaves out.
        fallback: { jira_project: COMP, slack_channel: C0COMPLIANCE }

        # Your own policies, and changes to the shipped ones.
        policies: []
        # The lowest risk that needs an officer, by data class, such as `restricted: low`.
        askFrom: { default: medium }

        officers: { approvers: ['role:compliance-officer'], expires: PT24H }
        escalation: { after: PT1H, to: ['role:security-lead'], slack_channel: C0SECURITY }
        ticket: { type: Task, open: To Do, closed: Done }

# The rest makes a misspelt setting an error, which would otherwise be ignored. Change only the list of data classes.
output:
  schema:
    document:
      $defs: { dataClass: { enum: [default, public, internal, confidential, restricted, unknown] } }
      propertyNames: { enum: [console, repositories, fallback, policies, rules, askFrom, skip, sarifTool, partSize, officers, escalation, ticket] }
      properties:
        repositories: { type: object, propertyNames: { pattern: '^[^/]+/[^/]+$' }, additionalProperties: { $ref: '#/properties/fallback' } }
        fallback: { type: object, propertyNames: { enum: [owner_team, data_class, jira_project, slack_channel, notify] }, properties: { data_class: { $ref: '#/$defs/dataClass' } } }
        askFrom: { type: object, propertyNames: { $ref: '#/$defs/dataClass' }, additionalProperties: { enum: [none, low, medium, high] } }
        officers: { type: object, propertyNames: { enum: [approvers, notify, expires] } }
        escalation: { type: object, propertyNames: { enum: [after, to, notify, slack_channel] } }
        ticket: { type: object, propertyNames: { enum: [type, open, closed] } }
