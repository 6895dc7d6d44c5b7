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
}

/** Offers the values that a field can read, under the names of the steps that they come from. */
export function ValueMenu({ label, values, insert }: Props) {
  const offered = values.filter(({ isReplaced }) => !isReplaced)
  if (offered.length === 0) return null
  return (
    <MenuTrigger>
      <Button className={css.small!} aria-label={`Insert a value into ${label}`}>
        <Add size={13} />
        value
      </Button>
      <Popover className={slot.popover!} placement="bottom end">
        <Menu aria-label="Available values" className={slot.menu!} onAction={(path) => insert(String(path))}>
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
