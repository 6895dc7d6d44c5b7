import { labelOf, type Suggestion } from '../workflow/suggestions'

/** Converts between a text with expressions, and the same text with a name such as ‹Draft: message› for each value. */
export interface FieldNames {
  show: (source: string) => string
  parse: (text: string) => string
}

/** Names these values. Values that would have the same name keep their paths, so that a name is never ambiguous. */
export function fieldNames(values: Pick<Suggestion, 'path' | 'alias' | 'group' | 'name'>[]): FieldNames {
  const labels = values.map(labelOf)
  const names = labels.map(
    (label, i) => `‹${labels.indexOf(label) === labels.lastIndexOf(label) ? label : values[i]!.path}›`,
  )
  const nameOf = (path: string) => names[values.findIndex((it) => it.path === path || it.alias === path)]
  return {
    show: (source) => source.replace(/\$\{ (\S+) \}/g, (whole, path: string) => nameOf(path) ?? whole),
    parse: (text) =>
      text.replace(/‹[^‹›]*›/g, (name) => (names.includes(name) ? `\${ ${values[names.indexOf(name)]!.path} }` : name)),
  }
}
