import { FieldRow, SelectInput, TextInput } from '../forms/inputs'
import { Notice } from '../ui/Notice'
import { Picker } from '../ui/Picker'
import { methodsOf, type CloudForm, type Method } from './cloudAccess'

interface CloudFieldsProps { kind: string; form: CloudForm; secrets: string[]; onChange: (form: CloudForm) => void }

/** Edits where a cloud serves a provider's models, and the credentials that replace an API key. */
export function CloudFields({ kind, form, secrets, onChange }: CloudFieldsProps) {
  const field = (key: Exclude<keyof CloudForm, 'method'>) => ({ value: form[key], onChange: (value: string) => onChange({ ...form, [key]: value }) })
  const { method } = form
  return (
    <>
      {kind === 'bedrock' && <TextInput label="Region" optional placeholder="us-east-1" {...field('region')} />}
      {kind === 'azure' && <TextInput label="API version" optional placeholder="v1" {...field('apiVersion')} />}
      {kind === 'vertex' && (
        <FieldRow>
          <TextInput label="Project" {...field('project')} />
          <TextInput label="Location" optional placeholder="global" {...field('location')} />
        </FieldRow>
      )}
      <SelectInput label="Credentials" value={method} options={methodsOf(kind)} onChange={(next) => onChange({ ...form, method: next as Method })} />
      {method === 'accessKey' && (
        <>
          <FieldRow>
            <Picker label="Secret with the key's id" options={secrets} {...field('idSecret')} />
            <Picker label="Secret with the key" options={secrets} {...field('keySecret')} />
          </FieldRow>
          <Picker label="Secret with the session token" optional options={secrets} {...field('sessionTokenSecret')} />
        </>
      )}
      {kind === 'azure' && (method === 'entra' || method === 'cloud') && (
        <FieldRow>
          <TextInput label="Entra ID tenant" optional={method === 'cloud'} {...field('tenant')} />
          <TextInput label="Client id" optional={method === 'cloud'} {...field('clientId')} />
        </FieldRow>
      )}
      {method === 'entra' && <Picker label="Secret with the client secret" options={secrets} {...field('clientSecret')} />}
      {method === 'serviceAccount' && <Picker label="Secret with the key file" options={secrets} hint="Store the JSON key file under Secrets first." {...field('serviceAccountSecret')} />}
      {method === 'cloud' && <Notice>The operator must allow this in the gateway's settings.</Notice>}
    </>
  )
}
