/** Saves data as a file. Its type keeps the browser from ever displaying it under the console's origin. */
export function download(name: string, parts: BlobPart[]): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }))
  link.download = name
  link.click()
  // Some browsers read the data only after the user has confirmed the download.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000)
}
