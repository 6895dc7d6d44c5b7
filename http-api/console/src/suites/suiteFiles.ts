import { gateway, unwrap } from '../api/gateway'
import { download } from '../ui/download'
import { zip } from './zip'

const MANIFEST = 'suite.json'
const CASE_FILE = /^cases\/[^./][^/]*\.json$/
const BATCH_BYTES = 6 << 20
const MAX_FILE_BYTES = 24 << 20

export interface ExportReport { cases: number; pseudonyms: Record<string, number>; warnings: string[] }

/** Downloads all files of a suite as one archive. */
export async function exportSuite(name: string, rules: { keep: string[]; replace: string[] }): Promise<ExportReport> {
  const files: { path: string; content: string }[] = []
  const report: ExportReport = { cases: 0, pseudonyms: {}, warnings: [] }
  let cursor: string | undefined
  do {
    const page = await unwrap(gateway.POST('/v1/suites/{name}/export', { params: { path: { name } }, body: { ...rules, cursor } }))
    files.push(...page.files)
    report.warnings.push(...page.warnings)
    for (const [kind, count] of Object.entries(page.pseudonyms)) report.pseudonyms[kind] = (report.pseudonyms[kind] ?? 0) + count
    cursor = page.nextCursor
  } while (cursor)
  download(`${name}.zip`, zip(files))
  return { ...report, cases: files.length - 1 }
}

/** Selects a suite's files from a chosen folder, and divides them into requests. The manifest comes first. */
export function toBatches<T extends Pick<File, 'webkitRelativePath' | 'size'>>(folder: T[]): { path: string; file: T }[][] {
  const all = folder.map((file) => ({ path: file.webkitRelativePath.replace(/^[^/]*\//, ''), file }))
  const manifest = all.find(({ path }) => path === MANIFEST)
  if (!manifest) throw new Error(`The folder has no file ${MANIFEST}. Choose the folder of an exported suite, and unpack a ZIP file first.`)
  const batches: (typeof all)[] = []
  let size = Infinity
  for (const entry of [manifest, ...all.filter(({ path }) => CASE_FILE.test(path)).sort((a, b) => (a.path < b.path ? -1 : 1))]) {
    if (entry.file.size > MAX_FILE_BYTES) throw new Error(`The file ${entry.path} is larger than 24 MiB. Remove it, or export the suite again.`)
    if (size + entry.file.size > BATCH_BYTES) {
      batches.push([])
      size = 0
    }
    batches.at(-1)!.push(entry)
    size += entry.file.size
  }
  return batches
}

/** Sends the files' bytes, so that the gateway detects their encoding. */
export async function importSuite(name: string, folder: File[], replace: boolean): Promise<void> {
  const batches = toBatches(folder)
  for (const [i, batch] of batches.entries()) {
    const files = await Promise.all(batch.map(async ({ path, file }) => ({ path, base64: await toBase64(file) })))
    await unwrap(gateway.POST('/v1/suites/{name}/import', { params: { path: { name } }, body: { files, append: i > 0, more: i < batches.length - 1, replace } }))
  }
}

const toBase64 = (file: File) => new Promise<string>((resolve, reject) => {
  const reader = new FileReader()
  reader.addEventListener('load', () => resolve(String(reader.result).split(',')[1] ?? ''))
  reader.addEventListener('error', () => reject(new Error(`The file ${file.name} could not be read. Choose the folder again.`)))
  reader.readAsDataURL(file)
})
