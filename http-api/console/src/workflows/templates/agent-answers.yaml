document:
  dsl: '1.0.3'
  namespace: default
  name: agent-answers
  version: '1.0.0'
  title: Agent draft with approval
  summary: An agent drafts an answer to a question. The answer is sent after a person approves it.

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
      export: { as: '${ { answer: .message } }' }

  - reviewAnswer:
      call: approval
      with:
        title: Send this answer?
        details:
          question: ${ $workflow.input.question }
          answer: ${ $context.answer }
        approvers: ['role:admin']
        expires: PT48H

  - stopIfRejected:
      if: ${ .decision != "approve" }
      raise:
        error:
          type: https://example.com/errors/not-sent
          status: 403
          title: The answer was not sent

  - sendAnswer:
      emit:
        event:
          with:
            source: https://example.com/signalbox
            type: answer.ready
            data:
              to: ${ $workflow.input.from }
              answer: ${ $context.answer }
