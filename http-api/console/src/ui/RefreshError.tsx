import { Notice } from './Notice'

/** Says that a page which reloads its data shows an earlier state. */
export function RefreshError({ error }: { error: Error | null }) {
  return error && <Notice>The latest state could not be loaded, so this may be out of date. {error.message}</Notice>
}
