# The first version of parts.yaml. It must not change: a stored crew that equals its output has not been
# edited by hand, so it can be compiled again with the current templates.

workflow:
  document:
    dsl: '1.0.3'
    namespace: crews
    name: ^name
    version: ^version
    title: ^title
    metadata: {crew: ^crew}
  input:
    schema:
      document:
        type: object
        required: [topic]
        properties:
          topic: {type: string, title: Topic, description: What the crew is to do}
          data: {type: object, title: Data}
  use:
    functions: {turn: ^turn}
  do:
    - begin:
        call: say
        with: {conversation: main, by: user, text: '${ .topic }'}
        export: {as: '${ {messages: 0, tokens: 0, money: 0, mentions: [], began: now, last: {by, position}} }'}
    - ^steps
    - result:
        call: tool
        with: {tool: conversation.read, arguments: {conversation: main, position: '${ $context.last.position }'}}
        output:
          as: '${ del(.position) + {ended: ([«ends»] | if . == [] then ["done"] else . end)} + ($context | {messages, tokens, money, tasks, vote} | del(.[] | nulls)) + ($context.vote | if . then {by: "vote", message: (.winner // "a tie"), data: .} else {} end) }'

agent:
  call: agent
  with:
    agent: '${ .member }'
    conversation: main
    message: '${ .message }'
    data: '${ $workflow.input.data // {} }'
    reply: '${ .reply }'
    hears: '${ .hears }'
    mentions: ^mentions
    members: ^talkers
    handoffs: ^handoffs
    finish: ^finish
  export: &counted
    as: '${ $context + «spent» + {messages: ($context.messages + 1), mentions: ($context.mentions + .mentions | unique), last: ({by, position, data, handoff, finished, stalled} | del(.[] | nulls))} }'

anybody:
  do:
    - who:
        switch:
          - agent: {when: '${ .member | IN(«agents»[]) }', then: agent}
    - catchUp:
        call: tool
        with: {tool: conversation.read, arguments: {conversation: main, position: '${ $context.last.position }'}}
        output: {as: '${ $input + {last: {by, message}} }'}
    - only: people
      person:
        if: '${ .member | in(«people») }'
        call: approval
        with:
          question: true
          title: '${ "A question of the crew \(«name») to \(.member)" }'
          details: {question: '${ .message }', topic: '${ $workflow.input.topic }', last: '${ .last }'}
          approvers: '${ [«people»[.member].person] }'
          notify: '${ «people»[.member].notify }'
        output: {as: '${ {member: $input.member, message: .reason} + if $input.reply then {data: {choice: .reason}} else {} end }'}
    - only: crews
      crew:
        if: '${ .member | IN(«crews»[]) }'
        call: crew
        with:
          crew: '${ .member }'
          topic: '${ "\(.message)\n\nThe topic: \($workflow.input.topic)\n\n\(.last.by): \(.last.message)" }'
          data: '${ $workflow.input.data // {} }'
        output: {as: '${ {member: $input.member, message, data, usage: {inputTokens: .tokens, costMicros: (.money * 1000000)}} }'}
    - answer:
        call: say
        with: {conversation: main, by: '${ .member }', text: '${ .message }', mentions: ^mentions}
        output: {as: '${ . + ($input | {data, usage}) }'}
        export: *counted
        then: exit
    - agent: ^agent

# Checks the result of a turn and returns {accepted, why}.
check:
  do:
    - read:
        call: tool
        with: {tool: conversation.read, arguments: {conversation: main, position: '${ .position }'}}
        output: {as: '${ . + {accepted: true} }'}
    - only: checkExpression
      byExpression:
        set: '${ . + {accepted: (try ((«checkExpression») == true) catch false), why: «checkWords»} }'
    - only: checkTool
      byTool:
        if: '${ .accepted }'
        call: tool
        with: {tool: ^checkTool, arguments: '${ .data // {message} }'}
        output: {as: '${ $input + {accepted: (.accepted == true), why: (.why // "the check failed")} }'}
    - only: checkAgent
      byAgent:
        if: '${ .accepted }'
        call: agent
        with:
          agent: ^checkAgent
          conversation: main
          hears: '${ [.position] }'
          message: '${ "Check whether the last reply does this: " + «wanted» }'
          reply: {type: object, required: [accepted, why], properties: {accepted: {type: boolean}, why: {type: string}}}
        output: {as: '${ $input + (.data | {accepted, why}) + {usage} }'}
        export: &paid {as: '${ $context + «spent» }'}
    - only: checkPerson
      byPerson:
        if: '${ .accepted }'
        call: approval
        with:
          question: true
          reasonRequired: false
          title: '${ "Accept the result of \(.by)?" }'
          details: {task: '${ «wanted» }', result: '${ .data // .message }'}
          approvers: '${ [«checkPerson»] }'
        output: {as: '${ {accepted: (.decision == "approve"), why: .reason} }'}
  output: {as: '${ {accepted, why} }'}

# -- tasks: sequential, parallel, graph, hierarchical, orchestrator -------------------------------------------------

work:
  call: turn
  with: {member: ^member, message: ^message, reply: ^output, hears: ^hears}
  export: {as: '${ . as $it | $context | .tasks[«task»] = ($it | {by, position, data} | del(.[] | nulls)) }'}

