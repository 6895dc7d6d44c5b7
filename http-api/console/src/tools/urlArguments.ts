interface ArgumentSchema { type?: unknown; required?: string[]; properties?: Record<string, unknown> }

const placeholders = (url: string): string[] => Array.from(url.matchAll(/\{([\w.-]+)\}/g), ([, name]) => name!)

/** Adds a required argument to a tool's schema for each placeholder that is new in its URL. Existing arguments keep their schemas. */
export function withUrlArguments(schema: ArgumentSchema, url: string, previousUrl = ''): ArgumentSchema {
  const added = placeholders(url).filter((name) => !placeholders(previousUrl).includes(name))
  if (added.length === 0) return schema
  return {
    ...schema,
    required: [...new Set([...schema.required ?? [], ...added])],
    properties: { ...Object.fromEntries(added.map((name) => [name, { type: 'string' }])), ...schema.properties },
  }
}
