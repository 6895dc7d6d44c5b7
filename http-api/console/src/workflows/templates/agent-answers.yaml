document:
  dsl: '1.0.3'
  namespace: default
  name: agent-answers
  version: '1.0.0'
  title: Agent draft with approval
  summary: An agent drafts an answer to a question. The answer is sent after a person edits and approves it.

input:
  schema:
    format: json
    document:
      type: object
      required: [question]
      properties:
        question: { type: string, title: Question, maxLength: 4000 }
        from: { type: string, title: Sender }

do:
  - writeAnswer:
      call: agent
      with:
        agent: assistant
        message: '${ "Write a short and friendly answer to this question:\n\n\(.question)" }'

  # Replace echo with your own tool for sending.
  - sendAnswer:
      call: tool
      with:
        tool: echo
        arguments:
          to: ${ $workflow.input.from // "" }
          question: ${ $workflow.input.question }
          answer: ${ .message }
        approval:
          title: Send this answer?
          approvers: ['role:admin']
          editable: [answer]
          expires: PT48H
