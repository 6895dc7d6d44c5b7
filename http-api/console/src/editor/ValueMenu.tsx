import { useRef } from 'react'
import { Button, Header, Menu, MenuItem, MenuSection, MenuTrigger, Popover } from 'react-aria-components'
import { Add } from '../ui/icons'
import type { Suggestion } from '../workflow/suggestions'
import css from './Form.module.css'
import slot from './Slot.module.css'

interface Props {
  /** The label of the field. */
  label: string
  values: Suggestion[]
  insert: (path: string) => void
  /** Called when the menu has closed after an insertion. */
  onInserted: () => void
}

/** Offers the values that a field can read, under the names of the steps that they come from. */
export function ValueMenu({ label, values, insert, onInserted }: Props) {
  const hasInserted = useRef(false)
  const offered = values.filter(({ isReplaced }) => !isReplaced)
  if (offered.length === 0) return null
  function choose(path: string) {
    hasInserted.current = true
    insert(path)
  }
  // A menu holds the focus until it has closed, and then gives it to its button.
  function passFocus() {
    if (hasInserted.current) onInserted()
    hasInserted.current = false
  }
  return (
    <MenuTrigger>
      <Button className={css.small!} aria-label={`Insert a value into ${label}`} onFocus={passFocus}>
        <Add size={13} />
        value
      </Button>
      <Popover className={slot.popover!} placement="bottom end">
        <Menu aria-label="Available values" className={slot.menu!} onAction={(path) => choose(String(path))}>
          {[...new Set(offered.map(({ group }) => group))].map((group) => (
            <MenuSection key={group}>
              <Header className={slot.group!}>{group}</Header>
              {offered
                .filter((it) => it.group === group)
                .map((it) => (
                  <MenuItem key={it.path} id={it.path} textValue={it.name} className={slot.item!}>
                    <span className={css.known}>
                      <b>
                        <span className="hidden">{`${group}: `}</span>
                        {it.name}
                      </b>
                      {it.detail && <span>{it.detail}</span>}
                    </span>
                  </MenuItem>
                ))}
            </MenuSection>
          ))}
        </Menu>
      </Popover>
    </MenuTrigger>
  )
}
