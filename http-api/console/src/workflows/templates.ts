import { put } from '../workflow/edit'
import { apply } from '../workflow/text'
import { read } from '../workflow/tree'
import agentAnswers from './templates/agent-answers.yaml?raw'
import askFirst from './templates/ask-first.yaml?raw'
import empty from './templates/empty.yaml?raw'
import eachOfAList from './templates/each-of-a-list.yaml?raw'
import watchAnAddress from './templates/watch-an-address.yaml?raw'

export interface Template { title: string; summary: string; text: string }

/** The templates for new workflows. Each runs without changes. */
export const TEMPLATES: Template[] = [empty, agentAnswers, askFirst, watchAnAddress, eachOfAList].map((text) => {
  const { document } = read(text)
  return { text, title: String(document.getIn(['document', 'title'])), summary: String(document.getIn(['document', 'summary'])) }
})

/** Derives a workflow name from a title: `Pay an invoice` becomes `pay-an-invoice`. */
export const slug = (title: string) => title.normalize('NFKD').toLowerCase().replaceAll(/[^a-z0-9]+/g, '-').replaceAll(/^-+|-+$/g, '').slice(0, 60).replace(/-+$/, '')

/** Returns the text of a template with the given title, name and namespace. */
export function instantiate(template: Template, given: { title: string; name: string; namespace: string }): string {
  let text = template.text.replace(/^ {2}summary: .*\n/m, '')
  for (const [key, word] of Object.entries(given)) text = apply(text, put(read(text), [], ['document', key], word))
  return text
}
