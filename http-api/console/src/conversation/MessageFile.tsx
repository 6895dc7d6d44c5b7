import { download } from '../ui/download'
import { withVisibleCodes } from '../ui/invisible'
import css from './ConversationView.module.css'
import { MessageImage } from './Markdown'
import type { Attachment } from './model'
import { isEmbeddedImage, isSafeLink } from './urls'

/** Shows a raster image, and offers any file for download. A file is never opened in the page, and a link is never loaded. */
export function MessageFile({ label, file }: { label: string; file?: Attachment | undefined }) {
  const { data, url, mediaType = '', name = '' } = file ?? {}
  const image = `data:${mediaType.split(';')[0]!.trim()};base64,`
  const save = () => download(withVisibleCodes(name) || 'attachment', [Uint8Array.from(atob(data!), (letter) => letter.charCodeAt(0))])
  return (
    <div className={css.file}>
      {data && isEmbeddedImage(image) && <MessageImage url={image + data} alt={name} />}
      <p>
        <span>{withVisibleCodes(label)}</span>
        {data && <button type="button" className={css.all} aria-label={`Download ${name || 'the file'}`} onClick={save}>Download</button>}
        {url && (isSafeLink(url) ? <a href={url} target="_blank" rel="noopener noreferrer nofollow">{withVisibleCodes(url.slice(0, 120))}</a> : <span>{withVisibleCodes(url.slice(0, 120))}</span>)}
      </p>
    </div>
  )
}