task:
  do:
    - only: lead
      announce:
        call: say
        with: {conversation: main, by: crew, text: ^description}
        export: {as: '${ $context | del(.done, .ledger) }'}
    - ^lead
    - only: lead
      stopped:
        switch:
          - over: {when: '${ «over» }', then: exit}
    - work: ^work
    - only: check
      check: ^check
    - only: check
      verdict:
        switch:
          - accepted: {when: '${ .accepted }', then: exit}
          - again: {when: '${ $context.refusals[«task»] + 1 < «attempts» }', then: sendBack}
    - only: check
      giveUp:
        raise:
          error:
            type: https://serverlessworkflow.io/spec/1.0.0/errors/validation
            status: 422
            title: Not accepted
            detail: '${ "the task \(«task») was not accepted in \(«attempts») attempts: \(.why)" }'
    - only: check
      sendBack:
        call: say
        with: {conversation: main, by: crew, to: ^member, text: '${ "The result of \(«task») is not accepted: \(.why)" }'}
        export: {as: '${ $context | .refusals[«task»] += 1 }'}
        then: ^first

hierarchical:
  - rounds:
      for: {each: round, in: '${ [range(«maxTurns»)] }'}
      while: '${ $context.done or («over») | not }'
      do:
        - plan:
            call: turn
            with:
              member: ^manager
              message: '${ "Review what has been done, and give the members their next steps; none once the task is done. The members: " + «roster» }'
              reply:
                type: object
                required: [steps]
                properties:
                  steps:
                    type: array
                    maxItems: 20
                    items: {type: object, required: [to, task], properties: {to: {enum: ^members}, task: {type: string}}}
            export: {as: '${ $context + {done: (.data.steps == [] or .stalled)} }'}
        - delegate:
            if: '${ $context.done | not }'
            call: map
            with:
              in: '${ .data.steps }'
              each: step
              do:
                - step: {call: turn, with: {member: '${ $step.to }', message: '${ $step.task }'}}

orchestrator:
  - rounds:
      for: {each: round, in: '${ [range(«maxTurns»)] }'}
      while: '${ $context.done or («over») | not }'
      do:
        - taskLedger:
            if: '${ $context.ledger == null or $context.ledger.stalls >= 2 }'
            call: turn
            with:
              member: ^manager
              message: '${ "Write down the facts and a plan; another plan if one has failed. The members: " + «roster» }'
              reply:
                type: object
                required: [facts, plan]
                properties: {facts: {type: array, items: {type: string}}, plan: {type: array, items: {type: string}}}
            export: {as: '${ $context + {ledger: {position, plans: ($context.ledger.plans + 1), stalls: 0}} }'}
        - progressLedger:
            call: turn
            with:
              member: ^manager
              message: Is the task done? Has the last step brought progress? Unless it is done, who does what next?
              reply:
                type: object
                required: [done]
                properties: {done: {type: boolean}, progress: {type: boolean}, to: {enum: ^members}, task: {type: string}}
                anyOf: [{properties: {done: {const: true}}}, {required: [progress, to, task]}]
            export:
              as: '${ . as $it | $context | .ledger.stalls |= (if $it.data.done or ($it.data.progress and ($it.stalled | not)) then 0 else . + 1 end) | .done = $it.data.done | .stuck = (.ledger | .stalls >= 2 and .plans >= 3) }'
        - step:
            if: '${ ($context.done | not) and $context.ledger.stalls < 2 }'
            call: turn
            with: {member: '${ .data.to }', message: '${ .data.task }'}

# -- conversations: round robin, selector, swarm --------------------------------------------------------------------

talk:
  - talk:
      for: {each: turn, in: '${ [range(«maxTurns»)] }'}
      while: '${ «over» | not }'
      do:
        - only: selector
          pick:
            call: agent
            with:
              agent: ^selector
              conversation: main
              message: '${ "Who should speak next? The members: " + «roster» }'
              reply: {type: object, required: [next], properties: {next: {enum: ^members}}}
            export: *paid
        - speak:
            call: turn
            with: {member: '${ «next» }', message: It is your turn in the conversation.}
            export: ^holding
        - only: finish
          finish:
            if: '${ .finished == true }'
            do:
              - check: ^check
              - accept: {if: '${ .accepted }', set: {accepted: true}, export: {as: '${ $context + {finished: true} }'}, then: exit}
              - sendBack:
                  call: say
                  with: {conversation: main, by: crew, to: '${ $context.last.by }', text: '${ "The result is not accepted: \(.why)" }'}

# Selects the active member of a swarm. People and crews return control to the agent that handed off to them.
holding:
  as: '${ $context + if .by | IN(«agents»[]) then {holder: .by} else {} end }'

debate:
  - rounds:
      for: {each: turn, in: '${ [range(«rounds» * («members» | length))] }'}
      while: '${ «over» | not }'
      do:
        - argue:
            call: turn
            with: {member: '${ «next» }', message: '${ "Argue your view, and answer the others. The choice is between " + («options» | join(", ")) }'}
  - only: weights
    vote:
      call: map
      with:
        in: '${ [«members»[] | {member: ., heard: $context.last.position}] }'
        each: voter
        do:
          - cast:
              call: turn
              with:
                member: '${ $voter.member }'
                message: '${ "Vote for one of " + («options» | join(", ")) }'
                hears: '${ [range(1; $voter.heard + 1)] }'
                reply: &choice {type: object, required: [choice], properties: {choice: {enum: ^options}}}
      export:
        as: '${ (reduce (.[] | select(.data.choice | IN(«options»[]))) as $it ({}; .[$it.data.choice] += «weights»[$it.by])) as $votes | [$votes | to_entries[] | select(.value == ([$votes[]] | max)).key] as $best | $context + {vote: {votes: $votes, winner: (if ($best | length) == 1 then $best[0] else null end)}} }'
  - only: judge
    judge:
      if: '${ $context.vote.winner == null }'
      call: turn
      with: {member: ^judge, message: '${ "Judge the debate, and decide for one of " + («options» | join(", ")) }', reply: *choice}
      export: {as: '${ $context + {vote: ($context.vote + {winner: .data.choice, judge: .by})} }'}
