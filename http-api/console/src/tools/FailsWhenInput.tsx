import { TextInput } from '../forms/inputs'

/** Edits the condition under which a tool's successful response counts as a failure. */
export function FailsWhenInput(props: { value: string; onChange: (value: string) => void }) {
  return (
    <TextInput
      {...props}
      label="Fails when"
      optional
      kind="code"
      placeholder=".ok == false"
      hint="A jq condition on the result, for a service that reports errors with status 200. If it is true, the call counts as failed without an effect, so it can be sent again."
    />
  )
}
