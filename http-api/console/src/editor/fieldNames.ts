import { formatPath } from '../workflow/condition'

/** Converts between a text with expressions, and the same text with a name such as ‹order› for each plain field. */
export interface FieldNames {
  show: (source: string) => string
  parse: (text: string) => string
}

/** Names these paths. Paths that would have the same name keep their own form, so that a name is never ambiguous. */
export function fieldNames(paths: string[]): FieldNames {
  const words = paths.map(formatPath)
  const names = words.map((word, i) => `‹${words.indexOf(word) === words.lastIndexOf(word) ? word : paths[i]}›`)
  return {
    show: (source) => source.replace(/\$\{ (\S+) \}/g, (whole, path: string) => names[paths.indexOf(path)] ?? whole),
    parse: (text) =>
      text.replace(/‹[^‹›]*›/g, (name) => (names.includes(name) ? `\${ ${paths[names.indexOf(name)]} }` : name)),
  }
}
