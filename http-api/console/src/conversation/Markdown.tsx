import { Component, memo, type ReactNode } from 'react'
import ReactMarkdown, { type Components } from 'react-markdown'
import remarkGfm from 'remark-gfm'
import css from './Markdown.module.css'
import { isEmbeddedImage, isSafeLink } from './urls'

/** Parsing longer text would block the page. */
const MAX_PARSED_LENGTH = 50_000

interface SyntaxNode { type: string; value?: string; children?: SyntaxNode[] }

/** Turns blocks of HTML into paragraphs of text, so that prompts with XML tags keep their lines. */
const htmlAsText = () => (root: SyntaxNode): void => {
  root.children = root.children?.map((node) => (node.type === 'html' ? { type: 'paragraph', children: [{ type: 'text', value: node.value }] } : node))
}

const PLUGINS = [remarkGfm, htmlAsText]
const Heading = ({ children }: { children?: ReactNode }) => <p className={css.heading}>{children}</p>

// Code and tables scroll, so the keyboard must be able to reach them.
/* oxlint-disable jsx-a11y/no-noninteractive-tabindex */
const COMPONENTS: Components = {
  a: ({ href = '', children }) => (isSafeLink(href) ? <a href={href} title={href} target="_blank" rel="noopener noreferrer nofollow">{children}</a> : <span>{children}</span>),
  img: ({ src, alt }) => <MessageImage url={typeof src === 'string' ? src : ''} alt={alt} />,
  pre: ({ children }) => <pre tabIndex={0}>{children}</pre>,
  table: ({ children }) => <div className={css.table} tabIndex={0}><table>{children}</table></div>,
  input: ({ checked }) => <span role="img" aria-label={checked ? 'Checked' : 'Not checked'}>{checked ? '☑' : '☐'}</span>,
  // The headings of a message do not belong in the outline of the page.
  h1: Heading, h2: Heading, h3: Heading, h4: Heading, h5: Heading, h6: Heading,
}
/* oxlint-enable jsx-a11y/no-noninteractive-tabindex */

const keepSafeUrl = (url: string): string => (isSafeLink(url) || isEmbeddedImage(url) ? url : '')

/** Renders untrusted Markdown. HTML stays text, links must be absolute, and nothing is loaded from another host. */
export const Markdown = memo(function Markdown({ text }: { text: string }) {
  if (text.length > MAX_PARSED_LENGTH) return <PlainText text={text} />
  return (
    <PlainOnError text={text}>
      <div className={css.markdown}><ReactMarkdown remarkPlugins={PLUGINS} components={COMPONENTS} urlTransform={keepSafeUrl}>{text}</ReactMarkdown></div>
    </PlainOnError>
  )
})

export function PlainText({ text }: { text: string }) {
  return <p className={css.plain}>{text}</p>
}

/** Shows an image that the message contains, and only the address of any other. */
export function MessageImage({ url, alt }: { url: string; alt?: string }) {
  if (isEmbeddedImage(url)) return <img className={css.image} src={url} alt={alt || 'Attachment of the message'} loading="lazy" />
  const attachment = /^data:([\w.+/-]{1,80})/.exec(url)?.[1]
  if (attachment) return <span className={css.missing}>An attachment of the type {attachment} is not shown.</span>
  return (
    <span className={css.missing}>
      Remote image, not loaded{alt && `: ${alt}`}
      {isSafeLink(url) && <> (<a href={url} target="_blank" rel="noopener noreferrer nofollow">{url.length > 80 ? `${url.slice(0, 80)}…` : url}</a>)</>}
    </span>
  )
}

/** Very deeply nested Markdown exhausts the parser's stack. It is then shown as it was written. */
class PlainOnError extends Component<{ text: string; children: ReactNode }, { failed: boolean }> {
  state = { failed: false }
  static getDerivedStateFromError = () => ({ failed: true })

  render(): ReactNode {
    return this.state.failed ? <PlainText text={this.props.text} /> : this.props.children
  }
}
