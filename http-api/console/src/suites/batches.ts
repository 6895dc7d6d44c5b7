const MANIFEST = 'suite.json'
const CASE_FILE = /^cases\/[^./][^/]*\.json$/
const BATCH_BYTES = 6 << 20
const MAX_FILE_BYTES = 24 << 20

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
