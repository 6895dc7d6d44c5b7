import type { ReactNode } from 'react'
import { SelectInput } from '../forms/inputs'
import { withVisibleCodes } from '../ui/invisible'
import css from './ApprovalsPage.module.css'

interface FolderChoiceProps {
  details: unknown
  value: string
  onChange: (folder: string) => void
}

/** Lets an approver add one of the folders that a local call changes to its thread's workspace. */
export function FolderChoice({ details, value, onChange }: FolderChoiceProps): ReactNode {
  const folders = (details as { folders?: string[] } | undefined)?.folders ?? []
  if (folders.length === 0) return null
  return (
    <div className={css.folder}>
      <SelectInput
        label="Add a folder to this thread’s workspace for 24 hours"
        hint="The agent may then change files there as it may in its own project."
        none="Do not add a folder"
        options={Object.fromEntries(folders.map((folder) => [folder, withVisibleCodes(folder)]))}
        value={value}
        onChange={onChange}
      />
    </div>
  )
}
