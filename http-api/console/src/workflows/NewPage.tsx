import { useQueryClient } from '@tanstack/react-query'
import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import { versions } from '../editor/calls'
import { draftOf, saveDraft } from '../editor/draft'
import { Button } from '../ui/Button'
import { Page } from '../ui/Shell'
import css from './Lists.module.css'
import { instantiate, slug, TEMPLATES } from './templates'

/** Creates a draft from a name and a template. Nothing is published. */
export default function NewPage() {
  const [title, setTitle] = useState('')
  const [namespace, setNamespace] = useState('default')
  const [chosen, choose] = useState(0)
  const [fault, setFault] = useState('')
  const queries = useQueryClient()
  const navigate = useNavigate()
  const name = slug(title)
  async function begin() {
    if (name === '') return setFault('The name must contain letters or digits.')
    try {
      const taken = draftOf(namespace, name) !== null || (await queries.fetchQuery(versions(namespace, name))).length > 0
      if (taken) return setFault(`The workflow ${namespace}/${name} already exists. Choose another name.`)
    } catch (error) {
      return setFault((error as Error).message)
    }
    saveDraft(namespace, name, { text: instantiate(TEMPLATES[chosen]!, { title: title.trim(), name, namespace }), base: null, at: new Date().toISOString() })
    await navigate({ to: `/workflows/${namespace}/${name}` })
  }
  return (
    <Page title="New workflow" lead="Enter a name and choose a template. The workflow stays a draft until you publish it.">
      <form className={css.begin} onSubmit={(event) => { event.preventDefault(); void begin() }}>
        <div className={css.form}>
          <label className={css.field}><span>Name</span><input required maxLength={120} placeholder="Pay a supplier's invoice" value={title} onChange={({ target }) => { setTitle(target.value); setFault('') }} />{name && <small>{namespace}/{name}</small>}</label>
          <label className={css.field}><span>Namespace</span><input data-code required pattern="[a-z0-9]([\-a-z0-9]*[a-z0-9])?" title="Lowercase letters, digits and hyphens" value={namespace} onChange={({ target }) => setNamespace(target.value)} /></label>
          {fault && <p role="alert" className={css.refusal}>{fault}</p>}
        </div>
        <fieldset className={css.templates}>
          <legend>Template</legend>
          {TEMPLATES.map(({ title, summary }, i) => (
            <label key={title} className={css.template}><input type="radio" name="template" checked={chosen === i} onChange={() => choose(i)} /><b>{title}</b><span>{summary}</span></label>
          ))}
        </fieldset>
        <div className={css.tools}><Button type="submit" look="main">Create draft</Button></div>
      </form>
    </Page>
  )
}
