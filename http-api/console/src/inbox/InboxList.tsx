import { Link } from '@tanstack/react-router'
import { useEffect, useRef, type KeyboardEvent, type ReactNode } from 'react'
import { listedTitle, name, requestDetails, summarizeArguments, type Approval } from '../pages/decision'
import { Check, Stop } from '../ui/icons'
import { withVisibleCodes } from '../ui/invisible'
import { List } from '../ui/List'
import { byAmount } from '../ui/listState'
import { useNow } from '../ui/now'
import { moment, span } from '../ui/time'
import type { ListAddress } from '../ui/useListRows'
import css from './Inbox.module.css'
import type { Inbox } from './useInbox'
import { focusOn } from './useShortcuts'

const MINUTE = 60_000
const SOON = 60 * MINUTE
const MAX_SEARCH_LENGTH = 200

/** The waiting or decided approvals, beside the one that is open. */
export function InboxList({ inbox, isHistory, address }: { inbox: Inbox; isHistory: boolean; address: ListAddress }) {
  const { orders } = byAmount(isHistory ? 'votedAt' : 'requestedAt', 'Newest', 'Oldest')
  const empty = isHistory ? 'You have not decided any requests yet.' : 'No approvals are waiting for your decision.'
  return (
    <List
      label="Approvals"
      noun="request"
      address={address}
      list={inbox.list}
      usualOrder={isHistory ? '-votedAt' : 'Most urgent first'}
      layout={{ orders, beside: (more) => <Rows inbox={inbox}>{more}</Rows> }}
      search={{
        name: 'q',
        label: 'Search',
        placeholder: 'Search titles, people and values',
        maxLength: MAX_SEARCH_LENGTH,
        leave: focusOn('[data-shortcut=list]'),
      }}
      describe={(filter) => (filter === 'q' ? undefined : false)}
      empty={address.values.q ? 'No request matches this search.' : empty}
    />
  )
}

/** The rows are one stop of the Tab key, and the arrow keys move among them. */
function Rows({ inbox: { id, items }, children }: { inbox: Inbox; children: ReactNode }) {
  const list = useRef<HTMLDivElement>(null)
  const tabStop = items.some((it) => it.id === id) ? id : items[0]?.id
  useEffect(() => {
    const box = list.current
    const row = box?.querySelector<HTMLElement>('[data-current]')
    if (!box || !row) return
    // Only the list may scroll. The page shows the beginning of the request.
    const top = row.offsetTop - box.scrollTop
    if (top < 0 || top + row.offsetHeight > box.clientHeight) box.scrollTop = row.offsetTop - box.clientHeight / 3
  }, [id])
  return (
    <div ref={list} tabIndex={-1} data-shortcut="list" className={css.scroll}>
      <ul className={css.list}>
        {items.map((it) => (
          <li key={it.id}>
            <Link
              to="/approvals/$id"
              params={{ id: it.id }}
              search={true}
              preload={false}
              tabIndex={it.id === tabStop ? 0 : -1}
              data-approval={it.id}
              data-current={it.id === id || undefined}
              onKeyDown={moveFocus}
            >
              <Row approval={it} />
            </Link>
          </li>
        ))}
      </ul>
      {children}
    </div>
  )
}

function moveFocus(event: KeyboardEvent<HTMLElement>) {
  const row = event.currentTarget.parentElement
  const target =
    event.key === 'ArrowDown'
      ? row?.nextElementSibling
      : event.key === 'ArrowUp'
        ? row?.previousElementSibling
        : undefined
  if (!target) return
  event.preventDefault()
  target.querySelector('a')?.focus()
}

function Row({ approval }: { approval: Approval }) {
  const { myVote, expires, requestedAt, requestedBy } = approval
  const now = useNow()
  const age = now - Date.parse(requestedAt)
  const left = expires ? Date.parse(expires) - now : undefined
  const { endUser } = requestDetails(approval)
  return (
    <>
      <b>{withVisibleCodes(listedTitle(approval))}</b>
      <span className={css.summary}>{summarizeArguments(approval)}</span>
      {myVote ? (
        <span className={css.vote}>
          {myVote.decision === 'approve' ? <Check size={14} aria-hidden /> : <Stop size={14} aria-hidden />}
          You {myVote.decision === 'approve' ? 'approved' : 'rejected'}, {moment(myVote.at)}
        </span>
      ) : (
        <span>
          {name(requestedBy)}
          {endUser && ` for ${withVisibleCodes(endUser)}`},{' '}
          <time dateTime={requestedAt}>{age < MINUTE ? 'just now' : `${span(age)} ago`}</time>
          {left !== undefined && (
            <>
              , <span data-soon={left < SOON || undefined}>{span(left)} left</span>
            </>
          )}
        </span>
      )}
    </>
  )
}
