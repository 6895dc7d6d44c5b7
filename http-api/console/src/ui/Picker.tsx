import { useContext, useLayoutEffect, useRef, useState, type KeyboardEvent, type ReactNode } from 'react'
import { ComboBox, ComboBoxStateContext, Input, Label, ListBox, ListBoxItem, Popover, Text } from 'react-aria-components'
import { matchChoices, resolveChoice, toChoice, type Choice } from './choices'
import { Close, Down } from './icons'
import css from './Picker.module.css'

export type { Choice }

interface PickerProps {
  label: string
  options: readonly (Choice | string)[]
  hint?: ReactNode
  placeholder?: string
  /** Shows "optional" after the label. */
  optional?: boolean
  /** Accepts text that is not among the options, such as a pattern or a name that will exist later. */
  allowCustom?: boolean
  /** The text of a list without options. It should say how to create one. */
  empty?: string
  error?: string
}

/** Chooses one value from a searchable list. The empty string means that nothing is chosen. */
export function Picker({ value, onChange, ...props }: PickerProps & { value: string; onChange: (value: string) => void }) {
  const choices = props.options.map(toChoice)
  const text = choices.find((choice) => choice.value === value)?.label ?? value
  return <SearchField {...props} choices={choices} selected={value} text={text} onPick={onChange} />
}

/** Chooses several values from a searchable list, and keeps them in the order in which they were chosen. */
export function MultiPicker({ values, onChange, ...props }: PickerProps & { values: readonly string[]; onChange: (values: string[]) => void }) {
  const all = props.options.map(toChoice)
  const labelOf = (value: string) => all.find((choice) => choice.value === value)?.label ?? value
  const add = (value: string) => {
    if (value !== '' && !values.includes(value)) onChange([...values, value])
  }
  // The list closes when its selection changes, so the newest value serves as the selection.
  return (
    <SearchField {...props} choices={all.filter(({ value }) => !values.includes(value))} selected={values.at(-1) ?? ''} text="" onPick={add}>
      {values.length > 0 && (
        <ul className={css.chosen}>
          {values.map((value) => (
            <li key={value}>
              <span>{labelOf(value)}</span>
              <button type="button" aria-label={`Remove ${labelOf(value)}`} onClick={() => onChange(values.filter((other) => other !== value))}>
                <Close size={14} aria-hidden />
              </button>
            </li>
          ))}
        </ul>
      )}
    </SearchField>
  )
}

interface SearchFieldProps extends PickerProps { choices: Choice[]; selected: string; text: string; onPick: (value: string) => void; children?: ReactNode }

function SearchField({ label, hint, placeholder, optional, allowCustom = false, empty, error, choices, selected, text, onPick, children }: SearchFieldProps) {
  const [search, setSearch] = useState<string>()
  const choose = (key: string | number | null) => {
    // Leaving the field reports the current selection again. The typed text then decides.
    const picked = key !== null && key !== selected ? String(key) : resolveChoice(choices, search, allowCustom)
    if (picked !== undefined) onPick(picked)
    setSearch(undefined)
  }
  const matches = matchChoices(choices, search, allowCustom)
  const endSearch = (key: string): boolean => {
    const picksOnlyMatch = key === 'Enter' && !!search?.trim() && matches.length === 1
    if (picksOnlyMatch) onPick(matches[0]!.value)
    else if (key !== 'Escape') return false
    setSearch(undefined)
    return true
  }
  // The default trigger also opens the list when a choice replaces the text, so Enter would never close it.
  return (
    <ComboBox className={css.picker!} items={matches} allowsEmptyCollection menuTrigger="manual"
      selectedKey={selected || null} onSelectionChange={choose} inputValue={search ?? text} onInputChange={setSearch}
      isInvalid={!!error} validationBehavior="aria">
      <Label>{label} {optional && <span>optional</span>}</Label>
      {children}
      <SearchInput placeholder={placeholder ?? (allowCustom ? 'Choose or type' : 'Choose')} endSearch={endSearch} />
      {hint && <Text slot="description" className="quiet">{hint}</Text>}
      {error && <Text slot="errorMessage" className={css.error}>{error}</Text>}
      <Popover className={css.popover!} maxHeight={280} offset={4}>
        <section aria-label="Choices">
          <ListBox<Choice> renderEmptyState={() => <p className={css.empty}>{search ? 'Nothing matches.' : empty ?? 'There is nothing to choose from.'}</p>}>
            {({ value, label: name = value, description }) => (
              <ListBoxItem id={value} textValue={name} className={css.option!}>
                <span>{name}</span>
                {description && <span className={css.description}>{description}</span>}
              </ListBoxItem>
            )}
          </ListBox>
        </section>
      </Popover>
    </ComboBox>
  )
}

/** `endSearch` returns whether it has handled a key in the open list: Enter chooses the only match, and Escape discards the typed text. */
function SearchInput({ placeholder, endSearch }: { placeholder: string; endSearch: (key: string) => boolean }) {
  const state = useContext(ComboBoxStateContext)
  const field = useRef<HTMLDivElement>(null)
  const isOpen = state?.isOpen
  // React Aria would hide the page from screen readers while its controls still take the focus. It spares an element with this mark.
  useLayoutEffect(() => {
    const page = isOpen ? field.current?.closest('#root') : undefined
    page?.setAttribute('data-live-announcer', 'page')
    return () => page?.removeAttribute('data-live-announcer')
  }, [isOpen])
  const handleKey = (event: KeyboardEvent) => {
    if (!state?.isOpen || event.nativeEvent.isComposing || !endSearch(event.key)) return
    event.preventDefault()
    event.stopPropagation()
    state.setOpen(false)
  }
  return (
    <div ref={field} className={css.field}>
      <Input placeholder={placeholder} onClick={() => state?.open(null, 'manual')} onChange={() => state?.open(null, 'input')} onKeyDownCapture={handleKey} />
      <Down size={16} aria-hidden />
    </div>
  )
}
