import type { Key, ReactNode } from 'react'
import { Button } from './Button'
import css from './Table.module.css'

export interface Column<T> {
  name: string
  show: (row: T) => ReactNode
  /** Aligns the column as numbers. */
  figures?: boolean
  /** Marks the column that holds the row's actions. */
  acts?: boolean
  /** Lets long names and paths break anywhere, so that they do not push other columns out of view. */
  wraps?: boolean
}

/** A table that shows each row as a card on narrow screens. */
export function Table<T>({ label, columns, rows, of, empty, more }: { label: string; columns: Column<T>[]; rows: T[]; of: (row: T) => Key; empty: ReactNode; more?: (() => void) | undefined }) {
  if (rows.length === 0) return <p className={css.empty}>{empty}</p>
  return (
    <>
      <div className={css.scroll}>
        <table className={css.table}>
          <caption className="hidden">{label}</caption>
          <thead><tr>{columns.map(({ name, acts }) => <th key={name} scope="col">{acts ? <span className="hidden">{name}</span> : name}</th>)}</tr></thead>
          <tbody>
            {rows.map((row) => (
              <tr key={of(row)}>
                {columns.map(({ name, show, figures, acts, wraps }) => (
                  <td key={name} data-name={acts ? undefined : name} data-figures={figures || undefined} data-acts={acts || undefined}
                    data-wraps={wraps || undefined}>{show(row)}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {more && <Button onPress={more}>Show more</Button>}
    </>
  )
}

/** A titled section of a page. */
export function Card({ title, lead, actions, children }: { title: ReactNode; lead?: ReactNode; actions?: ReactNode; children: ReactNode }) {
  return (
    <section className={css.board}>
      <header><div><h2>{title}</h2>{lead && <p className="quiet">{lead}</p>}</div>{actions && <div className={css.actions}>{actions}</div>}</header>
      {children}
    </section>
  )
}

/** A row of filters or inputs above a table. */
export function Toolbar({ children }: { children: ReactNode }) {
  return <div className={css.bar}>{children}</div>
}
