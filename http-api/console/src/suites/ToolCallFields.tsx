import { TextInput } from '../forms/inputs'
import { useNameChoices } from '../forms/useChoices'
import { Button } from '../ui/Button'
import { Delete } from '../ui/icons'
import { Picker } from '../ui/Picker'
import type { ArgumentRows } from './checks'
import { keepFocusNear } from './keepFocusNear'
import css from './Suites.module.css'

interface ToolCall { tool: string; arguments: ArgumentRows }

/** Selects tool calls by their tool and by the values of some arguments. */
export function ToolCallFields({ call: { tool, arguments: rows }, set, hint }: { call: ToolCall; set: (change: Partial<ToolCall>) => void; hint?: string }) {
  return (
    <>
      <Picker label="Tool" allowCustom options={useNameChoices('/v1/tools')} value={tool} onChange={(next) => set({ tool: next })} hint={hint} />
      {rows.map(([name, value], i) => (
        <div key={i} className={css.argument}>
          <TextInput label="Argument" value={name} onChange={(next) => set({ arguments: rows.with(i, [next, value]) })} />
          <TextInput label="Value" value={value} onChange={(next) => set({ arguments: rows.with(i, [name, next]) })} />
          <Button look="quiet" icon aria-label={`Remove argument ${i + 1}`} onPress={({ target }) => { keepFocusNear(target); set({ arguments: rows.toSpliced(i, 1) }) }}>
            <Delete size={15} aria-hidden />
          </Button>
        </div>
      ))}
      {rows.length > 0 && <p className="quiet">Only calls with these values count. Put a text that looks like a number in double quotes.</p>}
      <div><Button data-adds onPress={() => set({ arguments: [...rows, ['', '']] })}>Match an argument</Button></div>
    </>
  )
}
