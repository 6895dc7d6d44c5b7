import { gateway, unwrap } from '../api/gateway'
import { asSeen, isStale, precondition, type Seen } from '../api/save'
import { download } from '../ui/download'
import { toBatches } from './batches'
import { zip } from './zip'

export interface ExportReport { cases: number; pseudonyms: Record<string, number>; replaced: { value: string; pseudonym: string }[]; warnings: string[] }

/** Downloads all files of a suite as one archive. */
export async function exportSuite(name: string, rules: { keep: string[]; replace: string[]; replaceFields: string[] }): Promise<ExportReport> {
  const files: { path: string; content: string }[] = []
  const report: ExportReport = { cases: 0, pseudonyms: {}, replaced: [], warnings: [] }
  let cursor: string | undefined
  do {
    const page = await unwrap(gateway.POST('/v1/suites/{name}/export', { params: { path: { name } }, body: { ...rules, cursor } }))
    files.push(...page.files)
    report.replaced = report.replaced.concat(page.replaced ?? [])
    report.warnings.push(...page.warnings)
    for (const [kind, count] of Object.entries(page.pseudonyms)) report.pseudonyms[kind] = (report.pseudonyms[kind] ?? 0) + count
    cursor = page.nextCursor
  } while (cursor)
  download(`${name}.zip`, zip(files))
  return { ...report, cases: files.length - 1 }
}

/** Sends the files' bytes, so that the gateway detects their encoding. `onStored` receives the suite after each request that succeeds. Returns the warnings. */
export async function importSuite(name: string, folder: File[], replace: boolean, seen: Seen | undefined, onStored: (suite: Seen) => void): Promise<string[]> {
  const warnings: string[] = []
  const batches = toBatches(folder)
  for (const [i, batch] of batches.entries()) {
    const files = await Promise.all(batch.map(async ({ path, file }) => ({ path, base64: await toBase64(file) })))
    const suite = await unwrap(gateway.POST('/v1/suites/{name}/import', { params: { path: { name } }, body: { files, append: i > 0, more: i < batches.length - 1, replace }, headers: precondition(seen) })).catch((error: unknown) => {
      if (!isStale(error)) throw error
      throw new Error(seen ? 'Somebody else has changed the suite or its cases in the meantime. Reload the page to see that change before you replace it.' : `“${name}” already exists. Choose another name.`)
    })
    warnings.push(...suite.warnings ?? [])
    seen = asSeen(suite)
    onStored(seen)
  }
  return warnings
}

const toBase64 = (file: File) => new Promise<string>((resolve, reject) => {
  const reader = new FileReader()
  reader.addEventListener('load', () => resolve(String(reader.result).split(',')[1] ?? ''))
  reader.addEventListener('error', () => reject(new Error(`The file ${file.name} could not be read. Choose the folder again.`)))
  reader.readAsDataURL(file)
})
