import { PREFIX } from '../api/prefix'
import { precondition, type Seen } from '../api/save'

const TIMEOUT_MS = 10 * 60_000

/**
 * Uploads a file and resolves with its numbers of passages and of skipped parts once the gateway has indexed it.
 * It uses XMLHttpRequest because fetch cannot report the progress of an upload.
 */
export function uploadDocument(knowledge: string, file: File, replaced: Seen | undefined, onProgress: (share: number) => void): Promise<{ passages: number; skipped: number }> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest()
    request.open('PUT', `${PREFIX}/v1/knowledge/${encodeURIComponent(knowledge)}/documents/${encodeURIComponent(file.name)}`)
    request.setRequestHeader('Content-Type', 'application/octet-stream')
    for (const [header, value] of Object.entries(precondition(replaced))) request.setRequestHeader(header, value)
    request.responseType = 'json'
    request.timeout = TIMEOUT_MS
    request.upload.onprogress = ({ loaded, total }) => onProgress(total > 0 ? loaded / total : 1)
    request.onload = () => {
      const body = (request.response ?? {}) as { passages?: number; skipped?: unknown[]; trouble?: string; detail?: string }
      if (request.status === 200 && !body.trouble) resolve({ passages: body.passages ?? 0, skipped: body.skipped?.length ?? 0 })
      else if (request.status === 412) reject(new Error('A document of this name was uploaded or removed in the meantime. Upload the file again to replace it.'))
      else if (request.status === 413) reject(new Error(`The file has ${(file.size / 2 ** 20).toFixed(1)} MiB, which is too large. ${body.detail ?? ''}`))
      else reject(new Error(body.trouble ?? body.detail ?? `The gateway responded with status ${request.status}.`))
    }
    request.onerror = () => reject(new Error('The upload was interrupted. The file may be unreadable, or larger than the gateway accepts.'))
    request.ontimeout = () => reject(new Error('The gateway did not respond within ten minutes. Check the list of documents before you try again.'))
    request.send(file)
  })
}
