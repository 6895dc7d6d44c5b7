/** An entry of a picker. The label defaults to the value. */
export interface Choice { value: string; label?: string; description?: string }

/** A longer list is cut, and searching finds the rest. */
const MAX_SHOWN = 200

export const toChoice = (option: Choice | string): Choice => (typeof option === 'string' ? { value: option } : option)

const findExact = (choices: Choice[], text: string) => choices.find(({ value }) => value === text) ?? choices.find(({ label }) => label === text)

/** Returns the choices that contain every word of the search. An exact match is first, and new text is last. */
export function matchChoices(choices: Choice[], search: string | undefined, allowCustom: boolean): Choice[] {
  const text = search?.trim() ?? ''
  const words = text.toLowerCase().split(/\s+/)
  const unique = [...new Map(choices.map((choice) => [choice.value, choice])).values()]
  const exact = findExact(unique, text)
  const others = unique.filter((choice) => {
    const content = `${choice.value} ${choice.label ?? ''} ${choice.description ?? ''}`.toLowerCase()
    return choice !== exact && words.every((word) => content.includes(word))
  }).slice(0, MAX_SHOWN)
  if (exact) return [exact, ...others]
  return allowCustom && text !== '' ? [...others, { value: text, label: `Use “${text}”` }] : others
}

/** Returns the value that typed text stands for, or undefined if the text must be discarded. */
export function resolveChoice(choices: Choice[], search: string | undefined, allowCustom: boolean): string | undefined {
  if (search === undefined) return undefined
  const text = search.trim()
  return findExact(choices, text)?.value ?? (allowCustom || text === '' ? text : undefined)
}
