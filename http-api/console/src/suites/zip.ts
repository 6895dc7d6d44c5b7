const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte
  for (let bit = 0; bit < 8; bit++) value = value & 1 ? 0xedb88320 ^ (value >>> 1) : value >>> 1
  return value
})

const crc32 = (bytes: Uint8Array) => ~bytes.reduce((crc, byte) => CRC_TABLE[(crc ^ byte) & 0xff]! ^ (crc >>> 8), ~0) >>> 0
const short = (value: number) => [value & 0xff, (value >>> 8) & 0xff]
const long = (value: number) => [...short(value), ...short(value >>> 16)]

const VERSION = short(20)
const UTF8_NAMES = short(0x800)
/** Midnight on 1 January 1980, so that the same files give the same archive. */
const MODIFIED = long(0x210000)
const MAX_BYTES = 2 ** 32 - 2 ** 24

/** Packs text files into a ZIP archive without compressing them. */
export function zip(files: { path: string; content: string }[]): Uint8Array<ArrayBuffer>[] {
  const encoder = new TextEncoder()
  const entries: Uint8Array<ArrayBuffer>[] = []
  const directory: Uint8Array<ArrayBuffer>[] = []
  let offset = 0
  for (const file of files) {
    const [name, content] = [encoder.encode(file.path), encoder.encode(file.content)]
    const common = [...VERSION, ...UTF8_NAMES, ...short(0), ...MODIFIED, ...long(crc32(content)), ...long(content.length), ...long(content.length), ...short(name.length), ...short(0)]
    const header = Uint8Array.from([...long(0x04034b50), ...common, ...name])
    directory.push(Uint8Array.from([...long(0x02014b50), ...VERSION, ...common, ...new Uint8Array(10), ...long(offset), ...name]))
    entries.push(header, content)
    offset += header.length + content.length
    if (offset > MAX_BYTES) throw new Error('The suite is too large for a ZIP file. Export it with the command signalbox suites export.')
  }
  const size = directory.reduce((sum, { length }) => sum + length, 0)
  const end = [...long(0x06054b50), ...long(0), ...short(files.length), ...short(files.length), ...long(size), ...long(offset), ...short(0)]
  return [...entries, ...directory, Uint8Array.from(end)]
}
