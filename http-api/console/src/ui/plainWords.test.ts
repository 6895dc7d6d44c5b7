import { expect, test } from 'vitest'
import { describeRule, plainWords } from './plainWords'

test.each([
  ['app reaches a limit (budget:team:ads:service:ads:app:day)', 'app reaches a limit (the cap of ads/app)'],
  ['budget:nightly', 'The budget nightly'],
  ['It is held by policy:team-ads--spend/big.', 'It is held by the rule big of the policy spend of the team ads.'],
  ['It is denied (policy:refunds/large).', 'It is denied (the rule large of the policy refunds).'],
  ['Ask role:team:ads or user:ann@example.com.', 'Ask anyone with the role team:ads or ann@example.com.'],
  ['service:ads/app: openai/gpt-5 fails', 'ads/app (service): openai/gpt-5 fails'],
  ['It waited PT1H30M, until 2020-03-04T12:00:00.611Z.', 'It waited 1 hour 30 minutes, until 4 March 2020.'],
  ['It began in signalbox/ask-agent.', 'It began in a chat with an agent.'],
  ['It failed at /do/1/loop/do/0/sumUp.', 'It failed at “Sum up”.'],
  [
    "The arguments do not fit the tool's schema: /order/id: string found",
    "The arguments do not fit the tool's schema: “order.id”: string found",
  ],
])('%s is put in words', (text, words) => expect(plainWords(text)).toBe(words))

test.each([
  'Run `signalbox keys create user:ann --expires PT1H`.',
  'POST /pay answered 400: {"until":"2020-03-04T12:00:00Z"}',
  "The expression '.by == user:ann' failed.",
  'This request needs the permission admin:role:read.',
  'Order PT4711 is at https://user:pw@example.com/do/1/x?at=2020-03-04T12:00:00Z.',
])('%s stays exact', (text) => expect(plainWords(text)).toBe(text))

test('a rule is named in words', () => {
  expect(['tool-approvers', 'job-changed-effect', 'guardrail:pii'].map(describeRule)).toEqual([
    'The approvers of the tool',
    'Job changed effect',
    'The guardrail pii',
  ])
})
