import type { Schemas } from '../api/gateway'
import { definitionOf, type Draft } from '../forms/draft'

export type Detector = Schemas['GuardrailCheck']['detector']
export type Option = Exclude<keyof Schemas['GuardrailCheck'], 'detector' | 'on' | 'action' | 'authentication' | 'tls'>

interface DetectorInfo { label: string; options: Option[]; hint?: string }

/** Every detector of the API. The type makes the build fail when the API gains one. */
export const DETECTORS: Record<Detector, DetectorInfo> = {
  personal: { label: 'Personal data', options: ['region'], hint: 'Cards, IBANs, national IDs, email and IP addresses, and phone numbers, but not names.' },
  secret: { label: 'Secrets', options: [], hint: 'Tokens in known formats, and values that are labelled as passwords.' },
  injection: { label: 'Prompt injection', options: ['threshold', 'model'], hint: 'It misses many attacks, so also limit tools with policies.' },
  card: { label: 'Payment cards', options: [] },
  iban: { label: 'IBANs', options: [] },
  'national-id': { label: 'National IDs', options: [] },
  email: { label: 'Email addresses', options: [] },
  phone: { label: 'Phone numbers', options: ['region'] },
  ip: { label: 'IP addresses', options: [] },
  name: { label: 'Names of people', options: [], hint: 'Only names that follow a title, a salutation or “my name is”.' },
  words: { label: 'Listed words', options: ['any'] },
  pattern: { label: 'Regular expression', options: ['pattern'] },
  topic: { label: 'Topic', options: ['examples', 'threshold'], hint: 'Text whose meaning is close to your examples.' },
  length: { label: 'Long text', options: ['max'] },
  loop: { label: 'Repeated tool calls', options: ['max'], hint: 'An agent that repeats the same call for one message.' },
  judge: { label: 'Your own classifier', options: ['url', 'threshold', 'timeout', 'credential', 'header', 'batchCharacters', 'commands'] },
  presidio: { label: 'Presidio', options: ['url', 'language', 'entities', 'allowList', 'threshold', 'timeout', 'credential', 'header'], hint: 'Names and other personal data.' },
  'openai-moderation': { label: 'OpenAI moderation', options: ['credential', 'categories', 'threshold', 'modelName', 'url', 'timeout'], hint: 'Harmful content.' },
  'bedrock-guardrail': { label: 'Bedrock Guardrails', options: ['guardrail', 'version', 'region', 'credential', 'url', 'timeout'] },
  'azure-prompt-shields': { label: 'Azure Prompt Shields', options: ['url', 'credential', 'timeout'], hint: 'Prompt injection.' },
  'generic-guardrail': { label: 'LiteLLM guardrail API', options: ['url', 'credential', 'header', 'params', 'timeout'] },
}

export const STAGES = { input: 'Prompts', output: 'Replies', arguments: 'Tool arguments', result: 'Tool results' }
export const ACTIONS = { redact: 'Redact', block: 'Block', ask: 'Require approval', flag: 'Record only', allow: 'Allow' }

/** Returns the label of a value, or the value itself if a newer gateway has sent one that this console does not know. */
export const labelOf = (labels: Record<string, string>, value: string) => labels[value] ?? value
export const DETECTOR_LABELS = Object.fromEntries(Object.entries(DETECTORS).map(([name, { label }]) => [name, label]))

/** Converts a stored guardrail to the form that is sent, in which a detector's options are fields of its check. */
export function guardrailDraft(guardrail: Schemas['Guardrail']): Draft {
  const checks = guardrail.checks.map(({ options, ...check }) => ({ ...check, ...options }))
  return { ...definitionOf(guardrail), checks }
}

/** Changes the detector of a check. The options of the previous detector are dropped, because the gateway refuses them. */
export function withDetector({ on, action }: Draft, detector: string): Draft {
  return detector === 'loop' ? { detector, on: ['arguments'], action: 'block' } : { detector, on, action }
}
