/** Matches the validation messages that continue a sentence whose subject is the field. */
const PREDICATE = /^(must|may|cannot|is|has|holds|needs|names|contains|does) /

/** Formats one of the gateway's validation errors for display beside its field. */
export function formatFieldError(label: string, { pointer, message }: { pointer: string; message: string }): string {
  if (pointer.split('/').length > 2) return `${pointer}: ${message}`
  if (message.startsWith('each must ')) return `Each entry of “${label}” ${message.slice('each '.length)}.`
  return PREDICATE.test(message) ? `The field “${label}” ${message.replace(/\.?$/, '.')}` : message
}

/** Completes one of the gateway's warnings or errors to a sentence about the last named field in its pointer. */
export function formatWarning({ pointer, message }: { pointer: string; message: string }): string {
  const field = pointer.split('/').findLast((part) => !/^\d*$/.test(part))
  return field ? formatFieldError(field, { pointer: '', message }) : message
}
