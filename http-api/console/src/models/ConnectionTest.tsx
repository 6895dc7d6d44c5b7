import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { Button } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { Picker } from '../ui/Picker'
import { span } from '../ui/time'
import css from './Models.module.css'
import { testProvider } from './useModelCatalog'

/** Tests providers. Pass the result to `ConnectionResult`. */
export const useConnectionTest = () => useMutation({ mutationFn: ({ name, model }: { name: string; model?: string }) => testProvider(name, model) })

/** Shows the last connection test, and offers to call one model, which also works with a server that lists none. */
export function ConnectionResult({ test }: { test: ReturnType<typeof useConnectionTest> }) {
  const [model, setModel] = useState('')
  if (!test.variables) return null
  const { name } = test.variables
  if (test.isPending) return <p role="status">Testing the connection to {name} …</p>
  const { ok, message, latencyMs, models } = test.data ?? { ok: false, message: test.error?.message, latencyMs: 0, models: [] }
  return (
    <Notice tone={ok ? 'success' : 'failure'}>
      <p><b>{ok ? `${name} answered in ${span(latencyMs)}.` : `The test of ${name} failed.`}</b> {message}</p>
      <details className={css.probe}>
        <summary>Test one model</summary>
        <div>
          <Picker label="Model to test" options={models} allowCustom value={model} onChange={setModel} empty="Type the provider's name for a model." />
          <Button onPress={() => test.mutate({ name, model: model || undefined })}>Ask for one token</Button>
        </div>
      </details>
    </Notice>
  )
}
